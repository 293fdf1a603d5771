/* The args of the exporters for search engines, as rows of exporter_table.h need them. */
#ifndef SIM_SCENARIO_SEARCH_ARGS_H
#define SIM_SCENARIO_SEARCH_ARGS_H

#include "sim/scenario/loader.h"

extern const struct sim_table sim_elasticsearch_args, sim_camunda_args;

#endif
