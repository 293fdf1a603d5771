/* The states of a sink while entities are open. A later record may hide a wrong one. */
#ifndef SIM_STORAGE_CHECKS_PREFIXES_H
#define SIM_STORAGE_CHECKS_PREFIXES_H

#include "sim/exporter_host/storage_checks/reference.h"

struct sim_prefixes {
    const struct sim_subject *subject;
    struct sim_rowset states[UINT8_MAX + 1];
    size_t count;
    bool is_unsettled;
    struct sim_reference outcome; /* only its problem */
};

/* A reference run of the feed's first partition, which reads the sink after several prefixes. */
void sim_prefixes_run(const struct sim_subject *subject, const struct sim_feed *feed,
                      enum sim_reference_variant variant, struct sim_prefixes *ret);
void sim_prefixes_done(struct sim_prefixes *prefixes);

#endif
