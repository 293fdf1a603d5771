/* The simulated search engine as a sink: an index is a table, and a document is a row.
 *
 * An archive has a document for each record, and the checkers of records follow those during the
 * run. All other documents are compared with a reference run and the model, as in a database. */
#ifndef SIM_STORAGE_CHECKS_SEARCH_SINK_H
#define SIM_STORAGE_CHECKS_SEARCH_SINK_H

#include "sim/exporter_host/isolation/plugin_tape.h"
#include "sim/storage_checks/subject.h"

/* Sets `subject->indices` from its model, and records that on the tape, which may be NULL. */
void sim_search_sink_learn(struct sim_subject *subject, struct sim_plugin_tape *tape);
/* Takes the next such entry in a replay, if it is that of this subject. */
void sim_search_sink_replay(struct sim_subject *subject, struct sim_plugin_tape *tape);

/* After the run. An index with records of a kind that the sample has shown in another one may hold
 * dead letters, so its documents become rows too. */
void sim_search_sink_find_strays(struct sim_subject *subject);

/* As sim_service_index_holds_records. */
bool sim_indices_hold_records(const struct sim_indices *indices, text_view index, bool is_whole);
/* Whether the exporter is known to write documents that are not records. */
static inline bool sim_indices_have_rows(const struct sim_indices *indices) {
    return indices->has_no_archive || indices->others.len > 0;
}

/* `for_model`: with the records, and with the names of the indices as they are. */
void sim_search_sink_read(const struct sim_subject *subject, struct sim_run_names names,
                          bool for_model, const struct sim_db_reader *reader);

#endif
