/* See candidates.h. */
#include "sim/kit/findings/candidates.h"

#include "sim/kit/marks.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/os/real_time.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/shrink/document.h"
#include "sim/sweep/shrink/shrinking.h"

#include <stdlib.h>
#include <string.h>

struct candidates {
    struct kit_shrinking *shrinking;
    const struct cli_job *failed;
    int64_t deadline;
};

static bool run_candidate(void *ctx, const char *text, const struct sim_scenario *scenario,
                          uint64_t seed, struct wg_run_result *ret_result) {
    const struct candidates *all = ctx;
    struct kit_shrinking *shrinking = all->shrinking;
    struct cli_bench *bench = shrinking->bench;
    bool is_timed = shrinking->runs >= shrinking->least_runs;
    struct cli_job job = {.scenario = scenario,
                          .seed = seed,
                          .foreign = all->failed->foreign,
                          .baseline = all->failed->baseline};
    struct cli_sweep sweep = {.jobs = &job,
                              .job_count = 1,
                              .time_budget_ns = is_timed ? all->deadline - cli_monotonic_ns() : 0,
                              .activity = "shrinking the failure, with",
                              .worker.reuses_programs = bench->reuses_programs};
    if (shrinking->runs == shrinking->most_runs || (is_timed && sweep.time_budget_ns <= 0) ||
        bench->stopped != 0 || !cli_replace_unless_input(scenario->path, text, strlen(text))) {
        return false;
    }
    shrinking->runs++;
    cli_bench_run(bench, &sweep);
    if (kit_outcome_of(&job) == KIT_FAILED) {
        *ret_result = job.result;
    } else {
        cli_jobs_done(&job, 1);
    }
    return job.done;
}

static bool write_result(const struct candidates *all, const char *path, struct cli_job *ret_job) {
    const struct kit_shrinking *shrinking = all->shrinking;
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    char *text =
        shrink_text_for(shrinking->output.text, all->failed->scenario, shrinking->bench->folder);
    bool is_written = cli_replace_unless_input(path, text, strlen(text)) &&
                      sim_scenario_load(path, &scenario, &diagnostics) == 0;
    *ret_job = (struct cli_job){
        .scenario = scenario, .seed = shrinking->output.seed, .baseline = all->failed->baseline};
    sim_diagnostics_done(&diagnostics);
    free(text);
    return is_written;
}

bool kit_shrink(struct kit_shrinking *shrinking, const struct cli_job *failed,
                struct cli_job *ret_job) {
    struct sim_scenario renamed = *failed->scenario;
    renamed.name = cli_text("%s-shrunk", renamed.name);
    char *path = cli_text("%s/%s.yaml", shrinking->bench->folder, renamed.name);
    struct candidates all = {shrinking, failed, cli_monotonic_ns() + shrinking->bench->shrink_ns};
    struct shrink_input input = {&renamed, &failed->result, NULL, 0, shrinking->passes};
    struct shrink_runner runner = {&all, path, run_candidate};
    bool can_run = sim_input_allows_writing(path) && cli_shrink_write_bpmn(&renamed, NULL, path);
    bool is_smaller = can_run && shrink_scenario(&input, &runner, &shrinking->output) &&
                      shrinking->output.is_smaller && write_result(&all, path, ret_job);
    if (can_run && !is_smaller) {
        cli_bench_remove_files(path, false);
    }
    free(shrinking->output.text);
    free(renamed.name);
    free(path);
    return is_smaller;
}
