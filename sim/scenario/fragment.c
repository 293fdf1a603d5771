/* See fragment.h. The scenario's own readers do the work, on a shallow copy of it. */
#include "sim/scenario/fragment.h"

#include "sim/base/memory.h"
#include "sim/run/faults/fault.h"
#include "sim/scenario/loader.h"

#include <stdlib.h>
#include <string.h>

struct fragment {
    struct sim_diagnostics diagnostics;
    struct sim_yaml_tree tree;
    struct sim_scenario scenario;
    struct sim_loader loader;
};

/* `name` takes the place of a file's name in errors. */
static struct fragment *open_fragment(const struct sim_scenario *scenario, const char *name,
                                      const char *yaml) {
    struct fragment *f = sim_must_zeros(sizeof *f);
    f->diagnostics.file = sim_must_copy(name);
    f->diagnostics.source = sim_must_copy(yaml);
    f->diagnostics.source_len = strlen(yaml);
    f->scenario = *scenario;
    f->scenario.faults = NULL;
    f->scenario.steps = NULL;
    f->scenario.fault_count = f->scenario.step_count = 0;
    f->loader = (struct sim_loader){.diagnostics = &f->diagnostics, .scenario = &f->scenario};
    if (sim_yaml_parse(&f->diagnostics, &f->tree)) {
        f->loader.root = f->tree.root;
        sim_need_kind(&f->loader, f->tree.root, SIM_YAML_MAPPING);
    }
    return f;
}

/* A warning counts too: it says that the entry would have no effect. */
static bool is_valid(const struct fragment *f) {
    return f->diagnostics.count == 0;
}

static char *close_fragment(struct fragment *f) {
    char *errors = NULL;
    size_t len = 0;
    if (!is_valid(f)) {
        FILE *out = sim_must(open_memstream(&errors, &len));
        sim_diagnostics_print(&f->diagnostics, out);
        fclose(out);
    }
    free(f->scenario.faults);
    free(f->scenario.steps);
    sim_yaml_free(&f->tree);
    sim_diagnostics_done(&f->diagnostics);
    free(f);
    return errors;
}

static void reject(struct fragment *f, const struct sim_yaml_node *node, const char *what) {
    struct sim_diagnostic *entry = sim_load_error(
        &f->loader, node, SIM_WG_CONFLICT, "`%s` cannot be added to a running scenario", what);
    sim_diagnostic_help(entry, "put this entry in the scenario's file");
}

static void reject_key(struct fragment *f, const char *key) {
    const struct sim_yaml_node *node = is_valid(f) ? sim_find_key(f->tree.root, key) : NULL;
    if (node != NULL) {
        reject(f, node, key);
    }
}

/* The checkers and the brokers are set up for these before the run. */
static void reject_action(struct fragment *f, const char *action) {
    const struct sim_yaml_node *node = is_valid(f) ? sim_find_key(f->tree.root, "do") : NULL;
    if (node != NULL && node->text != NULL && strcmp(node->text, action) == 0) {
        reject(f, node, action);
    }
}

/* Reads the mapping as the only entry of a list, with a placeholder for its time. */
static void read_entry(struct fragment *f, sim_reader read_list) {
    reject_key(f, "after");
    reject_key(f, "at");
    if (!is_valid(f)) {
        return;
    }
    char key_text[] = "at", time_text[] = "0s";
    struct sim_yaml_node key = {.plain = true, .text = key_text, .len = strlen(key_text)};
    struct sim_yaml_node time = {.plain = true, .text = time_text, .len = strlen(time_text)};
    struct sim_yaml_node entry = *f->tree.root, *entries[] = {&entry};
    struct sim_yaml_node list = {.kind = SIM_YAML_SEQUENCE, .items = entries, .item_count = 1};
    entry.items = (struct sim_yaml_node **)sim_must_zeros((entry.item_count + 2) * sizeof(void *));
    for (uint32_t i = 0; i < entry.item_count; i++) {
        entry.items[i] = f->tree.root->items[i];
    }
    entry.items[entry.item_count++] = &key;
    entry.items[entry.item_count++] = &time;
    read_list(&f->loader, &list, NULL, &f->scenario);
    free((void *)entry.items);
    for (uint32_t i = 0; i < f->diagnostics.count; i++) { /* the user wrote no list */
        char *path = f->diagnostics.entries[i].path;
        const char *key_path = path + strspn(path, "[0].");
        memmove(path, key_path, strlen(key_path) + 1);
    }
}

static void check_fault(struct fragment *f, const struct sim_fault_row *row) {
    const struct sim_yaml_node *name = sim_find_key(f->tree.root, "fault");
    if (row->targets == SIM_TARGETS_SHARED && f->scenario.cluster.store.on == 0) {
        sim_load_error(&f->loader, name, SIM_WG_CONFLICT, "`%s` needs `cluster.backup.store`",
                       row->name);
    }
    if (strncmp(row->name, "db.", 3) == 0) { /* the proxy must follow connections from the start */
        reject(f, name, row->name);
    }
}

char *sim_fragment_fault(const struct sim_scenario *scenario, const char *yaml,
                         struct sim_fault_options *ret_fault) {
    struct fragment *f = open_fragment(scenario, "fault", yaml);
    reject_key(f, "repeat");
    read_entry(f, sim_read_faults);
    if (is_valid(f)) {
        *ret_fault = f->scenario.faults[0];
        check_fault(f, sim_fault_row(ret_fault->kind));
    }
    return close_fragment(f);
}

char *sim_fragment_step(const struct sim_scenario *scenario, const char *yaml,
                        struct sim_step_options *ret_step) {
    struct fragment *f = open_fragment(scenario, "step", yaml);
    reject_action(f, "upgrade");
    reject_action(f, "copySink");
    reject_key(f, "build");
    read_entry(f, sim_read_steps);
    if (is_valid(f)) {
        *ret_step = f->scenario.steps[0];
    } else if (f->scenario.step_count > 0) {
        free(f->scenario.steps[0].request);
        free(f->scenario.steps[0].body);
    }
    return close_fragment(f);
}

/* Also removes that key from the mapping. */
static void take_limit(struct fragment *f, wg_time *limit) {
    static const struct sim_field field = {
        .key = "within", .min = 1, .max = (uint64_t)(30 * 24 * 60 * WG_MINUTE)};
    struct sim_yaml_node *root = f->tree.root;
    for (uint32_t i = 0; is_valid(f) && i < root->item_count; i += 2) {
        if (root->items[i]->text != NULL && strcmp(root->items[i]->text, field.key) == 0) {
            size_t path = sim_path_push_key(&f->loader, field.key);
            sim_read_duration(&f->loader, root->items[i + 1], &field, limit);
            sim_path_pop(&f->loader, path);
            root->item_count -= 2;
            root->items[i] = root->items[root->item_count];
            root->items[i + 1] = root->items[root->item_count + 1];
            return;
        }
    }
}

char *sim_fragment_condition(const struct sim_scenario *scenario, const char *yaml,
                             struct sim_fault_options *ret_condition, wg_time *limit) {
    struct fragment *f = open_fragment(scenario, "condition", yaml);
    *ret_condition = (struct sim_fault_options){.exporter = -1};
    reject_key(f, "since");
    reject_key(f, "previous");
    reject_key(f, "step");
    take_limit(f, limit);
    for (size_t i = 0; is_valid(f) && i < sim_fault_keys.count; i++) {
        const struct sim_field *field = &sim_fault_keys.fields[i];
        if (strcmp(field->key, "after") == 0) {
            field->read(&f->loader, f->tree.root, field, ret_condition);
        }
    }
    return close_fragment(f);
}
