/* The documents of a request, and which record each of them stands for. */
#ifndef SIM_SERVICES_DOCUMENTS_H
#define SIM_SERVICES_DOCUMENTS_H

#include "sim/base/grow.h"
#include "sim/sinks/services/service.h"

struct sim_document {
    struct sim_held_record record; /* position 0: it names none */
    size_t bytes;
    const char *text; /* in the request; NULL if the record has no document of its own */
};

/* Fills the empty deque of struct sim_document. The body is JSON objects: one, an array of them, or
 * one on each line. Each is a record or an envelope around records, which are at the request's
 * `records_path`, or else at the only path that has any. If the request names positions they count,
 * and the body may be anything.
 * false: the answer says what is wrong and where. */
bool sim_documents_read(const struct sim_service_request *request, struct judge_deque *documents,
                        struct sim_service_answer *answer);

#endif
