/* Finds out which rows an exporter deletes as time passes. That decides no verdict. */
#ifndef SIM_STORAGE_CHECKS_CLEAN_UPS_H
#define SIM_STORAGE_CHECKS_CLEAN_UPS_H

#include "reports/phrase.h"
#include "sim/storage_checks/checks/checks.h"

/* With `contract: sampleLog`, adds a finding for each table that has a clean-up. */
void sim_report_clean_ups(const struct sim_study *study);
/* As wg_span, but it also knows days. */
struct wg_phrase sim_age_phrase(int64_t ms);

#endif
