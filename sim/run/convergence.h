/* Whether the cluster has come to rest, and how long that is waited for. */
#ifndef SIM_RUN_CONVERGENCE_H
#define SIM_RUN_CONVERGENCE_H

#include "sim/run/cluster/cluster.h"

#define SIM_AFTER_REAL_TIME (15 * WG_SECOND) /* longer than a director waits between two tries */

/* Who waits for what. */
struct sim_wait_reason {
    const char *id; /* the reason of the violation, see struct sim_reason */
    char text[300];
    enum sim_blame blame;
    wg_partition_id partition;       /* 0 = of none */
    int32_t exporter;                /* index or -1 */
    const struct sim_broker *behind; /* whose replica has not caught up, or NULL */
};

/* Whether a partition has no leader, or a replica that is not up. */
bool sim_cluster_is_unsettled(const struct sim_cluster *c, struct sim_wait_reason *why);
/* The same, or whether anybody still has something to do or to catch up with. */
bool sim_has_work_left(const struct sim_cluster *c, struct sim_wait_reason *why);
/* The same, or whether a service has work left. Asking starts the services' final checks. */
bool sim_has_not_converged(const struct sim_cluster *c, struct sim_wait_reason *why);
/* Two of its parts. */
bool sim_has_abandoned_jobs(const struct sim_cluster *c, wg_partition_id p,
                            struct sim_wait_reason *why);
bool sim_has_backup_in_progress(const struct sim_cluster *c, struct sim_wait_reason *why);
/* Decides who is to blame that these brokers make no progress in `why->partition`. */
void sim_blame_stuck_core(const struct sim_cluster *c, struct sim_node_set core,
                          struct sim_wait_reason *why);
/* Reports the violation "liveness": `what`, and why. */
void sim_report_wait(struct sim_cluster *c, const struct sim_wait_reason *why, const char *what);

struct sim_patience;

struct sim_patience *sim_patience_new(const struct sim_cluster *c);
void sim_patience_free(struct sim_patience *patience);
/* Asked now and then. Who works through what is owed has not failed yet, nor who has got room again
 * just now; that counts once. */
bool sim_patience_is_worn_out(const struct sim_cluster *c, const struct sim_wait_reason *why,
                              struct sim_patience *patience);
/* Notes that the cluster has no work left, and that only a service keeps the run waiting. */
void sim_patience_note_rest(const struct sim_cluster *c, struct sim_patience *patience);
/* If so, what disturbs the cluster now is new, such as an election on a slow network. */
bool sim_patience_saw_recent_rest(const struct sim_cluster *c, const struct sim_patience *patience);
/* Reports what is still waited for, and whose fault it is. */
void sim_give_up(struct sim_cluster *c, struct sim_wait_reason *why,
                 const struct sim_patience *patience);

#endif
