/* See json_value.h. The scratch text is a stack: it holds the name of each open member while its
 * value is read. */
#include "sim/zeebe/formats/json_value.h"

static json_t *read_value(struct wg_cursor *cursor, struct text *scratch, uint32_t depth);

static json_t *or_fail(json_t *value, struct wg_cursor *cursor, const char *error) {
    cursor->error = value == NULL ? error : NULL;
    return value;
}

static json_t *read_string(struct wg_cursor *cursor, struct text *scratch) {
    size_t start = scratch->len;
    if (!wg_cursor_unquote(cursor, scratch)) {
        return NULL;
    }
    json_t *string = json_stringn(scratch->ptr + start, scratch->len - start);
    return or_fail(string, cursor, "a string is not valid Unicode");
}

/* Integers are converted here; jansson converts and validates all other numbers. */
static json_t *read_number(struct wg_cursor *cursor, struct text *scratch) {
    const char *digits = cursor->at + (*cursor->at == '-');
    bool leading_zero = digits[0] == '0' && digits[1] >= '0' && digits[1] <= '9';
    int64_t integer;
    if (!leading_zero && wg_cursor_integer(cursor, &integer)) {
        return json_integer(integer);
    }
    size_t start = scratch->len;
    while (wg_cursor_look(cursor) > 0 && strchr("0123456789+-.eE", *cursor->at) != NULL) {
        text_put(scratch, (text_view){cursor->at++, 1});
    }
    json_t *number = json_loadb(scratch->ptr + start, scratch->len - start, JSON_DECODE_ANY, NULL);
    return or_fail(number, cursor, "a number is malformed or out of range");
}

/* A truncated line of NDJSON is only noticed at the next record or at the end of the file. The
 * error then names `line`, where the last token was. */
static bool fail_after(struct wg_cursor *cursor, uint64_t line, const char *error) {
    int next = wg_cursor_next(cursor);
    bool truncated = next == WG_CURSOR_END || (next == '{' && cursor->line > line);
    cursor->line = truncated ? line : cursor->line;
    cursor->error = truncated ? "an object is incomplete here" : error;
    return false;
}

static bool read_member(struct wg_cursor *cursor, struct text *scratch, uint32_t depth,
                        json_t *object) {
    uint64_t line = cursor->line;
    size_t start = scratch->len;
    if (wg_cursor_next(cursor) != '"') {
        return fail_after(cursor, line, "a name in quotes was expected");
    }
    if (!wg_cursor_unquote(cursor, scratch)) {
        return false;
    }
    size_t len = scratch->len - start;
    line = cursor->line;
    if (!wg_cursor_take(cursor, ':')) {
        return fail_after(cursor, line, "a colon was expected");
    }
    json_t *value = read_value(cursor, scratch, depth);
    const char *name = scratch->ptr + start;
    scratch->len = start;
    if (value != NULL && (json_object_setn_new(object, name, len, value) != 0 ||
                          memchr(name, '\0', len) != NULL)) {
        cursor->error = "a name is not valid Unicode, or contains \\u0000";
        return false;
    }
    return value != NULL;
}

static json_t *read_container(struct wg_cursor *cursor, struct text *scratch, uint32_t depth) {
    bool is_object = *cursor->at++ == '{', good = true;
    char close = is_object ? '}' : ']';
    json_t *container = sim_must(is_object ? json_object() : json_array());
    uint64_t line = cursor->line;
    for (bool more = wg_cursor_next(cursor) != close; more;) {
        good = is_object
                   ? read_member(cursor, scratch, depth, container)
                   : json_array_append_new(container, read_value(cursor, scratch, depth)) == 0;
        line = cursor->line;
        more = good && wg_cursor_take(cursor, ',');
    }
    if (good &&
        (wg_cursor_take(cursor, close) || fail_after(cursor, line, "a comma was expected"))) {
        return container;
    }
    json_decref(container);
    return NULL;
}

static json_t *read_value(struct wg_cursor *cursor, struct text *scratch, uint32_t depth) {
    int c = wg_cursor_next(cursor);
    if (depth >= JSON_PARSER_MAX_DEPTH) {
        return or_fail(NULL, cursor, "values are nested too deeply");
    }
    if (c == '{' || c == '[') {
        return read_container(cursor, scratch, depth + 1);
    }
    if (c == '"' || c == '-' || (c >= '0' && c <= '9')) {
        size_t start = scratch->len;
        wg_cursor_look(cursor);
        json_t *value = c == '"' ? read_string(cursor, scratch) : read_number(cursor, scratch);
        scratch->len = start;
        return value;
    }
    if (!wg_cursor_skip_value(cursor)) { /* only true, false and null are left */
        return NULL;
    }
    return c == 'n' ? json_null() : json_boolean(c == 't');
}

json_t *cli_json_value(struct wg_cursor *cursor, struct text *scratch) {
    scratch->len = 0;
    text_room(scratch, 0); /* so that its pointer is never NULL */
    return read_value(cursor, scratch, 0);
}
