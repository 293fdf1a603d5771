/* See old_settings.h. When a default changes, add a row with the earlier value. */
#include "sim/scenario/old_settings.h"

#include "reports/phrase.h"
#include "sim/base/release.h"
#include "sim/base/units.h"
#include "sim/scenario/camunda_defaults.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/migration.h"
#include "sim/scenario/overrides.h"

#include <string.h>

#define REQUEST "flowControl.request."
#define WRITE "flowControl.write."

typedef const struct sim_yaml_node node;

static bool has(node *owner, const char *path) { return sim_node_at(owner, path) != nullptr; }

static bool states(node *owner, const char *path, const char *text) {
    node *value = sim_node_at(owner, path);
    return value != nullptr && value->text != nullptr && strcmp(value->text, text) == 0;
}

/* --- the conditions of rows ------------------------------------------------------------------- */

static bool is_small(node *root) { return states(root, "cluster.preset", "small"); }

static bool has_only_a_nemesis(node *root, node *) {
    return has(root, "nemesis") && !has(root, "expect");
}

static bool always(node *, node *) { return true; }

static bool has_small_chunks(node *root, node *) {
    return !is_small(root) && sim_first_version_of(root) >= WG_ZEEBE_8_10;
}

static bool omits_variables(node *root, node *) {
    node *steps = sim_key_in(root, "steps");
    bool found = sim_first_version_of(root) >= WG_ZEEBE_8_10;
    for (uint32_t i = 0; steps != nullptr && i < steps->item_count; i++) {
        found |= states(steps->items[i], "version", "8.10");
    }
    return found;
}

static bool has_long_resolution(node *root, node *) {
    return sim_first_version_of(root) >= WG_ZEEBE_8_9;
}

/* On a larger disk, those shares were more than Camunda's sizes, which then applied. */
static bool has_small_disk(node *root, node *cluster) {
    node *size = sim_node_at(cluster, "disk.size");
    int64_t bytes =
        size != nullptr && size->text != nullptr ? sim_quantity_value(&sim_sizes, size->text) : 0;
    return !is_small(root) && bytes > 0 && bytes < INT64_C(16) << 30;
}

static bool implies_fixed_limit(node *root, node *cluster) {
    return is_small(root) ? has(cluster, "flowControl.request")
                          : has(cluster, REQUEST "fixed") && !has(cluster, REQUEST "aimd");
}

static bool has_unused_limit(node *, node *cluster) { return has(cluster, REQUEST "fixed"); }

static bool has_fixed_limit(node *, node *cluster) {
    return states(cluster, REQUEST "algorithm", "fixed");
}

static bool has_throttling(node *, node *cluster) { return has(cluster, WRITE "throttling"); }

static bool has_write_limit(node *, node *cluster) { return has(cluster, "flowControl.write"); }

static bool has_backup(node *, node *cluster) { return has(cluster, "backup"); }

static bool has_back_off(node *, node *load) {
    return has(load, "retryBackoff") && !has(load, "workers.failures");
}

static bool has_delay(node *, node *load) { return has(load, "workers.slowBy"); }

static bool has_restart(node *, node *load) { return has(load, "workers.restartAfter"); }

/* --- the table -------------------------------------------------------------------------------- */

/* The rows apply in order, each only if its key is still missing. */
static const struct old_setting {
    uint32_t changed_with; /* the first release with another default */
    const char *owner;     /* "" for the top, a section, or the type of a built-in exporter */
    const char *key, *value;
    bool (*applies)(node *root, node *owner); /* nullptr = whatever the command line changes */
} old_settings[] = {
    {SIM_RELEASE_0_10, "cluster", "preset", "small", nullptr},
    {SIM_RELEASE_0_10, "cluster", "costs", "fast", nullptr},
    {SIM_RELEASE_0_10, "cluster", "version", "generic", nullptr},
    {SIM_RELEASE_0_10, "", "anyMoment", "off", nullptr},
    {SIM_RELEASE_0_10, "", "seeds.demo", "3", nullptr},
    {SIM_RELEASE_0_10, "", "verify", "sparse", has_only_a_nemesis},
    {SIM_RELEASE_0_10, "", "verify", "full", always},

    {SIM_RELEASE_0_11, "cluster", "includeVariablesInJobCompletedEvent", "true", omits_variables},
    {SIM_RELEASE_0_11, "cluster", "snapshotChunkSize", "1GiB", has_small_chunks},
    {SIM_RELEASE_0_11, "cluster", "disk.freeSpace.processing", "12.5%", has_small_disk},
    {SIM_RELEASE_0_11, "cluster", "disk.freeSpace.replication", "6.25%", has_small_disk},
    {SIM_RELEASE_0_11, "cluster", WRITE "throttling.resolution", "15s", has_long_resolution},
    {SIM_RELEASE_0_11, "camunda", "index.numberOfReplicas", "0", nullptr},
    {SIM_RELEASE_0_11, "camunda", "bulk.delay", "1s", nullptr},
    {SIM_RELEASE_0_11, "camunda", "history.rolloverBatchSize", "100", nullptr},
    /* A setting could stand without the switch that gives it an effect (inert_settings.h). */
    {SIM_RELEASE_0_11, "cluster", REQUEST "algorithm", "fixed", implies_fixed_limit},
    {SIM_RELEASE_0_11, "cluster", REQUEST "algorithm", "aimd", has_unused_limit},
    {SIM_RELEASE_0_11, "cluster", REQUEST "fixed.limit", "1000", has_fixed_limit},
    {SIM_RELEASE_0_11, "cluster", WRITE "throttling.enabled", "false", has_throttling},
    {SIM_RELEASE_0_11, "cluster", WRITE "enabled", "false", has_write_limit},
    {SIM_RELEASE_0_11, "cluster", "backup.store", "none", has_backup},
    {SIM_RELEASE_0_11, "workload", "failures", "0%", has_back_off},
    {SIM_RELEASE_0_11, "workload", "workers.slow", "0%", has_delay},
    {SIM_RELEASE_0_11, "workload", "workers.crash", "0%", has_restart},
};

static bool state(const struct old_setting *row, const char *place, struct sim_yaml_tree *tree,
                  struct sim_diagnostics *file) {
    node *owner = sim_node_at(tree->root, place);
    if (has(owner, row->key) || (row->applies != nullptr && !row->applies(tree->root, owner))) {
        return true;
    }
    const char *dot = place[0] != '\0' ? "." : "";
    return sim_add_to_file(wg_phrase("%s%s%s=%s", place, dot, row->key, row->value).text, tree,
                           file);
}

static bool apply(const struct old_setting *row, struct sim_yaml_tree *tree,
                  struct sim_diagnostics *file) {
    if (strcmp(row->owner, "workload") != 0) {
        bool is_for_args = row->owner[0] != '\0' && strcmp(row->owner, "cluster") != 0;
        return is_for_args || state(row, row->owner, tree, file);
    }
    bool good = true;
    for (uint32_t i = 0; good && has(tree->root, wg_phrase("workload.%u", i).text); i++) {
        good = state(row, wg_phrase("workload.%u", i).text, tree, file);
    }
    return good;
}

/* Until 0.9, `fast` had this name, and saved scenarios stated it. */
static bool rename_costs(struct sim_yaml_tree *tree, struct sim_diagnostics *file) {
    if (!states(tree->root, "cluster.costs", "default") ||
        sim_node_at(tree->root, "cluster.costs")->column == SIM_COLUMN_OF_OPTION) {
        return true;
    }
    if (sim_release_of(tree->root) >= SIM_RELEASE_0_10) {
        snprintf(file->note, sizeof file->note,
                 "`costs: default` is read as `costs: fast`, its meaning in Waggle 0.9");
    }
    return sim_add_to_file("cluster.costs=fast", tree, file);
}

bool sim_migrate(struct sim_yaml_tree *tree, struct sim_diagnostics *file, bool has_options) {
    uint32_t release = sim_release_of(tree->root);
    bool good = rename_costs(tree, file);
    for (size_t i = 0; good && i < SIM_COUNT_OF(old_settings); i++) {
        const struct old_setting *row = &old_settings[i];
        if (release < row->changed_with && (has_options || row->applies == nullptr)) {
            good = apply(row, tree, file);
        }
    }
    return good;
}

void sim_migrate_args(node *root, const char *type, struct json_t *args) {
    for (size_t i = 0; i < SIM_COUNT_OF(old_settings); i++) {
        const struct old_setting *row = &old_settings[i];
        if (sim_release_of(root) < row->changed_with && strcmp(row->owner, type) == 0) {
            sim_add_missing_arg(args, row->key, row->value);
        }
    }
}
