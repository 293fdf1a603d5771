/* Whether commands print their details before the summary: --verbose, or WAGGLE_VERBOSE=1. */
#ifndef SIM_BASE_VERBOSE_H
#define SIM_BASE_VERBOSE_H

#include <stdbool.h>

bool sim_is_verbose(void);
/* Also applies to child processes. */
void sim_set_verbose(void);

#endif
