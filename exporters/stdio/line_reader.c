/* See line_reader.h. Lines that were handed out are dropped at the next feed. */
#include "exporters/stdio/line_reader.h"

#include <stdlib.h>
#include <string.h>

void stdio_lines_init(struct stdio_lines *lines, size_t most) {
    *lines = (struct stdio_lines){.most = most};
}

void stdio_lines_done(struct stdio_lines *lines) {
    free(lines->buffer.ptr);
    *lines = (struct stdio_lines){.failed = true};
}

static void drop_consumed(struct stdio_lines *lines) {
    if (lines->from > 0) {
        lines->buffer.len -= lines->from;
        memmove(lines->buffer.ptr, lines->buffer.ptr + lines->from, lines->buffer.len);
        lines->from = 0;
    }
}

/* Whether every line keeps the bound with the new bytes; *open = bytes behind the last line feed. */
static bool lines_fit(const struct stdio_lines *lines, const char *bytes, size_t len,
                      size_t *open) {
    size_t at = 0;
    while (at < len) {
        const char *end = memchr(bytes + at, '\n', len - at);
        size_t piece = end == NULL ? len - at : (size_t)(end - bytes) + 1 - at;
        *open += piece;
        if (*open + (end == NULL) > lines->most) { /* a line feed is to come yet */
            return false;
        }
        *open = end == NULL ? *open : 0;
        at += piece;
    }
    return true;
}

bool stdio_lines_feed(struct stdio_lines *lines, const char *bytes, size_t len) {
    if (lines->failed || len == 0) {
        return !lines->failed;
    }
    if (!lines_fit(lines, bytes, len, &lines->open)) {
        lines->failed = true;
        return false;
    }
    drop_consumed(lines);
    text_put(&lines->buffer, (text_view){bytes, len});
    return true;
}

bool stdio_lines_next(struct stdio_lines *lines, const char **ret_line, size_t *ret_len) {
    const char *start = lines->buffer.ptr + lines->from;
    size_t left = lines->buffer.len - lines->from;
    const char *end = lines->failed || left == 0 ? NULL : memchr(start, '\n', left);
    if (end == NULL) {
        return false;
    }
    *ret_line = start;
    *ret_len = (size_t)(end - start);
    lines->from += *ret_len + 1;
    return true;
}

bool stdio_lines_is_cut(const struct stdio_lines *lines) { return lines->buffer.len > lines->from; }
