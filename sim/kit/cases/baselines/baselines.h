/* What a user gives the card to compare with: an approved state, real records, and the previous
 * release. Each has one test case, and is kept out of all other scenarios. */
#ifndef SIM_KIT_BASELINES_BASELINES_H
#define SIM_KIT_BASELINES_BASELINES_H

#include "sim/kit/cases/cases.h"
#include "sim/kit/target/command.h"

/* After the command's folder is made, and before the target's `setup` is. Returns an exit code. */
int kit_baselines_load(struct kit_command *command);
/* The target's `setup` with `sink.approved` or `sink.history`. */
json_t *kit_setup_with_history(const struct kit_command *command, const char *approved,
                               const char *history);
void kit_warn_of_production_data(const char *folder);

/* previous.c: sets `previous` and `build` of the target. Returns an exit code. */
int kit_previous_load(struct kit_command *command);

/* baseline_cases.c */
extern const struct kit_case *const kit_approved_case;

#endif
