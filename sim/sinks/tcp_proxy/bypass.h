/* Finds connections that do not go through the proxy. */
#ifndef SIM_TCP_PROXY_BYPASS_H
#define SIM_TCP_PROXY_BYPASS_H

#include <stdint.h>

/* The number of TCP connections to that port which descendants of this process have open now. The
 * kernel's table is slow to read, so the result is 0 if they have at most `known` TCP sockets. */
uint32_t sim_tcp_connections_of_children(uint16_t remote_port, uint32_t known);

#endif
