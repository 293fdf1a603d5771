/* Experiments with a log that differs from that of the run in one respect. */
#ifndef SIM_STORAGE_CHECKS_INTERVENTIONS_H
#define SIM_STORAGE_CHECKS_INTERVENTIONS_H

#include "sim/exporter_host/storage_checks/checks/checks.h"
#include "sim/sinks/model/prediction.h"

struct sim_change {
    const struct sim_study *study;
    const struct sim_prediction *prediction; /* its log has the records of the study */
    const struct sim_miss *miss;
    size_t twin; /* for SIM_WITH_VALUES_OF_TWIN: an event of the other instance */
    /* Results. */
    struct sim_offered records;
    struct sim_feed feed;
    struct text words; /* such as "with ordinary values" */
};

/* NULL if there is nothing to change. A failure of the exporter in this run is never blamed. */
const struct sim_reference *sim_intervene(struct sim_change *change,
                                          enum sim_experiment experiment);
void sim_change_done(struct sim_change *change);
struct sim_log sim_log_of_feed(const struct sim_feed *feed);

#endif
