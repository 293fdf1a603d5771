/* The help of waggle itself, which lists the commands. */
#ifndef SIM_CLI_OVERVIEW_H
#define SIM_CLI_OVERVIEW_H

#include <stdio.h>

/* One screen: examples, and the names of the commands. */
void cli_print_short_overview(FILE *out);
/* Each command with its summary, and the exit codes. */
void cli_print_overview(FILE *out);

#endif
