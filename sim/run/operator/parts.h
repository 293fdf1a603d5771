/* The parts of the operator, for its own files only. */
#ifndef SIM_OPERATOR_PARTS_H
#define SIM_OPERATOR_PARTS_H

#include "reports/phrase.h"
#include "sim/judges/write_offs.h"
#include "sim/run/cluster/cluster.h"
#include "sim/base/grow.h"
#include "sim/run/operator/operator.h"
#include "waggle/codec/backup_manifest.h"
#include "waggle/management.h"

#include <jansson.h>

/* The last change of the cluster's configuration, as GET /cluster shows it. */
struct sim_change {
    uint64_t id;             /* 0 = none */
    enum wg_admin_kind kind; /* of a change of exporters */
    int32_t exporter;
    uint32_t step; /* that asked for it, or SIM_NO_STEP */
    int64_t started_ms, completed_ms;
};
struct sim_cluster_changes {
    struct sim_change pending, last;
    struct judge_deque completed;
    uint64_t id_offset; /* of changes of exporters, which broker 0 numbers by itself */
};

struct sim_rollout {
    uint32_t due, done;    /* upgrades whose time has come, and those that every broker has */
    uint32_t brokers_done; /* of the one in progress */
    uint64_t replaced;     /* incarnation of the process that is to end */
    wg_time began, stop_began;
};

enum sim_purge_phase { SIM_NO_PURGE, SIM_PURGE_WAITS, SIM_PURGE_STOPS, SIM_PURGE_STARTS };
struct sim_purge {
    enum sim_purge_phase phase;
    uint32_t step;
    wg_time stop_began;
    json_t *topology;    /* for GET /cluster while the brokers are away */
    int64_t last_backup; /* the highest ID that was used before the last purge */
};

struct sim_volumes {
    wg_time all_deleted_at;    /* 0 = never */
    struct sim_node_set empty; /* brokers that were wiped since, and have not caught up */
    bool is_watched, has_lost_records;
    struct wg_phrase action; /* that wiped a majority of some partition; empty = none did */
    uint32_t line, violations_seen;
};

struct sim_operator {
    struct sim_volumes volumes;
    struct judge_deque mistakes, risks; /* of mistakes.c */
    struct sim_purge purge;
    struct sim_rollout rollout;
    struct sim_cluster_changes change;
    struct sim_requests *requests;
    struct sim_exporter_changes *changes;
    struct sim_scaling *scaling; /* NULL = members are fixed */
    struct sim_api *api;
    struct sim_repairs *repairs;
    struct sim_backup_calls *backups;
    struct sim_schedule *schedule;
    struct sim_past *past;
    struct sim_dump *dump;
    struct sim_restores *restores;
    struct sim_outside *outside;
    int64_t forgotten_backups; /* DELETE /backupRuntime/state has hidden those up to this ID */
    struct sim_stream targets; /* draws of steps with a random target */
    struct judge_deque progress; /* by step, for step_issues.c */
    struct judge_deque step_times; /* by step, for step_times.c */
    struct sim_restart *restarts;  /* by broker, for restarts.c */
    struct judge_deque requested_backups; /* for backup_levels.c */
    wg_time greatest_backup_age, emptied_at; /* likewise */
    wg_time next_status_read;
    uint32_t waiting_step;     /* or SIM_NO_STEP */
    bool healing;              /* no steps any more */
};

/* --- step_issues.c: what no response shows; each `reason` is a literal ------------------------ */
void sim_step_note_failure(struct sim_cluster *c, uint32_t step, const char *reason);
/* Adds to its delay. `step` may be SIM_NO_STEP. */
void sim_step_note_wait(struct sim_cluster *c, uint32_t step, wg_time time, const char *reason);
/* It sends its action to that replica directly, so there is no response of the API. */
void sim_step_request_of_replica(struct sim_cluster *c, uint32_t step, wg_node_id node,
                                 wg_partition_id partition);
/* A replica has responded; `request` is its number. */
void sim_steps_replied(struct sim_cluster *c, uint64_t request, uint32_t status);
/* Whether it has failed without a response, or all replicas that it asked directly have replied. */
bool sim_step_has_ended_without_response(const struct sim_cluster *c, uint32_t step);
/* Its `waitFor` is over. */
void sim_step_note_trigger(struct sim_cluster *c, uint32_t step);
/* It has started that backup. Whether that completed is checked before any backup is deleted. */
void sim_step_note_backup(struct sim_cluster *c, uint32_t step, int64_t id);
/* The step restored up to that backup, which was taken `offset` after its `to`. */
void sim_step_note_restore(struct sim_cluster *c, uint32_t step, int64_t id, wg_time offset);
void sim_steps_check_backups(struct sim_cluster *c);
/* The result must have its responses. */
void sim_step_issues_fill(struct sim_cluster *c, struct wg_run_result *result);

/* --- step_times.c: how long steps took, and which brokers led afterwards ---------------------- */
/* It starts now, instead of at its `at`. */
void sim_step_note_start(struct sim_cluster *c, uint32_t step);
/* Its work outlasts its response. `step` may be SIM_NO_STEP in these three. */
void sim_step_awaits_change(struct sim_cluster *c, uint32_t step, bool moves_leaders);
void sim_step_awaits_backup(struct sim_cluster *c, uint32_t step, int64_t id);
void sim_step_note_end(struct sim_cluster *c, uint32_t step);
/* It is no longer held, and is due at that time of the scenario. */
void sim_step_note_due(struct sim_cluster *c, uint32_t step, wg_time at);
/* Whether a backup or change that it began is not complete. */
bool sim_step_is_pending(const struct sim_cluster *c, uint32_t step);
void sim_step_times_tick(struct sim_cluster *c);
/* The result must have its responses and its issues of steps. */
void sim_step_times_fill(struct sim_cluster *c, struct wg_run_result *result);

/* --- restarts.c: how long brokers took to catch up -------------------------------------------- */
struct sim_restart *sim_restarts_new(const struct sim_cluster *c);
void sim_restarts_tick(struct sim_cluster *c);

/* --- requests.c: what replicas were asked for, and asking again ------------------------------- */
struct sim_requests *sim_requests_new(struct sim_cluster *c);
void sim_requests_free(struct sim_requests *requests);
/* Sends one to a replica; its id, 0 = it is down or there is none. `backup`: of those about one. */
uint64_t sim_requests_send(struct sim_cluster *c, wg_node_id node, wg_partition_id partition,
                           uint32_t kind, int64_t backup);
/* The number of the last request that was sent; they count up, and `request` >> 8 is the number. */
uint64_t sim_requests_last(const struct sim_cluster *c);
void sim_requests_replied(struct sim_cluster *c, struct sim_broker *broker,
                          wg_partition_id partition, uint64_t request, uint32_t status);
/* Everything is to be resumed; asks again until each replica has answered OK. */
void sim_requests_heal(struct sim_cluster *c);

/* --- exporters.c: changes of the exporters that run, one after the other ---------------------- */
struct sim_exporter_changes *sim_exporter_changes_new(void);
void sim_exporter_changes_free(struct sim_exporter_changes *changes);
void sim_exporter_changes_replied(struct sim_cluster *c, uint64_t request, uint32_t status);
/* The same once, at once and without asking again, for a request; broker 0 runs. False: it has not
 * answered the last one yet. */
bool sim_exporter_changes_request(struct sim_cluster *c, uint32_t kind, int32_t exporter,
                                  int32_t source, uint32_t step);
/* Whether the coordinator's current process has such a request, and has not responded yet. */
bool sim_exporter_change_awaits_response(const struct sim_cluster *c);
/* Whether that step's change is waiting or in progress. */
bool sim_exporter_changes_have_step(const struct sim_cluster *c, uint32_t step);
/* Whether any change is. */
bool sim_exporter_change_is_pending(const struct sim_cluster *c);
/* Whether the broker that runs was started with another configuration than the present one. */
bool sim_exporter_changes_miss(const struct sim_cluster *c, const struct sim_broker *broker);

/* --- api.c: steps as calls of the management API, and what they are answered ------------------ */
struct sim_api *sim_api_new(struct sim_cluster *c);
void sim_api_free(struct sim_api *api);
/* To the whole cluster (`only` = WG_NODE_NONE) or to one broker; not for changes of exporters. */
void sim_api_call(struct sim_cluster *c, uint32_t step, wg_node_id only);
#define SIM_GATEWAY_WAITS (15 * WG_SECOND)
/* The gateway has answered a call of that step that is not one of this file's. */
void sim_api_keep(struct sim_cluster *c, uint32_t step, const char *request, wg_time asked,
                  uint32_t status, const char *body);
/* Whether that step has a response, and waits for no other. */
bool sim_api_has_responded(const struct sim_cluster *c, uint32_t step);
/* A replica has answered; `request` is its number. */
void sim_api_replied(struct sim_cluster *c, uint64_t request, uint32_t status);
/* The coordinator is asked for the change of that step, once more or for the first time. */
void sim_api_change(struct sim_cluster *c, uint32_t step);
void sim_api_changed(struct sim_cluster *c, uint32_t step, uint32_t status);
/* A step that is a request as it came over HTTP. */
void sim_api_request(struct sim_cluster *c, uint32_t step);
/* It has waited long enough, if it still waits. */
void sim_api_request_is_over(struct sim_cluster *c, uint32_t step);

/* --- routes.c: endpoints that depend on the version, or that no replica responds to ----------- */
/* Of the version that the gateway runs; it is part of broker 0. */
const struct wg_zeebe_traits *sim_gateway_traits(const struct sim_cluster *c);
/* Whether the request of that step is one of them; then it has or will get its response. */
bool sim_routes_take(struct sim_cluster *c, uint32_t step);
/* Takes over `body`. */
void sim_respond(struct sim_cluster *c, uint32_t step, uint32_t status, json_t *body);
/* With {"message":...}. */
void sim_respond_message(struct sim_cluster *c, uint32_t step, uint32_t status, const char *format,
                         ...) __attribute__((format(printf, 4, 5)));
/* "2024-01-01T00:00:00.000Z" */
json_t *sim_json_instant(int64_t epoch_ms);

/* --- cluster_routes.c: /cluster and /health --------------------------------------------------- */
void sim_cluster_change_begins(struct sim_cluster *c, struct sim_change change);
void sim_cluster_change_ends(struct sim_cluster *c);
/* The brokers and their partitions; broker 0 runs, or a purge is in progress. */
json_t *sim_topology_json(const struct sim_cluster *c);
void sim_route_cluster(struct sim_cluster *c, uint32_t step);
/* GET /cluster/changes/{id} */
void sim_route_change(struct sim_cluster *c, uint32_t step);
void sim_route_liveness(struct sim_cluster *c, uint32_t step);
void sim_route_health(struct sim_cluster *c, uint32_t step);
/* Whether the broker has a replica of that partition, or should have one. */
bool sim_broker_replicates(const struct sim_broker *broker, wg_partition_id p);
/* Whether the broker runs, and all of its replicas have their services. */
bool sim_broker_is_ready(const struct sim_broker *broker);

/* --- flow_control.c: /flowControl ------------------------------------------------------------- */
void sim_route_get_flow_control(struct sim_cluster *c, uint32_t step);
void sim_route_set_flow_control(struct sim_cluster *c, uint32_t step);

/* --- backup_runtime.c: /backupRuntime --------------------------------------------------------- */
/* `rest`: the path after /backupRuntime, with its query. */
void sim_route_backup_runtime(struct sim_cluster *c, uint32_t step, const char *method,
                              const char *rest);
/* The body of /backupRuntime/state, from the partitions' lists of backups. */
json_t *sim_backup_state_json(const struct sim_cluster *c, const struct wg_backup_part *parts,
                              uint32_t count);
json_t *sim_backup_scheduled_json(const struct sim_cluster *c, int64_t id);

/* --- upgrade.c: rolling upgrades -------------------------------------------------------------- */
/* The time of the next `upgrade` step has come. */
void sim_upgrade_call(struct sim_cluster *c);
/* Like sim_operator_waits. */
bool sim_upgrade_waits(const struct sim_cluster *c, char *text, size_t size);
/* How long a broker may take to stop before it is killed; Kubernetes' default. */
#define SIM_STOP_GRACE (30 * WG_SECOND)

/* --- purge.c: deleting all data --------------------------------------------------------------- */
/* POST /cluster/purge, or the step `purge`. */
void sim_route_purge(struct sim_cluster *c, uint32_t step);
json_t *sim_purge_operations_json(const struct sim_cluster *c);
static inline bool sim_is_purging(const struct sim_cluster *c) {
    return c->operator->purge.phase != SIM_NO_PURGE;
}

/* --- outside.c: requests that come from outside, one after the other -------------------------- */
struct sim_outside *sim_outside_new(const struct sim_cluster *c);
void sim_outside_free(struct sim_outside *outside);
/* Chaos begins or ends. */
void sim_outside_open(struct sim_cluster *c);
void sim_outside_close(struct sim_cluster *c);
/* A request that was held has become due. */
void sim_outside_look_again(struct sim_cluster *c);
/* Some step has its answer. */
void sim_outside_answered(struct sim_cluster *c, uint32_t step, uint32_t status, const char *body);

/* --- repair.c: brokers whose replicas have given up ------------------------------------------- */
struct sim_repairs *sim_repairs_new(struct sim_cluster *c);
void sim_repairs_free(struct sim_repairs *repairs);
void sim_repairs_begin(struct sim_cluster *c);

/* --- backups.c: steps about backups ----------------------------------------------------------- */
struct sim_backup_calls *sim_backup_calls_new(void);
void sim_backup_calls_free(const struct sim_cluster *c, struct sim_backup_calls *calls);
void sim_backup_call(struct sim_cluster *c, uint32_t step);
enum sim_backup_form {
    SIM_BACKUP_PLAIN,
    SIM_BACKUP_DOCUMENTED, /* as Zeebe's old page on backups has it */
    SIM_BACKUP_RUNTIME, /* of /backupRuntime; a list has only IDs that begin with `id`, if not 0 */
    SIM_BACKUP_STATE    /* the list as /backupRuntime/state */
};
/* `request` = "GET /backups/7". `step` = SIM_NO_STEP: the schedule asks, and hears the answer. */
void sim_backup_request(struct sim_cluster *c, uint32_t step, enum wg_admin_kind kind, int64_t id,
                        enum sim_backup_form form, const char *request);
/* A leader has answered. */
void sim_backup_replied(struct sim_cluster *c, const struct wg_effect *effect);
/* Nobody will answer any more. */
void sim_backup_calls_end(struct sim_cluster *c);
/* What the schedule has asked for is not asked again. */
void sim_backup_calls_leave_schedule(struct sim_cluster *c);

/* --- schedule.c: backups at intervals, and how long they are kept ----------------------------- */
struct sim_schedule *sim_schedule_new(void);
void sim_schedule_start(struct sim_cluster *c);
/* The gateway has answered one of its calls; `latest` = the highest ID that partitions know. */
void sim_schedule_answered(struct sim_cluster *c, enum wg_admin_kind kind, int64_t id,
                           uint32_t status, int64_t latest);
/* Its backup has failed and used up its ID, so it waits until the next one is due. */
void sim_schedule_rejected(struct sim_cluster *c);
/* All brokers are about to end for a restore. */
void sim_schedule_breaks_off(struct sim_cluster *c);

/* --- points.c: what could be restored --------------------------------------------------------- */
struct sim_point {
    int64_t id;
    int64_t created_ms; /* epoch, by the clocks of brokers: when its last partition began */
    uint32_t partitions; /* of the cluster, by the backup of partition 1 */
    uint32_t completed; /* partitions */
    uint32_t last;      /* the last of them */
    bool goes_on;       /* on some partition */
    bool left;          /* a restore went back to before it */
    bool is_mixed;      /* its partitions disagree about their number */
    bool whole;         /* can be restored: all partitions, and not left */
};
struct sim_points {
    struct sim_point *list; /* by ID; to be freed */
    uint32_t count;
};
struct sim_points sim_points_look(const struct sim_cluster *c);
/* The newest that can be restored; NULL = there is none. */
const struct sim_point *sim_points_newest(const struct sim_points *points);
/* Calls for each completed copy of that partition's backup. */
typedef void (*sim_point_copy_fn)(void *ctx, const struct wg_backup_manifest *copy);
void sim_points_copies(const struct sim_cluster *c, wg_partition_id p, int64_t id,
                       sim_point_copy_fn copy, void *ctx);
/* The cluster's number of partitions, according to that partition's completed backup. */
uint32_t sim_points_partition_count(const struct sim_cluster *c, wg_partition_id p, int64_t id);

struct sim_past *sim_past_new(void);
void sim_past_free(struct sim_past *past);
/* Somebody has used that ID. */
void sim_past_uses(struct sim_cluster *c, int64_t id);
/* An ID above all that were used. */
int64_t sim_past_next(const struct sim_cluster *c);
/* The cluster was restored from that backup. */
void sim_past_goes_back(struct sim_cluster *c, int64_t id);

/* --- dumps.c: sinks that go back, too --------------------------------------------------------- */
struct sim_dump *sim_dump_new(const struct sim_cluster *c);
void sim_dump_free(struct sim_dump *dump);
void sim_dump_call(struct sim_cluster *c, uint32_t step);
/* Whether there is one of the time that the cluster has been through. */
bool sim_dump_is_taken(const struct sim_cluster *c);
/* Whether brokers restored from that backup and sinks from the dump go together; else why not. */
bool sim_dump_fits(const struct sim_cluster *c, int64_t id, char *reason, size_t size);
/* The two halves of that: for the snapshot of one partition, and for the ends of all logs. */
bool sim_dump_fits_start(const struct sim_cluster *c, wg_partition_id p, int64_t id, char *reason,
                         size_t size);
bool sim_dump_fits_end(const struct sim_cluster *c, int64_t id, char *reason, size_t size);
/* That backup is about to be restored with the dump, whether it fits or not. */
void sim_dump_note_stale(struct sim_cluster *c, int64_t backup);
/* The log went back, and the checkers know it. If `restore` says so, now the sinks do too; it may
 * be NULL. */
void sim_dump_restored(struct sim_cluster *c, const struct sim_step_options *restore);
/* Whether its sink can be dumped or copied. */
bool sim_has_simulated_sink(const struct sim_cluster *c, uint32_t exporter);

/* --- copy_sink.c ------------------------------------------------------------------------------ */
void sim_copy_sink(struct sim_cluster *c, uint32_t step);

/* --- mistakes.c: actions that may damage data ------------------------------------------------- */
/* An action with several is reported for the last. */
enum sim_harm {
    SIM_SINK_OVERWRITTEN,
    SIM_SINK_AHEAD,
    SIM_SINK_BEHIND,
    SIM_ALL_DELETED,
    SIM_REPLICAS_DELETED
};
/* The next four functions are about this action: "step 3 restored backup 1". */
void sim_mistake_begin(struct sim_cluster *c, uint32_t line, struct wg_phrase action);
void sim_mistake_harms(struct sim_cluster *c, enum sim_harm harm);
/* It does that harm if any record that was written off in the stretch is lost in the end. */
void sim_mistake_may_lose(struct sim_cluster *c, enum sim_harm harm, struct sim_stretch stretch);
/* Before the log goes back: the sink will keep these records, and the log will not. */
void sim_mistake_leaves_stale(struct sim_cluster *c, struct sim_stretch stretch);
/* Afterwards: writes off the new records that databases will take for duplicates. */
void sim_mistake_check_databases(struct sim_cluster *c);
/* The log went back, so the positions after its end are no longer those of earlier actions. */
void sim_mistakes_go_back(struct sim_cluster *c);
/* The latest action put that sink back to what it held before the action with index `first`. */
void sim_mistakes_forget_stale(struct sim_cluster *c, uint32_t exporter, uint32_t first);

/* --- range.c: restores from several backups --------------------------------------------------- */
struct sim_range_backup {
    wg_partition_id partition;
    int64_t id;
};
struct sim_range {
    struct sim_range_backup *list; /* of each partition, the newest first; to be freed */
    uint32_t count;
    int64_t first; /* the lowest ID */
    wg_time offset; /* from the step's `to`, if it has one, to the last backup */
};
bool sim_range_applies(const struct sim_cluster *c, const struct sim_step_options *step);
/* Fills the empty range. Returns the backup at which it ends, or 0 and the reason. */
int64_t sim_range_plan(const struct sim_cluster *c, const struct sim_step_options *step,
                       struct sim_range *range, char *reason, size_t size);
/* A commit that was in flight may have moved a database past the target since then. */
bool sim_range_still_fits(const struct sim_cluster *c, const struct sim_step_options *step,
                          int64_t target, char *reason, size_t size);
/* `next_backup` of struct wg_restore_options; `ctx` is the range. */
uint64_t sim_range_next(void *ctx, wg_partition_id partition, uint64_t after);

/* --- restore.c: the cluster from a backup ----------------------------------------------------- */
struct sim_restores *sim_restores_new(const struct sim_cluster *c);
void sim_restores_free(const struct sim_cluster *c, struct sim_restores *restores);
/* How many partitions the cluster has after a restore of that backup; 0 = from empty disks. */
uint32_t sim_restored_partitions(const struct sim_cluster *c, int64_t backup);
void sim_restore_call(struct sim_cluster *c, uint32_t step);
/* Deletes the files with that prefix from all disks, which includes all partitions, and tells
 * clients and checkers. No broker runs. */
void sim_cluster_empty_disks(struct sim_cluster *c, const char *prefix);
/* Whether a fault keeps that broker from starting. */
bool sim_broker_is_held_down(const struct sim_cluster *c, wg_node_id node);

#endif
