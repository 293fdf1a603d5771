/* Completes the evidence of a failed run from what its exporter has printed. */
#ifndef SIM_EXPORTER_HOST_PRINTED_H
#define SIM_EXPORTER_HOST_PRINTED_H

#include "reports/result.h"

/* The end of a file. To be freed; empty if there is no such file. */
char *sim_read_tail(const char *path);
/* The same for the file that `fd` writes to; -1 = none. */
char *sim_read_printed(int fd);
/* Finds the place of the evidence's error in the stack traces of `output`, which it truncates.
 * Their times are unknown, so the last one becomes the error only if the exporter `has_ended`. */
void sim_evidence_add_exception(struct wg_evidence *evidence, char *output, bool has_ended);
/* `folder` is that of the run. Creates the evidence if the run has none. */
void sim_evidence_add_printed(struct wg_run_result *run, const char *folder);

#endif
