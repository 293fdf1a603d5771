/* The state that the files of the port share. */
#ifndef SIM_WORLD_PLUGIN_INTERNAL_H
#define SIM_WORLD_PLUGIN_INTERNAL_H

#include "sim/base/operation_kinds.h"
#include "sim/exporter_host/clock/behind.h"
#include "sim/exporter_host/clock/flush_timers.h"
#include "sim/exporter_host/clock/jumps.h"
#include "sim/exporter_host/close_limit.h"
#include "sim/exporter_host/error_leaks.h"
#include "sim/exporter_host/outage/outage.h"
#include "sim/exporter_host/outage/retry_pace.h"
#include "sim/exporter_host/evidence/observer.h"
#include "sim/exporter_host/sink_access/plugin_door.h"
#include "sim/exporter_host/instance_checks.h"
#include "sim/exporter_host/sink_access/plugin_file.h"
#include "sim/exporter_host/plugin_port.h"
#include "sim/exporter_host/isolation/plugin_process.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/exporter_host/plugin_wait.h"
#include "sim/exporter_host/sink_access/retries.h"
#include "sim/exporter_host/sink_access/sink_operations.h"
#include "sim/exporter_host/sink_access/traced_files.h"
#include "sim/exporter_host/sink_access/watchers.h"
#include "waggle/codec/record_json.h"

#define SIM_SPARE_STACKS 16

struct sim_plugin_broker {
    bool up;
    bool is_beside;  /* a second process of `node` */
    wg_node_id node; /* if is_beside */
    uint32_t incarnation;
    uint32_t zeebe_version; /* enum wg_zeebe_version */
    struct wg_loader *loader;
    struct sim_plugin_process *process; /* of isolated exporters; NULL = there are none */
    const struct wg_exporter_plugin **plugins; /* by exporter */
    struct sim_plugin_door *doors;             /* by exporter */
    struct sim_closed_instances *closed;       /* by exporter */
    struct wg_exporter_ctx **instances;        /* by instance number; NULL = none */
    uint32_t instance_capacity;
    struct wg_exporter_ctx *line;   /* isolated instances in a call; the first has the turn */
    struct wg_exporter_ctx *doomed; /* those to be destroyed once nobody has it */
};

/* The state of one exporter, across all brokers. */
struct sim_hosted_exporter {
    struct wg_exporter_spec spec;
    struct sim_sink *sink;
    bool is_absent;        /* from the configuration of processes that start now */
    bool injects_errors;   /* the fault exporter.error is active */
    uint64_t entity_rows;  /* in a database that lists no records, at its last reading */
    bool has_accepted;     /* a record that arrived after the last rewind */
    bool has_acknowledged; /* only set for an isolated one */
    bool is_timeout_known[2]; /* by silence.c; the second is that after a response's headers */
    bool is_unlisted;      /* see sim_plugin_port_saw_no_records */
    struct {
        bool has_copy;
        uint32_t count; /* rewinds that changed the data */
    } rewind; /* of its database */
    struct {
        bool was_granted, was_rejected;
    } replay; /* its requests for one */
    struct sim_growth_finding growth;
    struct sim_flush_habits flushes;
    struct sim_retry_pace pace;
};

struct sim_plugin_port {
    struct sim_plugin_port_options options;
    struct sim_hosted_exporter *exporters;
    bool closes_tried; /* see sim_plugin_port_close_tried */
    bool over;         /* nobody wants to know any more what exporters have stored */
    struct sim_plugin_broker *brokers;
    uint32_t broker_count;
    uint64_t injected_errors, resources_checked;
    uint64_t acknowledgements; /* of new positions, by the first exporter */
    uint8_t leak_outcome; /* enum wg_leak_outcome: the highest of all isolated processes */
    bool has_real_clocks;
    uint32_t flush_phase; /* of new instances (clock/flush_phase.h) */
    struct sim_contract_counters contract;
    struct wg_env json_env; /* memory of `json` */
    struct wg_text json;    /* answer of record_json, reused */
    struct text file_names; /* that exporters have appended to, each with its 0 byte */
    struct sim_call_stack *spare_stacks[SIM_SPARE_STACKS];
    uint32_t spare_count;
    struct sim_plugin_metric *metrics;
    uint32_t metric_count;
    struct sim_watchers watchers;
    struct sim_jumps jumps;
    struct sim_suspicion suspicion;
    wg_time clock_shortfall; /* see sim_side_channel_add_shortfall */
    int64_t latest_wall_ms; /* of any call */
    struct sim_outage outage;
    struct sim_operation_kinds file_kinds, statement_kinds;
    struct sim_plugin_proxy *proxies; /* by exporter; NULL = none has a proxy */
};

/* When a host function may be called. */
enum sim_plugin_phase {
    SIM_IN_OFF = 0, /* between calls, in destroy */
    SIM_IN_CREATE = 1 << 0,
    SIM_IN_CONFIGURE = 1 << 1,
    SIM_IN_OPEN = 1 << 2,
    SIM_IN_EXPORT = 1 << 3,
    SIM_IN_TIMER = 1 << 4,
    SIM_IN_CLOSE = 1 << 5,
    SIM_IN_PURGE = 1 << 6, /* and in the close after it */
    SIM_IN_BEFORE_CLOSE = SIM_IN_OPEN | SIM_IN_EXPORT | SIM_IN_TIMER,
    SIM_IN_RUNNING = SIM_IN_BEFORE_CLOSE | SIM_IN_CLOSE,
    SIM_IN_ANY = SIM_IN_RUNNING | SIM_IN_CREATE | SIM_IN_CONFIGURE | SIM_IN_PURGE
};

/* The host's side of one instance. */
struct wg_exporter_ctx {
    struct sim_plugin_port *port;
    const struct wg_exporter_plugin *plugin;
    struct sim_plugin_process *process; /* where it lives; NULL = here */
    void *self; /* what create() made */
    wg_node_id node;
    uint32_t incarnation, exporter, instance;
    int32_t partition; /* INT32_MIN while validating */
    uint32_t phase;    /* enum sim_plugin_phase */
    /* The call going on. */
    const struct wg_plugin_call *call; /* NULL while validating */
    wg_time now, spent, waited; /* waited: the part of it that a sink took */
    int64_t wall_ms;
    bool hangs;
    bool called_outside;   /* a host function was called while no call went on; not told yet */
    wg_position waits_for; /* record whose export answered PENDING, or WG_POSITION_NONE */
    uint32_t rewinds_seen; /* the exporter's `rewind.count` when its last record arrived */
    struct wg_plugin_action *actions; /* reused from call to call */
    uint32_t action_count, action_capacity;
    char error[256]; /* last text logged as error in this call */

    bool stream_ready; /* made at the first choice */
    struct sim_stream stream;
    struct sim_sink_session session;
    struct sim_plugin_file *files;
    wg_node_id broker; /* its place in port->brokers */
    struct sim_plugin_wait wait;
    struct sim_plugin_http *http; /* NULL before its first request */
    struct sim_retries retries;
    struct sim_flush_timer flush_timer;
    struct sim_silence_backlog silence;
    struct sim_proxy_call proxy_call;
    struct sim_proxy_progress proxy_progress;
    pid_t pid;                    /* of the process in which it lives; 0 = the simulator's */
    wg_time skipped;              /* by clock jumps while its calls were awaited */
    bool is_catching_up;          /* its clock, at the start of this call (clock/follow.h) */
    bool has_followed;            /* so its threads need no other wait */
    uint32_t suspect_calls;       /* since its last acknowledgement (clock/behind.h) */
    bool was_opened, was_closed;
    struct sim_close_watch close_watch;
    struct sim_error_leaks leaks;
    struct sim_contract contract;
    wg_position acknowledged;     /* the highest position */
    uint64_t backlog;             /* records accepted since then, if the scenario limits them */
    char operation[SIM_OPERATION_TEXT]; /* the last one on its storage */
    uint64_t last_file_kind;            /* of its latest file operation */
    uint64_t stale_timers; /* of exchanges from before a reopen; their calls may still be queued */
};

static inline uint64_t sim_timer_bit(uint32_t timer) { return UINT64_C(1) << timer % 64; }

/* A reference run has no hooks, and its own observer. */
static inline struct sim_observer *sim_plugin_observer(const struct sim_plugin_port *port,
                                                       uint32_t exporter) {
    return port->options.hooks != NULL ? port->options.exporters[exporter].observer
                                       : port->options.reference_observer;
}

/* NULL for code in Waggle's own process, which a replay runs again. */
static inline struct sim_plugin_tape *sim_tape_of(const struct wg_exporter_ctx *ctx) {
    return ctx->process != NULL ? ctx->port->options.tape : NULL;
}

/* A process of that node has been killed (WG_NODE_NONE: all of them, at the end). Looks at what its
 * exporters have stored, and tells it as facts. */
void sim_plugin_look_at_storage(struct sim_plugin_port *port, wg_node_id node);
/* How many records the sink lists now, or else how many rows of entities a database has. */
uint64_t sim_plugin_count_contents(struct sim_plugin_port *port, uint32_t exporter);
/* An instance for partition 1 that belongs to no director. Like one that is validated, it causes
 * no facts and meets no faults. From begin to end, a crash is blamed on its call of that `kind`. */
struct wg_exporter_ctx *sim_plugin_trial_begin(struct sim_plugin_port *port, wg_node_id process,
                                               uint32_t exporter, uint8_t kind, int64_t wall_ms);
int32_t sim_plugin_trial_configure(struct wg_exporter_ctx *ctx);
void sim_plugin_trial_end(struct wg_exporter_ctx *ctx);
/* NULL after a breach: there are too many. */
struct wg_plugin_action *sim_plugin_add_action(struct wg_exporter_ctx *ctx,
                                               enum wg_plugin_action_kind kind);
/* The table every plugin gets. */
const struct wg_exporter_host *sim_plugin_host(void);
/* Whether a host function may be called now; tells the breach if not. */
bool sim_plugin_allowed(struct wg_exporter_ctx *ctx, uint32_t phases, const char *function);
/* Forgets the actions of the last call. */
void sim_plugin_actions_clear(struct wg_exporter_ctx *ctx);
/* Tells a PLUGIN_* fact of the call going on. */
void sim_plugin_fact(const struct wg_exporter_ctx *ctx, enum sim_fact_kind kind, uint64_t c,
                     uint64_t d, const void *ptr, uint32_t len);
void sim_plugin_return_fact(const struct wg_exporter_ctx *ctx, uint64_t c, uint64_t d);
/* Tells PLUGIN_BREACH, unless the instance is only being validated. */
void sim_plugin_breach(const struct wg_exporter_ctx *ctx, enum sim_breach breach, int64_t value,
                       const char *format, ...) __attribute__((format(printf, 4, 5)));

#endif
