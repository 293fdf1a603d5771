/* The body of a request to a table, topic, ring or receiver: its documents lie within it, or it is
 * refused with an answer that is JSON. */
#include "fuzz/fuzz.h"
#include "sim/sinks/services/documents.h"
#include "sim/sinks/services/services.h"

#include <jansson.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    char *body = sim_http_copy(data, size);
    struct sim_service_request request = {.body = body, .body_bytes = size, .partition = 1};
    struct sim_service_answer answer = {.status = 200};
    struct judge_deque documents = {.elem = sizeof(struct sim_document)};
    if (sim_documents_read(&request, &documents, &answer)) {
        for (uint32_t i = 0; i < documents.count; i++) {
            const struct sim_document *document = judge_deque_at(&documents, i);
            FUZZ_CHECK(document->bytes >= 2 && document->bytes <= size);
            FUZZ_CHECK(document->record.position >= 0);
            size -= document->bytes;
        }
    } else {
        json_t *error = json_loadb(answer.body.ptr, answer.body.len, 0, NULL);
        FUZZ_CHECK(answer.status == 400 && error != NULL);
        json_decref(error);
    }
    judge_deque_free(&documents);
    free(answer.body.ptr);
    free(body);
    return 0;
}
