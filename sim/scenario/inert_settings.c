/* See inert_settings.h. A file that states the switch, as in `enabled: false`, means it: real
 * configurations and Waggle's copies keep unused values. `--set` and `--vary` ask for the effect of
 * their key, so there the switch must be on, or be on the command line too. */
#include "sim/scenario/inert_settings.h"

#include "reports/phrase.h"
#include "sim/base/text.h"
#include "sim/os/files.h"
#include "sim/world/spec/upgrades.h"

#include <string.h>

#define FLOW "cluster.flowControl"

/* The keys of the mapping `path` that do nothing unless `is_on`. */
struct dependence {
    const char *path, *keys; /* the keys are separated by spaces */
    const char *toggle, *value;
    bool is_on;
};

/* Also if a key below it is. */
static bool is_overridden(const struct sim_scenario *scenario, struct wg_phrase key) {
    size_t len = strlen(key.text);
    for (text_view rest = text_of(scenario->overrides != NULL ? scenario->overrides : "");
         rest.len > 0;) {
        text_view entry = text_cut(&rest, '\t');
        if (entry.len > len && memcmp(entry.ptr, key.text, len) == 0 &&
            (entry.ptr[len] == '=' || entry.ptr[len] == '.')) {
            return true;
        }
    }
    return false;
}

static void report(struct sim_loader *loader, const struct sim_yaml_node *value,
                   struct wg_phrase path, struct wg_phrase condition) {
    size_t length = sim_path_push_key(loader, path.text);
    struct sim_diagnostic *entry =
        sim_load_error(loader, value, SIM_WG_IDLE_SETTING, "this has no effect %s", condition.text);
    sim_diagnostics_only_warn(loader->diagnostics, entry);
    sim_path_pop(loader, length);
    struct sim_patterns *list = &loader->scenario->idle_settings;
    list->items =
        (char **)sim_must_realloc((void *)list->items, (list->count + 1) * sizeof(char *));
    list->items[list->count++] = cli_text("`%s` has no effect %s", path.text, condition.text);
}

static void check(struct sim_loader *loader, const struct sim_yaml_node *root,
                  struct dependence rule) {
    const struct sim_yaml_node *mapping = rule.is_on ? NULL : sim_node_at(root, rule.path);
    if (mapping == NULL ||
        is_overridden(loader->scenario, wg_phrase("%s.%s", rule.path, rule.toggle))) {
        return;
    }
    /* Shrinking drops the switches that are off. */
    bool is_meant =
        sim_find_key(mapping, rule.toggle) != NULL || loader->scenario->minimal_load != 0;
    for (text_view rest = text_of(rule.keys); rest.len > 0;) {
        text_view word = text_cut(&rest, ' ');
        struct wg_phrase key = wg_phrase("%.*s", TEXT_ARG(word));
        struct wg_phrase path = wg_phrase("%s.%s", rule.path, key.text);
        const struct sim_yaml_node *value = sim_find_key(mapping, key.text);
        if (value != NULL && (!is_meant || is_overridden(loader->scenario, path))) {
            report(loader, value, path, wg_phrase("without `%s: %s`", rule.toggle, rule.value));
            return;
        }
    }
}

static void check_cluster(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_cluster_options *cluster = &loader->scenario->cluster;
    const struct wg_limit_options *requests = &cluster->request_limit;
    bool is_adaptive = requests->algorithm == WG_LIMIT_AIMD;
    const struct dependence rules[] = {
        {FLOW ".write", "limit rampUp throttling", "enabled", "true",
         cluster->write_limit.enabled != 0},
        {FLOW ".write.throttling", "acceptableBacklog minimumLimit resolution", "enabled", "true",
         cluster->write_limit.throttled != 0},
        {FLOW ".request", "algorithm useWindowed aimd fixed", "enabled", "true",
         requests->enabled != 0},
        {FLOW ".request", "useWindowed aimd", "algorithm", "aimd", is_adaptive},
        {FLOW ".request", "fixed", "algorithm", "fixed", !is_adaptive},
        {FLOW ".append", "fixed", "enabled", "true", cluster->append_limited != 0},
        {"cluster.backup", "latency bandwidth pageSize answers", "store", "simulated",
         cluster->store.on != 0}};
    for (size_t i = 0; i < SIM_COUNT_OF(rules); i++) {
        check(loader, root, rules[i]);
    }
}

static void check_workload(struct sim_loader *loader, const struct sim_yaml_node *root,
                           uint32_t index) {
    const struct sim_workload_options *load = &loader->scenario->workloads[index];
    struct wg_phrase path = wg_phrase("workload.%u", index);
    struct wg_phrase workers = wg_phrase("%s.workers", path.text);
    const struct dependence rules[] = {
        {path.text, "retryBackoff", "failures", "PERCENTAGE", load->fail_per_million > 0},
        {workers.text, "slowBy", "slow", "PERCENTAGE", load->workers.slow_per_million > 0},
        {workers.text, "restartAfter", "crash", "PERCENTAGE", load->workers.crash_per_million > 0}};
    for (size_t i = 0; i < SIM_COUNT_OF(rules); i++) {
        check(loader, root, rules[i]);
    }
}

/* Versions without the setting always include the variables. */
static void check_job_variables(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_scenario *scenario = loader->scenario;
    struct wg_phrase path = wg_phrase("cluster.includeVariablesInJobCompletedEvent");
    const struct sim_yaml_node *value = sim_node_at(root, path.text);
    uint32_t last = sim_version_after(scenario, sim_upgrade_count(scenario));
    if (value != NULL && scenario->cluster.job_completed_variables == 0 &&
        !wg_zeebe_traits[last].job_completed_omits_variables) {
        report(loader, value, path, wg_phrase("before version 8.10"));
    }
}

void sim_check_inert_settings(struct sim_loader *loader, const struct sim_yaml_node *root) {
    check_job_variables(loader, root);
    check_cluster(loader, root);
    for (uint32_t i = 0; i < loader->scenario->workload_count; i++) {
        check_workload(loader, root, i);
    }
}
