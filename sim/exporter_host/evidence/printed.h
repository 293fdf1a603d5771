/* Completes the evidence of a failed run from what its exporter has printed. */
#ifndef SIM_EXPORTER_HOST_PRINTED_H
#define SIM_EXPORTER_HOST_PRINTED_H

#include "reports/result.h"

/* The end of a file. To be freed; empty if there is no such file. */
char *sim_read_tail(const char *path);
/* `folder` is that of the run. Creates the evidence if the run has none. */
void sim_evidence_add_printed(struct wg_run_result *run, const char *folder);

#endif
