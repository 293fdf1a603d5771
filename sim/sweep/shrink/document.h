/* A scenario as a tree of YAML in which nodes are struck out and numbers changed. It knows no keys,
 * so whatever a scenario can say can be shrunk, and the reader decides what is still valid. */
#ifndef SIM_SHRINK_DOCUMENT_H
#define SIM_SHRINK_DOCUMENT_H

#include "sim/scenario/yaml_tree.h"
#include "sim/sweep/shrink/quantity.h"
#include "sim/world/spec/scenario.h"

struct shrink_node {
    enum sim_yaml_kind kind;
    char *key;  /* as YAML; NULL in a sequence */
    char *text; /* of a scalar, as YAML */
    bool is_quantity;
    struct shrink_quantity quantity; /* then it counts, not the text */
    bool struck;
    /* Of a number that names an entry of this list. It is written with the entry's present place,
     * or that of the entry above if it is gone. */
    const struct shrink_node *counts_in;
    uint32_t number;
    struct shrink_node *children;
    uint32_t child_count;
};

/* The dump of the scenario, to be freed. */
char *shrink_dump(const struct sim_scenario *scenario);
/* The string as a YAML scalar, to be freed. */
char *shrink_quoted(const char *string);
/* With every default spelt out. False: it is too large to be read again. */
bool shrink_document_of(const struct sim_scenario *scenario, struct shrink_node *ret_root);
void shrink_document_done(struct shrink_node *root);
/* A line for each key and for each entry of a list; to be freed. */
char *shrink_document_text(const struct shrink_node *root);

/* These take NULL. A node is gone when it, or all below it, is struck out. */
bool shrink_is_there(const struct shrink_node *node);
/* Also one that is gone; NULL if there never was one. */
struct shrink_node *shrink_child(const struct shrink_node *node, const char *key);
/* The child that is there after `last`; the first for NULL. */
struct shrink_node *shrink_next(const struct shrink_node *node, const struct shrink_node *last);
uint32_t shrink_count(const struct shrink_node *node);
/* Of the quantity under that key; -1 if there is none. */
int64_t shrink_value(const struct shrink_node *node, const char *key);
/* Its `after.step` or `after.fault`; NULL if that is not there. */
struct shrink_node *shrink_cross_link(const struct shrink_node *entry);

#define SHRINK_EACH(child, node)                                                                   \
    for (struct shrink_node *child = shrink_next(node, NULL); child != NULL;                       \
         child = shrink_next(node, child))

/* `text`, a shrunk form of `scenario`, for a file in `folder`: with relative paths. */
char *shrink_text_for(const char *text, const struct sim_scenario *scenario, const char *folder);

#endif
