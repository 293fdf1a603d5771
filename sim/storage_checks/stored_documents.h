/* The contents of the default sink or of a simulated service, for `sink.assert`. */
#ifndef SIM_STORAGE_CHECKS_STORED_DOCUMENTS_H
#define SIM_STORAGE_CHECKS_STORED_DOCUMENTS_H

#include "sim/storage_checks/subject.h"

/* Whether Waggle keeps its documents for that command. */
bool sim_asserts_documents(const struct sim_subject *subject);
/* Adds a line of JSON for each document to `subject->documents`, and allocates it in any case. */
void sim_list_stored_documents(struct sim_subject *subject, const struct sim_judges *judges,
                               const struct sim_services *services);
/* Append such lines: for one record, and for the documents of a search engine that are none. */
void sim_put_record_document(struct text *out, wg_partition_id partition, wg_position position,
                             text_view document);
void sim_put_other_documents(struct text *out, const struct sim_services *services,
                             uint32_t exporter);

#endif
