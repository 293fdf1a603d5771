/* After a sweep: finds the causes of its missed limits and its headline's figures (why.h). */
#ifndef SIM_CLI_CAUSES_H
#define SIM_CLI_CAUSES_H

#include "reports/report.h"
#include "sim/sweep/sweep.h"

enum cli_why {
    CLI_WHY_OFF,
    CLI_WHY_SUGGEST,   /* only name the command */
    CLI_WHY_IF_CHEAP,  /* and harmless; otherwise name the command */
    CLI_WHY_ASKED
};

/* Sets the `why` of the worst runs. `deadline_ns` is a monotonic time; 0 = none. */
void cli_find_causes(struct cli_sweep *sweep, enum cli_why mode, int64_t deadline_ns);
/* Writes WG_WHY_FILE, or removes that of an earlier sweep. False after a message. */
bool cli_causes_write(const struct wg_report *report);
/* Gives the runs their `why`, if the run directory has it. */
void cli_causes_read(const char *run_dir, struct wg_run_result *runs, uint32_t count);

#endif
