/* What clients do with a BPMN process besides `answers`: `commands`, `tenant`, `tags` and
 * `businessId`. */
#ifndef SIM_SCENARIO_LOAD_COMMANDS_H
#define SIM_SCENARIO_LOAD_COMMANDS_H

#include "sim/scenario/writer.h"

SIM_READER(sim_read_commands);
extern const struct sim_table sim_command_keys;
/* A tenant, tag or business ID of up to `field->max` bytes (char *). */
SIM_READER(sim_read_label);
SIM_READER(sim_read_tags);

bool sim_process_has_client_options(const struct sim_process *process);
/* Continues the flow mapping of the process. */
void sim_dump_client_options(struct sim_copy *copy, const struct sim_process *process, FILE *out);

#endif
