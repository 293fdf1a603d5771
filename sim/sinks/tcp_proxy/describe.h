/* Describes an operation of the proxy for people. */
#ifndef SIM_TCP_PROXY_DESCRIBE_H
#define SIM_TCP_PROXY_DESCRIBE_H

#include "sim/sinks/tcp_proxy/proxy.h"

/* Such as `request of 31 bytes on connection 2: "COMMIT"`. Known secrets must have been masked in
 * the operation's head; what follows a sign of a login is left out here. */
void sim_tcp_describe(const struct sim_tcp_operation *operation, char *text, size_t size);

#endif
