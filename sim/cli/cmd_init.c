/* `waggle init`: a scenario or a project to begin with. */
#include "sim/cli/cli.h"
#include "sim/cli/init_project.h"
#include "waggle/zeebe_version.h"

#include <errno.h>
#include <string.h>

static const char starter[] =
    "# yaml-language-server: $schema=./waggle-scenario.schema.json\n"
    "# (`waggle schema > waggle-scenario.schema.json` enables editor completion and validation.)\n"
    "#\n"
    "# Run it:     waggle run %s --seeds 20\n"
    "# Learn more: waggle explain faults, waggle explain cluster.disk, waggle list --faults\n"
    "apiVersion: waggle/v1alpha1\n"
    "name: my-scenario\n"
    "question: Does every record reach the exporter if the leader crashes under load?\n\n"
    "cluster:\n"
    "  version: \"%s\"\n"
    "  brokers: 3\n"
    "  partitions: 1\n"
    "  replicationFactor: 3\n\n"
    "# Client load. Times count from the moment when every partition has a leader.\n"
    "workload:\n"
    "  - { process: one-task, rate: 20/s, until: 2m }\n\n"
    "# Exporters under test. For your own, replace `type:` with `path: ./libmine.so`.\n"
    "exporters:\n"
    "  - id: mine\n"
    "    type: recorder\n"
    "    args: { bulk: { size: 10, delay: 1s } }\n"
    "    sink: { latency: 5ms }\n\n"
    "# Faults to inject, at a fixed time or after an event.\n"
    "faults:\n"
    "  - { at: 40s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }\n"
    "  - { after: { event: exporter.flush, exporter: mine, nth: 100 }, fault: network.partition,\n"
    "      target: { leaderOf: 1 }, for: 15s }\n\n"
    "# Uncomment to also inject random faults, chosen by the seed:\n"
    "# nemesis: { from: 10s, until: 2m, every: { mean: 20s }, strength: wide,\n"
    "#   weights: { broker.kill: 2, disk.slow: 1, sink.down: 1 } }\n\n"
    "# All invariants are always checked. These expectations are checked in addition.\n"
    "expect:\n"
    "  - { that: duplicates.ratio, exporter: mine, max: 50%% }\n"
    "  - { that: logBytes, at: end, max: 8MiB }\n\n"
    "seeds: { demo: 3, ci: 50, nightly: 5000 }\n";

enum { LANGUAGE, VERSION };
static const struct cli_option options[] = {
    [LANGUAGE] = {"language", 0, CLI_PROJECT_LANGUAGES,
                  "Create an exporter project in the folder PATH (default: the current one)"},
    [VERSION] = {"zeebe-version", 0, CLI_ZEEBE_VERSIONS, "Version of Zeebe (default: the newest)"},
};

struct arguments {
    const char *path, *language, *version;
};

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option == &options[LANGUAGE]) {
        arguments->language = value;
    } else if (option == &options[VERSION] && cli_find_zeebe_version(value) < 0) {
        cli_usage_error("--zeebe-version takes one of " CLI_ZEEBE_VERSIONS);
        return false;
    } else if (option == &options[VERSION]) {
        arguments->version = value;
    } else if (arguments->path != NULL) {
        cli_usage_error("init takes one path");
        return false;
    } else {
        arguments->path = value;
    }
    return true;
}

static int write_file(const char *path, const char *version) {
    FILE *out = fopen(path, "wx"); /* x: what is there stays as it is */
    if (out == NULL) {
        return cli_usage_error(errno == EEXIST ? "%s already exists; nothing was written%s"
                                               : "%s: %s",
                               path, errno == EEXIST ? "" : strerror(errno));
    }
    fprintf(out, starter, path, version);
    bool good = !ferror(out);
    if (fclose(out) != 0 || !good) {
        fprintf(stderr, "waggle: cannot write %s\n", path);
        return CLI_INTERNAL;
    }
    printf("created %s; next: waggle run %s\n", path, path);
    return CLI_OK;
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments arguments = {.version = wg_zeebe_version_names[WG_ZEEBE_NEWEST]};
    int status;
    (void)cli;
    if (!cli_parse(&cli_command_init, argc, argv, take, &arguments, &status)) {
        return status;
    }
    const char *path = arguments.path;
    if (path != NULL && (path[0] == '\0' || strpbrk(path, "\n\r") != NULL)) {
        return cli_usage_error("the path is empty or contains a line break");
    }
    if (arguments.language != NULL) {
        return cli_init_project(arguments.language, path == NULL ? "." : path, arguments.version);
    }
    return write_file(path == NULL ? "scenario.yaml" : path, arguments.version);
}

const struct cli_command cli_command_init = {
    "init",
    "[PATH]",
    "Create a starter scenario (default: scenario.yaml) or an exporter project",
    options,
    sizeof options / sizeof options[0],
    run};
