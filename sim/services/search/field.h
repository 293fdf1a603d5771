/* The tree that a mapping is, for those who build it and check documents against it. */
#ifndef SIM_SERVICES_SEARCH_FIELD_H
#define SIM_SERVICES_SEARCH_FIELD_H

#include "sim/services/search/mapping.h"

enum search_dynamic { SEARCH_LEARNS, SEARCH_IGNORES, SEARCH_STRICT };

struct search_field {
    struct search_field *children, *sibling;
    /* Documents of one index are much alike: what came first in this object, and what came behind
     * this member, in the last one. */
    struct search_field *likely_first, *likely_next;
    enum search_type type;
    enum search_dynamic dynamic;
    enum search_mark mark;
    const char *type_name;
    size_t key_len;
    char key[]; /* the name between quotes, and a colon */
};

struct search_mapping {
    struct search_field *root;
    uint32_t field_count;
};

static inline text_view search_field_name(const struct search_field *field) {
    return (text_view){field->key + 1, field->key_len - 3};
}
enum search_mark search_mark_of(text_view name);
struct search_field *search_field_find(const struct search_field *object, text_view name);
/* The field of that name and type, made if need be; NULL = refused. */
struct search_field *search_field_add(struct search_mapping *mapping, struct search_field *object,
                                      text_view name, text_view type,
                                      struct search_refusal *refusal);

#endif
