/* `waggle test`, `waggle fuzz` and `waggle plugin`: their words and their shared options. */
#include "sim/kit/target/command.h"

#include "sim/base/junit_caller.h"
#include "sim/base/memory.h"
#include "sim/cli/cmd_run.h"
#include "sim/cli/help.h"
#include "sim/cli/pages.h"
#include "sim/kit/card/known_cases.h"
#include "sim/kit/card/known_reasons.h"
#include "sim/kit/card/out_folder.h"
#include "sim/sweep/progress.h"
#include "sim/kit/cases/case_names.h"
#include "sim/kit/card/open_command.h"

#include <stdlib.h>
#include <unistd.h>

#define SEED_MAX ((UINT64_C(1) << 53) - 1)
#define WORKERS_MAX 256
#define BACKLOG_MAX 1000000
#define KNOWN_FORM "'CASE INVARIANT[/REASON] [TEXT] because WHY'"

enum option {
    ARGS,
    DATABASE,
    SCHEMA,
    DISPOSABLE,
    CONTENTS,
    STATE,
    ROWS,
    STATE_MATCH,
    STATE_IGNORE,
    CONTENT_IGNORE,
    SELECTS_BY,
    ROLE,
    ORDER,
    KEEP_TABLE,
    EMPTY_TABLE,
    CLEAR,
    PROXY,
    PROXY_PORT,
    CONNECTS_TO,
    WRITES_TO,
    ASSERT,
    APPROVED,
    HISTORY,
    PREVIOUS,
    PREVIOUS_ARGS,
    PREVIOUS_CLASS,
    KNOWN_FAILURE,
    CLASS,
    CLASS_PATH,
    EXPORTER,
    ZEEBE_VERSION,
    DEFAULT_VERSION,
    FORMAT,
    RUN_TIMEOUT,
    CASE_TIMEOUT,
    QUIET,
    VERBOSE,
    OUT,
    SEED,
    WORKERS,
    LEAKS,
    RECORDS,
    WORKLOAD,
    VARY,
    VARY_SETTINGS,
    SCENARIO,
    ONLY,
    SKIP,
    SMOKE,
    QUICK,
    EXHAUSTIVE,
    SHARD,
    FAIL_FAST,
    REQUIRE_COMPLETE,
    FAIL_ON_WARNING,
    CODE_COVERAGE,
    NO_CODE_COVERAGE,
    OWN_CODE,
    REQUIRE_HANDLERS,
    MAX_BACKLOG,
    DEBUG,
    REPORTER,
    HTML,
    JUNIT,
    TIME,
    RUNS,
    SAVE,
    SHRINK,
    CORPUS,
    REPLAY
};

static const struct cli_option options[] = {
    [ARGS] = {"args", 0, "YAML",
              "The exporter's args, such as '{ batch: 10 }'; '${env.NAME}' reads all of them from "
              "a variable",
              CLI_ON_EXPORTER},
    [DATABASE] = {"database", 0, "NAME|URL",
                  "A private sqlite, postgresql, redis, mysql, mariadb or mongodb, or your own "
                  "database; Waggle reads it, injects faults, and starts each run empty",
                  CLI_ON_SINK},
    [SCHEMA] = {"schema", 0, "PATH", "SQL or migrations for the private database", CLI_ON_SINK},
    [DISPOSABLE] = {"disposable", 0, NULL,
                    "Use that database itself, and delete its data before each run", CLI_ON_SINK},
    [CONTENTS] = {"contents", 0, "COMMAND", "Command that lists the stored records", CLI_ON_SINK},
    [STATE] = {"state", 0, "COMMAND",
               "Command that prints the sink's state, which is compared with a fault-free run",
               CLI_ON_SINK},
    [ROWS] = {"rows", 0, "COMMAND",
              "Command that prints the sink's rows as JSON; a server needs --proxy and --clear",
              CLI_ON_SINK},
    [STATE_MATCH] = {"state-match", 0, "equal|at-least",
                     "How the state is compared; at-least allows repeated lines, as in a queue "
                     "(default: equal, except in the queues of a database)",
                     CLI_ON_SINK},
    [STATE_IGNORE] = {"state-ignore", 0, "REGEX",
                      "Ignore generated values in the state that match; repeatable", CLI_ON_SINK},
    [CONTENT_IGNORE] = {"content-ignore", 0, "REGEX",
                        "Properties that the exporter changes on purpose; repeatable", CLI_ON_SINK},
    [SELECTS_BY] = {"selects-by", 0, "FIELD",
                    "A field by which the exporter selects what it stores; repeatable",
                    CLI_ON_SINK},
    [ROLE] = {"role", 0, "TABLE=ROLE",
              "Declare a table as archive, projection, dead-letters or housekeeping; repeatable",
              CLI_ON_SINK},
    [ORDER] = {"order", 0, "any|without-faults|strict",
               "When the records in a stream, list or topic must be in order (default: "
               "without-faults)",
               CLI_ON_SINK},
    [KEEP_TABLE] = {"keep-table", 0, "NAME", "A table that keeps its rows in a copy; repeatable",
                    CLI_ON_SINK},
    [EMPTY_TABLE] = {"empty-table", 0, "NAME", "A table that starts empty in a copy; repeatable",
                     CLI_ON_SINK},
    [CLEAR] = {"clear", 0, "COMMAND", "Command that empties the sink before each run", CLI_ON_SINK},
    [PROXY] = {"proxy", 0, "HOST:PORT",
               "Inject faults in front of this server; connect to ${sink.host}:${sink.port}",
               CLI_ON_SINK},
    [PROXY_PORT] = {"proxy-port", 0, "PORT",
                    "A fixed port for the proxy, for an exporter that cannot use ${sink.port}",
                    CLI_ON_SINK},
    [CONNECTS_TO] = {"connects-to", 0, "HOST:PORT",
                     "A further server to which the exporter may connect; repeatable", CLI_ON_SINK},
    [WRITES_TO] = {"writes-to", 0, "PATH",
                   "An existing file or folder that the exporter may change; repeatable",
                   CLI_ON_SINK},
    [ASSERT] = {"assert", 0, "COMMAND",
                "Command that checks the sink after each run, and prints FAIL lines",
                CLI_ON_VERDICT},
    [APPROVED] = {"approved", 0, "DIR", "Folder with a history and its approved state",
                  CLI_ON_VERDICT, "test, approve"},
    [HISTORY] = {"history", 0, "PATH", "A real journal or dump to export; repeatable",
                 CLI_ON_SELECTION, "test, fuzz, approve"},
    [PREVIOUS] =
        {"previous", 0, "FILE",
         "The previous release's JAR, class path, shared object or script, to upgrade from",
         CLI_ON_EXPORTER, "test"},
    [PREVIOUS_ARGS] = {"previous-args", 0, "YAML", "Its args, in place of --args", CLI_ON_EXPORTER,
                       "test"},
    [PREVIOUS_CLASS] = {"previous-class", 0, "NAME", "Its class, in place of --class",
                        CLI_ON_EXPORTER, "test"},
    [KNOWN_FAILURE] = {"known-failure", 0, "ENTRY", "Accept a failure: " KNOWN_FORM "; repeatable",
                       CLI_ON_VERDICT, "test, fuzz"},
    [CLASS] = {"class", 0, "NAME", "The exporter's class in a JAR", CLI_ON_EXPORTER},
    [CLASS_PATH] = {"class-path", 0, "A:B",
                    "Further JARs and folders of classes; may replace the target, and replaces a "
                    "scenario's",
                    CLI_ON_EXPORTER},
    [EXPORTER] = {"exporter", 0, "ID", "Which of the scenario's exporters to use", CLI_ON_EXPORTER},
    [ZEEBE_VERSION] = {"zeebe-version", 0, CLI_ZEEBE_VERSIONS,
                       "Version of Zeebe (default: the target scenario's, or the newest)",
                       CLI_ON_EXPORTER},
    [DEFAULT_VERSION] = {"default-zeebe-version", 0, CLI_ZEEBE_VERSIONS,
                         "The version if neither --zeebe-version nor a target scenario names one",
                         CLI_ON_EXPORTER},
    [FORMAT] = {"format", 0, "human|json|ndjson",
                "Format of the standard output (default: human); `plugin info` has no ndjson",
                CLI_ON_OUTPUT, "info, test, fuzz"},
    [RUN_TIMEOUT] =
        {"run-timeout", 0, "D",
         "Report a hang when a call exceeds this duration (default: 10s; isolated: 30s)",
         CLI_ON_EXECUTION},
    [CASE_TIMEOUT] = {"case-timeout", 0, "D",
                      "Stop a run that takes more real time than this (default: 5m)",
                      CLI_ON_EXECUTION, "test, fuzz, approve"},
    [QUIET] = {"quiet", 0, NULL, "Do not print progress", CLI_ON_OUTPUT, "test, fuzz, approve"},
    [VERBOSE] = CLI_VERBOSE_OPTION,
    [OUT] = {"out", 0, "DIR", "Folder for scenarios and findings (default: waggle-out/TIME-PID)",
             CLI_ON_OUTPUT, "test, fuzz, approve"},
    [SEED] = {"seed", 0, "S", "Seed that selects the runs and fault points (default: 1)",
              CLI_ON_SELECTION, "test, fuzz, approve"},
    [WORKERS] = {"j", 'j', "N",
                 "Number of parallel runs (default: one per processor; 1 if runs share a sink)",
                 CLI_ON_EXECUTION, "test, fuzz, approve"},
    [LEAKS] = {"leaks", 0, "check|ignore", "Whether to report memory leaks (default: check)",
               CLI_ON_VERDICT, "test, fuzz, approve"},
    [RECORDS] = {"records", 0, "hostile|log",
                 "Whether to also export generated edge-case records (default: hostile)",
                 CLI_ON_SELECTION, "test, fuzz, approve"},
    [WORKLOAD] = {"workload", 0, "built-in|own|FILE",
                  "Use the processes and workload of the target scenario (own), or of a BPMN or "
                  "scenario file (default: built-in)",
                  CLI_ON_SELECTION, "test, fuzz, approve"},
    [VARY] = {"vary", 0, "NAME=VALUE,...", "Also try these values of an argument; repeatable",
              CLI_ON_SELECTION, "test, fuzz"},
    [VARY_SETTINGS] = {"vary-settings", 0, NULL,
                       "Also vary the switches, enumerations, lists and compared strings of a Java "
                       "exporter",
                       CLI_ON_SELECTION, "test, fuzz"},
    [SCENARIO] = {"scenario", 0, "PATH",
                  "Run this scenario, BPMN file or folder of scenarios in place of the usual "
                  "cases; repeatable",
                  CLI_ON_SELECTION, "test"},
    [ONLY] = {"only", 0, CLI_CASE_NAMES, "Run only these test cases", CLI_ON_SELECTION, "test"},
    [SKIP] = {"skip", 0, CLI_CASE_NAMES, "Leave out these test cases; searches avoid what they try",
              CLI_ON_SELECTION, "test, fuzz, approve"},
    [SMOKE] = {"smoke", 0, NULL, "Run only the first pass: a few runs with many faults each",
               CLI_ON_SELECTION, "test"},
    [QUICK] = {"quick", 0, NULL, "Run a fixed selection of the cases, with fewer fault points",
               CLI_ON_SELECTION, "test"},
    [EXHAUSTIVE] = {"exhaustive", 0, NULL, "Try every fault point", CLI_ON_SELECTION, "test"},
    [SHARD] = {"shard", 0, "I/N|auto|auto/N",
               "Run only shard I (from 1) of N of the cases; `waggle merge` joins the shards",
               CLI_ON_SELECTION, "test"},
    [FAIL_FAST] = {"fail-fast", 0, NULL, "Stop after the first case that fails", CLI_ON_EXECUTION,
                   "test"},
    [REQUIRE_COMPLETE] = {"require-complete", 0, NULL,
                          "Exit with 1 instead of 4 for a gap, and never reduce the load",
                          CLI_ON_VERDICT, "test, fuzz"},
    [FAIL_ON_WARNING] = {"fail-on-warning", 0, NULL, "Fail if there is a warning", CLI_ON_VERDICT,
                         "test, fuzz"},
    [CODE_COVERAGE] = {"code-coverage", 0, NULL,
                       "Report the exporter's code that never ran (default for Java)",
                       CLI_ON_OUTPUT, "test"},
    [NO_CODE_COVERAGE] = {"no-code-coverage", 0, NULL, "Do not measure code coverage",
                          CLI_ON_OUTPUT, "test"},
    [OWN_CODE] = {"own-code", 0, "A,B", "Java packages, or paths, whose code coverage counts",
                  CLI_ON_OUTPUT, "test"},
    [REQUIRE_HANDLERS] = {"require-handlers", 0, NULL,
                          "Fail if an error handler of the exporter never ran", CLI_ON_VERDICT,
                          "test"},
    [MAX_BACKLOG] = {"max-backlog", 0, "N",
                     "Records that the exporter may buffer in an outage (default: those in 64 MiB)",
                     CLI_ON_VERDICT, "test"},
    [DEBUG] = {"debug", 0, NULL,
               "Stop a shared object in gdb, or make JVMs wait for a debugger (port 5005); no time "
               "limits",
               CLI_ON_EXECUTION, "test, fuzz"},
    [REPORTER] = {"reporter", 0, "junit=F|html=F",
                  "Write JUnit XML to file F, or with `waggle test` the card's page; repeatable",
                  CLI_ON_OUTPUT, "test, fuzz"},
    [HTML] = {"html", 0, "F", "Short for --reporter html=F (default: card.html in --out)",
              CLI_ON_OUTPUT, "test"},
    [JUNIT] = {"junit", 0, "F", "Short for --reporter junit=F", CLI_ON_OUTPUT, "test, fuzz"},
    [TIME] = {"time-budget", 0, "D", "How long to search (default: 1m)", CLI_ON_SELECTION, "fuzz"},
    [RUNS] = {"runs", 0, "N", "Stop after this many runs", CLI_ON_SELECTION, "fuzz"},
    [SAVE] = {"save", 0, "DIR",
              "Save a finding there, as a regression test for --scenario or --replay",
              CLI_ON_OUTPUT, "fuzz"},
    [SHRINK] = {"shrink", 0, "D|off",
                "Time limit for shrinking a finding (default: a fixed number of runs)",
                CLI_ON_VERDICT, "test, fuzz, approve"},
    [CORPUS] = {"corpus", 0, "DIR", "Folder for the inputs that add coverage", CLI_ON_SELECTION,
                "fuzz"},
    [REPLAY] = {"replay", 0, "PATH",
                "Run this input or folder of inputs on a shared object, without fuzzing; --debug "
                "runs them in gdb",
                CLI_ON_SELECTION, "fuzz"},
};

static const struct verb {
    const struct cli_command *command;
    const char *name; /* of that command, or of its subcommand */
    int (*run)(struct kit_command *command);
} verbs[] = {{&cli_command_test, "test", cli_plugin_test},
             {&cli_command_fuzz, "fuzz", cli_plugin_fuzz},
             {&cli_command_plugin, "info", cli_plugin_info},
             {&cli_command_plugin, "approve", cli_plugin_approve}};

static const struct verb *find_verb(const char *name) {
    for (uint32_t i = 0; i < KIT_COUNT(verbs); i++) {
        if (strcmp(name, verbs[i].name) == 0) {
            return &verbs[i];
        }
    }
    return NULL;
}

struct arguments {
    const struct verb *verb;
    bool has[KIT_COUNT(options)];
    struct kit_command command;
};

static bool take_either(const char *value, const char *no, const char *yes, bool *ret) {
    *ret = strcmp(value, yes) == 0;
    return *ret || strcmp(value, no) == 0;
}

/* The list has room for all arguments. */
static bool append(const char **list, const char *value) {
    while (*list != NULL) {
        list++;
    }
    *list = value;
    return value[0] != '\0';
}

static bool take_text(struct kit_command *command, enum option option, const char *value) {
    const char **texts[] = {[ARGS] = &command->given.args,
                            [DATABASE] = &command->given.database,
                            [SCHEMA] = &command->given.schema,
                            [PROXY_PORT] = &command->given.proxy_port,
                            [CONTENTS] = &command->given.contents,
                            [STATE] = &command->given.state,
                            [ROWS] = &command->given.rows,
                            [SAVE] = &command->save,
                            [CLEAR] = &command->given.clear,
                            [PROXY] = &command->given.proxy,
                            [ASSERT] = &command->given.assertion,
                            [APPROVED] = &command->approved,
                            [PREVIOUS] = &command->previous,
                            [PREVIOUS_ARGS] = &command->previous_args,
                            [PREVIOUS_CLASS] = &command->previous_class,
                            [SKIP] = &command->skip,
                            [HTML] = &command->html,
                            [OWN_CODE] = &command->own_code,
                            [CLASS] = &command->given.class_name,
                            [CLASS_PATH] = &command->given.class_path,
                            [EXPORTER] = &command->given.exporter,
                            [OUT] = &command->out,
                            [ONLY] = &command->only,
                            [JUNIT] = &command->junit,
                            [CORPUS] = &command->corpus,
                            [REPLAY] = &command->replay};
    *texts[option] = value;
    return value[0] != '\0';
}

static bool take_list_or_text(struct kit_command *command, enum option option, const char *value) {
    switch (option) {
    case HISTORY:
        return append(command->history, value);
    case KNOWN_FAILURE:
        return kit_known_add(&command->known, value);
    case STATE_IGNORE:
        return append(command->given.state_ignore, value);
    case CONTENT_IGNORE:
        return append(command->given.content_ignore, value);
    case SELECTS_BY:
        return append(command->given.selects_by, value);
    case ROLE:
        return append(command->given.roles, value);
    case CONNECTS_TO:
        return append(command->given.connects_to, value);
    case WRITES_TO:
        return append(command->given.writes_to, value);
    case KEEP_TABLE:
        return append(command->given.keep_tables, value);
    case EMPTY_TABLE:
        return append(command->given.empty_tables, value);
    case SCENARIO:
        return append(command->scenarios, value);
    case VARY:
        return append(command->vary, value);
    default:
        return take_text(command, option, value);
    }
}

static bool take_version(struct kit_target_words *given, const char *value, bool is_default) {
    if (cli_find_zeebe_version(value) < 0) {
        return false;
    }
    if (!is_default || !given->has_version || given->is_default_version) {
        given->version = (uint32_t)cli_find_zeebe_version(value);
        given->has_version = true;
        given->is_default_version = is_default;
    }
    return true;
}

static bool take_workload(struct kit_target_words *given, const char *value) {
    bool is_word = take_either(value, "built-in", "own", &given->own_workload);
    given->workload_file = is_word ? NULL : value;
    return is_word || access(value, F_OK) == 0;
}

static bool take_order(struct kit_target_words *given, const char *value) {
    bool is_default = strcmp(value, "without-faults") == 0;
    given->order = is_default ? "withoutFaults" : value;
    return is_default || strcmp(value, "any") == 0 || strcmp(value, "strict") == 0;
}

static bool take_value(struct kit_command *command, enum option option, const char *value) {
    switch (option) {
    case ZEEBE_VERSION:
    case DEFAULT_VERSION:
        return take_version(&command->given, value, option == DEFAULT_VERSION);
    case FORMAT:
        command->ndjson = strcmp(value, "ndjson") == 0;
        return take_either(value, "human", "json", &command->json) || command->ndjson;
    case LEAKS:
        return take_either(value, "check", "ignore", &command->ignores_leaks);
    case RECORDS:
        return take_either(value, "hostile", "log", &command->given.log_only);
    case STATE_MATCH:
        command->given.has_state_match = true;
        return take_either(value, "equal", "at-least", &command->given.state_at_least);
    case ORDER:
        return take_order(&command->given, value);
    case WORKLOAD:
        return take_workload(&command->given, value);
    case REPORTER:
        return false;
    case VARY_SETTINGS:
        return command->varies_settings = true;
    case DEBUG:
        return command->debug = true;
    case DISPOSABLE:
        return command->given.disposable = true;
    case SMOKE:
        return command->is_smoke = command->is_quick = true;
    case QUICK:
        return command->is_quick = true;
    case EXHAUSTIVE:
        return command->is_exhaustive = true;
    case FAIL_FAST:
        return command->fails_fast = true;
    case REQUIRE_COMPLETE:
        return command->requires_complete = true;
    case FAIL_ON_WARNING:
        return command->fails_on_warning = true;
    case REQUIRE_HANDLERS:
        return command->requires_handlers = true;
    case CODE_COVERAGE:
    case NO_CODE_COVERAGE:
        return true; /* see choose_coverage */
    case MAX_BACKLOG:
        return cli_parse_count(value, BACKLOG_MAX, &command->given.max_backlog) &&
               command->given.max_backlog > 0;
    case SEED:
        return cli_parse_u64(value, SEED_MAX, &command->seed);
    case WORKERS:
        return cli_parse_u64(value, WORKERS_MAX, &command->workers) && command->workers > 0;
    case RUNS:
        return cli_parse_count(value, INT32_MAX, &command->runs) && command->runs > 0;
    case RUN_TIMEOUT:
        return cli_parse_duration(value, &command->run_timeout_ns);
    case CASE_TIMEOUT:
        return cli_parse_duration(value, &command->case_timeout_ns);
    case QUIET:
        cli_progress_switch_off();
        return true;
    case TIME:
        return cli_parse_duration(value, &command->time_ns) && command->time_ns > 0;
    case SHRINK:
        command->shrink_ns = 0;
        command->counts_shrinking = false;
        return strcmp(value, "off") == 0 || cli_parse_duration(value, &command->shrink_ns);
    default:
        return take_list_or_text(command, option, value);
    }
}

static bool take_word(struct arguments *arguments, const char *word) {
    if (arguments->verb != NULL) {
        arguments->command.given.words[arguments->command.given.count++] = word;
        return true;
    }
    arguments->verb = find_verb(word);
    if (arguments->verb == NULL || arguments->verb->command != &cli_command_plugin) {
        cli_reject_subcommand(&cli_command_plugin, word);
        return false;
    }
    return true;
}

static const char *dashes(const struct cli_option *option) {
    return option->letter ? "-" : "--";
}

/* Each shard may have its own server and checkout, and JUnit makes new commands each time. */
static void note_if_deciding(json_t *deciding, enum option option, const char *value) {
    static const bool is_local[KIT_COUNT(options)] = {
        [FORMAT] = true, [QUIET] = true,   [VERBOSE] = true,     [OUT] = true,
        [HTML] = true,   [JUNIT] = true,   [RUN_TIMEOUT] = true, [CASE_TIMEOUT] = true,
        [DEBUG] = true,  [WORKERS] = true, [FAIL_FAST] = true};
    const char *name = options[option].name;
    if (is_local[option]) {
        return;
    }
    json_object_update_missing_new(deciding, json_pack("{s[]}", name));
    if (value != NULL && option != DATABASE && option != PROXY && option != CLASS_PATH &&
        option != SCENARIO &&
        !(sim_caller_is_junit() && strcmp(options[option].argument, "COMMAND") == 0)) {
        json_array_append_new(json_object_get(deciding, name), json_string_nocheck(value));
    }
}

/* `--reporter NAME=F` is `--NAME F`. Any other value stays with --reporter, which rejects it. */
static const struct cli_option *resolve_reporter(const char **value) {
    text_view path = text_of(*value), kind = text_cut(&path, '=');
    if (path.len == 0 || (!text_is(kind, "junit") && !text_is(kind, "html"))) {
        return &options[REPORTER];
    }
    *value = path.ptr;
    return cli_find_option(&cli_command_plugin, kind);
}

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option == NULL) {
        return take_word(arguments, value);
    }
    arguments->has[option - options] = true;
    option = option == &options[REPORTER] ? resolve_reporter(&value) : option;
    arguments->has[option - options] = true;
    if (option == &options[SHARD]) {
        struct cli_shard *shard = &arguments->command.shard;
        return cli_take_shard(option, value, &shard->number, &shard->count);
    }
    note_if_deciding(arguments->command.deciding_options, (enum option)(option - options), value);
    if (take_value(&arguments->command, (enum option)(option - options), value)) {
        return true;
    }
    cli_usage_error("%s%s takes %s, not '%s'", dashes(option), option->name,
                    option == &options[KNOWN_FAILURE] ? KNOWN_FORM : option->argument, value);
    return false;
}

static int open_and_run(const struct verb *verb, struct kit_command *command) {
    if (verb->run == cli_plugin_test && !kit_discard_earlier_card(command->out, true)) {
        return CLI_USAGE;
    }
    command->fuzzes = verb->run == cli_plugin_fuzz;
    int status = kit_command_open(command);
    status = status == CLI_OK ? verb->run(command) : status;
    cli_workers_end_kept();
    kit_coverage_done(&command->coverage);
    kit_target_done(&command->target);
    return cli_worse(status, command->stopped);
}

/* `info` leaves nothing behind, but workers read their scenario from a file. */
static int run_in_scratch(const struct verb *verb, struct kit_command *command) {
    char path[PATH_MAX];
    command->ignores_leaks = true;
    command->is_scratch = true;
    int status = open_and_run(verb, command);
    if (command->folder[0] != '\0') {
        kit_command_path(command, KIT_COMMAND_TARGET ".yaml", path);
        remove(path);
        rmdir(command->folder);
    }
    return status;
}

static bool has_option(const struct arguments *arguments, enum option option) {
    return arguments->has[option];
}

static int choose_coverage(struct arguments *arguments) {
    bool is_needed = has_option(arguments, CODE_COVERAGE) || has_option(arguments, OWN_CODE) ||
                     has_option(arguments, REQUIRE_HANDLERS);
    bool is_off = has_option(arguments, NO_CODE_COVERAGE);
    if (is_needed && is_off) {
        return cli_usage_error("--no-code-coverage contradicts --code-coverage, --own-code and "
                               "--require-handlers");
    }
    if (arguments->verb->run == cli_plugin_test && !is_off) {
        arguments->command.measures = is_needed ? CLI_COVERAGE_ON : CLI_COVERAGE_OF_JAVA;
    }
    return CLI_OK;
}

static int run_verb(struct arguments *arguments) {
    const struct verb *verb = arguments->verb;
    struct kit_target_words *given = &arguments->command.given;
    if (given->count == 0 && given->class_path != NULL) {
        given->words[given->count++] = given->class_path;
    }
    if (verb == NULL || given->count == 0) {
        return cli_usage_error("%s an exporter: a .so, a .jar, a scenario, a built-in type, or -- "
                               "and a command",
                               verb == NULL ? "plugin needs info or approve, and"
                                            : wg_phrase("%s needs", verb->name).text);
    }
    if (arguments->has[REPORTER] && arguments->has[HTML] && verb->run == cli_plugin_fuzz) {
        return cli_usage_error("fuzz writes no page; its --reporter takes junit=F");
    }
    for (uint32_t i = 0; i < KIT_COUNT(options); i++) {
        if (arguments->has[i] && !cli_option_applies(&options[i], verb->name)) {
            cli_reject_option(verb->command, verb->name,
                              wg_phrase("%s%s", dashes(&options[i]), options[i].name).text);
            return CLI_USAGE;
        }
    }
    if (arguments->command.ndjson && verb->run == cli_plugin_info) {
        return cli_usage_error("--format of plugin %s takes human|json, not 'ndjson'", verb->name);
    }
    if (arguments->command.is_smoke && arguments->command.is_exhaustive) {
        return cli_usage_error("--smoke tries no fault points, so it contradicts --exhaustive");
    }
    if (verb->run == cli_plugin_fuzz) {
        arguments->command.debugs_replay = arguments->command.debug;
        arguments->command.debug = false;
    }
    if (choose_coverage(arguments) != CLI_OK || !kit_known_are_cases(&arguments->command.known) ||
        !kit_known_have_reasons(&arguments->command.known)) {
        return CLI_USAGE;
    }
    return verb->run == cli_plugin_info ? run_in_scratch(verb, &arguments->command)
                                        : open_and_run(verb, &arguments->command);
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments arguments = {.command = {.cli = cli,
                                              .seed = 1,
                                              .time_ns = WG_MINUTE,
                                              .shrink_ns = 10 * WG_MINUTE,
                                              .counts_shrinking = true}};
    const char **words = sim_must_zeros(12 * (size_t)argc * sizeof *words);
    int status;
    arguments.command.given.words = words;
    arguments.command.given.state_ignore = words + argc;
    arguments.command.given.content_ignore = words + 2 * (size_t)argc;
    arguments.command.given.selects_by = words + 3 * (size_t)argc;
    arguments.command.given.keep_tables = words + 4 * (size_t)argc;
    arguments.command.given.empty_tables = words + 5 * (size_t)argc;
    arguments.command.vary = words + 6 * (size_t)argc;
    arguments.command.history = words + 7 * (size_t)argc;
    arguments.command.scenarios = words + 8 * (size_t)argc;
    arguments.command.given.roles = words + 9 * (size_t)argc;
    arguments.command.given.connects_to = words + 10 * (size_t)argc;
    arguments.command.given.writes_to = words + 11 * (size_t)argc;
    arguments.command.deciding_options = sim_must(json_object());
    arguments.verb = find_verb(argv[0]);
    const struct cli_command *typed =
        arguments.verb != NULL ? arguments.verb->command : &cli_command_plugin;
    if (cli_parse(typed, argc, argv, take, &arguments, &status)) {
        status = run_verb(&arguments);
    }
    json_decref(arguments.command.deciding_options);
    free(words);
    kit_known_done(&arguments.command.known);
    return status;
}

const struct cli_command cli_command_test = {
    .name = "test",
    .arguments = "TARGET",
    .summary = "Run the report card: test an exporter with faults and edge cases",
    .options = options,
    .option_count = KIT_COUNT(options),
    .run = run,
    .note = CLI_TARGET_NOTE};

const struct cli_command cli_command_fuzz = {
    .name = "fuzz",
    .arguments = "TARGET",
    .summary = "Search for faults and records that make an exporter fail",
    .options = options,
    .option_count = KIT_COUNT(options),
    .run = run,
    .note = CLI_TARGET_NOTE};

const struct cli_command cli_command_plugin = {
    .name = "plugin",
    .arguments = "info|approve TARGET",
    .summary = "Inspect an exporter, or approve what it stores",
    .options = options,
    .option_count = KIT_COUNT(options),
    .run = run};

const struct cli_command cli_command_libfuzzer = {.name = CLI_LIBFUZZER_COMMAND,
                                                  .run = cli_libfuzzer_main};
