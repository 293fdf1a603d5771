/* See document_text.h. */
#include "sim/scenario/document_text.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/scenario/writer.h"
#include "sim/scenario/yaml_write.h"

#include <string.h>

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* Any key may occur in an exporter's args. Escapes make it at most four times as long. */
static void put_key(const char *key, const struct sim_layout *layout, FILE *out) {
    struct sim_yaml_node plain = {.plain = true, .text = (char *)(uintptr_t)key};
    bool is_word = *key != '\0' && key[strspn(key, LETTERS)] == '\0';
    fputs(sim_yaml_key_prefix((layout->has_yaml_keys ? 1 : 4) * strlen(key)), out);
    if (layout->has_yaml_keys || (is_word && sim_yaml_ambiguous(&plain) == NULL)) {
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

static void put_flow(json_t *data, int indent, const struct sim_layout *layout, FILE *out) {
    const char *key, *before = " ";
    json_t *value;
    if (json_is_object(data)) {
        fputc('{', out);
        json_object_foreach(data, key, value) {
            fputs(before, out);
            put_key(key, layout, out);
            put_flow(value, indent, layout, out);
            before = ", ";
        }
        fputs(json_object_size(data) > 0 ? " }" : "}", out);
    } else if (json_is_array(data)) {
        fputc('[', out);
        for (size_t i = 0; i < json_array_size(data); i++) {
            fputs(i > 0 ? ", " : "", out);
            put_flow(json_array_get(data, i), indent, layout, out);
        }
        fputc(']', out);
    } else {
        put_scalar(data, indent, out);
    }
}

static void put_block(json_t *mapping, int indent, const struct sim_layout *layout, FILE *out);

static void put_entries(json_t *list, bool as_blocks, const struct sim_layout *layout, FILE *out) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        fputs("\n  - ", out);
        (as_blocks ? put_block : put_flow)(json_array_get(list, i), 4, layout, out);
    }
}

/* The first key continues the current line, and no line break follows the last one. */
static void put_block(json_t *mapping, int indent, const struct sim_layout *layout, FILE *out) {
    const char *key;
    json_t *value;
    bool is_first = true;
    json_object_foreach(mapping, key, value) {
        fprintf(out, "%s%*s%s:", is_first ? "" : "\n", is_first ? 0 : indent, "", key);
        is_first = false;
        if (indent == 0 && json_array_size(value) > layout->inline_entries) {
            put_entries(value, sim_is_listed(layout->block_keys, key), layout, out);
        } else if (json_object_size(value) > 0 && sim_is_listed(layout->block_keys, key)) {
            fprintf(out, "\n%*s", indent + 2, "");
            put_block(value, indent + 2, layout, out);
        } else {
            fputc(' ', out);
            put_flow(value, indent + 2, layout, out);
        }
    }
}

char *sim_document_text(json_t *document, const struct sim_layout *layout) {
    struct text text = {0};
    FILE *out = sim_must(open_memstream(&text.ptr, &text.len));
    put_block(document, 0, layout, out);
    fputc('\n', out);
    fclose(out);
    return text.ptr;
}
