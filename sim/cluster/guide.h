/* Experiment in guided search; see guide.c. */
#ifndef SIM_CLUSTER_GUIDE_H
#define SIM_CLUSTER_GUIDE_H

#include "sim/cluster/cluster.h"

void sim_guide_begin(void);
void sim_guide_end(void);
void sim_guide_fact(struct sim_cluster *c, const struct sim_fact *fact);
void sim_guide_claim(struct sim_cluster *c, wg_node_id node, const struct wg_claim *claim);
/* From now on, all streams yield other numbers. */
void sim_choices_branch(struct sim_choices *choices, uint64_t salt);

#endif
