/* Checks a sink to which an old and a new build of an exporter have written. */
#ifndef SIM_STORAGE_CHECKS_UPGRADE_CHECK_H
#define SIM_STORAGE_CHECKS_UPGRADE_CHECK_H

#include "sim/exporter_host/storage_checks/reference.h"

/* `state` is that after the run. Adds findings and returns true, unless both builds store the same
 * for `feed`: the usual comparison then applies. */
bool sim_check_upgrade(struct sim_subject *old_build, struct sim_subject *new_build,
                       const struct sim_feed *feed, const struct sim_rowset *state);

#endif
