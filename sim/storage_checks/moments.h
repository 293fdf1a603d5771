/* Reads a projection at some moments of a run. Later writes and redelivery would hide that it has
 * acknowledged a record too early (checks/early_acks.c). */
#ifndef SIM_STORAGE_CHECKS_MOMENTS_H
#define SIM_STORAGE_CHECKS_MOMENTS_H

#include "sim/storage_checks/subject.h"

/* The exporter's process has ended. */
void sim_note_kill(struct sim_subject *subject, const struct sim_judges *judges);
/* The exporter is about to get this export call. */
void sim_note_export(struct sim_subject *subject, const struct sim_judges *judges,
                     const struct wg_plugin_call *call);

#endif
