/* The judges: one file per invariant, all on in every run. They see every world fact and
 * engine claim in order, keep bounded models of their own, and file violations. */
#ifndef SIM_JUDGES_JUDGE_H
#define SIM_JUDGES_JUDGE_H

#include "sim/base/facts.h"
#include "sim/base/unchecked.h"
#include "sim/judges/cause.h"
#include "sim/judges/reason.h"
#include "waggle/node.h"
#include "waggle/trace.h"

enum sim_blame { SIM_BLAME_ENGINE, SIM_BLAME_PLUGIN, SIM_BLAME_SINK, SIM_BLAME_CONFIGURATION, SIM_BLAME_HARNESS };

struct sim_violation {
    const char *invariant; /* "election-safety": stable id */
    struct sim_reason reason; /* set by the function that reports it */
    uint32_t blame;        /* enum sim_blame */
    wg_time at;
    wg_partition_id partition;
    int32_t exporter;      /* index or -1 */
    char message[400];     /* one sentence with the evidence */
    bool stands_for_unlisted; /* it only counts further violations of its invariant */
    struct sim_place place;
};

/* A multi-instance body of a process; variables are empty where it has none. */
struct sim_judge_multi {
    const char *process, *element;
    const char *collection, *item; /* what it takes */
    const char *output, *result;   /* what it collects, and of which variable of an instance */
};

/* A timer event of a process. Its ID is borrowed, and need not be unique among processes. */
struct sim_judge_timer {
    struct wg_bytes id;
    bool is_computed;    /* an expression or a calendar decides, and the rest is unknown */
    int64_t date_ms;     /* when it is first due; -1 = after its duration */
    int64_t duration_ms; /* or interval */
    bool is_aligned;     /* a cron expression: it is due at multiples of the interval */
    int64_t rounds;      /* -1 = endless */
};

/* Objects of the store of backups as they were given to it, for independent readers; look = NULL:
 * there is none. `damaged`: the store has changed it since. Names come in their order. */
struct sim_store_reader {
    void *ctx;
    void (*look)(void *ctx, const char *prefix,
                 void (*each)(void *, const char *name, uint64_t size, bool damaged),
                 void *each_ctx);
    uint64_t (*read)(void *ctx, const char *name, uint64_t offset, void *out, uint64_t len);
    wg_time latency; /* of a call, on average */
    bool (*has_long_upload)(void *ctx, wg_node_id node); /* as in sim_store.h; may be NULL */
};

/* What the simulator sees of a broker right now. Checkers that need it, or the content of messages,
 * are idle if `ctx` is NULL. */
struct sim_broker_probe {
    void *ctx;
    uint64_t (*free_bytes)(void *ctx, wg_node_id node);
    /* All files that a process would find, in path order. */
    void (*list)(void *ctx, wg_node_id node, void (*each)(void *, const char *path, uint64_t size),
                 void *each_ctx);
    bool (*is_stopping)(void *ctx, wg_node_id node);
    /* Whether events queue up at one of its actors, other than an exporter director. */
    bool (*is_overloaded)(void *ctx, wg_node_id node);
    /* Whether the replica's director is in an exporter call, or waits for a thread. */
    bool (*waits_for_exporter)(void *ctx, wg_node_id node, wg_partition_id partition);
    /* That replica's live state as a state file, empty if it has none. The caller frees it. */
    struct wg_bytes (*state_file)(void *ctx, wg_node_id node, wg_partition_id partition);
    /* The size of the files that have been removed, but are still open. May be NULL. */
    uint64_t (*unnamed_bytes)(void *ctx, wg_node_id node);
};

/* What the judges may know of the set-up. Borrowed for the life of the judges. */
struct sim_judge_setup {
    uint32_t brokers;
    uint32_t partition_count;
    const struct wg_partition_options *partitions; /* all of the cluster, id i+1 at [i] */
    /* The same array if members can change, and NULL otherwise. The checkers keep it up to date. */
    struct wg_partition_options *observed;
    uint32_t spare_partitions; /* the last ones, which have no members until they are added */
    uint32_t exporter_count;
    const struct wg_exporter_options *exporters;
    const bool
        *exporter_opaque; /* it may have storage of its own, until it uses the simulated sink */
    const bool *exporter_told; /* facts tell what its own storage holds; NULL = of none */
    const bool *exporter_lies;   /* declared faulty on purpose: still judged; blame plugin */
    const wg_position *skip_records; /* ascending: exported to nobody, by configuration */
    uint32_t skip_record_count;
    uint64_t quirks;             /* bits of wg_quirk_bit that are on */
    uint32_t segment_bytes;
    uint32_t max_message_bytes, snapshot_chunk_bytes;
    uint32_t max_commands_in_batch; /* 0 = not checked */
    uint64_t min_free_replication;
    struct wg_limit_options request_limit;
    struct wg_write_limit_options write_limit;
    uint32_t append_limit;
    wg_time snapshot_period, distribution_interval;
    wg_time election_timeout; /* 0 = the default */
    bool has_process_model;      /* there is a workload */
    bool poisons;                /* a workload makes timers fail (`poison`) */
    bool changes_instances;      /* a workload migrates or modifies them */
    bool only_one_task;          /* of nothing but the built-in process */
    const struct sim_judge_multi *multis; /* of all processes; none unless one of them collects results */
    uint32_t multi_count;
    struct sim_judge_timer *timers; /* of all processes */
    uint32_t timer_count;
    /* Whether faults of that kind hit exporters or what they write to. NULL = none does. */
    bool (*is_sink_fault)(uint32_t kind);
    struct sim_judge_element *elements; /* of general processes (elements.h) */
    uint32_t element_count;             /* if there are any, committed records keep their values */
    /* Told every committed event then, for the clients; may be NULL. */
    void (*committed)(void *ctx, wg_partition_id partition, const struct wg_record *event);
    void *committed_ctx;
    bool clients_retry; /* requests to create an instance */
    bool distributes;            /* partition 1 hands deployments on to the others */
    bool budget_exceeded;        /* durability beyond the fault budget is not promised */
    /* Names for verdicts; NULL, or NULL returned: the number is told. */
    const char *(*value_type_name)(uint8_t value_type);
    const char *(*intent_name)(uint8_t value_type, uint8_t intent);
    const char *(*status_text)(wg_status status);
    bool restores;               /* the cluster may be restored from a backup */
    const struct wg_zeebe_traits *versions; /* by enum wg_zeebe_version; NULL = only 8.6 */
    int64_t epoch_offset_ms;                /* of all wall clocks, from SIM_EPOCH_MS */
    /* Some broker of the run writes JOB COMPLETED without variables; all of them do. */
    bool may_omit_job_variables, omits_job_variables;
    bool identity_setup; /* every broker is of a version that begins a partition with one */
    uint32_t upgrade_count;
    const int32_t *upgraded; /* by upgrade: the exporter that gets a new build, or -1 */
    bool continuous_backups;     /* the log is kept until a completed backup contains it */
    bool keeps_backups;          /* they are deleted for their age, and for nothing else */
    struct sim_store_reader store;
    struct sim_broker_probe probe;
    bool raft_only;              /* entries hold opaque bytes, not record batches (benchmarks) */
};

/* Durable bytes of one broker's disk, for the independent reader. */
struct sim_disk_reader {
    void *ctx;
    /* Calls `each` for every durable file of that partition in path order. */
    void (*list)(void *ctx, wg_node_id node, wg_partition_id partition,
                 void (*each)(void *, const char *path, uint64_t size), void *each_ctx);
    /* Copies durable bytes; returns how many (0 = no such file or past the end). */
    uint64_t (*read)(void *ctx, wg_node_id node, const char *path, uint64_t offset, void *out, uint64_t len);
};

/* Per exporter and partition, for reports. */
struct sim_export_stats {
    uint64_t accepted;     /* committed records that pass its filter */
    uint64_t delivered;    /* successful export calls */
    uint64_t duplicates;   /* deliveries of a position delivered before */
    uint64_t bursts;       /* runs of consecutive duplicates */
    uint64_t longest_burst;
    uint64_t by_cause[9];  /* enum sim_duplicate_cause */
    wg_position sink_highest; /* highest durable position, -1 = none */
    bool sink_unseen;         /* it has storage of its own: accepted calls stand in for that */
    bool sink_told;           /* it has, and facts have told what that holds */
    uint64_t stored, stored_again; /* then: entries at the end, and those that are there already */
    bool acked_missing;       /* it acknowledged a record that its sink does not have */
    uint64_t missing; /* records that it is owed, that are not durable and were never delivered */
    uint64_t waiting; /* records that are still to come to it, owed or not, since it was enabled last */
};
enum sim_duplicate_cause {
    SIM_DUP_FAILOVER, SIM_DUP_RESTART, SIM_DUP_POWER_LOSS, SIM_DUP_RETRY, SIM_DUP_DIRECTOR_RESTART,
    SIM_DUP_SNAPSHOT_INSTALL, SIM_DUP_UNEXPLAINED, SIM_DUP_RESTORE, SIM_DUP_REPLAY,
    SIM_DUP_CAUSES
};

struct sim_judges;

struct sim_judges *sim_judges_new(const struct sim_judge_setup *setup, const struct sim_disk_reader *disks);
void sim_judges_free(struct sim_judges *judges);
void sim_judges_fact(struct sim_judges *judges, const struct sim_fact *fact);
void sim_judges_writes(struct sim_judges *judges, const struct sim_writes *writes);
void sim_judges_claim(struct sim_judges *judges, wg_time at, wg_node_id node, const struct wg_claim *claim);
/* The same of a process that runs on though a newer one of its node has started (whose start follows
 * the old one's BROKER_END). What such a process does with its plugins is not to be told. */
void sim_judges_old_claim(struct sim_judges *judges, wg_time at, wg_node_id node,
                          const struct wg_claim *claim);
/* After the last event: end-of-run checks, the independent journal reader included. */
void sim_judges_finish(struct sim_judges *judges, wg_time at);
uint32_t sim_judges_violation_count(const struct sim_judges *judges);
const struct sim_violation *sim_judges_violation(const struct sim_judges *judges, uint32_t i);
/* Committed records of a partition (0 = all partitions), each counted once. */
uint64_t sim_judges_committed(const struct sim_judges *judges, wg_partition_id partition);
/* Highest committed position of a partition, 0 = none; and whether all that passes `exporter`'s
 * filter up to there is durable in its sink (the verify phase waits for it). */
wg_position sim_judges_last_position(const struct sim_judges *judges, wg_partition_id partition);
wg_index sim_judges_last_index(const struct sim_judges *judges, wg_partition_id partition);
bool sim_judges_all_delivered(const struct sim_judges *judges, wg_partition_id partition, uint32_t exporter);
/* Whether the exporter gets every record: it is enabled on all replicas, and the operator wants that. */
bool sim_judges_owes(const struct sim_judges *judges, wg_partition_id partition, uint32_t exporter);
/* The most records by which the exporter's position was behind the committed log just before it
 * changed, since the previous call. */
wg_position sim_judges_take_most_behind(struct sim_judges *judges, wg_partition_id partition,
                                        uint32_t exporter);
/* Whether some replica holds its log for the exporter, which is not in its configuration. */
bool sim_judges_is_held_for(const struct sim_judges *judges, wg_partition_id partition,
                            uint32_t exporter);
/* The exporter that stops exporting in a partition now, or -1: its last call failed and was made
 * no longer ago than the longest back-off, or it owes an answer for more than a minute. */
int32_t sim_judges_refuser(const struct sim_judges *judges, wg_partition_id partition);
void sim_judges_export_stats(const struct sim_judges *judges, uint32_t exporter, wg_partition_id partition,
                             struct sim_export_stats *ret_stats);
/* The run driver has found that load, sinks and disks of a partition do not fit together, or that
 * an exporter has filled a disk: what was not exported of it by the end is put down to that, unless
 * a plugin said that it was. */
void sim_judges_excuse_backlog(struct sim_judges *judges, wg_partition_id partition,
                               uint32_t blame);
/* The cause of that is disks which the engine could not have kept from filling. */
void sim_judges_note_full_disks(struct sim_judges *judges, wg_partition_id partition);

/* Whether commits of that partition go on, but more than 5 s after what they commit was written: its disks or
 * links are slower than its load. */
bool sim_judges_commits_lag(const struct sim_judges *judges, wg_partition_id partition);

/* --- what a full disk is due to (disk_room.c) --- */

/* Segments at the start of that replica's log that nobody needs: for a snapshot period, a distribution
 * interval and 15 s all that is in them has been acknowledged by every exporter, and the replica has known
 * the results of their commands to be committed, and its services have run. */
uint32_t sim_judges_cuttable(struct sim_judges *judges, wg_node_id node,
                             wg_partition_id partition);
/* Whether that replica leads and has written entries that are not committed: until they are, its state
 * holds what may be lost, so it can take no snapshot and cut nothing. */
bool sim_judges_waits_for_commit(const struct sim_judges *judges, wg_node_id node,
                                 wg_partition_id partition);
/* Whether the partition's leader has handed nothing to any exporter for 30 s, although it may and
 * records wait that have been committed for as long: the engine holds up its log itself. */
bool sim_judges_export_stands_still(struct sim_judges *judges, wg_partition_id partition);
/* Whether that replica tried to take a snapshot not longer ago, none since, and its disk had no room for it. */
bool sim_judges_had_no_room(const struct sim_judges *judges, wg_node_id node,
                            wg_partition_id partition);
/* Whether the broker's disk has rejected a write for lack of space in the last 10 s. */
bool sim_judges_rejects_writes(const struct sim_judges *judges, wg_node_id node);
/* The exporter whose position keeps the log of that partition: nothing behind `acknowledged` has
 * been acknowledged for a minute or more, although it has had records up to `had`. false = no
 * exporter is to blame. `blame`: the sink's, if it was given the first of them and has not stored
 * it; else the plugin's. `refuses`: it fails or does not answer, so nobody gets any further. */
struct sim_log_holder {
    int32_t exporter;
    bool refuses;
    uint32_t blame; /* enum sim_blame */
    wg_position acknowledged, had;
};
bool sim_judges_log_holder(const struct sim_judges *judges, wg_partition_id partition,
                           struct sim_log_holder *ret_holder);
/* Whether a file of that name on that broker's disk should be gone: a segment that was cut, or a snapshot that is
 * none of the last two. No file, if a call of the disk has failed since the broker started: what it could not
 * remove goes when it starts next. */
bool sim_judges_is_waste(const struct sim_judges *judges, wg_node_id node, const char *path);
/* Whether some backup is in progress, and which: by the manifests in the store that can be read. */
bool sim_judges_backup_goes_on(const struct sim_judges *judges, wg_partition_id *ret_partition,
                               int64_t *ret_id);
/* Whether one is still being uploaded after 4 min. The function above leaves these out. */
bool sim_judges_backup_is_slow(const struct sim_judges *judges);
/* The network made another copy of a request that is under way; `client` as in its fact. */
void sim_judges_request_doubled(struct sim_judges *judges, wg_partition_id partition,
                                uint64_t client, uint64_t request);
/* A request was sent to that broker. With `is_hit`, it or its response was lost or late. */
void sim_judges_request_routed(struct sim_judges *judges, wg_node_id node,
                               wg_partition_id partition, uint64_t request, bool is_hit);
/* The stream processor of that broker takes a request, or the broker sends a response. */
void sim_judges_request_taken(struct sim_judges *judges, wg_node_id node,
                              const struct wg_request *request);
void sim_judges_response_sent(struct sim_judges *judges, wg_time at, wg_node_id node,
                              const struct wg_reply *reply);
/* The leader of `term` writes the record at `position` because of that WG_MSG_COMMAND. */
void sim_judges_command_written(struct sim_judges *judges, const struct wg_message *message,
                                wg_term term, wg_position position);
/* A fault makes processing of the command at that position fail. */
void sim_judges_command_fails(struct sim_judges *judges, wg_partition_id partition,
                              wg_position position);
/* An exporter call on that broker lasts until then. */
void sim_judges_exporter_works(struct sim_judges *judges, wg_node_id node, wg_time until);
/* When the last exporter call on that broker ends that takes at least 30 s; 0 = there was none. */
wg_time sim_judges_stalled_until(const struct sim_judges *judges, wg_node_id node);
/* Jobs of that partition that no worker has activated, although workers polled 30 s after they
 * became available. */
uint64_t sim_judges_abandoned_jobs(const struct sim_judges *judges, wg_partition_id partition);
/* A job of that broker begins, and keeps its thread until then. Shorter ones need not be told. */
#define SIM_LONG_JOB (100 * WG_MS)
void sim_judges_long_job(struct sim_judges *judges, wg_node_id node, wg_time until);
/* A copy of the message arrives at `until` or later: it is a duplicate, takes SIM_SLOW_MESSAGE or
 * more, or is held by a clogged link. Unless `by_fault`, the configured network did that. */
#define SIM_SLOW_MESSAGE (400 * WG_MS)
void sim_judges_message_hit(struct sim_judges *judges, const struct wg_message *message,
                            wg_time until, bool by_fault);
/* The coordinator has accepted a cluster change, after which the first `count` partitions are to
 * have these members. */
void sim_judges_change_accepted(struct sim_judges *judges, wg_time at, uint64_t id, bool is_forced,
                                const struct wg_partition_options *expected, uint32_t count);
/* It is completed or was cancelled, and the cluster reports these members. */
void sim_judges_change_ended(struct sim_judges *judges, wg_time at, uint64_t id, bool is_completed,
                             const struct wg_partition_options *reported, uint32_t count);
bool sim_judges_change_is_pending(const struct sim_judges *judges);
/* What remains of the last cluster change in that partition: a reason and a clause in `text`, and
 * the broker that it waits for, or WG_NODE_NONE. NULL = nothing. */
const char *sim_judges_change_remainder(const struct sim_judges *judges, wg_partition_id partition,
                                        wg_node_id *ret_node, char *text, size_t size);
/* An unsafe forced change has lost or forked a log, so nothing can be checked any more. */
bool sim_judges_log_is_lost(const struct sim_judges *judges);
/* Called at least once per virtual second, so that checkers notice when nothing happens. */
void sim_judges_tick(struct sim_judges *judges, wg_time at);
/* How many judges there are, what they are called, and how often each had something to judge. */
uint32_t sim_judge_count(void);
const char *sim_judge_id(uint32_t judge);
uint64_t sim_judges_judged(const struct sim_judges *judges, uint32_t judge);
/* The receiver of a webhook never got the alert for that incident: the record counts as lost. */
void sim_judges_missed_alert(struct sim_judges *judges, uint32_t exporter,
                             wg_partition_id partition, wg_position position);
/* Later records do not count as skipped or missed. */
void sim_judges_end_scenario(struct sim_judges *judges);
/* A check that was not made. Reports name it, and their headlines no longer claim everything. */
struct sim_not_checked {
    const char *check;  /* id of the invariant: "record-sequence" */
    int32_t exporter;   /* index, or -1 */
    const char *reason; /* a clause without a full stop: "the exporter was disabled" */
    uint64_t count;     /* how many times, such as once per record */
    bool excused;       /* from sim_judges_excused */
    enum sim_unchecked code;
};
#define SIM_BUDGET_EXCEEDED "the scenario may exceed the fault budget"
/* Adds `count` to the entry with this code, check, exporter and reason; a count of 0 adds no entry.
 * Both strings are borrowed for the life of the judges. */
void sim_judges_not_checked(struct sim_judges *judges, enum sim_unchecked code, const char *check,
                            int32_t exporter, const char *reason, uint64_t count);
/* The same for a code whose row names the check. */
void sim_judges_not_checked_because(struct sim_judges *judges, enum sim_unchecked code,
                                    int32_t exporter, const char *reason, uint64_t count);
/* A fault or a limit explains what would otherwise violate `check`, or suspends it while it lasts.
 * Reports count these, but their headlines do not change. Arguments as above. */
void sim_judges_excused(struct sim_judges *judges, const char *check, const char *reason,
                        uint64_t count);
/* How often that invariant was evaluated, including exemptions; 0 = it has no checker. */
uint64_t sim_judges_evaluations(const struct sim_judges *judges, const char *check);
/* Entry `i`, in order of first occurrence; NULL after the last. */
const struct sim_not_checked *sim_judges_not_checked_at(const struct sim_judges *judges,
                                                        uint32_t i);
/* Whether metadata that the exporter gets on that broker now was stored by an earlier build. */
bool sim_judges_metadata_is_old(const struct sim_judges *judges, wg_node_id node,
                                wg_partition_id partition, uint32_t exporter);
/* The run driver is about to give up: reports new builds that fail on old metadata first. */
void sim_judges_report_failed_upgrades(struct sim_judges *judges);
/* Violations found by others (liveness by the run driver, plugin crash by the worker). Returns
 * false if it is exempt. */
bool sim_judges_report(struct sim_judges *judges, struct sim_reason reason,
                       const struct sim_violation *violation);

/* The exporter was handed everything up to that position at least once, or told not to by an
 * acknowledgement: then what is missing is its own doing. Unlike the statistics, this does not
 * count the whole backlog. */
bool sim_judges_had_all(const struct sim_judges *judges, wg_partition_id partition,
                        uint32_t exporter, wg_position up_to);

#endif
