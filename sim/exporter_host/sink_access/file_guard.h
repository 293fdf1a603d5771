/* Keeps a traced exporter with `database: sqlite` from changing the user's own databases, and notes
 * which files any traced exporter uses (sink_use.h). */
#ifndef SIM_EXPORTER_HOST_FILE_GUARD_H
#define SIM_EXPORTER_HOST_FILE_GUARD_H

#include "sim/exporter_host/plugin_port.h"
#include "sim/sinks/file_faults/file_access.h"

/* `folder`: the run's, without symbolic links. True: the access must fail, and the run has been
 * stopped. */
bool sim_file_guard_forbids(const struct sim_plugin_port_options *run, uint32_t exporter,
                            const char *folder, const struct sim_file_access *access);

#endif
