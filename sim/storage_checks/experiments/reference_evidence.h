/* Explains why an exporter has failed in a reference run (reports/findings/evidence.h). */
#ifndef SIM_STORAGE_CHECKS_REFERENCE_EVIDENCE_H
#define SIM_STORAGE_CHECKS_REFERENCE_EVIDENCE_H

#include "sim/exporter_host/director.h"
#include "sim/exporter_host/evidence/observer.h"
#include "sim/storage_checks/experiments/reference_feed.h"

struct sim_observer *sim_reference_observer(const struct sim_feed_options *options,
                                            const struct sim_director *director);
/* Writes JSON. After a crash, only what the exporter has printed counts. */
void sim_reference_explain(const struct sim_plugin_port_options *port, bool has_crashed,
                           char ret_evidence[static SIM_FEED_EVIDENCE_BYTES]);

#endif
