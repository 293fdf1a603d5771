/* Writes the reports of a sweep and works out its exit code. */
#include "sim/sweep/sweep_report.h"

#include "reports/findings/finding.h"
#include "reports/findings/replay_line.h"
#include "reports/overview/overview_runs.h"
#include "reports/verdict/run_notices.h"
#include "reports/verdict/run_verdict.h"
#include "reports/verdict/sometimes.h"
#include "sim/base/memory.h"
#include "sim/base/verbose.h"
#include "sim/judges/invariants.h"
#include "sim/os/input_files.h"
#include "sim/run/run.h"
#include "sim/sweep/causes.h"
#include "sim/sweep/provenance.h"
#include "sim/sweep/report_page.h"
#include "sim/sweep/reporters.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_dir_guard.h"

#include <jansson.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#define UNWRITTEN "the results could not be written"

/* Naming the same report twice loses nothing. */
static bool has_own_file(const struct cli_run_arguments *arguments,
                         const struct cli_reporter *reporter) {
    for (uint32_t i = 0; i < arguments->reporter_count; i++) {
        const struct cli_reporter *other = &arguments->reporters[i];
        if (other->kind != reporter->kind &&
            !sim_outputs_are_distinct(reporter->path, other->path)) {
            return false;
        }
    }
    return true;
}

bool cli_can_report(const struct cli_run_arguments *arguments) {
    for (uint32_t i = 0; i < arguments->reporter_count; i++) {
        const struct cli_reporter *reporter = &arguments->reporters[i];
        if (arguments->out != NULL && reporter->path != NULL &&
            !cli_run_dir_allows_report(arguments->out, reporter->path,
                                       reporter->kind == CLI_JSON_FILE)) {
            return false;
        }
        if (!has_own_file(arguments, reporter) || !cli_can_write_reporter(reporter)) {
            return false;
        }
    }
    return true;
}

/* JUnit comes last, so that it can tell of another report that was not written. */
static void publish(const struct cli_run_arguments *arguments, struct wg_report *report) {
    for (uint32_t i = 0; i < 2 * arguments->reporter_count; i++) {
        const struct cli_reporter *reporter = &arguments->reporters[i % arguments->reporter_count];
        if ((reporter->kind == CLI_JUNIT) == (i >= arguments->reporter_count) &&
            !cli_write_reporter(reporter, report) && report->trouble == NULL) {
            report->trouble = "a report could not be written";
        }
    }
    if (arguments->format == CLI_JSON) {
        wg_report_json(report, true, stdout);
    } else if (arguments->format == CLI_NDJSON) {
        wg_report_ndjson(report, stdout);
    } else {
        wg_report_human(report, stdout);
    }
}

/* Whether a violation of it can be anyone's fault but the simulated engine's. */
static bool concerns_users(const char *invariant) {
    struct sim_invariant found;
    return !sim_invariant_find(invariant, &found) || strcmp(found.blame, "engine") != 0;
}

/* Only what is written outside of the run directory names it in replay commands. They are
 * swapped in place, because a copy of the runs would double their memory. */
static void write_reports(const struct cli_run_arguments *arguments, struct wg_report *report) {
    bool kept = cli_run_dir_write(report->run_dir, report) && cli_causes_write(report) &&
                cli_page_of_sweep(report);
    struct wg_run_result *runs = (struct wg_run_result *)(uintptr_t)report->runs;
    char **stored = (char **)sim_must_alloc(report->run_count * sizeof *stored);
    for (uint32_t i = 0; i < report->run_count; i++) {
        stored[i] = runs[i].replay;
        runs[i].replay = wg_replay_line_in(&runs[i], report->run_dir);
    }
    struct wg_report located = *report;
    located.trouble = kept ? report->trouble : UNWRITTEN;
    located.shows_reached =
        arguments->coverage || arguments->list_unreached || arguments->require_reached;
    located.list_unreached = arguments->list_unreached;
    located.lists_limits = arguments->list_limits;
    located.shows_excused = arguments->coverage || arguments->list_limits ? NULL : concerns_users;
    publish(arguments, &located);
    report->trouble = located.trouble;
    for (uint32_t i = 0; i < report->run_count; i++) {
        free(runs[i].replay);
        runs[i].replay = stored[i];
    }
    free((void *)stored);
}

/* For --require-reached: names them all, the report may not. */
static void name_unreached(const struct wg_reached *reached) {
    for (uint32_t kind = 0; kind < WG_REACHED_KINDS; kind++) {
        for (uint32_t i = 0; i < reached->counts[kind]; i++) {
            if (reached->rows[kind][i].count == 0) {
                fprintf(stderr, "waggle: never reached (%s): %s\n", wg_reached_kind_label(kind),
                        reached->rows[kind][i].name);
            }
        }
    }
}

static void tell_skipped(const struct cli_run_arguments *arguments, const struct cli_sweep *sweep,
                         const struct wg_report *report) {
    struct wg_report_totals totals = wg_report_count(report);
    uint32_t completed = totals.passed + totals.failed + totals.errors;
    if (totals.skipped == 0) {
        return;
    }
    if (arguments->format != CLI_HUMAN || sim_is_verbose()) { /* otherwise the summary says it */
        fprintf(stderr, "waggle: the sweep is not complete: %u of %u runs were skipped%s%s\n",
                totals.skipped, totals.skipped + completed,
                sweep->stopped_by == NULL ? "" : " because of ",
                sweep->stopped_by == NULL ? "" : sweep->stopped_by);
    }
    if (completed == 0) {
        fputs("waggle: no run was completed, so nothing was tested\n", stderr);
    }
}

static struct wg_unmet unmet_of(const struct cli_run_arguments *arguments,
                                const struct cli_sweep *sweep, const struct wg_report *report) {
    struct wg_notices notices = wg_notices_of_report(report);
    struct wg_unmet unmet =
        wg_unmet_of(&notices, (struct wg_requirements){arguments->require_complete,
                                                       arguments->fail_on_warning});
    bool is_whole = arguments->shards <= 1 && arguments->seed_source != CLI_SEED_LITERAL;
    for (uint32_t i = 0; is_whole && i < notices.count; i++) {
        unmet.never_met += wg_notice_is_never_met(&notices.all[i]);
    }
    wg_notices_done(&notices);
    for (uint32_t kind = 0; arguments->require_reached && kind < WG_REACHED_KINDS; kind++) {
        unmet.unreached_items += wg_reached_zeros(&sweep->reached, kind);
    }
    return unmet;
}

/* The summary says it to people. Those who read JSON get a line on standard error. */
static void tell_verdict(const struct wg_report *report, int status) {
    struct wg_unmet_list unmet = wg_unmet_of_report(report);
    for (uint32_t i = 0; i < unmet.count; i++) {
        fprintf(stderr, "waggle: %s: %s\n", unmet.items[i].option, unmet.items[i].reason.text);
    }
    if (status == CLI_NOTHING) {
        struct wg_overview overview = wg_overview_of_runs(report);
        fputs("waggle: ", stderr);
        wg_overview_print_headline(&overview, wg_overview_label(&overview), stderr);
        wg_overview_done(&overview);
    }
}

/* An exporter or a set-up that Waggle rejected has an exit code, but no verdict. */
static int rejection_of(const struct cli_job *job) {
    return job->status == SIM_RUN_FOREIGN_CODE ? CLI_FOREIGN
           : job->status == SIM_RUN_BAD_INPUT  ? CLI_USAGE
                                               : CLI_OK;
}

int cli_sweep_status(const struct cli_sweep *sweep, const struct wg_report *report) {
    const struct cli_job *end = sweep->jobs + sweep->job_count;
    int status = CLI_OK;
    for (const struct cli_job *job = sweep->jobs; job < end; job++) {
        status = cli_worse(status, rejection_of(job));
    }
    bool has_rejection = status != CLI_OK && report->trouble == NULL;
    for (const struct cli_job *job = sweep->jobs; has_rejection && job < end; job++) {
        if (rejection_of(job) == CLI_OK && wg_run_is_red(&job->result)) {
            struct wg_report own = {.runs = &job->result, .run_count = 1};
            status = cli_worse(status, wg_exit_code_of_runs(&own));
        }
    }
    status = has_rejection ? status : wg_exit_code_of_runs(report);
    if (sweep->interrupted != 0) {
        status = cli_worse(status, sweep->interrupted == SIGINT ? CLI_INTERRUPTED : CLI_TERMINATED);
    }
    return sweep->broken ? CLI_INTERNAL : status;
}

int cli_sweep_report(const struct cli_run_arguments *arguments, const struct cli_sweep *sweep,
                     const struct wg_report *report) {
    struct wg_report whole = *report;
    json_t *variation = cli_variation_of(report->run_dir);
    whole.variation = variation;
    whole.is_shard = arguments->shards > 1;
    whole.waived_kinds = arguments->waived_kinds;
    whole.unmet = unmet_of(arguments, sweep, &whole);
    if (sweep->broken && whole.trouble == NULL) {
        whole.trouble = "the sweep broke off";
    }
    write_reports(arguments, &whole);
    int status = cli_sweep_status(sweep, &whole);
    if (arguments->format != CLI_HUMAN) {
        tell_verdict(&whole, status);
    }
    json_decref(variation);
    if (arguments->require_reached) {
        name_unreached(&sweep->reached);
    }
    tell_skipped(arguments, sweep, report);
    return status;
}
