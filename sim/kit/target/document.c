/* See document.h. A quoted scalar ends with a NUL, which only the writer sees. */
#include "sim/kit/target/document.h"

#include "sim/base/exit_codes.h"
#include "sim/base/text.h"
#include "sim/scenario/writer.h"
#include "sim/scenario/yaml_write.h"

#include <stdlib.h>

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define BLOCK_KEYS "services exporters sink" /* their mappings have a line for each key */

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

/* --- writing ---------------------------------------------------------------------------------- */

/* Any key may occur in an exporter's args. Escapes make it at most four times as long. */
static void put_key(const char *key, FILE *out) {
    struct sim_yaml_node plain = {.plain = true, .text = (char *)(uintptr_t)key};
    fputs(sim_yaml_key_prefix(4 * strlen(key)), out);
    if (*key != '\0' && key[strspn(key, LETTERS)] == '\0' && sim_yaml_ambiguous(&plain) == NULL) {
        fputs(key, out);
    } else {
        sim_yaml_write_text(key, out);
    }
    fputs(": ", out);
}

static void put_scalar(const json_t *scalar, int indent, FILE *out) {
    const char *text = json_string_value(scalar);
    if (strlen(text) < json_string_length(scalar)) {
        sim_yaml_write_text(text, out);
        return;
    }
    for (; *text != '\0'; text++) {
        fprintf(out, "%c%*s", *text, *text == '\n' ? indent : 0, "");
    }
}

static void put_flow(json_t *data, int indent, FILE *out) {
    const char *key, *before = " ";
    json_t *value;
    if (json_is_object(data)) {
        fputc('{', out);
        json_object_foreach(data, key, value) {
            fputs(before, out);
            put_key(key, out);
            put_flow(value, indent, out);
            before = ", ";
        }
        fputs(json_object_size(data) > 0 ? " }" : "}", out);
    } else if (json_is_array(data)) {
        fputc('[', out);
        for (size_t i = 0; i < json_array_size(data); i++) {
            fputs(i > 0 ? ", " : "", out);
            put_flow(json_array_get(data, i), indent, out);
        }
        fputc(']', out);
    } else {
        put_scalar(data, indent, out);
    }
}

static void put_block(json_t *mapping, int indent, FILE *out);

static void put_entries(json_t *list, bool as_blocks, FILE *out) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        fputs("\n  - ", out);
        (as_blocks ? put_block : put_flow)(json_array_get(list, i), 4, out);
    }
}

/* The first key continues the current line, and no line break follows the last one. */
static void put_block(json_t *mapping, int indent, FILE *out) {
    const char *key;
    json_t *value;
    bool is_first = true;
    json_object_foreach(mapping, key, value) {
        fprintf(out, "%s%*s%s:", is_first ? "" : "\n", is_first ? 0 : indent, "", key);
        is_first = false;
        if (indent == 0 && json_array_size(value) > 0) {
            put_entries(value, sim_is_listed(BLOCK_KEYS, key), out);
        } else if (json_object_size(value) > 0 && sim_is_listed(BLOCK_KEYS, key)) {
            fprintf(out, "\n%*s", indent + 2, "");
            put_block(value, indent + 2, out);
        } else {
            fputc(' ', out);
            put_flow(value, indent + 2, out);
        }
    }
}

char *kit_document_text(json_t *document) {
    struct text text = {0};
    FILE *out = sim_must(open_memstream(&text.ptr, &text.len));
    put_block(document, 0, out);
    fputc('\n', out);
    fclose(out);
    return text.ptr;
}
