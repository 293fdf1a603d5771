/* The search checkers' own reader of JSON. It finds where values end and does not validate them.
 * Values are pieces of the text, with their escapes. What is absent or cut off is TEXT_NONE, and
 * every function accepts that. */
#ifndef SIM_SEARCH_CHECKS_JSON_WALK_H
#define SIM_SEARCH_CHECKS_JSON_WALK_H

#include "sim/base/text.h"

/* Visits an object or an array: `for (struct walk w = walk_members(x); walk_next(&w);)`. */
struct walk {
    text_view name; /* of a member, without its quotes */
    text_view value;
    text_view rest;
    bool has_names;
};
struct walk walk_members(text_view object);
/* Members with commas between them, and no braces around them. */
static inline struct walk walk_bare_members(text_view members) {
    return (struct walk){.rest = members, .has_names = true};
}
/* A value that is no array is visited as the only item. */
struct walk walk_items(text_view array);
bool walk_next(struct walk *walk);

static inline bool walk_begins(text_view value, char first) {
    return value.len > 0 && value.ptr[0] == first;
}
text_view walk_find(text_view object, text_view name);
static inline text_view walk_get(text_view object, const char *name) {
    return walk_find(object, text_of(name));
}
/* Finds several members of one object, and reads each of its first members only once. */
enum { WALK_REMEMBERED = 32, WALK_KINDS = 32 };
struct walk_finder {
    text_view object;
    struct walk unread;
    uint32_t count;
    uint32_t alike[WALK_KINDS]; /* by a hash of the name: a bit for each member */
    text_view names[WALK_REMEMBERED], values[WALK_REMEMBERED];
};
void walk_finder_init(struct walk_finder *finder, text_view object);
text_view walk_finder_find(struct walk_finder *finder, text_view name);
static inline text_view walk_finder_get(struct walk_finder *finder, const char *name) {
    return walk_finder_find(finder, text_of(name));
}
/* "a.b.c"; the name of one member may cover several steps. */
text_view walk_path(text_view object, text_view path);
/* A string without its quotes; another value as it is. */
text_view walk_text(text_view value);
/* A whole number of 64 bits, also between quotes. */
int64_t walk_int_or(text_view value, int64_t otherwise);

#endif
