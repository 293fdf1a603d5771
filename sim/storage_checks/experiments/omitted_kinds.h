/* Finds out whether an exporter stores no record of some kind: a record type, value type and
 * intent. One record alone proves no rule. */
#ifndef SIM_STORAGE_CHECKS_OMITTED_KINDS_H
#define SIM_STORAGE_CHECKS_OMITTED_KINDS_H

#include "waggle/record.h"

#include <jansson.h>

/* All-zero is empty. */
struct sim_omitted_kinds {
    json_t *exported; /* for each kind, a set of "PARTITION POSITION" */
    json_t *stored;   /* a set of those */
};

void sim_kinds_note_exported(struct sim_omitted_kinds *kinds, wg_partition_id partition,
                             const struct wg_record *record);
void sim_kinds_note_stored(struct sim_omitted_kinds *kinds, wg_partition_id partition,
                           wg_position position);
bool sim_kinds_has_omitted(const struct sim_omitted_kinds *kinds);
void sim_kinds_done(struct sim_omitted_kinds *kinds);

#endif
