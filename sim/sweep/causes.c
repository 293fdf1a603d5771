/* See causes.h. The budget counts work and not time, so a command gives the same report on every
 * machine. */
#include "sim/sweep/causes.h"

#include "reports/figures/shown_figures.h"
#include "reports/findings/replay_line.h"
#include "reports/report_table.h"
#include "reports/why/why.h"
#include "sim/base/memory.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_files.h"
#include "sim/sweep/setting_causes.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define LEAST_BUDGET UINT64_C(1300000) /* about a second of one processor */
#define BUDGET_DIVISOR 10              /* of the sweep's own work */
#define WORK_OF_A_START 10000          /* a process, a folder and its files */

struct search {
    struct cli_sweep *sweep;
    const struct wg_run_result *runs; /* copies of the jobs' results */
    enum cli_why mode;
    uint64_t budget;
    int64_t deadline_ns;
};

static uint64_t work_of(const struct wg_run_result *run) {
    return run->events + run->committed;
}

static bool is_harmless(const struct cli_job *job) {
    const struct sim_scenario *scenario = job->scenario;
    bool all = true;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        all = all && sim_exporter_is_simulated(&scenario->exporters[i]);
    }
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        const struct sim_exporter_options *build = scenario->steps[i].build;
        all = all && (build == NULL || sim_exporter_is_simulated(build));
    }
    for (uint32_t i = 0; i < job->result.export_count; i++) {
        all = all && job->result.exports[i].sink == WG_SINK_SIMULATED;
    }
    return all;
}

static bool may_run(struct search *search, const struct cli_job *job, uint32_t runs) {
    if (search->mode == CLI_WHY_SUGGEST || search->sweep->interrupted != 0) {
        return false;
    }
    uint64_t work = runs * (work_of(&job->result) + WORK_OF_A_START);
    bool is_cheap = is_harmless(job) && work <= search->budget;
    search->budget -= is_cheap ? work : 0;
    return is_cheap || search->mode == CLI_WHY_ASKED;
}

/* The run's replay command as one of `waggle run`, which needs no recording. */
static void set_command(json_t *answer, const struct wg_run_result *run) {
    const char *verb = run->replay != NULL ? strchr(run->replay, ' ') : NULL;
    const char *words = verb != NULL ? strchr(verb + 1, ' ') : NULL;
    if (words != NULL) {
        const char *end = strstr(words, WG_ANSWERS_OPTION);
        int len = (int)(end != NULL ? (size_t)(end - words) : strlen(words));
        struct wg_phrase shown = {""};
        for (uint32_t i = 0; wg_shown_figure(i) != NULL; i++) {
            wg_phrase_add(&shown, "%s%s", i == 0 ? " --show " : ",", wg_shown_figure(i));
        }
        json_object_set_new(answer, "command",
                            json_sprintf("waggle run%.*s%s --why", len, words, shown.text));
    }
}

static void add_trials(json_t *answer, const struct wg_why_subject *subject,
                       const struct cli_trials *trials) {
    for (const struct cli_trial *trial = trials->all; trial < trials->all + trials->count;
         trial++) {
        wg_why_add_trial(answer, cli_trial_json(trials, trial), subject,
                         cli_trial_result(trials, trial));
    }
    wg_why_conclude(answer, subject);
    for (uint32_t i = 0; i < trials->count; i++) {
        json_t *trial = json_array_get(json_object_get(answer, "without"), i);
        if (wg_why_is_cause(trial)) {
            json_object_set_new(trial, "curves", cli_trial_curves(&trials->all[i], answer));
        }
    }
}

static int64_t time_left_of(const struct search *search) {
    return search->deadline_ns == 0 ? 0 : search->deadline_ns - cli_monotonic_ns();
}

/* One set of trials answers all subjects of a run. */
struct inquiry {
    struct search *search;
    struct cli_trials trials;
    struct cli_setting_search of_settings;
    bool has_settings; /* they have been listed */
    bool is_ready;     /* the trials without faults and steps have run */
};

static bool run_setting_trial(void *ctx, struct cli_trial *trial) {
    struct inquiry *inquiry = ctx;
    struct search *search = inquiry->search;
    int64_t time_left = time_left_of(search);
    return time_left >= 0 && may_run(search, inquiry->trials.original, 1) &&
           cli_trials_run_one(&inquiry->trials, trial, search->sweep, time_left);
}

/* A fault is enough to explain a figure that missed no limit. */
static bool wants_settings(struct inquiry *inquiry, const struct wg_why_subject *subject,
                           const json_t *answer) {
    bool is_missed = subject->limit != NULL && wg_limit_is_missed(subject->limit);
    bool is_wanted = is_missed || inquiry->search->mode == CLI_WHY_ASKED ||
                     (subject->run->verdict == WG_PASSED && !wg_why_depends_on_faults(answer));
    if (is_wanted && !inquiry->has_settings) {
        inquiry->of_settings.settings = sim_settings_of(inquiry->trials.original->scenario);
        inquiry->has_settings = true;
    }
    return is_wanted && subject->run->availability != NULL;
}

static void add_fault_causes(struct inquiry *inquiry, const struct wg_why_subject *subject,
                             json_t *answer) {
    struct search *search = inquiry->search;
    json_object_set_new(answer, "without", json_array());
    add_trials(answer, subject, &inquiry->trials);
    int64_t time_left = time_left_of(search);
    if (wg_why_needs_calm_trial(answer) && time_left >= 0) {
        wg_why_add_calm_trial(answer, subject,
                              cli_trials_calm(&inquiry->trials, search->sweep, time_left));
    }
}

/* Returns false if there is nothing to say. */
static bool fill_answer(struct inquiry *inquiry, const struct wg_why_subject *subject,
                        json_t *answer) {
    enum cli_why mode = inquiry->search->mode;
    if (mode == CLI_WHY_SUGGEST) {
        set_command(answer, subject->run);
        return subject->limit != NULL || wg_why_was_disturbed(subject->run);
    }
    bool has_faults = cli_trials_needed(inquiry->trials.original) > 0;
    if (has_faults && !inquiry->is_ready) {
        set_command(answer, subject->run);
        return true;
    }
    add_fault_causes(inquiry, subject, answer);
    if (!wants_settings(inquiry, subject, answer)) {
        return has_faults;
    }
    bool has_suspects = cli_setting_suspects(&inquiry->of_settings, subject) > 0;
    if (!inquiry->is_ready || !cli_add_setting_causes(&inquiry->of_settings, subject, answer)) {
        set_command(answer, subject->run);
    }
    if (!has_faults && has_suspects && json_array_size(json_object_get(answer, "settings")) == 0) {
        json_object_del(answer, "without");
        json_object_del(answer, "settings");
    }
    return has_faults || has_suspects || mode == CLI_WHY_ASKED;
}

static void explain(struct search *search, const struct wg_why_subjects *subjects,
                    const struct wg_run_result *run) {
    struct cli_job *job = &search->sweep->jobs[run - search->runs];
    if (job->result.why != NULL) {
        return;
    }
    struct inquiry inquiry = {.search = search, .trials = {.original = job}};
    inquiry.of_settings = (struct cli_setting_search){
        .trials = &inquiry.trials, .run = run_setting_trial, .ctx = &inquiry};
    int64_t time_left = time_left_of(search);
    inquiry.is_ready = search->mode != CLI_WHY_SUGGEST && time_left >= 0 &&
                       may_run(search, job, cli_trials_needed(job)) &&
                       cli_trials_run(&inquiry.trials, search->sweep, time_left);
    job->result.why = sim_must(json_array());
    for (uint32_t i = 0; i < subjects->count; i++) {
        if (subjects->all[i].run != run) {
            continue;
        }
        json_t *answer = wg_why_new(&subjects->all[i]);
        json_object_set_new(answer, "rank", json_integer(i));
        if (fill_answer(&inquiry, &subjects->all[i], answer)) {
            json_array_append(job->result.why, answer);
        }
        json_decref(answer);
    }
    cli_setting_search_done(&inquiry.of_settings);
    cli_trials_done(&inquiry.trials);
}

void cli_find_causes(struct cli_sweep *sweep, enum cli_why mode, int64_t deadline_ns) {
    if (mode == CLI_WHY_OFF) {
        return;
    }
    struct wg_run_result *runs = sim_must_zeros((sweep->job_count + 1) * sizeof *runs);
    struct wg_report report = {.runs = runs, .run_count = sweep->job_count};
    struct search search = {sweep, runs, mode, 0, deadline_ns};
    for (uint32_t i = 0; i < sweep->job_count; i++) {
        runs[i] = sweep->jobs[i].result;
        search.budget += work_of(&runs[i]) / BUDGET_DIVISOR;
    }
    search.budget = search.budget > LEAST_BUDGET ? search.budget : LEAST_BUDGET;
    for (uint32_t i = 0; i < report.run_count; i += wg_table_part(&report, i)) {
        struct wg_report part = wg_report_part(&report, i);
        struct wg_why_subjects subjects =
            wg_why_subjects_of(&part, part.run_count == report.run_count);
        for (uint32_t k = 0; k < subjects.count; k++) {
            explain(&search, &subjects, subjects.all[k].run);
        }
    }
    free(runs);
}

bool cli_causes_write(const struct wg_report *report) {
    json_t *file = sim_must(json_pack("{s:o}", "why", wg_why_of_report(report)));
    char *path = cli_text("%s/" WG_WHY_FILE, report->run_dir);
    char *text = sim_must(json_dumps(file, JSON_COMPACT));
    cli_remove_files(report->run_dir, WG_WHY_FILE);
    bool good = json_array_size(json_object_get(file, "why")) == 0 ||
                cli_replace_file(path, text, strlen(text)) || cli_run_dir_complain(report->run_dir);
    free(text);
    free(path);
    json_decref(file);
    return good;
}

void cli_causes_read(const char *run_dir, struct wg_run_result *runs, uint32_t count) {
    json_t *file = cli_json_in(run_dir, WG_WHY_FILE);
    wg_why_attach(json_object_get(file, "why"), runs, count);
    json_decref(file);
}
