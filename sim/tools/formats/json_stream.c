/* See json_stream.h. Brackets and quotes alone tell where a value ends; what lies between is left
 * to the JSON library, value by value.
 *
 * Invariant: [at, end) of the buffer is text that was read and not given yet; one value has to fit
 * into the buffer, which grows for it up to VALUE_MAX. */
#include "sim/tools/formats/json_stream.h"

#include "sim/base/exit_codes.h"
#include "sim/os/utf16.h"
#include "sim/tools/formats/bytes_io.h"
#include "sim/tools/formats/json_value.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define FIRST_BYTES ((size_t)1 << 18)
#define VALUE_MAX ((size_t)1 << 30)

struct cli_json_stream {
    const char *path;
    const char *const *lists;
    FILE *in;
    char *text;
    size_t at, end, capacity;
    uint64_t line, value_line;
    struct cli_utf16 utf16;
    bool begun, in_list, in_object; /* the list that surrounds the values, the object around it */
};

/* --- reading ---------------------------------------------------------------------------------- */

static bool make_room(struct cli_json_stream *s) {
    if (s->at > 0) {
        memmove(s->text, s->text + s->at, s->end - s->at);
        s->end -= s->at;
        s->at = 0;
    }
    if (s->capacity - s->end >= FIRST_BYTES / 2) {
        return true;
    }
    size_t capacity = 2 * s->capacity;
    char *grown = capacity > VALUE_MAX ? NULL : realloc(s->text, capacity);
    if (grown == NULL) {
        cli_usage_error("%s:%llu: a value is too large", s->path, (unsigned long long)s->line);
        return false;
    }
    s->text = grown;
    s->capacity = capacity;
    return true;
}

/* More text behind `end`; false at the end of the file and after a complaint. */
static bool read_more(struct cli_json_stream *s) {
    if (!make_room(s)) {
        return false;
    }
    char *room = s->text + s->end;
    size_t most = s->capacity - s->end;
    size_t got = s->utf16.on ? cli_utf16_read(&s->utf16, s->in, room, most)
                             : fread(room, 1, most, s->in);
    s->end += got;
    return got > 0;
}

/* What the first bytes say about the encoding. */
static void begin(struct cli_json_stream *s) {
    s->begun = true;
    (void)read_more(s);
    size_t mark = cli_utf16_detect(&s->utf16, s->text, s->end);
    if (s->utf16.on) {
        cli_utf16_push_back(&s->utf16, s->text + mark, s->end - mark);
        s->end = 0;
    } else {
        s->at = mark;
    }
}

/* The next character that is no space, -1 at the end. It is not taken. */
static int peek(struct cli_json_stream *s) {
    for (;;) {
        for (; s->at < s->end; s->at++) {
            char c = s->text[s->at];
            if (c != ' ' && c != '\t' && c != '\r' && c != '\n') {
                return (unsigned char)c;
            }
            s->line += c == '\n';
        }
        if (!read_more(s)) {
            return -1;
        }
    }
}

/* --- values ----------------------------------------------------------------------------------- */

struct scan {
    size_t at; /* from the value's start on */
    uint32_t depth;
    bool quoted, escaped;
    bool cut; /* a line ended too early: scan->at is behind what stands there */
};

/* Whether a value may begin where it does: behind a comma, a colon or an opening bracket. */
static bool may_begin(struct scan *scan, const char *text) {
    size_t at = scan->at - 1;
    while (at > 0 && strchr(" \t\r\n", text[at - 1]) != NULL && text[at - 1] != '\0') {
        at--;
    }
    if (at == 0 || strchr(",:[", text[at - 1]) != NULL) {
        return true;
    }
    scan->at = at;
    return false;
}

/* Whether the value ends within the text that there is; scan->at is behind it then. */
static bool find_end(struct scan *scan, const char *text, size_t len) {
    while (scan->at < len) {
        char c = text[scan->at++];
        if (scan->quoted) {
            scan->quoted = scan->escaped || c != '"';
            scan->escaped = !scan->escaped && c == '\\';
            if (c == '\n') {
                scan->at--;
                scan->cut = true;
                return true;
            }
        } else if (c == '"') {
            scan->quoted = true;
        } else if (c == '{' || c == '[') {
            if (scan->depth > 0 && !may_begin(scan, text)) {
                scan->cut = true;
                return true;
            }
            scan->depth++;
        } else if (c == '}' || c == ']') {
            scan->depth -= scan->depth > 0;
            if (scan->depth == 0) {
                return true;
            }
        }
    }
    return false;
}

static uint64_t count_lines(const char *text, size_t len) {
    uint64_t lines = 0;
    const char *end = text + len;
    while ((text = memchr(text, '\n', (size_t)(end - text))) != NULL) {
        lines++;
        text++;
    }
    return lines;
}

static enum cli_json_result complain(const struct cli_json_stream *s, uint64_t line,
                                     const char *what) {
    cli_usage_error("%s:%llu: %s", s->path, (unsigned long long)line, what);
    return CLI_JSON_BAD;
}

static enum cli_json_result take_value(struct cli_json_stream *s, json_t **ret_value) {
    struct scan scan = {0};
    while (!find_end(&scan, s->text + s->at, s->end - s->at) && read_more(s)) {
    }
    json_error_t error;
    const char *start = s->text + s->at;
    uint64_t lines = count_lines(start, scan.at);
    s->value_line = s->line;
    if (scan.cut) {
        return complain(s, s->line + lines, "an object breaks off here");
    }
    *ret_value = cli_json_value(start, scan.at, &error);
    if (*ret_value == NULL) {
        uint64_t line = error.line > 0 ? (uint64_t)error.line - 1 : 0;
        return complain(s, s->line + line, error.text);
    }
    s->line += lines;
    s->at += scan.at;
    return CLI_JSON_VALUE;
}

/* --- what is around them ---------------------------------------------------------------------- */

/* Steps *at over space and `wanted`, if that is what stands there. */
static bool eat(const struct cli_json_stream *s, size_t *at, const char *wanted) {
    size_t len = strlen(wanted);
    while (*at < s->end && s->text[*at] != '\0' && strchr(" \t\r\n", s->text[*at]) != NULL) {
        ++*at;
    }
    if (s->end - *at < len || memcmp(s->text + *at, wanted, len) != 0) {
        return false;
    }
    *at += len;
    return true;
}

/* `{"NAME": [` with one of the names: steps behind it. Else nothing is taken. */
static bool enter_object(struct cli_json_stream *s) {
    enum { HEAD_BYTES = 256 };
    while (s->end - s->at < HEAD_BYTES && read_more(s)) {
    }
    for (const char *const *name = s->lists; name != NULL && *name != NULL; name++) {
        size_t at = s->at;
        if (eat(s, &at, "{") && eat(s, &at, "\"") && eat(s, &at, *name) && eat(s, &at, "\"") &&
            eat(s, &at, ":") && eat(s, &at, "[")) {
            for (; s->at < at; s->at++) {
                s->line += s->text[s->at] == '\n';
            }
            return true;
        }
    }
    return false;
}

/* Behind the list: other members of the object around it are passed over. */
static bool leave_object(struct cli_json_stream *s) {
    struct scan scan = {.depth = 1};
    s->in_object = false;
    while (!find_end(&scan, s->text + s->at, s->end - s->at)) {
        if (!read_more(s)) {
            return complain(s, s->line, "the text ends inside an object") == CLI_JSON_VALUE;
        }
    }
    s->at += scan.at;
    return true;
}

static enum cli_json_result complain_of_beginning(const struct cli_json_stream *s) {
    const char *text = s->text + s->at;
    size_t left = s->end - s->at;
    const char *packing = cli_packing_of(text, left);
    int shown = 0;
    while (shown < 24 && (size_t)shown < left && text[shown] >= ' ' && text[shown] <= '~') {
        shown++;
    }
    char what[80];
    if (shown > 0) {
        snprintf(what, sizeof what, "an object must begin here, not \"%.*s\"", shown, text);
    } else {
        snprintf(what, sizeof what, "an object must begin here, not the byte 0x%02x",
                 (unsigned char)text[0]);
    }
    return complain(s, s->line, packing != NULL ? packing : what);
}

enum cli_json_result cli_json_next(struct cli_json_stream *s, json_t **ret_value) {
    if (!s->begun) {
        begin(s);
    }
    int c = peek(s);
    if (!s->in_list && (c == '[' || (c == '{' && enter_object(s)))) {
        s->in_object = c == '{';
        s->in_list = true;
        s->at += c == '[';
        c = peek(s);
    } else if (s->in_list && c == ',') {
        s->at++;
        c = peek(s);
    }
    if (s->in_list && c == ']') {
        s->at++;
        s->in_list = false;
        return !s->in_object || leave_object(s) ? cli_json_next(s, ret_value) : CLI_JSON_BAD;
    }
    if (c == -1) {
        return ferror(s->in)  ? complain(s, s->line, strerror(errno))
               : s->in_list   ? complain(s, s->line, "the text ends inside a list")
                              : CLI_JSON_END;
    }
    return c == '{' ? take_value(s, ret_value) : complain_of_beginning(s);
}

uint64_t cli_json_line(const struct cli_json_stream *stream) { return stream->value_line; }

struct cli_json_stream *cli_json_open(const char *path, const char *const *lists) {
    bool standard = strcmp(path, "-") == 0;
    FILE *in = standard ? stdin : fopen(path, "rb");
    struct cli_json_stream *s = in == NULL ? NULL : calloc(1, sizeof *s);
    char *text = s == NULL ? NULL : malloc(FIRST_BYTES);
    if (text == NULL) {
        cli_usage_error("%s: %s", path, strerror(errno));
        free(s);
        return NULL;
    }
    *s = (struct cli_json_stream){.path = path, .lists = lists, .in = in, .text = text,
                                  .capacity = FIRST_BYTES, .line = 1, .value_line = 1};
    return s;
}

void cli_json_close(struct cli_json_stream *s) {
    if (s != NULL) {
        if (s->in != stdin) {
            fclose(s->in);
        }
        free(s->utf16.kept);
        free(s->text);
        free(s);
    }
}
