/* A failed run, from the moment it is seen until its case takes it. */
#ifndef SIM_KIT_UNCONFIRMED_H
#define SIM_KIT_UNCONFIRMED_H

#include "sim/kit/card/trials.h"

/* Prints its headline if it is the first failed run of a slow card. */
void kit_announce_failure(struct kit_test *test, const struct cli_job *job);
/* Whether it is a hang or an error, of which a few end the card. */
bool kit_failure_may_end_card(const struct kit_test *test, const struct cli_job *job);
/* Confirms the failure, unless it belongs to a confirmed finding. No sweep may be running.
 * false: the card was stopped before that. */
bool kit_decide_failure(struct kit_test *test, struct kit_trial *trial);
/* For a card that has ended early: if the job has failed, it moves into the result as it is. */
bool kit_take_unconfirmed(const struct kit_test *test, struct kit_case_result *result,
                          struct cli_job *job);

#endif
