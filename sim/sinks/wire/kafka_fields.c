/* See kafka_fields.h. */
#include "sim/sinks/wire/kafka_fields.h"

/* Far above those in use, and low enough to tell a header from text. */
enum { API_MAX = 127, VERSION_MAX = 31 };

static uint32_t fail(struct kafka_reader *reader) {
    reader->has_failed = true;
    reader->at = reader->message.len;
    return 0;
}

text_view kafka_take(struct kafka_reader *reader, size_t len) {
    if (len > reader->message.len - reader->at) {
        fail(reader);
        return TEXT_NONE;
    }
    reader->at += len;
    return (text_view){reader->message.ptr + reader->at - len, len};
}

uint64_t kafka_number(struct kafka_reader *reader, size_t len) {
    text_view bytes = kafka_take(reader, len);
    uint64_t number = 0;
    for (size_t i = 0; i < bytes.len; i++) {
        number = number << 8 | (uint8_t)bytes.ptr[i];
    }
    return number;
}

uint32_t kafka_varint(struct kafka_reader *reader) {
    uint32_t number = 0;
    for (uint32_t shift = 0; shift < 32; shift += 7) {
        uint32_t byte = (uint32_t)kafka_number(reader, 1);
        number |= (byte & 0x7f) << shift;
        if (byte < 0x80) {
            return number;
        }
    }
    return fail(reader);
}

static uint32_t length_of(struct kafka_reader *reader, size_t fixed_bytes) {
    uint64_t null = reader->is_flexible ? UINT32_MAX : (UINT64_C(1) << 8 * fixed_bytes) - 1;
    uint64_t len =
        reader->is_flexible ? kafka_varint(reader) - 1 : kafka_number(reader, fixed_bytes);
    if (len == null) {
        return 0;
    }
    return len > reader->message.len - reader->at ? fail(reader) : (uint32_t)len;
}

uint32_t kafka_count(struct kafka_reader *reader) { return length_of(reader, 4); }

text_view kafka_string(struct kafka_reader *reader) {
    return kafka_take(reader, length_of(reader, 2));
}

text_view kafka_bytes(struct kafka_reader *reader) {
    return kafka_take(reader, length_of(reader, 4));
}

void kafka_skip_tags(struct kafka_reader *reader) {
    uint32_t count = reader->is_flexible ? kafka_varint(reader) : 0;
    for (; count > 0 && !reader->has_failed; count--) {
        kafka_varint(reader);
        kafka_take(reader, kafka_varint(reader));
    }
}

bool kafka_has_ended(const struct kafka_reader *reader) {
    return !reader->has_failed && reader->at == reader->message.len;
}

/* --- headers ---------------------------------------------------------------------------------- */

/* False for the requests whose bodies Waggle does not read. */
static bool is_flexible(struct kafka_header header) {
    switch (header.api) {
    case KAFKA_PRODUCE:
    case KAFKA_METADATA:
        return header.version >= 9;
    case KAFKA_FETCH:
        return header.version >= 12;
    case KAFKA_FIND_COORDINATOR:
    case KAFKA_END_TXN:
        return header.version >= 3;
    default:
        return header.api == KAFKA_DESCRIBE_CLUSTER || header.api == KAFKA_LIST_TRANSACTIONS;
    }
}

static struct kafka_reader begin_body(struct kafka_reader reader, struct kafka_header header) {
    reader.version = header.version;
    reader.is_flexible = is_flexible(header);
    kafka_skip_tags(&reader);
    return reader;
}

struct kafka_reader kafka_read_request(text_view message, struct kafka_header *ret_header) {
    struct kafka_reader reader = {.message = message};
    kafka_take(&reader, KAFKA_LENGTH_BYTES);
    ret_header->api = (uint16_t)kafka_number(&reader, 2);
    ret_header->version = (uint16_t)kafka_number(&reader, 2);
    ret_header->correlation = (uint32_t)kafka_number(&reader, 4);
    kafka_string(&reader); /* the client's ID has a fixed-size length in all versions */
    if (ret_header->api > API_MAX || ret_header->version > VERSION_MAX) {
        fail(&reader);
    }
    return begin_body(reader, *ret_header);
}

struct kafka_reader kafka_read_response(text_view message, struct kafka_header request) {
    struct kafka_reader reader = {.message = message};
    kafka_take(&reader, KAFKA_LENGTH_BYTES);
    if (kafka_number(&reader, 4) != request.correlation) {
        fail(&reader);
    }
    return begin_body(reader, request);
}

/* --- writing ---------------------------------------------------------------------------------- */

void kafka_set_number(char *to, size_t len, uint64_t number) {
    for (; len > 0; number >>= 8) {
        to[--len] = (char)(number & 0xff);
    }
}

void kafka_put_number(struct text *out, size_t len, uint64_t number) {
    kafka_set_number(text_room(out, len), len, number);
    out->len += len;
}

void kafka_put_varint(struct text *out, uint32_t number) {
    for (; number >= 0x80; number >>= 7) {
        kafka_put_number(out, 1, number | 0x80);
    }
    kafka_put_number(out, 1, number);
}
