/* The end of `run` and `merge`: reports, and what the command line demands of the whole sweep. */
#ifndef SIM_CLI_SWEEP_REPORT_H
#define SIM_CLI_SWEEP_REPORT_H

#include "reports/report.h"
#include "sim/sweep/sweep_options.h"

/* Before anything runs; false after a message. */
bool cli_can_report(const struct cli_run_arguments *arguments);
/* To the run directory, the reporters and stdout; the exit code of the whole command. The
 * report is one of cli_report_of, whose runs may be changed for the duration. */
int cli_sweep_report(const struct cli_run_arguments *arguments, const struct cli_sweep *sweep,
                     const struct wg_report *report);
/* The exit code: that of the verdict, unless a signal or a run gives a more specific one. */
int cli_sweep_status(const struct cli_sweep *sweep, const struct wg_report *report);

#endif
