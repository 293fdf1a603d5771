/* Test cases that rely on the TCP proxy prove nothing about an exporter that bypasses it. */
#ifndef SIM_KIT_BYPASS_H
#define SIM_KIT_BYPASS_H

#include "sim/kit/cases/fault_points.h"
#include "sim/kit/card/trials.h"

/* Sets `test->bypass`. Only an outage reveals some bypasses, so this runs one, whichever cases are
 * selected. `steady`: the fault-free run. `has_cases`: the card runs the built-in ones. */
void kit_find_bypass(struct kit_test *test, const struct wg_run_result *steady, bool has_cases);
/* These two change the final result to "not tested" if that is due. A failure stands. */
void kit_result_bypassed_case(const struct kit_test *test, struct kit_case_result *result);
void kit_result_bypassed_family(const struct kit_test *test, struct kit_case_result *result,
                                const struct kit_family *family);

#endif
