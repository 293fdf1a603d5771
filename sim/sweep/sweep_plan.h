/* What a sweep set out to do, as its run directory says it: who goes on with it, or adds shards up,
 * must have the same plan. */
#ifndef SIM_CLI_SWEEP_PLAN_H
#define SIM_CLI_SWEEP_PLAN_H

#include "sim/sweep/sweep_options.h"

#include <jansson.h>

struct cli_shard {
    uint64_t number, count; /* from 1 */
};

json_t *cli_plan_new(const struct cli_run_arguments *arguments,
                     const struct cli_selection *selection);
/* Both say on stderr why not. What is read has all its parts; any version may have written it. */
bool cli_plan_write(const json_t *plan, const char *run_dir);
json_t *cli_plan_read(const char *run_dir);
struct cli_shard cli_plan_shard(const json_t *plan);
/* Whether its ledgers number the coverage points and checkers as this program does. */
bool cli_plan_has_our_tables(const json_t *plan);
/* In what they differ but for their shards, to be freed; NULL = in nothing. */
char *cli_plan_difference(const json_t *a, const json_t *b);
/* For two entries of `scenarios`: the name of the first base file that differs, or NULL. */
const char *cli_changed_base_file(const json_t *a, const json_t *b);

/* The strict options. They change no run, so shards and resumed sweeps may differ in them. */
#define CLI_PLAN_REQUIREMENTS "requirements"
void cli_plan_set_requirements(struct json_t *plan, const struct cli_run_arguments *arguments);
/* Turns on those that the plan has. */
void cli_plan_add_requirements(const struct json_t *plan, struct cli_run_arguments *arguments);

#endif
