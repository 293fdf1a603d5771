/* See utf16.h. iconv converts UTF-16. */
#include "sim/base/utf16.h"

#include "sim/base/memory.h"

#include <iconv.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

enum { CHARACTER_MAX = 4, BUFFER_BYTES = 16384 };

struct reader {
    FILE *in;
    bool *damaged;
    bool begun, is_utf16, owns_in;
    iconv_t converter;
    char *next; /* the `left` bytes of `buffer` that were not passed on yet */
    size_t left;
    char buffer[BUFFER_BYTES];
};

static bool begins_with(text_view text, const char *mark) {
    return text.len >= strlen(mark) && memcmp(text.ptr, mark, strlen(mark)) == 0;
}

bool sim_has_utf16_mark(text_view start) {
    return begins_with(start, "\xFF\xFE") || begins_with(start, "\xFE\xFF");
}

text_view sim_without_mark(text_view text) {
    return begins_with(text, "\xEF\xBB\xBF") ? (text_view){text.ptr + 3, text.len - 3} : text;
}

const char *sim_encoding_problem(text_view start) {
    const char *at = start.ptr;
    bool alternates = start.len >= 4 && (at[0] == 0) != (at[1] == 0) &&
                      (at[0] == 0) == (at[2] == 0) && (at[1] == 0) == (at[3] == 0);
    return alternates ? "it looks like UTF-16 without a byte-order mark; save it as UTF-8" : NULL;
}

const char *sim_encoding_or_line_problem(text_view start) {
    if (sim_encoding_problem(start) != NULL) {
        return sim_encoding_problem(start);
    }
    bool has_only_cr = start.len > 0 && memchr(start.ptr, '\n', start.len) == NULL &&
                       memchr(start.ptr, '\r', start.len - 1) != NULL;
    return has_only_cr ? "its lines end with CR alone; save it with LF or CRLF line ends" : NULL;
}

/* Makes sure that a whole character is in the buffer, if there is one. False at the end. */
static bool fill(struct reader *reader) {
    if (reader->left < CHARACTER_MAX) {
        reader->next = memmove(reader->buffer, reader->next, reader->left);
        reader->left +=
            fread(reader->buffer + reader->left, 1, BUFFER_BYTES - reader->left, reader->in);
    }
    return reader->left > 0;
}

static void skip(struct reader *reader, size_t len) {
    reader->next += len;
    reader->left -= len;
}

static bool begin(struct reader *reader) {
    fill(reader);
    text_view start = {reader->next, reader->left};
    bool is_utf16 = sim_has_utf16_mark(start);
    if (is_utf16) {
        reader->converter = iconv_open("UTF-8", start.ptr[0] == '\xFE' ? "UTF-16BE" : "UTF-16LE");
        if ((intptr_t)reader->converter == -1) {
            return false;
        }
    }
    skip(reader, is_utf16 ? 2 : start.len - sim_without_mark(start).len);
    reader->is_utf16 = is_utf16;
    reader->begun = true;
    return true;
}

/* Returns the number of bytes written. stdio always asks for more than one character. */
static size_t convert(struct reader *reader, char *out, size_t most) {
    static const uint8_t replacement[] = {0xEF, 0xBF, 0xBD};
    size_t unused = most;
    iconv(reader->converter, &reader->next, &reader->left, &out, &unused);
    if (unused < most) {
        return most - unused;
    }
    if (reader->damaged != NULL) {
        *reader->damaged = true;
    }
    if (reader->left == 1) {
        skip(reader, 1);
        return 0;
    }
    skip(reader, 2);
    memcpy(out, replacement, sizeof replacement);
    return sizeof replacement;
}

static ssize_t read_text(void *ctx, char *out, size_t most) {
    struct reader *reader = ctx;
    size_t len = 0;
    if (!reader->begun && !begin(reader)) {
        return -1;
    }
    if (reader->is_utf16) {
        len = fill(reader) ? convert(reader, out, most) : 0;
    } else if (reader->left > 0) {
        len = reader->left < most ? reader->left : most;
        memcpy(out, reader->next, len);
        skip(reader, len);
    } else {
        len = fread(out, 1, most, reader->in);
    }
    return len == 0 && ferror(reader->in) ? -1 : (ssize_t)len;
}

static int close_text(void *ctx) {
    struct reader *reader = ctx;
    if (reader->is_utf16) {
        iconv_close(reader->converter);
    }
    if (reader->owns_in) {
        fclose(reader->in);
    }
    free(reader);
    return 0;
}

static FILE *open_reader(struct reader *reader) {
    return sim_must(
        fopencookie(reader, "r", (cookie_io_functions_t){.read = read_text, .close = close_text}));
}

FILE *sim_utf8_stream(FILE *in, const char *head, size_t head_len, bool *damaged) {
    struct reader *reader = sim_must_zeros(sizeof *reader);
    reader->in = in;
    reader->damaged = damaged;
    reader->next = head_len == 0 ? reader->buffer : memcpy(reader->buffer, head, head_len);
    reader->left = head_len;
    return open_reader(reader);
}

FILE *sim_utf8_open(const char *path) {
    FILE *in = fopen(path, "rbe");
    if (in == NULL) {
        return NULL;
    }
    struct reader *reader = sim_must_zeros(sizeof *reader);
    reader->in = in;
    reader->owns_in = true;
    reader->next = reader->buffer;
    return open_reader(reader);
}

char *sim_utf8_copy(text_view text, size_t *ret_len) {
    if (!sim_has_utf16_mark(text) && sim_without_mark(text).len == text.len) {
        return NULL;
    }
    bool damaged = false;
    size_t room = text.len + text.len / 2; /* two bytes of UTF-16 become at most three */
    char *copy = sim_must_alloc(room + 1);
    FILE *bytes = sim_must(fmemopen((void *)(uintptr_t)text.ptr, text.len, "r"));
    FILE *in = sim_utf8_stream(bytes, NULL, 0, &damaged);
    size_t len = fread(copy, 1, room, in);
    damaged |= ferror(in) != 0;
    fclose(in);
    fclose(bytes);
    if (damaged) {
        free(copy);
        return NULL;
    }
    copy[len] = '\0';
    *ret_len = len;
    return copy;
}

void sim_make_utf8(char **text, size_t *len) {
    char *copy = sim_utf8_copy((text_view){*text, *len}, len);
    if (copy != NULL) {
        free(*text);
        *text = copy;
    }
}
