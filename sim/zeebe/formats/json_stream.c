/* See json_stream.h. This file reads what surrounds the values; json_value.c reads the values. */
#include "sim/zeebe/formats/json_stream.h"

#include "sim/base/exit_codes.h"
#include "sim/base/memory.h"
#include "sim/base/utf16.h"
#include "sim/zeebe/formats/bytes_io.h"
#include "sim/zeebe/formats/json_value.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define VALUE_MAX ((size_t)1 << 30)

struct cli_json_stream {
    const char *path;
    const char *const *lists;
    FILE *file, *in; /* `in` reads `file` as UTF-8 */
    struct wg_cursor cursor;
    struct text scratch;
    uint64_t value_line;
    size_t budget; /* bytes that may still be read for this value; SIZE_MAX between values */
    const char *problem; /* of the encoding */
    bool too_large;
    bool in_list, in_object; /* the list that surrounds the values, the object around it */
};

/* Ends the text early if a value exceeds its budget, because a value is held in memory whole. */
static size_t read_text(void *ctx, char *out, size_t most) {
    struct cli_json_stream *s = ctx;
    s->too_large = s->budget == 0;
    size_t len = fread(out, 1, most < s->budget ? most : s->budget, s->in);
    s->budget -= len;
    return len;
}

static enum cli_json_result complain(const struct cli_json_stream *s, const char *what) {
    cli_usage_error("%s:%llu: %s", s->path, (unsigned long long)s->cursor.line,
                    ferror(s->in) ? strerror(errno) : what);
    return CLI_JSON_BAD;
}

/* Consumes `{"NAME": [` if NAME is one of the lists; otherwise nothing. */
static bool enter_object(struct cli_json_stream *s) {
    struct wg_cursor_word word;
    wg_cursor_look(&s->cursor);
    struct wg_cursor ahead = s->cursor;
    ahead.source.read = NULL; /* it must not move the window that the two share */
    if (!wg_cursor_take(&ahead, '{') || !wg_cursor_word(&ahead, &word) ||
        !wg_cursor_take(&ahead, ':') || !wg_cursor_take(&ahead, '[')) {
        return false;
    }
    for (const char *const *name = s->lists; name != NULL && *name != NULL; name++) {
        if (text_is((text_view){word.text, word.len}, *name)) {
            s->cursor.at = ahead.at;
            s->cursor.line = ahead.line;
            return true;
        }
    }
    return false;
}

/* Skips the members that follow the list. They are not used, so only brackets must match. */
static bool leave_object(struct wg_cursor *cursor) {
    bool quoted = false, escaped = false;
    for (uint64_t depth = 1; depth > 0; cursor->at++) {
        int c = wg_cursor_look(cursor);
        if (c == WG_CURSOR_END) {
            return false;
        }
        cursor->line += c == '\n';
        depth += !quoted && (c == '{' || c == '[');
        depth -= !quoted && (c == '}' || c == ']');
        quoted = quoted != (c == '"' && !escaped);
        escaped = quoted && !escaped && c == '\\';
    }
    return true;
}

static enum cli_json_result complain_of_beginning(struct cli_json_stream *s) {
    wg_cursor_look(&s->cursor);
    const char *text = s->cursor.at;
    size_t left = (size_t)(s->cursor.end - text);
    const char *packing = cli_packing_of(text, left);
    int shown = 0;
    while (shown < 24 && (size_t)shown < left && text[shown] >= ' ' && text[shown] <= '~') {
        shown++;
    }
    char what[80];
    if (shown > 0) {
        snprintf(what, sizeof what, "expected an object, found \"%.*s\"", shown, text);
    } else {
        snprintf(what, sizeof what, "expected an object, found the byte 0x%02x",
                 (unsigned char)text[0]);
    }
    return complain(s, packing != NULL ? packing : what);
}

/* Consumes brackets and commas up to the next value. False: the text ends inside an object. */
static bool skip_to_value(struct cli_json_stream *s) {
    for (;;) {
        if (s->in_list) {
            wg_cursor_take(&s->cursor, ',');
        } else {
            s->in_object = wg_cursor_next(&s->cursor) == '{' && enter_object(s);
            s->in_list = s->in_object || wg_cursor_take(&s->cursor, '[');
        }
        if (!s->in_list || !wg_cursor_take(&s->cursor, ']')) {
            return true;
        }
        s->in_list = false;
        if (s->in_object && !leave_object(&s->cursor)) {
            return false;
        }
    }
}

enum cli_json_result cli_json_next(struct cli_json_stream *s, json_t **ret_value) {
    if (s->problem != NULL) {
        return complain(s, s->problem);
    }
    if (!skip_to_value(s)) {
        return complain(s, "the input ends inside an object");
    }
    int c = wg_cursor_next(&s->cursor);
    if (c == WG_CURSOR_END) {
        return s->in_list || ferror(s->in) ? complain(s, "the input ends inside a list")
                                           : CLI_JSON_END;
    }
    if (c != '{') {
        return complain_of_beginning(s);
    }
    s->value_line = s->cursor.line;
    s->budget = VALUE_MAX;
    *ret_value = cli_json_value(&s->cursor, &s->scratch);
    s->budget = SIZE_MAX;
    if (s->too_large) {
        json_decref(*ret_value);
        *ret_value = NULL;
        return complain(s, WG_CURSOR_TOO_LARGE);
    }
    return *ret_value != NULL ? CLI_JSON_VALUE : complain(s, s->cursor.error);
}

uint64_t cli_json_line(const struct cli_json_stream *stream) { return stream->value_line; }

struct cli_json_stream *cli_json_open(const char *path, const char *const *lists) {
    bool standard = strcmp(path, "-") == 0;
    FILE *in = standard ? stdin : fopen(path, "rb");
    if (in == NULL) {
        cli_usage_error("%s: %s", path, strerror(errno));
        return NULL;
    }
    struct cli_json_stream *s = sim_must_alloc(sizeof *s);
    *s = (struct cli_json_stream){
        .path = path, .lists = lists, .file = in, .value_line = 1, .budget = SIZE_MAX};
    char head[4];
    size_t head_len = fread(head, 1, sizeof head, in);
    s->problem = sim_encoding_problem((text_view){head, head_len});
    s->in = sim_utf8_stream(in, head, head_len, NULL);
    s->cursor = wg_cursor_of_source((struct wg_byte_source){read_text, s});
    s->cursor.long_strings = true;
    return s;
}

void cli_json_close(struct cli_json_stream *s) {
    if (s != NULL) {
        fclose(s->in);
        if (s->file != stdin) {
            fclose(s->file);
        }
        free(s->cursor.window);
        text_free(&s->scratch);
        free(s);
    }
}
