/* Holds a fault back until the exporters have recovered from the earlier ones. Otherwise it could
 * hide their damage: a second reset frees an exporter that the first has left stuck. */
#include "sim/base/memory.h"
#include "sim/run/faults/plan_internal.h"

void recovery_init(struct sim_fault_plan *plan) {
    const struct sim_scenario *scenario = plan->scenario;
    for (uint32_t i = 0; i < scenario->fault_count && plan->recovery_goals == NULL; i++) {
        if (scenario->faults[i].counts_from == SIM_FROM_RECOVERY) {
            plan->recovery_goals =
                sim_must_zeros(scenario->cluster.partitions * sizeof *plan->recovery_goals);
        }
    }
}

void recovery_note_end(struct sim_fault_plan *plan) {
    uint32_t count = plan->recovery_goals == NULL ? 0 : plan->scenario->cluster.partitions;
    for (uint32_t i = 0; i < count; i++) {
        plan->recovery_goals[i] =
            plan->ports->committed(plan->ports->ctx, (wg_partition_id)(i + 1));
    }
}

static bool is_calm_before(const struct sim_fault_plan *plan, uint32_t fault) {
    bool is_calm = plan->active_count == 0;
    for (uint32_t i = 0; i < fault && is_calm; i++) {
        is_calm = !fault_has_starts_left(plan, i);
    }
    return is_calm;
}

static bool has_caught_up(const struct sim_fault_plan *plan, int32_t exporter) {
    const struct sim_fault_ports *ports = plan->ports;
    for (uint32_t i = 0; i < plan->scenario->cluster.partitions; i++) {
        if (ports->acknowledged(ports->ctx, (wg_partition_id)(i + 1), exporter) <
            plan->recovery_goals[i]) {
            return false;
        }
    }
    return true;
}

bool recovery_allows(struct sim_fault_plan *plan, uint32_t i) {
    const struct sim_fault_options *fault = &plan->scenario->faults[i];
    struct fault_state *state = &plan->faults[i];
    state->has_recovered = state->has_recovered || fault->counts_from == SIM_FROM_START ||
                           (is_calm_before(plan, i) && has_caught_up(plan, fault->exporter));
    return state->has_recovered;
}
