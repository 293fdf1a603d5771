/* Finds connections that do not go through the proxy, and the servers to which they lead. */
#ifndef SIM_TCP_PROXY_BYPASS_H
#define SIM_TCP_PROXY_BYPASS_H

#include <stdint.h>
#include <sys/socket.h>
#include <sys/types.h>

/* The number of TCP connections to that port which descendants of this process have open now. The
 * kernel's table is slow to read, so the result is 0 if they have at most `known` TCP sockets. */
uint32_t sim_tcp_connections_of_children(uint16_t remote_port, uint32_t known);

enum sim_listener {
    SIM_LISTENER_NONE, /* the address is on this machine, and nothing listens there */
    SIM_LISTENER_OWN,  /* this process or a descendant */
    SIM_LISTENER_OTHER
};

/* `tid` is the thread that connects, to whose folder a path is relative. */
enum sim_listener sim_find_listener(const struct sockaddr_storage *address, pid_t tid);

#endif
