/* Exports a stored history (history_file.h), and finds the record that blocks the exporter. */
#ifndef SIM_STORAGE_CHECKS_HISTORY_RUN_H
#define SIM_STORAGE_CHECKS_HISTORY_RUN_H

#include "sim/storage_checks/experiments/reference_feed.h"

#define SIM_BLOCKING_FILE "%s/blocking-%s.ndjson" /* the run's folder, and the exporter */

/* The caller sets the first three members, and zeroes the rest. */
struct sim_history_run {
    const struct sim_subject *subject;
    const char *path;
    const char *output_dir; /* NULL: a failure is not shrunk */
    uint64_t count;         /* of its records, after the first export */
    uint32_t partitions;
    char error[512]; /* in the file or the scenario; "" = none */
};

/* false: it has set `error`, or added a finding. `ret_state` may be NULL; it stays empty if the
 * exporter has stored nothing, and its rows belong to the experiment. */
bool sim_history_export(struct sim_history_run *run, enum sim_experiment variant,
                        struct sim_rowset *ret_state);

#endif
