/* Runs the jobs of a report card, and gives their results to its cases. */
#ifndef SIM_KIT_TRIALS_H
#define SIM_KIT_TRIALS_H

#include "sim/kit/cases/trial.h"
#include "sim/kit/summary/card.h"

/* Runs several cases on the same workers, so that programs are started only once. */
void kit_run_trials(struct kit_test *test, const struct kit_trials *list, uint32_t count);

/* Whether no further run should begin. */
bool kit_test_is_over(const struct kit_test *test);
/* Whether, moreover, no failure should be confirmed any more. */
bool kit_test_is_cut_short(const struct kit_test *test);
/* Whether --only and --skip leave the case with this name. */
bool kit_test_wants(const struct kit_test *test, const char *name);
/* Whether --quick or --smoke leaves out this case, which applies. The card then lists it. */
bool kit_test_leaves_out(struct kit_test *test, const char *name, uint32_t rank);
/* Of a case that has not run yet. `kit_test_add` appends it to the card. */
struct kit_case_result kit_new_case_result(const char *name, const char *expected);
struct kit_case_result *kit_test_add(struct kit_test *test, const char *name, const char *expected);
/* The result is final, and so are those before it. Does nothing for one that is not on the card. */
void kit_test_show(struct kit_test *test, struct kit_case_result *result);
/* Adds its cause, advice and commands to a result that has its verdict. No sweep may be running. */
void kit_test_explain(struct kit_test *test, struct kit_case_result *result);
/* Ends the card: every further case would only wait as long again. */
void kit_test_give_up(struct kit_test *test);
/* Ends the card: every further case would only report the same invalid input. */
void kit_test_reject_input(struct kit_test *test);
/* plugin_test.c: writes and prints the finished card. Returns its exit code. */
int kit_test_report(struct kit_test *test);

#endif
