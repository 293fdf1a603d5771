/* An upgrade's `build` names only what changes. It is laid over the exporter's entry and its
 * earlier builds, and the result is read like an entry of `exporters`. */
#include "sim/scenario/load_upgrades.h"

#include "sim/base/memory.h"
#include "sim/scenario/load_sequences.h"
#include "sim/scenario/load_program.h"
#include "sim/world/spec/step_table.h"
#include "sim/world/spec/upgrades.h"

#include <stdlib.h>
#include <string.h>

/* --- builds ----------------------------------------------------------------------------------- */

/* Adds the keys of `from` that `merged` does not have yet. It borrows their nodes. */
static void inherit(struct sim_yaml_node *merged, const struct sim_yaml_node *from) {
    for (uint32_t i = 0; from != NULL && i < from->item_count; i += 2) {
        if (sim_find_key(merged, from->items[i]->text) == NULL) {
            size_t bytes = (merged->item_count + 2) * sizeof(struct sim_yaml_node *);
            merged->items = sim_must_realloc(merged->items, bytes);
            merged->items[merged->item_count++] = from->items[i];
            merged->items[merged->item_count++] = from->items[i + 1];
        }
    }
}

/* NULL if the exporter comes from `exportersFrom` alone. */
static const struct sim_yaml_node *entry_of(const struct sim_loader *loader, const char *id) {
    const struct sim_yaml_node *list = sim_find_key(loader->root, "exporters");
    for (uint32_t i = 0; list != NULL && i < list->item_count; i++) {
        const struct sim_yaml_node *own = sim_find_key(list->items[i], "id");
        if (own != NULL && strcmp(own->text, id) == 0) {
            return list->items[i];
        }
    }
    return NULL;
}

static bool has_only_build_keys(struct sim_loader *loader, const struct sim_yaml_node *build) {
    static const char *const fixed[] = {"id", "sink", "isolate"};
    for (size_t i = 0; i < SIM_COUNT_OF(fixed); i++) {
        if (sim_find_key(build, fixed[i]) != NULL) {
            sim_load_error(loader, sim_find_key(build, fixed[i]), SIM_WG_CONFLICT,
                           "an upgrade cannot change an exporter's `%s`", fixed[i]);
            return false;
        }
    }
    return true;
}

static void check_kind(struct sim_loader *loader, const struct sim_yaml_node *node,
                       const struct sim_exporter_options *first,
                       const struct sim_exporter_options *build) {
    bool same_type = first->type == NULL
                         ? build->type == NULL
                         : build->type != NULL && strcmp(first->type, build->type) == 0;
    if (build->from_file) {
        sim_load_error(loader, node, SIM_WG_MISSING,
                       "a new build of an exporter from `exportersFrom` needs `jarPath` and "
                       "`className`");
    } else if (!same_type || (first->program_json == NULL) != (build->program_json == NULL)) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "an upgrade cannot change the `type` of exporter `%s`", first->id);
    }
}

/* The arguments in the broker's configuration apply to the new JAR too. */
static void bind_like(const struct sim_exporter_options *first,
                      struct sim_exporter_options *build) {
    if (!first->from_file || first->bound_args_json == NULL || build->program_json == NULL) {
        return;
    }
    json_t *program = json_loads(build->program_json, 0, NULL);
    json_t *bound = json_loads(first->bound_args_json, JSON_ALLOW_NUL, NULL);
    free(build->bound_args_json);
    build->bound_args_json = NULL;
    sim_program_set(build, program, bound);
    json_decref(program);
    json_decref(bound);
}

static void read_build(struct sim_loader *loader, const struct sim_yaml_node *list,
                       uint32_t index) {
    struct sim_step_options *steps = loader->scenario->steps;
    const struct sim_exporter_options *first = &loader->scenario->exporters[steps[index].exporter];
    const struct sim_yaml_node *node = sim_find_key(list->items[index], "build");
    if (!sim_need_kind(loader, node, SIM_YAML_MAPPING) || !has_only_build_keys(loader, node)) {
        return;
    }
    struct sim_yaml_node merged = {
        .kind = SIM_YAML_MAPPING, .line = node->line, .column = node->column};
    inherit(&merged, node);
    for (uint32_t i = index; i-- > 0;) {
        if (steps[i].build != NULL && steps[i].exporter == steps[index].exporter) {
            inherit(&merged, sim_find_key(list->items[i], "build"));
        }
    }
    inherit(&merged, entry_of(loader, first->id));
    struct sim_yaml_node key = {.kind = SIM_YAML_SCALAR, .text = (char[]){"id"}, .len = 2};
    struct sim_yaml_node id = {
        .kind = SIM_YAML_SCALAR, .text = first->id, .len = strlen(first->id)};
    struct sim_yaml_node *items[] = {&key, &id};
    inherit(&merged, &(struct sim_yaml_node){.items = items, .item_count = 2});

    uint32_t errors = loader->diagnostics->errors;
    steps[index].build = sim_must_zeros(sizeof *steps[index].build);
    sim_read_exporter_entry(loader, &merged, NULL, steps[index].build);
    if (loader->diagnostics->errors == errors) {
        check_kind(loader, node, first, steps[index].build);
        bind_like(first, steps[index].build);
    }
    free(merged.items);
}

/* --- versions --------------------------------------------------------------------------------- */

static void check_version(struct sim_loader *loader, const struct sim_yaml_node *node,
                          uint32_t from, uint32_t to) {
    const char *const *names = wg_zeebe_version_names;
    if (to == from) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "the cluster already runs version %s",
                       names[from]);
    } else if (to < from) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "a cluster cannot go back from version %s to %s", names[from], names[to]);
    } else if (to > from + 1) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_CONFLICT,
                           "an upgrade from version %s to %s skips a version", names[from],
                           names[to]);
        sim_diagnostic_help(entry, "upgrade to \"%s\" first", names[from + 1]);
    } else if (loader->scenario->cluster.behaviour == WG_BEHAVIOUR_ZEEBE_8_6) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "`behaviour: zeebe-8.6` cannot be combined with version %s", names[to]);
    } else if (loader->scenario->cluster.behaviour == WG_BEHAVIOUR_REPORTED) {
        struct sim_diagnostic *entry = sim_load_error(
            loader, node, SIM_WG_CONFLICT,
            "`behaviour: reported` cannot be combined with an upgrade to another version");
        sim_diagnostic_help(entry, "list the quirks for the whole run under `cluster.quirks`");
    }
}

static wg_time latest_time(const struct sim_scenario *scenario, uint32_t upgrade) {
    const struct sim_step_options *step = &scenario->steps[sim_upgrade_step(scenario, upgrade)];
    return step->at + step->at_range;
}

/* `before`: how many upgrades precede this one. */
static void load_upgrade(struct sim_loader *loader, const struct sim_yaml_node *list,
                         uint32_t index, uint32_t before) {
    const struct sim_scenario *scenario = loader->scenario;
    const struct sim_step_options *step = &scenario->steps[index];
    const struct sim_yaml_node *node = list->items[index];
    if (before == SIM_UPGRADES_MAX) {
        sim_load_error(loader, node, SIM_WG_RANGE, "a scenario can have at most %u upgrades",
                       SIM_UPGRADES_MAX);
    } else if (before > 0 && scenario->steps[sim_upgrade_step(scenario, before)].follows &&
               !sim_step_follows(scenario, index, sim_upgrade_step(scenario, before))) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "the previous upgrade has no fixed time, so this one must be in the same "
                       "sequence");
    } else if (before > 0 && latest_time(scenario, before) > step->at) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "upgrades must be listed in the order of their times%s",
                       scenario->steps[sim_upgrade_step(scenario, before)].at > step->at
                           ? ""
                           : ", and their ranges must not overlap");
    }
    if (sim_find_key(node, "version") != NULL) {
        size_t length = sim_path_push_key(loader, "version");
        check_version(loader, sim_find_key(node, "version"), sim_version_after(scenario, before),
                      step->version);
        sim_path_pop(loader, length);
    }
    if (sim_find_key(node, "build") != NULL) {
        size_t length = sim_path_push_key(loader, "build");
        read_build(loader, list, index);
        sim_path_pop(loader, length);
    }
}

static void check_available(struct sim_loader *loader, const struct sim_yaml_node *node,
                            const struct sim_step_options *step) {
    const struct sim_scenario *scenario = loader->scenario;
    bool purges = step->action == SIM_STEP_PURGE;
    if (step->action != WG_ADMIN_DELETE_EXPORTER && !purges) {
        return;
    }
    uint32_t upgrades = sim_upgrade_count(scenario);
    uint32_t index = (uint32_t)(step - scenario->steps);
    while (upgrades > 0 && latest_time(scenario, upgrades) >= step->at &&
           !sim_step_follows(scenario, index, sim_upgrade_step(scenario, upgrades))) {
        upgrades--;
    }
    uint32_t version = sim_version_after(scenario, upgrades);
    const struct wg_zeebe_traits *traits = &wg_zeebe_traits[version];
    if (!(purges ? traits->purge : traits->exporter_deletion)) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_CONFLICT, "version %s has no `%s`",
                           wg_zeebe_version_names[version], sim_step_name(step->action));
        sim_diagnostic_help(entry, "set `version: \"8.8\"` or later under `cluster`");
    } else if (purges && sim_step_unpurgeable_exporter(scenario) != NULL) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "`purge` is not simulated with `sink.url`, a ring or a receiver, which "
                       "exporter `%s` has",
                       sim_step_unpurgeable_exporter(scenario));
    }
}

void sim_load_upgrades(struct sim_loader *loader, const struct sim_yaml_node *list) {
    const struct sim_scenario *scenario = loader->scenario;
    uint32_t upgrades = 0;
    for (uint32_t i = 0; i < scenario->step_count && upgrades <= SIM_UPGRADES_MAX; i++) {
        size_t length = sim_path_push_index(loader, i);
        if (scenario->steps[i].action == SIM_STEP_UPGRADE) {
            load_upgrade(loader, list, i, upgrades++);
        }
        check_available(loader, list->items[i], &scenario->steps[i]);
        sim_path_pop(loader, length);
    }
}
