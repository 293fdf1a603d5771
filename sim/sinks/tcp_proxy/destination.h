/* Questions about the address to which a socket connects. */
#ifndef SIM_TCP_PROXY_DESTINATION_H
#define SIM_TCP_PROXY_DESTINATION_H

#include <stdint.h>
#include <sys/socket.h>

#define SIM_DESTINATION_BYTES 128
#define SIM_DNS_PORT 53

/* 0 for a Unix socket. */
uint16_t sim_destination_port(const struct sockaddr_storage *address);
bool sim_destination_is_loopback(const struct sockaddr_storage *address);
/* The same, but only 127.0.0.1, ::1 and the address 0. */
bool sim_destination_is_localhost(const struct sockaddr_storage *address);
/* HOST:PORT with a numeric host, the path of a Unix socket, or @NAME for an abstract one. */
void sim_destination_write(const struct sockaddr_storage *address,
                           char ret_text[static SIM_DESTINATION_BYTES]);
/* Whether `text` contains the address: as HOST:PORT or *:PORT, in a URL, as a path, or as settings
 * whose names end with "port" and, except for localhost, "host". It resolves a host name only if
 * the port fits. */
bool sim_destination_is_named(const struct sockaddr_storage *address, const char *text);
/* Whether it contains any TCP address in one of these ways. A host such as ${sink.host} is none. */
bool sim_destination_any_is_named(const char *text);

#endif
