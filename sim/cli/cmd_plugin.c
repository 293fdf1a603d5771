/* `waggle plugin`: its words and options. */
#include "sim/kit/plugin.h"

#include "sim/base/memory.h"
#include "sim/cli/cli.h"

#include <stdlib.h>
#include <unistd.h>

#define SEED_MAX ((UINT64_C(1) << 53) - 1)
#define WORKERS_MAX 256

enum option {
    ARGS,
    CONTENTS,
    CLASS,
    EXPORTER,
    FORMAT,
    RUN_TIMEOUT,
    OUT,
    SEED,
    WORKERS,
    LEAKS,
    RECORDS,
    ONLY,
    JUNIT,
    TIME,
    RUNS,
    SHRINK,
    CORPUS
};

static const struct cli_option options[] = {
    [ARGS] = {"args", 0, "YAML", "the exporter's args, such as '{ batch: 10 }'"},
    [CONTENTS] = {"contents", 0, "COMMAND", "prints what its own storage holds (sink.contents)"},
    [CLASS] = {"class", 0, "NAME", "the exporter's class in a JAR"},
    [EXPORTER] = {"exporter", 0, "ID", "which exporter of a scenario"},
    [FORMAT] = {"format", 0, "human|json", "what is written to stdout"},
    [RUN_TIMEOUT] = {"run-timeout", 0, "D", "a call that takes so long hangs (10s; isolated: 30s)"},
    [OUT] = {"out", 0, "DIR", "where scenarios and findings go (waggle-out/TIME-PID)"},
    [SEED] = {"seed", 0, "S", "another seed gives other runs (1)"},
    [WORKERS] = {"j", 'j', "N", "runs at a time (all processors; isolated exporters: 1)"},
    [LEAKS] = {"leaks", 0, "check|ignore", "whether lost memory is a finding (check)"},
    [RECORDS] = {"records", 0, "hostile|log", "whether records are made up too (hostile)"},
    [ONLY] = {"only", 0, "NAME,...", "test: plays these situations only"},
    [JUNIT] = {"junit", 0, "FILE", "test: writes JUnit XML too"},
    [TIME] = {"time", 0, "D", "fuzz: searches for so long (1m)"},
    [RUNS] = {"runs", 0, "N", "fuzz: ends after so many runs"},
    [SHRINK] = {"shrink", 0, "D|off", "fuzz: time for shrinking a finding (20s)"},
    [CORPUS] = {"corpus", 0, "DIR", "fuzz: where libFuzzer keeps inputs from one time to the next"},
};

#define UP_TO(option) ((2u << (option)) - 1)

static const struct verb {
    const char *name;
    int (*run)(struct cli_bench *bench);
    uint32_t options; /* bit per option that it takes */
} verbs[] = {
    {"info", cli_plugin_info, UP_TO(RUN_TIMEOUT)},
    {"test", cli_plugin_test, UP_TO(JUNIT)},
    {"fuzz", cli_plugin_fuzz, UP_TO(CORPUS) & ~(1u << ONLY | 1u << JUNIT)},
};

struct arguments {
    const struct verb *verb;
    uint32_t options;
    struct cli_bench bench;
};

static bool take_either(const char *value, const char *no, const char *yes, bool *ret) {
    *ret = strcmp(value, yes) == 0;
    return *ret || strcmp(value, no) == 0;
}

static bool take_value(struct cli_bench *bench, enum option option, const char *value) {
    const char **texts[] = {[ARGS] = &bench->given.args,
                            [CONTENTS] = &bench->given.contents,
                            [CLASS] = &bench->given.class_name,
                            [EXPORTER] = &bench->given.exporter,
                            [OUT] = &bench->out,
                            [ONLY] = &bench->only,
                            [JUNIT] = &bench->junit,
                            [CORPUS] = &bench->corpus};
    switch (option) {
    case FORMAT:
        return take_either(value, "human", "json", &bench->json);
    case LEAKS:
        return take_either(value, "check", "ignore", &bench->ignores_leaks);
    case RECORDS:
        return take_either(value, "hostile", "log", &bench->given.log_only);
    case SEED:
        return cli_parse_u64(value, SEED_MAX, &bench->seed);
    case WORKERS:
        return cli_parse_u64(value, WORKERS_MAX, &bench->workers) && bench->workers > 0;
    case RUNS:
        return cli_parse_u64(value, INT32_MAX, &bench->runs) && bench->runs > 0;
    case RUN_TIMEOUT:
        return cli_parse_duration(value, &bench->run_timeout_ns);
    case TIME:
        return cli_parse_duration(value, &bench->time_ns) && bench->time_ns > 0;
    case SHRINK:
        bench->shrink_ns = 0;
        return strcmp(value, "off") == 0 || cli_parse_duration(value, &bench->shrink_ns);
    default:
        *texts[option] = value;
        return value[0] != '\0';
    }
}

static bool take_word(struct arguments *arguments, const char *word) {
    if (arguments->verb != NULL) {
        arguments->bench.given.words[arguments->bench.given.count++] = word;
        return true;
    }
    for (uint32_t i = 0; i < KIT_COUNT(verbs); i++) {
        if (strcmp(word, verbs[i].name) == 0) {
            arguments->verb = &verbs[i];
            return true;
        }
    }
    cli_usage_error("plugin can info, test and fuzz, not %s", word);
    return false;
}

static const char *dashes(const struct cli_option *option) {
    return option->letter ? "-" : "--";
}

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option == NULL) {
        return take_word(arguments, value);
    }
    arguments->options |= 1u << (option - options);
    if (take_value(&arguments->bench, (enum option)(option - options), value)) {
        return true;
    }
    cli_usage_error("%s%s takes %s, not '%s'", dashes(option), option->name, option->argument,
                    value);
    return false;
}

static int open_and_run(const struct verb *verb, struct cli_bench *bench) {
    int status = cli_bench_open(bench);
    status = status == CLI_OK ? verb->run(bench) : status;
    kit_target_done(&bench->target);
    return cli_worse(status, bench->stopped);
}

/* `info` leaves nothing behind, but workers read their scenario from a file. */
static int run_in_scratch(const struct verb *verb, struct cli_bench *bench) {
    char path[PATH_MAX];
    bench->ignores_leaks = true;
    bench->is_scratch = true;
    int status = open_and_run(verb, bench);
    if (bench->folder[0] != '\0') {
        cli_bench_path(bench, CLI_BENCH_TARGET ".yaml", path);
        remove(path);
        rmdir(bench->folder);
    }
    return status;
}

static int run_verb(struct arguments *arguments) {
    const struct verb *verb = arguments->verb;
    if (verb == NULL || arguments->bench.given.count == 0) {
        return cli_usage_error("plugin needs info, test or fuzz, and an exporter: a .so, a .jar, "
                               "a scenario, a built-in type, or -- and a command");
    }
    for (uint32_t i = 0; i < KIT_COUNT(options); i++) {
        if ((arguments->options & ~verb->options & 1u << i) != 0) {
            return cli_usage_error("plugin %s has no option %s%s", verb->name, dashes(&options[i]),
                                   options[i].name);
        }
    }
    return verb->run == cli_plugin_info ? run_in_scratch(verb, &arguments->bench)
                                        : open_and_run(verb, &arguments->bench);
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments arguments = {
        .bench = {.cli = cli, .seed = 1, .time_ns = WG_MINUTE, .shrink_ns = 20 * WG_SECOND}};
    const char **words = sim_must_zeros((size_t)argc * sizeof *words);
    int status;
    arguments.bench.given.words = words;
    if (cli_parse(&cli_command_plugin, argc, argv, take, &arguments, &status)) {
        status = run_verb(&arguments);
    }
    free(words);
    return status;
}

const struct cli_command cli_command_plugin = {
    "plugin",
    "info|test|fuzz TARGET",
    "tests or fuzzes one exporter: a .so, a .jar, that of a scenario, or -- COMMAND",
    options,
    KIT_COUNT(options),
    run};

const struct cli_command cli_command_libfuzzer = {.name = CLI_LIBFUZZER_COMMAND,
                                                  .run = cli_libfuzzer_main};
