/* Requests from outside: the scenario's steps `request`, one after the other, each when the one
 * before has its answer.
 *
 * In a live session (run/run.h) they are not known beforehand. Whenever one has been answered, the
 * run stands still until somebody adds the next one to the scenario; so the scenario, run again
 * without anybody, is the same run. For that a request must fall between the same two items of the
 * queue both times: it is let in when all that is due at its time has happened, and not queued
 * before.
 *
 * Always: at most one request is open; c->visited until the last one is answered. */
#include "sim/run/operator/parts.h"

#include "sim/run/cluster/run_options.h"
#include "sim/world/spec/step_table.h"

#include <stdlib.h>

#define NO_STEP UINT32_MAX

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
static bool is_before(const struct sim_scenario *scenario, uint32_t a, uint32_t b) {
    wg_time at = scenario->steps[a].at;
    wg_time other = scenario->steps[b].at;
    return at != other ? at < other : a < b;
}

/* The first request behind the last one. */
static uint32_t find_next(const struct sim_cluster *c) {
    const struct sim_scenario *scenario = c->scenario;
    uint32_t last = c->operator->outside->last;
    uint32_t next = NO_STEP;
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        bool waits = scenario->steps[i].action == SIM_STEP_REQUEST &&
                     (last == NO_STEP || is_before(scenario, last, i));
        next = waits && (next == NO_STEP || is_before(scenario, i, next)) ? i : next;
    }
    return next;
}

/* Looks for the next request; without one nobody is there any more. */
static void look(struct sim_cluster *c) {
    struct sim_outside *outside = c->operator->outside;
    const struct sim_session *session = c->run->session;
    outside->step = find_next(c);
    if (outside->step == NO_STEP && session != NULL &&
        session->next(session->ctx, c->now - c->t0)) {
        outside->step = find_next(c);
    }
    c->visited = outside->step != NO_STEP;
}

void sim_outside_open(struct sim_cluster *c) { look(c); }

void sim_outside_close(struct sim_cluster *c) { c->visited = false; }

void sim_operator_let_in(struct sim_cluster *c) {
    struct sim_outside *outside = c->operator->outside;
    if (outside->open) {
        return;
    }
    if (outside->step == NO_STEP) {
        look(c);
    }
    if (!c->visited) {
        return;
    }
    wg_time at = c->t0 + c->scenario->steps[outside->step].at;
    at = at < c->now ? c->now : at;
    if (sim_queue_peek_time(c->queue) > at) {
        outside->open = true;
        sim_cluster_push(c, at, SIM_ITEM_STEP, outside->step, 0, NULL);
    }
}

void sim_outside_answered(struct sim_cluster *c, uint32_t step, uint32_t status, const char *body) {
    struct sim_outside *outside = c->operator->outside;
    if (!outside->open || step != outside->step) {
        return;
    }
    outside->open = false;
    outside->last = step;
    outside->step = NO_STEP;
    if (c->run->session != NULL) {
        c->run->session->answer(c->run->session->ctx, status, body);
    }
}
