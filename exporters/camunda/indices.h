/* The harmonized indices: one set, which the exporter writes and web applications query. */
#ifndef WG_EXPORTERS_CAMUNDA_INDICES_H
#define WG_EXPORTERS_CAMUNDA_INDICES_H

#include "exporters/camunda/options.h"

/* In the order in which they are archived; processes never are. */
enum camunda_family {
    CAMUNDA_FLOW_NODE,
    CAMUNDA_VARIABLE,
    CAMUNDA_JOB,
    CAMUNDA_TASK,
    CAMUNDA_INCIDENT,
    CAMUNDA_QUEUE,
    CAMUNDA_LIST_VIEW,
    CAMUNDA_PROCESS,
    CAMUNDA_FAMILIES
};

#define CAMUNDA_NAME_BYTES (SCHEMA_NAME_BYTES + 48)
/* Behind the name of an index: all its archives. "*" alone would take in the index itself. */
#define CAMUNDA_DATED "2*"

struct camunda_indices {
    char names[CAMUNDA_FAMILIES][CAMUNDA_NAME_BYTES];
    /* Those that are archived, and their archives, with commas between them. */
    char runtime[CAMUNDA_FAMILIES * CAMUNDA_NAME_BYTES],
        dated[CAMUNDA_FAMILIES * CAMUNDA_NAME_BYTES];
};

void camunda_indices_name(struct camunda_indices *indices, const char *prefix);
/* Makes what is missing and adds new fields to what is there; or only looks, if the options say so.
 */
bool camunda_indices_prepare(const struct camunda_indices *indices,
                             const struct camunda_options *options, struct search_client *client);
/* Begins the request that makes an index, or with a date its archive. */
void camunda_begin_index(const struct camunda_indices *indices,
                         const struct camunda_options *options, struct search_client *client,
                         enum camunda_family family, text_view date);

#endif
