/* Decides which commands fail unexpectedly under the fault processing.error. */
#ifndef SIM_CLUSTER_COMMAND_FAILURES_H
#define SIM_CLUSTER_COMMAND_FAILURES_H

#include "waggle/env.h"

struct sim_cluster;

struct sim_command_failures *sim_command_failures_new(const struct sim_cluster *c);
void sim_command_failures_free(struct sim_cluster *c);
/* The cluster and the checkers were restored: later positions will hold other commands. */
void sim_command_failures_restored(struct sim_cluster *c);
/* As `command_fails` of struct wg_env. */
bool sim_command_fails(struct wg_env *env, wg_partition_id partition, wg_position position,
                       uint32_t handled);

#endif
