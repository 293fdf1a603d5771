/* Turns lives into a run of the cluster, where all checkers see them. */
#ifndef SIM_KIT_GUIDED_CLUSTER_PLAN_H
#define SIM_KIT_GUIDED_CLUSTER_PLAN_H

#include "sim/kit/fuzzer/libfuzzer/life.h"
#include "sim/kit/target/plan.h"

/* A plan without faults or records of its own. */
struct kit_plan kit_plan_for_lives(const struct kit_target *target, uint64_t seed);
/* Adds the life's edited records, and its failures and restarts at the same records. Returns
 * whether it has any: the generator's plans have the ordinary records. */
bool kit_plan_add_life(struct kit_plan *plan, const struct kit_target *target,
                       const struct kit_life *life);

#endif
