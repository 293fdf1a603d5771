/* What a worker and its isolated processes have printed about a shared object's failure. */
#ifndef SIM_SWEEP_NATIVE_FAILURE_H
#define SIM_SWEEP_NATIVE_FAILURE_H

#include "sim/sweep/sweep.h"

/* The first report in the worker's output, or else in exporters.txt of the job's run. To be freed;
 * NULL if there is none, or no shared object. Its `exporter` is the one that `suspect` names, or
 * else the first shared object. `run_dir` and `suspect` may be NULL. */
struct wg_evidence *cli_native_report(const struct cli_job *job,
                                      const struct cli_worker_process *worker, const char *run_dir,
                                      const char *suspect);
/* Whether that report is about a fatal error in the plugin's code, and not about a leak. */
bool cli_native_report_is_crash(const struct wg_evidence *report);
/* The same after a run that the worker has survived, so that the report cannot be about Waggle's
 * own crash, and needs no frame of the plugin. */
bool cli_native_report_is_unnoticed_crash(const struct wg_evidence *report);
/* Takes over the report, which becomes the job's evidence if it explains the job's failure. */
void cli_native_explain(struct cli_job *job, struct wg_evidence *report);
/* Prints the rows of a crash that has ended a job of validation, if there was one. */
void cli_native_print_startup_crash(const struct cli_job *job, FILE *out);

#endif
