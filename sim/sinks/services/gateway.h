/* The gateway in front of every service, simulated or real. It is noticed only during the faults
 * `service.redirect`, `service.gatewayError` and `service.malformed`. */
#ifndef SIM_SERVICES_GATEWAY_H
#define SIM_SERVICES_GATEWAY_H

#include "sim/sinks/services/services.h"

struct sim_gateway_exchange {
    struct sim_service *service;
    const struct sim_http_request *request;
    text_view path;   /* without the query */
    bool has_hung_up; /* the client */
    struct sim_http_response *response;
};

/* The path of the gateway's own page that `url` asks for, which is a literal; "" if it is none. */
const char *sim_gateway_page_of(text_view url);
/* Whether the request ends at the gateway, which has then filled the response. */
bool sim_gateway_responds(const struct sim_gateway_exchange *x);
/* The service has responded. Returns whether the gateway has replaced or broken that response. */
bool sim_gateway_fails_to_relay(const struct sim_gateway_exchange *x);

#endif
