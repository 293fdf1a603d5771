/* Finds entities that an exporter loses because timestamps go backwards. The plain reference run
 * has the same timestamps, and so loses them too. */
#ifndef SIM_STORAGE_CHECKS_TIMESTAMP_ORDER_H
#define SIM_STORAGE_CHECKS_TIMESTAMP_ORDER_H

#include "sim/exporter_host/storage_checks/variants.h"

/* NULL if that reference run fails, which is then reported. */
const struct sim_reference *sim_run_with_rising_times(struct sim_subject *subject,
                                                      const struct sim_feed *feed);
/* Adds a finding, if any. */
void sim_check_timestamp_order(const struct sim_state_study *study);

#endif
