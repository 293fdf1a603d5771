/* Checks the tables of entities against the records of the run itself. */
#ifndef SIM_STORAGE_CHECKS_ENTITIES_H
#define SIM_STORAGE_CHECKS_ENTITIES_H

#include "sim/exporter_host/storage_checks/subject.h"

/* Adds a violation if an entity has no row although an older one with the same history has.
 * `keys` is that of struct sim_db_state, and may be NULL. */
void sim_check_entities(const struct sim_subject *subject, const struct sim_feed *feed,
                        json_t *keys);

#endif
