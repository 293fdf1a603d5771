/* The TCP proxies of a run, one for each exporter with `sink.proxy` (docs/reference/tcp-faults.md).
 *
 * Invariants
 *  1. All that a run learns from a proxy is recorded, and a replay opens no socket.
 *  2. The number of a port reaches no fact. */
#ifndef SIM_EXPORTER_HOST_PLUGIN_PROXY_H
#define SIM_EXPORTER_HOST_PLUGIN_PROXY_H

#include "sim/base/fault_kinds.h"
#include "sim/base/unchecked.h"
#include "sim/exporter_host/plugin_port.h"

/* An exporter has not given up on a silent connection. */
struct sim_proxy_wait {
    const struct wg_plugin_call *call; /* may be NULL */
    const char *stack;                 /* empty: it has waited in real time */
    wg_time limit;
    bool has_keep_alive, has_deadline; /* as in struct sim_waiter */
};

/* What the proxies need of the run. Their context is that of the port. */
struct sim_proxy_hooks {
    /* While it is true, a virtual clock that stands still is no hang. */
    void (*expect_delay)(void *ctx, bool is_expected);
    void (*no_timeout)(void *ctx, uint32_t exporter, const struct sim_proxy_wait *wait);
    /* `reason` is a literal. */
    void (*not_checked)(void *ctx, enum sim_unchecked code, uint32_t exporter, const char *reason);
    /* The others are NULL for a run without faults. The first: whether the scenario has a `db.*`
     * fault for the exporter, or a fault that waits for a `db.*` event. */
    bool (*has_database_faults)(void *ctx, uint32_t exporter);
    /* At the end of the run. Bits by index into sim_wire_protocols. */
    void (*saw_protocols)(void *ctx, uint32_t protocols);
    /* As sim_sink_fault_hits, but only for a fault that hits every operation, and without any
     * effect on the run. */
    const uint64_t *(*always_hits)(void *ctx, uint32_t fault_kind, uint32_t exporter);
    /* Whether such a fault is active, and has not used up its `times`. */
    bool (*may_hit)(void *ctx, uint32_t fault_kind, uint32_t exporter);
};

/* What the proxy has seen of one call of an instance. */
struct sim_proxy_call {
    uint64_t id;
    bool has_begun, was_slowed, was_blocked, had_response;
    bool is_spared;    /* it came before `open` or after `close` */
    bool was_rejected; /* a database operation in its latest request */
    uint32_t hits;
    int64_t began_at; /* sim_jumps_time_of */
};

/* ... and of its earlier calls (proxy_pacing.c). */
struct sim_proxy_progress {
    wg_position offered, acknowledged;
    uint32_t idle_timers; /* timer calls since the last operation or acknowledgement */
    uint32_t records;     /* offered since the last acknowledgement */
    wg_position offered_before; /* at that acknowledgement */
    bool is_behind;             /* it did not reach what was offered at the one before */
};

/* Before a broker process loads the exporter: listens for it, and puts the address into its args
 * and command. False: a configuration error, which `message` explains. */
bool sim_proxy_start_broker(struct sim_plugin_port *port, wg_node_id process, uint32_t exporter,
                            char *message, size_t size);
/* After its exporters were killed. */
void sim_proxies_end_broker(struct sim_plugin_port *port, wg_node_id process);
/* Before the proxies forward requests again: looks for records that were stored without them. */
void sim_proxies_end_outage(struct sim_plugin_port *port);
/* At the end of a run: before the exporters are killed, and after it. */
void sim_proxies_check_use(struct sim_plugin_port *port);
void sim_proxies_finish(struct sim_plugin_port *port);
void sim_proxies_free(struct sim_plugin_port *port);

/* Before anything of a call is sent to the exporter, and at any later time in it. */
void sim_proxy_begin_call(struct wg_exporter_ctx *ctx);
/* In a replay: repeats the next recorded entry if it is one of a proxy. */
bool sim_proxy_replay_next(struct wg_exporter_ctx *ctx);

/* For clock jumps: sim_tcp_proxy_is_idle and sim_tcp_proxy_skip for all proxies. */
bool sim_proxies_are_idle(const struct sim_plugin_port *port);
void sim_proxies_skip(struct sim_plugin_port *port, wg_time span);

/* The exporters seem stuck. Gives their client libraries a slice of real time, or runs their timers
 * if there is no proxy. false: the total has been used up, or they have nothing to wait for. */
bool sim_proxies_grant_time(struct sim_plugin_port *port);
/* The exporters have come closer to what is awaited, so that total starts again. */
void sim_proxies_note_progress(struct sim_plugin_port *port);
/* What the proxy of the first exporter has seen of its database; all zero without one. */
const struct sim_wire_route *sim_proxies_first_route(const struct sim_plugin_port *port);
/* The connections that are open now are those that `fault`, which is `tcp.halfOpen` or
 * `db.readOnly`, can hit. `exporter` -1 = all. */
void sim_proxies_mark_connections(struct sim_plugin_port *port, int32_t exporter,
                                  enum sim_fault_kind fault);

#endif
