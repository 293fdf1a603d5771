/* The layout of help on a terminal. */
#ifndef SIM_CLI_HELP_TEXT_H
#define SIM_CLI_HELP_TEXT_H

#include "sim/cli/examples.h"

#include <stdio.h>

/* Prints `left`, and `text` wrapped in a column that begins at `indent`. The text starts on a line
 * of its own if `left` reaches into that column. */
void cli_help_row(const char *left, int indent, const char *text, FILE *out);
void cli_help_examples(const struct cli_examples *examples, FILE *out);

#endif
