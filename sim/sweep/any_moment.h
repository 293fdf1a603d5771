/* --any-moment, and the caveat of a variation that does without it. */
#ifndef SIM_SWEEP_ANY_MOMENT_H
#define SIM_SWEEP_ANY_MOMENT_H

#include "sim/sweep/selection.h"

/* Sets `anyMoment`, as if by --set, in each scenario that has a timed fault or step and no window
 * of its own. Variants get the same window. */
void cli_allow_any_moment(struct cli_selection *selection);
/* Adds `caveat` to the plan of a variation, and to each key whose periods are longer than the range
 * of some fault or step. Also adds `moments_for_bursts` (variation.h). */
void cli_add_moment_caveats(const struct cli_selection *selection);

#endif
