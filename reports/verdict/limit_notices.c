/* See limit_notices.h. docs/reference/fidelity.md lists the figures that are unrealistic. */
#include "reports/verdict/limit_notices.h"

#include "reports/figures/cluster_changes.h"
#include "reports/figures/expiry.h"
#include "reports/figures/step_times.h"
#include "reports/figures/usage.h"
#include "reports/result_parts.h"
#include "reports/verdict/actions.h"
#include "reports/verdict/limits.h"
#include "reports/verdict/warnings.h"

#include <string.h>

#define SLOWEST_REAL_SCALING 50 /* times as long */
#define NEGLIGIBLE_NS INT64_C(10000000000)

/* The beginnings of the names of limits. */
static const char *const on_catching_up[] = {"catch up", "exporting recovery", NULL};
static const char *const on_export_speed[] = {"catch up", "exporting recovery", "backlog",
                                              "time until", NULL};
static const char *const on_space[] = {
    "disk ", "log peak", "log size at the peak", "broker log", "failed request", "rejected ", NULL};
static const char *const on_load[] = {
    "disk ",     "log ",     "broker log",      "failed request", "rejected ",      "timed out",
    "catch up",  "backlog",  "time until",      "sink ",          "open instances", "exporting ",
    "committed", "exported", "delivered again", "stored twice",   "duplicate",      NULL};
static const char *const on_cleanup[] = {"cleanup ", NULL};
static const char *const on_expiry[] = {"expired", NULL};
static const char *const on_snapshots[] = {"snapshot peak", NULL};
static const char *const on_steps[] = {"longest step", NULL};

/* A maximum that the run has met, of that exporter or of the cluster; or NULL. */
static const struct wg_limit *met_limit(const struct wg_run_result *run, const char *const *names,
                                        const char *exporter) {
    for (uint32_t i = 0; i < run->limit_count; i++) {
        const struct wg_limit *own = &run->limits[i];
        if (wg_limit_is_met_maximum(own) && wg_limit_is_one_of(own, names) &&
            (exporter == NULL || own->exporter == NULL || strcmp(own->exporter, exporter) == 0)) {
            return own;
        }
    }
    return NULL;
}

struct doubt {
    struct wg_gap_scope gap;
    struct wg_phrase brief;
    const char *detail; /* replaces `brief` in the row, or is NULL */
    const char *remedy;
};

/* `limit` may be NULL, and there is then no gap. */
static void add(struct wg_notices *notices, const struct wg_limit *limit, struct doubt doubt) {
    if (limit == NULL) {
        return;
    }
    struct wg_phrase text = wg_phrase("%s, so the limit on \"%s\" proves little; %s",
                                      doubt.detail != NULL ? doubt.detail : doubt.brief.text,
                                      limit->name, doubt.remedy);
    wg_notices_add(notices, (struct wg_notice){.kind = WG_NOTICE_WARNING,
                                               .topic = doubt.brief.text,
                                               .text = text.text,
                                               .brief = doubt.brief.text,
                                               .remedy = doubt.remedy,
                                               .is_gap = true,
                                               .gap = doubt.gap});
}

/* --- growing backlogs ------------------------------------------------------------------------- */

static const struct wg_limit *limit_on_backlog(const struct wg_run_result *run,
                                               const char *exporter) {
    const struct wg_limit *limit = met_limit(run, on_export_speed, exporter);
    return limit != NULL ? limit : met_limit(run, on_space, NULL);
}

/* Without a limit that it decides, a slow exporter is a result. */
static void add_slow_exporter(struct wg_notices *notices, const struct wg_run_result *run,
                              const struct wg_warning *warning) {
    const struct wg_limit *limit = limit_on_backlog(run, warning->subject);
    struct doubt doubt = {.gap = {.name = WG_GAP_GROWING_BACKLOG, .exporter = warning->subject},
                          .brief = wg_phrase("%s does not keep up", warning->subject),
                          .detail = warning->message,
                          .remedy = "speed up exporting, or add the lower load that follows"};
    add(notices, limit, doubt);
    if (limit == NULL) {
        wg_notices_add(notices, (struct wg_notice){.kind = WG_NOTICE_WARNING,
                                                   .topic = doubt.brief.text,
                                                   .text = warning->message,
                                                   .brief = doubt.brief.text});
    }
}

static bool is_meant_to_be_idle(const struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->action_count; i++) {
        if (run->actions[i].load != WG_LOAD_NOT_NEEDED && !run->actions[i].is_optional) {
            return false;
        }
    }
    return true;
}

/* Without new records, even an exporter that is slower than the load catches up. */
static void add_late_catch_up(struct wg_notices *notices, const struct wg_run_result *run,
                              const struct wg_backlog *backlog) {
    const struct wg_action *load = wg_action_find(run, WG_ACTION_WORKLOAD);
    int64_t load_end = load != NULL ? load->at_ns + load->for_ns : 0;
    int64_t alone_from = backlog->recovery_ns > load_end ? backlog->recovery_ns : load_end;
    if (load != NULL && backlog->until_ns > alone_from + NEGLIGIBLE_NS &&
        !is_meant_to_be_idle(run) && wg_notices_count(notices, WG_NOTICE_MISSING_LOAD) == 0 &&
        wg_warning_find(&run->warnings, WG_WARNING_SLOW_EXPORTER, backlog->exporter) == NULL) {
        add(notices, met_limit(run, on_catching_up, backlog->exporter),
            (struct doubt){
                .gap = {.name = WG_GAP_GROWING_BACKLOG, .exporter = backlog->exporter},
                .brief = wg_phrase("%s caught up only after the load ended", backlog->exporter),
                .remedy = "remove `workload.until`"});
    }
}

/* --- figures that could not move -------------------------------------------------------------- */

static bool has_any_expired(const struct wg_report *part, const char *exporter) {
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; run->usage != NULL && i < run->usage->sink_count; i++) {
            const struct wg_growth *sink = &run->usage->sinks[i];
            if (sink->expiry.documents > 0 && strcmp(sink->exporter, exporter) == 0) {
                return true;
            }
        }
    }
    return false;
}

static void add_sink(struct wg_notices *notices, const struct wg_report *part,
                     const struct wg_run_result *run, const struct wg_growth *sink) {
    if (wg_growth_falls_behind(sink)) {
        add(notices, met_limit(run, on_cleanup, sink->exporter),
            (struct doubt){.gap = {.name = WG_GAP_GROWING_BACKLOG, .exporter = sink->exporter},
                           .brief = wg_phrase("%s of %s is slower than the load",
                                              wg_task_name(sink), sink->exporter),
                           .remedy = "let it remove more at a time, or lower the load"});
    }
    const struct wg_limit *limit = met_limit(run, on_expiry, sink->exporter);
    if (limit != NULL && sink->retention != WG_STEADY_UNBOUNDED &&
        (sink->expiry.minimum_age_ms > 0 || sink->kept_ms > 0) &&
        !has_any_expired(part, sink->exporter)) {
        add(notices, limit,
            (struct doubt){.gap = {.name = WG_GAP_IDLE_LIMIT, .exporter = sink->exporter},
                           .brief = wg_phrase("nothing of %s was old enough to expire",
                                              sink->exporter),
                           .remedy = "set a `duration` that is longer than the retention"});
    }
}

static bool has_any_snapshot(const struct wg_report *part) {
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        const struct wg_limit *limit = met_limit(run, on_snapshots, NULL);
        if (limit != NULL && limit->value.value > 0) {
            return true;
        }
    }
    return false;
}

/* --- unrealistic figures ---------------------------------------------------------------------- */

static void add_fast_step(struct wg_notices *notices, const struct wg_limit *limit, uint32_t step,
                          const char *reason) {
    struct wg_phrase brief = wg_phrase("step %u is unrealistically fast", step);
    struct wg_phrase detail = wg_phrase("%s (%s)", brief.text, reason);
    add(notices, limit,
        (struct doubt){.gap = {.name = WG_GAP_UNREALISTIC_FIGURE, .step = step},
                       .brief = brief,
                       .detail = detail.text,
                       .remedy = "remove that limit, and time the step in a real cluster"});
}

static void add_fast_steps(struct wg_notices *notices, const struct wg_run_result *run,
                           const struct wg_limit *limit) {
    for (uint32_t i = 0; i < run->cluster_change_count; i++) {
        const struct wg_change_cost *change = &run->cluster_changes[i];
        if (change->moves_replicas &&
            change->of[WG_COST_DURATION] > limit->max / SLOWEST_REAL_SCALING) {
            add_fast_step(notices, limit, change->step, "real scaling takes 2 to 50 times as long");
        }
    }
    for (uint32_t i = 0; i < run->step_time_count; i++) {
        if (run->step_times[i].restarts_brokers) {
            add_fast_step(notices, limit, run->step_times[i].step, "brokers start in no time");
        }
    }
}

static void add_fast_exporter(struct wg_notices *notices, const struct wg_run_result *run,
                              const char *exporter) {
    add(notices, limit_on_backlog(run, exporter),
        (struct doubt){.gap = {.name = WG_GAP_UNREALISTIC_FIGURE, .exporter = exporter},
                       .brief = wg_phrase("%s exports unrealistically fast", exporter),
                       .remedy = "set `cluster.exportRate` to a measured rate"});
}

/* --- instances that never end ----------------------------------------------------------------- */

/* A real broker runs the loop until somebody cancels it, and writes records all that time. */
static void add_endless_loop(struct wg_notices *notices, const struct wg_run_result *run,
                             const struct wg_warning *warning) {
    const struct wg_limit *limit = met_limit(run, on_load, NULL);
    struct doubt doubt = {.gap = {.name = WG_GAP_UNREALISTIC_FIGURE},
                          .brief = wg_phrase("an instance did not end"),
                          .detail = warning->message,
                          .remedy = "set the variables that end the loop in `answers`"};
    add(notices, limit, doubt);
    if (limit == NULL) {
        struct wg_phrase text = wg_phrase("%s; a real broker would continue", warning->message);
        wg_notices_add(notices, (struct wg_notice){.kind = WG_NOTICE_WARNING,
                                                   .topic = doubt.brief.text,
                                                   .text = text.text,
                                                   .brief = doubt.brief.text});
    }
}

/* --- the whole -------------------------------------------------------------------------------- */

static void add_of_run(struct wg_notices *notices, const struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->warnings.count; i++) {
        const struct wg_warning *own = &run->warnings.all[i];
        if (strcmp(own->kind, WG_WARNING_SLOW_EXPORTER) == 0) {
            add_slow_exporter(notices, run, own);
        } else if (strcmp(own->kind, WG_WARNING_FAST_EXPORTER) == 0) {
            add_fast_exporter(notices, run, own->subject);
        } else if (strcmp(own->kind, WG_WARNING_ENDLESS_LOOP) == 0) {
            add_endless_loop(notices, run, own);
        }
    }
    for (uint32_t i = 0; run->usage != NULL && i < run->usage->backlog_count; i++) {
        add_late_catch_up(notices, run, &run->usage->backlogs[i]);
    }
    const struct wg_limit *limit = met_limit(run, on_steps, NULL);
    if (limit != NULL) {
        add_fast_steps(notices, run, limit);
    }
}

void wg_notices_add_doubtful_limits(struct wg_notices *notices, const struct wg_report *part) {
    const struct wg_run_result *passed = NULL;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        add_of_run(notices, run);
        passed = passed == NULL && run->verdict == WG_PASSED ? run : passed;
    }
    if (passed == NULL || passed->usage == NULL) {
        return;
    }
    for (uint32_t i = 0; i < passed->usage->sink_count; i++) {
        add_sink(notices, part, passed, &passed->usage->sinks[i]);
    }
    if (!has_any_snapshot(part)) {
        add(notices, met_limit(passed, on_snapshots, NULL),
            (struct doubt){.gap = {.name = WG_GAP_IDLE_LIMIT},
                           .brief = wg_phrase("no snapshot was taken"),
                           .remedy = "set a `duration` that is longer than `snapshotPeriod`"});
    }
}
