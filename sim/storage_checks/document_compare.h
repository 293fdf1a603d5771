/* Compares stored JSON documents with their records, and with each other. */
#ifndef SIM_STORAGE_CHECKS_DOCUMENT_COMPARE_H
#define SIM_STORAGE_CHECKS_DOCUMENT_COMPARE_H

#include "sim/storage_checks/patterns.h"
#include "sim/os/secrets/secrets.h"

#define SIM_EXACT_IN_DOUBLE (INT64_C(1) << 53)

enum sim_comparison {
    SIM_NOT_COMPARED, /* it is not JSON, or has only the partition and position of the record */
    SIM_DOCUMENT_AGREES,
    SIM_DOCUMENT_DIFFERS
};

/* Properties may be added, dropped or encoded differently (docs/reference/sink-checks.md). For
 * the first one that differs, appends "PROPERTY: expected VALUE, stored VALUE". A record's JSON
 * without its end differs too, unless something is ignored. */
enum sim_comparison sim_document_compare(text_view record, text_view document,
                                         const struct sim_matchers *ignore,
                                         const struct sim_secrets *secrets, struct text *ret_text);

/* Appends the first difference between two versions of a document. Returns false if they differ
 * only in ignored properties. */
bool sim_document_change(text_view before, text_view after, const struct sim_matchers *ignore,
                         const struct sim_secrets *secrets, struct text *ret_text);

#endif
