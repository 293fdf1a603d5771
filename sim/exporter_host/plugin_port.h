/* The port between directors and plugins: executes plugin calls, is the host that
 * plugins talk to, and writes down what they did as facts. */
#ifndef SIM_WORLD_PLUGIN_PORT_H
#define SIM_WORLD_PLUGIN_PORT_H

#include "exporters/loader/loader.h"
#include "sim/base/facts.h"
#include "sim/exporter_host/contract.h"
#include "sim/exporter_host/isolation/memory_growth.h"
#include "sim/world/kernel/choice.h"
#include "waggle/node.h"

/* Where an exporter's HTTP requests go. */
enum sim_sink_kind { SIM_SINK_OWN /* nowhere */, SIM_SINK_SERVICE, SIM_SINK_REAL };

struct sim_plugin_exporter {
    const char *id;
    const char *type;      /* built in, or NULL when `path` is given */
    const char *path;      /* shared object, or NULL */
    const char *args_json; /* canonical JSON object, or NULL = {} */
    wg_time sink_base, sink_jitter; /* latency of a flush */
    bool isolated; /* lives in a process of its broker's, which is killed with it; needs `path` */
    const char *contents; /* command that tells what an isolated one has stored, or NULL */
    const char *place;    /* folder in which it is run */
    const char *program_json; /* of an isolated one that is a program or a JAR, else NULL */
    enum sim_sink_kind sink;
    bool is_java;
    bool has_files;      /* it is isolated, and may write to the run's folder */
    bool is_untraced;    /* sink.fileTracing is off */
    uint32_t power_loss; /* enum sim_power_loss */
    bool has_proxy, lists_records; /* as in struct sim_sink_capabilities */
    const char *proxy; /* these four as in struct sim_exporter_options */
    uint16_t proxy_port;
    wg_time stall_limit, reconnect_limit;
    uint32_t pool_size; /* see error_leaks.h */
    const struct sim_exporter_options *entry; /* NULL = it is not guarded (reach_guard.h) */
    int64_t clock_lag_ms;          /* of its clock, behind the broker's */
    struct sim_database *database; /* NULL without `sink.database`, and in a replay */
    struct sim_observer *observer; /* evidence/observer.h; may be NULL */
};

struct sim_plugin_outcome {
    struct wg_plugin_return returned; /* actions: valid until the instance's next call or end */
    wg_time spent; /* virtual time of the call; WG_TIME_NEVER: it hangs, there is no return */
    wg_time waited; /* the part of it that the plugin waited for its sink, another machine's time */
    bool waits; /* no return yet: it goes on after `wake`, which is due within `spent` */
    const struct wg_plugin_call *call; /* valid as long as the one that was given, or the actions */
};

/* An operation on an exporter's storage. */
struct sim_operation {
    uint32_t exporter;
    wg_node_id node;
    const struct wg_plugin_call *call;
    const char *description;
};

/* What sink_operations.c needs of the run. */
struct sim_sink_hooks {
    void (*event)(void *ctx, uint32_t event, uint32_t exporter, wg_node_id node,
                  wg_partition_id partition);
    bool (*is_awaited)(void *ctx, uint32_t event);
    void (*resume_at)(void *ctx, wg_node_id node, wg_node_id process,
                      const struct wg_plugin_call *call, wg_time at);
    const uint64_t *(*hits)(void *ctx, uint32_t kind, const struct sim_operation *operation);
    void (*killed)(void *ctx, const struct sim_operation *operation);
};

/* Everything is borrowed for the life of the port. */
struct sim_plugin_port_options {
    struct sim_observer *reference_observer; /* of the only exporter in a reference run */
    wg_time clock_lead; /* with which the wall clock of shared objects starts */
    const struct sim_plugin_exporter *exporters;
    uint32_t exporter_count;
    struct sim_choices *choices;
    void (*fact)(void *ctx, const struct sim_fact *fact);
    /* Around every entry into plugin code, so that a crash names the call. Both may be NULL. */
    void (*before)(void *ctx, wg_node_id node, const struct wg_plugin_call *call, wg_time now);
    void (*after)(void *ctx, wg_node_id node, const struct wg_plugin_call *call);
    /* What plugins log; NULL = dropped. Validation included (partition 0). */
    void (*log)(void *ctx, wg_node_id node, wg_partition_id partition, uint32_t exporter,
                int32_t level, const char *text, size_t len);
    /* The run cannot go on, and why: the user's command, not us. */
    void (*fail)(void *ctx, const char *message);
    /* Announces that from any thread, because the exporter may abort first. May be NULL. */
    void (*will_fail)(void *ctx, const char *message);
    /* A program has died or broken its protocol, and this process ends next. May be NULL. */
    void (*last_words)(void *ctx, const char *words, bool is_breach);
    /* Of the instance that `call` names, in that process of `node`: its call that waits can go on
     * (timer == NULL), or that timer of it is due. Needed with `services`. */
    void (*wake)(void *ctx, wg_node_id node, wg_node_id process, const struct wg_plugin_call *call,
                 const uint32_t *timer);
    /* Raised while a wait in real time has a limit of its own, and so is no hang. May be NULL. */
    uint32_t *heartbeats;
    uint32_t *awaits_jvm; /* as in the black box; may be NULL */
    struct sim_stack_request *stack_request; /* may be NULL */
    const struct sim_sink_hooks *hooks; /* NULL = operations are no events, and no fault hits */
    const struct sim_proxy_hooks *proxy_hooks; /* needed if an exporter has a proxy */
    bool holds_calls;                    /* some fault begins in the middle of a call */
    bool closes_in_order;                /* sim_old_behaviour.orderly_close */
    bool checks_close;                   /* instance_checks.h */
    bool counts_work;                    /* sim/os/work.h */
    bool checks_growth;                  /* program_memory.h */
    uint32_t zeebe_version;              /* enum wg_zeebe_version of brokers that start */
    bool has_license_key;                /* in the exporters' context */
    bool is_concurrent;                  /* the instances of a JAR run on real threads */
    uint32_t outage_check;               /* enum sim_outage_check */
    uint64_t max_backlog;                /* 0 = no limit */
    struct sim_watchers *watchers;       /* set by the port */
    struct sim_traced_files *files;      /* likewise; may be NULL */
    struct sim_reach_guard *reach;       /* likewise */
    /* A process has died, and the exporter's database lists no records. May be NULL. */
    void (*died_unlisted)(void *ctx, uint32_t exporter);
    /* A document of the default sink, or of the last output of `contents`. May be NULL. */
    void (*document)(void *ctx, uint32_t exporter, int64_t partition, wg_position position,
                     struct wg_exporter_str text);
    void *ctx;
    struct sim_services *services; /* NULL = all sinks are SIM_SINK_OWN */
    uint32_t partition_count;
    const char *output_dir; /* of file_append; NULL = bytes are dropped, facts are the same */
    const char *folder;     /* of the run, for isolated exporters; NULL = none */
    const char *run_id;     /* needed with `contents` */
    const char *scenario;   /* its name, for WG_FEEDBACK_FOLDER; NULL in a reference run */
    int printed;            /* where these print to; -1 = standard error */
    struct sim_masked_pipe *masked;    /* if not NULL, they print to `printed` through it */
    const struct sim_secrets *secrets; /* masked in log lines and messages; may be NULL */
    struct sim_plugin_tape *tape; /* of their answers, to write or to replay; NULL = neither */
    wg_time export_cost;    /* least time of an export call */
    wg_time call_cost;      /* ... and of the others */
};

/* 20 us for each cost, everything else empty. */
void sim_plugin_port_options_init(struct sim_plugin_port_options *options);

/* A record as exporters get it. To be freed; NULL if its value is malformed. */
char *sim_plugin_record_json(const struct wg_record *record, wg_partition_id partition);

struct sim_plugin_port;

struct sim_plugin_port *sim_plugin_port_new(const struct sim_plugin_port_options *options);
/* Ends every broker first. NULL is allowed. */
void sim_plugin_port_free(struct sim_plugin_port *port);
/* For the exporter's default sink. */
struct sim_meter;
void sim_plugin_port_set_meter(struct sim_plugin_port *port, uint32_t exporter,
                               struct sim_meter *meter);

/* Which exporters processes that start from now on do not have in their configuration: bit per exporter.
 * They are not loaded. */
void sim_plugin_port_set_absent(struct sim_plugin_port *port, uint32_t absent);
/* The enum wg_zeebe_version of processes that start from now on. */
void sim_plugin_port_set_version(struct sim_plugin_port *port, uint32_t version);
/* Loads and validates every exporter for a new process of `node`: one instance each is created,
 * configured with partition INT32_MIN and destroyed. Not OK: the broker does not
 * start, and `message` says why. `wall_ms` is the
 * wall clock then. */
enum wg_loader_code sim_plugin_port_start_broker(struct sim_plugin_port *port, wg_node_id node,
                                                 uint32_t incarnation, int64_t wall_ms,
                                                 char *message, size_t size);
/* Whether processes that start from now on also close the instances that they try: Zeebe's quirk
 * unopened-exporters-are-closed. The host refuses them everything that needs an open instance. */
void sim_plugin_port_close_tried(struct sim_plugin_port *port, bool on);
/* From now on `process`, a number that is no node's, stands for a second process of `node` in the calls
 * below; facts name the node, and other instance numbers than those of the first one. */
void sim_plugin_port_beside(struct sim_plugin_port *port, wg_node_id process, wg_node_id node);
/* Whether the instance that a fact names is one of a second process. */
bool sim_plugin_port_is_beside(uint64_t instance);
/* The process is gone: its instances vanish, nothing is closed or flushed. destroy() of each is
 * called for the sake of memory only, with a host that refuses everything; then the libraries are
 * unloaded. Harmless for a broker that is not up. */
void sim_plugin_port_end_broker(struct sim_plugin_port *port, wg_node_id node);

/* At the end of a run: all isolated exporters are killed, and what they have stored is looked at.
 */
void sim_plugin_port_finish(struct sim_plugin_port *port);

/* Executes one call now and says what it did and how long it took. DESTROY has no return: the
 * outcome is empty then. Facts are told during the call, with time `now`; PLUGIN_RETURN is left out
 * when the call hangs. */
void sim_plugin_port_call(struct sim_plugin_port *port, wg_node_id node,
                          const struct wg_plugin_call *call, wg_time now, int64_t wall_ms,
                          struct sim_plugin_outcome *ret_outcome);
/* Goes on with the call of that instance that waits. */
void sim_plugin_port_resume(struct sim_plugin_port *port, wg_node_id node, uint32_t instance,
                            wg_time now, int64_t wall_ms, struct sim_plugin_outcome *ret_outcome);
/* The process is about to end (WG_NODE_NONE: all are): its calls that wait come to their ends,
 * without effect, while the records that they were given are still there. */
void sim_plugin_port_cut_off(struct sim_plugin_port *port, wg_node_id node);

/* "configure", "open", ...: of enum wg_plugin_call_kind, for messages. */
const char *sim_plugin_call_name(uint32_t kind);

enum sim_backlog_memory { SIM_BACKLOG_UNKNOWN, SIM_BACKLOG_FLAT, SIM_BACKLOG_GROWS };

/* What the scenario's `outage` check has seen (outage/outage.h). */
struct sim_outage_counters {
    uint32_t timed;       /* outages that lasted as long by the clocks of libraries */
    uint32_t counted;     /* outages after which a retried record was found in the requests */
    uint32_t with_copies; /* those after which it was found once for each retry */
    bool was_retried;     /* an export call, often enough to count copies */
    bool is_readable;     /* some request has shown a record's position or key */
    bool was_too_slow;    /* in real time, for a call to get all its attempts */
    enum sim_backlog_memory memory; /* while the backlog last doubled */
    wg_time not_accepting;          /* it blocked or rejected so long before the outage ended */
};

/* Of all series of an exporter's attempts (outage/retry_pace.h). Recordings hold this structure. */
struct sim_retry_figures {
    wg_time longest_pause;
    uint32_t attempts; /* the most that failed in one series */
    uint8_t has_failed, has_pause;
    uint8_t is_lower_bound; /* `attempts` */
    uint8_t unused;
};
struct sim_retry_figures sim_plugin_port_retries(const struct sim_plugin_port *port,
                                                 uint32_t exporter);

/* What the faults below achieved, over all exporters. */
struct sim_plugin_counters {
    uint64_t injected_errors, sink_refusals, sink_slowed;
    uint64_t resources_checked; /* processes in which enough instances were closed to see a leak */
    /* Of the first exporter. */
    uint64_t first_refusals; /* its share of sink_refusals */
    bool has_real_clocks;    /* it is a program whose own clocks stay real */
    uint64_t acknowledgements; /* of new positions */
    int64_t latest_clock_ms;   /* the highest wall clock in a call of any exporter */
    wg_time flush_interval;    /* if it is rare (flush_timers.h), else 0 */
    struct sim_outage_counters outage;
    struct sim_contract_counters contract;
};
struct sim_plugin_counters sim_plugin_port_counters(const struct sim_plugin_port *port);
/* The latest one about the memory of that exporter's processes. */
struct sim_growth_finding sim_plugin_port_growth(const struct sim_plugin_port *port,
                                                 uint32_t exporter);

/* Whether `sink.database` showed no records at the end of the run, so they were not checked. */
bool sim_plugin_port_saw_no_records(const struct sim_plugin_port *port, uint32_t exporter);

/* What an exporter's sink holds of a partition (sim_sink.h). */
wg_position sim_plugin_port_stored(const struct sim_plugin_port *port, uint32_t exporter,
                                   wg_partition_id partition);
void sim_plugin_port_note_stored(struct sim_plugin_port *port, uint32_t exporter,
                                 wg_partition_id partition, wg_position position);

/* The files below the output folder that exporters have appended to; a NUL follows each name. */
struct wg_exporter_str sim_plugin_port_file_names(const struct sim_plugin_port *port);

/* Fault hooks. With an error, export calls fail without reaching the plugin. */
void sim_plugin_port_set_error(struct sim_plugin_port *port, uint32_t exporter, bool on);
void sim_plugin_port_set_sink_down(struct sim_plugin_port *port, uint32_t exporter, bool down);
void sim_plugin_port_set_sink_slow(struct sim_plugin_port *port, uint32_t exporter, wg_time extra);

#endif
