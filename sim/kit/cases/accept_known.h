/* Applies the user's known failures (target/known_failures.h) to the runs of test cases. */
#ifndef SIM_KIT_CASES_ACCEPT_KNOWN_H
#define SIM_KIT_CASES_ACCEPT_KNOWN_H

#include "sim/sweep/sweep.h"

/* Marks the accepted violations as tolerated, and passes the run if it has no others. */
void kit_known_accept(const void *known_failures, struct wg_run_result *run);
/* The `revise` of a sweep: also accepts the violations that the job's baseline has. */
void kit_revise_result(const void *known_failures, struct cli_job *job);

#endif
