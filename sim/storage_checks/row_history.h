/* The history of the first wrong row. It is evidence, and decides no verdict. */
#ifndef SIM_STORAGE_CHECKS_ROW_HISTORY_H
#define SIM_STORAGE_CHECKS_ROW_HISTORY_H

#include "reports/findings/evidence.h"
#include "sim/storage_checks/checks/checks.h"

/* Explains the exporter's first mismatch, unless that is within the first `earlier` bytes of the
 * findings. Returns whether there is a mismatch at all. */
bool sim_report_history(const struct sim_study *study, size_t earlier);
void sim_forward_history(const struct sim_findings *findings, uint32_t exporter,
                         struct wg_evidence *evidence);

#endif
