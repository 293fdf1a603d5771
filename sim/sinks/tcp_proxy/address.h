/* The address of a TCP server, written as HOST:PORT or [IPV6]:PORT. */
#ifndef SIM_TCP_PROXY_ADDRESS_H
#define SIM_TCP_PROXY_ADDRESS_H

#include <stdint.h>

/* The references by which an exporter finds the proxy. */
#define SIM_SINK_HOST "${sink.host}"
#define SIM_SINK_PORT "${sink.port}"

struct sim_tcp_address {
    char host[256]; /* without brackets */
    uint16_t port;
};

/* Returns NULL, or a clause that says what is wrong with `text`. */
const char *sim_tcp_address_parse(const char *text, struct sim_tcp_address *ret_address);
/* The same, but the host may also be this one. */
#define SIM_TCP_ANY_HOST "*"
const char *sim_tcp_pattern_parse(const char *text, struct sim_tcp_address *ret_address);

#endif
