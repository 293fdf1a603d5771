/* `waggle init`: a scenario or a project to begin with. */
#include "reports/text.h"
#include "sim/base/safe_text.h"
#include "sim/base/version.h"
#include "sim/cli/cli.h"
#include "sim/cli/deployment_options.h"
#include "sim/cli/init_project.h"
#include "sim/os/files.h"
#include "waggle/zeebe_version.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static const char starter[] =
    "# yaml-language-server: $schema=./waggle-scenario.schema.json\n"
    "# (`waggle schema > waggle-scenario.schema.json` enables editor completion and validation.)\n"
    "#\n"
    "# Run it:     waggle run %s --seeds 20\n"
    "# Learn more: waggle explain faults, waggle explain cluster.disk, waggle list --faults\n"
    "apiVersion: waggle/v1alpha1\n"
    "writtenFor: %s\n"
    "name: my-scenario\n"
    "question: Does every record reach the exporter if the leader crashes under load?\n\n"
    "cluster:\n"
    "  version: \"%s\"\n"
    "  brokers: 3\n"
    "  partitions: 1\n"
    "  replicationFactor: 3\n\n"
    "# Client load. It lasts until the cluster has recovered from the last fault.\n"
    "workload:\n"
    "  - { process: one-task, rate: 20/s }\n\n"
    "# Exporters under test. For your own, replace `type:` with `path: ./libmine.so`.\n"
    "exporters:\n"
    "  - id: mine\n"
    "    type: recorder\n"
    "    args: { bulk: { size: 10, delay: 1s } }\n"
    "    sink: { latency: 5ms }\n\n"
    "# Faults to inject, at a time or after an event. In a range, each seed chooses the moment.\n"
    "# Times count from the moment when every partition has a leader.\n"
    "faults:\n"
    "  - { at: 30s..90s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }\n"
    "  - { after: { event: exporter.flush, exporter: mine, nth: 100 }, fault: network.partition,\n"
    "      target: { leaderOf: 1 }, for: 15s }\n\n"
    "# An operator's actions. This snapshot lets the leader crash meet a compacted log.\n"
    "steps:\n"
    "  - { at: 25s, do: takeSnapshot }\n\n"
    "# Uncomment to also inject random faults, chosen by the seed:\n"
    "# nemesis: { from: 10s, until: 2m, every: { mean: 20s }, strength: wide,\n"
    "#   weights: { broker.kill: 2, disk.slow: 1, sink.down: 1 } }\n\n"
    "# All invariants are always checked. These expectations are checked in addition.\n"
    "expect:\n"
    "  - { that: duplicates.ratio, exporter: mine, max: 50%% }\n"
    "  - { that: figure, name: timeWithoutLeader, max: 30s }\n\n"
    "seeds: { demo: 3, ci: 50, nightly: 5000 }\n";

enum { LANGUAGE, SINK, VERSION, FROM, RATE, VARIABLES, LIFETIME };
static const struct cli_option options[] = {
    [LANGUAGE] = {"language", 0, CLI_PROJECT_LANGUAGES,
                  "Create an exporter project in the folder PATH (default: the current one)"},
    [SINK] = {"sink", 0, "files|postgresql|sqlite",
              "Where the exporter writes. Java: files (default) or postgresql. Python and C: "
              "sqlite (default: a simulated sink)"},
    [VERSION] = {"zeebe-version", 0, CLI_ZEEBE_VERSIONS,
                 "Version of Zeebe (default: the newest, or that of --from)"},
    [FROM] = {"from", 0, "FILE",
              "Start from Helm values, manifests, a Compose file or an application.yaml; later "
              "files override earlier ones, and - is standard input. A BPMN file gives the "
              "process"},
    [RATE] = {"rate", 0, "RATE", "With --from: new process instances, as in 50/s or 2000000/d"},
    [VARIABLES] = {"variables", 0, "SIZE", "With --from: size of each instance's variables"},
    [LIFETIME] = {"lifetime", 0, "D", "With --from: how long an instance stays open, as in 5d"},
};

struct arguments {
    const char *path, *language, *sink;
    struct cli_deployment_options deployment;
};

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option != NULL && cli_is_deployment_option(option)) {
        return cli_take_deployment_option(&arguments->deployment, option, value);
    }
    if (option == NULL && arguments->path != NULL) {
        cli_usage_error("init takes one path; repeat --from for several files");
        return false;
    }
    *(option == NULL             ? &arguments->path
      : option == &options[SINK] ? &arguments->sink
                                 : &arguments->language) = value;
    return true;
}

static int write_file(const char *path, const char *text) {
    struct stat status;
    signal(SIGXFSZ, SIG_IGN); /* a limit on file sizes is an error after which we clean up */
    bool exists = lstat(path, &status) == 0;
    if (!exists && cli_create_file(path, text, strlen(text))) {
        return CLI_OK;
    }
    if (exists || errno == EEXIST) {
        return cli_usage_error("%s already exists; nothing was written", path);
    }
    if (errno == ENOSPC || errno == EFBIG || errno == EIO || errno == EDQUOT) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
        return CLI_INTERNAL;
    }
    return cli_usage_error("%s: %s", path, strerror(errno));
}

static int write_starter(const char *path, const char *version) {
    char *word = wg_shell_word(path), *shown = wg_safe_copy(word);
    char *text = cli_text(starter, shown, CLI_VERSION, version);
    int status = write_file(path, text);
    if (status == CLI_OK) {
        printf("created %s; next: waggle run %s\n", path, word);
    }
    free(shown);
    free(word);
    free(text);
    return status;
}

/* NAME-failover.yaml for NAME.yaml; to be freed. */
static char *failover_path_of(const char *path) {
    const char *dot = strrchr(path, '.');
    size_t len = dot != NULL && strchr(dot, '/') == NULL ? (size_t)(dot - path) : strlen(path);
    return cli_text("%.*s-failover.yaml", (int)len, path);
}

/* Writes both files or neither. `failover` may be NULL. */
static int write_scenarios(const char *path, const char *text, const char *failover_path,
                           const char *failover) {
    int status = write_file(path, text);
    if (status == CLI_OK && failover != NULL) {
        status = write_file(failover_path, failover);
        if (status != CLI_OK) {
            remove(path);
        }
    }
    return status;
}

/* `failover_path` may be NULL. */
static void print_next_steps(const char *path, const char *failover_path) {
    char *first = wg_shell_word(path);
    char *second = failover_path != NULL ? wg_shell_word(failover_path) : NULL;
    printf("next: waggle capacity %s%s%s\n", first,
                    second != NULL ? ", or waggle run " : "", second != NULL ? second : "");
    free(first);
    free(second);
}

static int write_from(const struct cli_deployment_options *given, const char *path) {
    struct cli_deployment_scenario made;
    char *failover_path = failover_path_of(path), *failover = NULL;
    int status = CLI_USAGE;
    if (cli_deployment_scenario_of(given, path, &made)) {
        failover = cli_failover_scenario_of(given, failover_path, &made);
        status = write_scenarios(path, made.text, failover_path, failover);
    }
    if (status == CLI_OK) {
        if (sim_deployment_is_partial(&made.deployment)) {
            puts("warning: the deployment was read only in part; see \"Not read\" below");
        }
        printf("created %s: %s\n", path, made.summary);
        if (failover != NULL) {
            printf("created %s: the loss of region %u, with failover and failback\n", failover_path,
                   1 - made.deployment.region);
        }
        sim_deployment_print_notes(&made.deployment, "", stdout);
        print_next_steps(path, failover != NULL ? failover_path : NULL);
    }
    cli_deployment_scenario_done(&made);
    free(failover_path);
    free(failover);
    return status;
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments arguments = {.path = NULL};
    int status;
    (void)cli;
    if (!cli_parse(&cli_command_init, argc, argv, take, &arguments, &status)) {
        return status;
    }
    const char *path = arguments.path;
    if (path != NULL && (path[0] == '\0' || strpbrk(path, "\n\r") != NULL)) {
        return cli_usage_error("the path is empty or contains a line break");
    }
    const struct cli_deployment_options *given = &arguments.deployment;
    if (arguments.sink != NULL && arguments.language == NULL) {
        return cli_usage_error("--sink needs --language java, python or c");
    }
    if (given->file_count > 0) {
        return arguments.language != NULL
                   ? cli_usage_error("--from and --language cannot be combined")
                   : write_from(given, path == NULL ? "scenario.yaml" : path);
    }
    if (given->model_count > 0) {
        return cli_usage_error("%s describes no cluster; add --from with Helm values or a "
                               "broker's configuration", given->models[0]);
    }
    if (given->wishes.rate != NULL || given->wishes.variables != NULL ||
        given->wishes.lifetime != NULL) {
        return cli_usage_error("--rate, --variables and --lifetime need --from");
    }
    const char *version =
        given->version != NULL ? given->version : wg_zeebe_version_names[WG_ZEEBE_NEWEST];
    if (arguments.language != NULL) {
        return cli_init_project(arguments.language, arguments.sink, path == NULL ? "." : path,
                                version);
    }
    return write_starter(path == NULL ? "scenario.yaml" : path, version);
}

const struct cli_command cli_command_init = {
    "init",
    "[PATH]",
    "Create a starter scenario (default: scenario.yaml) or an exporter project",
    options,
    sizeof options / sizeof options[0],
    run};
