/* See retry_pace.h. */
#include "sim/exporter_host/outage/retry_pace.h"

#include "reports/phrase.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/real_time.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* Libraries retry a few times at once, or begin with pauses of a millisecond. None keeps it up. */
constexpr uint32_t STORM_ATTEMPTS = 1000;
constexpr wg_time STORM_TIME = 5 * WG_SECOND;
/* A back-off that doubles exceeds five minutes in an outage of ten. One with that cap does not. */
constexpr wg_time LONGEST_BACK_OFF = 5 * WG_MINUTE + 5 * WG_SECOND;
constexpr wg_time GROWN_BACK_OFF = WG_MINUTE;
constexpr wg_time PRECISION = 100 * WG_MS; /* of pauses */
constexpr wg_time TOLERATED_DRIFT = 2 * WG_SECOND;

/* An entry of the recording. Only the used part of the text is written. */
struct recorded_pace {
    struct sim_retry_figures figures;
    uint32_t breach;
    char finding[sizeof(struct sim_retry_pace){}.finding];
};

static struct sim_retry_pace *pace_of(const struct wg_exporter_ctx *ctx) {
    return &ctx->port->exporters[ctx->exporter].pace;
}

static bool is_from_recording(const struct wg_exporter_ctx *ctx) {
    return sim_plugin_tape_replays(sim_tape_of(ctx));
}

/* --- measuring -------------------------------------------------------------------------------- */

/* Figures of code in Waggle's own process must repeat with the seed, so they have no real time. */
static struct sim_retry_moment moment_of(const struct wg_exporter_ctx *ctx) {
    const struct sim_plugin_port *port = ctx->port;
    struct sim_retry_moment now = {ctx, ctx->call->call_id, .virtual_time = ctx->now + ctx->spent};
    now.own_time = port->jumps.skipped - port->outage.overtaken;
    *(ctx->process != nullptr ? &now.own_time : &now.real_time) +=
        cli_monotonic_ns() - port->jumps.withheld;
    return now;
}

static bool is_same_call(struct sim_retry_moment one, struct sim_retry_moment other) {
    return one.instance == other.instance && one.call == other.call;
}

/* A thread's attempts all come at the start of a call, whenever they were due. */
static wg_time pause_until(const struct wg_exporter_ctx *ctx, struct sim_retry_moment now) {
    const struct sim_retry_series *series = &pace_of(ctx)->series;
    bool is_by_own_clock = is_same_call(series->latest, now) || series->is_restless ||
                           (ctx->is_catching_up && ctx->has_followed);
    return MAX(is_by_own_clock ? now.own_time - series->latest.own_time
                               : now.virtual_time - series->latest.virtual_time,
               0);
}

static struct sim_retry_figures with_series(struct sim_retry_figures figures,
                                            const struct sim_retry_series *series) {
    wg_time lasted = series->latest.virtual_time - series->began;
    bool has_drifted = llabs(series->added) > MAX(lasted / 10, TOLERATED_DRIFT);
    if (has_drifted && series->added < 0) {
        figures.is_lower_bound = true; /* pauses took no virtual time, so it has made too many */
    } else {
        figures.attempts = MAX(figures.attempts, series->attempts);
        figures.is_lower_bound |= has_drifted;
    }
    figures.has_failed = true;
    figures.longest_pause = MAX(figures.longest_pause,
                                (series->longest_pause + PRECISION / 2) / PRECISION * PRECISION);
    return figures;
}

/* --- judging ---------------------------------------------------------------------------------- */

static bool is_judged(const struct wg_exporter_ctx *ctx) {
    return sim_outage_checks(ctx, SIM_OUTAGE_CLOCKS) && !pace_of(ctx)->has_breach;
}

static void find(struct sim_retry_pace *pace, enum sim_breach breach, struct wg_phrase text) {
    pace->has_breach = true;
    pace->breach = breach;
    snprintf(pace->finding, sizeof pace->finding, "%.*s", (int)sizeof pace->finding - 1, text.text);
}

/* Whatever may have been a pause counts as one. The broker decides when it calls `open` and
 * `export`, and an exporter may send each waiting record by itself. */
static void check_storm(struct wg_exporter_ctx *ctx, struct sim_retry_moment now) {
    struct sim_retry_series *series = &pace_of(ctx)->series;
    struct sim_retry_moment latest = series->latest_failure;
    bool is_continued = is_same_call(latest, now) || series->is_restless;
    wg_time own = now.own_time - latest.own_time + now.real_time - latest.real_time;
    series->burst.lasted += MAX(own, is_continued ? 0 : now.virtual_time - latest.virtual_time);
    series->burst.attempts++;
    wg_position waiting = ctx->flush_timer.offered - MAX(ctx->call->last_position, 0);
    if (series->burst.lasted >= STORM_TIME ||
        (!is_continued && !ctx->is_catching_up && ctx->call->kind != WG_PLUGIN_TIMER)) {
        series->burst = (typeof(series->burst)){};
    } else if (series->burst.attempts >= MAX(STORM_ATTEMPTS, 2 * waiting)) {
        find(pace_of(ctx), SIM_BREACH_RETRY_STORM,
             wg_phrase("retried without a pause: %s attempts failed within %s by its own clock",
                       wg_count(series->burst.attempts).text, wg_span(STORM_TIME).text));
    }
}

/* A thread whose clock has not followed virtual time only seems to pause for long. */
static void check_back_off(struct wg_exporter_ctx *ctx, struct sim_retry_moment now,
                           wg_time pause) {
    const struct sim_plugin_port *port = ctx->port;
    const struct sim_retry_series *series = &pace_of(ctx)->series;
    const struct sim_flush_habits *flushes = &port->exporters[ctx->exporter].flushes;
    bool is_in_doubt = port->suspicion.has_background_work || port->jumps.behind[0] != '\0';
    wg_time certain = is_in_doubt ? MIN(pause, now.own_time - series->latest.own_time) : pause;
    wg_time flush_interval = MAX(flushes->interval, flushes->longest_delay);
    wg_time earlier = series->longest_pause;
    if (certain > MAX(LONGEST_BACK_OFF, flush_interval + flush_interval / 10) &&
        earlier >= GROWN_BACK_OFF && certain > earlier + earlier / 5) {
        find(pace_of(ctx), SIM_BREACH_BACK_OFF_GROWS,
             wg_phrase("kept increasing its back-off: it paused for %s, and after %s for %s",
                       wg_span(earlier).text, wg_counted(series->attempts, "failed attempt").text,
                       wg_span(pause).text));
    }
}

/* --- following a series ----------------------------------------------------------------------- */

static void end_pause(struct wg_exporter_ctx *ctx, struct sim_retry_moment now) {
    struct sim_retry_pace *pace = pace_of(ctx);
    struct sim_retry_series *series = &pace->series;
    wg_time pause = pause_until(ctx, now);
    if (is_judged(ctx)) {
        check_back_off(ctx, now, pause);
    }
    wg_time passed = now.virtual_time - series->latest.virtual_time;
    if (series->is_restless || is_same_call(series->latest, now)) {
        series->added += passed - (ctx->is_catching_up ? 0 : pause);
    }
    series->longest_pause = MAX(series->longest_pause, pause);
    series->latest = now;
    pace->ended.has_pause = true;
}

static bool is_observed(const struct wg_exporter_ctx *ctx) {
    return ctx->port->options.hooks != nullptr && ctx->call != nullptr && !ctx->wait.is_cut_off &&
           ctx->port->options.exporters[ctx->exporter].path != nullptr && !is_from_recording(ctx);
}

void sim_pace_note_operation(struct wg_exporter_ctx *ctx) {
    if (pace_of(ctx)->series.attempts > 0 && is_observed(ctx)) {
        end_pause(ctx, moment_of(ctx));
    }
}

void sim_pace_note_failure(struct wg_exporter_ctx *ctx) {
    struct sim_retry_pace *pace = pace_of(ctx);
    if (!is_observed(ctx)) {
        return;
    }
    struct sim_retry_moment now = moment_of(ctx);
    if (pace->series.attempts == 0) {
        pace->series = (struct sim_retry_series){.began = now.virtual_time};
    } else if (is_judged(ctx)) {
        check_storm(ctx, now);
    }
    pace->series.latest = pace->series.latest_failure = now;
    pace->series.attempts++;
    pace->has_failed_in_call = true;
}

void sim_pace_note_catch_up(struct wg_exporter_ctx *ctx, bool is_restless) {
    pace_of(ctx)->series.is_restless = is_restless;
}

static void publish(struct wg_exporter_ctx *ctx, const struct recorded_pace *entry) {
    pace_of(ctx)->reported = entry->figures;
    if (entry->breach == SIM_BREACH_RETRY_STORM || entry->breach == SIM_BREACH_BACK_OFF_GROWS) {
        sim_plugin_breach(ctx, (enum sim_breach)entry->breach, 0, "%s", entry->finding);
    }
}

static void replay_pace(struct wg_exporter_ctx *ctx) {
    struct recorded_pace entry = {};
    if (sim_entry_to_prefix(sim_observe(sim_tape_of(ctx), SIM_TAPE_RETRY_PACE, nullptr, nullptr),
                            &entry,
                            offsetof(struct recorded_pace, finding) + sizeof entry.finding)) {
        publish(ctx, &entry);
    }
}

static void record_pace(struct wg_exporter_ctx *ctx, struct sim_retry_figures figures) {
    struct sim_retry_pace *pace = pace_of(ctx);
    if (pace->breach == 0 && memcmp(&figures, &pace->reported, sizeof figures) == 0) {
        return;
    }
    struct recorded_pace entry = {figures, pace->breach, ""};
    memcpy(entry.finding, pace->finding, sizeof entry.finding);
    sim_plugin_tape_put(sim_tape_of(ctx), SIM_TAPE_RETRY_PACE, &entry,
                        offsetof(struct recorded_pace, finding) + strlen(entry.finding));
    pace->breach = 0;
    pace->finding[0] = '\0';
    publish(ctx, &entry);
}

static void follow_series(struct wg_exporter_ctx *ctx) {
    struct sim_retry_pace *pace = pace_of(ctx);
    struct sim_retry_series *series = &pace->series;
    bool has_progress = ctx->acknowledged > MAX(ctx->flush_timer.acknowledged,
                                                ctx->call->last_position);
    bool has_nothing_to_retry = ctx == series->latest.instance && !pace->has_failed_in_call &&
                                ctx->call->kind == WG_PLUGIN_TIMER &&
                                ctx->acknowledged >= ctx->flush_timer.offered;
    if (ctx->call->kind == WG_PLUGIN_CONFIGURE) { /* a new instance has not paused */
        series->latest = moment_of(ctx);
    }
    pace->has_failed_in_call = false;
    struct sim_retry_figures figures = with_series(pace->ended, series);
    if (has_progress || has_nothing_to_retry) {
        pace->ended = figures;
        *series = (struct sim_retry_series){};
    }
    record_pace(ctx, figures);
}

void sim_pace_note_return(struct wg_exporter_ctx *ctx) {
    if (is_from_recording(ctx)) {
        replay_pace(ctx);
    } else if (pace_of(ctx)->series.attempts > 0) {
        follow_series(ctx);
    }
}
