/* Chooses the details of each format, and adds those about failures and about a replayed run. */
#include "reports/overview/details.h"

#include "reports/figures/figures.h"
#include "reports/findings/advice.h"
#include "reports/findings/failure.h"
#include "reports/findings/failure_sentence.h"
#include "reports/logs.h"
#include "reports/overview/overview_parts.h"
#include "reports/text.h"
#include "reports/verdict/not_checked.h"
#include "reports/verdict/sinks.h"
#include "reports/verdict/steps.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static constexpr uint32_t SCENARIOS_IN_TERMINAL = 10;
static constexpr uint32_t SCENARIOS_IN_FILE = 500;
static constexpr uint32_t LOGS_IN_TERMINAL = 3;
static constexpr uint32_t LINES_IN_FILE = 10; /* of a run's violations, and of its log */
static constexpr int ANSWER_BYTES = 199;

/* --- failures --------------------------------------------------------------------------------- */

static void add_violation(struct wg_overview *overview, const char *label,
                          const struct wg_result_violation *violation) {
    struct wg_phrase place;
    wg_format_time(violation->at_ns, place.text, sizeof place.text);
    if (violation->partition != 0) {
        wg_phrase_add(&place, ", partition %u", violation->partition);
    }
    if (violation->exporter != nullptr) {
        wg_phrase_add(&place, ", exporter %s", violation->exporter);
    }
    wg_overview_add_detail(overview, "%s%s (blame: %s) at %s: %s",
                           violation->expected               ? "expected: "
                           : violation->tolerated != nullptr ? "tolerated: "
                                                             : label,
                           violation->invariant, violation->blame, place.text,
                           violation->message == nullptr ? "" : violation->message);
}

/* The rows tell the stories of the first failures only, each for its worst seed. Among several
 * failures, their advice may be that for another. */
static void add_untold(struct wg_overview *overview, const struct wg_report *report,
                       const struct wg_run_result *run, bool is_only_failure) {
    const struct wg_result_violation *cause = wg_failure_cause(run);
    const char *advice = cause != nullptr ? wg_finding_advice(run, cause) : "";
    if (cause != nullptr) {
        struct wg_phrase sentence = wg_failure_sentence(run, cause);
        sentence.text[strlen(sentence.text) - 1] = '\0'; /* the full stop */
        wg_overview_add_if_new(overview, "finding", sentence.text);
    }
    if (is_only_failure) {
        wg_overview_add_if_new(overview, "advice", advice);
    } else if (advice[0] != '\0') {
        wg_overview_add_detail(overview, "advice: %s", advice);
    }
    char *command = run->verdict != WG_PASSED ? wg_repeat_command(report, run) : nullptr;
    wg_overview_add_if_new(overview, "repeat", command);
    free(command);
}

static void add_group(struct wg_overview *overview, const struct wg_report *report,
                      const struct wg_failure_group *group, bool is_only) {
    const struct wg_run_result *run = group->example;
    wg_overview_set_section(overview, "%s %s, %s", run->verdict == WG_ERROR ? "ERROR" : "FAILED",
                            run->scenario, wg_group_seeds(group).text);
    if (run->error != nullptr) {
        wg_overview_add_detail(overview, "%s", run->error);
    }
    for (uint32_t i = 0; i < group->shown_count; i++) {
        const struct wg_group_violation *shown = &group->shown[i];
        struct wg_phrase label = shown->run == run
                                     ? wg_phrase("%s", i == 0 ? "" : "also: ")
                                     : wg_phrase("also, with seed %" PRIu64 ": ", shown->run->seed);
        add_violation(overview, label.text, shown->violation);
    }
    if (group->not_shown > 0) {
        wg_overview_add_detail(overview, "and %s",
                               wg_counted(group->not_shown, "more violation").text);
    }
    wg_add_hits_and_logs(overview, run, LOGS_IN_TERMINAL);
    if (group->retries > 0) {
        wg_overview_add_detail(overview, "%s", wg_retries_phrase(group).text);
    }
    if (run->shrunk && report->run_dir != nullptr) {
        wg_overview_add_detail(overview, "smaller scenario: %s/runs/%s/%" PRIu64 "/" WG_SHRUNK_FILE,
                               report->run_dir, run->scenario, run->seed);
    }
    if (run->shrunk_without_faults) {
        wg_overview_add_detail(overview, WG_NO_FAULT_NEEDED);
    }
    add_untold(overview, report, run, is_only);
}

void wg_add_details_of_failed_run(struct wg_overview *overview, const struct wg_run_result *run) {
    uint32_t count = 0;
    wg_overview_set_section(overview, "Violations and logs");
    for (uint32_t i = 0; i < run->violation_count; i++) {
        if (wg_violation_counts(&run->violations[i]) && count++ < LINES_IN_FILE) {
            add_violation(overview, "", &run->violations[i]);
        }
    }
    if (count > LINES_IN_FILE) {
        wg_overview_add_detail(overview, "and %u more", count - LINES_IN_FILE);
    }
    wg_add_hits_and_logs(overview, run, LINES_IN_FILE);
}

/* --- sweeps ----------------------------------------------------------------------------------- */

static void add_figures_and_limits(struct wg_overview *overview, const struct wg_report *report,
                                   uint32_t most_scenarios) {
    wg_add_figure_details(overview, report, most_scenarios);
    wg_add_step_details(overview, report->runs, report->run_count);
    wg_add_unseen_sink_details(overview, report);
    wg_add_limit_details(overview, report);
}

void wg_add_details_for_terminal(struct wg_overview *overview, const struct wg_report *report) {
    add_figures_and_limits(overview, report, SCENARIOS_IN_TERMINAL);
    struct wg_failure_groups groups = wg_failure_groups_of(report->runs, report->run_count);
    for (uint32_t i = 0; i < groups.count; i++) {
        add_group(overview, report, &groups.all[i], groups.count == 1);
    }
    wg_failure_groups_done(&groups);
    wg_overview_set_section(overview, "Output");
    wg_overview_add_if_new(overview, "run directory", report->run_dir);
}

void wg_add_details_for_file(struct wg_overview *overview, const struct wg_report *report) {
    struct wg_report all = *report;
    all.lists_limits = true;
    all.shows_excused = nullptr;
    add_figures_and_limits(overview, &all, SCENARIOS_IN_FILE);
}

void wg_add_sink_model(struct wg_overview *overview, const char *model) {
    wg_overview_set_section(overview, "The model of the sink");
    for (text_view rest = model != nullptr ? text_of(model) : TEXT_NONE; rest.len > 0;) {
        text_view line = text_cut(&rest, '\n');
        wg_overview_add_detail(overview, "%.*s", TEXT_ARG(line));
    }
}

/* --- a replay --------------------------------------------------------------------------------- */

static void add_answer(struct wg_overview *overview, const struct wg_result_answer *answer) {
    const char *name = strcmp(answer->action, "request") == 0 ? answer->request : answer->action;
    const char *body = answer->body == nullptr ? "" : answer->body;
    struct wg_phrase response =
        answer->status == 0
            ? wg_phrase("no response")
            : wg_phrase("%u%s%.*s%s", answer->status, body[0] == '\0' ? "" : " ", ANSWER_BYTES,
                        body, answer->body_bytes > ANSWER_BYTES ? "..." : "");
    char at[32];
    wg_format_time(answer->at_ns, at, sizeof at);
    wg_overview_add_detail(overview, "step %u, %s at %s: %s", answer->step, name, at,
                           response.text);
}

static void add_counters(struct wg_overview *overview, const struct wg_run_result *run,
                         const struct wg_reached *reached) {
    wg_overview_set_section(overview, "Counters");
    for (uint32_t i = 0; i < run->counter_count; i++) {
        wg_overview_add_detail(overview, "%s: %" PRIu64, run->counters[i].name,
                               run->counters[i].value);
    }
    for (uint32_t i = 0; reached != nullptr && i < reached->counts[WG_REACHED_SITUATIONS]; i++) {
        const struct wg_reached_row *row = &reached->rows[WG_REACHED_SITUATIONS][i];
        if (row->count > 0) {
            wg_overview_add_detail(overview, "situation.%s: %" PRIu64, row->name, row->count);
        }
    }
}

static void add_identity(struct wg_overview *overview, const struct wg_run_result *run) {
    char time[32];
    wg_format_time(run->sim_ns, time, sizeof time);
    wg_overview_set_section(overview, "%s, seed %" PRIu64 ": %s", run->scenario, run->seed,
                            wg_verdict_name(run->verdict));
    wg_overview_add_detail(overview,
                           "hash %016" PRIx64 ", claims %016" PRIx64
                           ", %s of virtual time, %" PRIu64 " events",
                           run->hash, run->claim_hash, time, run->events);
    if (wg_run_has_counts(run)) {
        wg_overview_add_detail(overview,
                               "records: %" PRIu64 " committed, %" PRIu64 " exported, %" PRIu64
                               " duplicates",
                               run->committed, run->exported, run->duplicates);
    }
    if (run->error != nullptr) {
        wg_overview_add_detail(overview, "error: %s", run->error);
    }
    if (run->stopped != nullptr) {
        wg_overview_add_detail(overview, "stopped %s", run->stopped);
    }
}

void wg_add_details_of_replay(struct wg_overview *overview, const struct wg_report *report) {
    const struct wg_run_result *run = report->runs;
    add_identity(overview, run);
    wg_add_figure_details_of_run(overview, run);
    wg_add_step_details(overview, run, 1);
    for (uint32_t i = 0; i < run->answer_count; i++) {
        add_answer(overview, &run->answers[i]);
    }
    wg_add_not_checked_details(overview, run, 1);
    wg_add_excused_details(overview, run, 1, UINT32_MAX, nullptr);
    add_counters(overview, run, report->reached);
    wg_overview_set_section(overview, "Violations and logs");
    wg_add_hits_and_logs(overview, run, run->log_count);
    for (uint32_t i = 0; i < run->violation_count; i++) {
        add_violation(overview, "", &run->violations[i]);
    }
    add_untold(overview, report, run, true);
}
