/* Requests of exporters to a real address. Secrets come from the environment here, at the last
 * moment, and are taken out of the answer again: the run knows them by their names only. */
#ifndef SIM_STORE_REAL_SINK_H
#define SIM_STORE_REAL_SINK_H

#include "sim/services/services.h"

struct real_sink;

struct real_sink *real_sink_new(void);
void real_sink_free(struct real_sink *sink);
/* `address`: as the scenario gives it. false: no such request can ever be made, and the response
 * says why. */
bool real_sink_ask(struct real_sink *sink, const char *address,
                   const struct sim_http_request *request, struct sim_http_response *ret_response);

#endif
