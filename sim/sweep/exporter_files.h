/* The files that hold the code of a scenario's exporters, as far as they can be found without
 * running it. */
#ifndef SIM_CLI_EXPORTER_FILES_H
#define SIM_CLI_EXPORTER_FILES_H

#include "sim/world/spec/scenario.h"

/* Calls `visit` once for each, in an order that does not depend on where the project lies: shared
 * objects and their own libraries, JARs, files that a command or `sink.contents` names, the modules
 * of scripts, and the metadata of installed packages. */
void cli_exporter_files(const struct sim_scenario *scenario,
                        void (*visit)(void *ctx, const char *path), void *ctx);
/* Registers them as input (input_files.h). */
void cli_exporter_files_add_as_input(const struct sim_scenario *scenario);

#endif
