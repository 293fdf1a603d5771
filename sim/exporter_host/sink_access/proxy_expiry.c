/* Decides whether an exporter lacks a timeout when one of its connections has been silent for long.
 *
 * A silent connection alone proves nothing: the client may have dropped it without closing it. The
 * exporter must also be blocked in a call, or make no progress. Until the run shows which it is,
 * the connection stays silent, because a reset would release a thread that has no timeout. */
#include "sim/exporter_host/sink_access/proxy_internal.h"

#include "sim/exporter_host/clock/waiter.h"

#include <sys/param.h>

enum { EXPIRIES_MAX = 100 };

/* Whether the same call has been waiting since an earlier expiry, perhaps for a lock that the
 * silent connection holds on the server. Several connections may expire within one short call. */
static bool holds_up_a_call(struct sim_plugin_proxy *proxy, const struct wg_exporter_ctx *caller,
                            wg_time limit) {
    uint64_t call = caller != NULL && caller->call != NULL ? caller->call->call_id : 0;
    wg_time now = sim_jumps_now(&proxy->port->jumps) - proxy->port->jumps.followed;
    if (caller == NULL || caller != proxy->last_caller || call != proxy->last_call) {
        proxy->last_caller = caller;
        proxy->last_call = call;
        proxy->last_call_seen_at = now;
        return false;
    }
    return now - proxy->last_call_seen_at >= limit / 2;
}

void sim_proxy_mark_offers(struct sim_plugin_proxy *proxy) {
    for (wg_partition_id p = 1; proxy->offers != NULL && p <= proxy->port->options.partition_count;
         p++) {
        proxy->offers[p].before_silence = proxy->offers[p].highest;
    }
}

/* A request on another connection is not enough, because a client may have several under way. One
 * that has given up acknowledges what it had, or keeps trying: the silent connection may hold a
 * lock in the server. */
static bool has_moved_on(struct sim_plugin_proxy *proxy, const struct sim_tcp_expiry *expiry) {
    bool keeps_trying = expiry->count > 1 && proxy->operations > proxy->operations_at_expiry;
    bool has_caught_up = true;
    if (expiry->count == 1) {
        proxy->operations_at_expiry = proxy->operations;
    }
    for (wg_partition_id p = 1; proxy->offers != NULL && p <= proxy->port->options.partition_count;
         p++) {
        has_caught_up &= MAX(proxy->offers[p].acknowledged, 0) >= proxy->offers[p].before_silence;
    }
    return expiry->was_replaced && (has_caught_up || keeps_trying);
}

/* Each expiry has a margin of a thirtieth, which also covers short delays by the machine. */
static bool has_had_its_time(const struct sim_plugin_proxy *proxy, uint32_t expiries,
                             wg_time limit) {
    wg_time silent = expiries * proxy->port->options.exporters[proxy->exporter].stall_limit;
    wg_time withheld = sim_jumps_withheld(&proxy->port->jumps) - proxy->withheld_before;
    return silent - MAX(withheld - silent / 30, 0) >= limit;
}

/* Virtual time costs nothing, and the run needs it to show that the exporter is stuck. */
static bool has_expired_too_often(const struct sim_plugin_proxy *proxy, uint32_t expiries) {
    wg_time each = MAX(proxy->port->options.exporters[proxy->exporter].stall_limit, 1);
    return expiries >= EXPIRIES_MAX + proxy->port->jumps.followed / each;
}

bool sim_proxy_check_expiry(struct sim_plugin_proxy *proxy, const struct wg_exporter_ctx *ctx,
                            const struct wg_exporter_ctx *caller) {
    const struct sim_plugin_port *port = proxy->port;
    struct sim_tcp_expiry expiry;
    if (!sim_tcp_proxy_take_expiry(proxy->tcp, &expiry)) {
        return false;
    }
    wg_time limit = sim_jumps_limit(port, proxy->exporter);
    bool is_in_the_way = holds_up_a_call(proxy, caller, limit);
    bool is_abandoned = has_moved_on(proxy, &expiry);
    if (!has_had_its_time(proxy, expiry.count, limit)) {
        return false;
    }
    struct sim_waiter waiter = sim_waiter_of_connection(&port->jumps, expiry.client_port);
    /* The peer of a half-open connection is gone, which a keep-alive probe finds out. */
    bool may_wait = !proxy->has_no_timeout && !(expiry.is_half_open && waiter.has_keep_alive);
    bool is_undecided = may_wait && (!is_abandoned || waiter.thread != 0);
    bool is_blocked = may_wait && ctx != NULL &&
                      (expiry.owner == ctx->broker || expiry.owner == SIM_TCP_SHARED) &&
                      sim_jumps_time_of(ctx) - ctx->proxy_call.began_at >= limit / 2;
    if (is_blocked || (is_undecided && proxy->is_stuck)) {
        proxy->has_no_timeout = true;
        proxy->ignored_silence = !is_blocked;
        proxy->expiry = expiry;
    } else if (!is_undecided || is_in_the_way || has_expired_too_often(proxy, expiry.count)) {
        sim_tcp_proxy_reset(proxy->tcp, expiry.connection);
        sim_jumps_expect_wait(&proxy->port->jumps);
    }
    return is_blocked;
}

static struct sim_waiter waiter_of(const struct sim_plugin_proxy *proxy) {
    return sim_jumps_are_recent(proxy->port, proxy->exporter)
               ? sim_waiter_of_connection(&proxy->port->jumps, proxy->expiry.client_port)
               : (struct sim_waiter){0};
}

uint64_t sim_proxy_expiry_flags(const struct sim_plugin_proxy *proxy) {
    struct sim_waiter waiter = waiter_of(proxy);
    return SIM_PROXY_NO_TIMEOUT | (waiter.has_keep_alive ? SIM_PROXY_KEEP_ALIVE : 0) |
           (waiter.has_deadline ? SIM_PROXY_DEADLINE : 0);
}

void sim_proxy_report_expiry(struct sim_plugin_proxy *proxy, const struct wg_exporter_ctx *ctx,
                             uint64_t flags) {
    struct sim_plugin_port *port = proxy->port;
    struct sim_stack_summary stack = sim_waiter_evidence(port, waiter_of(proxy));
    struct sim_proxy_wait wait = {.call = ctx == NULL ? NULL : ctx->call,
                                  .stack = stack.text,
                                  .limit = port->options.exporters[proxy->exporter].stall_limit,
                                  .has_deadline = (flags & SIM_PROXY_DEADLINE) != 0,
                                  .has_keep_alive = (flags & SIM_PROXY_KEEP_ALIVE) != 0};
    if (stack.text[0] != '\0') {
        wait.limit = sim_jumps_long_limit(port, proxy->exporter);
    }
    if (proxy->tcp != NULL) {
        sim_tcp_proxy_reset(proxy->tcp, proxy->expiry.connection);
        sim_jumps_expect_wait(&port->jumps);
        sim_proxy_check_silence(proxy);
    }
    port->options.proxy_hooks->no_timeout(port->options.ctx, proxy->exporter, &wait);
}
