/* See document.h. A quoted scalar ends with a NUL, which only the writer sees. */
#include "sim/kit/target/document.h"

#include "sim/base/exit_codes.h"
#include "sim/base/text.h"
#include "sim/scenario/document_text.h"
#include "sim/scenario/yaml_tree.h"

#include <stdlib.h>

/* --- reading ---------------------------------------------------------------------------------- */

json_t *kit_quoted(const char *text) {
    return text == NULL ? NULL : json_stringn_nocheck(text, strlen(text) + 1);
}

static json_t *data_of(const struct sim_yaml_node *node) {
    if (node->kind == SIM_YAML_SCALAR) {
        return node->plain ? json_string_nocheck(node->text) : kit_quoted(node->text);
    }
    json_t *data = node->kind == SIM_YAML_SEQUENCE ? json_array() : json_object();
    for (uint32_t i = 0; i < node->item_count; i++) {
        if (json_is_array(data)) {
            json_array_append_new(data, data_of(node->items[i]));
        } else if (i % 2 == 1) {
            json_object_set_new(data, node->items[i - 1]->text, data_of(node->items[i]));
        }
    }
    return data;
}

json_t *kit_parse(const char *yaml) {
    struct sim_diagnostics diagnostics = {.file = sim_must_copy("(generated scenario)"),
                                          .source = sim_must_copy(yaml),
                                          .source_len = strlen(yaml)};
    struct sim_yaml_tree tree;
    if (!sim_yaml_parse(&diagnostics, &tree)) {
        sim_diagnostics_print(&diagnostics, stderr);
        exit(CLI_INTERNAL);
    }
    json_t *data = sim_must(data_of(tree.root));
    sim_yaml_free(&tree);
    sim_diagnostics_done(&diagnostics);
    return data;
}

json_t *kit_keys(const char *format, ...) {
    struct text yaml = {0};
    va_list arguments;
    va_start(arguments, format);
    text_add(&yaml, "{ ");
    text_vformat(&yaml, format, arguments);
    text_add(&yaml, " }");
    va_end(arguments);
    json_t *mapping = kit_parse(text_terminate(&yaml));
    text_free(&yaml);
    return mapping;
}

const json_t *kit_literal(const char *format, ...) {
    static json_t *known;
    struct text yaml = {0};
    va_list arguments;
    va_start(arguments, format);
    text_vformat(&yaml, format, arguments);
    va_end(arguments);
    known = known != NULL ? known : sim_must(json_object());
    json_t *data = json_object_get(known, text_terminate(&yaml));
    if (data == NULL) {
        data = kit_parse(yaml.ptr);
        json_object_set_new(known, yaml.ptr, data);
    }
    text_free(&yaml);
    return data;
}

const char *kit_text_in(const json_t *object, const char *name) {
    const char *text = json_string_value(json_object_get(object, name));
    return text != NULL ? text : "";
}

json_t *kit_entry(const json_t *mapping, const char *list, size_t index) {
    return json_array_get(json_object_get(mapping, list), index);
}

/* --- composing -------------------------------------------------------------------------------- */

json_t *kit_merge(json_t *into, json_t *from) {
    const char *key;
    json_t *value;
    json_object_foreach(from, key, value) {
        json_t *old = json_object_get(into, key);
        if (json_is_object(old) && json_is_object(value)) {
            kit_merge(old, json_incref(value));
        } else if (json_array_extend(old, value) != 0) {
            json_object_set(into, key, value);
        }
    }
    json_decref(from);
    return into;
}

json_t *kit_add_entry(json_t *mapping, const char *list, json_t *entry) {
    kit_merge(mapping, json_pack("{s[o]}", list, entry));
    return entry;
}

char *kit_document_text(json_t *document) {
    struct sim_layout layout = {.block_keys = "services exporters sink"};
    return sim_document_text(document, &layout);
}
