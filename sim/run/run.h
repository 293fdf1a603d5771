/* One run: one scenario and one seed, from an empty cluster to a verdict. */
#ifndef SIM_RUN_RUN_H
#define SIM_RUN_RUN_H

#include "sim/run/cluster/run_options.h"

/* Runs it. 0 (SIM_RUN_OK) = ran, the verdict is inside. The caller owns and frees *ret_result,
 * which is filled as far as known in any case. */
int sim_run(const struct sim_run_options *options, struct wg_run_result *ret_result);

/* Does what broker start does with the exporters (load, check the ABI, configure, throw away)
 * without running anything. OK, or FOREIGN_CODE or BAD_INPUT with a sentence in `message`. */
int sim_run_validate(const struct sim_scenario *scenario, struct sim_black_box *box, char *message,
                     size_t size);

/* The records that a scenario of sample_scenario.h exports. They belong to this function. */
const struct sim_offered *sim_records_of_sample(const struct sim_scenario *scenario);

#endif
