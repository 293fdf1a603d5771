/* Reads the counters of a result. A result omits most counters that are 0, so names are checked
 * against the tables that define them: an unknown name aborts the program. */
#ifndef SIM_KIT_COUNTERS_H
#define SIM_KIT_COUNTERS_H

#include "reports/result.h"
#include "sim/kit/target/target.h"

#define KIT_INSTANCES "client.instancesCreated" /* a counter */

uint64_t kit_counter(const struct wg_run_result *run, const char *name);
/* Of the exporter's simulated service; `name` is without `service.ID.`. */
uint64_t kit_service_counter(const struct wg_run_result *run, const struct kit_target *target,
                             const char *name);
/* Lowers each counter of `run` to its value in `other`. */
void kit_keep_common_counts(struct wg_run_result *run, const struct wg_run_result *other);

/* Of the exporter under test, over all partitions. */
struct kit_totals {
    uint64_t delivered, duplicates, stored_twice;
    uint64_t listed;  /* by `contents`, at the end */
    bool is_external; /* its storage */
    bool is_listed;   /* `contents` has told what it holds */
};
struct kit_totals kit_totals_of(const struct wg_run_result *run, const struct kit_target *target);

#endif
