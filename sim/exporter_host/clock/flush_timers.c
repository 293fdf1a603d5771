/* See flush_timers.h. An exporter flushes rarely either with a slow timer, or with a quick one that
 * checks the age of its batch. The first shows in advance, and the second only at its flush. */
#include "sim/exporter_host/clock/flush_timers.h"

#include "exporters/clock-hook/linked.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"

#include <sys/param.h>

#define OLD_BATCH (25 * WG_SECOND)
#define HAND_OVER (30 * WG_SECOND) /* for a thread to store the batch that a timer has given it */

/* After a fault, one flush may only find its connection broken, and one may empty a full buffer. */
enum { AWAITED_FLUSHES = 3 };
enum { MOST_TICKS = 15000 }; /* each costs real time, also if the exporter is stuck */

static bool has_backlog(const struct sim_flush_timer *timer) {
    return timer->offered > timer->acknowledged;
}

/* Returns its delay, or 0 if it is not a pending slow timer. */
static wg_time remove_pending(struct sim_flush_timer *timer, uint32_t number) {
    for (int i = 0; i < SIM_SLOW_TIMERS; i++) {
        struct sim_slow_timer slow = timer->pending[i];
        if (slow.delay != 0 && slow.number == number) {
            timer->pending[i].delay = 0;
            return slow.delay;
        }
    }
    return 0;
}

static void add_pending(struct sim_flush_timer *timer, struct sim_slow_timer slow) {
    for (int i = 0; i < SIM_SLOW_TIMERS; i++) {
        if (timer->pending[i].delay == 0) {
            timer->pending[i] = slow;
            return;
        }
    }
}

static bool has_just_fired(const struct sim_flush_timer *timer, wg_time now) {
    return timer->fired_delay != 0 &&
           now - timer->fired_at <= MIN(timer->fired_delay / 4, HAND_OVER);
}

static void note_actions(struct wg_exporter_ctx *ctx, struct sim_flush_habits *habits,
                         bool may_be_back_off) {
    struct sim_flush_timer *timer = &ctx->flush_timer;
    for (uint32_t i = 0; i < ctx->action_count; i++) {
        const struct wg_plugin_action *action = &ctx->actions[i];
        bool schedules = action->kind == WG_PLUGIN_SCHEDULE;
        if (schedules || action->kind == WG_PLUGIN_CANCEL_TIMER) {
            remove_pending(timer, action->timer);
        }
        if (!schedules || action->delay <= SIM_RARE_FLUSH || action->delay > SIM_LONGEST_FLUSH) {
            continue;
        }
        habits->longest_delay = MAX(habits->longest_delay, may_be_back_off ? 0 : action->delay);
        add_pending(timer, (struct sim_slow_timer){action->timer, action->delay});
    }
}

static void note_timer(struct wg_exporter_ctx *ctx, struct sim_flush_habits *habits) {
    struct sim_flush_timer *timer = &ctx->flush_timer;
    wg_time delay = remove_pending(timer, ctx->call->timer);
    /* Such as housekeeping, while a thread stores the batch of a slower timer. */
    bool is_unrelated = has_just_fired(timer, ctx->now) && delay < timer->fired_delay &&
                        ctx->acknowledged <= timer->acknowledged;
    if (delay != 0 && !is_unrelated) {
        bool has_waited = has_backlog(timer) && ctx->now - timer->waiting_since > SIM_RARE_FLUSH;
        timer->fired_delay = has_waited ? MIN(delay, habits->longest_delay) : 0;
        timer->fired_at = ctx->now;
    }
    habits->ticks++;
    habits->reads_clock = timer->has_read_clock;
    habits->last_tick = timer->has_used_sink || timer->has_failed ? 0 : ctx->now;
}

/* A thread's request is served in the next call, and so looks like the work of that call. But its
 * age only shows how long the run has waited before it let the library's timer expire. */
static bool has_waited_for_library(const struct sim_plugin_port *port) {
    return sim_observe_mark(port->options.tape, SIM_TAPE_LIBRARY_FLUSH,
                            port->jumps.has_late_request);
}

static void note_interval(struct sim_flush_habits *habits, wg_time interval, bool is_own) {
    habits->interval = MAX(habits->interval, interval);
    habits->own_interval = MAX(habits->own_interval, is_own ? interval : 0);
}

static void note_acknowledgement(struct wg_exporter_ctx *ctx, struct sim_flush_habits *habits,
                                 bool is_in_timer) {
    struct sim_flush_timer *timer = &ctx->flush_timer;
    wg_time waited = ctx->now - timer->waiting_since;
    bool is_own_work = is_in_timer && timer->has_used_sink;
    timer->acknowledged = ctx->acknowledged;
    sim_jumps_note_progress(&ctx->port->jumps);
    sim_behind_note_acknowledgement(ctx);
    if (has_just_fired(timer, ctx->now)) {
        note_interval(habits, timer->fired_delay, true);
        habits->is_synchronous = is_own_work && timer->fired_at == ctx->now && !has_backlog(timer);
    } else if (is_own_work && waited >= OLD_BATCH && !timer->has_failed) {
        note_interval(habits, MIN(waited, SIM_LONGEST_FLUSH), !has_waited_for_library(ctx->port));
    }
    habits->has_quick_ack |= is_in_timer && timer->fired_at != ctx->now;
    habits->has_quick_flush |= is_own_work && timer->fired_at != ctx->now;
    timer->fired_delay = 0;
    timer->has_failed = false;
    timer->waiting_since = ctx->now;
}

void sim_flush_note_return(struct wg_exporter_ctx *ctx) {
    struct sim_flush_timer *timer = &ctx->flush_timer;
    struct sim_flush_habits *habits = &ctx->port->exporters[ctx->exporter].flushes;
    bool had_backlog = has_backlog(timer);
    bool is_in_timer = ctx->call->kind == WG_PLUGIN_TIMER && !timer->is_idle_call;
    timer->has_failed |= ctx->error[0] != '\0';
    timer->has_read_clock |= wg_clock_was_read();
    if (ctx->call->kind == WG_PLUGIN_EXPORT) {
        ctx->port->jumps.offers += timer->offered != ctx->call->record->position;
        timer->offered = ctx->call->record->position;
    } else if (is_in_timer) {
        note_timer(ctx, habits);
    }
    timer->waiting_since = had_backlog ? timer->waiting_since : ctx->now;
    if (ctx->acknowledged > timer->acknowledged) {
        note_acknowledgement(ctx, habits, is_in_timer);
    }
    note_actions(ctx, habits, had_backlog && has_backlog(timer));
    timer->is_idle_call = timer->has_used_sink = timer->has_read_clock = false;
}

/* Recordings of versions that did not wait for flushes must replay as they ran. */
static bool is_in_recording(const struct sim_plugin_port *port) {
    return sim_observe_mark(port->options.tape, SIM_TAPE_FLUSH_WAIT, true);
}

bool sim_flush_is_scheduled(const struct wg_exporter_ctx *ctx) {
    bool is_pending = false;
    for (int i = 0; i < SIM_SLOW_TIMERS; i++) {
        is_pending |= ctx->flush_timer.pending[i].delay != 0;
    }
    return ctx->port->exporters[ctx->exporter].flushes.is_synchronous && is_pending &&
           is_in_recording(ctx->port);
}

static wg_time extra_wait(const struct sim_plugin_port *port, uint32_t exporter, wg_time now) {
    const struct sim_flush_habits *habits = &port->exporters[exporter].flushes;
    if (habits->has_quick_flush) {
        return AWAITED_FLUSHES * habits->interval;
    }
    bool may_check_age = (port->options.exporters[exporter].isolated || habits->reads_clock) &&
                         habits->last_tick != 0 && now - habits->last_tick <= WG_MINUTE &&
                         !habits->has_quick_ack && habits->ticks < MOST_TICKS;
    return MAX(AWAITED_FLUSHES * habits->longest_delay, may_check_age ? SIM_LONGEST_FLUSH : 0);
}

bool sim_flush_is_awaited(const struct sim_plugin_port *port, wg_time now, wg_time overdue) {
    bool is_awaited = false;
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        is_awaited |= overdue < extra_wait(port, i, now);
    }
    return is_awaited && is_in_recording(port);
}
