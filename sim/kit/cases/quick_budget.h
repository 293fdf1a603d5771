/* The quick card's limit on the fault points that need a run of their own. It counts runs, not
 * seconds, so every machine tries the same points. */
#ifndef SIM_KIT_QUICK_BUDGET_H
#define SIM_KIT_QUICK_BUDGET_H

#include "sim/kit/cases/fault_points.h"

/* Lowers the chosen points to the limit. With `are_packed`, those in packs do not count. */
void kit_points_limit(struct kit_points *points, bool are_packed);

#endif
