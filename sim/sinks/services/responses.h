/* What faults do to a finished response: further headers, and bytes that violate HTTP. */
#ifndef SIM_SERVICES_RESPONSES_H
#define SIM_SERVICES_RESPONSES_H

#include "sim/sinks/services/services.h"

/* In the order of the words of `service.malformed`. */
enum sim_malformation { SIM_MALFORMED_LAST_CHUNK, SIM_MALFORMED_CHUNK_SIZE, SIM_MALFORMED_GARBAGE };

void sim_response_add_header(struct sim_http_response *response, const char *name,
                             const char *value);
/* Rounded up to whole seconds. */
void sim_response_add_retry_after(struct sim_http_response *response, wg_time delay);
/* An exporter's own client receives `100 Continue` before this response. */
void sim_response_add_interim(struct sim_http_response *response);
/* Its headers and at most so many bytes of its body, as a client receives them. To be freed. */
struct text sim_response_start(const struct sim_http_response *response, size_t body_bytes);
/* Turns it into a broken exchange, with the bytes that an exporter's own client receives. */
void sim_response_malform(struct sim_http_response *response, enum sim_malformation how);

#endif
