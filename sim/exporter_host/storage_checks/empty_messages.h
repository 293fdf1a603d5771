/* Finds records that were stored as empty messages (docs/reference/sinks.md). */
#ifndef SIM_STORAGE_CHECKS_EMPTY_MESSAGES_H
#define SIM_STORAGE_CHECKS_EMPTY_MESSAGES_H

#include "sim/exporter_host/storage_checks/subject.h"

/* `state`: of the sink after a run in which the exporter acknowledged `feed`. Only runs without
 * faults are checked. */
void sim_check_empty_messages(struct sim_subject *subject, const struct sim_feed *feed,
                              const struct sim_rowset *state);

#endif
