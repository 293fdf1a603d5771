/* Keeps an exporter with `database: sqlite` from changing the user's own databases, and notes which
 * files any traced exporter uses (sink_use.h). */
#ifndef SIM_EXPORTER_HOST_FILE_GUARD_H
#define SIM_EXPORTER_HOST_FILE_GUARD_H

#include "sim/exporter_host/plugin_port.h"
#include "sim/sinks/file_faults/file_access.h"

/* `folder` is the run's, without symbolic links. Returns the error for an access that must fail,
 * which the caller frees, or NULL. It must see every access of the exporter `id`. */
char *sim_file_guard_objection(const char *id, const char *folder,
                               const struct sim_file_access *access);
/* The same for a traced process. True: the access must fail, and the run has been stopped. */
bool sim_file_guard_forbids(const struct sim_plugin_port_options *run, uint32_t exporter,
                            const char *folder, const struct sim_file_access *access);

#endif
