/* Prints what `waggle restore` has resolved, and where each value came from. Never a secret. */
#ifndef SIM_CLI_RESTORE_PLAN_H
#define SIM_CLI_RESTORE_PLAN_H

#include "sim/zeebe/store/selection.h"
#include "sim/zeebe/store/settings.h"

#include <stdio.h>

void restore_plan_print_settings(const struct sim_spring_config *config,
                                 const struct store_placement *placement,
                                 const struct store_settings *settings, FILE *out);
void restore_plan_print_copies(const struct store_selection *selection, const char *directory,
                               FILE *out);

#endif
