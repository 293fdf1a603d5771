/* See http.h. */
#include "sim/os/http.h"

#include "sim/base/text.h"
#include "sim/os/late.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum { MOST_HEADER_BYTES = 64 << 10, CONNECT_SECONDS = 10, SECONDS = 180,
       SILENT_SECONDS = 30 };

struct http {
    CURL *curl;
    size_t most_body_bytes;
    struct text body, headers; /* headers: "name\0value\0" one after another, then "" */
    char error[CURL_ERROR_SIZE];
};

/* Appends unless the text would grow beyond `most` bytes. */
static bool append(struct text *text, size_t most, const char *bytes, size_t len) {
    if (len > most - text->len) {
        return false;
    }
    text_put(text, (text_view){bytes, len});
    return true;
}

static size_t take_body(char *bytes, size_t one, size_t len, void *ctx) {
    struct http *http = ctx;
    return append(&http->body, http->most_body_bytes, bytes, one * len) ? one * len : 0;
}

/* A line with its end; the first of an answer, and of each interim one before it, is its status. */
static size_t take_header(char *line, size_t one, size_t len, void *ctx) {
    struct http *http = ctx;
    size_t bytes = one * len;
    const char *colon = memchr(line, ':', bytes);
    if (bytes >= 5 && memcmp(line, "HTTP/", 5) == 0) {
        http->headers.len = 0;
        return bytes;
    }
    if (colon == NULL) {
        return bytes;
    }
    size_t name = (size_t)(colon - line);
    for (size_t i = 0; i < name; i++) {
        line[i] = (char)tolower((unsigned char)line[i]);
    }
    const char *value = colon + 1;
    const char *end = line + bytes;
    while (value < end && isspace((unsigned char)*value)) {
        value++;
    }
    while (end > value && isspace((unsigned char)end[-1])) {
        end--;
    }
    bool good = append(&http->headers, MOST_HEADER_BYTES, line, name) &&
                append(&http->headers, MOST_HEADER_BYTES, "", 1) &&
                append(&http->headers, MOST_HEADER_BYTES, value, (size_t)(end - value)) &&
                append(&http->headers, MOST_HEADER_BYTES, "", 1);
    return good ? bytes : 0;
}

const char *http_header(const struct http *http, const char *name) {
    size_t at = 0;
    while (at < http->headers.len) {
        const char *here = http->headers.ptr + at;
        const char *value = here + strlen(here) + 1;
        if (strcmp(here, name) == 0) {
            return value;
        }
        at = (size_t)(value - http->headers.ptr) + strlen(value) + 1;
    }
    return NULL;
}

void http_each_header(const struct http *http,
                      void (*each)(void *ctx, const char *name, const char *value), void *ctx) {
    for (size_t at = 0; at < http->headers.len;) {
        const char *name = http->headers.ptr + at;
        const char *value = name + strlen(name) + 1;
        each(ctx, name, value);
        at += strlen(name) + strlen(value) + 2;
    }
}

struct http *http_new(const char **ret_why) {
    if (!late_load(ret_why)) {
        return NULL;
    }
    struct http *http = calloc(1, sizeof *http);
    *ret_why = "out of memory";
    if (http != NULL) {
        http->curl = late.curl_easy_init();
    }
    if (http != NULL && http->curl == NULL) {
        free(http);
        http = NULL;
    }
    return http;
}

void http_free(struct http *http) {
    if (http != NULL) {
        late.curl_easy_cleanup(http->curl);
        free(http->body.ptr);
        free(http->headers.ptr);
        free(http);
    }
}

static void set_up(struct http *http, const struct http_request *request,
                   struct curl_slist *headers) {
    CURL *curl = http->curl;
    long connect =
        request->connect_seconds == 0 ? CONNECT_SECONDS : (long)request->connect_seconds;
    late.curl_easy_reset(curl); /* the connection stays */
    late.curl_easy_setopt(curl, CURLOPT_URL, request->url);
    late.curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request->method);
    late.curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    late.curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    late.curl_easy_setopt(curl, CURLOPT_NOBODY, (long)(strcmp(request->method, "HEAD") == 0));
    late.curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, 1L);
    if (!request->heeds_environment) {
        late.curl_easy_setopt(curl, CURLOPT_PROXY, "");
    } else if (getenv("CURL_CA_BUNDLE") != NULL) {
        late.curl_easy_setopt(curl, CURLOPT_CAINFO, getenv("CURL_CA_BUNDLE"));
    }
    if (request->ca_file != NULL) {
        late.curl_easy_setopt(curl, CURLOPT_CAINFO, request->ca_file);
    }
    late.curl_easy_setopt(curl, CURLOPT_NETRC, (long)CURL_NETRC_IGNORED);
    late.curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    late.curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, connect);
    late.curl_easy_setopt(curl, CURLOPT_TIMEOUT,
                          request->seconds == 0 ? (long)SECONDS : (long)request->seconds);
    late.curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, 1L);
    late.curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, (long)SILENT_SECONDS);
    late.curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, http->error);
    late.curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, take_body);
    late.curl_easy_setopt(curl, CURLOPT_WRITEDATA, http);
    late.curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, take_header);
    late.curl_easy_setopt(curl, CURLOPT_HEADERDATA, http);
    if (request->body != NULL) {
        late.curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request->body);
        late.curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)request->body_bytes);
    }
}

static enum http_outcome outcome_of(CURL *curl, CURLcode code) {
    double sent = 0; /* seconds until the request went out */
    switch (code) {
    case CURLE_OK:
        return HTTP_ANSWERED;
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_CONNECT:
        return HTTP_NOT_SENT;
    case CURLE_URL_MALFORMAT:
    case CURLE_UNSUPPORTED_PROTOCOL:
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
    case CURLE_WRITE_ERROR: /* take_body wants no more */
        return HTTP_IN_VAIN;
    default:
        late.curl_easy_getinfo(curl, CURLINFO_PRETRANSFER_TIME, &sent);
        return sent > 0 ? HTTP_LOST : HTTP_NOT_SENT;
    }
}

/* curl would add a type of its own to a body, and wait for leave to send a large one. */
static struct curl_slist *headers_of(const struct http_request *request) {
    struct curl_slist *headers = late.curl_slist_append(NULL, "Expect:");
    bool typed = false;
    for (const char *const *each = request->headers; each != NULL && *each != NULL; each++) {
        headers = late.curl_slist_append(headers, *each);
        typed = typed || strncasecmp(*each, "content-type:", 13) == 0;
    }
    return typed ? headers : late.curl_slist_append(headers, "Content-Type:");
}

void http_send(struct http *http, const struct http_request *request, struct http_answer *answer) {
    struct curl_slist *headers = headers_of(request);
    set_up(http, request, headers);
    http->body.len = http->headers.len = 0;
    http->most_body_bytes = request->most_bytes;
    http->error[0] = 0;
    CURLcode code = late.curl_easy_perform(http->curl);
    *answer = (struct http_answer){.outcome = outcome_of(http->curl, code),
                                   .body = (const uint8_t *)http->body.ptr,
                                   .body_bytes = http->body.len,
                                   .timed_out = code == CURLE_OPERATION_TIMEDOUT};
    if (code == CURLE_OK) {
        long status = 0;
        late.curl_easy_getinfo(http->curl, CURLINFO_RESPONSE_CODE, &status);
        answer->status = (uint32_t)status;
        late.curl_easy_getinfo(http->curl, CURLINFO_REDIRECT_URL, &answer->location);
        late.curl_easy_getinfo(http->curl, CURLINFO_TOTAL_TIME, &answer->seconds);
    } else if (code == CURLE_WRITE_ERROR) {
        answer->error = "the response is too long";
    } else {
        answer->error = http->error[0] != 0 ? http->error : late.curl_easy_strerror(code);
    }
    late.curl_slist_free_all(headers);
}
