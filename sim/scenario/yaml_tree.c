/* Builds the tree from libyaml's events; its document interface would hide aliases and styles. */
#include "sim/scenario/yaml_tree.h"

#include "sim/base/memory.h"
#include "sim/base/utf16.h"
#include "sim/scenario/yaml_characters.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

struct builder {
    struct sim_diagnostics *diagnostics;
    struct sim_yaml_tree *tree;
    struct sim_yaml_node *open[SIM_YAML_MAX_DEPTH];
    json_t *keys[SIM_YAML_MAX_DEPTH]; /* of each open mapping, with their lines */
    uint32_t depth;
    uint32_t aliases;
    uint32_t nodes;
    bool stop; /* an error after which going on makes no sense */
};

static struct sim_diagnostic *complain(struct builder *builder, uint32_t code, yaml_mark_t mark,
                                       const char *message) {
    return sim_diagnostics_add(builder->diagnostics, code, (uint32_t)mark.line + 1,
                               (uint32_t)mark.column + 1, "", "%s", message);
}

static void refuse_limit(struct builder *builder, yaml_mark_t mark, const char *message) {
    complain(builder, SIM_WG_LIMIT, mark, message);
    builder->stop = true;
}

static struct sim_yaml_node *new_node(struct builder *builder, enum sim_yaml_kind kind,
                                      const yaml_event_t *event, const yaml_char_t *anchor) {
    struct sim_yaml_node *node = sim_must(calloc(1, sizeof *node));
    node->kind = (uint32_t)kind;
    node->line = (uint32_t)event->start_mark.line + 1;
    node->column = (uint32_t)event->start_mark.column + 1;
    node->size = 1;
    node->anchor = anchor == NULL ? NULL : sim_must(strdup((const char *)anchor));
    node->next = builder->tree->all;
    builder->tree->all = node;
    return node;
}

static bool is_key_position(const struct sim_yaml_node *parent) {
    return parent->kind == SIM_YAML_MAPPING && parent->item_count % 2 == 0;
}

/* Checks a key that is about to be added to the innermost open mapping. */
static void check_key(struct builder *builder, const struct sim_yaml_node *key, yaml_mark_t mark) {
    if (key->kind != SIM_YAML_SCALAR) {
        complain(builder, SIM_WG_WRONG_KIND, mark, "a key must be a scalar");
        builder->stop = true;
        return;
    }
    if (key->plain && strcmp(key->text, "<<") == 0) {
        struct sim_diagnostic *entry =
            complain(builder, SIM_WG_MERGE_KEY, mark, "merge keys are not allowed");
        sim_diagnostic_help(entry, "write the keys out; YAML 1.2 has no merge key");
        return;
    }
    json_t *keys = builder->keys[builder->depth - 1];
    const json_t *earlier = json_object_getn(keys, key->text, key->len);
    if (earlier == NULL) {
        json_object_setn_new_nocheck(keys, key->text, key->len, sim_must(json_integer(key->line)));
        return;
    }
    struct sim_diagnostic *entry =
        sim_diagnostics_add(builder->diagnostics, SIM_WG_DUPLICATE_KEY, key->line, key->column, "",
                            "the key `%.60s` occurs twice", key->text);
    sim_diagnostic_help(entry, "the first one is on line %u",
                        (uint32_t)json_integer_value(earlier));
}

static void add_child(struct builder *builder, struct sim_yaml_node *node, yaml_mark_t mark) {
    builder->nodes += node->size;
    if (builder->nodes > SIM_YAML_MAX_NODES) {
        refuse_limit(builder, mark, "more than 120000 values in one file");
        return;
    }
    if (builder->depth == 0) {
        builder->tree->root = node;
        return;
    }
    struct sim_yaml_node *parent = builder->open[builder->depth - 1];
    if (is_key_position(parent)) {
        check_key(builder, node, mark);
    }
    if ((parent->item_count & (parent->item_count - 1)) == 0) {
        size_t room = parent->item_count == 0 ? 1 : (size_t)parent->item_count * 2;
        parent->items = sim_must(realloc(parent->items, room * sizeof(struct sim_yaml_node *)));
    }
    parent->items[parent->item_count++] = node;
}

static void open_collection(struct builder *builder, struct sim_yaml_node *node,
                            yaml_mark_t mark) {
    if (builder->depth == SIM_YAML_MAX_DEPTH) {
        refuse_limit(builder, mark, "nested deeper than 32 levels");
        return;
    }
    add_child(builder, node, mark);
    builder->keys[builder->depth] = node->kind == SIM_YAML_MAPPING ? sim_must(json_object()) : NULL;
    builder->open[builder->depth++] = node;
}

static void close_collection(struct builder *builder) {
    struct sim_yaml_node *node = builder->open[--builder->depth];
    json_decref(builder->keys[builder->depth]);
    for (uint32_t i = 0; i < node->item_count; i++) {
        node->size += node->items[i]->size;
    }
    node->finished = true;
}

static void add_alias(struct builder *builder, const yaml_event_t *event) {
    const char *name = (const char *)event->data.alias.anchor;
    if (++builder->aliases > SIM_YAML_MAX_ALIASES) {
        refuse_limit(builder, event->start_mark, "more than 100 aliases in one file");
        return;
    }
    const struct sim_yaml_node *found = builder->tree->all;
    while (found != NULL && (found->anchor == NULL || strcmp(found->anchor, name) != 0)) {
        found = found->next;
    }
    if (found == NULL || !found->finished) {
        struct sim_diagnostic *entry =
            complain(builder, SIM_WG_SYNTAX, event->start_mark, "");
        snprintf(entry->message, sizeof entry->message,
                 found == NULL ? "no anchor `&%.40s` before this alias"
                               : "the alias `*%.40s` refers to a node that contains it",
                 name);
        builder->stop = true;
        return;
    }
    /* The list holds const nodes only while we search it. */
    add_child(builder, (struct sim_yaml_node *)(uintptr_t)found, event->start_mark);
}

static void refuse_tag(struct builder *builder, const yaml_event_t *event,
                       const yaml_char_t *tag) {
    if (tag != NULL) {
        struct sim_diagnostic *entry =
            complain(builder, SIM_WG_TAG, event->start_mark, "tags are not allowed");
        sim_diagnostic_help(entry, "remove `%.60s`", (const char *)tag);
    }
}

/* Whether `key` is the rest of the number `value`, after a comma without a space. */
static bool continues_number(const struct sim_yaml_node *value, const struct sim_yaml_node *key) {
    return value->plain && key->plain && value->len > 0 && key->line == value->line &&
           key->column == value->column + value->len + 1 &&
           isdigit((unsigned char)value->text[value->len - 1]) &&
           isdigit((unsigned char)key->text[0]);
}

/* YAML reads `{ max: 1,000 }` as `max: 1` and a key `000` without a value, which nobody means.
 * When such an empty value arrives, this appends its key to the number before, and returns true. */
static bool rejoin_number(struct builder *builder, const yaml_event_t *event) {
    struct sim_yaml_node *parent = builder->depth > 0 ? builder->open[builder->depth - 1] : NULL;
    if (event->data.scalar.length > 0 || event->data.scalar.style != YAML_PLAIN_SCALAR_STYLE ||
        parent == NULL || parent->kind != SIM_YAML_MAPPING || is_key_position(parent) ||
        parent->item_count < 3) {
        return false;
    }
    struct sim_yaml_node *value = parent->items[parent->item_count - 2];
    const struct sim_yaml_node *key = parent->items[parent->item_count - 1];
    if (!continues_number(value, key)) {
        return false;
    }
    value->text = sim_must(realloc(value->text, value->len + key->len + 2));
    value->text[value->len] = ',';
    memcpy(value->text + value->len + 1, key->text, key->len + 1);
    value->len += key->len + 1;
    json_object_deln(builder->keys[builder->depth - 1], key->text, key->len);
    parent->item_count--;
    return true;
}

static void add_scalar(struct builder *builder, const yaml_event_t *event) {
    refuse_tag(builder, event, event->data.scalar.tag);
    if (rejoin_number(builder, event)) {
        return;
    }
    struct sim_yaml_node *node =
        new_node(builder, SIM_YAML_SCALAR, event, event->data.scalar.anchor);
    node->plain = event->data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
    node->len = event->data.scalar.length;
    node->text = sim_must(malloc(node->len + 1));
    memcpy(node->text, event->data.scalar.value, node->len);
    node->text[node->len] = '\0';
    node->finished = true;
    if (memchr(node->text, '\0', node->len) != NULL) {
        complain(builder, SIM_WG_SYNTAX, event->start_mark, "a NUL character");
    }
    add_child(builder, node, event->start_mark);
}

static void handle(struct builder *builder, const yaml_event_t *event) {
    switch (event->type) {
    case YAML_SCALAR_EVENT:
        add_scalar(builder, event);
        break;
    case YAML_SEQUENCE_START_EVENT:
        refuse_tag(builder, event, event->data.sequence_start.tag);
        open_collection(builder,
                        new_node(builder, SIM_YAML_SEQUENCE, event,
                                 event->data.sequence_start.anchor),
                        event->start_mark);
        break;
    case YAML_MAPPING_START_EVENT:
        refuse_tag(builder, event, event->data.mapping_start.tag);
        open_collection(builder,
                        new_node(builder, SIM_YAML_MAPPING, event,
                                 event->data.mapping_start.anchor),
                        event->start_mark);
        break;
    case YAML_SEQUENCE_END_EVENT:
    case YAML_MAPPING_END_EVENT:
        close_collection(builder);
        break;
    case YAML_ALIAS_EVENT:
        add_alias(builder, event);
        break;
    case YAML_DOCUMENT_START_EVENT:
        if (builder->tree->root != NULL) {
            complain(builder, SIM_WG_SYNTAX, event->start_mark,
                     "the file contains more than one YAML document");
            builder->stop = true;
        }
        break;
    default:
        break;
    }
}

static void complain_syntax(struct builder *builder, const yaml_parser_t *parser) {
    char message[160];
    snprintf(message, sizeof message, "not YAML: %s%s%s",
             parser->problem == NULL ? "unreadable bytes" : parser->problem,
             parser->context == NULL ? "" : " ", parser->context == NULL ? "" : parser->context);
    yaml_mark_t mark = parser->problem_mark;
    if (parser->error == YAML_READER_ERROR) {
        /* The reader only knows a byte offset. */
        mark = (yaml_mark_t){0};
        const char *source = builder->diagnostics->source;
        for (size_t i = 0; i < parser->problem_offset && i < builder->diagnostics->source_len;
             i++) {
            mark.column = source[i] == '\n' ? 0 : mark.column + 1;
            mark.line += source[i] == '\n' ? 1 : 0;
        }
    }
    struct sim_diagnostic *entry = complain(builder, SIM_WG_SYNTAX, mark, message);
    if (parser->error == YAML_READER_ERROR) {
        sim_diagnostic_help(entry, "save the file as plain text in UTF-8");
    } else {
        sim_yaml_blame_character(builder->diagnostics, entry);
    }
    builder->stop = true;
}

static void parse_events(struct builder *builder, yaml_parser_t *parser) {
    bool end = false;
    while (!end && !builder->stop) {
        yaml_event_t event;
        if (!yaml_parser_parse(parser, &event)) {
            if (parser->error == YAML_MEMORY_ERROR) {
                sim_out_of_memory();
            }
            complain_syntax(builder, parser);
            return;
        }
        end = event.type == YAML_STREAM_END_EVENT;
        handle(builder, &event);
        yaml_event_delete(&event);
    }
}

bool sim_yaml_parse(struct sim_diagnostics *diagnostics, struct sim_yaml_tree *ret_tree) {
    *ret_tree = (struct sim_yaml_tree){0};
    struct builder builder = {.diagnostics = diagnostics, .tree = ret_tree};
    if (diagnostics->source_len > SIM_YAML_MAX_BYTES) {
        refuse_limit(&builder, (yaml_mark_t){0}, "larger than 4 MiB");
        return false;
    }
    sim_make_utf8(&diagnostics->source, &diagnostics->source_len);
    const char *problem =
        sim_encoding_problem((text_view){diagnostics->source, diagnostics->source_len});
    if (problem != NULL) {
        complain(&builder, SIM_WG_SYNTAX, (yaml_mark_t){0}, problem);
        return false;
    }
    yaml_parser_t parser;
    if (!yaml_parser_initialize(&parser)) {
        sim_out_of_memory();
    }
    yaml_parser_set_input_string(&parser, (const unsigned char *)diagnostics->source,
                                 diagnostics->source_len);
    yaml_parser_set_encoding(&parser, YAML_UTF8_ENCODING);
    parse_events(&builder, &parser);
    yaml_parser_delete(&parser);
    while (builder.depth > 0) {
        json_decref(builder.keys[--builder.depth]);
    }
    if (!builder.stop && ret_tree->root == NULL) {
        complain(&builder, SIM_WG_SYNTAX, (yaml_mark_t){0}, "the file is empty");
    }
    if (diagnostics->count > 0) {
        ret_tree->root = NULL;
    }
    return ret_tree->root != NULL;
}

void sim_yaml_free(struct sim_yaml_tree *tree) {
    struct sim_yaml_node *node = tree->all;
    while (node != NULL) {
        struct sim_yaml_node *next = node->next;
        free(node->text);
        free(node->items);
        free(node->anchor);
        free(node);
        node = next;
    }
    *tree = (struct sim_yaml_tree){0};
}
