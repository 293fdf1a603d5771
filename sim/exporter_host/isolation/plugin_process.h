/* Exporters of one broker process that live in a process of their own. To the port they are plugins
 * like any others; what they ask of their host it answers.
 *
 * The process is killed with the broker: nothing is closed, flushed or destroyed. */
#ifndef SIM_WORLD_PLUGIN_PROCESS_H
#define SIM_WORLD_PLUGIN_PROCESS_H

#include "exporters/process/sanitizer_setup.h"
#include "sim/exporter_host/isolation/plugin_program.h"
#include "sim/exporter_host/isolation/plugin_tape.h"

struct sim_plugin_process;

struct sim_plugin_process *sim_plugin_process_new(const struct sim_plugin_port_options *port);
/* Those of its exporters that are programs, and have processes of their own. */
struct sim_programs *sim_plugin_process_programs(const struct sim_plugin_process *process);
/* With `leaks: check`, and only just before it is killed: LeakSanitizer needs ptrace, so the tracer
 * releases the process. One that is in a call is not checked. */
enum wg_leak_outcome sim_plugin_process_find_leaks(struct sim_plugin_process *process);
/* Ends the process at once. Plugins of its table may still be destroyed, which does nothing there.
 */
void sim_plugin_process_kill(struct sim_plugin_process *process);
void sim_plugin_process_free(struct sim_plugin_process *process);

/* As wg_loader_find, of the exporter with that number; `program_json` if it is a program. */
enum wg_loader_code sim_plugin_process_find(struct sim_plugin_process *process, uint32_t exporter,
                                            const char *program_json,
                                            const struct wg_exporter_spec *spec,
                                            const struct wg_exporter_plugin **ret_plugin,
                                            char *message, size_t size);

#endif
