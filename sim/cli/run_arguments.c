/* Options of `waggle run`. */
#include "sim/cli/cmd_run.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/shard_auto.h"
#include "sim/world/shortcuts.h"
#include "sim/cli/figure_options.h"

#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Keeps seeds exact in every JSON reader. */
#define SEED_MAX ((UINT64_C(1) << 53) - 1)
#define SHRINK_NS INT64_C(20000000000)
#define REPEAT_PERCENT 2
#define RETRIES_MAX 100
#define RUN_TIMEOUT_NS INT64_C(30000000000)

const struct cli_option cli_run_options[] = {
    {"bpmn", 0, "FILE", "Run a BPMN file in a small scenario with one failover; repeatable",
     CLI_ON_SELECTION},
    {"zeebe-version", 0, CLI_ZEEBE_VERSIONS,
     "Version of Zeebe for BPMN files (default: the newest)",
     CLI_ON_SELECTION},
    {"profile", 0, "demo|ci|nightly",
     "Use the number of seeds that each scenario sets for this profile (default: demo)",
     CLI_ON_SELECTION},
    {"set", 0, "KEY=VALUE", "Change a key of each scenario, such as faults[0].for=1m; repeatable",
     CLI_ON_SELECTION},
    {"vary", 0, "KEY=A,B,...",
     "Run the scenario with each value, and compare the figures; repeat it for a grid of up to 4 "
     "keys and 256 combinations",
     CLI_ON_SELECTION},
    {"any-moment", 0, NULL,
     "Let each seed delay all faults and steps, by up to the longest period of snapshots, backups, "
     "bursts and flushes; the demo profile then runs 20 seeds",
     CLI_ON_SELECTION},
    {"why", 0, NULL,
     "Find the causes of missed limits and of the headline's figures, even if that takes long or "
     "runs user-supplied code again",
     CLI_ON_OUTPUT},
    {"args", 0, "YAML", "Change these args of the scenario's exporter", CLI_ON_EXPORTER},
    {"database", 0, "NAME|URL", "Set sink.database of the scenario's exporter", CLI_ON_EXPORTER},
    {"schema", 0, "PATH", "Set sink.schema of the scenario's exporter", CLI_ON_EXPORTER},
    {"exporter", 0, "ID", "Which exporter these options change", CLI_ON_EXPORTER},
    CLI_SHOW_OPTION,
    /* From here on, also of swarm. */
    {"seed", 0, "S", "Run each scenario once with this seed", CLI_ON_SELECTION},
    {"seeds", 0, "A..B|N",
     "Run seeds A to B of each scenario, counted from 0, or its first N seeds", CLI_ON_SELECTION},
    {"seed-salt", 0, "TEXT",
     "Run other seeds, which this text selects, such as the ID of a nightly CI run",
     CLI_ON_SELECTION},
    {"j", 'j', "N", "Number of parallel workers (default: one per processor)", CLI_ON_EXECUTION},
    {"shard", 0, "I/N|auto|auto/N",
     "Run only shard I (from 1) of N; auto reads it from Slurm, Kubernetes or GitLab variables",
     CLI_ON_SELECTION},
    {"resume", 0, NULL, "Continue the sweep in --out, if there is one", CLI_ON_SELECTION},
    {"retries", 0, "N", "Rerun each failed run N times to detect flakiness (default: 0)",
     CLI_ON_VERDICT},
    {"repeat", 0, "P%",
     "Percentage of passed runs that are run twice to check determinism (default: 2%)",
     CLI_ON_VERDICT},
    {"shrink", 0, "D|off",
     "Wall time limit for shrinking the first failure of each kind (default: 20s)", CLI_ON_VERDICT},
    {"max-fail", 0, "N", "Start no more runs after N have failed", CLI_ON_EXECUTION},
    {"fail-fast", 0, NULL, "Short for --max-fail 1", CLI_ON_EXECUTION},
    {"time-budget", 0, "D",
     "Start no run after this wall time, and stop running ones 8s later (default: no limit)",
     CLI_ON_EXECUTION},
    {"run-timeout", 0, "D",
     "Report a hang if a run works or sleeps this long while virtual time stops (default: 30s)",
     CLI_ON_EXECUTION},
    {"debug", 0, NULL,
     "Stop a shared object in gdb, or make JVMs wait for a debugger (port 5005); no time limits, "
     "one worker",
     CLI_ON_EXECUTION},
    {"format", 0, "human|json|ndjson", "Format of the standard output (default: human)",
     CLI_ON_OUTPUT},
    {"reporter", 0, CLI_REPORTER_FORMS,
     "Also write a report to file F, or GitHub annotations; repeatable", CLI_ON_OUTPUT},
    {"junit", 0, "F", "Short for --reporter junit=F", CLI_ON_OUTPUT},
    {"no-foreign-code", 0, NULL, "Reject user-supplied code, real sinks and ${env.NAME}",
     CLI_ON_EXECUTION},
    {"out", 0, "DIR", "Run directory (default: waggle-out/<time>-<process>)", CLI_ON_OUTPUT},
    {"timelines", 0, "failed|all", "Which runs save a timeline (default: failed)", CLI_ON_OUTPUT},
    {"save-requests", 0, NULL,
     "Save client requests (requests.ndjson) for every run, not only for failed ones",
     CLI_ON_OUTPUT},
    {"keep-storage", 0, NULL,
     "Keep the data that exporters stored in the run's folder, even if the run passed",
     CLI_ON_OUTPUT},
    {"list-limits", 0, NULL, "List everything that was tolerated, not checked or excused",
     CLI_ON_OUTPUT},
    {"coverage", 0, NULL,
     "Count records by type and intent, rejections, and element states, and show what was excused "
     "in the simulated engine",
     CLI_ON_WAGGLE},
    {"list-unreached", 0, NULL,
     "List the faults, coverage points and invariants that no run reached", CLI_ON_WAGGLE},
    {"require-reached", 0, NULL,
     "Fail if a fault, coverage point or invariant was never exercised (see `waggle list "
     "--situations`)",
     CLI_ON_WAGGLE},
    {"require-complete", 0, NULL,
     "Exit with 1 instead of 4 for a gap, and also if an option skipped runs", CLI_ON_VERDICT},
    {"fail-on-warning", 0, NULL, "Fail if there is a warning", CLI_ON_VERDICT},
    CLI_VERBOSE_OPTION,
    {"quiet", 0, NULL, "Do not print progress", CLI_ON_OUTPUT},
    {"assertions", 0, "stop|report",
     "Whether a failed engine assertion ends the run or is only counted (default: stop)",
     CLI_ON_WAGGLE},
    {"shortcuts", 0, SIM_SHORTCUT_WORDS, NULL},
    {"perturb", 0, NULL, NULL},
    {"twice", 0, NULL, NULL},
    /* Only of swarm. */
    {"profile", 0, "demo|ci|nightly",
     "Run 100, 1,000 or 50,000 seeds, or a tenth of that with user-supplied code (default: demo)",
     CLI_ON_SELECTION},
    {"bpmn", 0, "FILE", "Start the processes of this BPMN file, in place of a SCENARIO",
     CLI_ON_SELECTION},
    {"zeebe-version", 0, CLI_ZEEBE_VERSIONS,
     "Version of Zeebe with which every cluster starts (default: drawn; with a SCENARIO or a "
     "BPMN file, its own or the newest)",
     CLI_ON_SELECTION},
    {"print", 0, NULL,
     "Print the scenario that --seed draws instead of running it; its BPMN files go to --out",
     CLI_ON_SELECTION},
};
_Static_assert(sizeof cli_run_options / sizeof *cli_run_options == CLI_RUN_OPTIONS + CLI_SWARM_ONLY,
               "update the numbers in cmd_run.h");

void cli_run_defaults(struct cli_run_arguments *arguments) {
    cpu_set_t ours; /* a scheduler may have given us a few of many */
    long processors = sched_getaffinity(0, sizeof ours, &ours) == 0 ? CPU_COUNT(&ours)
                                                                    : sysconf(_SC_NPROCESSORS_ONLN);
    memset(arguments, 0, sizeof *arguments);
    arguments->jobs = processors > 0 ? (uint32_t)processors : 1;
    arguments->shard = 1;
    arguments->shards = 1;
    arguments->run_timeout_ns = RUN_TIMEOUT_NS;
}

static bool complain(const struct cli_option *option, const char *value) {
    cli_usage_error("%s%s takes %s, not %s%s%s", option->name[1] == '\0' ? "-" : "--", option->name,
                    option->argument, value, option->help == NULL ? "" : ": ",
                    option->help == NULL ? "" : option->help);
    return false;
}

/* `--seed` and `--seeds` say different things about the same. */
static bool take_source(struct cli_run_arguments *arguments, enum cli_seed_source source) {
    if (arguments->seed_source != CLI_SEEDS_OF_PROFILE && arguments->seed_source != source) {
        cli_usage_error("--seed and --seeds are mutually exclusive");
        return false;
    }
    arguments->seed_source = source;
    return true;
}

/* The place of `value` in "a|b|c", or -1. */
static int find_word(const char *words, const char *value) {
    size_t length = strlen(value);
    for (int i = 0;; i++) {
        size_t n = strcspn(words, "|");
        if (n == length && memcmp(words, value, n) == 0) {
            return i;
        }
        if (words[n] == '\0') {
            return -1;
        }
        words += n + 1;
    }
}

static bool take_word(const struct cli_option *option, const char *value, uint32_t *ret_word) {
    int word = find_word(option->argument, value);
    if (word < 0) {
        return complain(option, value);
    }
    *ret_word = (uint32_t)word;
    return true;
}

static bool take_number(const struct cli_option *option, const char *value, uint64_t max,
                        uint32_t *ret_number) {
    uint64_t number = 0;
    if (!cli_parse_count(value, max, &number) || number == 0) {
        return complain(option, value);
    }
    *ret_number = (uint32_t)number;
    return true;
}

/* "A..B" or "I/N": two numbers around a separator. */
static bool parse_pair(const char *value, const char *separator, uint64_t max, uint64_t *ret_a,
                       uint64_t *ret_b) {
    char first[24];
    const char *middle = strstr(value, separator);
    if (middle == NULL || (size_t)(middle - value) >= sizeof first) {
        return false;
    }
    memcpy(first, value, (size_t)(middle - value));
    first[middle - value] = '\0';
    return cli_parse_count(first, max, ret_a) &&
           cli_parse_count(middle + strlen(separator), max, ret_b);
}

static bool take_seeds(struct cli_run_arguments *arguments, const char *value) {
    uint64_t count = 0;
    if (!take_source(arguments, CLI_SEEDS_BY_INDEX)) {
        return false;
    }
    if (cli_parse_count(value, CLI_INDEX_MAX, &count) && count > 0) {
        arguments->first_index = 0;
        arguments->last_index = count - 1;
        return true;
    }
    if (parse_pair(value, "..", CLI_INDEX_MAX, &arguments->first_index, &arguments->last_index) &&
        arguments->first_index <= arguments->last_index) {
        return true;
    }
    cli_usage_error("--seeds takes a count, or an ascending range A..B, up to %llu, not %s; to run "
                    "a seed from a report, use --seed",
                    (unsigned long long)CLI_INDEX_MAX, value);
    return false;
}

/* An empty text is most likely an unset variable, which would repeat the same seeds. */
static bool take_seed_salt(struct cli_run_arguments *arguments, const char *value) {
    if (value[0] == '\0') {
        cli_usage_error("--seed-salt takes a text that is not empty");
        return false;
    }
    arguments->index_offset = sim_scenario_seed(value, 0) % CLI_INDEX_MAX;
    return true;
}

static bool add_reporter(struct cli_run_arguments *arguments, struct cli_reporter reporter) {
    if (arguments->reporter_count == CLI_REPORTERS_MAX) {
        cli_usage_error("more than %d reporters", CLI_REPORTERS_MAX);
        return false;
    }
    arguments->reporters[arguments->reporter_count++] = reporter;
    return true;
}

static bool take_reporter(struct cli_run_arguments *arguments, const struct cli_option *option,
                          const char *value) {
    static const struct {
        const char *name;
        bool to_file;
    } kinds[] = {[CLI_JUNIT] = {"junit", true},
                 [CLI_JSON_FILE] = {"json", true},
                 [CLI_MARKDOWN] = {"md", true},
                 [CLI_CSV] = {"csv", true},
                 [CLI_HTML] = {"html", true},
                 [CLI_GITHUB] = {"github", false}};
    if (strcmp(option->name, "junit") == 0) {
        return value[0] == '\0' ? complain(option, value)
                                : add_reporter(arguments, (struct cli_reporter){CLI_JUNIT, value});
    }
    size_t length = strcspn(value, "=");
    const char *path = value[length] == '=' ? value + length + 1 : NULL;
    uint32_t kind = 0;
    while (kind <= CLI_GITHUB &&
           (strlen(kinds[kind].name) != length || memcmp(kinds[kind].name, value, length) != 0)) {
        kind++;
    }
    if (kind > CLI_GITHUB || kinds[kind].to_file != (path != NULL && *path != '\0') ||
        (!kinds[kind].to_file && path != NULL)) {
        return complain(option, value);
    }
    return add_reporter(arguments, (struct cli_reporter){kind, path});
}

static bool take_seed(struct cli_run_arguments *arguments, const struct cli_option *option,
                      const char *value) {
    return take_source(arguments, CLI_SEED_LITERAL) &&
           (cli_parse_u64(value, SEED_MAX, &arguments->seed) || complain(option, value));
}

bool cli_take_shard(const struct cli_option *option, const char *value, uint64_t *ret_number,
                    uint64_t *ret_count) {
    *ret_count = 0;
    if (strcmp(value, "auto") == 0 ||
        (strncmp(value, "auto/", 5) == 0 && cli_parse_u64(value + 5, CLI_INDEX_MAX, ret_count) &&
         *ret_count > 0)) {
        return cli_shard_auto(ret_number, ret_count);
    }
    bool good = parse_pair(value, "/", CLI_INDEX_MAX, ret_number, ret_count) && *ret_number >= 1 &&
                *ret_number <= *ret_count;
    return good || complain(option, value);
}

static bool is(const struct cli_option *option, const char *name) {
    return strcmp(option->name, name) == 0;
}

static bool parse_shrink(const char *value, int64_t *ret_ns) {
    *ret_ns = 0;
    return strcmp(value, "off") == 0 || cli_parse_duration(value, ret_ns);
}

/* None needs no unit. */
static bool parse_percent(const char *value, uint32_t *ret_percent) {
    bool is_none = strcmp(value, "0") == 0 || strcmp(value, "off") == 0;
    int64_t per_million = is_none ? 0 : sim_quantity_value(&sim_percentages, value);
    *ret_percent = (uint32_t)(per_million / 10000);
    return per_million >= 0 && per_million <= 1000000 && per_million % 10000 == 0;
}

bool cli_run_extras(struct cli_run_arguments *arguments) {
    const char *shrink = getenv("WAGGLE_SHRINK"), *repeat = getenv("WAGGLE_REPEAT");
    arguments->shrink_ns = SHRINK_NS;
    arguments->repeat_percent = REPEAT_PERCENT;
    if (shrink != NULL && shrink[0] != '\0' && !parse_shrink(shrink, &arguments->shrink_ns)) {
        cli_usage_error("WAGGLE_SHRINK takes a duration such as 20s, or off, not %s", shrink);
        return false;
    }
    if (repeat != NULL && repeat[0] != '\0' && !parse_percent(repeat, &arguments->repeat_percent)) {
        cli_usage_error("WAGGLE_REPEAT takes 0%% to 100%%, not %s", repeat);
        return false;
    }
    return true;
}

bool cli_run_default_why(struct cli_run_arguments *arguments, enum cli_why mode) {
    const char *value = getenv("WAGGLE_WHY");
    bool is_off = value != NULL && strcmp(value, "off") == 0;
    if (value != NULL && value[0] != '\0' && !is_off && strcmp(value, "auto") != 0) {
        cli_usage_error("WAGGLE_WHY takes auto or off, not %s", value);
        return false;
    }
    arguments->why = is_off ? CLI_WHY_OFF : mode;
    return true;
}

/* Options about runs beyond the first of each seed. */
static bool take_extra(struct cli_run_arguments *arguments, const struct cli_option *option,
                       const char *value) {
    if (is(option, "shrink")) {
        arguments->shrink_asked = true;
        return parse_shrink(value, &arguments->shrink_ns) || complain(option, value);
    }
    if (is(option, "repeat")) {
        return parse_percent(value, &arguments->repeat_percent) || complain(option, value);
    }
    arguments->retries = 0;
    return strcmp(value, "0") == 0 || take_number(option, value, RETRIES_MAX, &arguments->retries);
}

static bool take_flag(struct cli_run_arguments *arguments, const struct cli_option *option) {
    arguments->no_foreign_code = arguments->no_foreign_code || is(option, "no-foreign-code");
    if (is(option, "quiet")) {
        arguments->quiet = true;
        cli_progress_switch_off();
    }
    arguments->perturb = arguments->perturb || is(option, "perturb");
    arguments->twice = arguments->twice || is(option, "twice");
    arguments->history = arguments->history || is(option, "save-requests");
    arguments->max_fail = is(option, "fail-fast") ? 1 : arguments->max_fail;
    arguments->coverage = arguments->coverage || is(option, "coverage");
    arguments->keep_storage = arguments->keep_storage || is(option, "keep-storage");
    arguments->require_reached = arguments->require_reached || is(option, "require-reached");
    arguments->require_complete = arguments->require_complete || is(option, "require-complete");
    arguments->fail_on_warning = arguments->fail_on_warning || is(option, "fail-on-warning");
    arguments->list_unreached = arguments->list_unreached || is(option, "list-unreached");
    arguments->list_limits = arguments->list_limits || is(option, "list-limits");
    arguments->why = is(option, "why") ? CLI_WHY_ASKED : arguments->why;
    arguments->resume = arguments->resume || is(option, "resume");
    arguments->debug = arguments->debug || is(option, "debug");
    return true;
}

bool cli_run_take(void *ctx, const struct cli_option *option, const char *value) {
    struct cli_run_arguments *arguments = ctx;
    if (option == NULL || is(option, "bpmn")) {
        if (arguments->path_count == CLI_PATHS_MAX) {
            cli_usage_error("more than %d files or folders", CLI_PATHS_MAX);
            return false;
        }
        arguments->paths[arguments->path_count++] = value;
        return true;
    }
    if (option->argument == NULL) {
        return take_flag(arguments, option);
    }
    if (is(option, "zeebe-version")) {
        return cli_take_bpmn_version(value);
    }
    if (is(option, "seed")) {
        return take_seed(arguments, option, value);
    }
    if (is(option, "seeds")) {
        return take_seeds(arguments, value);
    }
    if (is(option, "seed-salt")) {
        return take_seed_salt(arguments, value);
    }
    if (is(option, "profile")) {
        return take_word(option, value, &arguments->profile);
    }
    if (is(option, "j")) {
        return take_number(option, value, 256, &arguments->jobs);
    }
    if (is(option, "shard")) {
        return cli_take_shard(option, value, &arguments->shard, &arguments->shards);
    }
    if (is(option, "shrink") || is(option, "repeat") || is(option, "retries")) {
        return take_extra(arguments, option, value);
    }
    if (is(option, "max-fail")) {
        return take_number(option, value, UINT32_MAX, &arguments->max_fail);
    }
    if (is(option, "time-budget")) {
        return cli_parse_duration(value, &arguments->time_budget_ns) || complain(option, value);
    }
    if (is(option, "run-timeout")) {
        return cli_parse_duration(value, &arguments->run_timeout_ns) || complain(option, value);
    }
    if (is(option, "format")) {
        return take_word(option, value, &arguments->format);
    }
    if (is(option, "reporter") || is(option, "junit")) {
        return take_reporter(arguments, option, value);
    }
    if (is(option, "timelines")) {
        uint32_t word = 0;
        bool good = take_word(option, value, &word);
        arguments->all_timelines = word == 1;
        return good;
    }
    if (is(option, "assertions")) {
        uint32_t word = 0;
        bool good = take_word(option, value, &word);
        arguments->assertions_report = word == 1;
        return good;
    }
    if (is(option, "shortcuts")) {
        return sim_shortcuts_parse(value, &arguments->shortcuts_off) || complain(option, value);
    }
    arguments->out = value;
    return true;
}
