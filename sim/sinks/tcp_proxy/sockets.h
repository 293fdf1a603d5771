/* The socket calls of the proxy. All descriptors are non-blocking and closed on exec. */
#ifndef SIM_TCP_PROXY_SOCKETS_H
#define SIM_TCP_PROXY_SOCKETS_H

#include "sim/os/real_time.h"
#include "sim/sinks/tcp_proxy/address.h"

#include <stddef.h>
#include <sys/socket.h>

#define SIM_TCP_MS INT64_C(1000000)

struct sim_tcp_endpoint {
    struct sockaddr_storage address;
    socklen_t len;
};

/* Whether one of the poll events occurs before the deadline (cli_monotonic_ns). */
bool sim_tcp_wait(int fd, short events, int64_t deadline);

/* Finds the first address of the host that accepts a connection. */
bool sim_tcp_resolve(const struct sim_tcp_address *address, struct sim_tcp_endpoint *ret_endpoint,
                     char *message, size_t size);
/* These two return a descriptor, or -1 with errno set. Connecting blocks for up to 5 s. */
int sim_tcp_connect(const struct sim_tcp_endpoint *endpoint);
int sim_tcp_accept(int listener);
/* The port of this or the other end of an IPv4 connection, or 0. */
uint16_t sim_tcp_own_port(int fd);
uint16_t sim_tcp_peer_port(int fd);
/* Reserves the port among the processes of Waggle until the descriptor is closed. -1 with
 * EADDRINUSE: another one has it. */
int sim_tcp_lock_port(uint16_t port);
/* Closes *fd unless it is -1, and sets it to -1. With `resets`, the peer gets RST and not FIN. */
void sim_tcp_close(int *fd, bool resets);
/* Whether the host in that address is this machine. */
bool sim_tcp_is_local(struct sockaddr_storage address);

#endif
