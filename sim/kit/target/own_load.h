/* `--workload own`: fits the processes and workload of the target's scenario into a test case. */
#ifndef SIM_KIT_OWN_LOAD_H
#define SIM_KIT_OWN_LOAD_H

#include "sim/kit/target/target.h"

/* Adds `processes` and `workload` to a plan's keys. The keys `load`, the case's arrivals and its
 * `until`, take the place of those in each entry. */
void kit_add_own_load(json_t *keys, const struct kit_target *target, const char *load);
/* Adds what this workload needs to the keys of a `cluster`. */
void kit_fit_cluster_to_own_load(json_t *cluster, const struct kit_target *target);
/* Copies its BPMN files to the folder of the cases. false leaves errno set. */
bool kit_copy_own_models(const struct kit_target *target, const char *folder);

#endif
