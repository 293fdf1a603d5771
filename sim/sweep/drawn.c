/* A drawn scenario is loaded only while its run lasts, so that long sweeps stay small. */
#include "sim/sweep/drawn.h"

#include "sim/scenario/scenario_load.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_dir_guard.h"
#include "sim/sweep/sweep.h"

#include <stdlib.h>
#include <string.h>

static char *folder_of(const char *run_dir, const struct cli_job *job) {
    struct wg_run_result run = {.scenario = job->scenario->name, .seed = job->seed};
    return cli_run_dir_of_run(run_dir, &run);
}

static struct sim_scenario *load(const char *path) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    if (sim_scenario_load(path, &scenario, &diagnostics) != 0) {
        sim_diagnostics_print(&diagnostics, stderr);
        fputs("waggle: internal error: a drawn scenario is invalid\n", stderr);
    }
    sim_diagnostics_done(&diagnostics);
    return scenario;
}

bool cli_drawn_begin(const struct cli_drawer *drawer, const char *run_dir, struct cli_job *job) {
    char *folder = folder_of(run_dir, job);
    char *path = cli_text("%s/" WG_DRAWN_FILE, folder);
    char *text = cli_make_folders(folder) ? drawer->draw(drawer->ctx, job->seed, folder) : NULL;
    if (text == NULL || !cli_replace_file(path, text, strlen(text))) {
        cli_run_dir_complain(run_dir);
    } else {
        job->drawn = load(path);
    }
    if (job->drawn != NULL) {
        job->planned = job->scenario;
        job->scenario = job->drawn;
    }
    free(text);
    free(path);
    free(folder);
    return job->drawn != NULL;
}

bool cli_drawn_is_kept(const struct cli_drawer *drawer, const struct cli_job *job) {
    return job->done && (drawer->keeps_passed || job->result.verdict != WG_PASSED);
}

/* They make up most of a result, and mean nothing without the scenario. */
static void drop_details(struct wg_run_result *result) {
    struct wg_run_result details = {.answers = result->answers,
                                    .answer_count = result->answer_count,
                                    .metrics = result->metrics,
                                    .metric_count = result->metric_count};
    wg_run_result_done(&details);
    result->answers = NULL;
    result->metrics = NULL;
    result->answer_count = result->metric_count = 0;
}

void cli_drawn_end(const struct cli_drawer *drawer, const char *run_dir, struct cli_job *job) {
    if (job->drawn == NULL) {
        return;
    }
    if (!cli_drawn_is_kept(drawer, job)) {
        char *folder = folder_of(run_dir, job);
        cli_remove_run_files(folder);
        free(folder);
        drop_details(&job->result);
    }
    sim_scenario_free(job->drawn);
    job->drawn = NULL;
    job->scenario = job->planned;
}
