/* Keeps old scenarios passing when a newer checker reports a defect that they already accept. */
#ifndef SIM_RUN_REPEATS_H
#define SIM_RUN_REPEATS_H

#include "reports/result.h"
#include "sim/judges/judge.h"

/* Marks as tolerated each violation that only repeats an expected or tolerated one. The result's
 * violations begin with those of `judges`, in the same order. */
void sim_tolerate_repeats(const struct sim_judges *judges, struct wg_run_result *result);

#endif
