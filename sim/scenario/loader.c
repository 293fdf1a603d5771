/* Tables of fields over YAML nodes: places, unknown keys, missing keys, lists. */
#include "sim/scenario/loader.h"

#include "reports/phrase.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/base/memory.h"
#include "sim/scenario/origin.h"
#include "sim/scenario/scenario_load.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define FIELDS_MAX 64

struct sim_diagnostic *sim_load_error(struct sim_loader *loader, const struct sim_yaml_node *node,
                                      uint32_t code, const char *format, ...) {
    char message[sizeof loader->diagnostics->entries->message];
    va_list args;
    va_start(args, format);
    vsnprintf(message, sizeof message, format, args);
    va_end(args);
    return sim_diagnostics_add(loader->diagnostics, code, node->line, node->column, loader->path,
                               "%s", message);
}

size_t sim_path_push_key(struct sim_loader *loader, const char *key) {
    size_t length = strlen(loader->path);
    snprintf(loader->path + length, sizeof loader->path - length, "%s%s", length == 0 ? "" : ".",
             key);
    return length;
}

size_t sim_path_push_index(struct sim_loader *loader, uint32_t index) {
    size_t length = strlen(loader->path);
    snprintf(loader->path + length, sizeof loader->path - length, "[%u]", index);
    return length;
}

void sim_path_pop(struct sim_loader *loader, size_t length) {
    loader->path[length] = '\0';
}

static size_t count_containing(const char *part, const char *const *candidates, size_t count) {
    size_t found = 0;
    for (size_t i = 0; i < count; i++) {
        found += strcasestr(candidates[i], part) != NULL;
    }
    return found;
}

/* Lists the candidates that contain `part`. */
static void help_with_list(struct sim_diagnostic *entry, const char *part,
                           const char *const *candidates, size_t count) {
    char list[sizeof entry->help] = "one of";
    size_t used = strlen(list);
    for (size_t i = 0; i < count; i++) {
        if (strcasestr(candidates[i], part) == NULL) {
            continue;
        }
        int n = snprintf(list + used, sizeof list - used, " %s", candidates[i]);
        if (n < 0 || used + (size_t)n >= sizeof list) {
            return;
        }
        used += (size_t)n;
    }
    sim_diagnostic_help(entry, "%s", list);
}

void sim_help_nearest(struct sim_diagnostic *entry, const char *word,
                      const char *const *candidates, size_t count) {
    const char *nearest = sim_nearest(word, candidates, count);
    if (nearest != NULL) {
        sim_diagnostic_help(entry, "did you mean `%s`?", nearest);
    } else {
        bool is_part = strlen(word) >= 4 && count_containing(word, candidates, count) > 1;
        help_with_list(entry, is_part ? word : "", candidates, count);
    }
}

bool sim_need_kind(struct sim_loader *loader, const struct sim_yaml_node *node,
                     enum sim_yaml_kind kind) {
    static const char *const names[] = {"a single value", "a list", "a mapping"};
    if (node->kind == (uint32_t)kind) {
        return true;
    }
    sim_load_error(loader, node, SIM_WG_WRONG_KIND, "expected %s, found %s", names[kind],
                   names[node->kind]);
    return false;
}

const struct sim_yaml_node *sim_key_in(const struct sim_yaml_node *node, const char *key) {
    return node != NULL && node->kind == SIM_YAML_MAPPING ? sim_find_key(node, key) : NULL;
}

const struct sim_yaml_node *sim_node_at(const struct sim_yaml_node *node, const char *path) {
    for (text_view rest = text_of(path); node != NULL && rest.len > 0;) {
        text_view key = text_cut(&rest, '.');
        struct wg_phrase name = wg_phrase("%.*s", TEXT_ARG(key));
        uint64_t index = 0;
        bool is_entry = node->kind == SIM_YAML_SEQUENCE &&
                        cli_parse_u64(name.text, UINT32_MAX, &index) && index < node->item_count;
        node = is_entry ? node->items[index] : sim_key_in(node, name.text);
    }
    return node;
}

const struct sim_yaml_node *sim_find_key(const struct sim_yaml_node *mapping, const char *key) {
    for (uint32_t i = 0; i + 1 < mapping->item_count; i += 2) {
        if (strcmp(mapping->items[i]->text, key) == 0) {
            return mapping->items[i + 1];
        }
    }
    return NULL;
}

static const struct sim_field *find_field(const struct sim_field *fields, size_t count,
                                          const char *key) {
    for (size_t i = 0; i < count; i++) {
        if (strcmp(fields[i].key, key) == 0) {
            return &fields[i];
        }
    }
    return NULL;
}

static void refuse_unknown_keys(struct sim_loader *loader, const struct sim_yaml_node *node,
                                const struct sim_field *fields, size_t count) {
    const char *keys[FIELDS_MAX];
    size_t key_count = 0;
    for (size_t i = 0; i < count; i++) {
        /* Suggest neither a key that would be rejected nor the one that only Waggle writes. */
        if (fields[i].read != sim_read_later && fields[i].table != &sim_origin_keys) {
            keys[key_count++] = fields[i].key;
        }
    }
    for (uint32_t i = 0; i + 1 < node->item_count; i += 2) {
        const struct sim_yaml_node *key = node->items[i];
        if (find_field(fields, count, key->text) == NULL) {
            size_t length = sim_path_push_key(loader, key->text);
            struct sim_diagnostic *entry =
                sim_load_error(loader, key, SIM_WG_UNKNOWN_KEY, "unknown key");
            sim_help_nearest(entry, key->text, keys, key_count);
            sim_path_pop(loader, length);
        }
    }
}

/* The help gives the key's values if there are only a few. */
static void report_missing(struct sim_loader *loader, const struct sim_yaml_node *node,
                           const struct sim_field *field) {
    struct sim_diagnostic *entry =
        sim_load_error(loader, node, SIM_WG_MISSING, "the key `%s` is missing", field->key);
    if (field->shape == SIM_SHAPE_VERSION) {
        sim_diagnostic_help(entry, "write `%s: %s`", field->key, SIM_SCENARIO_API);
    } else if (field->words != NULL) {
        help_with_list(entry, "", field->words->names, field->words->count);
    }
}

bool sim_load_fields(struct sim_loader *loader, const struct sim_yaml_node *node,
                     const struct sim_field *fields, size_t count, void *target) {
    if (!sim_need_kind(loader, node, SIM_YAML_MAPPING)) {
        return false;
    }
    refuse_unknown_keys(loader, node, fields, count);
    for (size_t i = 0; i < count; i++) {
        const struct sim_yaml_node *value = sim_find_key(node, fields[i].key);
        if (value != NULL) {
            size_t length = sim_path_push_key(loader, fields[i].key);
            fields[i].read(loader, value, &fields[i], target);
            sim_path_pop(loader, length);
        } else if (fields[i].required) {
            report_missing(loader, node, &fields[i]);
        }
    }
    return true;
}

void sim_read_mapping(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    sim_load_fields(loader, node, field->table->fields, field->table->count, target);
}

void *sim_load_list(struct sim_loader *loader, const struct sim_yaml_node *node,
                    size_t element_size, uint32_t max, sim_reader read, uint32_t *ret_count) {
    *ret_count = 0;
    if (!sim_need_kind(loader, node, SIM_YAML_SEQUENCE) || node->item_count == 0) {
        return NULL;
    }
    if (node->item_count > max) {
        sim_load_error(loader, node, SIM_WG_RANGE, "more than %u entries", max);
        return NULL;
    }
    char *elements = sim_must(calloc(node->item_count, element_size));
    *ret_count = node->item_count;
    for (uint32_t i = 0; i < node->item_count; i++) {
        size_t length = sim_path_push_index(loader, i);
        read(loader, node->items[i], NULL, elements + (size_t)i * element_size);
        sim_path_pop(loader, length);
    }
    return elements;
}

void sim_yaml_set_text(struct sim_yaml_node *node, const char *text) {
    free(node->text);
    node->text = sim_must_copy(text);
    node->len = strlen(text);
}
