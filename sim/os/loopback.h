/* Listening sockets on 127.0.0.1 that can refuse connections for a while, like a stopped server. */
#ifndef SIM_OS_LOOPBACK_H
#define SIM_OS_LOOPBACK_H

#include <stdint.h>

/* Returns a non-blocking socket, or -1 with errno set. `*port` 0 = any; it gets the number. */
int sim_loopback_listen(uint16_t *port);
/* The socket keeps its port while it refuses. Connections that wait to be accepted are reset, and
 * `accept` fails with EINVAL. */
void sim_loopback_set_refusing(int listener, bool refuses);

#endif
