/* See foreign_file.h. */
#include "sim/scenario/foreign_file.h"

#include "sim/scenario/loader.h"
#include "sim/scenario/scenario_load.h"

#include <string.h>

#define OWN_API "waggle/"
#define NOT_YAML "not YAML: "
#define NOT_SHOWN "; the line is not shown, because the file does not look like a scenario"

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
    if (strcmp(key, "services") == 0) { /* as in a Compose file */
        return value == NULL || value->kind != SIM_YAML_MAPPING;
    }
    bool found = false;
    for (size_t i = 0; i < sim_top_keys.count; i++) {
        found |= strcmp(sim_top_keys.fields[i].key, key) == 0;
    }
    return found && strcmp(key, "apiVersion") != 0; /* as in Kubernetes */
}

static bool is_own_version(const yaml_node *key, const char *value) {
    return strcmp(value, SIM_SCENARIO_API) == 0 ||
           (key->text != NULL && strcmp(key->text, "apiVersion") == 0 &&
            strstr(value, OWN_API) == value);
}

/* Whether it has Waggle's format version, even under a misspelt key, or mostly keys of a scenario.
 * All kinds of files have a `name`, so that counts only beside another such key. */
static bool resembles_scenario(const yaml_node *mapping, const yaml_node **ret_foreign_key) {
    uint32_t own = 0, foreign = 0;
    bool has_more_than_name = false;
    for (uint32_t i = 0; i < mapping->item_count; i += 2) {
        const yaml_node *key = mapping->items[i];
        const yaml_node *value = i + 1 < mapping->item_count ? mapping->items[i + 1] : NULL;
        if (value != NULL && value->text != NULL && is_own_version(key, value->text)) {
            return true;
        }
        if (key->text != NULL && is_own_key(key->text, value)) {
            own++;
            has_more_than_name |= strcmp(key->text, "name") != 0;
        } else if (foreign++ == 0) {
            *ret_foreign_key = key;
        }
    }
    return has_more_than_name && own > foreign;
}

static const char *nearest_key(const yaml_node *key) {
    const char *found = NULL;
    for (size_t i = 0; key->text != NULL && found == NULL && i < sim_top_keys.count; i++) {
        found = sim_nearest(key->text, &sim_top_keys.fields[i].key, 1);
    }
    return found;
}

static void reject_key(struct sim_diagnostics *file, const yaml_node *root, const yaml_node *key,
                       bool is_base) {
    const char *nearest = nearest_key(key);
    if (nearest != NULL && strcmp(key->text, "apiVersion") == 0) {
        sim_diagnostics_add(file, SIM_WG_VERSION, key->line, key->column, "apiVersion",
                            "unsupported format version; write `%s`", SIM_SCENARIO_API);
        return;
    }
    struct sim_diagnostic *error = sim_diagnostics_add(file, SIM_WG_UNKNOWN_KEY, key->line,
                                                       key->column, "", "unknown key" NOT_SHOWN);
    if (nearest != NULL && strcmp(nearest, key->text) != 0) {
        sim_diagnostic_help(error, "did you mean `%s`?", nearest);
    }
    if (!is_base && sim_find_key(root, "apiVersion") == NULL) {
        error = sim_diagnostics_add(file, SIM_WG_MISSING, root->line, root->column, "",
                                    "the key `apiVersion` is missing");
        sim_diagnostic_help(error, "write `apiVersion: %s`", SIM_SCENARIO_API);
    }
}

/* Of the parser's errors, only those about aliases, tags and repeated keys quote the file. */
static void keep_first_error(struct sim_diagnostics *file) {
    struct sim_diagnostic *error = file->entries;
    file->count = file->errors = 1;
    file->dropped = 0;
    if (strncmp(error->message, NOT_YAML, strlen(NOT_YAML)) != 0 &&
        strchr(error->message, '`') != NULL) {
        snprintf(error->message, sizeof error->message, "unsupported YAML" NOT_SHOWN);
    }
    if (error->code == SIM_WG_TAG) {
        error->help[0] = '\0';
    }
}

bool sim_reject_foreign_file(struct sim_diagnostics *file, const struct sim_yaml_tree *tree,
                             bool is_base) {
    const yaml_node *root = first_node(tree), *key = NULL;
    if (file->count > 0 && strstr(file->source, SIM_SCENARIO_API) != NULL) {
        return false; /* the parser may have stopped before that line */
    }
    if (root != NULL && root->kind == SIM_YAML_MAPPING &&
        (resembles_scenario(root, &key) || (key == NULL && file->count == 0))) {
        return false;
    }
    file->is_foreign = true;
    if (file->count > 0 || root == NULL) {
        keep_first_error(file);
    } else if (key != NULL) {
        reject_key(file, root, key, is_base);
    } else {
        sim_diagnostics_add(file, SIM_WG_WRONG_KIND, root->line, root->column, "",
                            "expected a mapping with keys of a scenario");
    }
    return true;
}
