/* See migration.h. Those files carry no version, so each kind is recognised by its layout. */
#include "sim/scenario/migration.h"

#include "sim/scenario/extends.h"
#include "sim/scenario/loader.h"
#include "sim/scenario/overrides.h"
#include "sim/scenario/scenario_load.h"

#include <fnmatch.h>
#include <string.h>

#define HEAD "apiVersion: waggle/v1alpha1\nname: "

static const struct {
    const char *mapping, *key, *assignment;
} earlier_defaults[] = {
    {"cluster", "preset", "cluster.preset=small"},
    {"cluster", "costs", "cluster.costs=fast"},
    {"cluster", "version", "cluster.version=generic"},
    {NULL, "anyMoment", "anyMoment=off"},
    {"seeds", "demo", "seeds.demo=3"},
};

static bool matches(const struct sim_yaml_node *scalar, const char *pattern) {
    return scalar != NULL && scalar->text != NULL && fnmatch(pattern, scalar->text, 0) == 0;
}

/* The copy in a run directory, a saved finding, a driven run, or the exact run of `capacity`. */
static bool is_full_copy(const struct sim_yaml_node *root) {
    static const char *const keys[] = {
        "brokers",           "partitions",     "replicationFactor",    "behaviour",
        "logSegmentSize",    "snapshotPeriod", "distributionInterval", "network",
        "snapshotChunkSize", "disk"};
    bool has_all = sim_key_in(root, "budget") != NULL && sim_key_in(root, "seeds") != NULL;
    for (size_t i = 0; i < SIM_COUNT_OF(keys); i++) {
        has_all = has_all && sim_key_in(sim_key_in(root, "cluster"), keys[i]) != NULL;
    }
    return has_all;
}

static bool is_shrunk(const struct sim_yaml_node *root, const char *text) {
    return matches(sim_key_in(root, "name"), "*-shrunk") ||
           strstr(text, "\n# Shrunk from ") != NULL;
}

/* Of the report card or the fuzzer: the exporter comes first, with all settings of its sink. */
static bool is_test_case(const char *text) {
    const char *exporter = strstr(text, "\nexporters:\n  - id: \"");
    const char *cluster = strstr(text, "\ncluster:");
    return exporter != NULL && (cluster == NULL || cluster > exporter) &&
           (fnmatch("*\n    sink:\n*      latency: { base: *, jitter: * }\n*", exporter, 0) == 0 ||
            fnmatch("*\n    sink:*service: \"*\n    args:*", exporter, 0) == 0);
}

static bool is_drawn(const char *text) {
    return fnmatch("\"*\"\nduration: *s\n*heal: coreFirst\nverify: *\ncluster: { brokers: *",
                   text + strlen(HEAD), 0) == 0;
}

bool sim_is_from_earlier_release(const struct sim_yaml_node *root, const char *text) {
    if (sim_key_in(sim_key_in(root, "cluster"), "preset") != NULL) {
        return false;
    }
    const char *head = strstr(text, HEAD);
    return is_full_copy(root) || is_shrunk(root, text) ||
           (head != NULL && (is_test_case(head) || is_drawn(head)));
}

static struct text missing_from(const struct sim_yaml_node *root) {
    struct text missing = {0};
    for (size_t i = 0; i < SIM_COUNT_OF(earlier_defaults); i++) {
        const char *name = earlier_defaults[i].mapping;
        const struct sim_yaml_node *value =
            sim_key_in(name != NULL ? sim_key_in(root, name) : root, earlier_defaults[i].key);
        if (value == NULL || matches(value, SIM_EARLIER_NAME_OF_FAST_COSTS)) {
            sim_overrides_add(&missing, earlier_defaults[i].assignment);
        }
    }
    if (sim_key_in(root, "verify") == NULL) {
        bool is_sparse = sim_key_in(root, "nemesis") != NULL && sim_key_in(root, "expect") == NULL;
        sim_overrides_add(&missing, is_sparse ? "verify=sparse" : "verify=full");
    }
    return missing;
}

bool sim_migrate(struct sim_yaml_tree *tree, struct sim_diagnostics *file) {
    if (!sim_is_from_earlier_release(tree->root, file->source)) {
        return true;
    }
    struct text missing = missing_from(tree->root);
    const struct sim_yaml_node *own = tree->all;
    bool good = sim_overrides_apply(missing.ptr, tree, file);
    for (struct sim_yaml_node *added = tree->all; added != own; added = added->next) {
        if (added->column == SIM_COLUMN_OF_OPTION) {
            added->column = 1; /* it counts as a part of the file, which an option may change */
        }
    }
    text_free(&missing);
    return good;
}

struct text sim_earlier_defaults_of(const char *path) {
    struct sim_diagnostics file = {0};
    struct sim_yaml_tree tree = {0};
    struct text missing = {0};
    if (sim_scenario_read(path, &file) == 0 && sim_yaml_parse_extended(&file, &tree)) {
        missing = missing_from(tree.root);
    }
    sim_yaml_free(&tree);
    sim_diagnostics_done(&file);
    return missing;
}
