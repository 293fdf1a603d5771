/* Hands jobs to workers, collects answers, and turns what happens to workers into findings.
 *
 * One loop around poll(): an answer finishes a job; the end of a pipe means that the worker died;
 * a virtual clock that stands still for run_timeout_ns of the run's own time means that it hangs. A
 * death or a hang while exporter code was running is the plugin's failure (the black box says whose
 * and where), unless the machine has caused it. That, and any other, is an error. */
#include "reports/findings/evidence.h"
#include "reports/result_parts.h"
#include "sim/base/reasons.h"
#include "sim/exporter_host/evidence/printed.h"
#include "sim/sweep/denied_files.h"
#include "sim/sweep/idle_processors.h"
#include "sim/sweep/run_size.h"
#include "sim/sweep/sweep.h"
#include "reports/findings/failure.h"
#include "reports/findings/replay_line.h"
#include "reports/report.h"
#include "reports/result_json.h"
#include "reports/text.h"
#include "sim/base/exit_codes.h"
#include "sim/base/memory.h"
#include "sim/os/scratch_orphans.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/os/attached_overlay.h"
#include "sim/os/bpmn_version.h"
#include "sim/os/files.h"
#include "sim/os/full_disk.h"
#include "sim/os/launcher.h"
#include "sim/os/machine_limits.h"
#include "sim/os/own_time.h"
#include "sim/os/secrets/secrets.h"
#include "sim/run/run.h"
#include "sim/scenario/overrides.h"
#include "sim/world/spec/verdict_rules.h"
#include "sim/os/secrets/masked_pipe.h"
#include "sim/sweep/gdb_session.h"
#include "sim/sweep/native_failure.h"
#include "sim/sweep/preload.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_dir_guard.h"
#include "sim/sweep/run_files.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#define WORKERS_MAX 256
#define POLL_MS 50
#define BRIEF_STALL WG_SECOND /* a spare worker would need about as long to start its exporter */
#define CLIENT_GRACE (2 * WG_SECOND) /* lets a short run finish after its test has ended */

struct slot {
    struct cli_worker_process process;
    struct cli_job *job; /* being done, or NULL */
    struct cli_job *retried, retry; /* a red job, while `job` is its retry */
    bool used_foreign;   /* its memory has held somebody else's code */
    int64_t seen_sim_ns, started_ns;
    struct sim_own_time standstill; /* since its last progress */
    int64_t working_ns; /* when it was last seen without a stall */
    uint32_t seen_heartbeats;
    struct cli_time_watch time_watch;
};

struct state {
    struct cli_sweep *sweep;
    struct slot slots[WORKERS_MAX];
    bool dismissed; /* the client from outside: a first signal ends his visit, not the run */
    int64_t client_left_ns; /* when `client_socket` was found closed; 0 = it is open */
    bool has_lost_runs; /* whose workers could not remove their temporary folders */
    uint32_t slot_count, count, next, done, failed;
    int64_t started_ns;
    struct cli_idle_watch idle;
};

static volatile sig_atomic_t caught_signal;

struct signals {
    struct sigaction on_int, on_term, on_pipe;
};

static void on_signal(int number) {
    caught_signal = number;
}

static void catch_signals(struct signals *ret_before) {
    struct sigaction note = {.sa_handler = on_signal};
    struct sigaction ignore = {.sa_handler = SIG_IGN};
    caught_signal = 0;
    sigaction(SIGINT, &note, &ret_before->on_int);
    sigaction(SIGTERM, &note, &ret_before->on_term);
    sigaction(SIGPIPE, &ignore, &ret_before->on_pipe);
}

static void restore_signals(const struct signals *before) {
    sigaction(SIGINT, &before->on_int, NULL);
    sigaction(SIGTERM, &before->on_term, NULL);
    sigaction(SIGPIPE, &before->on_pipe, NULL);
}

/* --- turning answers and accidents into results ----------------------------------------------- */

/* The line to paste that repeats a run. */
static char *make_replay_line(const char *command, const char *path, uint64_t seed) {
    char *word = wg_shell_word(path);
    char *line = sim_must_alloc(strlen(word) + 64);
    sprintf(line, "waggle %s %s --seed %" PRIu64, command, word, seed);
    free(word);
    return line;
}

static char *add_option(char *line, const char *option) {
    size_t len = strlen(line);
    line = sim_must_realloc(line, len + strlen(option) + 1);
    memcpy(line + len, option, strlen(option) + 1);
    return line;
}

/* A worker that died or was killed has no hash, and a complete recording only if it wrote down the
 * death of an exporter's process itself. */
static bool has_recording(const struct cli_sweep *sweep, const struct wg_run_result *result) {
    if (sweep->worker.run_dir == NULL || result->verdict != WG_FAILED) {
        return false;
    }
    char *folder = cli_run_dir_of_run(sweep->worker.run_dir, result);
    char *path = cli_text("%s/" WG_ANSWERS_FILE, folder);
    bool is_complete = result->hash != 0 || sim_plugin_tape_ends_in_death(path);
    free(path);
    free(folder);
    return is_complete;
}

/* A run may hang on what engine assertions do, and on what isolated exporters answered, so the line
 * says it. Their answers are kept of failed runs only: another one has to be made anew. */
static char *replay_line(const struct cli_sweep *sweep, const struct cli_job *job) {
    const char *given = sweep->worker.answers_path;
    bool isolated = sim_scenario_is_isolated(job->scenario);
    bool kept = given != NULL || has_recording(sweep, &job->result);
    const char *overrides = job->scenario->overrides;
    char visited[4096];
    bool differs_from_file =
        sweep->worker.live_step != NULL ||
        (sweep->worker.run_dir != NULL && (sim_overlay_attached_to(job->scenario->path) != NULL ||
                                           cli_reveals_secret(job->scenario, overrides)));
    if (differs_from_file) {
        cli_run_dir_scenario(sweep->worker.run_dir, job->scenario->name, visited, sizeof visited);
    }
    if (job->drawn != NULL) {
        snprintf(visited, sizeof visited, WG_STORED_ANSWERS "%s/%" PRIu64 "/" WG_DRAWN_FILE,
                 job->scenario->name, job->seed);
    }
    bool is_copy = differs_from_file || job->drawn != NULL;
    char *line = sweep->drawer != NULL && !cli_drawn_is_kept(sweep->drawer, job)
                     ? cli_text("%s --seed %" PRIu64, sweep->drawer->command, job->seed)
                     : make_replay_line(isolated && !kept ? "run" : "replay",
                                        is_copy ? visited : job->scenario->path, job->seed);
    if (overrides != NULL && !is_copy) {
        char *options = sim_overrides_as_options(overrides);
        sim_secrets_mask_text(job->scenario->secrets, options);
        line = add_option(line, options);
        free(options);
    }
    if (sweep->worker.assertions_report) {
        line = add_option(line, " --assertions report");
    }
    if (sim_bpmn_version() != NULL) {
        line = add_option(add_option(line, " --zeebe-version "), sim_bpmn_version());
    }
    if (isolated && given != NULL) {
        char *word = wg_shell_word(given);
        line = add_option(add_option(line, WG_ANSWERS_OPTION), word);
        free(word);
    } else if (isolated && kept) {
        char *option = cli_text(WG_ANSWERS_OPTION WG_STORED_ANSWERS "%s/%" PRIu64
                                "/" WG_ANSWERS_FILE, job->scenario->name, job->seed);
        line = add_option(line, option);
        free(option);
    }
    return line;
}

/* What the parent knows better than a worker. */
static void complete_result(const struct cli_sweep *sweep, struct cli_job *job) {
    struct wg_run_result *result = &job->result;
    free(result->scenario);
    free(result->scenario_path);
    free(result->replay);
    result->seed = job->seed;
    result->scenario = sim_must_copy(job->scenario->name);
    result->scenario_path =
        sim_must_copy((job->drawn != NULL ? job->planned : job->scenario)->path);
    result->drawn = sweep->drawer != NULL;
    result->replay = replay_line(sweep, job);
}

void cli_sweep_count(struct cli_sweep *sweep, struct cli_job *job) {
    complete_result(sweep, job);
    wg_reached_add(&sweep->reached, &job->result);
    job->done = true;
}

static bool is_red(const struct wg_run_result *result) {
    return result->verdict == WG_FAILED || result->verdict == WG_ERROR;
}

/* Not in the worker, which may not survive its run. */
static void mask_kept_files(const struct cli_sweep *sweep, const struct slot *slot) {
    const struct cli_job *job = slot->job;
    if (sweep->worker.run_dir != NULL && !job->validate && slot->retried == NULL) {
        const struct wg_run_result run = {.scenario = job->scenario->name, .seed = job->seed};
        char *folder = cli_run_dir_of_run(sweep->worker.run_dir, &run);
        cli_mask_run_files(folder, sweep->secrets != NULL ? sweep->secrets : job->scenario->secrets,
                           cli_monotonic_ns() - slot->started_ns);
        free(folder);
    }
}

static void conclude(struct state *state, struct slot *slot, struct cli_job *job) {
    slot->job = slot->retried = NULL;
    state->done++;
    state->failed += is_red(&job->result) ? 1 : 0;
    job->done = true;
    complete_result(state->sweep, job);
    if (state->sweep->revise != NULL) {
        state->sweep->revise(state->sweep->reviser, job);
    }
    cli_drawn_end(state->sweep->drawer, state->sweep->worker.run_dir, job);
    if (state->sweep->finished != NULL) {
        state->sweep->finished(state->sweep->ctx, job);
    }
    if (state->sweep->reached.counts[WG_REACHED_FAULTS] > 0) { /* else the job may be freed */
        wg_reached_add(&state->sweep->reached, &job->result);
        wg_run_offload(&job->result);
    }
}

/* Its job stays skipped; one that was being retried keeps what is known of it. */
static void abandon(struct state *state, struct slot *slot) {
    state->has_lost_runs = true;
    mask_kept_files(state->sweep, slot);
    if (slot->retried != NULL) {
        conclude(state, slot, slot->retried);
    } else {
        cli_drawn_end(state->sweep->drawer, state->sweep->worker.run_dir, slot->job);
        slot->job = NULL;
    }
}

static bool give_job(struct state *state, struct slot *slot, struct cli_job *job);

static void finish(struct state *state, struct slot *slot) {
    struct cli_job *job = slot->retried != NULL ? slot->retried : slot->job;
    struct wg_run_result *result = &job->result, *again = &slot->retry.result;
    bool is_limited = slot->job->has_reached_limit; /* which says nothing about flakiness */
    mask_kept_files(state->sweep, slot);
    cli_explain_by_denied_files(slot->job);
    if (slot->retried != NULL && sim_is_full_disk_error(again->error)) {
        wg_run_result_done(result); /* the disk may have caused the first failure too */
        *result = *again;
        job->status = slot->retry.status;
    } else if (slot->retried != NULL) {
        result->retries += !is_limited;
        result->retries_alike += !is_limited && wg_fail_alike(result, again);
        wg_run_result_done(again);
    }
    if (sim_is_full_disk_error(result->error)) {
        snprintf(state->sweep->full_disk, sizeof state->sweep->full_disk, "%s", result->error);
    } else if (is_red(result) && !is_limited && result->retries < state->sweep->retries &&
               !cli_has_real_sink(job->scenario)) {
        slot->retried = job;
        slot->retry = (struct cli_job){.scenario = job->scenario, .seed = job->seed};
        slot->retry.foreign = true; /* for a process of its own */
        if (give_job(state, slot, &slot->retry)) {
            return;
        }
    }
    conclude(state, slot, job);
}

static const char *call_name(uint32_t kind) {
    static const char *const names[] = {"validate", "configure", "open",   "export",
                                        "timer",    "close",     "destroy"};
    return kind < sizeof names / sizeof names[0] ? names[kind] : "unknown";
}

/* Makes the result a failed one, for one reason. */
static struct wg_result_violation *only_violation(struct wg_run_result *result) {
    result->verdict = WG_FAILED;
    result->violations = sim_must_zeros(sizeof *result->violations);
    result->violation_count = 1;
    return &result->violations[0];
}

/* A failure of the plugin that was being called. */
static void blame_plugin(struct wg_run_result *result, const struct sim_black_box *box,
                         const char *invariant, const char *reason, const char *what) {
    char exporter[SIM_BLACK_BOX_EXPORTER];
    char message[1100];
    memcpy(exporter, box->exporter, sizeof exporter);
    exporter[sizeof exporter - 1] = '\0';
    int n = snprintf(message, sizeof message, "%s while exporter %s was in its %s call", what,
                     exporter, call_name(box->call_kind));
    if (box->position >= 0 && n > 0 && (size_t)n < sizeof message) {
        snprintf(message + n, sizeof message - (size_t)n, " for position %" PRId64, box->position);
    } else if (box->trial != 0 && box->call_kind == WG_PLUGIN_CLOSE && n > 0 &&
               (size_t)n < sizeof message) {
        snprintf(message + n, sizeof message - (size_t)n,
                 ", at the start of a broker, of an instance that was never opened");
    }
    if (box->call_kind == WG_PLUGIN_OPEN && box->old_metadata != 0) {
        size_t len = strlen(message);
        snprintf(message + len, sizeof message - len,
                 ", when the new build was given the metadata that its predecessor stored");
    }
    if (box->last_words[0] != '\0') {
        size_t len = strlen(message);
        snprintf(message + len, sizeof message - len, ": %.*s", (int)sizeof box->last_words,
                 box->last_words);
    } else if (box->stack_request.response[0] != '\0') {
        size_t len = strlen(message);
        snprintf(message + len, sizeof message - len, ": %.*s",
                 (int)sizeof box->stack_request.response, box->stack_request.response);
    }
    const char *blame = "plugin";
    if (box->not_simulated[0] != '\0' &&
        strncmp(box->not_simulated_for, exporter, sizeof exporter) == 0) {
        size_t len = strlen(message);
        snprintf(message + len, sizeof message - len, SIM_NOT_SIMULATED_NOTE "%.*s",
                 (int)sizeof box->not_simulated, box->not_simulated);
        blame = "configuration";
    }
    sim_reason_require(invariant, reason);
    int64_t position = box->position > 0 ? box->position : 0;
    *only_violation(result) = (struct wg_result_violation){.invariant = sim_must_copy(invariant),
                                                           .reason = sim_must_copy(reason),
                                                           .position = position,
                                                           .blame = sim_must_copy(blame),
                                                           .message = sim_must_copy(message),
                                                           .at_ns = box->sim_ns - box->log.t0,
                                                           .exporter = sim_must_copy(exporter)};
}

/* The engine ended the process itself and left its reason. */
static void blame_engine(struct wg_run_result *result, const struct sim_black_box *box) {
    char message[SIM_BLACK_BOX_ASSERTION];
    memcpy(message, box->assertion, sizeof message);
    message[sizeof message - 1] = '\0';
    *only_violation(result) = (struct wg_result_violation){.invariant = sim_must_copy("assertion"),
                                                           .blame = sim_must_copy("engine"),
                                                           .message = sim_must_copy(message),
                                                           .at_ns = box->assertion_at,
                                                           .partition = box->assertion_partition};
    result->violations->reason = sim_must_copy(sim_reason_name(REASON_ASSERTION_FAILED));
    result->violations->location =
        sim_must(strndup(box->assertion_location, sizeof box->assertion_location));
}

/* The scenario may have asked for just that, and for nothing else that nobody can tell now. */
static void weigh_expected(struct cli_job *job) {
    const struct sim_scenario *scenario = job->scenario;
    struct wg_result_violation *v = &job->result.violations[0];
    struct sim_seen_violation seen = {v->invariant, v->blame, v->exporter, v->partition, v->reason};
    bool met = scenario->expect_count > 0;
    for (uint32_t i = 0; i < scenario->expect_count && met; i++) {
        met = sim_expects_violation(scenario, &scenario->expects[i], &seen);
    }
    if (met && !job->validate) {
        v->expected = true;
        job->result.verdict = WG_PASSED;
    }
}

static void set_error(struct cli_job *job, int status, const char *what, const char *where) {
    char message[SIM_LIMIT_MESSAGE_BYTES + 100];
    snprintf(message, sizeof message, "%s %s", what, where);
    job->result.verdict = WG_ERROR;
    job->result.error = sim_must_copy(message);
    job->status = status;
}

static bool calls_program(const struct sim_scenario *scenario, const struct sim_black_box *box) {
    for (uint32_t i = 0; i < scenario->exporter_count && box->in_call != 0; i++) {
        if (strncmp(scenario->exporters[i].id, box->exporter, sizeof box->exporter) == 0) {
            return scenario->exporters[i].program_json != NULL;
        }
    }
    return false;
}

/* What is known of a run whose worker has ended without a result. */
static void take_black_box(struct state *state, struct slot *slot) {
    struct cli_job *job = slot->job;
    state->has_lost_runs = true;
    const struct sim_black_box *box = slot->process.box;
    job->result = (struct wg_run_result){.sim_ns = box->sim_ns,
                                         .wall_ns = cli_monotonic_ns() - slot->started_ns};
    sim_exporter_log_fill(&box->log, job->scenario, &job->result);
}

/* A shared object that crashes or hangs on a full disk leaves its worker no chance to say so. */
static void note_full_disk(const struct cli_sweep *sweep, struct cli_job *job,
                           struct sim_black_box *box) {
    const char *run_dir = sweep->worker.run_dir;
    bool is_suspect = job->foreign && !job->validate && box->in_call != 0 && box->limit[0] == '\0';
    const char *full = is_suspect ? sim_find_full_disk(run_dir) : NULL;
    if (full == NULL) {
        return;
    }
    sim_describe_full_disk(full, box->limit, sizeof box->limit);
    if (run_dir != NULL) { /* to make room for the results */
        complete_result(sweep, job);
        char *folder = cli_run_dir_of_run(run_dir, &job->result);
        sim_run_folder_discard(folder);
        free(folder);
    }
}

/* To be freed; may be NULL. */
static struct wg_evidence *native_report(const struct state *state, const struct slot *slot,
                                         const char *suspect) {
    const char *run_dir = slot->retried == NULL ? state->sweep->worker.run_dir : NULL;
    return cli_native_report(slot->job, &slot->process, run_dir, suspect);
}

/* For a crash that no call has noticed, such as one in the plugin's own thread. */
static void blame_by_report(struct cli_job *job, const struct sim_black_box *box,
                            const struct wg_evidence *report) {
    *only_violation(&job->result) = (struct wg_result_violation){
        .invariant = sim_must_copy("plugin-crash"),
        .reason = sim_must_copy("crash-outside-call"),
        .blame = sim_must_copy("plugin"),
        .message = cli_text("exporter %s crashed between its calls", report->exporter),
        .at_ns = box->sim_ns - box->log.t0,
        .exporter = sim_must_copy(report->exporter)};
    weigh_expected(job);
}

static void finish_from_box(struct state *state, struct slot *slot) {
    struct cli_job *job = slot->job;
    const struct sim_black_box *box = slot->process.box;
    sim_hit_log_fill(&box->log.hits, box->log.t0, job->scenario, &job->result);
    bool is_explained = job->result.evidence != NULL;
    if (wg_is_stall(wg_failure_cause(&job->result))) {
        size_t len = strnlen(box->evidence, sizeof box->evidence);
        job->result.evidence = wg_evidence_from_text(box->evidence, len);
    }
    const char *run_dir = state->sweep->worker.run_dir;
    if (run_dir != NULL && slot->retried == NULL && job->result.verdict == WG_FAILED) {
        complete_result(state->sweep, job);
        char *folder = cli_run_dir_of_run(run_dir, &job->result);
        if (!is_explained) {
            sim_evidence_add_printed(&job->result, folder);
        }
        free(folder);
        cli_run_files_from_box(run_dir, &job->result, box);
    }
    finish(state, slot);
}

static void fail_job(struct state *state, struct slot *slot, bool hangs, const char *what) {
    struct cli_job *job = slot->job;
    const struct sim_black_box *box = slot->process.box;
    char suspect[sizeof box->exporter];
    snprintf(suspect, sizeof suspect, "%.*s", (int)sizeof suspect - 1, box->exporter);
    struct wg_evidence *report = hangs ? NULL : native_report(state, slot, suspect);
    take_black_box(state, slot);
    note_full_disk(state->sweep, job, slot->process.box);
    if (box->limit[0] != '\0') {
        char when[100];
        snprintf(when, sizeof when, "stopped after %" PRId64 " s of virtual time:",
                 box->sim_ns / WG_SECOND);
        set_error(job, SIM_RUN_INTERNAL, when, box->limit);
        job->has_reached_limit = true;
    } else if (box->own_assertion[0] != '\0') {
        set_error(job, SIM_RUN_INTERNAL, "internal error:", box->own_assertion);
    } else if (box->stop_reason[0] != '\0' && box->in_call != 0) {
        job->result.verdict = WG_ERROR;
        job->result.error = sim_must(strndup(box->stop_reason, sizeof box->stop_reason));
        job->status = SIM_RUN_BAD_INPUT;
    } else if (box->is_breach != 0) {
        blame_plugin(&job->result, box, "plugin-contract", "line-protocol-broken",
                     "the stdio protocol was violated");
        weigh_expected(job);
    } else if (job->validate && job->foreign && !calls_program(job->scenario, box)) {
        set_error(job, SIM_RUN_FOREIGN_CODE, what, "while its shared objects were checked");
    } else if (box->assertion[0] != '\0') {
        blame_engine(&job->result, box);
    } else if (box->in_call != 0 && box->memory_bytes != 0) {
        char taken[100];
        snprintf(taken, sizeof taken,
                 "the process was killed: exporters had allocated %" PRIu64 " MiB",
                 box->memory_bytes >> 20);
        blame_plugin(&job->result, box, "plugin-memory", "limit-exceeded", taken);
        weigh_expected(job);
    } else if (box->in_call != 0) {
        char reason[40];
        snprintf(reason, sizeof reason, "%s-in-%s", hangs ? "timeout" : "crash",
                 call_name(box->call_kind));
        blame_plugin(&job->result, box, hangs ? "plugin-hang" : "plugin-crash", reason, what);
        weigh_expected(job);
    } else if (cli_native_report_is_crash(report)) {
        blame_by_report(job, box, report);
    } else {
        char where[100];
        snprintf(where, sizeof where,
                 "at %" PRId64 " ns of virtual time, outside of any exporter call", box->sim_ns);
        set_error(job, SIM_RUN_INTERNAL, what, where);
    }
    cli_native_explain(job, report);
    finish_from_box(state, slot);
}

static void describe_end(int status, char *out, size_t size) {
    if (WIFSIGNALED(status)) {
        snprintf(out, size, "the process died of signal %d (%s)", WTERMSIG(status),
                 strsignal(WTERMSIG(status)));
    } else {
        snprintf(out, size, "the process ended with code %d", WEXITSTATUS(status));
    }
}

/* A process that was killed before anybody called it again may have left a report too. */
static void take_native_report(const struct state *state, struct slot *slot) {
    struct cli_job *job = slot->job;
    const struct wg_result_violation *cause = wg_failure_cause(&job->result);
    cli_worker_drain(&slot->process);
    struct wg_evidence *report = native_report(state, slot, cause != NULL ? cause->exporter : NULL);
    if (job->result.verdict == WG_PASSED && job->result.violation_count == 0 && !job->validate &&
        cli_native_report_is_unnoticed_crash(report)) {
        free(job->result.violations);
        blame_by_report(job, slot->process.box, report);
    }
    cli_native_explain(job, report);
}

static void take_answer(struct state *state, struct slot *slot) {
    struct cli_worker_process *process = &slot->process;
    char *rest;
    long status = strtol(process->line, &rest, 10);
    int64_t wall_ns = strtoll(rest, &rest, 10);
    size_t offset = (size_t)(rest - process->line);
    struct cli_job *job = slot->job;
    bool good = wg_run_result_from_line(rest, process->line_len - offset, &job->result);
    process->line_len = 0;
    if (!good) {
        cli_worker_reap(process, true);
        fail_job(state, slot, false, "the worker returned an unreadable result");
        return;
    }
    job->status = (int)status;
    job->result.wall_ns = wall_ns;
    if (status != SIM_RUN_OK) {
        job->result.verdict = WG_ERROR;
    }
    take_native_report(state, slot);
    finish(state, slot);
}

/* --- workers ---------------------------------------------------------------------------------- */

static void send_setting(struct slot *slot, const char *name, const char *value) {
    if (value != NULL) {
        char *line = cli_text("%s %s\n", name, value);
        cli_worker_send(&slot->process, line);
        free(line);
    }
}

static bool give_job(struct state *state, struct slot *slot, struct cli_job *job) {
    bool checks_leaks = job->scenario->checks_leaks != 0 && cli_leak_check_needs_setup();
    bool lacks_setup = checks_leaks && !slot->process.checks_leaks;
    /* Own process per seed: what one run of foreign code left behind must not reach the next. */
    if (slot->process.pid != 0 && (job->foreign || slot->used_foreign || lacks_setup)) {
        cli_worker_reap(&slot->process, false);
    }
    if (slot->process.pid == 0) {
        slot->used_foreign = false;
        const struct sim_secrets *secrets =
            state->sweep->secrets != NULL ? state->sweep->secrets : job->scenario->secrets;
        slot->process.secrets =
            job->foreign || sim_scenario_is_isolated(job->scenario) ? secrets : NULL;
        slot->process.checks_leaks = checks_leaks;
        slot->process.has_shared_object = cli_has_shared_object(job->scenario);
        if (!cli_worker_spawn(&slot->process, &state->sweep->worker)) {
            state->sweep->broken = true;
            return false;
        }
    }
    slot->used_foreign = job->foreign;
    slot->job = job;
    slot->started_ns = cli_monotonic_ns();
    slot->working_ns = slot->started_ns;
    slot->standstill = sim_own_time_begin(slot->started_ns);
    slot->seen_sim_ns = 0;
    slot->process.printed.len = 0;
    slot->time_watch = (struct cli_time_watch){.worker = slot->process.pid};
    memset(slot->process.box, 0, sizeof *slot->process.box);
    send_setting(slot, "trial", job->trial);
    send_setting(slot, "set", job->scenario->overrides);
    size_t room = strlen(job->scenario->path) + 64;
    char *line = sim_must_alloc(room);
    if (job->validate) {
        snprintf(line, room, "%s %s\n", job->only_built_in ? "check" : "validate",
                 job->scenario->path);
    } else {
        struct wg_phrase probe = wg_phrase("probe %" PRId64, job->last_position);
        const char *verb = slot->retried != NULL ? "retry"
                           : job->is_probe       ? probe.text
                           : job->twice          ? "twice"
                           : job->is_fresh       ? "fresh"
                                                 : "run";
        snprintf(line, room, "%s %" PRIu64 " %s\n", verb, job->seed, job->scenario->path);
    }
    /* If it cannot be sent the worker is dead, which the reading side will notice. */
    cli_worker_send(&slot->process, line);
    free(line);
    return true;
}

static bool may_start(const struct state *state) {
    const struct cli_sweep *sweep = state->sweep;
    int64_t used = cli_monotonic_ns() - state->started_ns;
    return state->next < state->count && caught_signal == 0 && !sweep->broken &&
           !sweep->is_enough && (sweep->max_fail == 0 || state->failed < sweep->max_fail) &&
           (sweep->time_budget_ns == 0 || used < sweep->time_budget_ns) &&
           (sweep->must_wait == NULL || !sweep->must_wait(sweep->source));
}

static void start_job(struct state *state, struct slot *slot, struct cli_job *job) {
    struct cli_sweep *sweep = state->sweep;
    if (sweep->drawer != NULL && !cli_drawn_begin(sweep->drawer, sweep->worker.run_dir, job)) {
        sweep->broken = true;
    } else if (!give_job(state, slot, job)) {
        cli_drawn_end(sweep->drawer, sweep->worker.run_dir, job);
    }
}

static bool is_stalled(const struct slot *slot) {
    return __atomic_load_n(&slot->process.box->is_stalled, __ATOMIC_RELAXED) != 0;
}

static uint32_t count_working(const struct state *state) {
    int64_t now = cli_monotonic_ns();
    uint32_t count = 0;
    for (const struct slot *slot = state->slots; slot < state->slots + state->slot_count; slot++) {
        count += slot->job != NULL && (!is_stalled(slot) || now - slot->working_ns < BRIEF_STALL);
    }
    return count;
}

static bool needs_worker(const struct state *state) {
    return state->sweep->spare_workers == 0 ||
           count_working(state) < state->sweep->workers + state->idle.more_workers;
}

/* Fewer workers than processors were chosen on purpose. Runs that share a sink take turns. */
static void watch_processors(struct state *state) {
    bool could_use_more =
        !needs_worker(state) && state->sweep->workers >= sysconf(_SC_NPROCESSORS_ONLN);
    for (const struct slot *slot = state->slots; slot < state->slots + state->slot_count; slot++) {
        could_use_more &= slot->job == NULL || !cli_waits_for_sink(slot->process.box);
    }
    cli_idle_check(&state->idle, cli_monotonic_ns(), could_use_more, cli_machine_idle_ns);
}

static bool start_jobs(struct state *state) {
    bool busy = false;
    for (uint32_t i = 0; i < state->slot_count; i++) {
        struct slot *slot = &state->slots[i];
        if (slot->job == NULL && may_start(state) && needs_worker(state)) {
            struct cli_sweep *sweep = state->sweep;
            struct cli_job *job = sweep->next_job != NULL ? sweep->next_job(sweep->source)
                                                          : &sweep->jobs[state->next];
            state->next++;
            if (job != NULL) {
                start_job(state, slot, job);
            }
        }
        busy = busy || slot->job != NULL;
    }
    return busy;
}

/* A stop for a reason of Waggle's may have killed the exporter's process. */
static void note_machine_end(struct sim_black_box *box, int status) {
    if (sim_machine_has_ended(status) && box->limit[0] == '\0' && box->stop_reason[0] == '\0') {
        const char *process = box->imitates_child != 0 ? "an exporter's process" : "the worker";
        sim_describe_machine_end(status, process, box->limit, sizeof box->limit);
    }
}

static void on_end(struct state *state, struct slot *slot) {
    char what[120] = "the worker's pipe for results was closed";
    bool has_ended = cli_worker_halt(&slot->process);
    int status = cli_worker_reap(&slot->process, true);
    if (has_ended) {
        describe_end(status, what, sizeof what);
        note_machine_end(slot->process.box, status);
    }
    if (caught_signal == 0) {
        fail_job(state, slot, false, what);
    } else {
        abandon(state, slot);
    }
}

static void on_readable(struct state *state, struct slot *slot) {
    enum cli_worker_read read = cli_worker_read(&slot->process);
    if (read == CLI_WORKER_LINE) {
        take_answer(state, slot);
    } else if (read == CLI_WORKER_END) {
        on_end(state, slot);
    }
}

/* The worker may wait for the response for half of the notice, which must not cause a timeout. */
static void request_stack(const struct slot *slot, int64_t waited_ns, int64_t limit_ns) {
    struct sim_stack_request *request = &slot->process.box->stack_request;
    const int64_t notice_ns = 10 * WG_SECOND;
    bool is_open = (limit_ns > notice_ns && waited_ns >= limit_ns - notice_ns) ||
                   slot->time_watch.due != CLI_IN_TIME;
    __atomic_store_n(&request->is_open, is_open, __ATOMIC_RELAXED);
    if (!is_open) {
        request->response[0] = '\0';
    }
}

static void measure_standstill(struct slot *slot, uint32_t heartbeats, int64_t now) {
    const struct sim_black_box *box = slot->process.box;
    int64_t sim_ns = __atomic_load_n(&box->sim_ns, __ATOMIC_RELAXED);
    if (sim_ns != slot->seen_sim_ns || heartbeats != slot->seen_heartbeats ||
        __atomic_load_n(&box->waits, __ATOMIC_RELAXED) != 0) {
        slot->seen_heartbeats = heartbeats;
        slot->seen_sim_ns = sim_ns;
        slot->standstill = sim_own_time_begin(now);
    } else if (__atomic_load_n(&box->awaits_jvm, __ATOMIC_RELAXED) != 0) {
        cli_time_excuse(&slot->time_watch, now - slot->standstill.sampled_ns);
        sim_own_time_skip(&slot->standstill, now);
    } else {
        cli_time_excuse(&slot->time_watch,
                        sim_own_time_update(&slot->standstill, slot->process.pid, now));
    }
}

static void blame_machine(struct sim_black_box *box, const struct sim_own_time *standstill) {
    if (box->awaits_jvm == 0) {
        sim_own_time_explain(standstill, box->limit, sizeof box->limit);
        return;
    }
    snprintf(box->limit, sizeof box->limit,
             "a JVM has not started within %" PRId64 " s, so the exporter's code has not run. If "
             "the machine is busy, use fewer workers (-j), or raise --run-timeout",
             (standstill->sampled_ns - standstill->began_ns) / WG_SECOND);
}

static void check_progress(struct state *state, struct slot *slot) {
    int64_t now = cli_monotonic_ns(), limit_ns = state->sweep->run_timeout_ns;
    uint32_t heartbeats = __atomic_load_n(&slot->process.box->heartbeats, __ATOMIC_RELAXED);
    measure_standstill(slot, heartbeats, now);
    slot->working_ns = is_stalled(slot) ? slot->working_ns : now;
    request_stack(slot, slot->standstill.had_ns, limit_ns);
    if (heartbeats == SIM_HEARTBEATS_ENDED) {
        cli_worker_reap(&slot->process, true);
        fail_job(state, slot, true, "nothing happened for 15 minutes or more, with clock jumps,");
    } else if (slot->standstill.had_ns >= limit_ns) {
        char what[120];
        snprintf(what, sizeof what, "virtual time did not advance for %.1f s",
                 (double)limit_ns / 1e9);
        cli_worker_reap(&slot->process, true);
        fail_job(state, slot, true, what);
    } else if (sim_own_time_is_overdue(&slot->standstill, limit_ns)) {
        cli_worker_reap(&slot->process, true);
        blame_machine(slot->process.box, &slot->standstill);
        fail_job(state, slot, true, "");
    }
}

static void check_time_limit(struct state *state, struct slot *slot) {
    struct cli_job *job = slot->job;
    const struct sim_black_box *box = slot->process.box;
    job->time_verdict = cli_time_check(&slot->time_watch, state->sweep->run_limit_ns,
                                       state->sweep->run_timeout_ns, job->scenario, box);
    job->was_stopped_for_pace = slot->time_watch.due == CLI_IN_TIME &&
                                cli_time_is_slow(&slot->time_watch, job->pace_limit_ns, box);
    if (job->was_stopped_for_pace) {
        job->time_verdict = CLI_TOO_SLOW;
    }
    if (job->time_verdict != CLI_IN_TIME) {
        cli_worker_reap(&slot->process, true);
        take_black_box(state, slot);
        cli_time_explain(&slot->time_watch, job->time_verdict, job->scenario, box, &job->result);
        finish_from_box(state, slot);
    }
}

static void wait_for_answers(struct state *state) {
    struct pollfd fds[3 * WORKERS_MAX]; /* for answers, and then for output */
    struct slot *slots[WORKERS_MAX];
    bool dead[WORKERS_MAX]; /* before the poll: then all that it wrote is there to be read */
    nfds_t count = 0;
    for (uint32_t i = 0; i < state->slot_count; i++) {
        if (state->slots[i].job != NULL) {
            slots[count] = &state->slots[i];
            dead[count] = cli_worker_is_dead(&state->slots[i].process);
            fds[count++] = (struct pollfd){.fd = state->slots[i].process.answers_fd,
                                           .events = POLLIN};
        }
    }
    for (nfds_t i = 0; i < count; i++) {
        fds[count + i] =
            (struct pollfd){.fd = sim_masked_pipe_output(slots[i]->process.err), .events = POLLIN};
        fds[2 * count + i] =
            (struct pollfd){.fd = sim_masked_pipe_output(slots[i]->process.out), .events = POLLIN};
    }
    if (poll(fds, 3 * count, POLL_MS) < 0 && errno != EINTR) {
        state->sweep->broken = true;
        return;
    }
    for (nfds_t i = 0; i < count; i++) {
        cli_worker_drain(&slots[i]->process);
        if ((fds[i].revents & (POLLIN | POLLHUP | POLLERR)) != 0) {
            on_readable(state, slots[i]);
        } else if (dead[i]) {
            on_end(state, slots[i]); /* something that a plugin forked holds the pipe open */
        }
        if (slots[i]->job != NULL) {
            check_progress(state, slots[i]);
        }
        if (slots[i]->job != NULL) {
            check_time_limit(state, slots[i]);
        }
    }
}

static bool has_lost_client(struct state *state) {
    struct pollfd client = {.fd = state->sweep->client_socket, .events = POLLRDHUP};
    const struct sim_black_box *box = state->slots[0].process.box;
    if (client.fd == 0 || box == NULL || __atomic_load_n(&box->has_verdict, __ATOMIC_RELAXED)) {
        return false;
    }
    if (state->client_left_ns == 0 && poll(&client, 1, 0) > 0) {
        state->client_left_ns = cli_monotonic_ns();
    }
    return state->client_left_ns != 0 &&
           cli_monotonic_ns() - state->client_left_ns > CLIENT_GRACE;
}

static void dismiss_visitor(struct state *state) {
    if (state->sweep->worker.live_step == NULL) {
        return;
    }
    if (caught_signal != 0 && !state->dismissed) {
        state->dismissed = true;
        caught_signal = 0;
    }
    struct sim_black_box *box = state->slots[0].process.box;
    if (state->dismissed && box != NULL) { /* again and again: the worker may not have begun */
        __atomic_store_n(&box->stop, 1, __ATOMIC_RELAXED);
    }
    if (has_lost_client(state)) {
        caught_signal = SIGTERM;
    }
}

/* What still runs is given up; its jobs stay skipped. */
static void give_up(struct state *state) {
    for (uint32_t i = 0; i < state->slot_count; i++) {
        if (state->slots[i].job != NULL) {
            cli_worker_reap(&state->slots[i].process, true);
            abandon(state, &state->slots[i]);
        }
    }
}

static bool must_stop(const struct state *state) {
    int64_t budget = state->sweep->time_budget_ns;
    int64_t grace = state->sweep->has_no_grace ? 0 : CLI_BUDGET_GRACE_NS;
    return caught_signal != 0 || state->sweep->broken ||
           (budget != 0 && cli_monotonic_ns() - state->started_ns > budget + grace);
}

/* --- the sweep -------------------------------------------------------------------------------- */

static const char *limit_reached(const struct state *state) {
    const struct cli_sweep *sweep = state->sweep;
    if (state->done == state->count || caught_signal != 0 || sweep->broken) {
        return NULL;
    }
    return sweep->max_fail != 0 && state->failed >= sweep->max_fail ? "--max-fail"
                                                                    : "--time-budget";
}

void cli_sweep_count_rest(struct cli_sweep *sweep) {
    for (uint32_t i = 0; i < sweep->job_count; i++) {
        if (sweep->jobs[i].earlier) {
            wg_reached_add(&sweep->reached, &sweep->jobs[i].result);
            sweep->jobs[i].done = true;
        } else if (!sweep->jobs[i].done) {
            sweep->jobs[i].result.verdict = WG_SKIPPED;
            sweep->jobs[i].result.is_skipped_on_request = sweep->stopped_by != NULL;
            complete_result(sweep, &sweep->jobs[i]);
        }
    }
}

static struct cli_running running_of(const struct state *state) {
    struct cli_running running = {.started_ns = INT64_MAX};
    for (uint32_t i = 0; i < state->slot_count; i++) {
        const struct slot *slot = &state->slots[i];
        const struct sim_black_box *box = slot->job != NULL ? slot->process.box : NULL;
        int64_t end = box == NULL ? 0 : __atomic_load_n(&box->heals_at_ns, __ATOMIC_RELAXED);
        if (box == NULL || end <= box->log.t0) {
            continue;
        }
        int64_t length = end - box->log.t0, at = slot->seen_sim_ns - box->log.t0;
        at = at > 0 ? at : 0;
        running.share += sim_run_share_done(slot->job->scenario, &box->work, at, length);
        if (slot->started_ns < running.started_ns) {
            running = (struct cli_running){running.share, slot->started_ns, at, length,
                                           sim_run_has_backlog(slot->job->scenario, &box->work)};
        }
    }
    return running;
}

/* Names the run that began first. */
static void remind(const struct state *state, struct cli_running running) {
    const struct slot *first = NULL;
    for (const struct slot *slot = state->slots; slot < state->slots + state->slot_count; slot++) {
        if (slot->job != NULL && (first == NULL || slot->started_ns < first->started_ns)) {
            first = slot;
        }
    }
    if (first != NULL && state->sweep->activity != NULL) {
        cli_progress_remind(state->sweep->activity, first->job->scenario->name,
                            running.started_ns == first->started_ns ? &running : NULL);
    }
}

static void begin_workers(struct state *state) {
    static char kept_tag[SIM_SCRATCH_TAG_BYTES];
    struct cli_sweep *sweep = state->sweep;
    static bool has_removed_orphans;
    if (!has_removed_orphans) {
        sim_scratch_remove_orphans();
        has_removed_orphans = true;
    }
    cli_workers_adopt();
    if (!sweep->keeps_workers) {
        sim_scratch_make_tag(sweep->worker.scratch_tag);
        return;
    }
    if (kept_tag[0] == '\0') {
        sim_scratch_make_tag(kept_tag);
    }
    memcpy(sweep->worker.scratch_tag, kept_tag, sizeof kept_tag);
    for (uint32_t i = 0; i < sweep->workers; i++) {
        cli_worker_take_kept(&state->slots[i].process);
    }
}

/* From the back, so that the first and warmest one is the first again. */
static void end_workers(struct state *state) {
    for (uint32_t i = state->slot_count; i-- > 0;) {
        struct slot *slot = &state->slots[i];
        if (state->sweep->keeps_workers && i < state->sweep->workers && !slot->used_foreign) {
            cli_worker_keep(&slot->process);
        }
        cli_worker_done(&slot->process);
    }
    cli_workers_bury();
}

void cli_sweep_run(struct cli_sweep *sweep) {
    struct state *state = sim_must_zeros(sizeof *state);
    struct cli_progress progress;
    struct signals before;
    state->sweep = sweep;
    state->started_ns = cli_monotonic_ns();
    sweep->workers = sweep->workers > WORKERS_MAX ? WORKERS_MAX : sweep->workers;
    state->slot_count = sweep->workers + sweep->spare_workers;
    state->slot_count = state->slot_count > WORKERS_MAX ? WORKERS_MAX : state->slot_count;
    sweep->worker.traces_exceptions =
        sweep->worker.run_dir != NULL && (sweep->next_job ? sweep->pending : sweep->job_count) == 1;
    catch_signals(&before);
    begin_workers(state);
    state->count = sweep->next_job != NULL ? sweep->pending : sweep->job_count;
    cli_progress_start(&progress, state->count, sweep->quiet);
    while (start_jobs(state) && !must_stop(state)) {
        watch_processors(state);
        remind(state, running_of(state));
        wait_for_answers(state);
        cli_gdb_serve();
        sim_launcher_check();
        dismiss_visitor(state);
        cli_progress_update(&progress, state->done, state->failed, running_of(state));
    }
    cli_gdb_settle();
    give_up(state);
    sweep->stopped_by = limit_reached(state);
    cli_progress_end(&progress);
    cli_sweep_count_rest(sweep);
    end_workers(state);
    if (state->has_lost_runs || !sweep->keeps_workers) {
        sim_scratch_remove_tagged(sweep->worker.scratch_tag);
    }
    sweep->interrupted = caught_signal;
    restore_signals(&before);
    free(state);
}

void cli_jobs_done(struct cli_job *jobs, uint32_t count) {
    for (uint32_t i = 0; i < count; i++) {
        wg_run_result_done(&jobs[i].result);
    }
}
