/* Checks the rows that the sink's model predicts from the log of a run (docs/reference/sinks.md).
 */
#ifndef SIM_STORAGE_CHECKS_PREDICTIONS_H
#define SIM_STORAGE_CHECKS_PREDICTIONS_H

#include "sim/exporter_host/storage_checks/reference.h"

/* `plain` is the reference run of `feed`. Adds at most one violation, and one note for each table.
 */
void sim_check_predictions(struct sim_subject *subject, const struct sim_feed *feed,
                           const struct sim_reference *plain);

#endif
