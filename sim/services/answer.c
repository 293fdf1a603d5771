/* Writes the bodies of answers. */
#include "sim/base/grow.h"
#include "sim/base/memory.h"
#include "sim/services/services.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { USUAL_PIECE = 256 };

static void make_room(struct sim_service_answer *answer, size_t bytes) {
    if (answer->body_room - answer->body_bytes <= bytes) {
        answer->body_room = 2 * (answer->body_bytes + bytes) + 1;
        answer->body = sim_must_realloc(answer->body, answer->body_room);
    }
}

void sim_answer_append(struct sim_service_answer *answer, const char *bytes, size_t len) {
    make_room(answer, len);
    if (len > 0) {
        memcpy(answer->body + answer->body_bytes, bytes, len);
    }
    answer->body_bytes += len;
    answer->body[answer->body_bytes] = '\0';
}

void sim_answer_printf(struct sim_service_answer *answer, const char *format, ...) {
    size_t len = USUAL_PIECE;
    do {
        make_room(answer, len);
        va_list list;
        va_start(list, format);
        len = (size_t)vsnprintf(answer->body + answer->body_bytes,
                                answer->body_room - answer->body_bytes, format, list);
        va_end(list);
    } while (len >= answer->body_room - answer->body_bytes);
    answer->body_bytes += len;
}

void sim_answer_error(struct sim_service_answer *answer, uint32_t status, const char *type,
                      const char *format, ...) {
    va_list list;
    va_start(list, format);
    vsnprintf(answer->reason, sizeof answer->reason, format, list);
    va_end(list);
    /* It may quote the request, and end in the middle of a character. */
    for (char *at = answer->reason; *at != '\0'; at++) {
        if (*at < ' ' || *at > '~' || *at == '"' || *at == '\\') {
            *at = *at == '"' ? '\'' : '?';
        }
    }
    answer->status = status;
    answer->body_bytes = 0;
    sim_answer_printf(answer, "{\"error\":{\"type\":\"%s\",\"reason\":\"%s\"},\"status\":%u}", type,
                      answer->reason, status);
}

void *sim_http_copy(const void *bytes, size_t len) {
    char *copy = sim_must_realloc(NULL, len + 1);
    if (len > 0) {
        memcpy(copy, bytes, len);
    }
    copy[len] = '\0';
    return copy;
}

void sim_http_response_done(struct sim_http_response *response) {
    free(response->headers);
    free(response->body);
    *response = (struct sim_http_response){0};
}
