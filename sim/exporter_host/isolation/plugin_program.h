/* The exporters of one broker process that are programs or JARs (docs/reference/programs.md). To
 * the port they are plugins like any others. */
#ifndef SIM_WORLD_PLUGIN_PROGRAM_H
#define SIM_WORLD_PLUGIN_PROGRAM_H

#include "sim/exporter_host/plugin_port.h"

#include <sys/types.h>

#define SIM_IDLE_TIMER UINT32_MAX /* not the program's own if it has asked for `idle` */

struct sim_programs;

struct sim_programs *sim_programs_new(const struct sim_plugin_port_options *port);
/* The process that was called last. */
pid_t sim_programs_awaited(const struct sim_programs *programs);
/* Ends all their processes at once. Instances may still be destroyed, which they do not hear of.
 * The pool may spare a JVM, so sim_program_pool_settle has to follow. */
void sim_programs_kill(struct sim_programs *programs);
/* At the end of a run, before the kill: gives idle processes to the pool, if that is on. */
void sim_programs_retire(struct sim_programs *programs);
void sim_programs_free(struct sim_programs *programs);

/* As wg_loader_find, of the exporter with that number. Starts its program. */
enum wg_loader_code sim_programs_find(struct sim_programs *programs, uint32_t exporter,
                                      const char *program_json,
                                      const struct wg_exporter_plugin **ret_plugin, char *message,
                                      size_t size);

#endif
