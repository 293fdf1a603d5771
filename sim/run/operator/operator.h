/* The simulated operator: carries out the scenario's steps, asks replicas for pauses, snapshots and
 * rebalancing, enables and disables exporters, and puts the cluster right when everything heals.
 * What its parts know of each other is parts.h. */
#ifndef SIM_OPERATOR_OPERATOR_H
#define SIM_OPERATOR_OPERATOR_H

#include "reports/result.h"
#include "waggle/node.h"

struct sim_broker;
struct sim_cluster;
struct sim_fault_action;
struct sim_item;

struct sim_operator *sim_operator_new(struct sim_cluster *c);
/* Before the brokers: it holds memory of theirs. */
void sim_operator_free(const struct sim_cluster *c);

/* Chaos begins: the scenario's steps are due at their times. */
void sim_operator_start(struct sim_cluster *c);
/* Chaos ends: there are no more steps, and pauses are resumed. */
void sim_operator_resume(struct sim_cluster *c);
/* Whether that has ended a pause of exporting which the scenario's steps had left in place. */
bool sim_operator_left_exporting_paused(const struct sim_cluster *c);
/* Whether a restore or a purge has stopped the whole cluster. */
bool sim_operator_needs_all_brokers(const struct sim_cluster *c);
/* The first partition whose replica on that running broker has failed; 0 = none. */
wg_partition_id sim_broker_failed_partition(const struct sim_broker *broker);
/* Everything heals: clocks are put right, brokers started, pauses resumed. */
void sim_operator_heal(struct sim_cluster *c);
/* One look at all brokers, now and then from healing on. */
void sim_operator_repair(struct sim_cluster *c);
/* What is still to be carried out, as a phrase; false = nothing. */
bool sim_operator_waits(const struct sim_cluster *c, char *text, size_t size);
/* Whether a purge waits for a backup that is slow but advances. */
bool sim_purge_waits_for_upload(const struct sim_cluster *c);
/* Whether it is ready and its logs have caught up, so that the next broker may stop. */
bool sim_broker_is_back(const struct sim_cluster *c, const struct sim_broker *broker);
/* How many brokers have completed an upgrade, summed over all upgrades. */
uint32_t sim_operator_upgraded(const struct sim_cluster *c);

/* SIM_ITEM_STEP, SIM_ITEM_REQUESTS and SIM_ITEM_EXPORTER_CHANGE. */
void sim_operator_step(struct sim_cluster *c, uint32_t index);
void sim_operator_request_is_over(struct sim_cluster *c, uint32_t index);
void sim_operator_repeat_requests(struct sim_cluster *c);
void sim_operator_look_at_change(struct sim_cluster *c);

/* When a step is due, in the scenario's time. One that follows the step above it is held, with
 * WG_TIME_NEVER, until it is released; it then starts after its delay. */
wg_time sim_step_due_at(const struct sim_cluster *c, uint32_t step);
/* The latest of these times among the steps that are not held; -1 if there is none. */
wg_time sim_steps_last_due(const struct sim_cluster *c);
void sim_step_release(struct sim_cluster *c, uint32_t step);
/* Whether it has all of its responses, even errors, and what they began is complete. */
bool sim_step_has_completed(const struct sim_cluster *c, uint32_t step);

/* A step with `waitFor`. At most one waits at a time, so that steps keep their order. */
bool sim_operator_has_waiting_step(const struct sim_cluster *c);
/* Whether one waits, or its backup, restore, upgrade or change is still in progress. */
bool sim_operator_has_pending_step(const struct sim_cluster *c);
bool sim_operator_awaits(const struct sim_cluster *c, uint32_t event);
/* Performs that step now, if there is one. */
void sim_operator_stop_waiting(struct sim_cluster *c);
/* SIM_ITEM_STEP_WAIT */
void sim_operator_wait_expires(struct sim_cluster *c, const struct sim_item *item);

/* Asks one replica, if there is one; `kind` = enum wg_admin_kind. */
void sim_operator_request(struct sim_cluster *c, wg_node_id node, wg_partition_id partition,
                          uint32_t kind);
/* Wants an exporter enabled or disabled (`kind`), after all that was wanted before; `source` = the
 * exporter whose position it starts from, -1 = none; `step` = who asks, SIM_NO_STEP = a fault. */
#define SIM_NO_STEP UINT32_MAX
void sim_operator_change_exporter(struct sim_cluster *c, uint32_t kind, int32_t exporter,
                                  int32_t source, uint32_t step);
/* A replica has answered, or the broker has a new topology. */
void sim_operator_replied(struct sim_cluster *c, struct sim_broker *broker,
                          const struct wg_effect *effect);
/* SIM_ITEM_BACKUP: a call may have to ask again, or the status of a backup is polled. */
void sim_operator_backup_is_due(struct sim_cluster *c, const struct sim_item *item);
/* Shows the checkers the status of partitions and exporters, if that is due. */
void sim_operator_read_status(struct sim_cluster *c);
/* Measures what changes of the cluster cost. Call it every second. */
void sim_operator_watch_changes(struct sim_cluster *c);

/* Measures how long steps take, and restarted brokers. Call it every second. */
void sim_operator_watch_times(struct sim_cluster *c);
void sim_operator_fill_restarts(const struct sim_cluster *c, struct wg_availability *result);

/* SIM_ITEM_UPGRADE and SIM_ITEM_PURGE */
void sim_operator_look_at_upgrade(struct sim_cluster *c);
void sim_operator_look_at_purge(struct sim_cluster *c);

/* SIM_ITEM_SCHEDULE: something about backups at intervals is due. */
void sim_operator_keeps_schedule(struct sim_cluster *c, const struct sim_item *item);
/* What became of them; nobody keeps their answers. */
struct sim_schedule_counters {
    uint64_t begun;
    uint64_t refused; /* for an ID that was used: the next one was taken */
    uint64_t failed;  /* calls that were made again */
    uint64_t deleted; /* old backups */
};
struct sim_schedule_counters sim_schedule_counters(const struct sim_cluster *c);
/* When the first scheduled backup that became complete was begun; WG_TIME_NEVER if none did. */
wg_time sim_schedule_first_complete(struct sim_cluster *c);
/* After healing: takes the next backup early, because continuous backups hold the log. */
void sim_schedule_release_log(struct sim_cluster *c);

/* While a backup is restored no broker runs (c->restoring), but on each machine a process that
 * fills its disk. SIM_ITEM_RESTORE: an answer of the store has come, or its job is over. */
void sim_operator_restore_goes_on(struct sim_cluster *c, const struct sim_item *item);
/* That process dies, and is started again where a broker would be. */
void sim_operator_restore_dies(struct sim_cluster *c, wg_node_id node);
void sim_operator_restore_again(struct sim_cluster *c, wg_node_id node);

/* That fault is about to wipe its broker, regardless of the fault budget. */
void sim_operator_volume_deleted(struct sim_cluster *c, const struct sim_fault_action *action);
/* Whether deleted volumes have cost a partition its log, which ends the run. Ask every second. */
bool sim_operator_has_lost_log(struct sim_cluster *c);
/* Once, at the end: reports each action that did damage. */
void sim_operator_report_mistakes(struct sim_cluster *c);

/* Requests from outside are let in between two items, while c->visited. */
void sim_operator_let_in(struct sim_cluster *c);

/* Whether brokers that start now have the exporter in their configuration. */
bool sim_operator_has_exporter(const struct sim_cluster *c, uint32_t exporter);

/* The run is over: who was not answered by now will not be. Hands all answers over. */
void sim_operator_end(struct sim_cluster *c, struct wg_run_result *result);
/* How the responses compare with that expectation (response_match.h). */
const struct sim_response_tally *sim_operator_matches(const struct sim_cluster *c,
                                                      uint32_t expectation);

#endif
