/* What a worker does for a scenario with a shared object. */
#ifndef SIM_SWEEP_NATIVE_WORKER_H
#define SIM_SWEEP_NATIVE_WORKER_H

#include "sim/world/spec/scenario.h"

/* Turns on backtraces for a plugin in this process. With --debug, also turns off tracing where the
 * run can do without it, because a process cannot have two tracers. */
void cli_native_prepare_worker(struct sim_scenario *scenario);
/* Before the folder of a passed run is removed: prints a report that isolated exporters have left
 * there, so that the command sees it (native_failure.h). */
void cli_native_pass_on_report(const char *folder);

#endif
