/* The states of a sink while entities are open. A later record may hide a wrong one. */
#ifndef SIM_STORAGE_CHECKS_PREFIXES_H
#define SIM_STORAGE_CHECKS_PREFIXES_H

#include "sim/exporter_host/storage_checks/reference.h"

/* A reference run of the feed's first partition, whose `state` has the lines after several
 * prefixes, each with its position. The caller frees `state`. */
void sim_reference_of_prefixes(const struct sim_subject *subject, const struct sim_feed *feed,
                               enum sim_reference_variant variant, struct sim_reference *ret);

#endif
