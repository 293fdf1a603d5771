/* Decompresses request bodies with zlib (content_encoding.h). */
#include "sim/sinks/services/content_encoding.h"

#include "sim/os/inflate.h"
#include "sim/os/late.h"

#include <stdio.h>
#include <strings.h>

static bool is_named(text_view encoding, const char *name) {
    return encoding.len == strlen(name) && strncasecmp(encoding.ptr, name, encoding.len) == 0;
}

bool sim_content_decode(struct sim_service_request *request, uint64_t limit, struct text *decoded,
                        struct sim_service_answer *answer) {
    text_view encoding = sim_http_header(request->headers, "content-encoding");
    text_view body = {request->body, request->body_bytes};
    if (encoding.len == 0 || body.len == 0 || is_named(encoding, "identity")) {
        return true;
    }
    bool is_deflate = is_named(encoding, "deflate");
    if (!(is_deflate || is_named(encoding, "gzip") || is_named(encoding, "x-gzip")) ||
        !late_load_zlib()) {
        if (request->position_count > 0) {
            return true; /* the body may be anything then */
        }
        sim_answer_error(answer, 415, "unsupported_encoding",
                         "the Content-Encoding [%.*s] is not simulated", TEXT_ARG(encoding));
        snprintf(answer->not_simulated, sizeof answer->not_simulated, "%s", answer->reason);
        return false;
    }
    /* Some clients send `deflate` without its zlib header, and servers accept that. */
    if (!sim_inflate(body, true, limit, decoded) &&
        !(is_deflate && sim_inflate(body, false, limit, decoded))) {
        sim_answer_error(answer, 400, "parse_exception", "the body is not valid %.*s",
                         TEXT_ARG(encoding));
        return false;
    }
    if (decoded->len > limit) {
        sim_answer_error(answer, 413, "content_too_long",
                         "the decompressed request has more than %llu bytes",
                         (unsigned long long)limit);
        return false;
    }
    request->body = text_terminate(decoded);
    request->body_bytes = decoded->len;
    return true;
}
