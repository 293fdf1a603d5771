/* Keeps the hits of faults, and selects those that a report shows. */
#include "sim/exporter_host/hit_log.h"

#include "reports/findings/failure.h"
#include "sim/base/memory.h"
#include "sim/world/spec/scenario.h"

#include <string.h>

/* The response to a request, or else the whole operation. */
static const char *outcome_of(const struct sim_logged_hit *hit) {
    const char *arrow = strstr(hit->operation, " -> ");
    return arrow != NULL ? arrow : hit->operation;
}

static bool is_repeat(const struct sim_logged_hit *a, const struct sim_logged_hit *b) {
    return a->acknowledged == b->acknowledged && a->exporter == b->exporter &&
           a->partition == b->partition && strcmp(a->fault, b->fault) == 0 &&
           strcmp(outcome_of(a), outcome_of(b)) == 0;
}

void sim_hit_log_add(struct sim_hit_log *log, const struct sim_logged_hit *hit) {
    if (log->first_count < SIM_HITS_SHOWN) {
        log->first[log->first_count++] = *hit;
    }
    for (uint32_t i = log->recent_count; i > 0; i--) {
        if (is_repeat(&log->recent[i - 1], hit)) {
            return;
        }
    }
    if (log->recent_count == SIM_HITS_RECENT) {
        memmove(log->recent, log->recent + 1, --log->recent_count * sizeof *hit);
    }
    log->recent[log->recent_count++] = *hit;
}

static bool is_about(const struct sim_logged_hit *hit, const struct sim_scenario *scenario,
                     const struct wg_result_violation *cause) {
    return hit->exporter < scenario->exporter_count &&
           (cause->exporter == NULL ||
            strcmp(cause->exporter, scenario->exporters[hit->exporter].id) == 0);
}

/* A loss in external storage is noticed late. Its record was either mishandled before it was
 * acknowledged, or destroyed by the latest fault, such as a power loss. */
static bool may_have_damaged(const struct sim_logged_hit *hit,
                             const struct wg_result_violation *cause) {
    return (cause->partition == 0 || hit->partition == 0 || hit->partition == cause->partition) &&
           (cause->position == 0 || hit->acknowledged < cause->position);
}

/* Newest first. */
static uint32_t select_causes(const struct sim_hit_log *log, int64_t t0,
                              const struct sim_scenario *scenario,
                              const struct wg_result_violation *cause,
                              const struct sim_logged_hit **selected) {
    uint32_t count = 0;
    for (uint32_t i = log->recent_count; i > 0 && count < SIM_HITS_SHOWN; i--) {
        const struct sim_logged_hit *hit = &log->recent[i - 1];
        if (hit->at <= t0 + cause->at_ns && is_about(hit, scenario, cause) &&
            (count == 0 || may_have_damaged(hit, cause))) {
            selected[count++] = hit;
        }
    }
    return count;
}

static void add_to_result(const struct sim_logged_hit *hit, int64_t t0,
                          const struct sim_scenario *scenario, struct wg_run_result *result) {
    if (hit->exporter >= scenario->exporter_count) {
        return;
    }
    result->hits = sim_must_realloc(result->hits, (result->hit_count + 1) * sizeof *result->hits);
    result->hits[result->hit_count++] = (struct wg_result_hit){
        .fault = sim_must(strndup(hit->fault, sizeof hit->fault)),
        .exporter = sim_must_copy(scenario->exporters[hit->exporter].id),
        .call = sim_must(strndup(hit->call, sizeof hit->call)),
        .operation = sim_must(strndup(hit->operation, sizeof hit->operation)),
        .partition = hit->partition,
        .at_ns = hit->at - t0};
}

void sim_hit_log_fill(const struct sim_hit_log *log, int64_t t0,
                      const struct sim_scenario *scenario, struct wg_run_result *result) {
    const struct wg_result_violation *cause = wg_failure_cause(result);
    const struct sim_logged_hit *selected[SIM_HITS_SHOWN];
    if (log->first_count > SIM_HITS_SHOWN || log->recent_count > SIM_HITS_RECENT) {
        return;
    }
    uint32_t count = cause == NULL ? 0 : select_causes(log, t0, scenario, cause, selected);
    for (uint32_t i = count; i > 0; i--) {
        add_to_result(selected[i - 1], t0, scenario, result);
    }
    for (uint32_t i = 0; count == 0 && i < log->first_count; i++) {
        add_to_result(&log->first[i], t0, scenario, result);
    }
}
