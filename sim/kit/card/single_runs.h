/* The test cases of a report card that consist of one run each. */
#ifndef SIM_KIT_SINGLE_RUNS_H
#define SIM_KIT_SINGLE_RUNS_H

#include "sim/kit/card/trials.h"

/* Adds the case to the card, unless it is left out. Returns whether it is to be run. */
bool kit_single_add(struct kit_test *test, const struct kit_case *single,
                    struct kit_trials *ret_trials);
/* The run of a case, whose verdict goes to `result`. */
struct kit_trials kit_single_trials(const struct kit_case *single, struct kit_case_result *result);
/* For the `diagnose` of a case. */
extern const struct kit_reruns kit_reruns;
/* An early run (early_runs.h) for a worker that would be idle during `steady`, if there is one. */
bool kit_single_beside_first(struct kit_test *test, struct kit_trials *ret_trials);
/* Makes the runs of the first pass, as early runs. */
void kit_start_first_pass(struct kit_test *test);
/* Runs `mixed-values` ahead of its turn if the sink has tables, and sets the target's `set_aside`.
 */
void kit_learn_dead_letters(struct kit_test *test);
/* Whether the card has the case. If --quick leaves it out, the card notes that. */
bool kit_single_is_selected(struct kit_test *test, const struct kit_case *single);

#endif
