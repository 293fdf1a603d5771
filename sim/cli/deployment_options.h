/* What `init --from` and `capacity` share: the options that describe a deployment and its load, and
 * the scenario that follows from them. */
#ifndef SIM_CLI_DEPLOYMENT_OPTIONS_H
#define SIM_CLI_DEPLOYMENT_OPTIONS_H

#include "sim/cli/cli.h"
#include "sim/scenario/deployment_scenario.h"
#include "sim/world/spec/process.h"

#define CLI_DEPLOYMENT_FILES_MAX 64

struct cli_deployment_options {
    struct sim_deployment_file files[CLI_DEPLOYMENT_FILES_MAX];
    size_t file_count;
    const char *models[SIM_PROCESSES_MAX]; /* BPMN files; the load starts the first */
    size_t model_count;
    const char *version; /* or NULL */
    struct sim_scenario_wishes wishes;
    json_t *edits; /* as in struct sim_deployment_input */
};

/* Whether it is --from, --zeebe-version, --rate, --variables or --lifetime. */
bool cli_is_deployment_option(const struct cli_option *option);
/* These two return false after an error message. */
bool cli_take_deployment_option(struct cli_deployment_options *options,
                                const struct cli_option *option, const char *value);
bool cli_add_deployment_file(struct cli_deployment_options *options, const char *path);

struct cli_deployment_scenario {
    struct sim_deployment deployment;
    char *processes, *process; /* for struct sim_scenario_wishes */
    char *text;    /* a valid scenario */
    char *summary; /* one line about the cluster and its exporters */
};

/* The scenario is named after the file `path`. Returns false after an error message; the result
 * must be released in both cases. */
bool cli_deployment_scenario_of(const struct cli_deployment_options *options, const char *path,
                                struct cli_deployment_scenario *ret);
/* For a deployment with two regions: the scenario of their failover and failback, named after the
 * file `path`, and to be freed. Otherwise NULL, after a warning if it cannot be written. */
char *cli_failover_scenario_of(const struct cli_deployment_options *options, const char *path,
                               struct cli_deployment_scenario *made);
void cli_deployment_scenario_done(struct cli_deployment_scenario *scenario);

#endif
