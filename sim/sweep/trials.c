/* See trials.h. A scratch folder has the original result and what its nemesis drew, and a subfolder
 * for the files of each trial. A job's `trial` is "WHAT INDEX CHOICE SUBFOLDER". Without settings,
 * INDEX says whether the run is brief. */
#include "sim/sweep/trials.h"

#include "reports/figures/figure_table.h"
#include "reports/figures/usage.h"
#include "reports/result_json.h"
#include "reports/verdict/actions.h"
#include "reports/verdict/steps.h"
#include "reports/why/why.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/os/scratch.h"
#include "sim/run/faults/fault.h"
#include "sim/run/run.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/stated_settings.h"
#include "sim/sweep/run_files.h"
#include "sim/sweep/selection.h"
#include "sim/world/spec/step_table.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define ORIGINAL_FILE "original.json"
#define DRAWN_FILE "drawn"
#define MOST_WORK_FACTOR 4     /* of a run with defaults, over the original */
#define MOST_WORK_SLACK 500000 /* for a small original */
#define SLIGHTLY_LESS_LOAD 0.1

/* To be freed; NULL if there is no such file. */
static void *read_in(const char *folder, const char *name, size_t *ret_len) {
    char *path = cli_text("%s/%s", folder, name);
    void *bytes = cli_file_bytes(path, ret_len);
    *ret_len = bytes == NULL ? 0 : *ret_len;
    free(path);
    return bytes;
}

/* Gives the drawn faults the new indexes of their exporters, and drops those that have none. */
static uint32_t move_drawn(struct sim_fault_options *drawn, uint32_t count, const int32_t *places) {
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; i++) {
        int32_t exporter = drawn[i].exporter;
        drawn[kept] = drawn[i];
        drawn[kept].exporter = exporter >= 0 ? places[exporter] : exporter;
        kept += exporter < 0 || places[exporter] >= 0;
    }
    return kept;
}

static int run_without_settings(struct sim_run_options run, const char *choice,
                                struct sim_fault_options *drawn, struct wg_run_result *ret_result) {
    int32_t places[SIM_EXPORTERS_MAX];
    struct sim_scenario *scenario = sim_scenario_without(run.scenario, choice, places);
    if (scenario == NULL) {
        ret_result->verdict = WG_ERROR;
        return SIM_RUN_OK;
    }
    struct sim_without without = *run.without;
    without.drawn_count = move_drawn(drawn, without.drawn_count, places);
    scenario->verify = without.index != 0 ? SIM_VERIFY_BRIEF : run.scenario->verify;
    scenario->max_work =
        MOST_WORK_FACTOR * wg_run_counter(without.original, "engine.work").value + MOST_WORK_SLACK;
    run.scenario = scenario;
    run.without = &without;
    int status = sim_run(&run, ret_result);
    sim_scenario_free(scenario);
    return status;
}

int cli_trial_run_here(const char *trial, struct sim_run_options run,
                       struct wg_run_result *ret_result) {
    struct wg_run_result original = {0};
    struct sim_without without = {.original = &original};
    char *rest;
    without.what = (enum sim_omitted)strtoul(trial, &rest, 10);
    without.index = (uint32_t)strtoul(rest, &rest, 10);
    char *choice = sim_must(strndup(rest + 1, strcspn(rest + 1, " ")));
    run.output_dir = rest + strlen(choice) + 2;
    size_t len, drawn_len;
    char *line = read_in(run.output_dir, "../" ORIGINAL_FILE, &len);
    struct sim_fault_options *drawn = read_in(run.output_dir, "../" DRAWN_FILE, &drawn_len);
    without.drawn = drawn;
    without.drawn_count = (uint32_t)(drawn_len / sizeof *drawn);
    run.without = &without;
    run.timeline = true;
    int status = SIM_RUN_INTERNAL;
    if (line != NULL && wg_run_result_from_line(line, len, &original)) {
        status = without.what == SIM_OMIT_SETTINGS
                     ? run_without_settings(run, choice, drawn, ret_result)
                     : sim_run(&run, ret_result);
    }
    free(choice);
    wg_run_result_done(&original);
    free(line);
    free(drawn);
    return status;
}

/* --- what is left out ------------------------------------------------------------------------- */

static bool only_reads(const struct sim_step_options *step) {
    return step->action == SIM_STEP_PARTITION_STATUS || step->action == SIM_STEP_EXPORTER_STATUS ||
           (step->request != NULL && strncmp(step->request, "GET ", 4) == 0);
}

static void add(struct cli_trials *trials, struct sim_without without) {
    wg_time at = sim_without_start(&without);
    if (at < 0) {
        return;
    }
    uint32_t place = trials->count++;
    trials->all = sim_must_realloc(trials->all, trials->count * sizeof *trials->all);
    for (; place > 0 && trials->all[place - 1].at > at; place--) {
        trials->all[place] = trials->all[place - 1];
    }
    trials->all[place] = (struct cli_trial){.what = without.what, .index = without.index, .at = at};
}

static void list(struct cli_trials *trials, const struct sim_fault_options *drawn, uint32_t count) {
    const struct sim_scenario *scenario = trials->original->scenario;
    const struct wg_run_result *run = &trials->original->result;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        add(trials, (struct sim_without){SIM_OMIT_FAULT, i, run, NULL, 0});
    }
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        if (!only_reads(&scenario->steps[i])) {
            add(trials, (struct sim_without){SIM_OMIT_STEP, i, run, NULL, 0});
        }
    }
    for (uint32_t kind = 0; kind < sim_fault_count(); kind++) {
        add(trials, (struct sim_without){SIM_OMIT_DRAWN_KIND, kind, run, drawn, count});
    }
}

static bool has_fired(const struct wg_run_result *run, uint32_t kind) {
    struct wg_phrase name = wg_phrase("fault.fired.%s", sim_fault_row(kind)->name);
    bool found = false;
    for (uint32_t i = 0; i < run->counter_count; i++) {
        found |= run->counters[i].value > 0 && strcmp(run->counters[i].name, name.text) == 0;
    }
    return found;
}

uint32_t cli_trials_needed(const struct cli_job *original) {
    struct cli_trials trials = {.original = original};
    bool has_nemesis = original->scenario->nemesis.on;
    list(&trials, NULL, 0);
    free(trials.all);
    uint32_t count = trials.count + has_nemesis;
    for (uint32_t kind = 0; has_nemesis && kind < sim_fault_count(); kind++) {
        count += has_fired(&original->result, kind);
    }
    return count;
}

json_t *cli_trial_json(const struct cli_trials *trials, const struct cli_trial *trial) {
    static const char *const kinds[] = {"fault", "step", "nemesis"};
    const struct sim_scenario *scenario = trials->original->scenario;
    const char *name;
    if (trial->what == SIM_OMIT_STEP) {
        const struct sim_step_options *step = &scenario->steps[trial->index];
        name = step->request != NULL ? step->request : sim_step_name(step->action);
    } else {
        bool is_listed = trial->what == SIM_OMIT_FAULT;
        name = sim_fault_row(is_listed ? scenario->faults[trial->index].kind : trial->index)->name;
    }
    json_t *object = sim_must(json_pack("{s:s, s:o, s:I}", "kind", kinds[trial->what], "name",
                                        wg_json_text(name), "at_ns", (json_int_t)trial->at));
    if (trial->what != SIM_OMIT_DRAWN_KIND) {
        json_object_set_new(object, "number", json_integer(trial->index + 1));
    }
    return object;
}

static uint32_t failed_steps(const struct wg_run_result *run) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < run->step_issue_count; i++) {
        count += run->step_issues[i].outcome == WG_STEP_FAILED;
    }
    return count;
}

/* A backup is not the cause of what a restore does, although the restore fails without it. */
static bool only_enables_others(const struct wg_run_result *run, const struct cli_trial *trial) {
    bool disturbs = trial->what != SIM_OMIT_STEP;
    for (uint32_t i = 0; i < run->action_count; i++) {
        disturbs |=
            run->actions[i].kind == WG_ACTION_STEP && run->actions[i].number == trial->index + 1;
    }
    return !disturbs && failed_steps(&trial->result) > failed_steps(run);
}

static uint32_t faults_begun(const struct wg_run_result *run) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < run->action_count; i++) {
        count += run->actions[i].kind == WG_ACTION_FAULT && !run->actions[i].was_skipped;
    }
    return count;
}

static double load_shed(const struct wg_run_result *run) {
    const struct wg_usage *usage = run->usage;
    return usage == NULL ? 0
                         : (double)(usage->requests.rejected_creations + usage->requests.timed_out);
}

static bool has_less_load(const struct wg_run_result *run, const struct wg_run_result *original) {
    double load = (double)wg_run_counter(original, "client.instancesCreated").value;
    return load_shed(run) - load_shed(original) > SLIGHTLY_LESS_LOAD * load;
}

/* A default is no remedy if it only keeps the load, a fault or a step from taking place. */
static bool is_comparable(const struct wg_run_result *run, const struct cli_trial *trial) {
    const struct wg_run_result *other = &trial->result;
    bool is_out_of_work = false;
    for (uint32_t i = 0; i < other->violation_count; i++) {
        const char *reason = other->violations[i].reason;
        is_out_of_work |= reason != NULL && strcmp(reason, "work-limit") == 0;
    }
    return !is_out_of_work && (trial->has_other_seed || !has_less_load(other, run)) &&
           faults_begun(other) >= faults_begun(run) && failed_steps(other) <= failed_steps(run);
}

json_t *cli_trial_curves(const struct cli_trial *trial, const json_t *answer) {
    struct wg_run_files files = cli_files_in(trial->folder);
    json_t *curves = wg_why_curves(answer, files.story, files.timeline);
    json_decref(files.story);
    json_decref(files.timeline);
    return curves;
}

const struct wg_run_result *cli_trial_result(const struct cli_trials *trials,
                                             const struct cli_trial *trial) {
    const struct wg_run_result *result = &trial->result;
    bool has_ended = result->verdict != WG_ERROR && result->availability != NULL;
    if (trial->what == SIM_OMIT_SETTINGS) {
        return has_ended && is_comparable(&trials->original->result, trial) ? result : NULL;
    }
    return has_ended && !only_enables_others(&trials->original->result, trial) ? result : NULL;
}

/* --- running ---------------------------------------------------------------------------------- */

static struct cli_job job_like(const struct cli_job *original) {
    return (struct cli_job){.scenario = original->scenario,
                            .seed = original->seed,
                            .foreign = original->foreign,
                            .result = {.verdict = WG_SKIPPED}};
}

static bool run_jobs(struct cli_sweep *own, struct cli_sweep *sweep, int64_t time_budget_ns) {
    own->workers = sweep->workers;
    own->run_timeout_ns = sweep->run_timeout_ns;
    own->time_budget_ns = time_budget_ns;
    own->has_no_grace = own->quiet = true;
    own->activity = sweep->quiet ? NULL : "looking for the causes in";
    own->worker.shortcuts_off = sweep->worker.shortcuts_off;
    own->worker.assertions_report = sweep->worker.assertions_report;
    cli_sweep_run(own);
    sweep->interrupted = own->interrupted;
    bool is_complete = true;
    for (uint32_t i = 0; i < own->job_count; i++) {
        is_complete = is_complete && own->jobs[i].done && own->jobs[i].result.verdict != WG_SKIPPED;
    }
    return is_complete;
}

/* Results do not list what the nemesis drew, so the run is made once more. */
static bool record_nemesis(const struct cli_trials *trials, struct cli_sweep *sweep,
                           int64_t time_budget_ns) {
    char *path = cli_text("%s/" DRAWN_FILE, trials->scratch);
    struct cli_job job = job_like(trials->original);
    struct cli_sweep own = {.jobs = &job, .job_count = 1, .worker = {.drawn_path = path}};
    bool is_done = run_jobs(&own, sweep, time_budget_ns) && job.result.verdict != WG_ERROR;
    cli_jobs_done(&job, 1);
    free(path);
    return is_done;
}

static bool prepare(struct cli_trials *trials, struct cli_sweep *sweep, int64_t time_budget_ns) {
    char *path = cli_text("%s/" ORIGINAL_FILE, trials->scratch);
    char *line = wg_run_result_to_line(&trials->original->result);
    bool good =
        cli_replace_file(path, line, strlen(line)) &&
        (!trials->original->scenario->nemesis.on || record_nemesis(trials, sweep, time_budget_ns));
    size_t len;
    struct sim_fault_options *drawn = read_in(trials->scratch, DRAWN_FILE, &len);
    list(trials, drawn, (uint32_t)(len / sizeof *drawn));
    for (uint32_t i = 0; good && i < trials->count; i++) {
        trials->all[i].folder = cli_text("%s/%u", trials->scratch, i);
        good = cli_make_folders(trials->all[i].folder);
    }
    free(drawn);
    free(line);
    free(path);
    return good;
}

static bool run_trials(const struct cli_job *original, struct cli_trial *all, uint32_t count,
                       struct cli_sweep *sweep, int64_t time_budget_ns) {
    struct cli_job *jobs = sim_must_zeros((count + 1) * sizeof *jobs);
    for (uint32_t i = 0; i < count; i++) {
        jobs[i] = job_like(original);
        jobs[i].seed += all[i].has_other_seed;
        jobs[i].trial = cli_text("%u %u %s %s", (unsigned)all[i].what,
                                 all[i].choice != NULL ? all[i].is_brief : all[i].index,
                                 all[i].choice != NULL ? all[i].choice : "-", all[i].folder);
    }
    struct cli_sweep own = {.jobs = jobs, .job_count = count};
    bool is_done = count == 0 || run_jobs(&own, sweep, time_budget_ns);
    for (uint32_t i = 0; i < count; i++) {
        all[i].result = jobs[i].result;
        free(jobs[i].trial);
    }
    free(jobs);
    return is_done;
}

bool cli_trials_run(struct cli_trials *trials, struct cli_sweep *sweep, int64_t time_budget_ns) {
    trials->scratch = cli_scratch_folder();
    return trials->scratch != NULL && prepare(trials, sweep, time_budget_ns) &&
           run_trials(trials->original, trials->all, trials->count, sweep, time_budget_ns);
}

const struct wg_run_result *cli_trials_calm(struct cli_trials *trials, struct cli_sweep *sweep,
                                            int64_t time_budget_ns) {
    struct cli_trial *calm = &trials->calm;
    if (calm->folder == NULL) {
        *calm = (struct cli_trial){.what = SIM_OMIT_ALL,
                                   .folder = cli_text("%s/calm", trials->scratch)};
        if (cli_make_folders(calm->folder)) {
            run_trials(trials->original, calm, 1, sweep, time_budget_ns);
        }
    }
    return cli_trial_result(trials, calm);
}

bool cli_trials_run_one(struct cli_trials *trials, struct cli_trial *trial, struct cli_sweep *sweep,
                        int64_t time_budget_ns) {
    trial->folder = cli_text("%s/settings-%u", trials->scratch, trials->further++);
    trial->was_run = cli_make_folders(trial->folder) &&
                     run_trials(trials->original, trial, 1, sweep, time_budget_ns);
    return trial->was_run;
}

void cli_trial_done(struct cli_trial *trial) {
    wg_run_result_done(&trial->result);
    free(trial->choice);
    free(trial->folder);
}

void cli_trials_done(struct cli_trials *trials) {
    for (uint32_t i = 0; i < trials->count; i++) {
        cli_trial_done(&trials->all[i]);
    }
    cli_trial_done(&trials->calm);
    if (trials->scratch != NULL) {
        cli_remove_folder(trials->scratch);
    }
    free(trials->scratch);
    free(trials->all);
}
