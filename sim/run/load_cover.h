/* Tells whether the load of a run covered a period, such as that of a fault. */
#ifndef SIM_RUN_LOAD_COVER_H
#define SIM_RUN_LOAD_COVER_H

#include "reports/verdict/actions.h"
#include "sim/world/spec/scenario.h"

/* The last instances are still being processed and exported for this long. */
#define SIM_AFTER_LOAD (3 * WG_SECOND)

/* Sets `load` and `missed_bursts` from the action's period. `chaos_end` stops open-ended load. */
void sim_set_load_cover(const struct sim_scenario *scenario, wg_time chaos_end,
                        struct wg_action *action);

#endif
