/* Starts the faults and steps that wait for others (docs/reference/sequences.md). Like an
 * operator's script, it polls. It uses no random stream. */
#ifndef SIM_RUN_SEQUENCES_H
#define SIM_RUN_SEQUENCES_H

#include "sim/run/cluster/cluster.h"
#include "sim/world/spec/sequence_links.h"

struct sim_sequences;

/* When the chaos phase begins. */
struct sim_sequences *sim_sequences_new(struct sim_cluster *c);
void sim_sequences_free(struct sim_sequences *sequences);
/* After each check of the chaos phase. */
void sim_sequences_tick(struct sim_sequences *sequences);
/* Whether the chaos phase must continue, because some entry may still start. Everything else that
 * is known to happen has ended at `planned_end`. */
bool sim_sequences_continue(const struct sim_sequences *sequences, wg_time planned_end);
/* When the chaos phase ends: reports each sequence that has stalled. */
void sim_sequences_report(const struct sim_sequences *sequences);
/* Whether it waits for an entry that has not been released either. */
bool sim_waits_behind_stall(const struct sim_cluster *c, struct sim_entry entry);

#endif
