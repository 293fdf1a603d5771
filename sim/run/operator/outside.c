/* Requests from outside: the scenario's steps `request`, one after the other, each when the one
 * before has its answer.
 *
 * In a live session (cluster/session.h) they are not known beforehand, but are added to the
 * scenario while the run stands still; so the scenario, run again without anybody, is the same run.
 * For that a request must fall between the same two items of the queue both times: it is let in
 * when all that is due at its time has happened, and not queued before.
 *
 * Always: at most one request is open; c->visited until the last one is answered and the session
 * has ended. */
#include "sim/run/operator/parts.h"

#include "sim/run/cluster/session.h"
#include "sim/world/spec/step_table.h"

#include <stdlib.h>

#define NO_STEP UINT32_MAX
#define MICROSECOND (WG_MS / 1000)

struct sim_outside {
    uint32_t step; /* the request that is next or open, NO_STEP = none is known */
    bool open;     /* it waits for its answer */
    uint32_t last; /* the one before, NO_STEP = none */
};

struct sim_outside *sim_outside_new(const struct sim_cluster *c) {
    struct sim_outside *outside = sim_must_zeros(sizeof *outside);
    (void)c;
    outside->step = outside->last = NO_STEP;
    return outside;
}

void sim_outside_free(struct sim_outside *outside) { free(outside); }

/* Whether step `a` comes before step `b`: by time, then as they are listed. */
static bool is_before(const struct sim_cluster *c, uint32_t a, uint32_t b) {
    wg_time at = sim_step_due_at(c, a);
    wg_time other = sim_step_due_at(c, b);
    return at != other ? at < other : a < b;
}

/* The first request behind the last one. */
static uint32_t find_next(const struct sim_cluster *c) {
    const struct sim_scenario *scenario = c->scenario;
    uint32_t last = c->operator->outside->last;
    uint32_t next = NO_STEP;
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        bool waits = scenario->steps[i].action == SIM_STEP_REQUEST &&
                     sim_step_due_at(c, i) != WG_TIME_NEVER &&
                     (last == NO_STEP || is_before(c, last, i));
        next = waits && (next == NO_STEP || is_before(c, i, next)) ? i : next;
    }
    return next;
}

void sim_outside_open(struct sim_cluster *c) {
    struct sim_driver *driver = sim_driver_of(c->run);
    c->operator->outside->step = find_next(c);
    c->visited = c->operator->outside->step != NO_STEP || driver != NULL;
    if (driver != NULL) {
        driver->cluster = c;
    }
}

void sim_outside_look_again(struct sim_cluster *c) {
    struct sim_outside *outside = c->operator->outside;
    outside->step = outside->open ? outside->step : find_next(c);
    c->visited = true;
}

void sim_outside_close(struct sim_cluster *c) { c->visited = false; }

/* When the next request is let in; WG_TIME_NEVER if there is none, or one is open. */
static wg_time next_request_at(const struct sim_cluster *c) {
    const struct sim_outside *outside = c->operator->outside;
    if (outside->open || outside->step == NO_STEP) {
        return WG_TIME_NEVER;
    }
    wg_time at = c->t0 + sim_step_due_at(c, outside->step);
    return at < c->now ? c->now : at;
}

/* Also moves the driver's clock to the end of the wait. */
static bool wait_has_ended(const struct sim_cluster *c, struct sim_driver *driver) {
    struct sim_wait *wait = &driver->wait;
    if (driver->follows_requests) {
        driver->follows_requests = c->operator->outside->step != NO_STEP;
        wait->is_met = !driver->follows_requests;
    }
    bool is_dismissed = __atomic_load_n(&c->run->black_box->stop, __ATOMIC_RELAXED) != 0;
    if (wait->is_met || (is_dismissed && wait->kind != SIM_WAIT_RESPONSE)) {
        driver->now = c->now - c->t0 > driver->now ? c->now - c->t0 : driver->now;
        return true;
    }
    wg_time item = sim_queue_peek_time(c->queue), request = next_request_at(c);
    wg_time next = (request < item ? request : item) - c->t0;
    if (wait->kind == SIM_WAIT_FREE_MOMENT && next == wait->until) {
        wait->until += MICROSECOND;
    }
    if (driver->follows_requests || next <= wait->until) {
        return false;
    }
    driver->now = wait->until;
    return true;
}

void sim_operator_let_in(struct sim_cluster *c) {
    struct sim_outside *outside = c->operator->outside;
    struct sim_driver *driver = sim_driver_of(c->run);
    while (driver != NULL && !driver->has_ended && wait_has_ended(c, driver)) {
        driver->has_ended = !driver->session.next(driver, driver->now);
        sim_driver_note_steps(c);
        outside->step = outside->open ? outside->step : find_next(c);
    }
    c->visited = outside->step != NO_STEP || sim_driver_of(c->run) != NULL;
    wg_time at = next_request_at(c);
    if (at != WG_TIME_NEVER && sim_queue_peek_time(c->queue) > at) {
        outside->open = true;
        sim_cluster_push(c, at, SIM_ITEM_STEP, outside->step, 0, NULL);
    }
}

void sim_outside_answered(struct sim_cluster *c, uint32_t step, uint32_t status, const char *body) {
    struct sim_outside *outside = c->operator->outside;
    struct sim_driver *driver = sim_driver_of(c->run);
    if (outside->open && step == outside->step) {
        outside->open = false;
        outside->last = step;
        outside->step = find_next(c);
    }
    if (driver != NULL && driver->wait.kind == SIM_WAIT_RESPONSE && driver->wait.step == step &&
        !driver->wait.is_met) {
        driver->wait.is_met = true;
        driver->session.answer(driver, status, body);
    }
}
