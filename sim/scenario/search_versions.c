/* See search_versions.h. A key that is left unknown is rejected by the exporter itself. */
#include "sim/scenario/search_versions.h"

#include "sim/base/memory.h"
#include "sim/scenario/camunda_defaults.h"
#include "sim/scenario/old_settings.h"
#include "sim/scenario/exporter_table.h"
#include "sim/world/spec/upgrades.h"
#include "sim/zeebe/spring/spring_names.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KEYS_MAX 64u /* of one section */

/* Documented keys without an effect here, in any section. */
static const char *const unsimulated[] = {
    "aws",           "awsEnabled",          "clusterName",           "connectTimeout",
    "dateFormat",    "elsRolloverDateFormat", "ignoreMissingData",   "interceptorPlugins",
    "managePolicy",  "proxy",               "replicasByIndexName",   "security",
    "shardsByIndexName", "templatePriority", "urls",                 "usageMetricsMinimumAge",
    "usageMetricsPolicyName"};

struct walk {
    struct sim_loader *loader;
    uint32_t version;
};

static bool is_alike(const char *a, const char *b) {
    return sim_spring_is_alike(sim_spring_name_of(a), sim_spring_name_of(b));
}

const struct sim_field *sim_search_arg_like(const struct sim_table *table, const char *key) {
    for (size_t i = 0; i < table->count; i++) {
        if (is_alike(table->fields[i].key, key)) {
            return &table->fields[i];
        }
    }
    return NULL;
}

/* Such as `bulk.size`. To call that "not simulated" would be wrong. */
static bool is_path_to_argument(const struct sim_table *table, const char *key) {
    char *copy = sim_must_copy(key), *rest;
    const struct sim_field *field = NULL;
    for (char *part = strtok_r(copy, ".", &rest); part != NULL; part = strtok_r(NULL, ".", &rest)) {
        field = table == NULL ? NULL : sim_search_arg_like(table, part);
        table = field == NULL ? NULL : field->table;
    }
    free(copy);
    return field != NULL;
}

static bool is_misspelt(const struct sim_table *table, const char *key) {
    const char *names[KEYS_MAX];
    size_t count = 0;
    for (; count < table->count && count < KEYS_MAX; count++) {
        names[count] = table->fields[count].key;
    }
    return sim_nearest(key, names, count) != NULL;
}

/* A broker ignores unknown keys, and each version adds some. Without a version they are errors. */
static bool is_unsimulated(const struct walk *walk, const struct sim_table *table,
                           const char *key) {
    for (size_t i = 0; i < SIM_COUNT_OF(unsimulated); i++) {
        if (is_alike(unsimulated[i], key)) {
            return true;
        }
    }
    const struct sim_loader *loader = walk->loader;
    bool has_version = loader->scenario->cluster.has_version || loader->args_version != NULL;
    return has_version && !is_misspelt(table, key);
}

static bool is_value_filter(const char *key) {
    return strstr(key, "Inclusion") != NULL || strstr(key, "Exclusion") != NULL;
}

static void add_separated_names(json_t *names, const char *text) {
    while (*(text += strspn(text, ", ")) != '\0') {
        size_t len = strcspn(text, ",");
        while (text[len - 1] == ' ') {
            len--;
        }
        json_array_append_new(names, json_stringn(text, len));
        text += len;
    }
}

/* YAML reads the type Null, without quotes, as no value. */
static json_t *as_name(json_t *item) {
    return json_is_null(item)      ? json_string("Null")
           : json_is_integer(item) ? json_sprintf("%" JSON_INTEGER_FORMAT, json_integer_value(item))
                                   : json_incref(item);
}

json_t *sim_search_arg_names(json_t *value) {
    json_t *names = sim_must(json_array()), *item;
    const char *key;
    if (json_is_string(value)) {
        add_separated_names(names, json_string_value(value));
    } else if (json_is_number(value) || json_is_boolean(value)) {
        json_array_append_new(names, as_name(value));
    }
    for (size_t i = 0; i < json_array_size(value); i++) {
        json_array_append_new(names, as_name(json_array_get(value, i)));
    }
    json_object_foreach(value, key, item) {
        json_array_append_new(names, as_name(key[strspn(key, "0123456789")] == 0 ? item : value));
    }
    return names;
}

bool sim_search_arg_exists(uint32_t version, const char *key) {
    const struct wg_zeebe_traits *traits = &wg_zeebe_traits[version];
    return (traits->exports_for_optimize || strcmp(key, "includeEnabledRecords") != 0) &&
           (traits->optimize_mode ||
            (strcmp(key, "optimizeModeEnabled") != 0 && !is_value_filter(key)));
}

static void warn(struct walk *walk, const struct sim_yaml_node *key, const char *message) {
    struct sim_diagnostic *entry = sim_load_error(walk->loader, key, SIM_WG_IGNORED, "%s", message);
    sim_diagnostics_only_warn(walk->loader->diagnostics, entry);
}

static bool has_process(const struct sim_scenario *scenario, const char *id) {
    bool found = strcmp(id, "one-task") == 0;
    for (uint32_t i = 0; i < scenario->process_count && !found; i++) {
        found = strcmp(scenario->processes[i].id, id) == 0;
    }
    return found;
}

/* `init --from` keeps the IDs of the real processes, and explains that in a caveat. */
static bool has_caveat_on(const struct sim_scenario *scenario, const char *key) {
    bool found = false;
    for (uint32_t i = 0; i < scenario->caveat_count && !found; i++) {
        found = strstr(scenario->caveats[i].text, key) != NULL;
    }
    return found;
}

static void warn_unknown_processes(struct walk *walk, const struct sim_yaml_node *node,
                                   const char *key, const json_t *ids) {
    const struct sim_scenario *scenario = walk->loader->scenario;
    if (strstr(key, "bpmnProcessId") == NULL || has_caveat_on(scenario, key)) {
        return;
    }
    for (size_t i = 0; i < json_array_size(ids); i++) {
        const char *id = json_string_value(json_array_get(ids, i));
        if (id != NULL && !has_process(scenario, id)) {
            char message[200];
            snprintf(message, sizeof message, "`%.120s` matches no process of this scenario", id);
            warn(walk, node, message);
        }
    }
}

static void adapt_section(struct walk *walk, const struct sim_yaml_node *node,
                          const struct sim_table *table, json_t *args);

static void adapt_key(struct walk *walk, const struct sim_yaml_node *key,
                      const struct sim_yaml_node *value, const struct sim_table *table,
                      json_t *args) {
    const struct sim_field *field = sim_search_arg_like(table, key->text);
    if (field == NULL && is_path_to_argument(table, key->text)) {
        sim_diagnostic_help(sim_load_error(walk->loader, key, SIM_WG_UNKNOWN_KEY,
                                           "keys with dots are not supported here"),
                            "use nested mappings, as in `bulk: { size: 100 }`");
    } else if (field == NULL && is_unsimulated(walk, table, key->text)) {
        warn(walk, key, "this argument is not simulated, and has no effect");
        json_object_del(args, key->text);
    } else if (field != NULL && !sim_search_arg_exists(walk->version, field->key)) {
        warn(walk, key, "this argument has no effect, because it needs a later `cluster.version`");
        json_object_del(args, key->text);
    } else if (field != NULL && strcmp(field->key, key->text) != 0 &&
               json_object_get(args, field->key) != NULL) {
        sim_load_error(walk->loader, key, SIM_WG_DUPLICATE_KEY,
                       "`%s` is also given in another spelling", field->key);
    } else if (field != NULL) {
        json_t *member = json_incref(json_object_get(args, key->text));
        if (strcmp(field->key, key->text) != 0) {
            json_object_del(args, key->text);
            json_object_set(args, field->key, member);
        }
        if (field->table != NULL && value->kind == SIM_YAML_MAPPING) {
            adapt_section(walk, value, field->table, member);
        } else if (is_value_filter(field->key)) {
            json_object_set_new(args, field->key, sim_search_arg_names(member));
            warn_unknown_processes(walk, value, field->key, json_object_get(args, field->key));
        }
        json_decref(member);
    }
}

static void adapt_section(struct walk *walk, const struct sim_yaml_node *node,
                          const struct sim_table *table, json_t *args) {
    for (uint32_t i = 0; node != NULL && i + 1 < node->item_count; i += 2) {
        size_t length = sim_path_push_key(walk->loader, node->items[i]->text);
        adapt_key(walk, node->items[i], node->items[i + 1], table, args);
        sim_path_pop(walk->loader, length);
    }
}

static bool has_type(const struct sim_exporter_options *exporter, const char *type) {
    return exporter->type != NULL && strcmp(exporter->type, type) == 0;
}

static bool has_camunda_args(const struct sim_exporter_options *exporter) {
    return has_type(exporter, "elasticsearch") || has_type(exporter, "camunda") ||
           has_type(exporter, "rdbms");
}

uint32_t sim_first_version(const struct sim_loader *loader) {
    return loader->args_version != NULL ? *loader->args_version : loader->scenario->cluster.version;
}

/* `node`: the mapping that the args were read from, or NULL. `version` decides which keys exist. */
static void adapt(struct sim_loader *loader, const struct sim_yaml_node *node,
                  struct sim_exporter_options *exporter, uint32_t version) {
    struct walk walk = {loader, version};
    json_t *args = json_loads(exporter->args_json, JSON_ALLOW_NUL, NULL);
    if (args == NULL) {
        return;
    }
    json_t *before = json_deep_copy(args);
    size_t length = sim_path_push_key(loader, "args");
    adapt_section(&walk, node, sim_exporter_type(exporter->type)->args, args);
    sim_path_pop(loader, length);
    sim_migrate_args(loader->root, exporter->type, args);
    sim_add_camunda_defaults(exporter->type, sim_first_version(loader), args);
    if (!json_equal(before, args)) {
        free(exporter->args_json);
        exporter->args_json = sim_must(json_dumps(args, JSON_COMPACT));
    }
    json_decref(before);
    json_decref(args);
}

/* `upgrade` counts from 1. A build without args of its own keeps those of its predecessor. */
static void adapt_build(struct sim_loader *loader, const struct sim_yaml_node *steps,
                        uint32_t upgrade) {
    const struct sim_scenario *scenario = loader->scenario;
    uint32_t index = sim_upgrade_step(scenario, upgrade);
    const struct sim_step_options *step = &scenario->steps[index];
    if (step->build == NULL || !has_camunda_args(step->build)) {
        return;
    }
    const struct sim_yaml_node *node =
        sim_find_key(sim_find_key(steps->items[index], "build"), "args");
    if (node == NULL) {
        free(step->build->args_json);
        step->build->args_json = sim_must_copy(
            sim_build_after(scenario, upgrade - 1, (uint32_t)step->exporter)->args_json);
        return;
    }
    size_t length = sim_path_push_key(loader, "steps");
    sim_path_push_index(loader, index);
    sim_path_push_key(loader, "build");
    adapt(loader, node, step->build, sim_version_after(scenario, upgrade));
    sim_path_pop(loader, length);
}

static void check_rdbms_version(struct sim_loader *loader, const struct sim_yaml_node *node) {
    struct walk walk = {loader, sim_first_version(loader)};
    if (walk.version < WG_ZEEBE_8_9) {
        warn(&walk, node,
             "before 8.9, Camunda has no `rdbms` exporter and cannot replay records for it; set "
             "`cluster.version` to 8.9 or later");
    }
}

void sim_adapt_search_args(struct sim_loader *loader, const struct sim_yaml_node *root) {
    struct sim_scenario *scenario = loader->scenario;
    const struct sim_yaml_node *list = sim_find_key(root, "exporters");
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        if (has_camunda_args(&scenario->exporters[i])) {
            bool is_listed = list != NULL && i < list->item_count; /* else from `exportersFrom` */
            size_t length = sim_path_push_key(loader, "exporters");
            sim_path_push_index(loader, i);
            if (is_listed && has_type(&scenario->exporters[i], "rdbms")) {
                check_rdbms_version(loader, list->items[i]);
            }
            adapt(loader, is_listed ? sim_find_key(list->items[i], "args") : NULL,
                  &scenario->exporters[i], sim_first_version(loader));
            sim_path_pop(loader, length);
        }
    }
    for (uint32_t upgrade = 1; upgrade <= sim_upgrade_count(scenario); upgrade++) {
        adapt_build(loader, sim_find_key(root, "steps"), upgrade);
    }
}
