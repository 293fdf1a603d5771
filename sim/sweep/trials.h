/* Repeats a run without each of its faults and steps (without.h), or without settings
 * (stated_settings.h), on workers. */
#ifndef SIM_CLI_TRIALS_H
#define SIM_CLI_TRIALS_H

#include "sim/run/cluster/run_options.h"
#include "sim/run/without.h"
#include "sim/sweep/sweep.h"

struct cli_trial {
    enum sim_omitted what;
    uint32_t index;
    wg_time at;
    char *choice;        /* of the settings that it leaves out, or NULL */
    bool is_brief;       /* then: as with `verify: brief` */
    bool has_other_seed; /* then: than the original's */
    bool was_run;
    char *folder;
    struct wg_run_result result;
};

struct cli_trials {
    const struct cli_job *original;
    struct cli_trial *all; /* in the order of their times */
    uint32_t count;
    struct cli_trial calm; /* see cli_trials_calm */
    char *scratch;
    uint32_t further; /* made by cli_trials_run_one */
};

/* How many runs cli_trials_run makes at most. */
uint32_t cli_trials_needed(const struct cli_job *original);
/* Takes its workers' settings from `sweep`, and notes an interruption there. A `time_budget_ns` of
 * 0 is none. False unless all were run; call cli_trials_done in any case. */
bool cli_trials_run(struct cli_trials *trials, struct cli_sweep *sweep, int64_t time_budget_ns);
/* Afterwards: the run without any fault or step, which the first call makes. NULL as below. */
const struct wg_run_result *cli_trials_calm(struct cli_trials *trials, struct cli_sweep *sweep,
                                            int64_t time_budget_ns);
/* Afterwards: makes a trial without settings, which stays with the caller. False unless it ran. */
bool cli_trials_run_one(struct cli_trials *trials, struct cli_trial *trial, struct cli_sweep *sweep,
                        int64_t time_budget_ns);
void cli_trial_done(struct cli_trial *trial);
/* A new object with its curves for that answer (why.h). */
struct json_t *cli_trial_curves(const struct cli_trial *trial, const struct json_t *answer);
/* A new object that says what the trial left out. */
struct json_t *cli_trial_json(const struct cli_trials *trials, const struct cli_trial *trial);
/* NULL if it proves nothing. */
const struct wg_run_result *cli_trial_result(const struct cli_trials *trials,
                                             const struct cli_trial *trial);
void cli_trials_done(struct cli_trials *trials);

/* In a worker: makes the run that a job's `trial` describes. */
int cli_trial_run_here(const char *trial, struct sim_run_options run,
                       struct wg_run_result *ret_result);

#endif
