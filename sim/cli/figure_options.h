/* Options that name figures. */
#ifndef SIM_CLI_FIGURE_OPTIONS_H
#define SIM_CLI_FIGURE_OPTIONS_H

#include "sim/cli/cli.h"

#define CLI_SHOW_OPTION                                                                            \
    {                                                                                              \
        "show", 0, "FIGURE,...", "Put these figures first, such as backlog,timeUntilStored",       \
            CLI_ON_OUTPUT                                                                          \
    }

/* Prints an error that suggests a name, and returns CLI_USAGE. */
int cli_reject_figure(const char *option, const char *name);
/* The value of --show. `find` returns a lasting copy of a valid name, or NULL after a message; the
 * default takes the figures of a run. */
bool cli_take_show(const char *list, const char *(*find)(const char *name));

#endif
