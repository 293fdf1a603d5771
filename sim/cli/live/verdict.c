/* The verdict that a session's client gets, from the same notices as the command's exit code.
 *
 * It is a JSON object with `verdict`, the figures and `notices`. On a connected socket, a line for
 * each notice follows, because that client cannot read JSON: its topic if it is deferred, a tab,
 * and its text. If idle faults are deferred, each fault then has a line without a tab: `+` if it
 * acted or `-` if not, its kind, and a space. */
#include "reports/verdict/verdict.h"

#include "reports/verdict/actions.h"
#include "reports/verdict/run_notices.h"
#include "sim/cli/live/live.h"
#include "sim/run/cluster/cluster.h"
#include "sim/sweep/native_failure.h"

#include <jansson.h>
#include <stdlib.h>

struct wg_phrase live_settings_to_word(struct live_settings settings) {
    struct wg_requirements required = settings.requirements;
    return wg_phrase("%lld,%d,%d,%u,%u", (long long)settings.step, required.is_complete,
                     required.has_no_warning, settings.allowed_kinds, settings.deferred_kinds);
}

struct live_settings live_settings_from_word(const char *word) {
    int64_t numbers[5] = {0};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        numbers[i] = strtoll(word, NULL, 10);
        word += strcspn(word, ",");
        word += *word == ',';
    }
    return (struct live_settings){
        numbers[0], {numbers[1] != 0, numbers[2] != 0}, (uint32_t)numbers[3], (uint32_t)numbers[4]};
}

/* The command fails such a run when it gets the result. */
static bool has_unnoticed_crash(const struct live *live) {
    struct cli_job job = {.scenario = live->options.scenario,
                          .seed = live->driver.cluster->run->seed};
    struct cli_worker_process worker = {0};
    struct wg_evidence *report = cli_native_report(&job, &worker, live->options.run_dir, NULL);
    bool has = live->result->violation_count == 0 && cli_native_report_is_unnoticed_crash(report);
    cli_native_explain(&job, report);
    return has;
}

static const char *verdict_of(const struct live *live, struct wg_report report) {
    struct live_settings settings = live->options.settings;
    report.waived_kinds = settings.allowed_kinds | settings.deferred_kinds;
    struct wg_notices notices = wg_notices_of_report(&report);
    enum wg_overview_verdict verdict =
        wg_verdict_of(&notices, wg_unmet_of(&notices, settings.requirements));
    wg_notices_done(&notices);
    if (verdict == WG_OVERVIEW_ERROR) {
        return "error";
    }
    if (verdict == WG_OVERVIEW_FAILED || has_unnoticed_crash(live)) {
        return "failed";
    }
    return verdict == WG_OVERVIEW_INCOMPLETE ? "incomplete" : "passed";
}

static void put_field(struct text *out, const char *text) {
    for (; *text != '\0'; text++) {
        text_put(out, (text_view){*text == '\n' || *text == '\t' ? " " : text, 1});
    }
}

static void put_line(const struct live *live, const struct wg_notices *notices,
                     const struct wg_notice *notice, struct text *out) {
    struct live_settings settings = live->options.settings;
    uint32_t gap = wg_notice_is_gap(notice) ? UINT32_C(1) << notice->kind : 0;
    bool is_deferred = (gap & settings.deferred_kinds) != 0;
    bool is_required = (gap & ~settings.allowed_kinds) != 0;
    char *sentence = wg_notice_sentence(notices, notice);
    if (sentence[0] != '\0') {
        text_add(out, "\n");
        put_field(out, !is_deferred ? "" : notice->topic[0] != '\0' ? notice->topic : sentence);
        text_format(out, "\t%s: ", wg_notice_kind_key(notice->kind));
        put_field(out, sentence);
    }
    if (sentence[0] != '\0' && is_required) {
        text_format(out, ". If that is intended, start the run with \"--allow %s\"",
                    wg_notice_kind_key(notice->kind));
    }
    free(sentence);
}

static void put_faults(const struct wg_run_result *run, struct text *out) {
    for (uint32_t i = 0; i < run->action_count; i++) {
        const struct wg_action *action = &run->actions[i];
        if (action->kind == WG_ACTION_FAULT && (action->acted || !action->is_optional)) {
            text_format(out, "\n%c%s ", action->acted ? '+' : '-', action->name);
        }
    }
}

void live_write_verdict(const struct live *live, struct text *out) {
    struct wg_run_result run = *live->result; /* with what the command adds later */
    run.scenario = live->options.scenario->name;
    run.scenario_path = live->options.scenario->path;
    run.seed = live->driver.cluster->run->seed;
    struct wg_report report = {.runs = &run, .run_count = 1};
    struct wg_notices notices = wg_notices_of_report(&report);
    json_t *list = wg_notices_json(&notices);
    char *listed = sim_must(json_dumps(list, JSON_COMPACT));
    text_format(out, "{\"verdict\":\"%s\"", verdict_of(live, report));
    live_write_figures(live, out);
    text_format(out, ",\"notices\":%s}", listed);
    for (uint32_t i = 0; live->channel.door == NULL && i < notices.count; i++) {
        put_line(live, &notices, &notices.all[i], out);
    }
    if (live->channel.door == NULL &&
        (live->options.settings.deferred_kinds & UINT32_C(1) << WG_NOTICE_IDLE_FAULT) != 0) {
        put_faults(&run, out);
    }
    free(listed);
    json_decref(list);
    wg_notices_done(&notices);
}
