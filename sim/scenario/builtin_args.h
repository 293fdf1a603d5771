/* Turns the arguments of Camunda's exporters into those of the built-in ones. */
#ifndef SIM_SCENARIO_BUILTIN_ARGS_H
#define SIM_SCENARIO_BUILTIN_ARGS_H

#include <jansson.h>
#include <stdint.h>

/* A new object with those of `configured` (may be NULL) that the exporter of that type accepts in
 * that version, in its spelling and with its types. Addresses and credentials are left out. The
 * names of all other arguments become keys of `dropped`, with their enum sim_impact. */
json_t *sim_builtin_args(const char *type, json_t *configured, uint32_t version, json_t *dropped);

#endif
