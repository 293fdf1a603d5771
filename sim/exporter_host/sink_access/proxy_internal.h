/* What plugin_proxy.c and the files proxy_*.c share. */
#ifndef SIM_EXPORTER_HOST_PROXY_INTERNAL_H
#define SIM_EXPORTER_HOST_PROXY_INTERNAL_H

#include "sim/exporter_host/plugin_internal.h"
#include "sim/sinks/tcp_proxy/proxy.h"

struct sim_proxy_pacing {
    bool uses_threads;    /* an operation came while a timer waited for one */
    bool sends_between_calls;
    uint32_t overruns;    /* waits in a row after which a thread was still at work */
    uint32_t vain_waits;  /* in a row, for an exporter that is behind */
    uint32_t waits_to_skip; /* after those */
    bool is_synchronous;  /* it has caught up in the call that got the response */
    uint32_t retry_waits; /* timers that found the retry after a reset overdue */
    wg_time deferred;     /* the rest of a wait that ended because the threads seemed done */
    wg_time total, unused; /* client time waited; the part since a wait last saw an operation */
};

/* The positions that the exporter has been given of one partition. */
struct sim_proxy_offers {
    wg_position highest, acknowledged;
    wg_position before_silence; /* the highest when a connection last fell silent */
    wg_position forwardable; /* the highest when the proxy last sent something to the server */
};

/* The port has one for each exporter. */
struct sim_plugin_proxy {
    struct sim_plugin_port *port;
    uint32_t exporter;
    struct sim_tcp_proxy *tcp; /* NULL: it has no proxy, or this is a replay */
    struct sim_watcher watcher;
    struct sim_wire_route route; /* `database` is NULL without one */
    struct sim_wire_listener listener;
    uint16_t server_port;
    int port_lock;             /* held while a fixed port is in use, or -1 */
    uint32_t last_old, last_demoted; /* see sim_proxies_mark_connections */
    uint32_t uncounted_hit;          /* a kind of fault, or 0; see proxy_outage.c */
    uint32_t last_before_call;       /* connection, before a call that faults spare */
    bool has_database_faults;
    uint64_t calls_until_late; /* calls with a response, before delayed requests are delivered */
    bool has_delayed;
    bool was_hit;        /* by a fault, at any time of the run */
    bool is_silent;      /* a connection is stalled or half-open */
    wg_time withheld_before; /* the run's total when that began (clock/jumps.h) */
    bool has_no_timeout; /* that was reported; no further real time is spent on it */
    bool is_stuck;       /* set by sim_proxies_grant_time while it waits */
    bool ignored_silence; /* `expiry` came while it was stuck, and is not reported yet */
    struct sim_tcp_expiry expiry;
    uint64_t responses;   /* of the run, when `granted` was last 0 */
    const struct wg_exporter_ctx *last_caller; /* at the last expiry; only compared */
    uint64_t last_call;
    int64_t last_call_seen_at; /* first, in client time */
    wg_time down_since;   /* virtual: every operation since then was reset; 0 = the last was not */
    wg_time granted;      /* real time since the last progress */
    uint64_t operations;  /* announced so far */
    uint64_t operations_at_expiry;
    struct sim_proxy_pacing pacing;
    struct sim_proxy_offers *offers; /* by partition; NULL before the first record */
    uint64_t forwarded;              /* bytes, when `offers` was last updated */
    bool stored_unforwarded;
    bool has_outage_state; /* `outage_state` was read after the last forwarded byte */
    uint64_t outage_state; /* a hash of the output of `sink.state` */
};

/* An entry of kind SIM_TAPE_PROXY. */
struct sim_proxy_note {
    wg_time delay;  /* virtual time that passes in the call */
    uint64_t flags; /* enum sim_proxy_flag */
};

enum sim_proxy_flag {
    SIM_PROXY_NO_TIMEOUT = 1,
    SIM_PROXY_GRANTED = 2,
    SIM_PROXY_UNUSED = 4,
    SIM_PROXY_BYPASSED = 8,
    SIM_PROXY_STORED_UNFORWARDED = 16,
    SIM_PROXY_ENCRYPTED = 32,
    SIM_PROXY_UNKNOWN_PROTOCOL = 64,
    SIM_PROXY_SEVERAL_SERVERS = 128,
    SIM_PROXY_ERROR_HIDDEN = 256,
    SIM_PROXY_KEEP_ALIVE = 512,
    SIM_PROXY_DEADLINE = 1024,
    SIM_PROXY_DATABASE_FORGOTTEN = 2048
};
#define SIM_PROXY_PROTOCOLS_SHIFT 32 /* the upper flags are the protocols that were seen */

/* Records the note; in a replay, replaces it with the recorded one. False: none is next there. */
bool sim_proxy_exchange_note(struct sim_plugin_port *port, struct sim_proxy_note *note);
/* A connection has fallen silent: sets `before_silence`. */
void sim_proxy_mark_offers(struct sim_plugin_proxy *proxy);
/* Updates `offers`, before the exporter gets this call. */
void sim_proxy_note_call(struct sim_plugin_proxy *proxy, const struct wg_plugin_call *call);
/* These three ask for the faults that hit the operation that `ctx` has announced last. `ctx` is
 * NULL for an operation that no call has taken. */
const uint64_t *sim_proxy_fault_hits(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                                     uint32_t fault_kind);
bool sim_proxy_is_refused(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx);
enum sim_wire_fault sim_proxy_database_fault(struct sim_plugin_proxy *proxy,
                                             struct wg_exporter_ctx *ctx,
                                             const struct sim_tcp_operation *operation);
void sim_proxy_follow_outages(struct sim_plugin_proxy *proxy);
/* At the start of a call: counts a hit of an operation that no call has taken. */
void sim_proxy_count_hit(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx);
/* Lets the exporter's observer see its statements and the server's errors. */
void sim_proxy_observe(struct sim_plugin_proxy *proxy);
/* At the end of a run: what to record about protocols, and how to report it. */
uint64_t sim_proxy_database_flags(const struct sim_plugin_proxy *proxy);
void sim_proxy_report_database(const struct sim_plugin_proxy *proxy, uint64_t flags);
/* Acts on a connection that has been silent for the limit. Returns whether `ctx` is blocked by it.
 * `ctx`: the caller if it is a running instance of this exporter, else NULL. */
bool sim_proxy_check_expiry(struct sim_plugin_proxy *proxy, const struct wg_exporter_ctx *ctx,
                            const struct wg_exporter_ctx *caller);
/* The flags of the note about such a connection; and, after that note, the report. */
uint64_t sim_proxy_expiry_flags(const struct sim_plugin_proxy *proxy);
void sim_proxy_report_expiry(struct sim_plugin_proxy *proxy, const struct wg_exporter_ctx *ctx,
                             uint64_t flags);
/* Updates `is_silent`. */
void sim_proxy_check_silence(struct sim_plugin_proxy *proxy);
/* Announces a connection that was refused, if there is one (stopped_server.h). */
void sim_proxy_report_refusal(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx);
/* The function of the watcher. */
void sim_proxy_serve(void *self, struct wg_exporter_ctx *caller);
/* At the start of a call: gives the exporter's own threads time to send what it has accepted.
 * `had_response`: of the instance's previous call. */
void sim_proxy_pace(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx, bool had_response);

#endif
