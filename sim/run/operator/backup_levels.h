/* Follows each requested backup by its manifests in the store, to count those that failed and to
 * measure the age of the newest complete one. It only listens. */
#ifndef SIM_OPERATOR_BACKUP_LEVELS_H
#define SIM_OPERATOR_BACKUP_LEVELS_H

#include "reports/figures/service_levels.h"
#include "sim/run/cluster/cluster.h"

/* Requests with the same ID are attempts at one backup. */
void sim_backup_levels_requested(struct sim_cluster *c, int64_t id);
/* OBJECT */
void sim_backup_levels_fact(struct sim_cluster *c, const struct sim_fact *fact);
/* A restore makes the backups after that one unusable; 0 = a purge, or the loss of all volumes. */
void sim_backup_levels_restored(struct sim_cluster *c, int64_t id);
struct wg_backup_levels sim_backup_levels(struct sim_cluster *c);

#endif
