/* Shows a parent each `connect` of a child that is not traced, and of all that the child starts.
 * The kernel holds the call until the parent has responded. Debuggers can still attach. */
#ifndef SIM_FILE_FAULTS_CONNECT_WATCH_H
#define SIM_FILE_FAULTS_CONNECT_WATCH_H

#include "sim/os/child_process.h"
#include "sim/sinks/file_faults/tracee.h"

/* Returns 0 if the connection may be made, or else the error with which it fails. */
typedef int sim_connect_decision(void *ctx, pid_t child, const struct sim_connection *connection);

/* Makes `options` start a watched child, unless it gets traced. Pass the result and the child's
 * number, or -1, to sim_connect_watch_started. */
int sim_connect_watch_prepare(struct sim_child_options *options);
/* Returns whether the child is watched. */
bool sim_connect_watch_started(const struct sim_child_options *options, int socket, pid_t child);
void sim_connect_watch_forget(pid_t child);

/* Readable when a call of any watched child waits. It stays the same within a process. */
int sim_connect_watch_descriptor(void);
/* Responds to the calls that wait. Does not block. */
void sim_connect_watch_serve(sim_connect_decision *decide, void *ctx);

#endif
