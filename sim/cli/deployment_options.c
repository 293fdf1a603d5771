/* See deployment_options.h. */
#include "sim/cli/deployment_options.h"

#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/scenario/region_rehearsal.h"
#include "sim/scenario/scenario_load.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { NAME_BYTES = 64 };

static bool is(const struct cli_option *option, const char *name) {
    return strcmp(option->name, name) == 0;
}

static bool require(bool is_met, const char *message) {
    if (!is_met) {
        cli_usage_error("%s", message);
    }
    return is_met;
}

bool cli_is_deployment_option(const struct cli_option *option) {
    return is(option, "from") || is(option, "zeebe-version") || is(option, "rate") ||
           is(option, "variables");
}

bool cli_add_deployment_file(struct cli_deployment_options *options, const char *path) {
    if (!require(options->file_count < CLI_DEPLOYMENT_FILES_MAX && path[0] != '\0',
                 "--from takes the name of a file, and at most 64 of them")) {
        return false;
    }
    options->files[options->file_count++].path = strcmp(path, "-") == 0 ? "/dev/stdin" : path;
    return true;
}

bool cli_take_deployment_option(struct cli_deployment_options *options,
                                const struct cli_option *option, const char *value) {
    if (is(option, "zeebe-version")) {
        options->version = value;
        return require(cli_find_zeebe_version(value) >= 0,
                       "--zeebe-version takes one of " CLI_ZEEBE_VERSIONS);
    }
    if (is(option, "rate")) {
        options->wishes.rate = value;
        return require(sim_quantity_value(&sim_rates, value) > 0,
                       "--rate takes a rate such as 50/s");
    }
    if (is(option, "variables")) {
        options->wishes.variables = value;
        return require(sim_quantity_value(&sim_sizes, value) >= 0,
                       "--variables takes a size such as 4KiB");
    }
    return cli_add_deployment_file(options, value);
}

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

bool cli_deployment_scenario_of(const struct cli_deployment_options *options, const char *path,
                                struct cli_deployment_scenario *ret) {
    const char *version = options->version;
    struct sim_deployment_input input = {
        .files = options->files,
        .count = options->file_count,
        .edits = options->edits,
        .environment = (const char *const *)environ,
        .minor = version == NULL ? 0 : (uint32_t)strtoul(version + strlen("8."), NULL, 10)};
    struct sim_scenario_wishes wishes = options->wishes;
    char name[NAME_BYTES];
    name_after(path, name);
    wishes.name = name;
    ret->summary = NULL;
    ret->text = sim_deployment_read(&ret->deployment, &input)
                    ? sim_deployment_scenario(&ret->deployment, &wishes, &ret->summary)
                    : NULL;
    if (ret->text == NULL) {
        fputs("waggle: ", stderr);
        wg_print_safe(ret->deployment.why, stderr);
        fputc('\n', stderr);
        return false;
    }
    bool is_input = path == options->files[0].path; /* whose lines are not the scenario's */
    return require(is_valid(is_input ? "(derived scenario)" : path, ret->text),
                   "the scenario would be invalid; nothing was written");
}

static char *failover_text(const struct cli_deployment_options *options, const char *path,
                           struct sim_deployment *deployment, const struct sim_scenario *scenario) {
    struct sim_scenario_wishes wishes = options->wishes;
    char name[NAME_BYTES], *steps, *summary;
    size_t len;
    FILE *out = sim_must(open_memstream(&steps, &len));
    name_after(path, name);
    wishes.name = name;
    wishes.load_seconds = sim_write_region_rehearsal(scenario, 1 - deployment->region, out);
    fclose(out);
    char *start = sim_deployment_scenario(deployment, &wishes, &summary);
    char *text = start != NULL ? cli_text("%s%s", start, steps) : NULL;
    free(start);
    free(steps);
    free(summary);
    return text;
}

char *cli_failover_scenario_of(const struct cli_deployment_options *options, const char *path,
                               struct cli_deployment_scenario *made) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    char *text = NULL;
    (void)sim_scenario_parse(path, made->text, strlen(made->text), &scenario, &diagnostics);
    sim_diagnostics_done(&diagnostics);
    uint64_t pods = made->deployment.replicas; /* a region's StatefulSet has half of the brokers */
    if (scenario != NULL &&
        (made->deployment.has_two_regions || scenario->cluster.brokers == 2 * pods)) {
        if (!made->deployment.has_two_regions) {
            sim_deployment_note(&made->deployment, SIM_NOTE_ASSUMED,
                                "two regions, of which the files deploy region 0, as clusterSize "
                                "is twice the StatefulSet's replicas");
        }
        bool is_even = scenario->cluster.brokers % 2 == 0;
        text = is_even ? failover_text(options, path, &made->deployment, scenario) : NULL;
        if (text == NULL || !is_valid(path, text)) {
            fprintf(stderr, "waggle: warning: no failover is written, because %s\n",
                    is_even ? "its scenario would be invalid"
                            : "two regions need an even clusterSize");
            free(text);
            text = NULL;
        }
    }
    sim_scenario_free(scenario);
    return text;
}

void cli_deployment_scenario_done(struct cli_deployment_scenario *scenario) {
    free(scenario->text);
    free(scenario->summary);
    sim_deployment_done(&scenario->deployment);
}
