/* What a scenario simulates, for a reader who has not seen it. */
#ifndef SIM_SWEEP_SETUP_SENTENCE_H
#define SIM_SWEEP_SETUP_SENTENCE_H

#include "reports/phrase.h"
#include "sim/world/spec/scenario.h"

/* At the start: "Camunda 8.8 with 3 brokers, 6 partitions and replication factor 3" */
struct wg_phrase sim_cluster_phrase(const struct sim_scenario *scenario);
/* The cluster, the load and the exporters, with a full stop. */
struct wg_phrase sim_setup_sentence(const struct sim_scenario *scenario);

#endif
