/* The line between brokers and the store of their backups (sim/world/sim_store.h). */
#ifndef SIM_CLUSTER_STORE_LINE_H
#define SIM_CLUSTER_STORE_LINE_H

#include "sim/run/cluster/cluster.h"

void sim_store_line_open(struct sim_cluster *c);
/* A job has asked for a call; frees the struct. */
void sim_store_line_call(const struct sim_actor *from, struct wg_store_call *call);
/* A call has reached the store, or its answer the broker. */
void sim_store_line_arrives(struct sim_cluster *c, const struct sim_item *item);
void sim_store_line_drop(void *errand);
/* The mail with an answer has been read, or will never be. */
void sim_store_line_read(const struct wg_store_answer *answer);

#endif
