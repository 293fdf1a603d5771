/* A quick look at one fuzzing input: its records go straight to the plugin, without a cluster and
 * without faults. It never reports a finding, only whether a whole run is worth making. */
#ifndef SIM_KIT_SCREENING_H
#define SIM_KIT_SCREENING_H

#include "sim/kit/plan.h"

/* Only for a plugin in this process that needs neither a service nor a folder. */
bool kit_can_screen(const struct kit_target *target);
/* Whether the plugin stored and acknowledged all of the plan's records without a complaint. */
bool kit_passes_screening(const struct kit_target *target, const struct kit_plan *plan);

#endif
