/* What the build makes of the tables of commands and options. */
#ifndef SIM_CLI_PAGES_H
#define SIM_CLI_PAGES_H

#include "sim/cli/cli.h"

#include <stdio.h>

#define CLI_EXIT_PRECEDENCE                                                                        \
    "If several codes apply, the first in this order is used: 3, 130 or 143, 1, 5, 2, 4, 0."

#define CLI_TARGET_NOTE                                                                            \
    "TARGET is a .so, a .jar, a scenario with the exporter, a built-in type, or -- COMMAND.\n"

struct cli_subcommand {
    const char *command, *name, *arguments, *summary;
    const char *note; /* further lines of its help; may be NULL */
};

struct cli_exit_meaning {
    int code;
    const char *meaning;
};

/* Each of these returns NULL after the last entry. The commands include `help`. */
const struct cli_command *cli_command_documented(size_t index);
const struct cli_subcommand *cli_subcommand(const struct cli_command *command, size_t index);
const struct cli_exit_meaning *cli_exit_meaning(size_t index);

/* The first command that has the same table of options, under which the pages list them. */
const struct cli_command *cli_owner_of_options(const struct cli_command *command);

/* docs/reference/cli.md */
void cli_reference_page(FILE *out);
/* waggle(1) */
void cli_man_page(FILE *out);
/* Completion for bash, which zsh can read too. */
void cli_bash_completion(FILE *out);

#endif
