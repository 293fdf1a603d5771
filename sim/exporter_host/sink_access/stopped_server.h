/* A sink that is down refuses connections, as a stopped server does.
 *
 * The guard sees each `connect` before the kernel does. At that moment the port stops or resumes
 * listening, so the client gets the kernel's own error, also on a non-blocking socket. The port
 * cannot see a refused attempt, so it is counted here, and the exporter's call then reports it. */
#ifndef SIM_EXPORTER_HOST_STOPPED_SERVER_H
#define SIM_EXPORTER_HOST_STOPPED_SERVER_H

#include "sim/exporter_host/plugin_port.h"

#include <sys/socket.h>

/* A process of the broker with those `programs` is about to connect to any address. */
void sim_stopped_server_admit(struct sim_plugin_port *port, const void *programs,
                              const struct sockaddr_storage *address);
/* Whether a connection of that exporter and broker was refused since the last such call. Each
 * counts as a failed attempt. */
bool sim_stopped_server_take_refusal(struct wg_exporter_ctx *ctx);

#endif
