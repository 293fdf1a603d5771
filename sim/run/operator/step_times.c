/* Measures how long each step takes (reports/figures/step_times.h), and counts each broker's
 * leaders after the steps that move them. It only listens. */
#include "reports/figures/availability.h"
#include "reports/step_label.h"
#include "reports/figures/step_times.h"
#include "reports/verdict/steps.h"
#include "sim/judges/gauges.h"
#include "sim/run/operator/parts.h"
#include "sim/world/spec/step_table.h"
#include "sim/world/spec/unsimulated.h"

#include <stdlib.h>

constexpr uint32_t FEWEST_REDUNDANT_REPLICAS = 3; /* that keep a majority without one of them */

/* Times are those of the scenario. */
struct step_time {
    wg_time started, ended; /* 0 = when it was due; with its response */
    wg_time due;            /* once it is released */
    bool is_released, is_pending, moves_leaders;
    int64_t backup;    /* that is pending, or 0 */
    bool is_abandoned; /* no broker works on that backup any more */
    bool has_leaders;
    uint16_t leaders[WG_STEP_BROKERS_MAX];
};

/* A live session adds steps during the run. */
static struct step_time *time_of(const struct sim_cluster *c, uint32_t step) {
    struct judge_deque *steps = &c->operator->step_times;
    steps->elem = sizeof(struct step_time);
    while (steps->count <= step) {
        judge_deque_push(steps);
    }
    return judge_deque_at(steps, step);
}

static wg_time later(wg_time a, wg_time b) { return a > b ? a : b; }

wg_time sim_step_due_at(const struct sim_cluster *c, uint32_t step) {
    if (!c->scenario->steps[step].follows) {
        return c->scenario->steps[step].at;
    }
    return time_of(c, step)->is_released ? time_of(c, step)->due : WG_TIME_NEVER;
}

wg_time sim_steps_last_due(const struct sim_cluster *c) {
    wg_time last = -1;
    for (uint32_t step = 0; step < c->scenario->step_count; step++) {
        wg_time due = sim_step_due_at(c, step);
        last = due == WG_TIME_NEVER ? last : later(last, due);
    }
    return last;
}

void sim_step_note_due(struct sim_cluster *c, uint32_t step, wg_time at) {
    time_of(c, step)->is_released = true;
    time_of(c, step)->due = at;
}

bool sim_step_is_pending(const struct sim_cluster *c, uint32_t step) {
    return time_of(c, step)->is_pending;
}

static wg_time start_of(const struct sim_cluster *c, uint32_t step) {
    return later(sim_step_due_at(c, step), time_of(c, step)->started);
}

void sim_step_note_start(struct sim_cluster *c, uint32_t step) {
    time_of(c, step)->started = c->now - c->t0;
}

void sim_step_awaits_change(struct sim_cluster *c, uint32_t step, bool moves_leaders) {
    if (step != SIM_NO_STEP) {
        time_of(c, step)->is_pending = true;
        time_of(c, step)->moves_leaders = moves_leaders;
    }
}

void sim_step_awaits_backup(struct sim_cluster *c, uint32_t step, int64_t id) {
    if (step != SIM_NO_STEP) {
        time_of(c, step)->is_pending = true;
        time_of(c, step)->backup = id;
    }
}

void sim_step_note_end(struct sim_cluster *c, uint32_t step) {
    if (step != SIM_NO_STEP) {
        time_of(c, step)->is_pending = false;
        time_of(c, step)->ended = c->now - c->t0;
    }
}

bool sim_operator_has_pending_step(const struct sim_cluster *c) {
    char reason[200];
    bool is_pending = sim_operator_has_waiting_step(c) || c->restoring || sim_is_purging(c) ||
                      sim_upgrade_waits(c, reason, sizeof reason);
    for (uint32_t step = 0; step < c->operator->step_times.count && !is_pending; step++) {
        is_pending = time_of(c, step)->is_pending && !time_of(c, step)->is_abandoned;
    }
    return is_pending;
}

/* --- every second ----------------------------------------------------------------------------- */

/* A broker keeps a snapshot and the log for as long as it takes a backup. */
static bool is_any_backup_being_taken(const struct sim_cluster *c) {
    bool is_taken = false;
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
            is_taken |= c->brokers[node]->node != NULL &&
                        sim_broker_replicates(c->brokers[node], p) &&
                        sim_gauge_backup_holds(c->judges, node, p);
        }
    }
    return is_taken;
}

static void note_complete_backups(struct sim_cluster *c) {
    struct sim_points points = {NULL, 0};
    for (uint32_t step = 0; step < c->operator->step_times.count; step++) {
        struct step_time *own = time_of(c, step);
        bool waits = own->is_pending && own->backup != 0, is_in_progress = false;
        if (waits && points.list == NULL) {
            points = sim_points_look(c);
        }
        for (uint32_t i = 0; waits && i < points.count; i++) {
            const struct sim_point *point = &points.list[i];
            if (point->id == own->backup && point->completed == point->partitions) {
                sim_step_note_end(c, step);
            }
            is_in_progress |= point->id == own->backup && point->goes_on;
        }
        if (waits && !c->scenario->old.waits_for_failed_backup) {
            own->is_abandoned =
                !is_any_backup_being_taken(c) || (own->is_abandoned && !is_in_progress);
        }
    }
    free(points.list);
}

static bool moves_leaders(const struct sim_cluster *c, uint32_t step) {
    const struct sim_step_options *options = &c->scenario->steps[step];
    return time_of(c, step)->moves_leaders || options->action == WG_ADMIN_REBALANCE ||
           (options->request != NULL && sim_request_is(options->request, "POST /rebalance"));
}

/* Keeps the previous counts while a partition has no leader. */
static void count_leaders(const struct sim_cluster *c, struct step_time *own) {
    uint16_t counts[WG_STEP_BROKERS_MAX] = {0};
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        wg_node_id leader = sim_cluster_leader(c, p);
        if (leader == WG_NODE_NONE) {
            return;
        }
        counts[leader]++;
    }
    memcpy(own->leaders, counts, sizeof counts);
    own->has_leaders = true;
}

void sim_step_times_tick(struct sim_cluster *c) {
    wg_time now = c->now - c->t0, elections = 6 * c->scenario->cluster.election_timeout;
    uint32_t last = SIM_NO_STEP;
    note_complete_backups(c);
    for (uint32_t i = 0; i < c->scenario->step_count; i++) {
        if (moves_leaders(c, i) && i != c->operator->waiting_step && start_of(c, i) <= now &&
            (last == SIM_NO_STEP || start_of(c, i) >= start_of(c, last))) {
            last = i;
        }
    }
    if (last != SIM_NO_STEP && c->broker_count <= WG_STEP_BROKERS_MAX &&
        !time_of(c, last)->is_pending &&
        now <= later(start_of(c, last), time_of(c, last)->ended) + elections) {
        count_leaders(c, time_of(c, last));
    }
}

/* --- at the end ------------------------------------------------------------------------------- */

static bool has_failed(const struct wg_run_result *result, uint32_t step) {
    for (uint32_t i = 0; i < result->step_issue_count; i++) {
        const struct wg_step_issue *issue = &result->step_issues[i];
        if (issue->step == step + 1 &&
            (issue->outcome == WG_STEP_FAILED || issue->outcome == WG_STEP_NOT_SIMULATED)) {
            return true;
        }
    }
    return false;
}

static struct wg_step_time measured(const struct sim_cluster *c, const struct wg_run_result *result,
                                    uint32_t step, const struct wg_result_answer *response) {
    const struct sim_step_options *options = &c->scenario->steps[step];
    const struct step_time *own = time_of(c, step);
    wg_time start = start_of(c, step);
    wg_time end = later(own->ended, response == NULL ? start : response->at_ns);
    struct wg_phrase name = wg_phrase("%s", sim_step_name(options->action));
    struct wg_result_answer direct = {.step = step + 1, .action = name.text, .request = name.text};
    struct wg_step_time time = {
        .step = step + 1,
        .label = sim_must_copy(wg_step_label(result, response == NULL ? &direct : response).text),
        .at_ns = start,
        .duration_ns = own->is_pending ? WG_UNKNOWN_TIME : later(end, start) - start,
        .restarts_brokers = options->action == SIM_STEP_UPGRADE ||
                            options->action == SIM_STEP_RESTORE_BACKUP,
        .stops_majority = options->action == SIM_STEP_RESTORE_BACKUP ||
                          (options->action == SIM_STEP_UPGRADE &&
                           c->scenario->cluster.replication_factor < FEWEST_REDUNDANT_REPLICAS),
        .broker_count = own->has_leaders ? c->broker_count : 0};
    memcpy(time.leaders, own->leaders, sizeof time.leaders);
    return time;
}

void sim_step_times_fill(struct sim_cluster *c, struct wg_run_result *result) {
    uint32_t count = c->phase == SIM_PHASE_END ? c->scenario->step_count : 0;
    uint32_t *last_responses = sim_must_zeros((c->scenario->step_count + 1) * sizeof(uint32_t));
    for (uint32_t i = 0; i < result->answer_count; i++) {
        last_responses[result->answers[i].step - 1] = i + 1;
    }
    result->step_times = sim_must_alloc((count + 1) * sizeof *result->step_times);
    for (uint32_t step = 0; step < count; step++) {
        uint32_t response = last_responses[step];
        bool has_started = sim_step_due_at(c, step) != WG_TIME_NEVER;
        if (has_started && (!has_failed(result, step) || time_of(c, step)->is_pending)) {
            result->step_times[result->step_time_count++] =
                measured(c, result, step, response == 0 ? NULL : &result->answers[response - 1]);
        }
    }
    free(last_responses);
}
