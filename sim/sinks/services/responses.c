/* Changes a finished response (responses.h). */
#include "sim/sinks/services/responses.h"

#include <stdlib.h>
#include <strings.h>

enum { CHUNK_MAX = 1024 };

void sim_response_add_header(struct sim_http_response *response, const char *name,
                             const char *value) {
    struct text headers = {0};
    text_format(&headers, "%s%s: %s\n", response->headers, name, value);
    free(response->headers);
    response->headers = text_terminate(&headers);
}

void sim_response_add_retry_after(struct sim_http_response *response, wg_time delay) {
    struct text seconds = {0};
    text_int(&seconds, (delay + WG_SECOND - 1) / WG_SECOND);
    sim_response_add_header(response, "retry-after", text_terminate(&seconds));
    text_free(&seconds);
}

static bool is_about_framing(text_view header) {
    static const char *const names[] = {"content-length:", "transfer-encoding:", "connection:"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (strncasecmp(header.ptr, names[i], strlen(names[i])) == 0) {
            return true;
        }
    }
    return false;
}

/* Without the empty line at its end. */
static void put_head(struct text *out, const struct sim_http_response *response) {
    text_format(out, "HTTP/1.1 %u \r\n", response->status);
    for (text_view rest = text_of(response->headers); rest.len > 0;) {
        text_view header = text_cut(&rest, '\n');
        if (header.len > 0 && !is_about_framing(header)) {
            text_format(out, "%.*s\r\n", TEXT_ARG(header));
        }
    }
}

void sim_response_add_interim(struct sim_http_response *response) {
    struct text *raw = &response->raw;
    text_add(raw, "HTTP/1.1 100 Continue\r\n\r\n");
    put_head(raw, response);
    text_format(raw, "content-length: %zu\r\nconnection: close\r\n\r\n", response->body_bytes);
    text_put(raw, (text_view){response->body, response->body_bytes});
}

struct text sim_response_start(const struct sim_http_response *response, size_t body_bytes) {
    struct text start = {};
    put_head(&start, response);
    text_format(&start, "content-length: %zu\r\n\r\n", response->body_bytes);
    text_put(&start, (text_view){response->body, body_bytes < CHUNK_MAX ? body_bytes : CHUNK_MAX});
    return start;
}

/* The first chunk is intact. The body must not be empty. */
static void put_first_chunk(struct text *out, const struct sim_http_response *response) {
    size_t half = (response->body_bytes + 1) / 2, bytes = half < CHUNK_MAX ? half : CHUNK_MAX;
    put_head(out, response);
    text_format(out, "transfer-encoding: chunked\r\n\r\n%zx\r\n", bytes);
    text_put(out, (text_view){response->body, bytes});
    text_add(out, "\r\n");
}

void sim_response_malform(struct sim_http_response *response, enum sim_malformation how) {
    static const char *const errors[] = {
        [SIM_MALFORMED_LAST_CHUNK] = "a chunked response ended before its last chunk",
        [SIM_MALFORMED_CHUNK_SIZE] = "a chunked response had an invalid chunk size",
        [SIM_MALFORMED_GARBAGE] = "the response was not HTTP"};
    /* What a port that expects TLS says to plain text: a fatal alert. */
    static const char tls_alert[] = {0x15, 0x03, 0x03, 0x00, 0x02, 0x02, 0x0a};
    struct text raw = {0};
    if (how == SIM_MALFORMED_GARBAGE) {
        text_put(&raw, (text_view){tls_alert, sizeof tls_alert});
    } else {
        put_first_chunk(&raw, response);
        text_add(&raw, how == SIM_MALFORMED_CHUNK_SIZE ? "upstream error\r\n" : "");
    }
    sim_http_response_done(response);
    *response = (struct sim_http_response){.outcome = WG_EXPORTER_HTTP_BROKEN,
                                           .body = sim_must_copy(errors[how]),
                                           .body_bytes = strlen(errors[how]),
                                           .raw = raw};
}
