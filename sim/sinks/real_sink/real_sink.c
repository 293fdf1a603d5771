/* Turns an exporter's request into one of http.h, and its answer back (real_sink.h). */
#include "sim/sinks/real_sink/real_sink.h"

#include "sim/base/grow.h"
#include "sim/base/memory.h"
#include "sim/base/references.h"
#include "sim/base/text.h"
#include "sim/os/http_redirect.h"
#include "sim/os/own_connections.h"
#include "sim/os/secrets/encodings.h"
#include "sim/os/secrets/environment.h"
#include "waggle/codec/base64.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { ANSWER_MAX = 256 << 20 };

/* Virtual time stands still meanwhile, and after half a minute of that a run counts as hanging. */
#define LONGEST_WAIT (20 * WG_SECOND)

struct real_sink {
    struct http *http; /* made for the first request */
    struct sim_secrets *secrets;
    char problem[300]; /* "" = none */
};

struct real_sink *real_sink_new(struct sim_secrets *secrets) {
    struct real_sink *sink = sim_must_zeros(sizeof *sink);
    sink->secrets = secrets;
    return sink;
}

void real_sink_free(struct real_sink *sink) {
    http_free(sink->http);
    free(sink);
}

/* --- secrets ---------------------------------------------------------------------------------- */

struct expansion {
    struct real_sink *sink;
    const struct sim_exporter_options *only_of; /* expand only its variables; NULL = any */
    uint32_t encoding;                          /* of the values (encodings.h) */
};

static bool names_variable(const struct sim_exporter_options *exporter, const char *name) {
    const char *const texts[] = {exporter->args_json, exporter->program_json, exporter->url};
    char reference[SIM_SECRET_NAME_BYTES + sizeof WG_ENV_REFERENCE];
    int len = snprintf(reference, sizeof reference, WG_ENV_REFERENCE "%s}", name);
    for (size_t i = 0; len < (int)sizeof reference && i < sizeof texts / sizeof texts[0]; i++) {
        if (texts[i] != NULL && strstr(texts[i], reference) != NULL) {
            return true;
        }
    }
    return false;
}

/* A line end at the end of a value is that of the file which it was read from. */
static bool write_variable(void *ctx, const char *name, FILE *out) {
    const struct expansion *expansion = ctx;
    struct real_sink *sink = expansion->sink;
    if (expansion->only_of != NULL && !names_variable(expansion->only_of, name)) {
        return false;
    }
    const char *value = getenv(name);
    size_t len = value == NULL ? 0 : strcspn(value, "\r\n");
    if (len == 0 || value[len + strspn(value + len, "\r\n")] != '\0') {
        snprintf(sink->problem, sizeof sink->problem, "the environment variable %.100s %s", name,
                 len == 0 ? "is not set" : "has several lines");
        return true;
    }
    char *line = sim_http_copy(value, len), *encoded = sim_encode(line, expansion->encoding);
    fputs(encoded, out);
    free(encoded);
    free(line);
    return true;
}

static void append_expanded(struct expansion expansion, const char *text, struct text *to) {
    char *expanded = wg_references_expand(text, WG_ENV_REFERENCE, write_variable, &expansion);
    text_add(to, expanded);
    text_terminate(to);
    free(expanded);
}

/* Unlike a header, a login never carries values of records, so it may name any variable. */
static void append_login(struct real_sink *sink, const struct sim_http_request *request,
                         struct text *headers) {
    struct text login = {0};
    sim_secrets_add_referenced(sink->secrets, request->user);
    sim_secrets_add_referenced(sink->secrets, request->password);
    append_expanded((struct expansion){.sink = sink}, request->user, &login);
    text_add(&login, ":");
    append_expanded((struct expansion){.sink = sink}, request->password, &login);
    char *encoded = sim_must_zeros(wg_base64_length(login.len, WG_BASE64_STANDARD) + 1);
    wg_base64_encode(encoded, login.ptr, login.len, WG_BASE64_STANDARD);
    text_format(headers, "\nAuthorization: Basic %s", encoded);
    free(encoded);
    free(login.ptr);
}

/* A program with its own client brings its credentials itself. One that signs each request would
 * make the set grow without end. */
static void remember_authorization(struct real_sink *sink, const char *const *lines) {
    enum { MOST_SECRETS = 256, SHORTEST = 8 };
    for (; *lines != NULL && sim_secrets_count(sink->secrets) < MOST_SECRETS; lines++) {
        if (strncasecmp(*lines, "authorization: ", 15) == 0) {
            const char *value = strrchr(*lines, ' ') + 1;
            size_t len = strlen(value);
            sim_secrets_add(sink->secrets, "Authorization", value, len < SHORTEST ? 0 : len, false);
        }
    }
}

/* --- the request ------------------------------------------------------------------------------ */

/* A password in the address may contain characters that have a meaning there. */
static void append_address(struct real_sink *sink, const char *address, struct text *url) {
    const char *at = memchr(address, '@', http_origin_bytes(address));
    char *login = sim_http_copy(address, at == NULL ? 0 : (size_t)(at - address));
    append_expanded((struct expansion){.sink = sink, .encoding = SIM_ENCODING_URL}, login, url);
    append_expanded((struct expansion){.sink = sink}, at == NULL ? address : at, url);
    free(login);
}

static void make_url(struct real_sink *sink, const char *address, const char *asked,
                     struct text *url) {
    append_address(sink, address, url);
    size_t own = http_origin_bytes(url->ptr), other = http_origin_bytes(asked);
    if (sink->problem[0] != '\0') {
        return;
    }
    if (own == 0) {
        snprintf(sink->problem, sizeof sink->problem,
                 "its sink %.100s must begin with http:// or https://", address);
        return;
    }
    if (other == own && strncasecmp(asked, url->ptr, own) == 0) {
        url->len = 0;
    } else if (other > 0) {
        snprintf(
            sink->problem, sizeof sink->problem,
            "it sends requests to a host other than its sink %.100s; use ${sink.url} in its args",
            address);
    }
    if (asked[0] == '/' && url->ptr[url->len - 1] == '/') {
        asked++;
    }
    text_add(url, asked);
}

/* Cuts `text` into its lines; NULL ends the list. */
static const char **lines_of(char *text) {
    const char **lines = sim_must_zeros((strlen(text) / 2 + 2) * sizeof *lines);
    char *rest = NULL;
    for (size_t i = 0; (lines[i] = strtok_r(i == 0 ? text : NULL, "\r\n", &rest)) != NULL; i++) {
    }
    return lines;
}

/* --- the answer ------------------------------------------------------------------------------- */

static struct sim_http_response failure(int32_t outcome, const char *why) {
    return (struct sim_http_response){
        .outcome = outcome, .body = sim_http_copy(why, strlen(why)), .body_bytes = strlen(why)};
}

/* A cookie may be as good as the password that it was given for. */
static void add_header(void *lines, const char *name, const char *value) {
    if (strcmp(name, "set-cookie") != 0) {
        text_format(lines, "%s: %s\n", name, value);
    }
}

static struct sim_http_response response_of(struct real_sink *sink,
                                            const struct http_answer *answer) {
    if (answer->outcome == HTTP_IN_VAIN) {
        snprintf(sink->problem, sizeof sink->problem, "%s", answer->error);
        return (struct sim_http_response){0};
    }
    if (answer->outcome != HTTP_ANSWERED) {
        int32_t outcome = answer->outcome == HTTP_LOST ? WG_EXPORTER_HTTP_BROKEN
                                                       : WG_EXPORTER_HTTP_NOT_SENT;
        return failure(answer->timed_out ? WG_EXPORTER_HTTP_TIMEOUT : outcome, answer->error);
    }
    struct text lines = {0};
    http_each_header(sink->http, add_header, &lines);
    struct sim_http_response response = {
        .status = answer->status,
        .headers = sim_http_copy(lines.ptr, lines.len),
        .body = sim_http_copy(answer->body, answer->body_bytes),
        .body_bytes = answer->body_bytes};
    free(lines.ptr);
    return response;
}

static struct sim_http_response send_to(struct real_sink *sink, const char *url, char *headers,
                                        const struct sim_http_request *request) {
    const char **lines = lines_of(headers);
    /* Servers want to be told the length of a POST, PUT or PATCH also if it is 0. */
    bool has_body = request->body_bytes > 0 || request->method[0] == 'P';
    wg_time wait = request->timeout < LONGEST_WAIT ? request->timeout : LONGEST_WAIT;
    struct http_request real = {.method = request->method,
                                .url = url,
                                .headers = lines,
                                .body = has_body ? request->body : NULL,
                                .body_bytes = request->body_bytes,
                                .most_bytes = ANSWER_MAX,
                                .seconds = (uint32_t)((wait - 1) / WG_SECOND + 1),
                                .heeds_environment = true};
    struct http_answer answer;
    remember_authorization(sink, lines);
    bool were_own = sim_set_connections_own(true);
    if (request->follows_redirects) {
        http_send_following(sink->http, &real, &answer);
    } else {
        http_send(sink->http, &real, &answer);
    }
    sim_set_connections_own(were_own);
    free(lines);
    return response_of(sink, &answer);
}

bool real_sink_ask(struct real_sink *sink, const struct sim_exporter_options *exporter,
                   const struct sim_http_request *request, struct sim_http_response *ret_response) {
    struct text url = {0}, headers = {0};
    const char *missing = NULL;
    if (sink->http == NULL && (sink->http = http_new(&missing)) == NULL) {
        *ret_response = failure(WG_EXPORTER_HTTP_NOT_SENT, missing);
        return false;
    }
    make_url(sink, exporter->url, request->url, &url);
    append_expanded((struct expansion){.sink = sink, .only_of = exporter}, request->headers,
                    &headers);
    if (request->user[0] != '\0') {
        append_login(sink, request, &headers);
    }
    if (sink->problem[0] == '\0') {
        *ret_response = send_to(sink, text_terminate(&url), headers.ptr, request);
    }
    if (sink->problem[0] != '\0') {
        *ret_response = failure(WG_EXPORTER_HTTP_NOT_SENT, sink->problem);
    }
    free(url.ptr);
    free(headers.ptr);
    return sink->problem[0] == '\0';
}
