/* See decode.h. */
#include "sim/sinks/model/decode.h"

#include "sim/os/host_env.h"
#include "sim/os/inflate.h"
#include "sim/sinks/model/protobuf.h"
#include "waggle/codec/json.h"

enum { INFLATED_MAX = 64 << 20, ZLIB_CHECK = 31 };

static bool looks_compressed(text_view value) {
    if (value.len < 2) {
        return false;
    }
    unsigned header = (unsigned char)value.ptr[0] * 256u + (unsigned char)value.ptr[1];
    return header == 0x1f8b || (header >> 8 == 0x78 && header % ZLIB_CHECK == 0);
}

static bool begins_container(uint8_t byte) {
    return (byte >= 0x80 && byte <= 0x9f) || (byte >= 0xdc && byte <= 0xdf);
}

/* One or more maps or arrays, each on a line. */
static bool put_msgpack(struct text *out, text_view value) {
    struct wg_env env = cli_host_env();
    struct wg_text json = {.env = &env};
    struct wg_reader reader = wg_reader_on(wg_bytes_of(value.ptr, value.len));
    bool good = true;
    while (good && wg_reader_left(&reader) > 0) {
        good = begins_container(*reader.at) && wg_json_any(&json, &reader, 0);
        wg_text_literal(&json, "\n");
    }
    if (good && json.len > 0) {
        text_put(out, (text_view){json.ptr, json.len - 1});
    }
    wg_text_free(&json);
    return good;
}

static bool put_structure(struct text *out, text_view value) {
    return !sim_is_plain_text(value) && (put_msgpack(out, value) || sim_protobuf_json(out, value));
}

text_view sim_decode(text_view value, struct text *buffer) {
    struct text inflated = {0};
    bool is_inflated = looks_compressed(value) &&
                       sim_inflate(value, true, INFLATED_MAX, &inflated) &&
                       inflated.len <= INFLATED_MAX;
    buffer->len = 0;
    bool is_decoded = put_structure(buffer, is_inflated ? text_all(&inflated) : value);
    if (is_inflated && !is_decoded) {
        text_put(buffer, text_all(&inflated));
    }
    text_free(&inflated);
    text_terminate(buffer);
    return is_inflated || is_decoded ? text_all(buffer) : value;
}
