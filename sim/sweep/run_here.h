/* One run without a worker, for somebody who watches it with a debugger. */
#ifndef SIM_CLI_RUN_HERE_H
#define SIM_CLI_RUN_HERE_H

#include "sim/sweep/sweep.h"

/* Whether a debugger has hold of this process. */
bool cli_is_debugged(void);
/* Does the sweep's first job in this very process. */
void cli_run_here(struct cli_sweep *sweep);

#endif
