/* A node that is started anew while its old process runs on (fault broker.duplicate). */
#ifndef SIM_CLUSTER_SECOND_PROCESS_H
#define SIM_CLUSTER_SECOND_PROCESS_H

#include "sim/base/facts.h"
#include "waggle/node.h"

#include <stdbool.h>

struct sim_actor;
struct sim_broker;
struct sim_cluster;

/* The fault on that process of the node is over. */
void sim_duplicate_ends(struct sim_cluster *c, wg_node_id node, uint64_t incarnation);
/* Starts a process beside that one, and queues SIM_ITEM_DUPLICATE with the fault's `number`. */
void sim_duplicate_try(struct sim_cluster *c, uint32_t number, wg_node_id node,
                       uint64_t incarnation, bool hears_answers);
/* A process that has a twin is about to run a job. */
void sim_duplicate_note_job(struct sim_broker *broker);
/* The process that a message to `to`, sent by a job of `from`, is meant for: its incarnation. */
uint64_t sim_duplicate_receiver(const struct sim_broker *to, const struct sim_actor *from,
                                const struct wg_message *message);
/* A process that has started is the node from now on, though an older one runs. */
void sim_duplicate_takes_over(struct sim_cluster *c, struct sim_broker *fresh);
/* To the judges the newest process of a node is the broker, and what was before is over: whether
 * the fact is about plugins of an older one. */
bool sim_duplicate_hides_fact(const struct sim_cluster *c, const struct sim_fact *fact);
/* The process of that incarnation among those of a node, or NULL. */
struct sim_broker *sim_duplicate_find(struct sim_broker *newest, uint64_t incarnation);

#endif
