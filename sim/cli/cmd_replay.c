/* `waggle replay`: one run again, with everything that is known about it. */
#include "reports/findings/replay_line.h"
#include "sim/cli/cli.h"
#include "sim/exporter_host/isolation/plugin_tape.h"
#include "sim/os/files.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/run/cluster/until.h"
#include "sim/run/faults/timing.h"
#include "sim/run/observers/trace_filter.h"
#include "sim/scenario/load_date.h"
#include "sim/scenario/overrides.h"
#include "sim/sweep/any_moment.h"
#include "sim/sweep/outcome.h"
#include "sim/sweep/sweep_report.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/provenance.h"
#include "sim/sweep/recording_header.h"
#include "sim/sweep/reached_names.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_here.h"
#include "sim/sweep/variants.h"
#include "sim/world/kernel/choice.h"
#include "sim/world/shortcuts.h"

#include <glob.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SEED_MAX ((UINT64_C(1) << 53) - 1)
#define RUN_TIMEOUT_NS INT64_C(30000000000)

struct arguments {
    const char *scenario, *choices, *answers, *until;
    struct text overrides;
    struct text filter; /* for sim_trace_filter_parse; empty = the trace has numbers */
    bool is_ndjson;
    uint64_t seed;
    bool has_seed, trace, json, no_foreign_code, perturb, any_moment;
    uint32_t shortcuts_off;
    bool assertions_report;
    int64_t run_timeout_ns;
};

static const struct cli_option options[] = {
    {"seed", 0, "S", "Seed of the run", CLI_ON_SELECTION},
    {"set", 0, "KEY=VALUE", "Change a key of the scenario; repeatable", CLI_ON_SELECTION},
    {"any-moment", 0, NULL, "Let the seed delay all faults and steps, as in `waggle run`",
     CLI_ON_SELECTION},
    {"choices", 0, "FILE", "Follow recorded random choices instead of the seed", CLI_ON_SELECTION},
    {"answers", 0, "FILE",
     "Use the recorded responses of isolated exporters instead of calling them", CLI_ON_SELECTION},
    {"until", 0, "WHERE", "Stop at " SIM_UNTIL_FORMS, CLI_ON_SELECTION},
    {"trace-format", 0, "text|ndjson", "Print the events of the run, with named fields",
     CLI_ON_OUTPUT},
    {"filter", 0, "KEY=VALUE",
     "Print only these events; the keys are from, to, partition, exporter and kind; repeatable",
     CLI_ON_OUTPUT},
    {"follow", 0, "PARTITION:POSITION", "Print what happened to one record", CLI_ON_OUTPUT},
    {"trace", 0, NULL, "Print the events as plain numbers", CLI_ON_OUTPUT},
    {"format", 0, "human|json", "Format of the standard output (default: human)", CLI_ON_OUTPUT},
    CLI_VERBOSE_OPTION,
    {"run-timeout", 0, "D",
     "Report a hang if a run works or sleeps this long while virtual time stops (default: 30s)",
     CLI_ON_EXECUTION},
    {"no-foreign-code", 0, NULL, "Reject user-supplied code, real sinks and ${env.NAME}",
     CLI_ON_EXECUTION},
    {"assertions", 0, "stop|report",
     "Whether a failed engine assertion ends the run or is only counted (default: stop)",
     CLI_ON_WAGGLE},
    CLI_BPMN_VERSION_OPTION,
    {"shortcuts", 0, SIM_SHORTCUT_WORDS, NULL},
    {"perturb", 0, NULL, NULL},
};

static bool complain(const struct cli_option *option, const char *value) {
    cli_usage_error("%s%s takes %s, not %s", option->name[1] == '\0' ? "-" : "--", option->name,
                    option->argument, value);
    return false;
}

static bool take_until(struct arguments *arguments, const char *value) {
    struct sim_until until;
    arguments->until = value;
    if (sim_until_parse(value, &until)) {
        return true;
    }
    cli_usage_error("--until takes " SIM_UNTIL_FORMS ", not %s (`waggle list` shows the names)",
                    value);
    return false;
}

static bool take_trace_option(struct arguments *arguments, const struct cli_option *option,
                              const char *value) {
    const char *key = strcmp(option->name, "follow") == 0   ? "follow="
                      : strcmp(option->name, "filter") == 0 ? ""
                                                            : "format=";
    text_format(&arguments->filter, "%s%s%s", arguments->filter.len > 0 ? "," : "", key, value);
    text_terminate(&arguments->filter);
    arguments->trace = true;
    return value[0] != '\0' || complain(option, "an empty value");
}

static bool take_value(struct arguments *arguments, const struct cli_option *option,
                       const char *value) {
    if (strcmp(option->name, "seed") == 0) {
        arguments->has_seed = true;
        return cli_parse_u64(value, SEED_MAX, &arguments->seed) || complain(option, value);
    }
    if (strcmp(option->name, "set") == 0) {
        return cli_take_set(&arguments->overrides, value);
    }
    if (strcmp(option->name, "format") == 0) {
        arguments->json = strcmp(value, "json") == 0;
        return arguments->json || strcmp(value, "human") == 0 || complain(option, value);
    }
    if (strcmp(option->name, "run-timeout") == 0) {
        return cli_parse_duration(value, &arguments->run_timeout_ns) || complain(option, value);
    }
    if (strcmp(option->name, "assertions") == 0) {
        arguments->assertions_report = strcmp(value, "report") == 0;
        return arguments->assertions_report || strcmp(value, "stop") == 0 ||
               complain(option, value);
    }
    if (strcmp(option->name, "shortcuts") == 0) {
        return sim_shortcuts_parse(value, &arguments->shortcuts_off) || complain(option, value);
    }
    if (strcmp(option->name, "zeebe-version") == 0) {
        return cli_take_bpmn_version(value);
    }
    if (strcmp(option->name, "trace-format") == 0 || strcmp(option->name, "filter") == 0 ||
        strcmp(option->name, "follow") == 0) {
        return take_trace_option(arguments, option, value);
    }
    if (strcmp(option->name, "until") == 0) {
        return take_until(arguments, value);
    }
    if (strcmp(option->name, "answers") == 0) {
        arguments->answers = value;
    } else {
        arguments->choices = value;
    }
    return true;
}

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option == NULL) {
        if (arguments->scenario != NULL) {
            cli_usage_error("replay takes one scenario");
            return false;
        }
        arguments->scenario = value;
        return true;
    }
    if (option->argument != NULL) {
        return take_value(arguments, option, value);
    }
    arguments->trace = arguments->trace || strcmp(option->name, "trace") == 0;
    arguments->no_foreign_code =
        arguments->no_foreign_code || strcmp(option->name, "no-foreign-code") == 0;
    arguments->perturb = arguments->perturb || strcmp(option->name, "perturb") == 0;
    arguments->any_moment = arguments->any_moment || strcmp(option->name, "any-moment") == 0;
    return true;
}

static int check_arguments(const struct arguments *arguments) {
    if (arguments->scenario == NULL) {
        return cli_usage_error("replay needs a scenario");
    }
    if (!arguments->has_seed && arguments->choices == NULL) {
        return cli_usage_error("replay needs --seed or --choices");
    }
    if (arguments->choices != NULL && access(arguments->choices, R_OK) != 0) {
        return cli_usage_error("%s: %s", arguments->choices, strerror(errno));
    }
    return CLI_OK;
}

static void print(const struct arguments *arguments, const struct wg_report *report) {
    FILE *out = arguments->is_ndjson ? stderr : stdout;
    if (arguments->json) {
        wg_report_json(report, true, out);
    } else {
        wg_report_replay(report, out);
    }
}

static int check_filter(struct arguments *arguments, const struct sim_scenario *scenario) {
    struct sim_trace_filter filter = {0};
    char why[300];
    if (arguments->filter.len > 0 &&
        !sim_trace_filter_parse(arguments->filter.ptr, scenario, &filter, why, sizeof why)) {
        return cli_usage_error("%s", why);
    }
    arguments->is_ndjson = filter.is_ndjson;
    return CLI_OK;
}

static int replay(const struct cli *cli, const struct arguments *arguments,
                  const struct cli_selection *selection) {
    char started[32];
    int64_t began = cli_monotonic_ns();
    cli_utc_now(false, started, sizeof started);
    struct cli_job job = {.scenario = selection->scenarios[0],
                          .seed = arguments->seed,
                          .foreign = cli_is_foreign(selection->scenarios[0])};
    struct cli_sweep sweep = {.jobs = &job,
                              .job_count = 1,
                              .workers = 1,
                              .run_timeout_ns = arguments->run_timeout_ns,
                              .quiet = true,
                              .worker = {.choices_path = arguments->choices,
                                         .answers_path = arguments->answers,
                                         .until = arguments->until,
                                         .shortcuts_off = arguments->shortcuts_off,
                                         .assertions_report = arguments->assertions_report,
                                         .perturb = arguments->perturb,
                                         .trace = arguments->trace,
                                         .trace_filter = arguments->filter.ptr}};
    cli_reached_init(&sweep.reached);
    if (cli_is_debugged()) {
        cli_run_here(&sweep);
    } else {
        cli_sweep_run(&sweep);
    }
    struct wg_report report = cli_report_of(cli, &sweep);
    report.started = started;
    report.wall_ns = cli_monotonic_ns() - began;
    print(arguments, &report);
    if (arguments->until != NULL && job.result.stopped == NULL && !cli_is_debugged()) {
        fprintf(stderr, "waggle: the run ended without stopping at %s\n", arguments->until);
    }
    int status = cli_sweep_status(&sweep, &report);
    free((void *)(uintptr_t)report.runs);
    wg_reached_done(&sweep.reached);
    cli_jobs_done(&job, 1);
    return status;
}

/* Exporters with storage of their own would do everything a second time. */
static int check_answers(const struct arguments *arguments, const struct sim_scenario *scenario) {
    bool isolated = sim_scenario_is_isolated(scenario);
    if (isolated && arguments->answers == NULL) {
        return cli_usage_error("%s has isolated exporters, which a replay does not call: replay "
                               "needs --answers RUN_DIRECTORY/runs/%s/SEED/" SIM_ANSWERS_FILE
                               ", which is saved for failed runs",
                               scenario->path, scenario->name);
    }
    if (!isolated && arguments->answers != NULL) {
        return cli_usage_error("%s has no isolated exporter whose responses could be replayed",
                               scenario->path);
    }
    return CLI_OK;
}

/* A command from results.json names its recording relative to the run directory. Looks for that
 * one and two levels below the working directory. `found` then holds the path. */
static int find_answers(struct arguments *arguments, glob_t *found) {
    const char *given = arguments->answers;
    if (given == NULL || strncmp(given, WG_STORED_ANSWERS, strlen(WG_STORED_ANSWERS)) != 0 ||
        access(given, F_OK) == 0) {
        return CLI_OK;
    }
    char *pattern = cli_text("{*,*/*}/%s", given);
    size_t count = glob(pattern, GLOB_BRACE, NULL, found) == 0 ? found->gl_pathc : 0;
    free(pattern);
    if (count == 1) {
        arguments->answers = found->gl_pathv[0];
        fprintf(stderr, "waggle: using the recording %s\n", arguments->answers);
        return CLI_OK;
    }
    for (size_t i = 0; i < count; i++) {
        fprintf(stderr, "waggle: found %s\n", found->gl_pathv[i]);
    }
    return cli_usage_error("%s is relative to a run directory: write --answers RUN_DIRECTORY/%s",
                           given, given);
}

/* Without this, a file that cannot be read would be reported as the result of a run. The replay
 * also gets the recorded date. */
static int check_recordings(const struct arguments *arguments) {
    char message[512];
    bool is_valid = true;
    if (arguments->choices != NULL) {
        struct sim_choices *choices = sim_choices_new(0);
        is_valid = sim_choices_load(choices, arguments->choices, message, sizeof message);
        sim_choices_free(choices);
    }
    if (is_valid && arguments->answers != NULL) {
        struct sim_plugin_tape *tape =
            sim_plugin_tape_new(arguments->answers, true, 0, message, sizeof message);
        is_valid = tape != NULL;
        if (is_valid) {
            sim_set_today(sim_plugin_tape_date(tape));
        }
        sim_plugin_tape_free(tape);
    }
    return is_valid ? CLI_OK : cli_usage_error("%s", message);
}

static void warn_about_origin(const struct arguments *arguments,
                              const struct sim_scenario *scenario) {
    if (arguments->choices != NULL) {
        cli_warn_about_choices(arguments->choices, scenario);
    } else if (arguments->answers == NULL || !cli_warn_about_run_dir(arguments->answers)) {
        cli_warn_about_run_dir(scenario->path);
    }
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments arguments = {.run_timeout_ns = RUN_TIMEOUT_NS};
    struct cli_selection selection = {0};
    int status;
    if (!cli_parse(&cli_command_replay, argc, argv, take, &arguments, &status)) {
        text_free(&arguments.overrides);
        text_free(&arguments.filter);
        return status;
    }
    glob_t found = {0};
    status = check_arguments(&arguments);
    if (status == CLI_OK) {
        status = find_answers(&arguments, &found);
    }
    if (status == CLI_OK) {
        status = check_recordings(&arguments);
    }
    if (status == CLI_OK) {
        cli_use_recorded_defaults(arguments.answers, arguments.choices, arguments.scenario,
                                  &arguments.overrides);
        status = cli_select_overridden(&arguments.scenario, 1, arguments.overrides.ptr, &selection);
    }
    if (status == CLI_OK && selection.count != 1) {
        status = cli_usage_error("replay takes one scenario, %s has %u", arguments.scenario,
                                 selection.count);
    }
    if (status == CLI_OK) {
        status = check_filter(&arguments, selection.scenarios[0]);
    }
    if (status == CLI_OK && arguments.any_moment) {
        cli_allow_any_moment(&selection);
    }
    if (status == CLI_OK && !arguments.has_seed && sim_has_moments(selection.scenarios[0])) {
        status = cli_usage_error("--choices also needs --seed here, because the seed chooses the "
                                 "moments of this scenario");
    }
    if (status == CLI_OK) {
        warn_about_origin(&arguments, selection.scenarios[0]);
        cli_use_recorded_behaviour(arguments.answers, arguments.choices, selection.scenarios[0]);
        status = cli_announce_foreign(&selection, arguments.no_foreign_code);
    }
    if (status == CLI_OK) {
        status = check_answers(&arguments, selection.scenarios[0]);
    }
    if (status == CLI_OK && arguments.answers == NULL) {
        status = cli_validate_exporters(&selection, 1, arguments.run_timeout_ns, false);
    }
    if (status == CLI_OK) {
        status = replay(cli, &arguments, &selection);
    }
    cli_selection_done(&selection);
    text_free(&arguments.overrides);
    text_free(&arguments.filter);
    globfree(&found);
    return status;
}

const struct cli_command cli_command_replay = {
    "replay",
    "SCENARIO --seed S",
    "Reproduce one run and show what happened",
    options,
    sizeof options / sizeof options[0],
    run};
