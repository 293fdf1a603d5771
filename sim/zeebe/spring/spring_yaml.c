/* See spring_yaml.h. libyaml gives nodes; here they get their types, and aliases are written out
 * within limits. */
#include "sim/zeebe/spring/spring_yaml.h"

#include <yaml.h>

#include <ctype.h>
#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define NODES_MAX 10000 /* names are compared each with each */
#define DEPTH_MAX 32
#define LENIENT_NODES_MAX 500000
#define LENIENT_DEPTH_MAX 100

struct reading {
    yaml_document_t document;
    json_t *tags; /* offset of a scalar with an explicit tag -> whether the tag makes it a string */
    bool is_lenient;
    size_t nodes, bytes;
    const char *problem; /* the first one */
    size_t line;
};

/* --- scalars ---------------------------------------------------------------------------------- */

static bool is_one_of(const char *text, const char *words) {
    char word[12];
    snprintf(word, sizeof word, " %.8s ", text);
    return strchr(text, ' ') == NULL && strstr(words, word) != NULL;
}

/* 1:30 is 90. */
static json_t *in_base_60(const char *digits, long long sign) {
    char *end;
    long long value = strtoll(digits, &end, 10);
    while (*end == ':' && isdigit((unsigned char)end[1]) && value < INT64_MAX / 61) {
        const char *from = end + 1;
        long long part = strtoll(from, &end, 10);
        if (part >= 60 || end - from > 2) {
            return NULL;
        }
        value = value * 60 + part;
    }
    return *end == '\0' && digits[0] != '0' ? json_integer(sign * value) : NULL;
}

/* NULL if it is none, or too large for JSON. */
static json_t *number_of(const char *text) {
    char digits[80] = "", *end;
    long long sign = text[0] == '-' ? -1 : 1;
    text += text[0] == '-' || text[0] == '+';
    if ((!isdigit((unsigned char)text[0]) && text[0] != '.') || strlen(text) >= sizeof digits) {
        return NULL;
    }
    for (size_t len = 0; *text != '\0'; text++) {
        if (*text != '_') {
            digits[len++] = *text;
        }
    }
    if (strchr(digits, ':') != NULL) {
        return in_base_60(digits, sign);
    }
    bool binary = strncmp(digits, "0b", 2) == 0 && isdigit((unsigned char)digits[2]);
    errno = 0;
    long long whole = binary ? strtoll(digits + 2, &end, 2) : strtoll(digits, &end, 0);
    if (*end == '\0') {
        return errno == 0 ? json_integer(sign * whole) : NULL;
    }
    double real = strtod(digits, &end);
    bool is_real = *end == '\0' && strpbrk(digits, ".eE") != NULL && strpbrk(digits, "xX") == NULL;
    return is_real ? json_real((double)sign * real) : NULL;
}

static json_t *scalar_of(const struct reading *reading, const yaml_node_t *node) {
    const char *text = (const char *)node->data.scalar.value;
    char offset[24];
    if (reading->is_lenient) {
        bool is_null = node->data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
                       (text[0] == '\0' || is_one_of(text, " ~ null Null NULL "));
        return is_null ? json_null() : json_string(text);
    }
    snprintf(offset, sizeof offset, "%zu", node->start_mark.index);
    const json_t *tag = json_object_get(reading->tags, offset);
    if (tag != NULL ? json_is_true(tag) : node->data.scalar.style != YAML_PLAIN_SCALAR_STYLE) {
        return json_string(text);
    }
    if (is_one_of(text, " true True TRUE yes Yes YES on On ON ")) {
        return json_true();
    }
    if (is_one_of(text, " false False FALSE no No NO off Off OFF ")) {
        return json_false();
    }
    json_t *number = number_of(text);
    return number != NULL ? number : json_string(is_one_of(text, " ~ null Null NULL ") ? "" : text);
}

/* --- collections ------------------------------------------------------------------------------ */

static void refuse(struct reading *reading, int number, const char *problem) {
    if (reading->problem == NULL) {
        reading->problem = problem;
        reading->line = yaml_document_get_node(&reading->document, number)->start_mark.line;
    }
}

static json_t *value_of(struct reading *reading, int number, uint32_t depth);

static void merge(json_t *object) {
    json_t *merged = json_incref(json_object_get(object, "<<"));
    json_object_del(object, "<<");
    json_object_update_missing(object, merged);
    for (size_t i = 0; i < json_array_size(merged); i++) {
        json_object_update_missing(object, json_array_get(merged, i));
    }
    json_decref(merged);
}

static json_t *mapping_of(struct reading *reading, const yaml_node_t *node, uint32_t depth) {
    json_t *object = json_object();
    for (const yaml_node_pair_t *pair = node->data.mapping.pairs.start;
         pair < node->data.mapping.pairs.top; pair++) {
        json_t *key = value_of(reading, pair->key, depth + 1);
        char *printed = json_is_string(key) ? NULL : json_dumps(key, JSON_ENCODE_ANY);
        const char *name = printed != NULL ? printed : json_string_value(key);
        if (json_is_array(key) || json_is_object(key)) {
            refuse(reading, pair->key, "a key in brackets needs quotes");
        } else if (!reading->is_lenient && json_object_get(object, name) != NULL) {
            refuse(reading, pair->key, "a key occurs twice");
        }
        json_object_set_new(object, name, value_of(reading, pair->value, depth + 1));
        free(printed);
        json_decref(key);
    }
    merge(object);
    return object;
}

static json_t *value_of(struct reading *reading, int number, uint32_t depth) {
    const yaml_node_t *node = yaml_document_get_node(&reading->document, number);
    reading->bytes += node->type == YAML_SCALAR_NODE ? node->data.scalar.length : 0;
    reading->nodes++;
    if (reading->is_lenient) {
        if (depth > LENIENT_DEPTH_MAX || reading->nodes > LENIENT_NODES_MAX ||
            reading->bytes > SIM_LENIENT_YAML_MAX_BYTES) {
            refuse(reading, number, "too deeply nested or too large after expanding aliases");
        }
    } else if (depth > DEPTH_MAX || reading->nodes > NODES_MAX ||
               reading->bytes > SIM_SPRING_MAX_BYTES) {
        refuse(reading, number,
               "too deeply nested, too large, or more than 10,000 values after expanding aliases");
    }
    if (reading->problem != NULL) {
        return json_null();
    }
    if (node->type != YAML_SEQUENCE_NODE) {
        return node->type == YAML_SCALAR_NODE ? scalar_of(reading, node)
                                              : mapping_of(reading, node, depth);
    }
    json_t *list = json_array();
    for (const yaml_node_item_t *item = node->data.sequence.items.start;
         item < node->data.sequence.items.top; item++) {
        json_array_append_new(list, value_of(reading, *item, depth + 1));
    }
    return list;
}

/* --- documents -------------------------------------------------------------------------------- */

static void begin(yaml_parser_t *parser, const char *text, size_t len) {
    if (yaml_parser_initialize(parser) == 0) {
        abort();
    }
    yaml_parser_set_input_string(parser, (const unsigned char *)text, len);
}

/* In a loaded document `123` and `!!str 123` have the same tag; only events tell them apart. */
static void note_tag(struct reading *reading, const yaml_event_t *event) {
    static const char standard[] = "tag:yaml.org,2002:";
    const char *tag = (const char *)event->data.scalar.tag;
    char offset[24];
    if (tag == NULL || strcmp(tag, "!") == 0) {
        return;
    }
    if (strncmp(tag, standard, sizeof standard - 1) != 0) {
        reading->problem = "unknown tag; a value that begins with `!` needs quotes";
        return;
    }
    snprintf(offset, sizeof offset, "%zu", event->start_mark.index);
    json_object_set_new(reading->tags, offset,
                        json_boolean(strcmp(tag + sizeof standard - 1, "str") == 0));
}

/* Before anything is loaded: the time that libyaml takes grows with the square of the depth. */
static void scan_events(struct reading *reading, const char *text, size_t len) {
    yaml_parser_t parser;
    yaml_event_t event;
    int depth = 0, depth_max = reading->is_lenient ? LENIENT_DEPTH_MAX : DEPTH_MAX;
    begin(&parser, text, len);
    while (reading->problem == NULL && yaml_parser_parse(&parser, &event) != 0 &&
           event.type != YAML_NO_EVENT) {
        depth += event.type == YAML_SEQUENCE_START_EVENT || event.type == YAML_MAPPING_START_EVENT;
        depth -= event.type == YAML_SEQUENCE_END_EVENT || event.type == YAML_MAPPING_END_EVENT;
        reading->problem = depth > depth_max ? "too deeply nested" : NULL;
        reading->line = event.start_mark.line;
        if (event.type == YAML_SCALAR_EVENT && !reading->is_lenient) {
            note_tag(reading, &event);
        }
        yaml_event_delete(&event);
    }
    yaml_parser_delete(&parser);
}

static json_t *documents_of(const char *text, size_t len, bool is_lenient, char *why, size_t size) {
    struct reading reading = {.tags = json_object(), .is_lenient = is_lenient};
    json_t *documents = json_array();
    yaml_parser_t parser;
    scan_events(&reading, text, len);
    begin(&parser, text, len);
    for (bool more = true; more && reading.problem == NULL;) {
        if (yaml_parser_load(&parser, &reading.document) == 0) {
            reading.problem = parser.problem != NULL ? parser.problem : "not valid YAML";
            reading.line = parser.problem_mark.line;
            for (size_t i = 0; i < parser.problem_offset && i < len; i++) {
                reading.line += text[i] == '\n'; /* of a wrong encoding it knows the byte only */
            }
            break;
        }
        more = yaml_document_get_root_node(&reading.document) != NULL;
        if (more) {
            json_array_append_new(documents, value_of(&reading, 1, 0));
        }
        yaml_document_delete(&reading.document);
    }
    yaml_parser_delete(&parser);
    json_decref(reading.tags);
    if (reading.problem != NULL) {
        snprintf(why, size, "line %zu: %s", reading.line + 1, reading.problem);
        json_decref(documents);
        return NULL;
    }
    return documents;
}

json_t *sim_spring_documents(const char *text, size_t len, char *why, size_t size) {
    return documents_of(text, len, false, why, size);
}

json_t *sim_lenient_yaml_documents(const char *text, size_t len, char *why, size_t size) {
    return documents_of(text, len, true, why, size);
}
