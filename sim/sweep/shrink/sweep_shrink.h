/* The first failure of each kind in a sweep is shrunk, into the folder of its run. */
#ifndef SIM_CLI_SWEEP_SHRINK_H
#define SIM_CLI_SWEEP_SHRINK_H

#include "sim/sweep/sweep.h"

#define CLI_KINDS_MAX 64

/* The first run of each kind of failure; a scenario's kinds are its own. */
struct cli_kinds {
    struct wg_run_result *firsts[CLI_KINDS_MAX];
    uint32_t count;
};

/* Whether the run is the first of a kind, for which there is room. */
bool cli_kinds_add(struct cli_kinds *kinds, struct wg_run_result *run);

/* All together begin no run after `budget_ns`. What cannot be shrunk is left as it is; only an
 * interrupt shows in the sweep. */
void cli_sweep_shrink(struct cli_sweep *sweep, int64_t budget_ns);

#endif
