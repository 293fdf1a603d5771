/* Finds the documents in a request (documents.h). */
#include "sim/services/documents.h"

#include "waggle/base/hash.h"
#include "waggle/codec/json_reader.h"

#include <string.h>

static struct sim_document *add(struct judge_deque *documents,
                                const struct sim_service_request *request, wg_position position) {
    struct sim_document *document = judge_deque_push(documents);
    document->record = (struct sim_held_record){request->exporter, request->partition, position, 0};
    return document;
}

static void set_content(struct sim_document *document, const void *bytes, size_t len) {
    document->bytes = len;
    document->record.hash = wg_digest_bytes(bytes, len, 0);
}

/* Protobuf's JSON writes large numbers as strings. 0: it is something else. */
static int64_t read_number(struct wg_json_reader *r) {
    struct wg_json_reader inner = *r;
    struct wg_bytes raw;
    int64_t number = 0;
    if (wg_json_peek(r) == WG_JSON_STRING && wg_json_raw_string(&inner, &raw)) {
        inner = wg_json_reader_on(raw);
    }
    return wg_json_skip_value(r) && wg_json_int64(&inner, &number) && number > 0 ? number : 0;
}

static void read_object(struct wg_json_reader *r, struct sim_document *document) {
    struct wg_bytes key;
    bool first = true;
    wg_json_peek(r);
    const uint8_t *start = r->at;
    bool is_open = wg_json_open_object(r);
    while (is_open && wg_json_next_member(r, &first, &key)) {
        if (wg_json_raw_is(key, "position")) {
            document->record.position = read_number(r);
        } else if (wg_json_raw_is(key, "partitionId")) {
            int64_t partition = read_number(r);
            document->record.partition = partition <= UINT16_MAX ? (wg_partition_id)partition : 0;
        } else {
            wg_json_skip_value(r);
        }
    }
    set_content(document, start, (size_t)(r->at - start));
}

static struct wg_json_reader read_body(const struct sim_service_request *request,
                                       struct judge_deque *documents) {
    size_t mark = strncmp(request->body, "\xEF\xBB\xBF", 3) == 0 ? 3 : 0;
    struct wg_json_reader r = wg_json_reader_on((struct wg_bytes){
        (const uint8_t *)request->body + mark, (uint32_t)(request->body_bytes - mark)});
    bool first = true;
    if (wg_json_peek(&r) == WG_JSON_ARRAY && wg_json_open_array(&r)) {
        while (wg_json_next_element(&r, &first)) {
            read_object(&r, add(documents, request, 0));
        }
    }
    while (r.error == NULL && wg_json_peek(&r) != WG_JSON_NONE) {
        read_object(&r, add(documents, request, 0));
    }
    wg_json_at_end(&r);
    return r;
}

/* Where nobody knows which bytes belong to which record, they share them evenly. */
static void take_named(const struct sim_service_request *request, struct judge_deque *documents) {
    const char *at = request->body;
    for (size_t i = 0; i < request->position_count; i++) {
        struct sim_document *document = add(documents, request, request->positions[i]);
        document->bytes = request->body_bytes / request->position_count;
        if (request->document_bytes != NULL) {
            set_content(document, at, request->document_bytes[i]);
            at += document->bytes;
        }
    }
}

bool sim_documents_read(const struct sim_service_request *request, struct judge_deque *documents,
                        struct sim_service_answer *answer) {
    if (request->position_count > 0) {
        take_named(request, documents);
        return true;
    }
    struct wg_json_reader r = read_body(request, documents);
    if (r.error != NULL) {
        sim_answer_error(answer, 400, "parse_exception",
                         "the body is not JSON objects: %s at byte %u", r.error, r.error_at);
    }
    return r.error == NULL;
}
