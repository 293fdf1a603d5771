/* Finds the failed tests in what a cmocka or TAP program has printed. */
#ifndef SIM_STORAGE_CHECKS_TEST_OUTPUT_H
#define SIM_STORAGE_CHECKS_TEST_OUTPUT_H

#include "sim/base/text.h"

/* Appends a line "FAIL: TEST: MESSAGE" for each. A cmocka test that crashed is left out. */
void sim_failed_tests(text_view output, text_view errors, struct text *lines);
/* Without a failed test: why the output shows that not all tests have passed, or else NULL. */
const char *sim_unfinished_tests(text_view output, text_view errors);
/* Otherwise: whether the output is that of cmocka or TAP, and no test in it has passed. */
bool sim_all_tests_skipped(text_view output, text_view errors);

#endif
