/* Empties a sink before a run or a reference run, and makes sure that it is empty. */
#ifndef SIM_STORAGE_CHECKS_EMPTY_SINK_H
#define SIM_STORAGE_CHECKS_EMPTY_SINK_H

#include "sim/exporter_host/storage_checks/subject.h"

/* These return false with a sentence in `message`. A listing command that fails is taken for a
 * table or file that does not exist yet. */
bool sim_sink_reset_database(const struct sim_subject *subject, char *message, size_t size);
bool sim_sink_clear(const struct sim_subject *subject, struct sim_run_names names, char *message,
                    size_t size);
bool sim_sink_is_empty_for_run(const struct sim_subject *subject, char *message, size_t size);
/* `after_run` is what `state` printed at the end of the run. Sets *ret_state to what it prints for
 * the empty sink; the caller frees that in any case. */
bool sim_sink_is_empty_for_reference(const struct sim_subject *subject, struct sim_run_names names,
                                     const struct sim_rowset *after_run,
                                     struct sim_rowset *ret_state, char *message, size_t size);

/* An empty sink may show headings, and counters that are 0 or -1. Counts the other rows, and adds
 * them to `ret_data` unless that is NULL. */
size_t sim_data_rows(const struct sim_rowset *rows, struct sim_rowset *ret_data);

/* `why` is a failure of `state` that sim_sink_is_absent accepts. Whether what it misses can be a
 * table or file that the exporter has yet to create, unlike a script with a mistyped name. */
bool sim_state_misses_sink(const struct sim_subject *subject, struct sim_run_names names,
                           const char *why);
/* Whether sim_sink_clear may leave files in the run's folder that the exporter needs. */
bool sim_sink_prepares_folder(const struct sim_subject *subject);

#endif
