/* `waggle run`: scenarios and seeds through workers to reports. */
#include "sim/cli/cmd_run.h"
#include "sim/base/memory.h"
#include "sim/run/run.h"
#include "sim/kit/target/target.h"
#include "sim/os/attached_overlay.h"
#include "sim/os/secrets/environment.h"
#include "sim/sweep/shrink/sweep_shrink.h"
#include "sim/sweep/java_host.h"
#include "sim/sweep/outcome.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/provenance.h"
#include "sim/sweep/reached_names.h"
#include "sim/sweep/report_page.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_dir_guard.h"
#include "sim/sweep/sweep_ledger.h"
#include "sim/sweep/sweep_report.h"
#include "sim/sweep/variants.h"
#include "sim/cli/figure_options.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define SEEDS_FOR_ANY_MOMENT 20

static struct cli_sweep make_sweep(const struct cli_run_arguments *arguments,
                                   const char *run_dir) {
    struct cli_sweep sweep = {.workers = arguments->jobs,
                              .max_fail = arguments->max_fail,
                              .retries = arguments->retries,
                              .time_budget_ns = arguments->time_budget_ns,
                              .run_timeout_ns = arguments->run_timeout_ns,
                              .quiet = arguments->quiet,
                              .drawer = arguments->drawer,
                              .client_socket = arguments->client_socket,
                              .worker = {.run_dir = run_dir,
                                         .timelines = arguments->all_timelines,
                                         .histories = arguments->history,
                                         .keep_storage = arguments->keep_storage,
                                         .coverage = arguments->coverage,
                                         .shortcuts_off = arguments->shortcuts_off,
                                         .assertions_report = arguments->assertions_report,
                                         .perturb = arguments->perturb,
                                         .live_step = arguments->live_step,
                                         .live_socket = arguments->live_socket,
                                         .twice = arguments->twice}};
    return sweep;
}

static bool has_same_plan(const json_t *plan, const char *run_dir) {
    json_t *before = cli_plan_read(run_dir);
    if (before == NULL) {
        return false;
    }
    json_object_del(before, CLI_PLAN_REQUIREMENTS);
    json_t *requirements = json_object_get(plan, CLI_PLAN_REQUIREMENTS);
    if (requirements != NULL) {
        json_object_set(before, CLI_PLAN_REQUIREMENTS, requirements);
    }
    bool same = json_equal(plan, before);
    if (!same) {
        char *difference = cli_plan_difference(plan, before);
        cli_usage_error("cannot resume: %s contains a sweep with %s", run_dir,
                        difference != NULL ? difference : "a different --shard, or merged shards");
        free(difference);
    }
    json_decref(before);
    return same;
}

static bool has_foreign_code(const struct cli_selection *selection) {
    bool any = false;
    for (uint32_t i = 0; i < selection->count; i++) {
        any = any || cli_is_foreign(selection->scenarios[i]);
    }
    return any;
}

static bool resume(struct cli_sweep *sweep, const json_t *plan, struct cli_ledger *ledger,
                   const struct cli_selection *selection) {
    struct cli_planned *planned = sweep->source;
    struct cli_ledger_state state;
    if (!has_same_plan(plan, ledger->run_dir) ||
        !cli_ledger_read(ledger->run_dir, cli_plan_shard(plan), planned, &state)) {
        return false;
    }
    uint32_t done = 0, count = cli_planned_count(planned);
    for (uint32_t i = 0; i < count; i++) {
        struct cli_job *job = cli_planned_job_at(planned, i);
        if (job != NULL && job->status != SIM_RUN_OK) { /* the kill may have hit it first */
            wg_run_result_done(&job->result);
            job->status = SIM_RUN_OK;
            job->earlier = false;
        }
        done += job != NULL && job->earlier;
    }
    sweep->pending = count - done;
    if (!sweep->quiet) {
        fprintf(stderr, "resuming: %u of %u runs are done\n", done, count);
    }
    if (done > 0 && has_foreign_code(selection)) {
        fputs("waggle: stored results are reused: the exporters' files are unchanged; "
              "the system's libraries and the environment were not compared\n",
              stderr);
    }
    return cli_ledger_begin(ledger, planned, state.bytes);
}

/* Jobs and run directory. The plan is written last: with it, all else is there. */
static bool prepare(const struct cli_run_arguments *arguments,
                    const struct cli_selection *selection, struct cli_sweep *sweep,
                    struct cli_ledger *ledger) {
    const char *run_dir = sweep->worker.run_dir;
    json_t *plan = cli_plan_new(arguments, selection);
    struct cli_planned *planned = cli_planned_new(plan, selection, cli_plan_shard(plan));
    sweep->next_job = cli_planned_next;
    sweep->source = planned;
    sweep->pending = planned == NULL ? 0 : cli_planned_count(planned);
    bool good = planned != NULL && cli_ledger_open(ledger, run_dir);
    if (good && arguments->resume && cli_is_run_dir(run_dir)) {
        good = resume(sweep, plan, ledger, selection) && cli_plan_write(plan, run_dir);
    } else if (good) {
        good = cli_ledger_begin(ledger, planned, 0) &&
               (arguments->drawer != NULL || cli_run_dir_keep_scenarios(run_dir, selection)) &&
               cli_plan_write(plan, run_dir);
    }
    json_decref(plan);
    return good;
}

static int64_t time_for_shrinking(const struct cli_run_arguments *arguments, int64_t used) {
    int64_t left = arguments->time_budget_ns - used;
    bool bound = arguments->time_budget_ns != 0 && !arguments->shrink_asked;
    return bound && left < arguments->shrink_ns ? left : arguments->shrink_ns;
}

static int run_sweep(const struct cli *cli, const struct cli_run_arguments *arguments,
                     struct cli_sweep *sweep, struct cli_ledger *ledger) {
    char started[32];
    int64_t began = cli_monotonic_ns();
    cli_utc_now(false, started, sizeof started);
    sweep->finished = cli_ledger_add;
    sweep->ctx = ledger;
    cli_reached_init(&sweep->reached);
    cli_sweep_run(sweep);
    cli_planned_collect(sweep->source, sweep);
    int64_t wall_ns = cli_monotonic_ns() - began;
    if (sweep->interrupted == 0 && !sweep->broken) {
        cli_ledger_end(ledger, sweep);
        if (arguments->shrink_ns > 0) {
            cli_sweep_shrink(sweep, time_for_shrinking(arguments, wall_ns));
        }
        bool has_deadline = arguments->time_budget_ns != 0 && arguments->why != CLI_WHY_ASKED;
        cli_find_causes(sweep, arguments->why,
                        has_deadline ? began + arguments->time_budget_ns : 0);
    }
    struct wg_report report = cli_report_of(cli, sweep);
    report.started = started;
    report.wall_ns = wall_ns;
    report.run_dir = sweep->worker.run_dir;
    report.trouble = ferror(ledger->file) ? "the ledger could not be written" : NULL;
    if (arguments->out == NULL) {
        cli_page_note_earlier(&report);
    }
    int status = cli_sweep_report(arguments, sweep, &report);
    wg_reached_done(&sweep->reached);
    free((void *)(uintptr_t)report.runs);
    return status;
}

static int sweep_and_report(const struct cli *cli, const struct cli_run_arguments *arguments,
                            const struct cli_selection *selection) {
    char *run_dir = cli_run_dir_new(arguments->out);
    struct cli_sweep sweep = make_sweep(arguments, run_dir);
    struct cli_ledger ledger = {0};
    int status = CLI_USAGE; /* nothing ran */
    if (run_dir != NULL && cli_run_dir_claim(run_dir, selection, arguments) &&
        prepare(arguments, selection, &sweep, &ledger)) {
        status = run_sweep(cli, arguments, &sweep, &ledger);
    }
    status = cli_ledger_close(&ledger) ? status : CLI_INTERNAL;
    cli_jobs_done(sweep.jobs, sweep.job_count);
    free(sweep.jobs);
    cli_planned_free(sweep.source);
    free(run_dir);
    return status;
}

bool cli_run_discard_earlier(const struct cli_run_arguments *arguments) {
    return arguments->resume || cli_run_dir_discard_results(arguments->out, true);
}

int cli_run_selection(const struct cli *cli, const struct cli_run_arguments *arguments,
                      const struct cli_selection *selection) {
    if (!cli_run_discard_earlier(arguments) || !cli_can_report(arguments)) {
        return CLI_USAGE;
    }
    if (selection->count == 1 && arguments->seed_source == CLI_SEED_LITERAL) {
        cli_warn_about_run_dir(selection->scenarios[0]->path);
    }
    int status = cli_announce_foreign(selection, arguments->no_foreign_code);
    if (status == CLI_OK && (arguments->drawer == NULL || arguments->path_count > 0)) {
        status = cli_validate_exporters(selection, arguments->jobs, arguments->run_timeout_ns,
                                        false);
    }
    return status == CLI_OK ? sweep_and_report(cli, arguments, selection) : status;
}

/* Further runs of a seed would each wait for the debugger again. */
int cli_run_start_debugging(struct cli_run_arguments *arguments,
                            const struct cli_selection *selection) {
    arguments->jobs = 1;
    arguments->quiet = true;
    arguments->time_budget_ns = arguments->shrink_ns = 0;
    arguments->retries = arguments->repeat_percent = 0;
    arguments->why = CLI_WHY_OFF;
    return cli_start_debugging(selection, &arguments->run_timeout_ns) ? CLI_OK : CLI_USAGE;
}

int cli_run_check_resume(const struct cli_run_arguments *arguments) {
    return arguments->resume && arguments->out == NULL
               ? cli_usage_error("--resume needs the original command, including its --out DIR")
               : CLI_OK;
}

struct command_line {
    struct cli_run_arguments *arguments;
    struct kit_target_words overlay;
    struct cli_variants variants;
};

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct command_line *line = ctx;
    if (option != NULL && strcmp(option->name, "set") == 0) {
        return cli_take_set(&line->variants.overrides, value);
    }
    if (option != NULL && strcmp(option->name, "show") == 0) {
        return cli_take_show(value, NULL);
    }
    if (option != NULL && strcmp(option->name, "vary") == 0) {
        return cli_take_vary(&line->variants, value);
    }
    if (option != NULL && strcmp(option->name, "any-moment") == 0) {
        line->variants.any_moment = true;
        return true;
    }
    if (option == NULL || option->subject != CLI_ON_EXPORTER) {
        return cli_run_take(line->arguments, option, value);
    }
    *(strcmp(option->name, "args") == 0       ? &line->overlay.args
      : strcmp(option->name, "database") == 0 ? &line->overlay.database
      : strcmp(option->name, "schema") == 0   ? &line->overlay.schema
                                              : &line->overlay.exporter) = value;
    return true;
}

static int select_scenarios(const struct command_line *line, struct cli_selection *ret_selection) {
    const struct cli_run_arguments *arguments = line->arguments;
    char *overlay;
    if (!kit_target_overlay(&line->overlay, &overlay)) {
        return CLI_USAGE;
    }
    if (overlay == NULL && line->overlay.exporter != NULL) {
        return cli_usage_error("--exporter needs --args or --database");
    }
    bool is_changed = overlay != NULL || line->variants.overrides.len > 0;
    if (overlay != NULL) {
        sim_overlay_attach(arguments->paths[0], overlay);
        free(overlay);
        struct stat info;
        if (arguments->path_count > 1 ||
            (stat(arguments->paths[0], &info) == 0 && S_ISDIR(info.st_mode))) {
            return cli_usage_error("--args and --database apply to a single scenario file");
        }
    }
    int status = cli_select_variants(arguments->paths, arguments->path_count, &line->variants,
                                     ret_selection);
    if (status == CLI_OK && is_changed &&
        (ret_selection->count == 1 || ret_selection->variation != NULL)) { /* for its copies */
        sim_secrets_export(ret_selection->scenarios[0]->secrets);
    }
    return status;
}

/* The few seeds of a demo would miss the worst moment. */
static void choose_enough_seeds(const struct command_line *line) {
    struct cli_run_arguments *arguments = line->arguments;
    if (line->variants.any_moment && arguments->seed_source == CLI_SEEDS_OF_PROFILE &&
        arguments->profile == CLI_DEMO) {
        arguments->seed_source = CLI_SEEDS_BY_INDEX;
        arguments->last_index = SEEDS_FOR_ANY_MOMENT - 1;
    }
}

/* Varying a key is an experiment itself, and a shard does not know the worst seed. */
static int choose_why(struct cli_run_arguments *arguments, const struct cli_selection *selection) {
    if (arguments->why == CLI_WHY_ASKED) {
        return selection->variation == NULL
                   ? CLI_OK
                   : cli_usage_error("--why explains one scenario, so choose a value with --set "
                                     "instead of --vary");
    }
    if (selection->variation != NULL || arguments->shards > 1) {
        arguments->why = CLI_WHY_OFF;
    }
    return CLI_OK;
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct cli_run_arguments *arguments = sim_must_alloc(sizeof *arguments);
    struct cli_selection selection = {0};
    int status = CLI_USAGE;
    struct command_line line = {.arguments = arguments};
    cli_run_defaults(arguments);
    if (cli_run_extras(arguments) && cli_run_default_why(arguments, CLI_WHY_IF_CHEAP) &&
        cli_parse(&cli_command_run, argc, argv, take, &line, &status)) {
        status = arguments->path_count == 0 ? cli_usage_error("run needs scenario files or folders")
                                            : cli_run_check_resume(arguments);
        if (status == CLI_OK) {
            choose_enough_seeds(&line);
            status = select_scenarios(&line, &selection);
        }
        if (selection.variation != NULL && !arguments->shrink_asked) {
            arguments->shrink_ns = 0; /* some values are expected to fail */
        }
        status = status == CLI_OK ? choose_why(arguments, &selection) : status;
        if (status == CLI_OK && arguments->debug) {
            status = cli_run_start_debugging(arguments, &selection);
        }
        if (status == CLI_OK && selection.count > 0) {
            status = cli_run_selection(cli, arguments, &selection);
        }
        cli_run_discard_earlier(arguments);
    }
    cli_selection_done(&selection);
    cli_variants_done(&line.variants);
    free(arguments);
    return status;
}

const struct cli_command cli_command_run = {
    "run",
    "FILES-OR-FOLDERS...",
    "Run scenarios with many seeds and check every run against the invariants",
    cli_run_options,
    CLI_RUN_OPTIONS,
    run};
