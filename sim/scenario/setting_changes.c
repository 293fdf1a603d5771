/* See setting_changes.h. Walks both documents together. */
#include "sim/scenario/setting_changes.h"

#include "reports/fields.h"
#include "reports/phrase.h"
#include "reports/result_json.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/scenario/extends.h"
#include "sim/scenario/old_settings.h"
#include "sim/scenario/origin.h"
#include "sim/scenario/periods.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/schema_fields.h"
#include "sim/scenario/time_range.h"
#include "sim/scenario/writer.h"

#include <jansson.h>

#define WITHOUT_EFFECT "apiVersion name question origin seeds caveats"

typedef struct sim_yaml_node node;

struct walk {
    json_t *changes;
    const node *directories[2]; /* with which the relative paths of each copy begin, or NULL */
};

struct path {
    struct wg_phrase key, field; /* with and without the entries of lists */
};

static uint32_t count_of(const node *any, enum sim_yaml_kind kind) {
    return any != NULL && any->kind == kind ? any->item_count : 0;
}

/* "5/s" for "18000/h". */
static json_t *normalised(const char *text) {
    const struct sim_quantity *const kinds[] = {&sim_durations, &sim_sizes, &sim_rates};
    char shortest[SIM_QUANTITY_BYTES];
    for (size_t i = 0; i < SIM_COUNT_OF(kinds); i++) {
        int64_t value = sim_compact_quantity_value(kinds[i], text);
        if (value > 0) {
            sim_quantity_format(kinds[i], (uint64_t)value, shortest);
            return json_string(shortest);
        }
    }
    int64_t share = sim_compact_quantity_value(&sim_percentages, text);
    return share >= 0 && strchr(text, '%') != NULL ? json_sprintf("%g%%", (double)share / 1e4)
                                                   : wg_json_text(text);
}

/* Copies leave out some keys that have their default. */
static json_t *value_of(const node *value, const node *directory, const struct path *path) {
    if (value == NULL) {
        const struct sim_field *field = cli_field_find(path->field.text);
        const char *text = field != NULL ? field->standard : NULL;
        if (text == NULL || strpbrk(text, " [") != NULL) {
            return json_null();
        }
        text += text[0] == '"';
        return normalised(wg_phrase("%.*s", (int)strcspn(text, "\""), text).text);
    }
    if (value->text == NULL) {
        return json_null();
    }
    size_t len = directory != NULL ? directory->len : 0;
    if (len > 0 && strncmp(value->text, directory->text, len) == 0 &&
        strchr("/", value->text[len]) != NULL) {
        return wg_json_text(wg_phrase(".%s", value->text + len).text);
    }
    return normalised(value->text);
}

static void note(const struct walk *walk, const struct path *path, json_t *before, json_t *after) {
    if (!json_equal(before, after)) {
        json_array_append_new(walk->changes,
                              json_pack("{s:o, s:O, s:O}", "key", wg_json_text(path->key.text),
                                        "before", before, "after", after));
    }
    json_decref(before);
    json_decref(after);
}

static void compare(const struct walk *walk, const struct path *path, const node *a, const node *b);

static void compare_member(const struct walk *walk, struct path path, const char *key,
                           const node *a, const node *b) {
    bool is_top = path.key.text[0] == '\0';
    /* A copy states all that its preset decides. */
    if (!sim_is_listed(is_top ? WITHOUT_EFFECT : "preset", key)) {
        wg_phrase_add(&path.key, "%s%s", is_top ? "" : ".", key);
        wg_phrase_add(&path.field, "%s%s", is_top ? "" : ".", key);
        compare(walk, &path, sim_key_in(a, key), sim_key_in(b, key));
    }
}

/* The first value of an entry says what it is: its id, process or fault. */
static json_t *title_of(const node *entry) {
    if (entry == NULL) {
        return json_null();
    }
    const char *text = count_of(entry, SIM_YAML_MAPPING) > 1 ? entry->items[1]->text : entry->text;
    return wg_json_text(text != NULL ? text : "an entry");
}

static void compare(const struct walk *walk, const struct path *path, const node *a,
                    const node *b) {
    if ((a != NULL && a->text != NULL) || (b != NULL && b->text != NULL)) {
        note(walk, path, value_of(a, walk->directories[0], path),
             value_of(b, walk->directories[1], path));
    }
    for (uint32_t i = 0; i < count_of(a, SIM_YAML_MAPPING); i += 2) {
        compare_member(walk, *path, a->items[i]->text, a, b);
    }
    for (uint32_t i = 0; i < count_of(b, SIM_YAML_MAPPING); i += 2) {
        if (sim_key_in(a, b->items[i]->text) == NULL) {
            compare_member(walk, *path, b->items[i]->text, a, b);
        }
    }
    uint32_t in_a = count_of(a, SIM_YAML_SEQUENCE), in_b = count_of(b, SIM_YAML_SEQUENCE);
    for (uint32_t i = 0; i < in_a || i < in_b; i++) {
        struct path entry = {wg_phrase("%s[%u]", path->key.text, i), path->field};
        if (i < in_a && i < in_b) {
            compare(walk, &entry, a->items[i], b->items[i]);
        } else {
            note(walk, &entry, title_of(i < in_a ? a->items[i] : NULL),
                 title_of(i < in_b ? b->items[i] : NULL));
        }
    }
}

static bool parse(const char *path, struct sim_yaml_tree *tree) {
    struct sim_diagnostics file = {0};
    bool good = sim_scenario_read(path, &file) == 0 && sim_yaml_parse_extended(&file, tree) &&
                sim_migrate(tree, &file, true);
    sim_diagnostics_done(&file);
    return good && tree->root->kind == SIM_YAML_MAPPING;
}

/* As sim_least_free_entry, for a file that may no longer load. */
static struct sim_timed_entry least_free_entry(const node *root) {
    static const char *const lists[][2] = {{"faults", "fault"}, {"steps", "do"}};
    struct sim_timed_entry least = {0};
    for (size_t k = 0; k < SIM_COUNT_OF(lists); k++) {
        const node *list = sim_key_in(root, lists[k][0]);
        for (uint32_t i = 0; i < count_of(list, SIM_YAML_SEQUENCE); i++) {
            const node *at = sim_key_in(list->items[i], "at");
            const node *name = sim_key_in(list->items[i], lists[k][1]);
            struct sim_timed_entry entry = {.name = name != NULL ? name->text : NULL,
                                            .follows_event = at == NULL};
            if (at == NULL ||
                (at->text != NULL && sim_parse_time_range(at->text, &entry.at, &entry.range))) {
                least = sim_less_free_entry(least, entry);
            }
        }
    }
    return least;
}

/* `root` is the scenario of the side, which is "before" or "after". */
static void add_caveats(json_t *changes, const char *side, const node *root) {
    const node *window = sim_key_in(root, "anyMoment");
    wg_time any_moment = window != NULL && window->text != NULL
                             ? sim_quantity_value(&sim_durations, window->text)
                             : 0;
    bool has_any_phase =
        (window == NULL || (window->text != NULL && strcmp(window->text, "timers") == 0)) &&
        !least_free_entry(root).follows_event;
    json_t *change;
    size_t i;
    json_array_foreach(changes, i, change) {
        const char *key = wg_text_field(change, "key");
        if (has_any_phase && sim_period_has_any_phase(key)) {
            continue;
        }
        wg_time period = sim_period_of(key, wg_text_field(change, side));
        struct wg_phrase caveat =
            sim_moment_caveat(least_free_entry(root), any_moment > 0 ? any_moment : 0, period);
        if (caveat.text[0] != '\0') {
            json_object_set_new(change, "caveat", wg_json_text(caveat.text));
        }
    }
}

json_t *sim_setting_changes(const char *before_path, const char *after_path) {
    struct sim_yaml_tree before = {0}, after = {0};
    struct walk walk = {0};
    if (parse(before_path, &before) && parse(after_path, &after)) {
        walk = (struct walk){
            sim_must(json_array()),
            {sim_working_directory_of(before.root), sim_working_directory_of(after.root)}};
        compare(&walk, &(struct path){{""}, {""}}, before.root, after.root);
        add_caveats(walk.changes, "before", before.root);
        add_caveats(walk.changes, "after", after.root);
    }
    sim_yaml_free(&before);
    sim_yaml_free(&after);
    return walk.changes;
}
