/* An exporter that sends from its own threads lives in real time, and the chaos phase of a run may
 * take a few real milliseconds. No fault would ever meet its requests. So its timer calls wait
 * briefly for them while it has records that it has not acknowledged.
 *
 * Until an exporter has shown such threads, the wait starts only after timers that did nothing. It
 * is left out for an exporter that stores and acknowledges within one call, and keeps up. A thread
 * can look like that, so a timer that does not retry after a reset is followed by a wait too.
 *
 * With the clock hook, the threads can be observed. The wait then continues while one is at work,
 * however busy the machine is, and ends as soon as none can act within it. */
#include "sim/exporter_host/sink_access/proxy_internal.h"

#include "sim/exporter_host/clock/move.h"
#include "sim/os/work.h"
#include "sim/sinks/tcp_proxy/sockets.h"

#include <sys/param.h>

#define TOTAL_LIMIT (3 * WG_SECOND) /* in a run */
#define UNUSED_LIMIT (500 * WG_MS)  /* without any operation */
#define SLICE_WITH_THREADS (20 * WG_MS)
#define QUIET (4 * WG_MS) /* after an operation; longer than a response is held */
#define BURST_LIMIT (50 * WG_MS)
#define WORK_LIMIT (250 * WG_MS) /* of one wait; a thread may spin, or never get a response */
#define FIRST_PAUSE (100 * WG_US) /* between two observations */
#define LONGEST_PAUSE (8 * WG_MS)

enum { IDLE_TIMERS_BEFORE = 2, DOUBLINGS_MAX = 8, RETRY_WAITS_MAX = 3, ATTEMPTS_MAX = 2 };
enum { RECORDS_PER_MEMORY_SAMPLE = 100 };

/* Moments are in client time. */
struct wait {
    wg_time slice, quiet; /* how long it waits for the first operation, and for each further one */
    bool may_be_done;     /* the thread may only need this call to pass on its acknowledgement */
    wg_time began, used_at; /* the second is that of the last operation, or 0 */
    wg_time worked;         /* by threads or the server, which counts against no limit of the run */
};

/* How long this call waits for a first operation; 0 = not at all. */
static wg_time slice_for(struct sim_plugin_proxy *proxy, const struct wg_exporter_ctx *ctx,
                         uint32_t idle_timers) {
    struct sim_proxy_pacing *pacing = &proxy->pacing;
    bool needs_sample = ctx->port->options.checks_growth && proxy->down_since == 0 &&
                        ctx->proxy_progress.records >= RECORDS_PER_MEMORY_SAMPLE;
    if ((pacing->total >= TOTAL_LIMIT && !needs_sample) || pacing->unused >= UNUSED_LIMIT) {
        return 0;
    }
    uint32_t doublings = idle_timers < DOUBLINGS_MAX ? idle_timers : DOUBLINGS_MAX;
    bool is_retry_due = proxy->down_since != 0 && idle_timers > 0;
    if (pacing->uses_threads || (is_retry_due && pacing->retry_waits++ < RETRY_WAITS_MAX)) {
        return SLICE_WITH_THREADS + (WG_MS << doublings);
    }
    return pacing->is_synchronous || idle_timers < IDLE_TIMERS_BEFORE ? 0 : WG_MS << doublings;
}

static wg_time end_of(const struct wait *wait) {
    wg_time end = wait->began + wait->slice;
    return wait->used_at == 0 ? end : MIN(wait->used_at + wait->quiet, end + BURST_LIMIT);
}

/* For how long no operation can come; 0 if that is unknown, or the exporter is at work. */
static wg_time time_idle(const struct sim_plugin_proxy *proxy, const struct wg_exporter_ctx *ctx,
                         bool *ret_is_working) {
    enum sim_tcp_traffic traffic = sim_tcp_proxy_traffic(proxy->tcp, ctx->broker);
    *ret_is_working = traffic == SIM_TCP_RESPONSE_DUE;
    wg_time asleep = *ret_is_working ? 0 : sim_jumps_time_asleep(ctx, ret_is_working);
    /* A thread may have sent something before it fell asleep. */
    *ret_is_working = *ret_is_working || !sim_watchers_stay_idle(&ctx->port->watchers, -1, 0, 0);
    return *ret_is_working || traffic != SIM_TCP_NO_TRAFFIC ? 0 : asleep;
}

/* Returns whether there was anything to serve within `pause`. */
static bool serve(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx, struct wait *wait,
                  wg_time pause) {
    uint64_t before = proxy->operations;
    if (sim_watchers_stay_idle(&ctx->port->watchers, -1, 0, pause)) {
        sim_work_add(SIM_WORK_WAITING_NS, pause);
        return false;
    }
    sim_watchers_wait(&ctx->port->watchers, ctx, -1, 0, 0);
    sim_proxy_report_refusal(proxy, ctx);
    if (proxy->operations != before) {
        wait->used_at = sim_jumps_time_of(ctx);
        proxy->pacing.unused = 0;
    }
    return true;
}

/* A thread that meets faults may retry without a pause until virtual time has ended them. */
static void wait_for_threads(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                             struct wait *wait) {
    struct sim_proxy_pacing *pacing = &proxy->pacing;
    uint64_t faults = ctx->port->jumps.faults;
    wait->began = sim_jumps_time_of(ctx);
    for (wg_time pause = FIRST_PAUSE; !ctx->wait.is_cut_off;) {
        bool is_working;
        wg_time idle = time_idle(proxy, ctx, &is_working), now = sim_jumps_time_of(ctx);
        wg_time left = end_of(wait) - now;
        pacing->overruns = idle > 0 ? 0 : pacing->overruns;
        bool may_go_on = is_working && pacing->overruns < ATTEMPTS_MAX && !proxy->has_delayed &&
                         ctx->port->jumps.faults == faults;
        if (left <= 0 && (!may_go_on || now - wait->began >= WORK_LIMIT)) {
            pacing->overruns += may_go_on;
            return;
        }
        if (idle > 0 && idle >= left && (wait->may_be_done || wait->used_at != 0)) {
            return;
        }
        if (idle > 0) {
            pause = FIRST_PAUSE;
            bool has_skipped =
                ctx->port->jumps.faults > 0 && sim_jumps_have_reason(ctx->port) &&
                sim_move_clocks(ctx->port, (struct sim_move){.most = left, .caller = ctx}) > 0;
            serve(proxy, ctx, wait, (has_skipped ? 0 : MIN(idle, left)) + pause);
        } else {
            bool has_served = serve(proxy, ctx, wait, left > 0 ? MIN(pause, left) : pause);
            pause = has_served ? FIRST_PAUSE : MIN(2 * pause, LONGEST_PAUSE);
            wait->worked += may_go_on ? sim_jumps_time_of(ctx) - now : 0;
        }
    }
}

/* Each lagging acknowledgement allows at most one wait. */
static bool takes_backlog_wait(struct sim_proxy_pacing *pacing,
                               struct sim_proxy_progress *progress) {
    bool is_due = progress->is_behind && pacing->waits_to_skip == 0;
    pacing->waits_to_skip -= progress->is_behind && !is_due;
    progress->is_behind = false;
    return is_due;
}

/* A slow thread needs this time for its backlog anyway. Virtual hours would pass meanwhile. Waits
 * that find no such thread become rarer, but go on, because the thread may only have stalled. */
static void wait_for_backlog(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx) {
    struct wait wait = {.slice = WORK_LIMIT, .quiet = WORK_LIMIT};
    struct sim_proxy_pacing *pacing = &proxy->pacing;
    wait_for_threads(proxy, ctx, &wait);
    wg_time half_time = wait.began + WORK_LIMIT / 2;
    bool was_in_vain = wait.used_at <= half_time && sim_jumps_time_of(ctx) > half_time;
    pacing->vain_waits = was_in_vain ? MIN(pacing->vain_waits + 1, DOUBLINGS_MAX) : 0;
    if (pacing->vain_waits >= ATTEMPTS_MAX) {
        pacing->waits_to_skip = 1U << 2 * (pacing->vain_waits - 1);
    }
}

static void pace_timer(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                       uint32_t idle_timers) {
    struct sim_proxy_pacing *pacing = &proxy->pacing;
    struct wait wait = {.slice = slice_for(proxy, ctx, idle_timers)};
    bool is_used_up = pacing->total >= TOTAL_LIMIT || pacing->unused >= UNUSED_LIMIT;
    bool has_threads = pacing->uses_threads || pacing->sends_between_calls;
    if (wait.slice > 0) {
        wait.slice += idle_timers == 1 ? pacing->deferred : 0;
        wait.quiet = QUIET;
        wait.may_be_done = idle_timers == 0 && proxy->down_since == 0;
        wait_for_threads(proxy, ctx, &wait);
        wg_time waited = sim_jumps_time_of(ctx) - wait.began - wait.worked;
        pacing->deferred = wait.may_be_done && wait.used_at == 0 ? MAX(wait.slice - waited, 0) : 0;
        pacing->uses_threads |= wait.used_at != 0;
        pacing->total += waited;
        pacing->unused += wait.used_at == 0 ? waited : 0;
    } else if (is_used_up && has_threads && takes_backlog_wait(pacing, &ctx->proxy_progress)) {
        wait_for_backlog(proxy, ctx);
    } else if (has_threads && proxy->down_since == 0 && idle_timers < IDLE_TIMERS_BEFORE) {
        wait_for_threads(proxy, ctx, &wait); /* only while they are at work */
    }
}

void sim_proxy_pace(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                    bool had_response) {
    struct sim_proxy_progress *progress = &ctx->proxy_progress;
    const struct wg_plugin_call *call = ctx->call;
    if (ctx->port->options.is_concurrent) { /* its records wait in the host, not in its threads */
        return;
    }
    if (call->last_position > progress->acknowledged) {
        progress->acknowledged = call->last_position;
        progress->idle_timers = progress->records = 0;
        progress->is_behind = call->last_position < progress->offered_before;
        progress->offered_before = progress->offered;
        proxy->pacing.is_synchronous = had_response && !progress->is_behind;
    }
    if (call->kind == WG_PLUGIN_EXPORT) {
        progress->offered = call->record->position;
        progress->records++;
    } else if (call->kind == WG_PLUGIN_TIMER && progress->offered > progress->acknowledged) {
        uint32_t idle_timers = progress->idle_timers++;
        if (!proxy->is_silent && !ctx->has_followed) {
            pace_timer(proxy, ctx, idle_timers);
        }
    }
}
