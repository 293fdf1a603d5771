/* Empties a sink before a run or a reference run, and makes sure that it is empty. */
#ifndef SIM_STORAGE_CHECKS_EMPTY_SINK_H
#define SIM_STORAGE_CHECKS_EMPTY_SINK_H

#include "sim/storage_checks/subject.h"

/* These return false with a sentence in `message`. A listing command that fails is taken for a
 * table or file that does not exist yet. */
bool sim_sink_reset_database(const struct sim_subject *subject, char *message, size_t size);
bool sim_sink_clear(const struct sim_subject *subject, struct sim_run_names names, char *message,
                    size_t size);
/* sim_sink_open and sim_sink_empty, for storage outside Waggle. */
bool sim_external_open(const struct sim_subject *subject, char *message, size_t size);
bool sim_external_empty(const struct sim_subject *subject, struct sim_run_names names,
                        const struct sim_rowset *after_run, struct sim_rowset *ret_state,
                        char *message, size_t size);

/* An empty sink may show headings, and counters that are 0 or -1. Counts the other rows, and adds
 * them to `ret_data` unless that is NULL. */
size_t sim_data_rows(const struct sim_rowset *rows, struct sim_rowset *ret_data);

/* Whether `state` reads the run's folder, and the exporter has left that empty. */
bool sim_state_reads_empty_folder(const struct sim_subject *subject, struct sim_run_names names);
/* Whether sim_sink_clear may leave files in the run's folder that the exporter needs. */
bool sim_sink_prepares_folder(const struct sim_subject *subject);

#endif
