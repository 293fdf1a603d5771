/* Makes the tree from the dump of a scenario, and short YAML from the tree. */
#include "sim/sweep/shrink/document.h"

#include "sim/base/memory.h"
#include "sim/scenario/origin.h"
#include "sim/scenario/scenario_dump.h"
#include "sim/scenario/yaml_tree.h"
#include "sim/scenario/yaml_write.h"
#include "sim/scenario/document_text.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define WORD_BEGINS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ/"

char *shrink_dump(const struct sim_scenario *scenario) {
    char *text = NULL;
    size_t len = 0;
    FILE *out = sim_must(open_memstream(&text, &len));
    sim_scenario_dump(scenario, out);
    fclose(out);
    return text;
}

static bool needs_quotes(const struct sim_yaml_node *scalar) {
    struct sim_yaml_node plain = *scalar;
    const char *text = scalar->text;
    plain.plain = true;
    return strspn(text, WORD_BEGINS) == 0 ||
           strspn(text, WORD_BEGINS "0123456789-_.") != scalar->len ||
           sim_yaml_ambiguous(&plain) != NULL || strcasecmp(text, "true") == 0 ||
           strcasecmp(text, "false") == 0 || strcasecmp(text, "null") == 0;
}

char *shrink_quoted(const char *string) {
    char *text = NULL;
    size_t len = 0;
    FILE *out = sim_must(open_memstream(&text, &len));
    sim_yaml_write_text(string, out);
    fclose(out);
    return text;
}

static char *as_yaml(const struct sim_yaml_node *scalar) {
    return scalar->plain || !needs_quotes(scalar) ? sim_must(strdup(scalar->text))
                                                  : shrink_quoted(scalar->text);
}

static void copy(const struct sim_yaml_node *from, struct shrink_node *to) {
    to->kind = from->kind;
    if (from->kind == SIM_YAML_SCALAR) {
        to->text = as_yaml(from);
        /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): the document owns the node and its text */
        to->is_quantity = shrink_quantity_read(to->text, &to->quantity);
        return;
    }
    bool has_keys = from->kind == SIM_YAML_MAPPING;
    to->child_count = has_keys ? from->item_count / 2 : from->item_count;
    to->children = sim_must(calloc(to->child_count + 1, sizeof *to->children));
    for (uint32_t i = 0; i < to->child_count; i++) {
        to->children[i].key = has_keys ? as_yaml(from->items[2 * i]) : NULL;
        copy(from->items[has_keys ? 2 * i + 1 : i], &to->children[i]);
    }
}

struct shrink_node *shrink_cross_link(const struct shrink_node *entry) {
    const struct shrink_node *after = shrink_child(entry, "after");
    struct shrink_node *step = shrink_child(after, "step");
    struct shrink_node *link = step != NULL ? step : shrink_child(after, "fault");
    return shrink_is_there(after) && shrink_is_there(link) ? link : NULL;
}

static void note_cross_links(struct shrink_node *list, const struct shrink_node *other_list) {
    SHRINK_EACH(entry, list) {
        struct shrink_node *link = shrink_cross_link(entry);
        if (link != NULL) {
            link->counts_in = other_list;
            link->number = (uint32_t)link->quantity.value;
            link->is_quantity = false;
        }
    }
}

/* An entry of a sequence gets an `at` that is struck out, in case it becomes the first. */
static void add_spare_times(const struct sim_scenario *scenario, struct shrink_node *list) {
    SHRINK_EACH(entry, list) {
        if (shrink_child(shrink_child(entry, "after"), "previous") == NULL &&
            shrink_cross_link(entry) == NULL) {
            continue;
        }
        ptrdiff_t i = entry - list->children;
        bool is_step = strcmp(list->key, "steps") == 0;
        wg_time estimate = is_step ? scenario->steps[i].at : scenario->faults[i].at;
        size_t size = sizeof *entry->children;
        entry->children = sim_must_realloc(entry->children, (entry->child_count + 1) * size);
        memmove(entry->children + 1, entry->children, entry->child_count++ * size);
        entry->children[0] = (struct shrink_node){.kind = SIM_YAML_SCALAR,
                                                  .key = sim_must_copy("at"),
                                                  .text = sim_must_copy("0s"),
                                                  .is_quantity = true,
                                                  .quantity = {SHRINK_TIME, estimate},
                                                  .struck = true};
    }
}

bool shrink_document_of(const struct sim_scenario *scenario, struct shrink_node *ret_root) {
    struct sim_diagnostics diagnostics = {.source = shrink_dump(scenario)};
    struct sim_yaml_tree tree;
    diagnostics.source_len = strlen(diagnostics.source);
    *ret_root = (struct shrink_node){0};
    bool good = sim_yaml_parse(&diagnostics, &tree);
    if (good) {
        copy(tree.root, ret_root);
        struct shrink_node *faults = shrink_child(ret_root, "faults");
        struct shrink_node *steps = shrink_child(ret_root, "steps");
        add_spare_times(scenario, faults);
        add_spare_times(scenario, steps);
        note_cross_links(faults, steps);
        note_cross_links(steps, faults);
    }
    sim_yaml_free(&tree);
    sim_diagnostics_done(&diagnostics);
    return good;
}

void shrink_document_done(struct shrink_node *root) {
    for (uint32_t i = 0; i < root->child_count; i++) {
        shrink_document_done(&root->children[i]);
    }
    free(root->children);
    free(root->key);
    free(root->text);
    *root = (struct shrink_node){0};
}

bool shrink_is_there(const struct shrink_node *node) {
    return node != NULL && !node->struck &&
           (node->child_count == 0 || shrink_next(node, NULL) != NULL);
}

struct shrink_node *shrink_child(const struct shrink_node *node, const char *key) {
    for (uint32_t i = 0; node != NULL && i < node->child_count; i++) {
        if (node->children[i].key != NULL && strcmp(node->children[i].key, key) == 0) {
            return &node->children[i];
        }
    }
    return NULL;
}

struct shrink_node *shrink_next(const struct shrink_node *node, const struct shrink_node *last) {
    if (node == NULL || node->struck) {
        return NULL;
    }
    uint32_t first = last == NULL ? 0 : (uint32_t)(last - node->children) + 1;
    for (uint32_t i = first; i < node->child_count; i++) {
        if (shrink_is_there(&node->children[i])) {
            return &node->children[i];
        }
    }
    return NULL;
}

uint32_t shrink_count(const struct shrink_node *node) {
    uint32_t count = 0;
    SHRINK_EACH(child, node) {
        count++;
    }
    return count;
}

int64_t shrink_value(const struct shrink_node *node, const char *key) {
    const struct shrink_node *child = shrink_child(node, key);
    return shrink_is_there(child) && child->is_quantity ? child->quantity.value : -1;
}

/* 0, which the loader rejects, if no such entry is left. */
static uint32_t present_number(const struct shrink_node *link) {
    uint32_t number = 0;
    SHRINK_EACH(entry, link->counts_in) {
        number += entry < link->counts_in->children + link->number;
    }
    return number;
}

/* Without the nodes that are gone. */
static json_t *data_of(const struct shrink_node *node) {
    if (node->counts_in != NULL) {
        return json_sprintf("%u", present_number(node));
    }
    if (node->kind == SIM_YAML_SCALAR) {
        char number[SHRINK_QUANTITY_ROOM];
        if (node->is_quantity) {
            shrink_quantity_write(node->quantity, number);
        }
        return json_string_nocheck(node->is_quantity ? number : node->text);
    }
    json_t *data = sim_must(node->kind == SIM_YAML_MAPPING ? json_object() : json_array());
    SHRINK_EACH(child, node) {
        if (json_is_object(data)) {
            json_object_set_new_nocheck(data, child->key, data_of(child));
        } else {
            json_array_append_new(data, data_of(child));
        }
    }
    return data;
}

char *shrink_document_text(const struct shrink_node *root) {
    struct sim_layout layout = {.block_keys = "", .inline_entries = 1, .has_yaml_keys = true};
    json_t *data = data_of(root);
    char *text = sim_document_text(data, &layout);
    json_decref(data);
    return text;
}

static void make_relative(void *copy, struct sim_yaml_node *node) {
    char *path = sim_copy_path(copy, node->text);
    sim_yaml_set_text(node, path);
    node->plain = false;
    free(path);
}

char *shrink_text_for(const char *text, const struct sim_scenario *scenario, const char *folder) {
    struct sim_diagnostics diagnostics = {.source = sim_must(strdup(text)),
                                          .source_len = strlen(text)};
    struct sim_copy target = {.scenario = scenario, .folder = folder};
    struct sim_yaml_tree tree;
    struct shrink_node root = {0};
    if (!sim_yaml_parse(&diagnostics, &tree)) {
        abort(); /* it has been loaded and run */
    }
    sim_each_path(tree.root, make_relative, &target);
    copy(tree.root, &root);
    struct shrink_node *origin = shrink_child(&root, "origin");
    if (origin != NULL) {
        origin->struck = true;
    }
    char *body = shrink_document_text(&root), *whole = NULL;
    size_t len = 0;
    FILE *out = sim_must(open_memstream(&whole, &len));
    fputs(body, out);
    sim_copy_write_origin(&target, out);
    fclose(out);
    free(body);
    shrink_document_done(&root);
    sim_yaml_free(&tree);
    sim_diagnostics_done(&diagnostics);
    return whole;
}
