/* Ends a fault on demand, so that the same fault with the resulting `for` gives the same run.
 *
 * A fault that slows something plans each piece of work with its own end, which a saved scenario
 * knows in advance. Such a fault therefore lasts until all work that was planned so far has ended:
 * then knowing its end would have changed nothing. */
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/plan_internal.h"
#include "sim/world/sim_store.h"

/* Timers are due at round times. The order of equal times would differ in the saved scenario. */
#define ODD_DELAY 1009

const char *sim_fault_why_no_early_end(const struct sim_cluster *c, uint32_t entry) {
    const struct sim_fault_row *row = sim_fault_row(c->scenario->faults[entry - 1].kind);
    if (row->is_momentary) {
        return "this fault has no duration";
    }
    if (c->scenario->faults[entry - 1].repeat_count > 1) {
        return "a fault that repeats cannot end on demand";
    }
    for (uint32_t i = 0; row->uses_end && i < c->faults->active_count; i++) {
        const struct sim_fault_action *action = &c->faults->active[i];
        if (action->entry == entry && action->node != WG_NODE_NONE &&
            c->brokers[action->node]->clock.ppm != 0) {
            return "this fault cannot end on demand while its broker's clock drifts; end the "
                   "drift first";
        }
    }
    return NULL;
}

static wg_time earliest_end(const struct sim_cluster *c, const struct sim_fault_row *row,
                            wg_time from) {
    wg_time planned = row->targets == SIM_TARGETS_SHARED ? sim_store_troubled_until(c->store)
                                                         : c->work_planned_until;
    return row->uses_end && planned >= from ? planned + ODD_DELAY : from;
}

bool sim_fault_end_early(struct sim_cluster *c, uint32_t entry, wg_time from, wg_time *ret_end,
                         wg_time *ret_duration) {
    struct sim_fault_plan *plan = c->faults;
    const struct sim_fault_row *row = sim_fault_row(c->scenario->faults[entry - 1].kind);
    wg_time end = earliest_end(c, row, from);
    bool is_active = false;
    for (uint32_t i = 0; i < plan->active_count; i++) {
        struct sim_fault_action action = plan->active[i];
        if (action.entry != entry) {
            continue;
        }
        if (end < action.end) {
            plan->active[i].end = action.end = end;
            plan->ports->set_timer(plan->ports->ctx, nemesis_timer(plan) + action.number, end);
        }
        is_active = true;
        *ret_end = action.end;
        *ret_duration = action.end - action.begin;
        if (row->uses_end) {
            plan->ports->prolong(plan->ports->ctx, &action);
        }
    }
    return is_active;
}
