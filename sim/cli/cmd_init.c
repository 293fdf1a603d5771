/* `waggle init`: a scenario or a project to begin with. */
#include "reports/text.h"
#include "sim/cli/cli.h"
#include "sim/cli/init_project.h"
#include "sim/os/files.h"
#include "sim/scenario/deployment_scenario.h"
#include "sim/scenario/scenario_load.h"
#include "waggle/zeebe_version.h"

#include <ctype.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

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

enum { LANGUAGE, VERSION, FROM, RATE, VARIABLES };
enum { FILES_MAX = 64, NAME_BYTES = 64 };
static const struct cli_option options[] = {
    [LANGUAGE] = {"language", 0, CLI_PROJECT_LANGUAGES,
                  "Create an exporter project in the folder PATH (default: the current one)"},
    [VERSION] = {"zeebe-version", 0, CLI_ZEEBE_VERSIONS,
                 "Version of Zeebe (default: the newest, or that of --from)"},
    [FROM] = {"from", 0, "FILE",
              "Start from Helm values, manifests, a Compose file or an application.yaml; later "
              "files override earlier ones, and - is standard input"},
    [RATE] = {"rate", 0, "RATE", "With --from: new process instances, as in 50/s or 2000000/d"},
    [VARIABLES] = {"variables", 0, "SIZE", "With --from: size of each instance's variables"},
};

struct arguments {
    const char *path, *language, *version;
    struct sim_deployment_file files[FILES_MAX];
    size_t file_count;
    struct sim_scenario_wishes wishes;
};

static const char *complaint_about(const struct arguments *arguments,
                                   const struct cli_option *option, const char *value) {
    if (option == &options[VERSION] && cli_find_zeebe_version(value) < 0) {
        return "--zeebe-version takes one of " CLI_ZEEBE_VERSIONS;
    }
    if (option == &options[RATE] && sim_quantity_value(&sim_rates, value) <= 0) {
        return "--rate takes a rate such as 50/s";
    }
    if (option == &options[VARIABLES] && sim_quantity_value(&sim_sizes, value) < 0) {
        return "--variables takes a size such as 4KiB";
    }
    if (option == &options[FROM] && (arguments->file_count == FILES_MAX || value[0] == '\0')) {
        return "--from takes the name of a file, and at most 64 of them";
    }
    return option == NULL && arguments->path != NULL
               ? "init takes one path; repeat --from for several files"
               : NULL;
}

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    const char *complaint = complaint_about(arguments, option, value);
    if (complaint != NULL) {
        cli_usage_error("%s", complaint);
    } else if (option == &options[LANGUAGE]) {
        arguments->language = value;
    } else if (option == &options[VERSION]) {
        arguments->version = value;
    } else if (option == &options[FROM]) {
        arguments->files[arguments->file_count++].path =
            strcmp(value, "-") == 0 ? "/dev/stdin" : value;
    } else if (option == &options[RATE]) {
        arguments->wishes.rate = value;
    } else if (option == &options[VARIABLES]) {
        arguments->wishes.variables = value;
    } else {
        arguments->path = value;
    }
    return complaint == NULL;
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
    char *text = cli_text(starter, path, version);
    int status = write_file(path, text);
    if (status == CLI_OK) {
        printf("created %s; next: waggle run %s\n", path, path);
    }
    free(text);
    return status;
}

/* --- from a deployment ------------------------------------------------------------------------ */

/* The file's name without its extension, as far as that is a valid name. */
static void name_after(const char *path, char name[static NAME_BYTES]) {
    const char *file = strrchr(path, '/') == NULL ? path : strrchr(path, '/') + 1;
    const char *end = strrchr(file, '.') == NULL ? file + strlen(file) : strrchr(file, '.');
    size_t len = 0;
    for (; file < end && len + 1 < NAME_BYTES; file++) {
        if (isalnum((unsigned char)*file) || (len > 0 && strchr("-_.", *file) != NULL)) {
            name[len++] = *file;
        }
    }
    snprintf(name + len, NAME_BYTES - len, "%s", len == 0 ? "cluster" : "");
}

/* --rate and --variables can still be out of range. */
static bool is_valid(const char *path, const char *text) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    bool good = sim_scenario_parse(path, text, strlen(text), &scenario, &diagnostics) == 0;
    sim_diagnostics_print(&diagnostics, stderr);
    sim_diagnostics_done(&diagnostics);
    sim_scenario_free(scenario);
    return good;
}

static int write_from(struct arguments *arguments, const char *path) {
    const char *version = arguments->version;
    struct sim_deployment_input input = {
        .files = arguments->files,
        .count = arguments->file_count,
        .environment = (const char *const *)environ,
        .minor = version == NULL ? 0 : (uint32_t)strtoul(version + strlen("8."), NULL, 10)};
    struct sim_deployment deployment;
    struct sim_scenario_wishes wishes = arguments->wishes;
    char name[NAME_BYTES], *summary = NULL;
    name_after(path, name);
    wishes.name = name;
    char *text = sim_deployment_read(&deployment, &input)
                     ? sim_deployment_scenario(&deployment, &wishes, &summary)
                     : NULL;
    int status = CLI_USAGE;
    if (text == NULL) {
        fputs("waggle: ", stderr);
        wg_print_safe(deployment.why, stderr);
        fputc('\n', stderr);
    } else if (!is_valid(path, text)) {
        fputs("waggle: the scenario would be invalid; nothing was written\n", stderr);
    } else if ((status = write_file(path, text)) == CLI_OK) {
        if (sim_deployment_is_partial(&deployment)) {
            puts("warning: the deployment was read only in part; see \"Not read\" below");
        }
        printf("created %s: %s\n", path, summary);
        sim_deployment_print_notes(&deployment, "", stdout);
        printf("next: waggle capacity %s\n", path);
    }
    free(text);
    free(summary);
    sim_deployment_done(&deployment);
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
    if (arguments.file_count > 0) {
        return arguments.language != NULL
                   ? cli_usage_error("--from and --language cannot be combined")
                   : write_from(&arguments, path == NULL ? "scenario.yaml" : path);
    }
    if (arguments.wishes.rate != NULL || arguments.wishes.variables != NULL) {
        return cli_usage_error("--rate and --variables need --from");
    }
    const char *version =
        arguments.version != NULL ? arguments.version : wg_zeebe_version_names[WG_ZEEBE_NEWEST];
    if (arguments.language != NULL) {
        return cli_init_project(arguments.language, path == NULL ? "." : path, version);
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
