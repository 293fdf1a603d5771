/* See overrides.h. Aliases share nodes, so every node on the path to a key is copied. The loader
 * checks the result, as it would a file. */
#include "sim/scenario/overrides.h"

#include "reports/phrase.h"
#include "reports/findings/replay_line.h"
#include "reports/text.h"
#include "sim/base/units.h"
#include "sim/scenario/schema_fields.h"
#include "sim/scenario/setting_names.h"

#include <stdlib.h>

#define ASSIGNMENT_MAX 4096
#define NAMES_SUGGESTED 32

typedef struct sim_yaml_node node;

struct edit {
    struct sim_yaml_tree *tree;
    struct sim_diagnostics *diagnostics;
    const char *key;
    text_view value;
};

/* --- syntax ----------------------------------------------------------------------------------- */

/* Takes `name`, `.name` or `[name]` off the front. Empty if the text is none of these. */
static text_view take_segment(const char **at) {
    bool has_bracket = **at == '[';
    const char *from = *at + (has_bracket || **at == '.');
    const char *end = from + strcspn(from, has_bracket ? "[]=" : ".[]=");
    if (has_bracket && (*end != ']' || strchr(".[=", end[1]) == NULL)) {
        return text_of("");
    }
    *at = end + has_bracket;
    return text_between(from, end);
}

static bool is_quote(char c) { return c == '"' || c == '\''; }

const char *sim_override_error(const char *assignment) {
    const char *equals = strchr(assignment, '=');
    size_t len = strlen(assignment);
    if (len > ASSIGNMENT_MAX) {
        return "it is longer than 4,096 bytes";
    }
    char *safe = wg_safe_copy(assignment);
    bool is_printable = strcmp(safe, assignment) == 0;
    free(safe);
    if (!is_printable) {
        return "it has a control character, or is not UTF-8";
    }
    if (equals == NULL || equals[1] == '\0') {
        return "a value is missing; write KEY=VALUE, such as cluster.snapshotPeriod=5m";
    }
    if (equals - assignment >= SIM_PATH_MAX) {
        return "the key is too long";
    }
    const char *at = assignment;
    do {
        if (strchr(".[", assignment[0]) != NULL || take_segment(&at).len == 0) {
            return "the key is not a path, such as cluster.disk.size or faults[0].for";
        }
    } while (at < equals);
    if (is_quote(equals[1]) && (equals[2] == '\0' || assignment[len - 1] != equals[1])) {
        return "a closing quote is missing";
    }
    return strchr("[{", equals[1]) != NULL
               ? "the value cannot be a list or a mapping; set each of its keys, or quote a string"
               : NULL;
}

void sim_overrides_add(struct text *list, const char *assignment) {
    text_format(list, "%s\t", assignment);
    text_terminate(list);
}

char *sim_overrides_as_options(const char *list) {
    struct text options = {0};
    for (text_view rest = text_of(list); rest.len > 0;) {
        text_view one = text_cut(&rest, '\t');
        char *assignment = sim_must(strndup(one.ptr, one.len)), *word = wg_shell_word(assignment);
        if (strncmp(assignment, "name=", strlen("name=")) != 0) {
            text_format(&options, WG_SET_OPTION "%s", word);
        }
        free(word);
        free(assignment);
    }
    return text_terminate(&options);
}

/* --- nodes ------------------------------------------------------------------------------------ */

static node *new_node(const struct edit *edit, enum sim_yaml_kind kind) {
    node *made = sim_must_alloc(sizeof *made);
    *made =
        (node){.kind = kind, .line = 1, .column = SIM_COLUMN_OF_OPTION, .next = edit->tree->all};
    return edit->tree->all = made;
}

static node *new_scalar(const struct edit *edit, text_view text) {
    node *made = new_node(edit, SIM_YAML_SCALAR);
    made->plain = text.len < 2 || !is_quote(text.ptr[0]);
    made->len = made->plain ? text.len : text.len - 2;
    made->text = sim_must(strndup(text.ptr + !made->plain, made->len));
    return made;
}

/* With capacity for one more key and its value. */
static node *copy_of(const struct edit *edit, const node *old) {
    node *made = new_node(edit, old->kind);
    made->line = old->line;
    made->column = old->column;
    made->items = (node **)sim_must_zeros((old->item_count + 2) * sizeof(node *));
    for (; made->item_count < old->item_count; made->item_count++) {
        made->items[made->item_count] = old->items[made->item_count];
    }
    return made;
}

static struct sim_diagnostic *reject(const struct edit *edit, uint32_t code, const char *message) {
    return sim_diagnostics_add(edit->diagnostics, code, 1, SIM_COLUMN_OF_OPTION, edit->key, "%s",
                               message);
}

/* --- finding the key -------------------------------------------------------------------------- */

/* The rest of the path if it continues with `name`, which may contain dots; otherwise NULL. */
static const char *after_name(const char *at, const char *name) {
    if (*at == '[') {
        return text_is(take_segment(&at), name) ? at : NULL;
    }
    at += *at == '.';
    size_t len = strlen(name);
    bool is_prefix = len > 0 && strpbrk(name, "[]") == NULL && strncmp(at, name, len) == 0;
    return is_prefix && strchr(".[", at[len]) != NULL ? at + len : NULL;
}

static const char *name_of_entry(const node *entry) {
    static const char *const keys[] = {"fault", "do", "id", "process", "name", "figure", "that"};
    for (size_t i = 0; entry->kind == SIM_YAML_MAPPING && i < SIM_COUNT_OF(keys); i++) {
        const node *name = sim_find_key(entry, keys[i]);
        if (name != NULL && name->text != NULL) {
            return name->text;
        }
    }
    return "";
}

static void reject_entry(const struct edit *edit, const node *list, const char *wanted,
                         uint32_t matches) {
    struct wg_phrase entries = {""};
    for (uint32_t i = 0; i < list->item_count && i < NAMES_SUGGESTED; i++) {
        wg_phrase_add(&entries, "%s [%u] %s", i == 0 ? "" : ",", i, name_of_entry(list->items[i]));
    }
    struct wg_phrase message = matches > 1 ? wg_phrase("several entries have this name")
                                           : wg_phrase("the list has no entry `%s`", wanted);
    sim_diagnostic_help(reject(edit, SIM_WG_REFERENCE, message.text), "%s%s",
                        list->item_count == 0 ? "add one to the file"
                                              : "select one by index or name:",
                        entries.text);
}

/* By index or name. The only entry of a list needs neither. */
static node **find_entry(const struct edit *edit, node *list, const char **at) {
    const char *rest = *at, *after_match = NULL;
    text_view segment = take_segment(&rest);
    struct wg_phrase wanted = wg_phrase("%.*s", TEXT_ARG(segment));
    uint64_t index = 0;
    uint32_t matches = 0;
    bool is_index = cli_parse_u64(wanted.text, UINT64_MAX, &index);
    for (uint32_t i = 0; !is_index && i < list->item_count; i++) {
        const char *after = after_name(*at, name_of_entry(list->items[i]));
        if (after != NULL && *after != '\0') {
            after_match = after;
            index = i;
            matches++;
        }
    }
    if (matches == 1 || (is_index && index < list->item_count)) {
        *at = is_index ? rest : after_match;
        return &list->items[index];
    }
    if (!is_index && **at != '[' && list->item_count == 1) {
        const char *name = name_of_entry(list->items[0]);
        struct wg_phrase as_key = wg_phrase("%.*s", (int)(rest - edit->key), edit->key);
        if (*rest == '\0' || cli_field_find(as_key.text) != NULL ||
            sim_nearest(wanted.text, &name, 1) == NULL) {
            return &list->items[0];
        }
    }
    reject_entry(edit, list, wanted.text, matches);
    return NULL;
}

/* Adds the key if it is missing; its value is then NULL. */
static node **find_member(const struct edit *edit, node *mapping, const char **at) {
    for (uint32_t i = 0; i + 1 < mapping->item_count; i += 2) {
        const char *rest = after_name(*at, mapping->items[i]->text);
        if (rest != NULL && (*rest == '\0' || mapping->items[i + 1]->kind != SIM_YAML_SCALAR)) {
            *at = rest;
            return &mapping->items[i + 1];
        }
    }
    node *key = new_scalar(edit, take_segment(at));
    if (sim_find_key(mapping, key->text) != NULL) {
        reject(edit, SIM_WG_WRONG_KIND,
               wg_phrase("`%s` is a single value here, which has no keys", key->text).text);
        return NULL;
    }
    mapping->items[mapping->item_count++] = key;
    return &mapping->items[mapping->item_count++];
}

struct search {
    const char *key;
    struct wg_phrase found;
};

static void match_ending(void *ctx, const char *path, const struct sim_field *field) {
    struct search *search = ctx;
    (void)field;
    for (const char *dot = strchr(path, '.'); dot != NULL; dot = strchr(dot + 1, '.')) {
        if (strcmp(dot + 1, search->key) == 0) {
            wg_phrase_add(&search->found, "%s`%s`", search->found.text[0] ? " or " : "", path);
        }
    }
}

/* Mistakes for which the loader's message would not help. */
static bool check_section(const struct edit *edit) {
    struct wg_phrase section = wg_phrase("%.*s", (int)strcspn(edit->key, ".["), edit->key);
    const struct sim_field *field = cli_field_find(section.text);
    struct search search = {.key = edit->key};
    if (sim_is_deployment_name(edit->key)) {
        sim_diagnostic_help(reject(edit, SIM_WG_UNKNOWN_KEY, "no scenario key has this name"),
                            "`waggle explain cluster` lists the settings that Waggle simulates");
        return false;
    }
    if (field == NULL) {
        cli_fields_walk(match_ending, &search);
        if (search.found.text[0] != '\0') {
            sim_diagnostic_help(reject(edit, SIM_WG_UNKNOWN_KEY, "unknown key"), "did you mean %s?",
                                search.found.text);
        }
        return search.found.text[0] == '\0';
    }
    bool is_list = field->shape == SIM_SHAPE_LIST || field->shape == SIM_SHAPE_FAULTS ||
                   field->shape == SIM_SHAPE_EXPECTS || field->shape == SIM_SHAPE_EXPORTERS;
    if (is_list && sim_find_key(edit->tree->root, section.text) == NULL) {
        reject(edit, SIM_WG_REFERENCE, wg_phrase("the file has no `%s`", section.text).text);
        return false;
    }
    return true;
}

static bool apply(const struct edit *edit) {
    node **slot = &edit->tree->root;
    for (const char *at = edit->key; *at != '\0';) {
        if (*slot != NULL && (*slot)->kind == SIM_YAML_SCALAR) {
            reject(edit, SIM_WG_WRONG_KIND, "the entry is a single value, which has no keys");
            return false;
        }
        node *parent = copy_of(edit, *slot != NULL ? *slot : new_node(edit, SIM_YAML_MAPPING));
        *slot = parent;
        slot = parent->kind == SIM_YAML_MAPPING ? find_member(edit, parent, &at)
                                                : find_entry(edit, parent, &at);
        if (slot == NULL) {
            return false;
        }
    }
    if (*slot != NULL && (*slot)->column == SIM_COLUMN_OF_OPTION) {
        reject(edit, SIM_WG_DUPLICATE_KEY, "two options set this key");
        return false;
    }
    *slot = new_scalar(edit, edit->value);
    return true;
}

bool sim_overrides_apply(const char *list, struct sim_yaml_tree *tree,
                         struct sim_diagnostics *diagnostics) {
    if (list == NULL || tree->root->kind != SIM_YAML_MAPPING) {
        return true; /* the loader reports a malformed file */
    }
    for (text_view rest = text_of(list); rest.len > 0;) {
        text_view value = text_cut(&rest, '\t'), path = text_cut(&value, '=');
        struct wg_phrase name = wg_phrase("%.*s", TEXT_ARG(path));
        struct wg_phrase key = sim_scenario_key_for(name.text, tree->root);
        struct edit edit = {tree, diagnostics, key.text, value};
        if (!check_section(&edit) || !apply(&edit)) {
            return false;
        }
    }
    return true;
}
