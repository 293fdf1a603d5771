/* Checks the tables of entities against the records of the run itself. */
#ifndef SIM_STORAGE_CHECKS_ENTITIES_H
#define SIM_STORAGE_CHECKS_ENTITIES_H

#include "sim/exporter_host/storage_checks/subject.h"

/* Adds a violation if an entity has no row although an older, equal one has. */
void sim_check_entities(struct sim_subject *subject, const struct sim_feed *feed,
                        const struct sim_rowset *state);
/* For each table that should hold all entities of its kinds, the set of their keys.
 * With `may_omit`, tables that have only some entities of a kind count too. */
json_t *sim_entity_keys(const json_t *model, const struct sim_rowset *state, bool may_omit);
/* Appends a phrase such as "JOB 2251799813685255 (CREATED at position 17 of partition 1)". */
void sim_describe_entity(const struct sim_offered_record *event, struct text *out);

#endif
