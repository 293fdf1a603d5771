/* Finds out what a failed case needs, and whether an earlier case has the same cause. */
#ifndef SIM_KIT_FINDINGS_CAUSE_H
#define SIM_KIT_FINDINGS_CAUSE_H

#include "sim/kit/cases/trial.h"

/* Sets the result's `cause`, and may replace its run with a smaller one. No sweep may be running.
 */
void kit_find_cause(struct kit_test *test, struct kit_case_result *result);

/* Whether this failed run of a reused program has the cause of a case that has ended. It then gets
 * its sequence without a repetition. */
bool kit_belongs_to_finding(const struct kit_test *test, struct cli_job *job);

/* Its parts, for the shards of a card. */

/* Describes the run as it is, without grouping or shrinking. */
void kit_describe_cause(const struct kit_command *command, struct kit_case_result *result);
void kit_read_steps(const char *card_folder, struct kit_case_result *result);
/* Looks for an earlier case with the same cause. `inputs` fail as the result's run does. */
bool kit_join_group(const struct kit_card *card, struct kit_case_result *result,
                    struct kit_inputs inputs);

#endif
