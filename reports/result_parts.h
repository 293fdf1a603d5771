/* The arrays and strings that a result owns. A sweep moves them to a file (sim/base/offload.h), and
 * keeps only the struct of each run in memory. */
#ifndef WG_REPORTS_RESULT_PARTS_H
#define WG_REPORTS_RESULT_PARTS_H

#include "reports/result.h"
#include "sim/base/offload.h"

/* Makes its parts read-only, apart from `scenario`, `scenario_path`, `replay`, `sink_tables` and
 * `why`. To change another one, replace it with a copy.
 *
 * Each call moves the parts to the end of the file. Call it again for runs that have been sorted:
 * reports pass over them hundreds of times, and every jump in the file costs a page fault. */
void wg_run_offload(struct wg_run_result *run);

/* Returns the run. A loop that reads the parts of many runs must pass each through this function,
 * or else all of them return to memory. `metrics`, `situations` and `judged` lie apart from the
 * rest, and need a sim_offload_touch of their own. */
static inline const struct wg_run_result *wg_run_read(const struct wg_run_result *run) {
    sim_offload_touch(run->counters != NULL ? (const void *)run->counters : run->violations);
    return run;
}

/* `first` may be NULL if there are no runs. */
static inline const struct wg_run_result *wg_runs_end(const struct wg_run_result *first,
                                                      size_t count) {
    return count == 0 ? first : first + count;
}

#define WG_FOR_RUNS(run, first, count)                                                             \
    for (const struct wg_run_result *run = (first), *run##_end = wg_runs_end(run, count);          \
         run != run##_end && wg_run_read(run) != NULL; run++)

#endif
