/* For a projection, which lists no records: when the exporter's process dies, the entities of the
 * records that it has acknowledged must have their rows. Redelivery could hide that they had not.
 */
#ifndef SIM_STORAGE_CHECKS_KILLS_H
#define SIM_STORAGE_CHECKS_KILLS_H

#include "sim/exporter_host/storage_checks/subject.h"
#include "sim/judges/judge.h"

void sim_note_kill(struct sim_subject *subject, const struct sim_judges *judges);
/* Adds findings. `feed` and `state` are those at the end of the run. */
void sim_check_kills(struct sim_subject *subject, const struct sim_feed *feed,
                     const struct sim_rowset *state);
void sim_kills_done(struct sim_subject *subject);

#endif
