/* The body of a request before it is read: its media type, and the escapes in its strings. */
#include "sim/base/safe_text.h"
#include "sim/sinks/search/engine.h"

#include <ctype.h>
#include <stdlib.h>

#define ELASTIC "application/vnd.elasticsearch+"
#define OPENSEARCH "application/vnd.opensearch+"

/* Without its parameters, in lower case. */
static text_view media_type(text_view header, char buffer[static 64]) {
    size_t len = 0;
    for (; len < header.len && len < 64 && strchr("; ,", header.ptr[len]) == NULL; len++) {
        buffer[len] = (char)tolower((unsigned char)header.ptr[len]);
    }
    return (text_view){buffer, len};
}

bool search_check_media_types(struct search_call *call) {
    const char *headers = call->request->headers;
    bool is_opensearch = call->engine->options->is_opensearch;
    char buffer[64];
    if (!is_opensearch &&
        search_name_fits(text_of(ELASTIC "json"),
                         media_type(sim_http_header(headers, "accept"), buffer))) {
        call->answer->content_type = ELASTIC "json;compatible-with=8";
    }
    /* Callers of host->http need not send any headers. */
    if (call->body.len == 0 || headers[0] == '\0') {
        return true;
    }
    text_view type = media_type(sim_http_header(headers, "content-type"), buffer);
    const char *own = is_opensearch ? OPENSEARCH "*json" : ELASTIC "*json";
    if (text_is(type, "application/json") || text_is(type, "application/x-ndjson") ||
        search_name_fits(text_of(own), type)) {
        return true;
    }
    if (search_name_fits(text_of("application/*smile,application/*cbor,application/*yaml"), type)) {
        return search_not_simulated(&call->refusal, "media_type_header_exception",
                                    "the Content-Type [%.*s] is not simulated", TEXT_ARG(type));
    }
    return search_refuse(&call->refusal, 406, "media_type_header_exception",
                         "Content-Type header [%.*s] is not supported", TEXT_ARG(type));
}

/* The code unit of "\uXXXX" at `at`; 0 = there is none. */
static uint32_t unit_at(const char *at, const char *end) {
    char digits[5] = {0};
    if (end - at < 6 || at[0] != '\\' || at[1] != 'u') {
        return 0;
    }
    memcpy(digits, at + 2, 4);
    return strspn(digits, "0123456789abcdefABCDEF") == 4 ? (uint32_t)strtoul(digits, NULL, 16) : 0;
}

static void put_character(struct text *out, uint32_t code) {
    char bytes[4];
    text_escaped(out, (text_view){bytes, wg_utf8_encode(code, bytes)});
}

/* The character of an escape that need not be one, and its length; 0 = it stays as it is. */
static uint32_t needless_escape(const char *at, const char *end, size_t *ret_len) {
    *ret_len = 2;
    if (at[1] != 'u') {
        return at[1] == '/' ? '/' : 0;
    }
    uint32_t unit = unit_at(at, end);
    uint32_t low = unit >> 10 == 0xd800 >> 10 ? unit_at(at + 6, end) : 0;
    if (low >> 10 == 0xdc00 >> 10) {
        *ret_len = 12;
        return 0x10000 + ((unit & 0x3ff) << 10 | (low & 0x3ff));
    }
    if (unit < ' ' || unit >> 11 == 0xd800 >> 11) {
        return 0;
    }
    *ret_len = 6;
    return unit;
}

text_view search_normalize_escapes(text_view body, struct text *buffer) {
    if (body.len == 0) {
        return body;
    }
    const char *copied = body.ptr, *end = body.ptr + body.len, *at = body.ptr;
    buffer->len = 0;
    while (end - at > 1 && (at = memchr(at, '\\', (size_t)(end - at - 1))) != NULL) {
        size_t len;
        uint32_t code = needless_escape(at, end, &len);
        if (code != 0) {
            text_put(buffer, text_between(copied, at));
            put_character(buffer, code);
            copied = at + len;
        }
        at += len;
    }
    if (copied == body.ptr) {
        return body;
    }
    text_put(buffer, text_between(copied, end));
    return text_all(buffer);
}
