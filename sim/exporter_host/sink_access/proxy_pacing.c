/* An exporter that sends from its own threads lives in real time, and the chaos phase of a run may
 * take a few real milliseconds. No fault would ever meet its requests. So its timer calls wait
 * briefly for them while it has records that it has not acknowledged.
 *
 * Until an exporter has shown such threads, the wait starts only after timers that did nothing. It
 * is left out for an exporter that stores and acknowledges within one call. A thread can look
 * like that by chance, so a timer that does not retry after a reset is followed by a wait too. */
#include "sim/exporter_host/sink_access/proxy_internal.h"

#include "sim/sinks/tcp_proxy/sockets.h"

#define TOTAL_LIMIT (3 * WG_SECOND) /* in a run */
#define UNUSED_LIMIT (500 * WG_MS)  /* without any operation */
#define SLICE_WITH_THREADS (20 * WG_MS)
#define QUIET (4 * WG_MS) /* after an operation; longer than a response is held */
#define BURST_LIMIT (50 * WG_MS)

enum { IDLE_TIMERS_BEFORE = 2, DOUBLINGS_MAX = 8, RETRY_WAITS_MAX = 3 };

/* How long this call waits for a first operation; 0 = not at all. */
static wg_time slice_for(struct sim_plugin_proxy *proxy, uint32_t idle_timers) {
    struct sim_proxy_pacing *pacing = &proxy->pacing;
    if (proxy->is_silent || pacing->total >= TOTAL_LIMIT || pacing->unused >= UNUSED_LIMIT) {
        return 0;
    }
    uint32_t doublings = idle_timers < DOUBLINGS_MAX ? idle_timers : DOUBLINGS_MAX;
    bool is_retry_due = proxy->down_since != 0 && idle_timers > 0;
    if (pacing->uses_threads || (is_retry_due && pacing->retry_waits++ < RETRY_WAITS_MAX)) {
        return SLICE_WITH_THREADS + (WG_MS << doublings);
    }
    return pacing->is_synchronous || idle_timers < IDLE_TIMERS_BEFORE ? 0 : WG_MS << doublings;
}

static void wait_for_threads(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                             wg_time slice) {
    struct sim_proxy_pacing *pacing = &proxy->pacing;
    int64_t began = cli_monotonic_ns(), now = began, end = began + slice;
    bool was_used = false;
    while (now < end && now < began + slice + BURST_LIMIT && !ctx->wait.is_cut_off) {
        uint64_t before = proxy->operations;
        sim_watchers_wait(&ctx->port->watchers, ctx, -1, 0, (int)((end - now) / WG_MS) + 1);
        now = cli_monotonic_ns();
        if (proxy->operations != before) {
            was_used = true;
            end = now + QUIET;
        }
    }
    pacing->uses_threads = pacing->uses_threads || was_used;
    pacing->total += now - began;
    pacing->unused = was_used ? 0 : pacing->unused + now - began;
}

void sim_proxy_pace(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                    bool had_response) {
    struct sim_proxy_progress *progress = &ctx->proxy_progress;
    const struct wg_plugin_call *call = ctx->call;
    if (ctx->port->options.is_concurrent) { /* its records wait in the host, not in its threads */
        return;
    }
    if (call->last_position > progress->acknowledged) {
        proxy->pacing.is_synchronous = had_response;
        progress->acknowledged = call->last_position;
        progress->idle_timers = 0;
    }
    if (call->kind == WG_PLUGIN_EXPORT) {
        progress->offered = call->record->position;
    } else if (call->kind == WG_PLUGIN_TIMER && progress->offered > progress->acknowledged) {
        wg_time slice = slice_for(proxy, progress->idle_timers++);
        if (slice > 0) {
            wait_for_threads(proxy, ctx, slice);
        }
    }
}
