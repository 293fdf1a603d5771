/* See protobuf.h. The format does not tell a string from a nested message, so plain text is taken
 * for a string, and anything else for a message if it can be read as one. */
#include "sim/sinks/model/protobuf.h"

#include "reports/text.h"
#include "waggle/base/bytes.h"

#include <inttypes.h>

enum { VARINT = 0, FIXED64 = 1, BYTES = 2, FIXED32 = 5, DEPTH_MAX = 32, NUMBER_MAX = 1 << 29 };

struct field {
    uint64_t number, type, integer;
    text_view bytes;
};

/* The length of a prefix of printable ASCII, in whole words. */
static size_t skip_ascii(text_view value) {
    constexpr uint64_t ONES = 0x0101010101010101;
    size_t at = 0;
    for (uint64_t word; value.len - at >= sizeof word; at += sizeof word) {
        memcpy(&word, value.ptr + at, sizeof word);
        if (((word | (word - ONES * ' ')) & ONES << 7) != 0) {
            break;
        }
    }
    return at;
}

bool sim_is_plain_text(text_view value) {
    for (size_t at = skip_ascii(value), len; at < value.len; at += len) {
        unsigned char byte = (unsigned char)value.ptr[at];
        len = byte < 0x80 ? 1 : wg_utf8_length(value.ptr + at, value.len - at);
        if (len == 0 || (byte < ' ' && byte != '\t' && byte != '\n' && byte != '\r')) {
            return false;
        }
    }
    return true;
}

static struct wg_reader reader_of(text_view bytes) {
    return wg_reader_on(wg_bytes_of(bytes.ptr, bytes.len));
}

static uint64_t read_varint(struct wg_reader *reader) {
    uint64_t number = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
        uint64_t byte = wg_read_le(reader, 1);
        number |= (byte & 0x7f) << shift;
        if (byte < 0x80) {
            return number;
        }
    }
    reader->failed = true;
    return 0;
}

/* false at the end, and if `reader->failed`. */
static bool next_field(struct wg_reader *reader, struct field *field) {
    if (wg_reader_left(reader) == 0) {
        return false;
    }
    uint64_t tag = read_varint(reader);
    *field = (struct field){.number = tag >> 3, .type = tag & 7};
    if (field->type == VARINT) {
        field->integer = read_varint(reader);
    } else if (field->type == BYTES) {
        field->bytes.len = read_varint(reader);
        field->bytes.ptr = (const char *)wg_read_bytes(reader, field->bytes.len);
    } else if (field->type == FIXED64 || field->type == FIXED32) {
        field->integer = field->type == FIXED64 ? wg_read_le(reader, 8) : wg_read_le(reader, 4);
    } else {
        reader->failed = true;
    }
    reader->failed |= field->number == 0 || field->number >= NUMBER_MAX;
    return !reader->failed;
}

static bool is_message(text_view bytes) {
    struct wg_reader reader = reader_of(bytes);
    for (struct field field; next_field(&reader, &field);) {
    }
    return bytes.len > 0 && !reader.failed;
}

/* `google.protobuf.Any` has the same two fields as an entry, but its first is a URL. */
static bool read_entry(const struct field *entry, text_view *ret_name, struct field *ret_value) {
    struct wg_reader reader = reader_of(entry->bytes);
    struct field key;
    if (!next_field(&reader, &key) || key.number != 1 || key.bytes.len == 0 ||
        !sim_is_plain_text(key.bytes) || memchr(key.bytes.ptr, '/', key.bytes.len) != NULL) {
        return false;
    }
    *ret_name = key.bytes;
    return next_field(&reader, ret_value) && ret_value->number == 2 && wg_reader_left(&reader) == 0;
}

/* The bits of a key or a position make a double that is far below 1. */
static void put_fixed64(struct text *out, uint64_t bits) {
    double real;
    memcpy(&real, &bits, sizeof real);
    double size = real < 0 ? -real : real;
    if (size >= 1e-9 && size < 1e19) {
        text_format(out, "%.19g", real);
    } else {
        text_int(out, (int64_t)bits);
    }
}

static void put_message(struct text *out, text_view message, unsigned depth);

static void put_value(struct text *out, const struct field *field, unsigned depth) {
    text_view name;
    struct field value;
    if (field->type == FIXED64) {
        put_fixed64(out, field->integer);
    } else if (field->type != BYTES) {
        text_int(out, (int64_t)field->integer);
    } else if (depth >= DEPTH_MAX || sim_is_plain_text(field->bytes) || !is_message(field->bytes)) {
        text_quoted(out, field->bytes);
    } else if (read_entry(field, &name, &value)) {
        text_add(out, "{");
        text_quoted(out, name);
        text_add(out, ":");
        put_value(out, &value, depth + 1);
        text_add(out, "}");
    } else {
        put_message(out, field->bytes, depth + 1);
    }
}

static void put_message(struct text *out, text_view message, unsigned depth) {
    struct wg_reader reader = reader_of(message);
    text_add(out, "{");
    for (struct field field; next_field(&reader, &field);) {
        text_comma(out);
        text_format(out, "\"#%" PRIu64 "\":", field.number);
        put_value(out, &field, depth);
    }
    text_add(out, "}");
}

bool sim_protobuf_json(struct text *out, text_view message) {
    bool good = is_message(message);
    if (good) {
        put_message(out, message, 0);
    }
    return good;
}
