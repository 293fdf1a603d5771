/* What the build makes of the tables of commands and options. */
#ifndef SIM_CLI_PAGES_H
#define SIM_CLI_PAGES_H

#include "reports/phrase.h"
#include "sim/cli/cli.h"

#include <stdio.h>

#define CLI_EXIT_PRECEDENCE                                                                        \
    "If several codes apply, the first in this order is used: 3, 130 or 143, 1, 5, 2, 4, 0."

struct cli_subcommand {
    const char *command, *name, *arguments, *summary;
    const char *note; /* further lines of its help; may be NULL */
    bool has_short_form; /* its name also works without the command's */
};

struct cli_exit_meaning {
    int code;
    const char *meaning;
};

/* Each of these returns NULL after the last entry. The commands include `help`. */
const struct cli_command *cli_command_documented(size_t index);
const struct cli_subcommand *cli_subcommand(const struct cli_command *command, size_t index);
const struct cli_subcommand *cli_short_form(size_t index);
const struct cli_exit_meaning *cli_exit_meaning(size_t index);

/* As it is typed after `waggle`: its short form, or the command and its own name. */
struct wg_phrase cli_subcommand_name(const struct cli_subcommand *sub);

/* docs/reference/cli.md */
void cli_reference_page(FILE *out);
/* waggle(1) */
void cli_man_page(FILE *out);
/* Completion for bash, which zsh can read too. */
void cli_bash_completion(FILE *out);

#endif
