/* For a projection: the entities of the records that the exporter has acknowledged must have their
 * rows at any moment. Later writes and redelivery hide that they had not, so the sink is read at
 * some moments of the run. */
#ifndef SIM_STORAGE_CHECKS_EARLY_ACKS_H
#define SIM_STORAGE_CHECKS_EARLY_ACKS_H

#include "sim/exporter_host/storage_checks/subject.h"
#include "sim/judges/judge.h"

/* The exporter's process has ended. */
void sim_note_kill(struct sim_subject *subject, const struct sim_judges *judges);
/* The exporter is about to get this export call. */
void sim_note_export(struct sim_subject *subject, const struct sim_judges *judges,
                     const struct wg_plugin_call *call);
/* Adds findings. `feed` and `state` are those at the end of the run. */
void sim_check_early_acks(struct sim_subject *subject, const struct sim_feed *feed,
                          const struct sim_rowset *state);
void sim_early_acks_done(struct sim_subject *subject);

#endif
