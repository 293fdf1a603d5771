/* `sink.database` and the keys that it stands for (docs/reference/sinks.md). */
#ifndef SIM_SCENARIO_LOAD_DATABASE_H
#define SIM_SCENARIO_LOAD_DATABASE_H

#include "sim/scenario/loader.h"

SIM_READER(sim_read_database); /* the target is a struct sim_exporter_options */
/* After all keys of the exporter at `node` were read: checks them, and resolves its sink. */
void sim_complete_database(struct sim_loader *loader, const struct sim_yaml_node *node,
                           struct sim_exporter_options *exporter);

#endif
