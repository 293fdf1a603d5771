/* The order and the groups in which help, the man page and the reference show commands and
 * options. */
#ifndef SIM_CLI_HELP_H
#define SIM_CLI_HELP_H

#include "sim/cli/cli.h"

#include <stdio.h>

/* The options that users see, ordered by subject; NULL after the last. */
const struct cli_option *cli_option_shown(const struct cli_command *command, size_t index);
/* The heading of an option's subject; NULL if it has none. */
const char *cli_option_heading(const struct cli_option *option);
/* Whether the command or subcommand of that name takes the option of a shared table. */
bool cli_option_applies(const struct cli_option *option, const char *name);
/* Whether the command, or any of its subcommands, takes it. */
bool cli_command_takes(const struct cli_command *command, const struct cli_option *option);

/* Prints the help of the subcommand `word`, or of the whole command if `word` is NULL or names
 * none. The short form fits one screen, and has only the common options. */
void cli_print_help(const struct cli_command *command, const char *word, bool is_short, FILE *out);
/* Says that the command, or its subcommand `word`, has no such option, and suggests one. */
void cli_reject_option(const struct cli_command *command, const char *word, const char *option);
/* The same for a subcommand. Returns the exit code. */
int cli_reject_subcommand(const struct cli_command *command, const char *word);

#endif
