/* See http_redirect.h. */
#include "sim/os/http_redirect.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "sim/base/memory.h"

enum { MOST_REDIRECTS = 5, SEE_OTHER = 303 };

size_t http_origin_bytes(const char *url) {
    size_t scheme = strncasecmp(url, "http://", 7) == 0    ? 7
                    : strncasecmp(url, "https://", 8) == 0 ? 8
                                                           : 0;
    return scheme == 0 ? 0 : scheme + strcspn(url + scheme, "/?#");
}

static bool is_redirect(const struct http_answer *answer) {
    uint32_t status = answer->status;
    return answer->location != NULL &&
           ((status >= 301 && status <= SEE_OTHER) || status == 307 || status == 308);
}

static bool begins(const char *line, const char *start) {
    return strncasecmp(line, start, strlen(start)) == 0;
}

/* The headers of `first` that still apply to `next`. The caller frees the list. */
static const char **headers_for(const struct http_request *first, const struct http_request *next) {
    size_t origin = http_origin_bytes(first->url), count = 0, kept = 0;
    bool same_origin =
        origin == http_origin_bytes(next->url) && strncasecmp(first->url, next->url, origin) == 0;
    while (first->headers != NULL && first->headers[count] != NULL) {
        count++;
    }
    const char **headers = sim_must(calloc(count + 1, sizeof *headers));
    for (size_t i = 0; i < count; i++) {
        const char *line = first->headers[i];
        bool of_origin =
            begins(line, "authorization:") || begins(line, "cookie:") || begins(line, "host:");
        if ((same_origin || !of_origin) && (next->body != NULL || !begins(line, "content-"))) {
            headers[kept++] = line;
        }
    }
    return headers;
}

void http_send_following(struct http *http, const struct http_request *request,
                         struct http_answer *answer) {
    struct http_request next = *request;
    double seconds_left = request->seconds;
    http_send(http, request, answer);
    for (int count = 0; is_redirect(answer); count++) {
        if (count == MOST_REDIRECTS || http_origin_bytes(answer->location) == 0) {
            *answer = (struct http_answer){.outcome = HTTP_LOST,
                                           .error = count == MOST_REDIRECTS
                                                        ? "more than 5 redirects"
                                                        : "a redirect to a non-HTTP address"};
            return;
        }
        char *url = sim_must_copy(answer->location);
        if (answer->status == SEE_OTHER && strcmp(next.method, "HEAD") != 0) {
            next.method = "GET";
            next.body = NULL;
        }
        seconds_left -= answer->seconds;
        next.seconds = seconds_left < 1 ? 1 : (uint32_t)seconds_left;
        next.url = url;
        const char **headers = headers_for(request, &next);
        next.headers = headers;
        http_send(http, &next, answer);
        if (answer->outcome == HTTP_NOT_SENT) {
            answer->outcome = HTTP_LOST; /* the first server has received the request */
        }
        free(headers);
        free(url);
    }
}
