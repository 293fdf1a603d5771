/* See inherited_limits.h. */
#include "sim/scenario/inherited_limits.h"

#include "sim/base/memory.h"

#include <string.h>

enum { KEEP, DROP };

typedef struct sim_yaml_node yaml_node;

static const char *const names[] = {[KEEP] = "keep", [DROP] = "drop"};
const struct sim_words sim_inherited_expect_words = {names, SIM_COUNT_OF(names)};

static const char *text_at(const yaml_node *entry, const char *key) {
    const yaml_node *value = entry->kind == SIM_YAML_MAPPING ? sim_find_key(entry, key) : NULL;
    return value != NULL && value->text != NULL ? value->text : "";
}

/* "timeWithoutLeader", or "logBytes" for an entry that needs no name. */
static const char *name_of(const yaml_node *entry) {
    static const char *const keys[] = {"name", "figure", "event", "invariant", "that"};
    const char *name = "";
    for (size_t i = 0; name[0] == '\0' && i < SIM_COUNT_OF(keys); i++) {
        name = text_at(entry, keys[i]);
    }
    return name;
}

static bool has_only(const yaml_node *entry, const char *bound, const char *other) {
    return text_at(entry, bound)[0] != '\0' && text_at(entry, other)[0] == '\0';
}

/* Whether both limit the same thing, whatever their values. A maximum replaces no minimum. */
static bool is_same_subject(const yaml_node *a, const yaml_node *b) {
    static const char *const keys[] = {"exporter", "service", "step", "at", "per"};
    bool is_same = strcmp(name_of(a), name_of(b)) == 0 &&
                   !(has_only(a, "min", "max") && has_only(b, "max", "min")) &&
                   !(has_only(a, "max", "min") && has_only(b, "min", "max"));
    for (size_t i = 0; i < SIM_COUNT_OF(keys); i++) {
        is_same = is_same && strcmp(text_at(a, keys[i]), text_at(b, keys[i])) == 0;
    }
    return is_same;
}

static bool is_overridden(const yaml_node *entry, const yaml_node *own, uint32_t own_count) {
    bool found = false;
    for (uint32_t i = 0; i < own_count && !found; i++) {
        found = is_same_subject(entry, own->items[i]);
    }
    return found;
}

static void keep(yaml_node *own, const yaml_node *inherited) {
    uint32_t count = own->item_count;
    own->items = (yaml_node **)sim_must_realloc(
        (void *)own->items, ((size_t)count + inherited->item_count + 1) * sizeof(yaml_node *));
    for (uint32_t i = 0; i < inherited->item_count; i++) {
        if (!is_overridden(inherited->items[i], own, count)) {
            own->items[own->item_count++] = inherited->items[i];
        }
    }
}

static yaml_node *list_in(const yaml_node *root, const char *key) {
    const yaml_node *list = sim_key_in(root, key);
    return list != NULL && list->kind == SIM_YAML_SEQUENCE ? (yaml_node *)(uintptr_t)list : NULL;
}

void sim_drop_stale_tolerations(const yaml_node *own, const yaml_node *base) {
    yaml_node *list = list_in(base, "tolerate");
    uint32_t kept = 0;
    for (uint32_t i = 0; list != NULL && i < list->item_count; i++) {
        yaml_node *entry = list->items[i];
        if ((sim_key_in(entry, "fault") == NULL || sim_key_in(own, "faults") == NULL) &&
            (sim_key_in(entry, "step") == NULL || sim_key_in(own, "steps") == NULL)) {
            list->items[kept++] = entry;
        }
    }
    if (list != NULL) {
        list->item_count = kept;
    }
}

void sim_inherit_limits(struct sim_diagnostics *file, const yaml_node *own, const yaml_node *base) {
    const yaml_node *key = sim_find_key(own, SIM_INHERITED_EXPECT);
    const yaml_node *inherited = list_in(base, "expect");
    const char *choice = text_at(own, SIM_INHERITED_EXPECT);
    yaml_node *list = list_in(own, "expect");
    bool keeps = strcmp(choice, names[KEEP]) == 0;
    if (key != NULL && !keeps && strcmp(choice, names[DROP]) != 0) {
        sim_diagnostics_add(file, SIM_WG_UNKNOWN_VALUE, key->line, key->column,
                            SIM_INHERITED_EXPECT, "expected `keep` or `drop`");
    } else if (key != NULL && (base == NULL || (list == NULL && !keeps))) {
        sim_diagnostics_add(file, SIM_WG_MISSING, key->line, key->column, SIM_INHERITED_EXPECT,
                            "this needs %s in the same file",
                            base == NULL ? "`extends`" : "`expect`, which may be an empty list,");
    } else if (list != NULL && inherited != NULL &&
               (keeps || (key == NULL && list->item_count > 0))) {
        keep(list, inherited);
    }
}
