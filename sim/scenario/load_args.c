/* Exporter arguments: YAML to the JSON text that a plugin gets. Scalars are typed by the core
 * schema of YAML 1.2; what 1.1 would type differently has been refused before. */
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/scenario/loader.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static size_t span_digits(const char *text) {
    return strspn(text, "0123456789");
}

/* Is `text` [-+]? digits with an optional point and exponent, at least one digit? */
static bool is_number(const char *text, bool *ret_whole) {
    text += *text == '-' || *text == '+' ? 1 : 0;
    size_t before = span_digits(text);
    text += before;
    size_t after = 0;
    bool point = *text == '.';
    if (point) {
        after = span_digits(++text);
        text += after;
    }
    if (before + after == 0) {
        return false;
    }
    bool exponent = *text == 'e' || *text == 'E';
    if (exponent) {
        text += text[1] == '-' || text[1] == '+' ? 2 : 1;
        size_t digits = span_digits(text);
        if (digits == 0) {
            return false;
        }
        text += digits;
    }
    *ret_whole = !point && !exponent;
    return *text == '\0';
}

static bool fits_64_bits(const char *text) {
    bool negative = *text == '-';
    text += *text == '-' || *text == '+' ? 1 : 0;
    uint64_t limit = negative ? (uint64_t)INT64_MAX + 1 : (uint64_t)INT64_MAX;
    uint64_t value = 0;
    for (; *text != '\0'; text++) {
        uint64_t digit = (uint64_t)(*text - '0');
        if (value > (limit - digit) / 10) {
            return false;
        }
        value = value * 10 + digit;
    }
    return true;
}

/* JSON wants a digit on both sides of the point and no plus sign. */
static void append_number(struct text *json, const char *text) {
    if (*text == '-') {
        text_add(json, "-");
    }
    text += *text == '-' || *text == '+' ? 1 : 0;
    size_t before = span_digits(text);
    text_put(json, (text_view){before == 0 ? "0" : text, before == 0 ? 1 : before});
    text += before;
    if (*text == '.') {
        size_t after = span_digits(++text);
        text_add(json, ".");
        text_put(json, (text_view){after == 0 ? "0" : text, after == 0 ? 1 : after});
        text += after;
    }
    text_add(json, text);
}

static bool is_word(const char *text, const char *a, const char *b, const char *c) {
    return strcmp(text, a) == 0 || strcmp(text, b) == 0 || strcmp(text, c) == 0;
}

/* In JSON's spelling; NULL if the plain scalar is neither null nor a boolean. */
static const char *keyword_of(const struct sim_yaml_node *node) {
    return node->len == 0 || is_word(node->text, "null", "Null", "NULL") ? "null"
           : is_word(node->text, "true", "True", "TRUE")                 ? "true"
           : is_word(node->text, "false", "False", "FALSE")              ? "false"
                                                                         : NULL;
}

bool sim_arg_is_literal(const struct sim_yaml_node *node) {
    bool whole = false;
    return node->plain && node->text != NULL &&
           (keyword_of(node) != NULL || is_number(node->text, &whole));
}

static bool is_not_finite(const char *text) {
    text += *text == '-' || *text == '+' ? 1 : 0;
    return is_word(text, ".inf", ".Inf", ".INF") || is_word(text, ".nan", ".NaN", ".NAN");
}

static bool check_ambiguous(struct sim_loader *loader, const struct sim_yaml_node *node) {
    const char *why = sim_yaml_ambiguous(node);
    if (why == NULL) {
        return true;
    }
    struct sim_diagnostic *entry =
        sim_load_error(loader, node, SIM_WG_AMBIGUOUS, "`%.60s` is %s", node->text, why);
    sim_diagnostic_help(entry, "if you mean a string, write \"%.60s\" in quotes", node->text);
    return false;
}

static void append_plain(struct sim_loader *loader, const struct sim_yaml_node *node,
                         struct text *json) {
    bool whole = false;
    if (!check_ambiguous(loader, node)) {
        return;
    }
    const char *keyword = keyword_of(node);
    if (keyword != NULL) {
        text_add(json, keyword);
    } else if (is_not_finite(node->text)) {
        sim_load_error(loader, node, SIM_WG_JSON, "`%.20s` cannot be written as JSON",
                       node->text);
    } else if (is_number(node->text, &whole)) {
        if (whole && !fits_64_bits(node->text)) {
            struct sim_diagnostic *entry = sim_load_error(
                loader, node, SIM_WG_JSON, "`%.60s` does not fit in 64 bits", node->text);
            sim_diagnostic_help(entry, "if you mean a string, put it in quotes");
        }
        append_number(json, node->text);
    } else {
        text_quoted(json, (text_view){node->text, node->len});
    }
}

static void append_node(struct sim_loader *loader, const struct sim_yaml_node *node,
                        struct text *json);

static void append_mapping(struct sim_loader *loader, const struct sim_yaml_node *node,
                           struct text *json) {
    text_add(json, "{");
    for (uint32_t i = 0; i + 1 < node->item_count; i += 2) {
        const struct sim_yaml_node *key = node->items[i];
        size_t length = sim_path_push_key(loader, key->text);
        check_ambiguous(loader, key);
        text_add(json, i == 0 ? "" : ",");
        text_quoted(json, (text_view){key->text, key->len});
        text_add(json, ":");
        append_node(loader, node->items[i + 1], json);
        sim_path_pop(loader, length);
    }
    text_add(json, "}");
}

/* Depth is bounded by the parser of the tree. */
static void append_node(struct sim_loader *loader, const struct sim_yaml_node *node,
                        struct text *json) {
    uint64_t count;
    if (node->kind == SIM_YAML_MAPPING) {
        append_mapping(loader, node, json);
    } else if (node->kind == SIM_YAML_SEQUENCE) {
        text_add(json, "[");
        for (uint32_t i = 0; i < node->item_count; i++) {
            size_t length = sim_path_push_index(loader, i);
            text_add(json, i == 0 ? "" : ",");
            append_node(loader, node->items[i], json);
            sim_path_pop(loader, length);
        }
        text_add(json, "]");
    } else if (loader->in_builtin_args && strchr(node->text, ',') != NULL &&
               cli_parse_count(node->text, INT64_MAX, &count)) {
        text_int(json, (int64_t)count);
    } else if (node->plain) {
        append_plain(loader, node, json);
    } else {
        text_quoted(json, (text_view){node->text, node->len});
    }
}

void sim_read_args(struct sim_loader *loader, const struct sim_yaml_node *node,
                   const struct sim_field *field, void *target) {
    if (!sim_need_kind(loader, node, SIM_YAML_MAPPING)) {
        return;
    }
    struct text json = {0};
    append_mapping(loader, node, &json);
    char **member = (char **)((char *)target + field->offset);
    free(*member);
    *member = text_terminate(&json);
}
