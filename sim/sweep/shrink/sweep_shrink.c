/* Shrinking that nobody has asked for: within a time, and only where more runs can do no harm. */
#include "sim/sweep/shrink/sweep_shrink.h"

#include "reports/findings/failure.h"
#include "reports/findings/failure_sentence.h"
#include "reports/overview/overview.h"
#include "sim/base/exit_codes.h"
#include "sim/base/text.h"
#include "sim/base/verbose.h"
#include "sim/os/files.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/shrink/shrink.h"
#include "sim/sweep/shrink/shrinking.h"
#include "sim/run/cluster/run_folder.h"

#include <inttypes.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

/* With time for fewer runs than these, nothing would get smaller. */
#define RUNS_NEEDED 6

bool cli_kinds_add(struct cli_kinds *kinds, struct wg_run_result *run) {
    if (wg_failure_cause(run) == NULL || kinds->count == CLI_KINDS_MAX) {
        return false;
    }
    for (uint32_t i = 0; i < kinds->count; i++) {
        if (strcmp(kinds->firsts[i]->scenario, run->scenario) == 0 &&
            wg_fail_alike(kinds->firsts[i], run)) {
            return false;
        }
    }
    kinds->firsts[kinds->count++] = run;
    return true;
}

static bool is_fit(const struct cli_job *job) {
    return !wg_is_flaky(&job->result) && cli_stayed_inside(job->scenario, &job->result) &&
           shrink_obstacle(job->scenario, &job->result) == NULL;
}

/* The scenario of a drawn run, to be freed; NULL for other runs, and if its file is gone. */
static struct sim_scenario *load_drawn(const char *run_dir, const struct wg_run_result *run) {
    char path[PATH_MAX];
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    if (run->drawn) {
        cli_run_dir_scenario_of(run_dir, run, path, sizeof path);
        sim_scenario_load(path, &scenario, &diagnostics);
    }
    sim_diagnostics_done(&diagnostics);
    return scenario;
}

static void announce(const struct wg_run_result *run) {
    struct wg_overview finding = {.verdict = WG_OVERVIEW_FAILED};
    struct text text = {0};
    wg_overview_set_subject(&finding, "%s, seed %" PRIu64, run->scenario, run->seed);
    wg_overview_set_answer(&finding, "%s", wg_failure_sentence(run, wg_failure_cause(run)).text);
    FILE *out = sim_must(open_memstream(&text.ptr, &text.len));
    wg_overview_print_headline(&finding, "SHRINKING", out);
    fclose(out);
    cli_progress_line(text.ptr);
    text_free(&text);
    wg_overview_done(&finding);
}

static void shrink_job(struct cli_sweep *sweep, struct cli_job *job, int64_t budget_ns) {
    struct sim_scenario *drawn = load_drawn(sweep->worker.run_dir, &job->result);
    if (job->result.drawn && drawn == NULL) {
        return;
    }
    char *folder = cli_run_dir_of_run(sweep->worker.run_dir, &job->result);
    char *file = cli_text("%s/" WG_SHRUNK_FILE, folder);
    struct cli_shrink shrink = {.scenario = drawn != NULL ? drawn : job->scenario,
                                .seed = job->seed,
                                .file = file,
                                .budget_ns = budget_ns,
                                .run_timeout_ns = sweep->run_timeout_ns,
                                .assertions_report = sweep->worker.assertions_report};
    /* With a real process, each attempt takes seconds, and the report comes only afterwards. */
    if (!sweep->quiet && sim_scenario_is_isolated(shrink.scenario)) {
        announce(&job->result);
    }
    if (!sweep->quiet) {
        cli_progress_status(wg_phrase("looking for a smaller scenario that fails like %s, seed "
                                      "%" PRIu64 " (%s)",
                                      job->scenario->name, job->seed,
                                      wg_failure_cause(&job->result)->invariant)
                                .text);
    }
    cli_make_folders(folder); /* if it cannot be, the file cannot either, which is told */
    int status = cli_shrink(&shrink);
    cli_progress_clear();
    job->result.shrunk = shrink.written;
    job->result.shrunk_without_faults = shrink.without_faults;
    if (status == CLI_INTERRUPTED || status == CLI_TERMINATED) {
        sweep->interrupted = status == CLI_INTERRUPTED ? SIGINT : SIGTERM;
    } else if (!shrink.written && !sweep->quiet && sim_is_verbose()) {
        fprintf(stderr, "no smaller scenario was written: %s\n", shrink.why);
    }
    sim_scenario_free(drawn);
    free(file);
    free(folder);
}

void cli_sweep_shrink(struct cli_sweep *sweep, int64_t budget_ns) {
    struct cli_kinds kinds = {0};
    struct cli_job *jobs[CLI_KINDS_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < sweep->job_count; i++) {
        if (cli_kinds_add(&kinds, &sweep->jobs[i].result) && is_fit(&sweep->jobs[i])) {
            jobs[count++] = &sweep->jobs[i];
        }
    }
    int64_t deadline = cli_monotonic_ns() + budget_ns;
    for (uint32_t i = 0; i < count && sweep->interrupted == 0; i++) {
        /* Half of what is left: better a few that are small than many that are hardly begun. */
        int64_t share = (deadline - cli_monotonic_ns()) / (i + 1 < count ? 2 : 1);
        if (share / RUNS_NEEDED > jobs[i]->result.wall_ns) {
            shrink_job(sweep, jobs[i], share);
        } else if (!sweep->quiet && sim_is_verbose()) {
            fprintf(stderr, "no time to shrink %s, seed %" PRIu64 ": see `waggle help shrink`\n",
                    jobs[i]->scenario->name, jobs[i]->seed);
        }
    }
}
