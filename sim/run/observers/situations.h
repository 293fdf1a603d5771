/* Which situations a run has met, and how often. Only counts: a run's hash does not know of it. */
#ifndef SIM_RUN_SITUATIONS_H
#define SIM_RUN_SITUATIONS_H

#include "sim/base/facts.h"
#include "sim/run/observers/situation_table.h"
#include "waggle/node.h"
#include "waggle/trace.h"

struct sim_situations;

struct sim_situation_row {
    const char *name, *what;
};
/* By number: those of the engine, then those of the world. There are SIM_SITUATION_COUNT. */
const struct sim_situation_row *sim_situation_row(uint32_t number);
/* -1 = nothing is called so. */
int sim_situation_find(const char *name);

/* The partitions are borrowed. */
struct sim_situations *sim_situations_new(uint32_t brokers,
                                          const struct wg_partition_options *partitions,
                                          uint32_t partition_count, uint32_t exporters);
void sim_situations_free(struct sim_situations *situations);
/* By number. The engine's part is counted up by engines themselves (wg_met). */
uint64_t *sim_situations_counts(struct sim_situations *situations);
void sim_situations_fact(struct sim_situations *situations, const struct sim_fact *fact);
/* These two of the newest process of `node` only. */
void sim_situations_claim(struct sim_situations *situations, wg_time now, wg_node_id node,
                          const struct wg_claim *claim);
/* An exporter works for that replica, and does not answer before `until`. (Its fact PLUGIN_RETURN
 * is told at the beginning.) */
void sim_situations_call(struct sim_situations *situations, wg_node_id node,
                         wg_partition_id partition, wg_time until);

#endif
