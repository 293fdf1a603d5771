/* What `waggle capacity` estimates: one scenario and outage for each combination of varied values.
 * `--set` and `--vary` may name a scenario key, a setting in the deployment's own files, or one of
 * the options `outage`, `rate` and `variables`. */
#ifndef SIM_CLI_CAPACITY_ROWS_H
#define SIM_CLI_CAPACITY_ROWS_H

#include "sim/cli/deployment_options.h"
#include "sim/sweep/variants.h"

#define CLI_LONGEST_OUTAGE (14 * 24 * (60 * WG_MINUTE))

struct cli_capacity_input {
    struct cli_deployment_options given; /* also has the file if that is a scenario */
    bool is_deployment;
    struct cli_variants variants;
    int64_t outage; /* 0 = not given */
};

struct cli_capacity_rows {
    struct cli_selection selection; /* its `variation` has the keys and values of --vary */
    int64_t outages[CLI_VARIANTS_MAX];
    char *deployment; /* the summary of the first one; NULL for a scenario */
    char *folder;     /* of the scenarios that were derived from it, which workers read */
};

/* false after a message. */
bool cli_take_outage(const char *value, int64_t *ret_outage);
/* Returns an exit code. The rows must be released in any case. */
int cli_capacity_rows_of(const struct cli_capacity_input *input, struct cli_capacity_rows *ret);
void cli_capacity_rows_done(struct cli_capacity_rows *rows);

#endif
