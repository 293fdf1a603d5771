/* The test cases in which an exporter's requests may become too large. */
#ifndef SIM_KIT_SIZE_CASES_H
#define SIM_KIT_SIZE_CASES_H

#include "sim/kit/target/target.h"

/* For the target's `size_limit`. `run` shows the protocol of its server. */
uint64_t kit_size_limit(const struct kit_target *target, const struct wg_run_result *run);

#endif
