/* See file_edits.h. */
#include "sim/zeebe/deployment/file_edits.h"

#include <string.h>

/* A key may itself have dots. */
static bool edit_path(json_t *mapping, const char *path, json_t *value) {
    bool is_edited = false;
    const char *key;
    json_t *inner;
    json_object_foreach(mapping, key, inner) {
        size_t len = strlen(key);
        if (strcmp(path, key) == 0 && json_is_string(inner)) {
            is_edited |= json_object_set_new(mapping, key, json_copy(value)) == 0;
        } else if (strncmp(path, key, len) == 0 && path[len] == '.') {
            is_edited |= edit_path(inner, path + len + 1, value);
        }
    }
    return is_edited;
}

/* As NAME: VALUE, as an entry with `name` and `value`, or as the entry NAME=VALUE. */
static bool edit_variable(json_t *tree, const char *name, json_t *value) {
    const char *key, *own = json_string_value(json_object_get(tree, "name"));
    bool is_edited = edit_path(tree, own != NULL && strcmp(own, name) == 0 ? "value" : name, value);
    size_t index, len = strlen(name);
    json_t *inner;
    json_object_foreach(tree, key, inner) {
        is_edited |= edit_variable(inner, name, value);
    }
    json_array_foreach(tree, index, inner) {
        const char *entry = json_string_value(inner);
        if (entry != NULL && strncmp(entry, name, len) == 0 && entry[len] == '=') {
            json_t *changed = json_sprintf("%s=%s", name, json_string_value(value));
            is_edited |= json_array_set_new(tree, index, changed) == 0;
        } else {
            is_edited |= edit_variable(inner, name, value);
        }
    }
    return is_edited;
}

void sim_edit_documents(struct sim_deployment *deployment, json_t *documents, json_t *edits) {
    const char *name;
    json_t *value, *root;
    size_t index;
    json_object_foreach(edits, name, value) {
        bool is_variable = name[strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_")] == '\0';
        json_array_foreach(documents, index, root) {
            if ((is_variable ? edit_variable : edit_path)(root, name, value)) {
                json_object_set_new_nocheck(deployment->edited, name, json_true());
            }
        }
    }
}
