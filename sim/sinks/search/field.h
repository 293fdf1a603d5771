/* The tree that a mapping is, for those who build it and check documents against it. */
#ifndef SIM_SERVICES_SEARCH_FIELD_H
#define SIM_SERVICES_SEARCH_FIELD_H

#include "sim/sinks/search/mapping.h"

#define DEEPEST 20u /* objects within each other */

enum search_dynamic { SEARCH_LEARNS, SEARCH_IGNORES, SEARCH_STRICT };

struct search_field {
    /* The children of a field that is no object are its multi-fields. */
    struct search_field *parent, *children, *sibling;
    /* Documents of one index are much alike: what came first in this object, and what came behind
     * this member, in the last one. */
    struct search_field *likely_first, *likely_next;
    struct search_indexing indexing;
    bool ignores_malformed;
    uint32_t number;        /* in the order in which fields were added, from 1 */
    struct text parameters; /* an object with what was declared, but for its type and children */
    enum search_dynamic dynamic;
    enum search_mark mark;
    const char *type_name;
    size_t key_len;
    char key[]; /* the name between quotes, and a colon */
};

struct search_mapping {
    struct search_field *root;
    uint32_t field_count;
    int64_t field_limit;
    bool needs_routing;
};

static inline text_view search_field_name(const struct search_field *field) {
    return (text_view){field->key + 1, field->key_len - 3};
}
enum search_mark search_mark_of(text_view name);
struct search_field *search_field_find(const struct search_field *object, text_view name);
/* Adds or updates the field of that name; `usual_type` counts if the declaration has none. NULL =
 * refused. */
struct search_field *search_field_declare(struct search_mapping *mapping,
                                          struct search_field *object, text_view name,
                                          text_view declaration, const char *usual_type,
                                          struct search_refusal *refusal);
/* Removes all fields but the first `count` that were added. */
void search_mapping_undo(struct search_mapping *mapping, uint32_t count);

/* --- dynamic_fields.c --- */
/* Adds the field for a new member. *ret_field is NULL if its value has no type. false = refused. */
bool search_field_learn(struct search_mapping *mapping, struct search_field *object, text_view name,
                        text_view value, struct search_field **ret_field,
                        struct search_refusal *refusal);
bool search_check_dynamic_templates(text_view templates, struct search_refusal *refusal);

#endif
