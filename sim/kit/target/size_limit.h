/* The largest request that the exporter's sink accepts. */
#ifndef SIM_KIT_TARGET_SIZE_LIMIT_H
#define SIM_KIT_TARGET_SIZE_LIMIT_H

#include "sim/kit/target/target.h"

#define KIT_MIB (UINT64_C(1) << 20)

/* For the target's `size_limit`. `run` shows the protocol of its server. */
uint64_t kit_size_limit(const struct kit_target *target, const struct wg_run_result *run);

#endif
