/* See needless_copies.h. Any fault, step, error or second delivery counts as the cause of all
 * copies, because a batch that is written again may also hold other partitions' records. */
#include "sim/run/needless_copies.h"

#include "sim/base/reasons.h"
#include "sim/exporter_host/evidence/observer.h"
#include "sim/judges/gauges.h"
#include "sim/run/faults/plan.h"

#include <inttypes.h>
#include <stdio.h>

static bool was_disturbed(struct sim_cluster *c) {
    const struct sim_fault_counters *counters = sim_fault_plan_counters(c->faults);
    bool any = c->scenario->step_count > 0;
    for (uint32_t kind = 0; kind < SIM_FAULT_KINDS_MAX; kind++) {
        any |= counters->fired[kind] > 0;
    }
    return any;
}

static bool may_repeat_writes(const struct sim_cluster *c, uint32_t exporter) {
    bool may = sim_observer_has_seen_trouble(c->plugins.exporters[exporter].observer);
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        may |= sim_gauge_counts(c->judges, p, exporter)->duplicates > 0;
    }
    return may;
}

static void check_partition(struct sim_cluster *c, uint32_t exporter, wg_partition_id p) {
    struct sim_sink_count sink = sim_gauge_sink(c->judges, p, exporter);
    if (sink.stored_twice == 0 || sink.forbids_duplicates) { /* which has a checker of its own */
        return;
    }
    wg_position first = sim_gauge_first_copy(c->judges, p, exporter);
    struct sim_violation violation = {.invariant = sim_invariant_name(INVARIANT_SINK_DUPLICATES),
                                      .blame = SIM_BLAME_PLUGIN,
                                      .at = c->now,
                                      .partition = p,
                                      .exporter = (int32_t)exporter};
    snprintf(violation.message, sizeof violation.message,
             "exporter %s stored %" PRIu64 " record(s) twice, first record %" PRId64
             ", although it received each once, and met no fault or error",
             c->exporters[exporter].id, sink.stored_twice, first);
    sim_judges_report(c->judges,
                      sim_reason_position(sim_reason_name(REASON_COPY_WITHOUT_CAUSE), first),
                      &violation);
}

void sim_needless_copies_check(struct sim_cluster *c) {
    for (uint32_t e = 0; e < c->scenario->exporter_count && !was_disturbed(c); e++) {
        bool is_checked = c->plugins.exporters[e].observer != NULL && !may_repeat_writes(c, e);
        for (wg_partition_id p = 1; is_checked && p <= c->partition_count; p++) {
            check_partition(c, e, p);
        }
    }
}
