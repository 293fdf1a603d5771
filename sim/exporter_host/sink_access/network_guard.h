/* Keeps exporters that have a sink from connecting to servers that their entries do not name
 * (docs/reference/sinks.md). One function decides. The tracer, connect_watch.h and Waggle's own
 * `connect` show it the connections of traced processes, of other processes, and of shared objects
 * in this one. Every function accepts NULL, the guard of a run that needs none. */
#ifndef SIM_EXPORTER_HOST_NETWORK_GUARD_H
#define SIM_EXPORTER_HOST_NETWORK_GUARD_H

#include "sim/exporter_host/plugin_port.h"
#include "sim/os/child_process.h"
#include "sim/sinks/file_faults/tracee.h"

/* Processes are identified as in sim_traced_files_start, or as one that an earlier run has left. */
#define SIM_IDLE_PROCESS (UINT32_MAX - 1)

struct sim_network_guard;

struct sim_network_guard *sim_network_guard_new(struct sim_plugin_port *port);
void sim_network_guard_free(struct sim_network_guard *guard);

/* Before an exporter is loaded: the addresses in its present args may be used from now on. */
void sim_network_guard_admit(struct sim_network_guard *guard, uint32_t exporter);
/* Around code of exporters. Leaving stops the run if a connection has been blocked. */
void sim_network_guard_enter(struct sim_network_guard *guard, uint32_t exporter);
void sim_network_guard_leave(struct sim_network_guard *guard);

bool sim_network_guard_covers(const struct sim_network_guard *guard, uint32_t process);
/* As sim_traced_files_start, for a process whose connections are checked if it is covered. */
pid_t sim_network_guard_start(const struct sim_plugin_port_options *run,
                              struct sim_child_options options, const void *programs,
                              uint32_t process);
/* For such a process that an earlier run has started. */
void sim_network_guard_adopt(struct sim_network_guard *guard, pid_t pid, uint32_t process);
/* Returns 0, or the error with which the connection must fail. It may have stopped the run. */
int sim_network_guard_check(struct sim_network_guard *guard, uint32_t process,
                            const struct sim_connection *connection);

#endif
