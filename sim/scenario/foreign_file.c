/* See foreign_file.h. */
#include "sim/scenario/foreign_file.h"

#include "sim/scenario/loader.h"
#include "sim/scenario/scenario_load.h"

#include <string.h>

#define OWN_API "waggle/"
#define NOT_YAML "not YAML: "

typedef struct sim_yaml_node yaml_node;

/* After an error, the tree has no root, but still has the nodes that were read before. */
static const yaml_node *first_node(const struct sim_yaml_tree *tree) {
    const yaml_node *node = tree->all;
    while (node != NULL && node->next != NULL) {
        node = node->next;
    }
    return node;
}

static bool is_own_key(const char *key, const yaml_node *value) {
    if (strcmp(key, "apiVersion") == 0) { /* as in Kubernetes */
        return value != NULL && value->text != NULL && strstr(value->text, OWN_API) == value->text;
    }
    if (strcmp(key, "services") == 0) { /* as in a Compose file */
        return value == NULL || value->kind != SIM_YAML_MAPPING;
    }
    bool found = false;
    for (size_t i = 0; i < sim_top_keys.count; i++) {
        found |= strcmp(sim_top_keys.fields[i].key, key) == 0;
    }
    return found;
}

/* NULL if the mapping has Waggle's `apiVersion`, or mostly keys of a scenario. */
static const yaml_node *first_foreign_key(const yaml_node *mapping) {
    const yaml_node *first = NULL;
    uint32_t own = 0, foreign = 0;
    for (uint32_t i = 0; i < mapping->item_count; i += 2) {
        const yaml_node *key = mapping->items[i];
        const yaml_node *value = i + 1 < mapping->item_count ? mapping->items[i + 1] : NULL;
        if (key->text == NULL || !is_own_key(key->text, value)) {
            first = foreign++ == 0 ? key : first;
        } else if (strcmp(key->text, "apiVersion") == 0) {
            return NULL;
        } else {
            own += strcmp(key->text, "name") != 0; /* all kinds of files have one */
        }
    }
    return own > foreign ? NULL : first;
}

static const char *nearest_key(const yaml_node *key) {
    const char *found = NULL;
    for (size_t i = 0; key->text != NULL && found == NULL && i < sim_top_keys.count; i++) {
        found = sim_nearest(key->text, &sim_top_keys.fields[i].key, 1);
    }
    return found;
}

static void reject_key(struct sim_diagnostics *file, const yaml_node *key) {
    const char *nearest = nearest_key(key);
    if (nearest != NULL && strcmp(key->text, "apiVersion") == 0) {
        sim_diagnostics_add(file, SIM_WG_VERSION, key->line, key->column, "apiVersion",
                            "unsupported format version; write `%s`", SIM_SCENARIO_API);
        return;
    }
    struct sim_diagnostic *error =
        sim_diagnostics_add(file, SIM_WG_UNKNOWN_KEY, key->line, key->column, "",
                            "this file is not a scenario: its key in this place is unknown");
    if (nearest != NULL && strcmp(nearest, key->text) != 0) {
        sim_diagnostic_help(error, "did you mean `%s`?", nearest);
    }
}

/* Of the parser's errors, only those about aliases, tags and repeated keys quote the file. */
static void keep_first_error(struct sim_diagnostics *file) {
    struct sim_diagnostic *error = file->entries;
    file->count = file->errors = 1;
    file->dropped = 0;
    if (strncmp(error->message, NOT_YAML, strlen(NOT_YAML)) != 0 &&
        strchr(error->message, '`') != NULL) {
        snprintf(error->message, sizeof error->message,
                 "this file is not a scenario, and has a YAML error in this place");
    }
    if (error->code == SIM_WG_TAG) {
        error->help[0] = '\0';
    }
}

bool sim_reject_foreign_file(struct sim_diagnostics *file, const struct sim_yaml_tree *tree) {
    const yaml_node *root = first_node(tree), *key = NULL;
    if (file->count > 0 && strstr(file->source, "apiVersion: " OWN_API) != NULL) {
        return false; /* the parser may have stopped before that line */
    }
    if (root != NULL && root->kind == SIM_YAML_MAPPING) {
        key = first_foreign_key(root);
        if (key == NULL && (root->item_count > 0 || file->count == 0)) {
            return false;
        }
    }
    file->is_foreign = true;
    if (file->count > 0 || root == NULL) {
        keep_first_error(file);
    } else if (key != NULL) {
        reject_key(file, key);
    } else {
        sim_diagnostics_add(file, SIM_WG_WRONG_KIND, root->line, root->column, "",
                            "expected a mapping with keys of a scenario");
    }
    return true;
}
