/* Reads JSON where it lies. A tree for each document of a bulk would cost several times what the
 * whole simulated cluster spends on its record, so values are pieces of the text here. Escapes are
 * checked and stay as they are; UTF-8 is not checked. What is absent or malformed is TEXT_NONE, and
 * every function takes that. */
#ifndef WG_EXPORTERS_JSON_SCAN_H
#define WG_EXPORTERS_JSON_SCAN_H

#include "sim/base/text.h"

#define SCAN_MAX_DEPTH 2048u

static inline const char *scan_space(const char *at, const char *end) {
    while (at < end && *at <= ' ' && (*at == ' ' || *at == '\n' || *at == '\t' || *at == '\r')) {
        at++;
    }
    return at;
}
/* Where the string or the value that begins at `at` ends; NULL = it is none. */
const char *scan_string(const char *at, const char *end);
const char *scan_value(const char *at, const char *end);
/* The one value that the text is, without the space around it. */
text_view scan_whole(text_view json);

static inline bool scan_begins(text_view value, char first) {
    return value.len > 0 && value.ptr[0] == first;
}

/* Walks over an object or an array: `for (struct scan s = scan_members(x); scan_next(&s);)`. */
struct scan {
    text_view name; /* of a member, without its quotes */
    text_view value;
    bool complete; /* the walk has ended at the closing bracket */
    const char *at, *end;
    char closing;
};
struct scan scan_members(text_view object);
/* The members of the object that `object` has under that name, which is read only once. */
struct scan scan_members_within(text_view object, const char *name);
/* Any other value is an array of itself alone. */
struct scan scan_items(text_view array);
bool scan_next(struct scan *scan);

text_view scan_find(text_view object, text_view name);
static inline text_view scan_get(text_view object, const char *name) {
    return scan_find(object, text_of(name));
}
/* "a.b.c", however its dots are spread over nested objects and their names. */
text_view scan_path(text_view object, text_view path);
/* A string without its quotes; another value as it is. */
static inline text_view scan_text(text_view value) {
    return value.len >= 2 && value.ptr[0] == '"' ? (text_view){value.ptr + 1, value.len - 2}
                                                 : value;
}
/* A whole number, also between quotes. */
bool scan_int(text_view value, int64_t *ret_number);
static inline int64_t scan_int_or(text_view value, int64_t otherwise) {
    int64_t number = 0;
    return scan_int(value, &number) ? number : otherwise;
}

/* Appends the object `base` with the members of `changes`; objects in both are merged in turn. */
void scan_merge(struct text *out, text_view base, text_view changes);

#endif
