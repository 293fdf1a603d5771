/* When each fault of the scenario was in force, and whether it hit anything. */
#ifndef SIM_FAULTS_SPANS_H
#define SIM_FAULTS_SPANS_H

#include "sim/run/faults/plan.h"

struct sim_cluster;

/* Of one entry of `faults`. Times are those of the cluster. */
struct sim_fault_span {
    bool has_begun;
    bool is_settled; /* `has_hit` is final */
    bool has_hit;
    uint32_t active; /* actions */
    wg_time from, until;
    uint64_t effects_before; /* of its kind */
    bool is_shared;          /* another fault of its kind was in force with it */
    bool had_target;         /* its broker had a replica, or its exporters had work */
    uint64_t deliveries_before; /* to its exporters */
};

/* Of all faults, including those of the nemesis. A time is 0 if there was no such fault. */
struct sim_fault_history {
    wg_time last_end;
    wg_time last_endless; /* the last start of one that lasts until all are healed */
    bool is_any_active;
};

/* Before the action takes effect, and when it ends. */
void sim_fault_span_begin(struct sim_cluster *c, const struct sim_fault_action *action);
void sim_fault_span_end(struct sim_cluster *c, const struct sim_fault_action *action);

/* How often faults of this kind have hit something. */
uint64_t sim_fault_effects(const struct sim_cluster *c, uint32_t kind);
/* `index` is that in the scenario. */
struct sim_fault_span sim_fault_span_of(const struct sim_cluster *c, uint32_t index);
struct sim_fault_history sim_fault_history_of(const struct sim_cluster *c);

#endif
