/* Requests of exporters to a real address. The exporter gets the response unchanged; credentials
 * seen in a request are added to the secrets, so that they are masked wherever they come back. */
#ifndef SIM_STORE_REAL_SINK_H
#define SIM_STORE_REAL_SINK_H

#include "sim/os/secrets/secrets.h"
#include "sim/sinks/services/services.h"

struct real_sink;

struct real_sink *real_sink_new(struct sim_secrets *secrets);
void real_sink_free(struct real_sink *sink);
/* false: no such request can ever be made, and the response says why. */
bool real_sink_ask(struct real_sink *sink, const struct sim_exporter_options *exporter,
                   const struct sim_http_request *request, struct sim_http_response *ret_response);

#endif
