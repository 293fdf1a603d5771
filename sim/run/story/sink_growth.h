/* Gives each exporter's sink a meter (sim/sinks/services/meter.h), and tells the meters which
 * records belong to the load. */
#ifndef SIM_STORY_SINK_GROWTH_H
#define SIM_STORY_SINK_GROWTH_H

#include "reports/figures/usage.h"

struct sim_cluster;
struct sim_sink_growth;

struct sim_sink_growth *sim_sink_growth_new(const struct sim_cluster *c);
void sim_sink_growth_free(struct sim_sink_growth *growth);
/* Once the sinks exist, and before they store anything. */
void sim_sink_growth_attach(struct sim_sink_growth *growth);
void sim_sink_growth_tick(struct sim_sink_growth *growth);
/* A restore or purge is about to make positions recur. */
void sim_sink_growth_restored(struct sim_sink_growth *growth);
/* At the end of the scenario: keeps the backlogs and delays of the background tasks. */
void sim_sink_growth_end_scenario(struct sim_sink_growth *growth);
void sim_sink_growth_fill(struct sim_sink_growth *growth, struct wg_usage *usage);

#endif
