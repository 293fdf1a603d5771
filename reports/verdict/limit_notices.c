/* See limit_notices.h. */
#include "reports/verdict/limit_notices.h"

#include "reports/figures/expiry.h"
#include "reports/figures/usage.h"
#include "reports/result_parts.h"
#include "reports/scenario_line.h"
#include "reports/verdict/actions.h"
#include "reports/verdict/doubts.h"
#include "reports/verdict/unrealistic.h"
#include "reports/verdict/warnings.h"

#include <string.h>

#define NEGLIGIBLE_NS INT64_C(10000000000)

/* The beginnings of the names of limits. */
static const char *const on_catching_up[] = {"catch up", "exporting recovery", NULL};
static const char *const on_cleanup[] = {"cleanup ", NULL};
static const char *const on_expiry[] = {"expired", NULL};
static const char *const on_snapshots[] = {"snapshot peak", NULL};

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

static const char *brief_of(const struct wg_limit_doubt *doubt) {
    return doubt->brief.text[0] != '\0' ? doubt->brief.text : wg_doubt_row(doubt->doubt)->brief;
}

static void add_gap(struct wg_notices *notices, const struct wg_limit_doubt *doubt,
                    const char *text) {
    const char *remedy =
        doubt->remedy.text[0] != '\0' ? doubt->remedy.text : wg_doubt_row(doubt->doubt)->remedy;
    struct wg_phrase row = wg_phrase("%s; %s", text, remedy);
    wg_notices_add(notices, (struct wg_notice){.doubt = doubt->doubt,
                                               .topic = brief_of(doubt),
                                               .text = row.text,
                                               .brief = brief_of(doubt),
                                               .remedy = remedy,
                                               .gap = doubt->gap});
}

static void add_doubt(void *notices, const struct wg_limit *limit,
                      const struct wg_limit_doubt *doubt) {
    struct wg_phrase text =
        wg_phrase("%s, so the limit on \"%s\" proves little",
                  doubt->detail != NULL ? doubt->detail : brief_of(doubt), limit->name);
    add_gap(notices, doubt, text.text);
}

/* `limit` may be NULL, and there is then no gap. */
static void add(struct wg_notices *notices, const struct wg_limit *limit,
                struct wg_limit_doubt doubt) {
    if (limit != NULL) {
        add_doubt(notices, limit, &doubt);
    }
}

/* --- growing backlogs ------------------------------------------------------------------------- */

static const struct wg_limit *limit_on_backlog(const struct wg_run_result *run,
                                               const char *exporter) {
    const struct wg_limit *limit = met_limit(run, wg_limits_on_export_speed, exporter);
    return limit != NULL ? limit : met_limit(run, wg_limits_on_space, NULL);
}

static void add_slow_exporter(struct wg_notices *notices, const struct wg_run_result *run,
                              const struct wg_warning *warning) {
    const struct wg_limit *limit = limit_on_backlog(run, warning->subject);
    struct wg_limit_doubt doubt = {
        .doubt = DOUBT_LIMIT_ON_SLOW_EXPORTER,
        .gap.exporter = warning->subject,
        .brief = wg_phrase("%s does not keep up", warning->subject),
        .detail = warning->message};
    add(notices, limit, doubt);
    if (limit == NULL) {
        wg_notices_add(notices, (struct wg_notice){.doubt = DOUBT_SLOW_EXPORTER,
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
        wg_warning_find(&run->warnings, DOUBT_SLOW_EXPORTER, backlog->exporter) == NULL) {
        add(notices, met_limit(run, on_catching_up, backlog->exporter),
            (struct wg_limit_doubt){
                .doubt = DOUBT_LATE_CATCH_UP,
                .gap.exporter = backlog->exporter,
                .brief = wg_phrase("%s caught up only after the load ended", backlog->exporter)});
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
            (struct wg_limit_doubt){
                .doubt = DOUBT_LIMIT_ON_SLOW_TASK,
                .gap.exporter = sink->exporter,
                .brief = wg_phrase("%s of %s is slower than the load",
                                   wg_task_name(sink), sink->exporter)});
    }
    const struct wg_limit *limit = met_limit(run, on_expiry, sink->exporter);
    if (limit != NULL && sink->retention != WG_STEADY_UNBOUNDED &&
        (sink->expiry.minimum_age_ms > 0 || sink->kept_ms > 0) &&
        !has_any_expired(part, sink->exporter)) {
        add(notices, limit,
            (struct wg_limit_doubt){
                .doubt = DOUBT_NOTHING_EXPIRED,
                .gap.exporter = sink->exporter,
                .brief = wg_phrase("nothing of %s was old enough to expire", sink->exporter)});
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

/* --- limits without a value ------------------------------------------------------------------- */

/* One that does not apply names no exporter if it is about all of them. */
static bool applies_in_any_run(const struct wg_report *part, const struct wg_limit *limit) {
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; i < run->limit_count; i++) {
            struct wg_limit own = run->limits[i];
            own.exporter = limit->exporter == NULL ? NULL : own.exporter;
            if (wg_limit_applies(&own) && wg_limit_is_same(&own, limit)) {
                return true;
            }
        }
    }
    return false;
}

static void add_without_value(struct wg_notices *notices, enum wg_doubt why,
                              const struct wg_limit *limit, const char *predicate) {
    struct wg_limit_doubt doubt = {.doubt = why,
                                   .gap.exporter = limit->exporter,
                                   .brief = wg_phrase("the limit on \"%s\"", limit->name)};
    if (limit->exporter != NULL) {
        wg_phrase_add(&doubt.brief, " of %s", limit->exporter);
    }
    wg_phrase_add(&doubt.brief, " %s", predicate);
    struct wg_phrase text =
        wg_phrase("%s (%s): %s", doubt.brief.text, wg_line_phrase(limit->line).text,
                  limit->detail != NULL ? limit->detail : "it has no value");
    add_gap(notices, &doubt, text.text);
}

/* --- the whole -------------------------------------------------------------------------------- */

static void add_endless_loop(struct wg_notices *notices, const struct wg_warning *warning) {
    const char *topic = wg_doubt_row(DOUBT_LIMIT_ON_ENDLESS_LOOP)->brief;
    if (wg_notices_find(notices, WG_NOTICE_WARNING, topic) == NULL) {
        struct wg_phrase text = wg_phrase("%s; a real broker would continue", warning->message);
        wg_notices_add(notices, (struct wg_notice){.doubt = DOUBT_ENDLESS_LOOP,
                                                   .topic = topic,
                                                   .text = text.text,
                                                   .brief = topic});
    }
}

static void add_of_limits(struct wg_notices *notices, const struct wg_run_result *run) {
    for (const struct wg_limit *own = run->limits; own < run->limits + run->limit_count; own++) {
        wg_each_unrealistic_cause(run, own, add_doubt, notices);
        if (run->verdict == WG_PASSED && !wg_limit_held(own) &&
            wg_limit_state(run, own) == WG_LIMIT_NOT_SHOWN) {
            add_without_value(notices, DOUBT_LIMIT_NOT_SHOWN, own, "could not be checked");
        }
    }
}

static void add_of_run(struct wg_notices *notices, const struct wg_run_result *run) {
    add_of_limits(notices, run);
    for (uint32_t i = 0; i < run->warnings.count; i++) {
        const struct wg_warning *own = &run->warnings.all[i];
        if (wg_warning_kind(own) == DOUBT_SLOW_EXPORTER) {
            add_slow_exporter(notices, run, own);
        } else if (wg_warning_kind(own) == DOUBT_ENDLESS_LOOP) {
            add_endless_loop(notices, own);
        }
    }
    for (uint32_t i = 0; run->usage != NULL && i < run->usage->backlog_count; i++) {
        add_late_catch_up(notices, run, &run->usage->backlogs[i]);
    }
}

void wg_notices_add_doubtful_limits(struct wg_notices *notices, const struct wg_report *part) {
    const struct wg_run_result *passed = NULL;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        add_of_run(notices, run);
        passed = passed == NULL && run->verdict == WG_PASSED ? run : passed;
    }
    for (uint32_t i = 0; passed != NULL && i < wg_run_read(passed)->limit_count; i++) {
        if (!applies_in_any_run(part, &passed->limits[i])) {
            add_without_value(notices, DOUBT_LIMIT_NEVER_APPLIED, &passed->limits[i],
                              "applied to no run");
        }
    }
    if (passed == NULL || passed->usage == NULL) {
        return;
    }
    for (uint32_t i = 0; i < passed->usage->sink_count; i++) {
        add_sink(notices, part, passed, &passed->usage->sinks[i]);
    }
    if (!has_any_snapshot(part)) {
        add(notices, met_limit(passed, on_snapshots, NULL),
            (struct wg_limit_doubt){.doubt = DOUBT_NO_SNAPSHOT});
    }
}
