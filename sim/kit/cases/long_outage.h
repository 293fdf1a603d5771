/* The functions of the case `long-outage` (docs/reference/outages.md). A flood of records during an
 * outage finds the size of the exporter's buffer, and ends before the sink returns. A last run has
 * just enough records to fill that buffer, and lets the exporter catch up. */
#ifndef SIM_KIT_LONG_OUTAGE_H
#define SIM_KIT_LONG_OUTAGE_H

#include "sim/kit/cases/cases.h"
#include "sim/kit/cases/trial.h"

json_t *kit_flood_keys(const struct kit_case *test, const struct kit_target *target);
void kit_decide_flood(struct kit_case_result *result, const struct kit_case *test,
                      const struct kit_target *target);
bool kit_flood_again(struct kit_case *next, const struct kit_target *target,
                     const struct wg_run_result *run);
void kit_diagnose_flood(struct kit_test *test, const struct kit_case *failed,
                        struct kit_case_result *result, const struct kit_reruns *reruns);

#endif
