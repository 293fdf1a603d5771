/* Request bodies with a `Content-Encoding`. */
#ifndef SIM_SERVICES_CONTENT_ENCODING_H
#define SIM_SERVICES_CONTENT_ENCODING_H

#include "sim/sinks/services/service.h"

/* If the body is compressed, decompresses at most `limit` bytes into `decoded`, which the caller
 * frees, and points the request there. false: `answer` says why the request is rejected. */
bool sim_content_decode(struct sim_service_request *request, uint64_t limit, struct text *decoded,
                        struct sim_service_answer *answer);

#endif
