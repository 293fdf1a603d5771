/* `waggle test --scenario`: the user's scenarios and saved findings as test cases, with the target
 * as their exporter. */
#ifndef SIM_KIT_OWN_SCENARIOS_H
#define SIM_KIT_OWN_SCENARIOS_H

#include "sim/kit/card/trials.h"

struct kit_own_scenarios {
    struct kit_own_scenario *items;
    uint32_t count;
    uint64_t fingerprint; /* of their files */
};

/* Also checks the names in --only and --skip. false after a message; to be done in both cases. */
bool kit_own_scenarios_load(const struct kit_command *command, struct kit_own_scenarios *ret);
/* The findings that `fuzz --save` has written as scenarios to this file or folder; there may be
 * none. The same as above otherwise. */
bool kit_saved_scenarios_load(const struct kit_target *target, const char *path,
                              struct kit_own_scenarios *ret);
/* The runs of a finding's seed, of which a flaky one has several, or else the first one. */
uint32_t kit_own_scenario_replays(const struct kit_own_scenarios *scenarios, uint32_t index);
bool kit_own_scenario_job(struct kit_command *command, const struct kit_own_scenarios *scenarios,
                          uint32_t index, uint32_t replay, struct cli_job *ret_job);
/* Why a run that has not failed the exporter did not test its scenario, such as a fault that never
 * began, or NULL. */
const char *kit_what_scenario_missed(const struct cli_job *job);
/* Adds them to the card, which borrows their names, and runs them. */
void kit_own_scenarios_run(struct kit_test *test, const struct kit_own_scenarios *scenarios);
void kit_own_scenarios_done(struct kit_own_scenarios *scenarios);

#endif
