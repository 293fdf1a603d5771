/* See deployment_options.h. */
#include "sim/cli/deployment_options.h"

#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/scenario/bpmn_loading.h"
#include "sim/scenario/paths.h"
#include "sim/scenario/region_rehearsal.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/yaml_write.h"

#include <ctype.h>
#include <errno.h>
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
           is(option, "variables") || is(option, "lifetime");
}

bool cli_add_deployment_file(struct cli_deployment_options *options, const char *path) {
    if (sim_is_named_bpmn(path)) {
        bool fits = require(options->model_count < SIM_PROCESSES_MAX, "at most 64 BPMN files fit");
        if (fits) {
            options->models[options->model_count++] = path;
        }
        return fits;
    }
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
    if (is(option, "lifetime")) {
        int64_t ns = sim_quantity_value(&sim_durations, value);
        options->wishes.lifetime = value;
        return require(ns >= WG_SECOND && ns <= SIM_LONGEST_LIFETIME,
                       "--lifetime takes a duration from 1s to 3650d, such as 5d");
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

/* The ID of the first executable process of a BPMN file, to be freed; NULL after a message. */
static char *first_process_of(const char *path) {
    size_t len = 0;
    char *bytes = sim_bpmn_read_file(path, &len);
    if (bytes == NULL) {
        cli_usage_error("%s: %s", path, strerror(errno));
        return NULL;
    }
    sim_input_add(path);
    struct sim_bpmn *bpmn = sim_must_alloc(sizeof *bpmn);
    bool is_fine = sim_bpmn_compile(bytes, len, NULL, WG_ZEEBE_NEWEST, bpmn);
    char *id = is_fine ? sim_must_copy(bpmn->processes[0]) : NULL;
    if (!is_fine) {
        cli_usage_error("%s: %s", path, bpmn->problems[0].message);
    }
    free(bpmn);
    free(bytes);
    return id;
}

/* A file that the user keeps names its models relative to itself. A derived scenario, which is
 * named after its input, lies in a scratch folder. */
static bool take_models(const struct cli_deployment_options *options, const char *path,
                        bool is_derived, struct cli_deployment_scenario *ret) {
    size_t len;
    FILE *out = sim_must(open_memstream(&ret->processes, &len));
    char *here = sim_path_folder_of("."), *folder = sim_path_folder_of(path);
    for (size_t i = 0; i < options->model_count; i++) {
        char *file = sim_path_join(here, options->models[i]);
        char *shown = is_derived ? sim_must_copy(file) : sim_path_relative(file, folder);
        fputs("  - { bpmn: ", out);
        sim_yaml_write_text(shown, out);
        fputs(" }\n", out);
        free(shown);
        free(file);
    }
    fclose(out);
    free(folder);
    free(here);
    ret->process = first_process_of(options->models[0]);
    return ret->process != NULL;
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
    bool is_input = path == options->files[0].path; /* whose lines are not the scenario's */
    ret->text = ret->summary = ret->processes = ret->process = NULL;
    bool is_read = sim_deployment_read(&ret->deployment, &input);
    if (is_read && options->model_count > 0 && !take_models(options, path, is_input, ret)) {
        return false;
    }
    wishes.processes = ret->processes;
    wishes.process = ret->process;
    ret->text = is_read ? sim_deployment_scenario(&ret->deployment, &wishes, &ret->summary) : NULL;
    if (ret->text == NULL) {
        fputs("waggle: ", stderr);
        wg_print_safe(ret->deployment.why, stderr);
        fputc('\n', stderr);
        return false;
    }
    return require(is_valid(is_input ? "(derived scenario)" : path, ret->text),
                   "the scenario would be invalid; nothing was written");
}

static char *failover_text(const struct cli_deployment_options *options, const char *path,
                           struct cli_deployment_scenario *made,
                           const struct sim_scenario *scenario) {
    struct sim_deployment *deployment = &made->deployment;
    struct sim_scenario_wishes wishes = options->wishes;
    wishes.processes = made->processes;
    wishes.process = made->process;
    char name[NAME_BYTES], *steps, *summary;
    size_t len;
    FILE *out = sim_must(open_memstream(&steps, &len));
    name_after(path, name);
    wishes.name = name;
    sim_write_region_rehearsal(scenario, 1 - deployment->region, out);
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
        text = is_even ? failover_text(options, path, made, scenario) : NULL;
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
    free(scenario->processes);
    free(scenario->process);
    free(scenario->text);
    free(scenario->summary);
    sim_deployment_done(&scenario->deployment);
}
