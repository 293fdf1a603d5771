/* The options of `waggle run`, which other commands share. */
#ifndef SIM_CLI_CMD_RUN_H
#define SIM_CLI_CMD_RUN_H

#include "sim/cli/cli.h"
#include "sim/sweep/sweep_options.h"

/* The options of `waggle run`, followed by those that only `waggle swarm` has. The first ones mean
 * something else for swarm, which skips them and has its own entries. */
#define CLI_RUN_OPTIONS 46
#define CLI_RUN_ONLY 12
#define CLI_SWARM_ONLY 4
extern const struct cli_option cli_run_options[];

/* Fills the arguments; a cli_take. Set the defaults first. */
void cli_run_defaults(struct cli_run_arguments *arguments);
bool cli_run_take(void *ctx, const struct cli_option *option, const char *value);
/* Turns on what a sweep does unasked, repeats and shrinking, as far as the environment lets it.
 * False after a message. */
bool cli_run_extras(struct cli_run_arguments *arguments);

/* Sets `why` to that mode, unless WAGGLE_WHY switches it off. False after a message. */
bool cli_run_default_why(struct cli_run_arguments *arguments, enum cli_why mode);

/* Both return CLI_OK, or an exit code after a message. */
int cli_run_check_resume(const struct cli_run_arguments *arguments);
int cli_run_start_debugging(struct cli_run_arguments *arguments,
                            const struct cli_selection *selection);

/* Removes an earlier sweep's results from --out. cli_run_selection does that too, so call it when
 * the command may have failed before. False after a message. */
bool cli_run_discard_earlier(const struct cli_run_arguments *arguments);
/* Runs all that was asked for, and reports; the exit code. */
int cli_run_selection(const struct cli *cli, const struct cli_run_arguments *arguments,
                      const struct cli_selection *selection);
/* Parses the value of --shard. False after a message. */
bool cli_take_shard(const struct cli_option *option, const char *value, uint64_t *ret_number,
                    uint64_t *ret_count);

#endif
