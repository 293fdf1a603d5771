/* Writes the bodies of answers. */
#include "sim/base/grow.h"
#include "sim/base/memory.h"
#include "sim/sinks/services/services.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

void sim_answer_append(struct sim_service_answer *answer, const char *bytes, size_t len) {
    text_put(&answer->body, (text_view){bytes, len});
    text_terminate(&answer->body);
}

void sim_answer_printf(struct sim_service_answer *answer, const char *format, ...) {
    va_list list;
    va_start(list, format);
    text_vformat(&answer->body, format, list);
    va_end(list);
}

void sim_answer_error(struct sim_service_answer *answer, uint32_t status, const char *type,
                      const char *format, ...) {
    va_list list;
    va_start(list, format);
    /* NOLINTNEXTLINE(clang-analyzer-valist.Uninitialized): va_start is just above */
    vsnprintf(answer->reason, sizeof answer->reason, format, list);
    va_end(list);
    /* It may quote the request, and end in the middle of a character. */
    for (char *at = answer->reason; *at != '\0'; at++) {
        if (*at < ' ' || *at > '~' || *at == '"' || *at == '\\') {
            *at = *at == '"' ? '\'' : '?';
        }
    }
    answer->status = status;
    answer->body.len = 0;
    sim_answer_printf(answer, "{\"error\":{\"type\":\"%s\",\"reason\":\"%s\"},\"status\":%u}", type,
                      answer->reason, status);
}

text_view sim_http_header(const char *headers, const char *name) {
    size_t len = strlen(name);
    for (const char *line = headers; *line != '\0'; line += *line == '\n') {
        if (strncasecmp(line, name, len) == 0 && line[len] == ':') {
            const char *value = line + len + 1 + strspn(line + len + 1, " \t");
            size_t bytes = strcspn(value, "\r\n");
            while (bytes > 0 && (value[bytes - 1] == ' ' || value[bytes - 1] == '\t')) {
                bytes--;
            }
            return (text_view){value, bytes};
        }
        line += strcspn(line, "\n");
    }
    return TEXT_NONE;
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
    text_free(&response->raw);
    *response = (struct sim_http_response){0};
}
