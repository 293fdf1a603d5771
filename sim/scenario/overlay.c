/* See overlay.h. Aliases share nodes, so a mapping that changes is replaced by a new one. */
#include "sim/scenario/overlay.h"

#include "sim/base/memory.h"
#include "sim/scenario/load_program.h"
#include "sim/scenario/loader.h"
#include "sim/scenario/writer.h"
#include "sim/scenario/yaml_merge.h"

#include <stdlib.h>
#include <string.h>

#define CODE_KEYS "type path command jarPath className classPath"
#define COMMAND_KEYS "contents state rows clear assert"
#define TIMING_KEYS "latency stallLimit reconnectLimit poolSize" /* no option sets them */

typedef struct sim_yaml_node node;

/* --- trees ------------------------------------------------------------------------------------ */

static bool is_mapping(const node *any) { return any != NULL && any->kind == SIM_YAML_MAPPING; }

static node *get(const node *mapping, const char *key) {
    return is_mapping(mapping) ? (node *)(uintptr_t)sim_find_key(mapping, key) : NULL;
}

static const char *text_at(const node *mapping, const char *key) {
    const node *value = get(mapping, key);
    return value != NULL && value->text != NULL ? value->text : "";
}

static node *new_like(struct sim_yaml_tree *tree, const node *model) {
    node *made = sim_must_alloc(sizeof *made);
    *made = (node){
        .kind = model->kind, .line = model->line, .column = model->column, .next = tree->all};
    return tree->all = made;
}

static void append(node *parent, node *item) {
    parent->items =
        (node **)sim_must_realloc((void *)parent->items, (parent->item_count + 1) * sizeof(node *));
    parent->items[parent->item_count++] = item;
}

/* The members whose keys are listed, or those whose keys are not. */
static node *subset(struct sim_yaml_tree *tree, const node *mapping, const char *keys,
                    bool is_listed) {
    node *result = new_like(tree, mapping);
    for (uint32_t i = 0; i + 1 < mapping->item_count; i += 2) {
        if (sim_is_listed(keys, mapping->items[i]->text) == is_listed) {
            append(result, mapping->items[i]);
            append(result, mapping->items[i + 1]);
        }
    }
    return result;
}

/* Mappings are merged by key; any other value of `upper` replaces that of `lower`. */
static node *merged(struct sim_yaml_tree *tree, node *lower, node *upper) {
    if (!is_mapping(lower) || !is_mapping(upper)) {
        return upper != NULL ? upper : lower;
    }
    node *result = new_like(tree, lower);
    for (uint32_t i = 0; i + 1 < lower->item_count; i += 2) {
        append(result, lower->items[i]);
        append(result, merged(tree, lower->items[i + 1], get(upper, lower->items[i]->text)));
    }
    for (uint32_t i = 0; i + 1 < upper->item_count; i += 2) {
        if (get(lower, upper->items[i]->text) == NULL) {
            append(result, upper->items[i]);
            append(result, upper->items[i + 1]);
        }
    }
    return result;
}

node *sim_yaml_merged(struct sim_yaml_tree *tree, node *lower, node *upper) {
    return merged(tree, lower, upper);
}

node *sim_yaml_without(struct sim_yaml_tree *tree, const node *mapping, const char *keys) {
    return subset(tree, mapping, keys, false);
}

static void replace(node *mapping, const char *key, node *value) {
    for (uint32_t i = 0; i + 1 < mapping->item_count; i += 2) {
        if (strcmp(mapping->items[i]->text, key) == 0) {
            mapping->items[i + 1] = value;
        }
    }
}

static node *with(struct sim_yaml_tree *tree, const node *mapping, const char *key, node *value) {
    node *copy = subset(tree, mapping, "", false);
    replace(copy, key, value);
    return copy;
}

static bool is_equal(const node *a, const node *b) {
    if (a == b || a == NULL || b == NULL) {
        return a == b;
    }
    bool is_same = a->kind == b->kind && a->item_count == b->item_count &&
                   sim_arg_is_literal(a) == sim_arg_is_literal(b) &&
                   (a->text == NULL || b->text == NULL || strcmp(a->text, b->text) == 0);
    for (uint32_t i = 0; is_same && i < a->item_count; i++) {
        is_same = is_equal(a->items[i], b->items[i]);
    }
    return is_same;
}

/* `changed` is a variant of `base`. Returns that variant of `new_base`. Any may be NULL. */
static node *rebased(struct sim_yaml_tree *tree, node *changed, const node *base, node *new_base) {
    if (is_equal(changed, base)) {
        return new_base;
    }
    if (!is_mapping(changed) || !is_mapping(new_base)) {
        return changed;
    }
    node *result = new_like(tree, changed);
    const node *all = merged(tree, changed, new_base);
    for (uint32_t i = 0; i + 1 < all->item_count; i += 2) {
        const char *key = all->items[i]->text;
        node *value = rebased(tree, get(changed, key), get(base, key), get(new_base, key));
        if (value != NULL) {
            append(result, all->items[i]);
            append(result, value);
        }
    }
    return result;
}

/* Errors in the moved nodes are reported at `place`. */
static void adopt(struct sim_yaml_tree *tree, struct sim_yaml_tree *other, const node *place) {
    while (other->all != NULL) {
        node *moved = other->all;
        other->all = moved->next;
        moved->line = place->line;
        moved->column = place->column;
        moved->next = tree->all;
        tree->all = moved;
    }
}

/* --- exporters -------------------------------------------------------------------------------- */

static bool has_code(struct sim_yaml_tree *tree, const node *entry) {
    return subset(tree, entry, CODE_KEYS, true)->item_count > 0;
}

static bool is_candidate(const node *entry, bool is_replaced, uint32_t entries) {
    const char *type = text_at(entry, "type");
    return is_replaced ? type[0] == '\0' || strcmp(type, SIM_PROGRAM_TYPE) == 0
                       : entries == 1 || strcmp(type, "recorder") != 0;
}

/* Returns how many entries could be meant. */
static uint32_t find_entry(const node *list, const char *id, bool is_replaced,
                           uint32_t *ret_index) {
    uint32_t count = 0;
    for (uint32_t i = 0; list != NULL && i < list->item_count; i++) {
        if (id[0] != '\0' && strcmp(text_at(list->items[i], "id"), id) == 0) {
            *ret_index = i;
            return 1;
        }
        if (is_mapping(list->items[i]) && (is_replaced || id[0] == '\0') &&
            is_candidate(list->items[i], is_replaced, list->item_count)) {
            *ret_index = i;
            count++;
        }
    }
    return count;
}

/* NULL unless the step upgrades that exporter. */
static node *build_for(const node *step, const node *entry) {
    bool is_meant = strcmp(text_at(step, "exporter"), text_at(entry, "id")) == 0;
    return is_meant && is_mapping(get(step, "build")) ? get(step, "build") : NULL;
}

/* The args of a build replace all others, so it would lose those of the options. */
static void pass_to_upgrades(struct sim_yaml_tree *tree, const node *own, const node *entry) {
    const node *steps = get(tree->root, "steps");
    for (uint32_t i = 0; steps != NULL && i < steps->item_count; i++) {
        node *build = build_for(steps->items[i], entry);
        if (get(build, "args") != NULL) {
            node *args = rebased(tree, get(build, "args"), get(own, "args"), get(entry, "args"));
            steps->items[i] = with(tree, steps->items[i], "build", with(tree, build, "args", args));
        }
    }
}

/* Whether a step replaces the entry's code, which is then that of an earlier release. */
static bool is_old_release(struct sim_yaml_tree *tree, const node *entry) {
    const node *steps = get(tree->root, "steps");
    bool is_upgraded = false;
    for (uint32_t i = 0; steps != NULL && i < steps->item_count; i++) {
        const node *build = build_for(steps->items[i], entry);
        is_upgraded |= build != NULL && has_code(tree, build);
    }
    return is_upgraded && has_code(tree, entry);
}

/* The scenario's commands keep their working directory. */
static node *merged_sink(struct sim_yaml_tree *tree, node *own, node *given) {
    if (subset(tree, own, COMMAND_KEYS, true)->item_count > 0) {
        given = subset(tree, given, "directory", false);
    }
    return merged(tree, merged(tree, own, given), subset(tree, own, TIMING_KEYS, true));
}

/* An entry without code is written for this purpose, so its args are changes to the given ones. */
static node *with_other_code(struct sim_yaml_tree *tree, node *own, node *given) {
    node *entry = is_old_release(tree, own)
                      ? merged(tree, own, subset(tree, given, "args sink", true))
                      : merged(tree, subset(tree, own, CODE_KEYS, false), given);
    entry = merged(tree, entry, subset(tree, own, has_code(tree, own) ? "id" : "id args", true));
    if (is_mapping(get(own, "sink")) && is_mapping(get(given, "sink"))) {
        replace(entry, "sink", merged_sink(tree, get(own, "sink"), get(given, "sink")));
    }
    return entry;
}

static bool lay_over(struct sim_overlay *overlay, struct sim_yaml_tree *tree,
                     struct sim_yaml_tree *given, struct sim_diagnostics *diagnostics) {
    node *own = get(tree->root, "exporters"), *list = get(given->root, "exporters");
    node *entry = list->items[0];
    const char *id = text_at(entry, "id");
    bool is_replaced = has_code(tree, entry);
    bool may_add = is_replaced || (id[0] != '\0' && get(tree->root, "exportersFrom") != NULL);
    overlay->exporter = 0;
    uint32_t count = find_entry(own, id, is_replaced, &overlay->exporter);
    const node *place = count == 1 ? own->items[overlay->exporter] : own != NULL ? own : tree->root;
    if (count > 1 || (count == 0 && !may_add)) {
        struct sim_diagnostic *error =
            sim_diagnostics_add(diagnostics, SIM_WG_REFERENCE, place->line, place->column,
                                "exporters", "cannot tell which exporter the options apply to");
        sim_diagnostic_help(error, is_replaced ? "give it the id `%s`"
                                               : "name the id of one with --exporter%.0s", id);
        return false;
    }
    adopt(tree, given, place);
    list->item_count = count == 0;
    for (uint32_t i = 0; own != NULL && i < own->item_count; i++) {
        node *each = own->items[i];
        if (count == 1 && i == overlay->exporter) {
            each = is_replaced ? with_other_code(tree, each, entry) : merged(tree, each, entry);
        }
        append(list, each);
    }
    pass_to_upgrades(tree, count == 1 ? place : NULL, list->items[overlay->exporter]);
    node *defaults = subset(tree, given->root, "cluster services exporters", true);
    tree->root = merged(tree, merged(tree, tree->root, defaults), tree->root);
    replace(tree->root, "exporters", list);
    return true;
}

bool sim_overlay_apply(struct sim_overlay *overlay, struct sim_yaml_tree *tree,
                       struct sim_diagnostics *diagnostics) {
    const node *own = get(tree->root, "exporters");
    if (overlay->yaml == NULL || !is_mapping(tree->root) ||
        (own != NULL && own->kind != SIM_YAML_SEQUENCE)) {
        return true; /* the loader reports a malformed file */
    }
    struct sim_diagnostics of_options = {.file = sim_must_copy("(command line)"),
                                         .source = sim_must_copy(overlay->yaml),
                                         .source_len = strlen(overlay->yaml)};
    struct sim_yaml_tree given;
    bool good = sim_yaml_parse(&of_options, &given);
    if (good) {
        good = lay_over(overlay, tree, &given, diagnostics);
        sim_diagnostics_done(&of_options);
    } else {
        sim_diagnostics_done(diagnostics);
        *diagnostics = of_options;
    }
    sim_yaml_free(&given);
    return good;
}
