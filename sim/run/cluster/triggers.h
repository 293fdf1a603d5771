/* The events that faults may wait for (`on:`) and tests may expect (`expect: reached`). */
#ifndef SIM_CLUSTER_TRIGGERS_H
#define SIM_CLUSTER_TRIGGERS_H

#include "sim/base/facts.h"
#include "sim/world/spec/trigger_hit.h"
#include "waggle/trace.h"

struct sim_cluster;

struct sim_triggers {
    uint64_t reached[SIM_TRIGGER_COUNT]; /* how often each has happened since warm-up */
    uint64_t *reached_by; /* [exporter * SIM_TRIGGER_COUNT + event]: of one exporter */
    wg_time last_flush_at;
    uint64_t last_flush_exporter;
    wg_position *announced; /* by partition, from 0: the last record that was a trigger */
};

void sim_triggers_init(struct sim_triggers *triggers, uint32_t exporters, uint32_t partitions);
void sim_triggers_done(struct sim_triggers *triggers);
/* How often, by one exporter or (-1) at all. */
uint64_t sim_triggers_reached(const struct sim_triggers *triggers, uint32_t event,
                              int32_t exporter);
/* exporter -1 and partition 0 = does not apply. */
void sim_cluster_trigger(struct sim_cluster *c, uint32_t event, int32_t exporter, wg_node_id node,
                         wg_partition_id partition);
/* After the checkers have heard that broker's claim of a commit. */
void sim_triggers_commit(struct sim_cluster *c, wg_node_id node, wg_partition_id partition);
void sim_triggers_fact(struct sim_cluster *c, const struct sim_fact *fact);
void sim_triggers_claim(struct sim_cluster *c, wg_node_id node, const struct wg_claim *claim);

#endif
