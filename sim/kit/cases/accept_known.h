/* Applies the user's known failures (target/known_failures.h) to the runs of test cases. */
#ifndef SIM_KIT_CASES_ACCEPT_KNOWN_H
#define SIM_KIT_CASES_ACCEPT_KNOWN_H

#include "sim/kit/target/known_failures.h"
#include "sim/sweep/sweep.h"

/* Marks the accepted violations as tolerated, and passes the run if it has no others. */
void kit_known_accept(const void *known_failures, struct wg_run_result *run);
/* Whether an entry would accept it. That does not count as an occurrence. */
bool kit_is_known(const struct kit_known_failures *known, const char *scenario,
                  const struct wg_result_violation *violation);
/* The `revise` of a sweep: also accepts the violations that the job's baseline has. */
void kit_revise_result(const void *known_failures, struct cli_job *job);

#endif
