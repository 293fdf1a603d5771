/* A column that copies a field in the sample log must also copy what `rewrite` puts there. */
#ifndef SIM_STORAGE_CHECKS_REWRITTEN_COPIES_H
#define SIM_STORAGE_CHECKS_REWRITTEN_COPIES_H

#include "sim/exporter_host/storage_checks/subject.h"

/* `state` is that of a fault-free export of `feed`. Adds at most one finding. */
void sim_check_rewritten_copies(const struct sim_subject *subject, const struct sim_feed *feed,
                                const struct sim_rowset *state);

#endif
