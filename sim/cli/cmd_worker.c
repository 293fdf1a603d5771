/* `__worker`: what our own binary does when a parent started it. Reads one job per line from stdin
 * ("run SEED PATH", "validate PATH", "check PATH") and answers each with one line "STATUS WALL_NS RESULT" on
 * descriptor 3. Descriptor 4 is the black box. Anything may kill it at any time; the parent then
 * reads the black box. In place of "run", "twice" repeats also a run that passes, and "retry" keeps
 * no files; "fresh" gives brokers new programs; "probe LAST_POSITION" runs a probe. */
#include "reports/result_json.h"
#include "sim/base/fatal.h"
#include "sim/base/heartbeat.h"
#include "sim/base/limit.h"
#include "sim/base/memory.h"
#include "sim/cli/cli.h"
#include "sim/cli/live/live_session.h"
#include "sim/exporter_host/isolation/program_pool.h"
#include "sim/exporter_host/isolation/side_channel.h"
#include "sim/exporter_host/sequence.h"
#include "sim/os/child_process.h"
#include "sim/os/user_setup.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/run/faults/timing.h"
#include "sim/run/run.h"
#include "sim/run/sanitizer.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sinks/database/database.h"
#include "sim/sweep/run_dir_guard.h"
#include "sim/sweep/divergence.h"
#include "sim/sweep/native_worker.h"
#include "sim/sweep/provenance.h"
#include "sim/sweep/recording_header.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_size.h"
#include "sim/sweep/selection.h"
#include "sim/sweep/trials.h"
#include "sim/sweep/worker_process.h"
#include "waggle/env.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <jansson.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#define ANSWERS_FD 3
#define BOX_FD 4
#define SOCKET_FD 5

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define SANITIZED 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define SANITIZED 1
#endif
#endif
#ifndef SANITIZED
#define SANITIZED 0
#endif

struct worker {
    char *overrides; /* from a line "set OVERRIDES", for the next job only */
    char *trial;     /* likewise, from a line "trial TRIAL" before that (trials.h) */
    int64_t last_position; /* see struct cli_job */
    bool writes_sequence, records;
    bool reuses; /* programs and databases */
    const char *run_dir, *choices_path, *answers_path, *until, *trace_filter;
    uint32_t env_flags;
    bool perturb, twice, trace;
    bool timelines; /* of every run, not only of failed ones */
    bool histories; /* same */
    bool coverage;
    bool live;         /* its one run is visited by HTTP clients */
    const char *live_settings; /* live_session.h */
    bool is_validated;
    bool keep_storage; /* of exporters, also of runs that passed */
    struct sim_black_box *box;
    FILE *answers, *drawn;
    char *choices_header; /* for that scenario */
    struct sim_scenario *scenario; /* of the last job */
};

static const struct cli_option options[] = {
    {"run-dir", 0, "DIR", NULL},  {"choices", 0, "FILE", NULL}, {"no-shortcuts", 0, "N", NULL},
    {"perturb", 0, NULL, NULL},   {"twice", 0, NULL, NULL},     {"trace", 0, NULL, NULL},
    {"report-assertions", 0, NULL, NULL}, {"timelines", 0, NULL, NULL},
    {"history", 0, NULL, NULL}, {"coverage", 0, NULL, NULL}, {"live", 0, "WORD", NULL},
    {"validated", 0, NULL, NULL}, {"reuse-programs", 0, NULL, NULL}, {"sequence", 0, NULL, NULL},
    {"answers", 0, "FILE", NULL}, {"keep-storage", 0, NULL, NULL}, {"until", 0, "WHERE", NULL},
    {"drawn", 0, "FILE", NULL}, {"scratch-tag", 0, "TAG", NULL}, {"record", 0, NULL, NULL},
    {"exceptions", 0, NULL, NULL}, {"trace-filter", 0, "TEXT", NULL},
};

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct worker *worker = ctx;
    if (option == NULL) {
        return false;
    }
    if (strcmp(option->name, "run-dir") == 0) {
        worker->run_dir = value;
    } else if (strcmp(option->name, "choices") == 0) {
        worker->choices_path = value;
    } else if (strcmp(option->name, "live") == 0) {
        worker->live = true;
        worker->live_settings = value;
        fcntl(SOCKET_FD, F_SETFD, FD_CLOEXEC); /* not for what plugins start */
    } else if (strcmp(option->name, "answers") == 0) {
        worker->answers_path = value;
    } else if (strcmp(option->name, "until") == 0) {
        worker->until = value;
    } else if (strcmp(option->name, "trace-filter") == 0) {
        worker->trace_filter = value;
    } else if (strcmp(option->name, "drawn") == 0) {
        worker->drawn = fopen(value, "wbe");
        return worker->drawn != NULL;
    } else if (strcmp(option->name, "scratch-tag") == 0) {
        sim_scratch_use_tag(value);
    } else if (strcmp(option->name, "validated") == 0) {
        worker->is_validated = true;
    } else if (strcmp(option->name, "reuse-programs") == 0) {
        worker->reuses = true;
    } else if (strcmp(option->name, "record") == 0) {
        worker->records = true;
    } else if (strcmp(option->name, "sequence") == 0) {
        worker->writes_sequence = true;
    } else if (strcmp(option->name, "exceptions") == 0) {
        sim_side_channel_trace_exceptions();
    } else if (strcmp(option->name, "keep-storage") == 0) {
        worker->keep_storage = true;
    } else if (strcmp(option->name, "no-shortcuts") == 0) {
        worker->env_flags |= (uint32_t)strtoul(value, NULL, 10);
    } else if (strcmp(option->name, "report-assertions") == 0) {
        worker->env_flags |= WG_ENV_ASSERTIONS_REPORT;
    } else if (strcmp(option->name, "timelines") == 0) {
        worker->timelines = true;
    } else if (strcmp(option->name, "history") == 0) {
        worker->histories = true;
    } else if (strcmp(option->name, "coverage") == 0) {
        worker->coverage = true;
    } else if (strcmp(option->name, "perturb") == 0) {
        worker->perturb = true;
    } else if (strcmp(option->name, "twice") == 0) {
        worker->twice = true;
    } else {
        worker->trace = true;
    }
    return true;
}

/* A plugin that eats all memory must not take the machine with it. */
static void set_limits(void) {
    struct rlimit no_core = {0, 0};
    setrlimit(RLIMIT_CORE, &no_core);
    sim_raise_open_files();
    if (!SANITIZED && !sim_sanitizer_is_loaded()) {
        struct rlimit space = {RLIM_INFINITY, RLIM_INFINITY};
        getrlimit(RLIMIT_AS, &space); /* the hard limit stays: programs get a limit of their own */
        space.rlim_cur = sim_memory_limit() < space.rlim_max ? sim_memory_limit() : space.rlim_max;
        setrlimit(RLIMIT_AS, &space);
    }
}

/* What a run gives back serves the next one: pages that went back to the system would have to be
 * touched anew by every seed. Only arrays of a size that few runs have are mapped by themselves. */
static void keep_memory(void) {
#if defined(__GLIBC__)
    mallopt(M_TRIM_THRESHOLD, 512 << 20);
    mallopt(M_MMAP_THRESHOLD, 4 << 20);
    mallopt(M_TOP_PAD, 1 << 20);
#endif
}

/* They have had their effect. */
static void forget_tunables(void) {
    const char *tunables = getenv(CLI_WORKER_TUNABLES);
    if (tunables != NULL && strcmp(tunables, CLI_WORKER_HUGE_PAGES) == 0) {
        unsetenv(CLI_WORKER_TUNABLES);
    }
}

static int64_t monotonic_ns(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

static void set_error(struct wg_run_result *result, const char *message) {
    free(result->error);
    result->error = strdup(message);
    result->verdict = WG_ERROR;
}

static void answer(struct worker *worker, int status, int64_t wall_ns,
                   const struct wg_run_result *result) {
    char *line = wg_run_result_to_line(result);
    fprintf(worker->answers, "%d %" PRId64 " %s\n", status, wall_ns, line);
    fflush(worker->answers);
    free(line);
}

static bool is_loaded(const struct worker *worker, const char *path) {
    const struct sim_scenario *scenario = worker->scenario;
    return scenario != NULL && strcmp(scenario->path, path) == 0 &&
           strcmp(scenario->overrides != NULL ? scenario->overrides : "",
                  worker->overrides != NULL ? worker->overrides : "") == 0;
}

static bool load(struct worker *worker, const char *path) {
    /* A worker that outlives its sweep may find another scenario under the same name. */
    if (!worker->reuses && is_loaded(worker, path)) {
        return true;
    }
    struct sim_diagnostics diagnostics = {0};
    sim_scenario_free(worker->scenario);
    worker->scenario = NULL;
    bool good =
        sim_scenario_load_overridden(path, worker->overrides, &worker->scenario, &diagnostics) == 0;
    sim_diagnostics_done(&diagnostics);
    if (good) {
        cli_use_recorded_behaviour(worker->answers_path, worker->choices_path, worker->scenario);
        cli_native_prepare_worker(worker->scenario);
    }
    free(worker->choices_header);
    worker->choices_header = good ? cli_choices_header(worker->scenario, worker->run_dir) : NULL;
    return good;
}

/* For exporters that write files, user-supplied code, and the recorded responses of real sinks. */
static bool wants_folder(const struct sim_scenario *scenario) {
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const char *type = scenario->exporters[i].type;
        if (type == NULL || strcmp(type, "ndjson") == 0 || scenario->exporters[i].url != NULL ||
            scenario->exporters[i].assertion != NULL) {
            return true;
        }
    }
    return false;
}

/* Somebody else's code in this process: it may have storage of its own, which shows in the run. */
static bool may_store(const struct sim_scenario *scenario) {
    bool any = false;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        any = any || (scenario->exporters[i].path != NULL && scenario->exporters[i].isolated == 0);
    }
    return any;
}

static bool has_stored(const struct worker *worker, const struct wg_run_result *result) {
    bool any = false;
    for (uint32_t i = 0; i < result->export_count; i++) {
        any = any || result->exports[i].sink == WG_SINK_UNSEEN;
    }
    return any && may_store(worker->scenario);
}

/* A failed run again, now with its choices recorded: the same hash, or the run means nothing. What
 * isolated exporters did outside is not done again: their answers are those of the first time. */
static void repeat(struct worker *worker, struct sim_run_options *run,
                   struct wg_run_result *result, const char *folder) {
    struct wg_run_result second = {0};
    bool record = result->verdict == WG_FAILED && folder[0] != '\0' &&
                  cli_make_folders(folder) && run->choices_path == NULL;
    run->record_choices = record;
    run->timeline = record;
    run->history = record;
    run->output_dir = record ? folder : run->output_dir;
    run->trace = NULL;
    char answers[4200];
    if (sim_scenario_is_isolated(worker->scenario) && run->answers_path == NULL) {
        snprintf(answers, sizeof answers, "%s/" SIM_ANSWERS_FILE, folder);
        run->answers_path = answers;
    }
    run->earlier = result->verdict == WG_FAILED ? result : NULL;
    int status = sim_run(run, &second);
    run->earlier = NULL;
    if (status != SIM_RUN_OK || second.hash != result->hash ||
        second.claim_hash != result->claim_hash) {
        char message[600];
        bool in_facts = second.hash != result->hash;
        cli_describe_divergence(run, in_facts ? result->hash : result->claim_hash,
                                in_facts ? second.hash : second.claim_hash, message,
                                sizeof message);
        set_error(result, message);
    }
    wg_run_result_done(&second);
    run->answers_path = worker->answers_path;
}

/* With HTTP clients, whose requests the scenario gets as steps: repeated, it needs nobody. */
static int run_live(const struct worker *worker, struct sim_run_options *run,
                    struct wg_run_result *result) {
    char file[4096];
    cli_run_dir_scenario(worker->run_dir, worker->scenario->name, file, sizeof file);
    struct live_options live = {.socket = SOCKET_FD,
                                .settings = live_settings_from_word(worker->live_settings),
                                .run_dir = worker->run_dir,
                                .scenario = worker->scenario,
                                .file = file,
                                .box = worker->box};
    sim_fix_moments(worker->scenario, run->seed); /* the run must see the session's new steps */
    run->session = live_session_new(&live);
    if (run->session == NULL) {
        set_error(result, "there is no HTTP server");
        return SIM_RUN_INTERNAL;
    }
    int status = sim_run(run, result);
    live_session_end(run->session);
    run->session = NULL;
    return status;
}

/* `scenario` is a copy. Returns its new list of skipped records, to be freed. */
static wg_position *withhold_after(struct sim_scenario *scenario, wg_position last) {
    enum { WITHHELD = 1 << 16 }; /* far more than a log that is shrunk has */
    struct sim_cluster_options *cluster = &scenario->cluster;
    uint32_t own = cluster->skip_record_count;
    wg_position *all = sim_must_alloc((own + WITHHELD) * sizeof *all);
    for (uint32_t i = 0; i < own + WITHHELD; i++) {
        all[i] = i < own ? cluster->skip_records[i] : ++last;
    }
    cluster->skip_records = all;
    cluster->skip_record_count += WITHHELD;
    return all;
}

static int run_probe(const struct worker *worker, struct sim_run_options run,
                     struct wg_run_result *result) {
    struct sim_scenario scenario = *run.scenario;
    wg_position last = worker->last_position;
    wg_position *skipped = last > 0 ? withhold_after(&scenario, last) : NULL;
    run.scenario = &scenario;
    run.is_probe = run.brief = true;
    int status = sim_run(&run, result);
    if (run.output_dir != NULL) { /* a replay would not end where the probe has */
        cli_remove_files(run.output_dir, SIM_ANSWERS_FILE);
    }
    free(skipped);
    return status;
}

static int run_once(const struct worker *worker, struct sim_run_options run,
                    struct wg_run_result *result) {
    if (worker->trial != NULL) {
        return cli_trial_run_here(worker->trial, run, result);
    }
    char *path = worker->records ? cli_text("%s" CLI_WORKER_RECORDING, run.scenario->path) : NULL;
    run.record_path = path;
    int status = sim_run(&run, result);
    if (path != NULL && result->verdict == WG_PASSED) {
        remove(path);
    }
    free(path);
    return status;
}

enum verb { RUN, TWICE, FRESH, RETRY, PROBE };

/* Isolated exporters may have threads and clocks of their own: they owe no second run alike. */
static bool is_comparable(const struct worker *worker, const struct wg_run_result *result) {
    return !sim_scenario_is_isolated(worker->scenario) &&
           cli_stayed_inside(worker->scenario, result);
}

/* A failed run is repeated to record its choices and history. That would take too long for a long
 * one, and an exporter with its own storage would store everything a second time. */
static bool needs_recording(const struct worker *worker, const struct sim_run_options *run,
                            const struct wg_run_result *result) {
    return result->verdict == WG_FAILED && !has_stored(worker, result) &&
           !(run->timeline && result->committed >= SIM_LONG_RUN_RECORDS);
}

/* Without the sequence, each failure would have to be repeated to assign it to a finding. */
static void open_sequence(const struct worker *worker, const char *folder) {
    char *path = NULL;
    if (worker->writes_sequence && folder[0] != '\0' && cli_make_folders(folder)) {
        path = cli_text("%s/" SIM_SEQUENCE_FILE, folder);
    } else if (worker->records && worker->reuses) {
        path = cli_text("%s" CLI_WORKER_SEQUENCE, worker->scenario->path);
    }
    if (path != NULL) {
        sim_sequence_open(path);
    }
    free(path);
}

static void settle_folder(const struct worker *worker, const char *folder, bool has_passed,
                          int64_t age_ns) {
    if (has_passed && cli_has_shared_object(worker->scenario)) {
        cli_native_pass_on_report(folder);
    }
    if (has_passed && !worker->keep_storage) {
        sim_run_folder_discard(folder);
    }
    if (cli_has_real_sink(worker->scenario)) { /* the command lacks the logins seen here */
        cli_mask_run_files(folder, worker->scenario->secrets, age_ns);
    }
    rmdir(folder); /* stays if something was written into it */
}

static bool may_crash(const struct sim_scenario *scenario) {
    bool has_faulty = false;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const char *type = scenario->exporters[i].type;
        has_faulty |= type != NULL && strcmp(type, "faulty") == 0;
    }
    return has_faulty || cli_has_shared_object(scenario);
}

static void run_job(struct worker *worker, enum verb verb, uint64_t seed, const char *path) {
    struct wg_run_result result = {0};
    if (!load(worker, path)) {
        set_error(&result, "the scenario changed while it was running");
        answer(worker, SIM_RUN_INTERNAL, 0, &result);
        wg_run_result_done(&result);
        return;
    }
    if (worker->reuses) {
        sim_program_pool_enable(verb == FRESH);
        sim_database_enable_reuse();
    }
    if (worker->trace && may_crash(worker->scenario)) {
        setvbuf(stdout, NULL, _IOLBF, 0); /* a crash must not lose the events that led to it */
    }
    memset(worker->box, 0, sizeof *worker->box);
    worker->box->seed = seed;
    worker->box->position = -1;
    char folder[4096] = "";
    if (worker->run_dir != NULL && verb != RETRY) {
        snprintf(folder, sizeof folder, "%s/runs/%s/%" PRIu64, worker->run_dir,
                 worker->scenario->name, seed);
    }
    bool timeline = worker->timelines || sim_run_may_be_long(worker->scenario);
    bool files = folder[0] != '\0' &&
                 (timeline || worker->histories || wants_folder(worker->scenario)) &&
                 cli_make_folders(folder);
    struct sim_run_options run = {.scenario = worker->scenario, .seed = seed,
                                  .choices_header = worker->choices_header,
                                  .output_dir = files ? folder : NULL,
                                  .timeline = files && timeline,
                                  .history = files && worker->histories,
                                  .coverage = worker->coverage,
                                  .choices_path = worker->choices_path,
                                  .answers_path = worker->answers_path,
                                  .until = worker->until,
                                  .env_flags = worker->env_flags,
                                  .trace = worker->trace ? stdout : NULL,
                                  .trace_filter = worker->trace_filter,
                                  .drawn = worker->drawn,
                                  .black_box = worker->box,
                                  .is_validated = worker->is_validated,
                                  .perturb_memory = worker->perturb};
    if (files && !timeline && !worker->histories && may_store(worker->scenario)) {
        run.timeline = run.history = run.record_choices = run.only_failed = true;
    }
    open_sequence(worker, folder);
    int64_t began = monotonic_ns();
    int status = worker->live    ? run_live(worker, &run, &result)
                 : verb == PROBE ? run_probe(worker, run, &result)
                                 : run_once(worker, run, &result);
    int64_t wall_ns = monotonic_ns() - began;
    sim_sequence_close();
    run.only_failed = false;
    bool again = worker->twice || (folder[0] != '\0' && needs_recording(worker, &run, &result));
    again = again || (verb == TWICE && is_comparable(worker, &result));
    if (status == SIM_RUN_OK && again && verb < RETRY) {
        repeat(worker, &run, &result, folder);
    }
    if (files) {
        settle_folder(worker, folder, result.verdict == WG_PASSED, monotonic_ns() - began);
    }
    result.seed = seed;
    fflush(stdout);
    answer(worker, status, wall_ns, &result);
    wg_run_result_done(&result);
}

/* The scenario without the exporters that are somebody else's code. */
static int validate_built_in(const struct sim_scenario *scenario, char *message, size_t size) {
    struct sim_scenario only = *scenario;
    only.exporters = sim_must(calloc(scenario->exporter_count + 1, sizeof *only.exporters));
    only.exporter_count = 0;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        if (scenario->exporters[i].path == NULL) {
            only.exporters[only.exporter_count++] = scenario->exporters[i];
        }
    }
    if (only.exporter_count < scenario->exporter_count) {
        only.step_count = 0; /* upgrades name exporters by their index */
    }
    int status = sim_run_validate(&only, &(struct sim_black_box){0}, message, size);
    free(only.exporters);
    return status;
}

static void validate_job(struct worker *worker, const char *path, bool only_built_in) {
    struct wg_run_result result = {0};
    char message[1000] = "the scenario changed while it was being checked";
    memset(worker->box, 0, sizeof *worker->box);
    worker->box->position = -1;
    int status = SIM_RUN_INTERNAL;
    if (load(worker, path)) {
        message[0] = '\0';
        status = only_built_in
                     ? validate_built_in(worker->scenario, message, sizeof message)
                     : sim_run_validate(worker->scenario, worker->box, message, sizeof message);
    }
    if (status != SIM_RUN_OK) {
        set_error(&result, message);
    }
    answer(worker, status, 0, &result);
    wg_run_result_done(&result);
}

static void handle(struct worker *worker, char *line) {
    line[strcspn(line, "\n")] = '\0';
    char *rest;
    if (strncmp(line, "validate ", 9) == 0) {
        validate_job(worker, line + 9, false);
    } else if (strncmp(line, "check ", 6) == 0) {
        validate_job(worker, line + 6, true);
    } else if (strncmp(line, "probe ", 6) == 0) {
        worker->last_position = strtoll(line + 6, &rest, 10);
        uint64_t seed = strtoull(rest, &rest, 10);
        run_job(worker, PROBE, seed, rest + 1);
    }
    static const char *const verbs[] = {[RUN] = "run ", [TWICE] = "twice ", [FRESH] = "fresh ",
                                        [RETRY] = "retry "};
    for (enum verb verb = RUN; verb <= RETRY; verb++) {
        if (strncmp(line, verbs[verb], strlen(verbs[verb])) == 0) {
            uint64_t seed = strtoull(line + strlen(verbs[verb]), &rest, 10);
            run_job(worker, verb, seed, rest + 1);
        }
    }
    if (strncmp(line, "set ", 4) != 0) {
        free(worker->trial);
        worker->trial = strncmp(line, "trial ", 6) == 0 ? sim_must_copy(line + 6) : NULL;
    }
    free(worker->overrides);
    worker->overrides = strncmp(line, "set ", 4) == 0 ? sim_must_copy(line + 4) : NULL;
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct worker worker = {0};
    int status;
    (void)cli;
    if (!cli_parse(&cli_command_worker, argc, argv, take, &worker, &status)) {
        return CLI_USAGE;
    }
    void *box = mmap(NULL, sizeof *worker.box, PROT_READ | PROT_WRITE, MAP_SHARED, BOX_FD, 0);
    worker.answers = fdopen(ANSWERS_FD, "w");
    if (box == MAP_FAILED || worker.answers == NULL) {
        if (errno == ENOMEM) {
            sim_out_of_memory();
        }
        return cli_usage_error("__worker is an internal command");
    }
    worker.box = box;
    forget_tunables();
    sim_limit_report_to(worker.box->limit);
    sim_heartbeat_report_to(&worker.box->heartbeats);
    sim_child_report_imitation_to(&worker.box->imitates_child);
    sim_fatal_report_to(worker.box->own_assertion, sizeof worker.box->own_assertion);
    json_set_alloc_funcs(sim_must_alloc, free);
    set_limits();
    keep_memory();
    char *line = NULL;
    size_t room = 0;
    while (getline(&line, &room, stdin) > 0) {
        handle(&worker, line);
    }
    free(line);
    sim_scenario_free(worker.scenario);
    free(worker.choices_header);
    free(worker.overrides);
    free(worker.trial);
    fclose(worker.answers);
    sim_fatal_report_to(NULL, 0);
    sim_heartbeat_report_to(NULL);
    munmap(box, sizeof *worker.box);
    return CLI_OK;
}

const struct cli_command cli_command_worker = {
    "__worker", "", NULL, options, sizeof options / sizeof options[0], run};
