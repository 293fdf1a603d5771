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
    bool had_no_process;     /* each of its brokers was down when it began */
    uint64_t deliveries_before; /* to its exporters */
    bool has_own_hit;           /* on an operation of an exporter */
    /* By exporter and partition: the sink's last record at its start, and the log's at its end. The
     * plan owns them. NULL if it names no exporters. */
    struct sim_fault_window {
        wg_position after, last;
    } *windows;
    uint32_t window_partitions;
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
/* At the end of a run: it only shares the effects of another fault, and its exporters have never
 * stored a record that they could have stored during it. */
bool sim_fault_met_nothing_to_store(const struct sim_cluster *c, uint32_t index);
struct sim_fault_history sim_fault_history_of(const struct sim_cluster *c);

#endif
