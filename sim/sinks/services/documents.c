/* Finds the documents in a request (documents.h). */
#include "sim/sinks/services/documents.h"

#include "exporters/common/json_scan.h"
#include "sim/base/utf16.h"
#include "waggle/base/hash.h"
#include "waggle/codec/json_reader.h"

#include <string.h>

enum { ENVELOPE_DEPTH = 8 };

static struct sim_document *add(struct judge_deque *documents,
                                const struct sim_service_request *request, wg_position position) {
    struct sim_document *document = judge_deque_push(documents);
    document->record = (struct sim_held_record){request->exporter, request->partition, position, 0};
    return document;
}

static void set_content(struct sim_document *document, const void *bytes, size_t len) {
    document->bytes = len;
    document->text = bytes;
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

/* Returns whether it has a `valueType`, as a whole record does. */
static bool read_object(struct wg_json_reader *r, struct sim_document *document) {
    struct wg_bytes key;
    bool first = true, has_type = false;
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
            has_type = has_type || wg_json_raw_is(key, "valueType");
            wg_json_skip_value(r);
        }
    }
    set_content(document, start, (size_t)(r->at - start));
    return has_type;
}

/* --- envelopes -------------------------------------------------------------------------------- */

struct envelope {
    const struct sim_service_request *request;
    struct judge_deque *documents;
    bool needs_type; /* it has a position itself, so only whole records count in it */
    bool is_ambiguous;
    uint64_t path; /* a hash of the names that lead to the records; 0 = none was found yet */
};

static void take_object(struct envelope *envelope, text_view object) {
    struct wg_json_reader r =
        wg_json_reader_on((struct wg_bytes){(const uint8_t *)object.ptr, (uint32_t)object.len});
    read_object(&r, add(envelope->documents, envelope->request, 0));
}

/* Arrays may stand at any step of the path. */
static void take_at(struct envelope *envelope, text_view value, text_view path) {
    if (scan_begins(value, '[')) {
        for (struct scan item = scan_items(value); scan_next(&item);) {
            take_at(envelope, item.value, path);
        }
    } else if (path.len > 0) {
        text_view member = scan_find(value, text_cut(&path, '.'));
        take_at(envelope, member, path);
    } else if (scan_begins(value, '{')) {
        take_object(envelope, value);
    }
}

static bool is_record(const struct envelope *envelope, text_view object) {
    return scan_int_or(scan_get(object, "position"), 0) > 0 &&
           (scan_get(object, "valueType").len > 0 ||
            (!envelope->needs_type && scan_get(object, "partitionId").len > 0));
}

static void look_into(struct envelope *envelope, text_view container, uint64_t path,
                      uint32_t depth) {
    bool is_array = scan_begins(container, '[');
    struct scan part = is_array ? scan_items(container) : scan_members(container);
    while (depth < ENVELOPE_DEPTH && scan_next(&part)) {
        uint64_t inner = is_array ? path : wg_hash_bytes(part.name.ptr, part.name.len, path) | 1;
        if (is_record(envelope, part.value)) {
            envelope->is_ambiguous |= envelope->path != 0 && envelope->path != inner;
            envelope->path = inner;
            take_object(envelope, part.value);
        } else {
            look_into(envelope, part.value, inner, depth + 1);
        }
    }
}

/* Reads an object at the top of the body: a record, or an envelope. */
static void read_document(struct wg_json_reader *r, const struct sim_service_request *request,
                          struct judge_deque *documents) {
    struct sim_document outer = {.record = {request->exporter, request->partition, 0, 0}};
    bool has_type = read_object(r, &outer);
    text_view object = {(const char *)r->at - outer.bytes, outer.bytes};
    struct envelope envelope = {request, documents, outer.record.position != 0, false, 0};
    uint32_t before = documents->count;
    if (r->error != NULL) {
        return;
    }
    if (request->records_path != NULL) {
        take_at(&envelope, object, text_of(request->records_path));
        return;
    }
    if (!has_type || outer.record.position == 0) {
        look_into(&envelope, object, 0, 0);
    }
    if (envelope.path == 0 || envelope.is_ambiguous) {
        judge_deque_pop_back(documents, documents->count - before);
        *add(documents, request, 0) = outer;
    }
}

/* --- bodies ----------------------------------------------------------------------------------- */

static struct wg_json_reader read_body(const struct sim_service_request *request,
                                       struct judge_deque *documents) {
    text_view body = sim_without_mark((text_view){request->body, request->body_bytes});
    struct wg_json_reader r =
        wg_json_reader_on((struct wg_bytes){(const uint8_t *)body.ptr, (uint32_t)body.len});
    bool first = true;
    if (wg_json_peek(&r) == WG_JSON_ARRAY && wg_json_open_array(&r)) {
        while (wg_json_next_element(&r, &first)) {
            read_document(&r, request, documents);
        }
    }
    while (r.error == NULL && wg_json_peek(&r) != WG_JSON_NONE) {
        read_document(&r, request, documents);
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
