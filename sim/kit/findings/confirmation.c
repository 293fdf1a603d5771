/* See confirmation.h. */
#include "sim/kit/findings/confirmation.h"

#include "reports/findings/replay_line.h"
#include "reports/text.h"
#include "sim/exporter_host/isolation/plugin_tape.h"
#include "sim/storage_checks/experiments/profile.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/cases/case_result.h"
#include "sim/os/files.h"
#include "sim/os/work.h"
#include "sim/run/faults/fault.h"
#include "sim/run/run.h"
#include "sim/sweep/run_dir.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#define CONFIRMING "confirming the failure of"
enum { REPETITIONS = 3, REPETITIONS_TO_PASS = 8 };

/* --- recordings ------------------------------------------------------------------------------- */

static char *recording_of(const struct cli_job *job) {
    const char *path = job->scenario->path;
    return cli_text("%.*s." WG_ANSWERS_FILE, (int)(strrchr(path, '.') - path), path);
}

/* Before further runs of the scenario overwrite it. A killed worker has left only a part. */
static void keep_recording(const struct kit_command *command, const struct cli_job *job) {
    char *folder = cli_run_dir_of_run(command->folder, &job->result), *kept = recording_of(job);
    char *path = job->has_sequence ? cli_text("%s/" WG_ANSWERS_FILE, folder)
                                   : cli_text("%s" CLI_WORKER_RECORDING, job->scenario->path);
    remove(kept);
    if (job->result.hash != 0 || sim_plugin_tape_ends_in_death(path)) {
        rename(path, kept);
    }
    free(path);
    free(kept);
    free(folder);
}

static void remove_recording(const struct cli_job *job) {
    char *path = recording_of(job);
    remove(path);
    free(path);
}

char *kit_replay_line(const struct kit_command *command, const struct cli_job *job) {
    char *path = recording_of(job), *line = NULL;
    if (wg_is_flaky(&job->result) && access(path, F_OK) == 0) {
        char *program = wg_shell_word(command->cli->program), *answers = wg_shell_word(path);
        char *scenario = wg_shell_word(job->scenario->path);
        line = cli_text("%s replay %s --seed %" PRIu64 WG_ANSWERS_OPTION "%s", program, scenario,
                        job->seed, answers);
        free(scenario);
        free(answers);
        free(program);
    }
    free(path);
    return line;
}

/* --- whether reuse is the cause --------------------------------------------------------------- */

static struct cli_job copy_of(const struct cli_job *job) {
    return (struct cli_job){.scenario = job->scenario,
                            .seed = job->seed,
                            .is_fresh = job->is_fresh,
                            .is_probe = job->is_probe,
                            .baseline = job->baseline};
}

/* Runs the job in a process that has done `before`. */
static struct cli_job run_after(struct kit_command *command, const struct cli_job *before,
                                const struct cli_job *job) {
    struct cli_job both[2] = {copy_of(before), copy_of(job)};
    struct cli_sweep sweep = {.jobs = both, .job_count = 2, .activity = CONFIRMING};
    sweep.worker.reuses_programs = true;
    uint64_t workers = command->workers;
    command->workers = 1;
    cli_workers_end_kept();
    kit_command_run(command, &sweep);
    command->workers = workers;
    cli_jobs_done(both, 1);
    return both[1];
}

static void stop_reusing(struct kit_command *command, const struct wg_run_result *failed) {
    const struct wg_result_violation *violation = kit_main_violation(failed);
    fputs("waggle: the exporter keeps something from one run to the next, so each run now gets a "
          "new process. In a reused one: ",
          stderr);
    wg_print_safe(violation != NULL ? violation->message : failed->error, stderr);
    fputc('\n', stderr);
    command->reuses_programs = false;
    sim_profile_distrust_reuse();
}

/* Whether `control` always fails after `before`, and at least once as `failed` did. One failure
 * could be chance. If it always fails, in whatever way, reuse is switched off. */
static bool fails_after(struct kit_command *command, const struct cli_job *before,
                        const struct cli_job *control, const struct wg_run_result *failed) {
    bool always_fails = true, is_reproduced = false;
    for (uint32_t i = 1; i <= REPETITIONS && always_fails && command->stopped == 0; i++) {
        struct cli_job again = run_after(command, before, control);
        always_fails = kit_outcome_of(&again) >= KIT_ERROR;
        is_reproduced |= wg_fail_alike(failed, &again.result);
        if (always_fails && i == REPETITIONS && command->reuses_programs) {
            stop_reusing(command, &again.result);
        }
        cli_jobs_done(&again, 1);
    }
    return always_fails && is_reproduced;
}

/* A warm process is faster, so a fault in the sink meets its threads at another moment. That
 * exposes races which a new process rarely has. Leftovers and imitated kills need no such fault. */
static bool make_control(struct kit_command *command, const struct cli_job *job,
                         struct cli_job *ret_control) {
    struct sim_scenario calm = *job->scenario;
    calm.faults = sim_must_zeros((calm.fault_count + 1) * sizeof *calm.faults);
    calm.fault_count = 0;
    for (uint32_t i = 0; i < job->scenario->fault_count; i++) {
        const struct sim_fault_row *row = sim_fault_row(job->scenario->faults[i].kind);
        if (row->targets != SIM_TARGETS_EXPORTER && row->targets != SIM_TARGETS_SERVICE) {
            calm.faults[calm.fault_count++] = job->scenario->faults[i];
        }
    }
    char *name = cli_text("%.70s-control", calm.name);
    bool is_made = kit_command_job_of_copy(command, calm, name, false, ret_control);
    const struct sim_scenario *scenario = ret_control->scenario;
    *ret_control = copy_of(job);
    ret_control->scenario = scenario;
    free(name);
    free(calm.faults);
    return is_made;
}

/* Some runs, such as that of `purge`, end by killing their processes, and leave none to reuse. */
static bool reuse_explains(const struct kit_confirmation *confirmation, const struct cli_job *job) {
    struct kit_command *command = confirmation->command;
    const struct cli_job *steady = confirmation->steady;
    struct cli_job control;
    bool explains = make_control(command, job, &control) &&
                    (fails_after(command, &control, &control, &job->result) ||
                     (steady != NULL && steady->result.verdict == WG_PASSED &&
                      fails_after(command, steady, &control, &job->result)));
    kit_command_job_done(&control, false);
    return explains;
}

/* --- repeating -------------------------------------------------------------------------------- */

struct cli_job kit_repeat_job(struct kit_command *command, const struct cli_job *job) {
    struct cli_job again = copy_of(job);
    struct cli_sweep sweep = {.jobs = &again, .job_count = 1, .activity = CONFIRMING};
    sweep.worker.run_dir = command->folder;
    sweep.worker.writes_sequence = again.has_sequence = again.foreign = true;
    kit_command_run(command, &sweep);
    return again;
}

/* Returns the first repetition that does not pass, or all-zero. `retries` counts the others. */
static struct cli_job repeat(struct kit_confirmation *confirmation, struct cli_job *job,
                             uint32_t most) {
    for (; job->result.retries < most && confirmation->command->stopped == 0;
         job->result.retries++) {
        struct cli_job again = kit_repeat_job(confirmation->command, job);
        if (kit_outcome_of(&again) != KIT_NOTHING_SEEN) {
            return again;
        }
        wg_run_result_done(&confirmation->passed);
        confirmation->passed = again.result;
    }
    return (struct cli_job){0};
}

static void replace_run(struct cli_job *job, struct cli_job other) {
    wg_run_result_done(&job->result);
    other.scenario = job->scenario;
    other.seed = job->seed;
    other.foreign = job->foreign;
    other.baseline = job->baseline;
    other.done = true;
    *job = other;
}

/* An error that is not the user's and does not recur says nothing about the exporter. */
static bool is_caused_by_waggle(const struct kit_confirmation *confirmation,
                                const struct cli_job *job) {
    return (kit_outcome_of(job) == KIT_ERROR && job->status != SIM_RUN_BAD_INPUT) ||
           (confirmation->has_reused && reuse_explains(confirmation, job));
}

bool kit_probe_can_confirm(const struct cli_job *job) {
    const struct wg_run_result *run = &job->result;
    const struct wg_evidence *evidence = wg_evidence_of(run, kit_main_violation(run));
    bool had_no_fault = evidence->last_suspect > 0;
    return evidence->stall == WG_STALL_REQUEST_REJECTED && had_no_fault &&
           job->scenario->exporters->proxy != NULL;
}

/* The job keeps its violations. It gets the probe's evidence, because a new process tells more. */
static bool confirm_by_probe(struct kit_command *command, struct cli_job *job) {
    struct cli_job probe = copy_of(job);
    probe.is_probe = true;
    probe = kit_repeat_job(command, &probe);
    bool is_confirmed = wg_same_symptom(&job->result, &probe.result) && probe.result.evidence;
    if (is_confirmed) {
        struct wg_evidence *earlier = job->result.evidence;
        job->result.evidence = probe.result.evidence;
        job->result.evidence->attempts = earlier->attempts;
        probe.result.evidence = earlier;
        job->has_sequence = true;
    }
    cli_jobs_done(&probe, 1);
    return is_confirmed;
}

bool kit_confirm(struct kit_confirmation *confirmation, struct cli_job *job) {
    struct kit_command *command = confirmation->command;
    enum sim_purpose phase = sim_work_set_phase(SIM_FOR_CONFIRMATION);
    if (kit_probe_can_confirm(job) && confirm_by_probe(command, job)) {
        sim_work_set_phase(phase);
        return true;
    }
    keep_recording(command, job);
    struct cli_job again = repeat(confirmation, job, REPETITIONS);
    bool is_ours = !again.done && command->stopped == 0 && is_caused_by_waggle(confirmation, job);
    if (is_ours) {
        again = repeat(confirmation, job, REPETITIONS_TO_PASS);
    }
    sim_work_set_phase(phase);
    if (command->stopped != 0 && kit_outcome_of(&again) != KIT_FAILED) { /* it has shown nothing */
        cli_jobs_done(&again, 1);
        job->result.retries = 0;
        remove_recording(job);
        return false;
    }
    uint32_t passes = job->result.retries;
    if (is_ours && !again.done) {
        if (job->result.error != NULL) {
            fprintf(stderr, "waggle: %s: this error did not recur: ", job->scenario->name);
            wg_print_safe(job->result.error, stderr);
            fputc('\n', stderr);
        }
        replace_run(job, (struct cli_job){.result = confirmation->passed});
        confirmation->passed = (struct wg_run_result){0};
    } else if (is_ours || kit_outcome_of(&again) >= kit_outcome_of(job)) {
        uint32_t earlier_failures = !is_ours && kit_outcome_of(job) == KIT_FAILED;
        replace_run(job, again);
        if (passes > 0 && kit_outcome_of(job) == KIT_FAILED) {
            job->result.retries = passes + earlier_failures;
            job->result.retries_alike = earlier_failures;
            keep_recording(command, job);
        }
    } else {
        cli_jobs_done(&again, 1);
    }
    if (!wg_is_flaky(&job->result)) {
        remove_recording(job);
    }
    return true;
}
