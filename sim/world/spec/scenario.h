/* A scenario as plain data: what sim/scenario reads from YAML and sim/run executes. All times are
 * virtual ns from t = 0 (the end of warm-up), all sizes bytes. Owned by struct sim_scenario. */
#ifndef SIM_SCENARIO_SCENARIO_H
#define SIM_SCENARIO_SCENARIO_H

#include "sim/world/spec/old_behaviour.h"
#include "sim/world/kernel/node_set.h"
#include "sim/world/spec/caveat.h"
#include "sim/world/spec/process.h"
#include "waggle/node.h"

/* Parameters of a fault, and how many faults there may be. */
#define SIM_FAULT_PARAMS 4
#define SIM_FAULT_KINDS_MAX 128

/* Sets of nodes hold the brokers and, behind them, the clients as one node more. */
#define SIM_BROKERS_MAX (SIM_NODES_MAX - 1)
#define SIM_EXPORTERS_MAX 16

struct sim_latency {
    wg_time base;   /* least */
    wg_time jitter; /* mean of an exponential addition */
};

/* The simulated store of objects that backups go to. */
struct sim_store_options {
    uint32_t on;                /* 0: there is none */
    struct sim_latency latency; /* from a call to its answer, whatever its size */
    uint64_t bytes_per_second;  /* of each broker, either way */
    uint32_t answers; /* to requests: enum wg_behaviour; UINT32_MAX = that of the cluster */
    wg_time every;    /* a backup is taken that often; 0 = only by steps */
    wg_time keep;     /* then older ones are deleted; 0 = never */
    uint32_t continuous; /* the log is kept until a completed backup contains it */
    uint32_t page_size;  /* names in one response to a listing; 0 = 1,000 */
};

enum sim_preset { SIM_PRESET_ZEEBE, SIM_PRESET_SMALL };

struct sim_cluster_options {
    uint32_t preset; /* enum sim_preset */
    uint32_t brokers, partitions, replication_factor;
    /* The last of `brokers` and `partitions` join the cluster only when a request adds them. */
    uint32_t spare_brokers, spare_partitions;
    bool can_change;    /* requests may change brokers, replicas and partitions */
    uint32_t version;   /* enum wg_zeebe_version, at the start of the run */
    bool has_version;   /* false: `generic`, which has the records of 8.6 but is no release */
    bool is_version_default; /* the scenario names none */
    uint32_t behaviour; /* enum wg_behaviour */
    uint64_t quirks;    /* bits of wg_quirk_bit that are on besides */
    uint32_t segment_bytes;
    uint32_t deployment_bytes; /* for the largest process, if that needs more than 4 MiB; else 0 */
    uint32_t snapshot_chunk_bytes;
    uint32_t max_commands_in_batch;
    uint32_t job_completed_variables; /* also in the versions that omit them by default */
    uint64_t disk_bytes; /* capacity per broker */
    uint64_t min_free_processing, min_free_replication; /* watermarks */
    uint32_t free_share_processing, free_share_replication; /* per million; 0 = given as a size */
    bool scales_free_space; /* their defaults shrink with the disk */
    struct wg_limit_options request_limit;
    struct wg_write_limit_options write_limit;
    uint32_t append_limited, append_limit; /* 0: as high as can be */
    wg_time snapshot_period, distribution_interval, election_timeout;
    struct sim_latency network;
    uint32_t network_loss, network_duplicate, network_reorder; /* per million, all the time */
    wg_time disk_sync, disk_write_per_kib;
    bool zero_costs; /* cluster.costs: none */
    bool production_costs;    /* cluster.costs: production */
    uint64_t export_per_hour; /* records of one partition; 0 = as the costs have it */
    bool distribute_deployments; /* clients deploy to partition 1 only */
    bool peers;                  /* partitions send commands to each other: messages, distribution */
    wg_position *skip_records; /* ascending: exported to nobody */
    uint32_t skip_record_count;
    struct sim_store_options store; /* of backups */
    wg_time clock_skew; /* each wall clock is off by up to this much, either way, from the start */
    int64_t date_ms;    /* as given: an instant, one of SIM_DATE_*, or 0 */
    int64_t present_ms; /* the instant that it stands for; 0 with the fixed date */
    int64_t epoch_offset_ms; /* from SIM_EPOCH_MS to the wall clock at virtual time 0 */
};
enum { SIM_DATE_TODAY = -1, SIM_DATE_FIXED = -2 };

#define SIM_DISK_BYTES_MAX (UINT64_C(1) << 50)

/* What brokers are told, where that is not one of the settings itself. */
static inline uint32_t sim_append_limit(const struct sim_cluster_options *cluster) {
    return cluster->append_limited != 0 ? cluster->append_limit : WG_APPEND_LIMIT_MAX;
}
/* Zeebe's 4 MiB or what a deployment needs, and never more than half a segment. */
static inline uint32_t sim_max_message_bytes(const struct sim_cluster_options *cluster) {
    uint32_t half = cluster->segment_bytes / 2;
    uint32_t wanted = cluster->deployment_bytes > 0 ? cluster->deployment_bytes : 4u << 20;
    return half < wanted ? half : wanted;
}

/* A disk with less free space is full: it is below a watermark, or has no room for a segment. */
static inline uint64_t sim_disk_reserve(const struct sim_cluster_options *cluster) {
    uint64_t processing = cluster->min_free_processing, replication = cluster->min_free_replication;
    uint64_t watermark = processing > replication ? processing : replication;
    return watermark > cluster->segment_bytes ? watermark : cluster->segment_bytes;
}

#define SIM_PROCESS_ONE_TASK 0u

/* Job workers. They do not know whose instance a job belongs to: of several workloads, the first one
 * that is at work says how they behave; `count` and `timeout` are the highest of all. */
struct sim_worker_options {
    uint32_t count;             /* per partition, each polls by itself */
    uint32_t jobs_per_request;
    wg_time timeout;            /* of an activated job */
    uint32_t slow_per_million;  /* of jobs: answered `slow_by` late */
    wg_time slow_by;
    uint32_t crash_per_million; /* of jobs: the worker dies with all the jobs it works on */
    wg_time restart_after;      /* until it polls again */
    wg_time until;              /* they stop polling for good; 0 = never */
};

/* Messages that clients publish for instances whose process waits for some: one for each such step. */
struct sim_message_options {
    wg_time ttl;
    uint32_t early_per_million;  /* published with the instance's creation; the others later */
    uint32_t repeat_per_million; /* published a second time with the same id, which is refused */
    uint32_t share_per_million;  /* instances that get the correlation key of the one before */
};

#define SIM_MESSAGES_STANDARD                                                                      \
    {.ttl = 30 * WG_SECOND, .early_per_million = 200000, .repeat_per_million = 100000,             \
     .share_per_million = 50000}

/* Any of rate, burst and clients may be off (0); not all of them. */
struct sim_workload_options {
    uint32_t process;         /* ONE_TASK, or the number of the scenario's process + 1 */
    uint64_t rate_per_hour;   /* open loop: instances; 20/s = 72000 */
    uint64_t rate_to_per_hour; /* the rate after `ramp` */
    wg_time ramp;             /* the rate changes evenly over this time; 0 = it stays */
    uint32_t burst_size;      /* instances at once, ... */
    wg_time burst_every;      /* ... first that long after `from` */
    wg_time quiet_for, quiet_every; /* the last part of each cycle has no burst; 0 = none */
    uint32_t clients;         /* closed loop: each waits for its answer, ... */
    wg_time think;            /* ... and that long until its next instance */
    wg_time timeout;          /* of a request for an instance; 0 = the clients' default */
    uint32_t retries;         /* of such a request, after an error or none at all */
    wg_time from, until;      /* `until` is 0 if the load is open-ended (load_end.h) */
    uint32_t fail_per_million; /* of jobs: fail with no retries, then incident, resolve, complete */
    wg_time retry_backoff;     /* 0 = as above; else they fail with one retry and this back-off */
    uint32_t variable_bytes;   /* size of an initial variable, 0 = none */
    wg_time lifetime;          /* of an instance, for the model of growth; 0 = as simulated */
    uint32_t cancel_per_million; /* of instances: cancelled by a client */
    uint32_t migration_per_million, modification_per_million; /* of instances */
    uint32_t migrate_to;       /* as `process`; 0 = the scenario names none */
    uint32_t migration_target; /* that process, or else a copy of its own */
    uint32_t
        mistake_per_million; /* of instances: a client sends a command with a wrong key besides */
    uint32_t error_per_million;  /* of jobs: an error is thrown */
    uint32_t poison_per_million; /* of instances: their timers fail unexpectedly
                                    (docs/reference/processes.md) */
    struct sim_worker_options workers;
    struct sim_message_options messages;
    wg_time redeploy; /* a new version of the process is deployed that often; 0 = never */
    wg_time delete_after; /* and deleted so much later; 0 = never */
    wg_time trickle;  /* between two instances of a partition when all is healed; 0 = as before */
};

/* What `workers` are unless the scenario says otherwise. */
#define SIM_WORKERS_STANDARD                                                                       \
    {.count = 1, .jobs_per_request = 32, .timeout = 30 * WG_SECOND, .slow_by = 35 * WG_SECOND,     \
     .restart_after = 5 * WG_SECOND}

enum sim_service_kind {
    SIM_SERVICE_SEARCH,
    SIM_SERVICE_TABLE,
    SIM_SERVICE_TOPIC,
    SIM_SERVICE_RING,
    SIM_SERVICE_RECEIVER,
    SIM_SERVICE_DATABASE
};
enum sim_row_key { SIM_ROW_KEY_POSITION, SIM_ROW_KEY_RECORD_KEY };

#define SIM_DEFAULT_MESSAGE_BYTES (1u << 20) /* of a topic */

#define SIM_SERVICES_MAX 16u

/* A simulated system that exporters write to (`services:`). */
struct sim_service_options {
    char *id;
    uint32_t kind;              /* enum sim_service_kind */
    struct sim_latency latency; /* from a request to its answer */
    uint64_t max_request_bytes;
    wg_time sync_every;          /* what it has taken is durable that often; 0 = at once */
    uint32_t forbids_duplicates; /* a record that it holds twice is a violation */
    char *token;                 /* that requests must bear, or NULL */
    char *expanded_token;        /* the same with each ${env.NAME} expanded; accepted as well */
    wg_time refresh;             /* search: until a write is seen by searches */
    uint32_t is_opensearch;      /* search */
    char *index_prefix;          /* search: under which web applications look, or NULL */
    uint64_t disk_bytes;         /* search: 0 = unlimited */
    uint32_t row_key;            /* table: enum sim_row_key */
    uint32_t ignores_conflicts;  /* table: a row whose key it has is dropped, not refused */
    uint64_t max_message_bytes;  /* topic */
    uint32_t capacity;           /* ring: records */
    uint32_t read_batch;         /* ring: its reader takes so many, ... */
    wg_time read_every;          /* ... that often */
    wg_time silence;             /* receiver: reports when nothing came for so long; 0 = never */
    char *canary;                /* receiver: only incidents of this process count for that */
    wg_time replication_lag;     /* database */
    char *records_path;          /* member names with dots between them, or NULL */
    uint32_t response_status;    /* of a successful write; 0 = the service's own */
    char *response_body, *response_type; /* likewise, or NULL */
};

enum sim_power_loss {
    SIM_POWER_LOSS_ANY, SIM_POWER_LOSS_DROP, SIM_POWER_LOSS_TEAR, SIM_POWER_LOSS_KEEP
};

/* What the scenario key `contract` checks. */
enum sim_contract_check {
    SIM_CHECK_NOTHING,
    SIM_CHECK_PURGE,
    SIM_CHECK_STRICT_CONFIGURATION,
    SIM_CHECK_CONTEXT,
    SIM_CHECK_BATCH_ENDS,
    SIM_CHECK_PARTITION_ORDER,
    SIM_CHECK_CONCURRENCY,
    SIM_CHECK_SAMPLE_LOG
};

enum sim_state_match { SIM_STATE_EQUAL, SIM_STATE_AT_LEAST };
enum sim_queue_order { SIM_ORDER_WITHOUT_FAULTS, SIM_ORDER_ANY, SIM_ORDER_STRICT };

/* POSIX extended regular expressions. */
struct sim_patterns {
    char **items;
    uint32_t count;
};

/* How a run gets an empty sink. */
enum sim_storage_kind {
    SIM_STORAGE_SHARED,  /* it does not: there can be no reference run and no second attempt */
    SIM_STORAGE_PER_RUN, /* it is named after ${run.folder} or ${run.id} */
    SIM_STORAGE_CLEARED  /* all runs use the same sink, and `sink.clear` empties it */
};

/* What Waggle can do with a sink, whichever keys name it (storage.h). */
struct sim_sink_capabilities {
    bool has_rows;      /* a driver reads its rows, which stand in for `contents` and `state` */
    bool lists_records; /* by `contents`, or else from the rows */
    bool has_state;     /* by `state`, or else from the rows or indices */
    bool is_readable;   /* in one of these ways, and it is not simulated */
    bool has_proxy;     /* to the address in `proxy`, or else to the server of `database` */
    bool has_server;    /* that `database` names */
    bool has_indices;   /* it is a simulated search engine that only this exporter uses */
    bool is_remote;     /* it has a proxy or a URL */
    enum sim_storage_kind storage;
};

struct sim_exporter_options {
    struct sim_sink_capabilities sink; /* test these, and not whether a key below is given */
    uint32_t service; /* its sink: index + 1, 0 = none */
    char *url;        /* or a real address, or NULL */
    char *proxy;      /* or HOST:PORT of a TCP server behind the proxy, as written, or NULL */
    char *database;   /* URL of that server's database, as written, or NULL */
    char *database_file; /* in the run's folder, if `database` names an embedded one; or NULL */
    char *schema;     /* SQL file, absolute, if `database` names a private server; or NULL */
    uint32_t disposable; /* Waggle may empty that database */
    uint32_t proxy_port; /* on which the proxy listens; 0 = any free port */
    wg_time stall_limit, reconnect_limit; /* real time, with a proxy */
    uint32_t pool_size;
    char *id;
    char *type;       /* built-in name, or NULL when `path` is given */
    char *path;       /* shared object, absolute, or NULL */
    char *args_json;  /* canonical JSON object */
    struct sim_latency sink_latency; /* of a flush */
    uint32_t isolated; /* in a process of its own, one per broker process */
    char *contents;    /* command that tells what its own storage holds, or NULL */
    char *state;       /* command that prints the state of its sink, or NULL */
    char *clear;       /* command that empties its sink, or NULL */
    char *rows;        /* command that prints the rows of its sink, or NULL */
    char *assertion;   /* command that checks its sink, or NULL */
    char *place;       /* folder in which these are run, absolute; NULL without any */
    char *approved;    /* folder with an approved state, absolute, or NULL */
    char *history;     /* file with records that it must be able to export, absolute, or NULL */
    uint32_t state_match;               /* enum sim_state_match */
    uint32_t order;                     /* enum sim_queue_order */
    struct sim_patterns state_ignore;   /* text in the state that is not compared */
    struct sim_patterns content_ignore; /* properties of stored documents that are not compared */
    struct sim_patterns selects_by;     /* fields by which it omits records on purpose */
    struct sim_patterns roles;          /* declarations, as in roles.h */
    struct sim_patterns keep_tables, empty_tables; /* in a copy of `database` */
    struct sim_patterns connects_to;    /* addresses of further servers that it may use */
    struct sim_patterns writes_to;      /* existing files and folders that it may change */
    bool finds_queues;     /* there is no `stateMatch`, so the sink's model decides */
    uint32_t power_loss;   /* enum sim_power_loss: what it does to unsynced data in its files */
    uint32_t untraced;     /* `fileTracing: off` */
    char *program_json;    /* how a program or a JAR is started (load_program.h), or NULL */
    char *bound_args_json; /* what a JAR gets in place of args_json, or NULL */
    bool from_file;        /* its JAR is named by exporters_from */
};

enum sim_target_kind {
    SIM_TARGET_NONE,
    SIM_TARGET_NODE,
    SIM_TARGET_LEADER_OF,
    SIM_TARGET_FOLLOWER_OF,
    SIM_TARGET_ALL,
    SIM_TARGET_RANDOM
};
enum sim_direction { SIM_BOTH, SIM_FROM_FIRST_TO_SECOND, SIM_FROM_SECOND_TO_FIRST };
enum sim_trigger_kind { SIM_AT, SIM_AFTER_EVENT, SIM_AFTER_PREVIOUS };
/* What an entry of a sequence waits for in the entry above it (sim/run/sequences.h). With
 * SIM_UNRELATED, it waits only for the completion of an entry of the other list. */
enum sim_milestone { SIM_COMPLETED, SIM_RECOVERED, SIM_UNRELATED };
enum sim_count_start { SIM_FROM_START, SIM_FROM_RECOVERY };

#define SIM_ROLES_MAX 16u

/* A member of a group in `between` that is known only when the fault begins. */
struct sim_group_role {
    uint8_t group; /* 0 or 1 */
    uint8_t kind;  /* SIM_TARGET_LEADER_OF or SIM_TARGET_FOLLOWER_OF */
    uint16_t partition;
};

/* The records that `after.record` names. */
struct sim_record_kind {
    uint8_t record_type; /* SIM_RECORD_TYPE_ANY: an event or a command, but no rejection */
    uint8_t value_type, intent;
    char name[101]; /* as written */
};
#define SIM_RECORD_TYPE_ANY 255

/* Events a fault can wait for, e.g. exporter.export, exporter.ack, snapshot.taken, role.leader,
 * snapshot.received: names and numbers in sim/world/spec/trigger_table.h (owned by sim/scenario).
 */
struct sim_fault_options {
    uint32_t kind;    /* which fault: sim_fault_row (sim/run/faults/fault.h) */
    uint32_t trigger; /* enum sim_trigger_kind */
    wg_time at, at_range; /* the seed chooses a time from `at` to `at + at_range` */
    uint32_t event, nth;  /* AFTER_EVENT: the nth (from 1) such event at or after t = 0 */
    uint32_t partition;   /* AFTER_EVENT: count only its events; 0 = of all */
    struct sim_record_kind record; /* if the event is SIM_TRIGGER_RECORD */
    wg_time delay;        /* AFTER_EVENT, AFTER_PREVIOUS: so long after it */
    uint32_t milestone;   /* AFTER_PREVIOUS: enum sim_milestone; `at` is then an estimate */
    uint32_t after_step;  /* AFTER_PREVIOUS: it also waits for that one, from 1; 0 = none */
    uint32_t repeat_count; /* how often it begins in all; 0 = once */
    wg_time repeat_every;  /* from one start to the next */
    uint32_t counts_from; /* AFTER_EVENT: enum sim_count_start */
    int32_t exporter;     /* index or -1: of the event and of exporter faults */
    uint32_t target_kind; /* enum sim_target_kind */
    uint32_t target;      /* node or partition */
    wg_time duration;     /* `for`; 0 = until heal (or instantaneous faults) */
    wg_time until_hit;    /* how much longer it may last if it has hit nothing */
    wg_time counts_at;    /* AFTER_EVENT: earlier events do not count */
    struct sim_node_set group_a, group_b; /* of links; without them and roles, the target is the
                                             first side and everyone else the second */
    struct sim_group_role roles[SIM_ROLES_MAX];
    uint32_t role_count;
    uint32_t direction;   /* enum sim_direction */
    uint64_t params[SIM_FAULT_PARAMS]; /* in the order of its row */
    uint32_t service;     /* of faults of services: index + 1, 0 = all */
    uint32_t times;       /* it hits at most so many operations; 0 = no limit */
    uint32_t keeps_budget; /* not 0: left out where the nemesis would leave it out */
    uint32_t idle_cluster; /* not 0: it is meant to act without load */
    uint32_t line;        /* in the file, for messages */
    /* These two have no key; see sim/run/without.h. */
    bool is_omitted;
    struct { /* AFTER_EVENT: earlier events do not count; without any, it begins at `due_at` */
        wg_time opens_at, due_at; /* 0 = it is not pinned */
        wg_node_id node;          /* stands in for that of the event */
    } pin;
    uint32_t led_partition; /* of a drawn fault: one that its broker led then; 0 = none */
};

enum sim_strength { SIM_STRENGTH_USUAL, SIM_STRENGTH_WIDE };

struct sim_nemesis_options {
    bool on;
    wg_time from, until, every_mean;
    uint32_t strength; /* enum sim_strength */
    uint64_t after;    /* bits by enum sim_trigger_event */
    uint32_t delay_points; /* bits by enum sim_delay_point */
    uint32_t weights[SIM_FAULT_KINDS_MAX];
    bool is_replaced; /* by entries of `faults`, from that time on (sim/run/without.h) */
    wg_time replaced_at;
};

enum sim_heal { SIM_HEAL_ALL, SIM_HEAL_CORE_FIRST };
enum sim_verify {
    SIM_VERIFY_FULL,
    SIM_VERIFY_BRIEF,
    SIM_VERIFY_SPARSE,
    SIM_VERIFY_LIGHT,
    SIM_VERIFY_UNSET
};

enum sim_expect_kind {
    SIM_EXPECT_DUPLICATES_RATIO,
    SIM_EXPECT_LOG_BYTES,
    SIM_EXPECT_VIOLATION,
    SIM_EXPECT_REACHED,
    SIM_EXPECT_ANSWER,
    SIM_EXPECT_SERVICE,
    SIM_EXPECT_RECORDS,
    SIM_EXPECT_COVERAGE,
    SIM_EXPECT_FIGURE,
    SIM_EXPECT_METRIC
};
struct sim_expect_options {
    uint32_t kind;     /* enum sim_expect_kind */
    int32_t exporter;  /* index or -1 = any */
    uint64_t min, max; /* ratio: per million; bytes; times */
    bool at_peak;      /* LOG_BYTES: at: end (default) or peak */
    char *invariant;   /* VIOLATION */
    uint32_t blame;    /* enum sim_blame, or UINT32_MAX = any */
    uint32_t event;    /* REACHED: trigger event number */
    uint32_t step;     /* ANSWER: which entry of `steps`, from 1 */
    uint32_t status;   /* ANSWER: HTTP status, 0 = no answer came, UINT32_MAX = any */
    char *body;        /* ANSWER: what the body holds, NULL = anything */
    char *json;        /* ANSWER: an object with the values at paths in the body, or NULL */
    uint32_t service;  /* SERVICE: index + 1 */
    char *figure;      /* SERVICE, COVERAGE, FIGURE, METRIC: its name */
    char *because;
    uint32_t line;
    uint32_t record_figure; /* RECORDS: enum wg_figure_kind */
    uint32_t per_delivery;  /* DUPLICATES_RATIO: 0 = per distinct record */
    uint32_t in_some_seed;  /* not 0: one run of a sweep must meet it, instead of each */
};

/* A known violation that does not fail the run, within bounds, or a gap (`tolerate:`). */
struct sim_tolerate_options {
    char *invariant;        /* NULL for a gap */
    uint32_t untested;      /* enum wg_gap less 1, or UINT32_MAX for a violation */
    uint32_t step, fault;   /* of a gap, from 1; 0 = any */
    int32_t exporter;       /* index or -1 = any */
    uint32_t partition;     /* 0 = any */
    uint32_t blame;         /* enum sim_blame, or UINT32_MAX = any */
    uint32_t max;           /* more than this many in a run are not tolerated */
    char *reason;
    char *reason_id;        /* of the violation, or NULL = any */
    uint32_t line;
};

/* What an operator does at a time (`steps:`). */
#define SIM_STEP_WAIT_LIMIT (20 * WG_SECOND)

struct sim_step_options {
    wg_time at, at_range; /* as for a fault */
    bool follows;       /* it starts `delay` after `milestone`; `at` is then an estimate */
    uint32_t milestone; /* enum sim_milestone, of the step above */
    uint32_t after_fault; /* if it follows: it also waits for that one, from 1; 0 = none */
    wg_time delay;
    bool waits;         /* from then on, for `event` */
    uint32_t event;     /* enum sim_trigger_event */
    uint32_t action;    /* enum wg_admin_kind, or enum sim_step_action (step_table.h) */
    uint32_t partition; /* 0 = all */
    uint32_t target_kind, target; /* brokers: enum sim_target_kind; NONE = all */
    int32_t exporter, source;     /* of enabling and disabling: indexes, -1 = none */
    int32_t copied;               /* of copySink: the exporter whose sink is read */
    int64_t backup;               /* of those about one backup: its id */
    wg_time from, to;             /* of a restore from a range, counted like `at`; 0 = not given */
    uint32_t from_dump;           /* of a restore: not 0 = the sinks go back to their dump */
    uint32_t version;             /* of an upgrade: enum wg_zeebe_version; 0 = it stays */
    struct sim_exporter_options *build; /* of an upgrade: `exporter` from then on, or NULL */
    char *request, *body;         /* of a request: "POST /backups"; NULL = without a body */
    uint32_t idle_cluster;        /* as for a fault */
    uint32_t line;
};

struct sim_scenario {
    char *name, *path; /* path as given on the command line */
    char *overrides; /* that were applied to its file (sim/scenario/overrides.h), or NULL */
    char *description; /* the `question:` key: which question the scenario answers */
    char defaults_of[16]; /* for reports: the release that it names, if that had other defaults */
    struct sim_old_behaviour old; /* only in the replay of an old recording */
    uint32_t minimal_load; /* it has only as much load as a failure needed */
    struct sim_patterns idle_settings; /* a sentence on each key that has no effect */
    struct sim_cluster_options cluster;
    struct sim_process *processes;
    uint32_t process_count;
    struct sim_workload_options *workloads;
    uint32_t workload_count;
    struct sim_exporter_options *exporters;
    uint32_t exporter_count;
    char *exporters_from; /* configuration of a broker, absolute, or NULL */
    struct sim_patterns base_files; /* those that it extends, directly or not; absolute */
    bool states_behaviour;          /* the file has `cluster.behaviour` */
    char **broker_files;  /* that file, its imports and its files for profiles */
    uint32_t broker_file_count;
    char *origin;  /* the file that the user wrote, absolute (origin.h); NULL if there is none */
    char *project; /* the folder whose files a copy of the scenario names relatively */
    struct sim_secrets *secrets; /* a run adds the credentials that it sees; may be NULL */
    bool has_unresolved_secrets; /* some ${secret.NAME} has no value here */
    struct sim_service_options *services;
    uint32_t service_count;
    struct sim_fault_options *faults;
    uint32_t fault_count;
    struct sim_nemesis_options nemesis;
    struct sim_expect_options *expects;
    uint32_t expect_count;
    struct sim_tolerate_options *tolerates;
    uint32_t tolerate_count;
    uint32_t caveat_count;
    struct sim_caveat *caveats;
    struct sim_step_options *steps;
    uint32_t step_count;
    struct sim_rewrites *rewrites;  /* `rewrite:`, or NULL */
    struct sim_stand_in *stand_ins; /* `records:` */
    uint32_t stand_in_count;
    uint32_t checks_leaks;
    uint32_t checks_close;
    uint32_t outage_check;   /* enum sim_outage_check */
    uint32_t contract_check; /* enum sim_contract_check */
    struct sim_scenario *sample; /* writes the records for the models of sinks, or NULL */
    uint64_t max_backlog;  /* records; 0 = no limit */
    uint64_t max_work;     /* see sim_cluster_work; 0 = no limit */
    uint32_t heal;         /* enum sim_heal */
    uint32_t verify;       /* enum sim_verify */
    bool budget_exceed; /* budget: exceed */
    wg_time duration;   /* least end of chaos; 0 = from the rest */
    wg_time any_moment; /* the seed delays all faults and steps by up to this time */
    bool has_any_phase; /* the seed chooses the phase of the cluster's timers instead */
    uint32_t seeds_demo, seeds_ci, seeds_nightly;
    uint64_t finding_seed;
    uint32_t finding_replays; /* 0 = one run */
};

/* How long the load after healing lasts: until every replica has taken two snapshots. */
static inline wg_time sim_verify_duration(const struct sim_cluster_options *cluster) {
    return 2 * cluster->snapshot_period + 2 * cluster->distribution_interval + 15 * WG_SECOND;
}

/* Whether a log of that size has a segment to compact, or may get one from the full load after
 * healing. That load starts at most one instance a second, and a simple one writes about 24 KiB. */
static inline bool sim_verify_may_compact(const struct sim_cluster_options *cluster,
                                          uint64_t log_bytes) {
    uint64_t added = (uint64_t)(sim_verify_duration(cluster) / WG_SECOND) * (32u << 10);
    return log_bytes + added >= cluster->segment_bytes;
}

/* Most loads fill these. */
static inline bool sim_has_small_segments(const struct sim_cluster_options *cluster) {
    return cluster->segment_bytes <= 1U << 20;
}

/* Expectations may depend on the number of records, so the seed must not choose the load. */
static inline enum sim_verify sim_default_verify(const struct sim_scenario *scenario) {
    if (!sim_verify_may_compact(&scenario->cluster, 0)) {
        return SIM_VERIFY_LIGHT;
    }
    return scenario->nemesis.on && scenario->expect_count == 0 ? SIM_VERIFY_SPARSE
                                                               : SIM_VERIFY_FULL;
}

#endif
