/* Detects the encoding of text, and converts UTF-16 with iconv. */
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
    bool begun, is_utf16;
    iconv_t converter;
    char *next; /* the `left` bytes of `buffer` that were not passed on yet */
    size_t left;
    char buffer[BUFFER_BYTES];
};

struct sim_text_encoding sim_detect_encoding(const void *start, size_t len) {
    const uint8_t *bytes = start;
    if (len >= 3 && memcmp(bytes, "\xEF\xBB\xBF", 3) == 0) {
        return (struct sim_text_encoding){.mark_len = 3};
    }
    if (len >= 2 && (memcmp(bytes, "\xFF\xFE", 2) == 0 || memcmp(bytes, "\xFE\xFF", 2) == 0)) {
        return (struct sim_text_encoding){true, bytes[0] == 0xFE, 2};
    }
    bool is_utf16 = len >= 2 && (bytes[0] == 0) != (bytes[1] == 0);
    return (struct sim_text_encoding){is_utf16, is_utf16 && bytes[0] == 0, 0};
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
    struct sim_text_encoding encoding = sim_detect_encoding(reader->next, reader->left);
    if (encoding.is_utf16) {
        reader->converter = iconv_open("UTF-8", encoding.is_big_endian ? "UTF-16BE" : "UTF-16LE");
        if ((intptr_t)reader->converter == -1) {
            return false;
        }
    }
    skip(reader, encoding.mark_len);
    reader->is_utf16 = encoding.is_utf16;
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
    free(reader);
    return 0;
}

FILE *sim_utf8_stream(FILE *in, const char *head, size_t head_len, bool *damaged) {
    struct reader *reader = sim_must_zeros(sizeof *reader);
    reader->in = in;
    reader->damaged = damaged;
    reader->next = head_len == 0 ? reader->buffer : memcpy(reader->buffer, head, head_len);
    reader->left = head_len;
    return sim_must(
        fopencookie(reader, "r", (cookie_io_functions_t){.read = read_text, .close = close_text}));
}
