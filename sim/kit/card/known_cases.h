/* Shows known failures (known_failures.h) on the report card. */
#ifndef SIM_KIT_KNOWN_CASES_H
#define SIM_KIT_KNOWN_CASES_H

#include "sim/kit/card/trials.h"

/* Whether the entries name only test cases. false after a message. */
bool kit_known_are_cases(const struct kit_known_failures *known);
/* A case in which a failure was accepted has not passed. */
void kit_known_apply(const struct kit_known_failures *known, struct kit_case_result *result);
/* After the last case: sets `was_tested`. */
void kit_known_review(const struct kit_test *test, bool is_whole);
/* Whether no case was left out, other than by --shard. */
bool kit_known_is_whole(const struct kit_test *test);

#endif
