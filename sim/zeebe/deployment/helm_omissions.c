/* Notes the Helm values that were not used, and those that have an unexpected place or shape. */
#include "sim/zeebe/deployment/helm_chart.h"
#include "sim/zeebe/deployment/setting_impact.h"
#include "sim/zeebe/spring/spring_names.h"

#include <stdio.h>
#include <string.h>

/* `word` is a key with a space on each side. */
static enum sim_impact impact_of(const char *section, const char *word) {
    if (strncmp(section, "exporters", 9) == 0 || strncmp(section, "data", 4) == 0) {
        return sim_setting_impact(word, SIM_IMPACT_ANY);
    }
    return strstr(" resources cpuThreadCount ioThreadCount pvcStorageClassName ", word) != NULL
               ? SIM_IMPACT_SPEED
               : SIM_IMPACT_NONE;
}

/* `used` has a space before and after each key. */
static void add_unused(json_t *names, const char *section, json_t *mapping, const char *used) {
    const char *key;
    json_t *value;
    char word[160];
    json_object_foreach(mapping, key, value) {
        snprintf(word, sizeof word, " %.100s ", key);
        if (strstr(used, word) == NULL) {
            enum sim_impact impact = impact_of(section, word);
            snprintf(word, sizeof word, "%s.%.100s", section, key);
            json_object_set_new_nocheck(names, word, json_integer(impact));
        }
    }
}

static void add_leaves(json_t *names, const char *path, const char *key, json_t *tree) {
    char name[200];
    json_t *value;
    snprintf(name, sizeof name, "%.130s.%.60s", path, key);
    if (!json_is_object(tree) && !json_is_null(tree)) {
        json_object_set_new_nocheck(names, name, json_true());
    }
    json_object_foreach(tree, key, value) {
        add_leaves(names, name, key, value);
    }
}

void sim_drop_ineffective_values(struct chart *chart) {
    static const char *const known[][2] = {
        {"data.backup", ""},
        {"data.secondaryStorage.rdbms", " url username secret aws "},
        {"history", " elsRolloverDateFormat rolloverInterval rolloverBatchSize "
                    "waitPeriodBeforeArchiving delayBetweenRuns maxDelayBetweenRuns retention "}};
    json_t *names = json_object();
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
        json_t *mapping = sim_tree_at(chart->section, known[i][0]), *value;
        char path[64], word[128];
        const char *key;
        void *next;
        snprintf(path, sizeof path, "%s.%s", chart->section_name, known[i][0]);
        json_object_foreach_safe(mapping, next, key, value) {
            snprintf(word, sizeof word, " %.100s ", key);
            if (strstr(known[i][1], word) == NULL) {
                add_leaves(names, path, key, value);
                json_object_del(mapping, key);
            }
        }
    }
    sim_deployment_note_names(chart->container->deployment, SIM_NOTE_WARNING,
                              "the chart does not pass these values on, so they have no effect; "
                              "set them through `env` or `extraConfiguration`",
                              names);
    json_decref(names);
}

static void note_unused(struct chart *chart) {
    static const char *const nested[][2] = {
        {"exporters", " camunda zeebe rdbms "},
        {"exporters.camunda", " enabled "},
        {"exporters.zeebe", " enabled "},
        {"exporters.rdbms", " enabled "},
        {"data", " snapshotPeriod disk secondaryStorage backup "},
        {"data.disk", " freeSpace "},
        {"data.disk.freeSpace", " processing replication "},
        {"data.secondaryStorage", " type elasticsearch opensearch rdbms "}};
    struct sim_deployment *deployment = chart->container->deployment;
    json_t *names = json_object(), *value;
    const char *key;
    add_unused(names, chart->section_name, chart->section,
               " clusterSize partitionCount replicationFactor data pvcSize image persistenceType "
               "retention exporters history index env envFrom javaOpts configuration "
               "extraConfiguration enabled ");
    for (size_t i = 0; i < sizeof nested / sizeof nested[0]; i++) {
        add_unused(names, nested[i][0], sim_tree_at(chart->section, nested[i][0]), nested[i][1]);
    }
    add_unused(names, "global", sim_tree_at(chart->values, "global"),
               " image elasticsearch opensearch noSecondaryStorage multiregion compatibility ");
    json_object_foreach(chart->values, key, value) {
        bool is_read = value == chart->section || strcmp(key, "global") == 0 ||
                       (strcmp(key, "elasticsearch") == 0 && deployment->search_bytes > 0);
        if (!is_read && !json_is_null(value)) {
            json_object_set_new(names, key,
                                json_integer(strcmp(key, "retentionPolicy") == 0
                                                 ? SIM_IMPACT_SINK
                                                 : SIM_IMPACT_NONE));
        }
    }
    sim_note_ignored_by_impact(deployment, "other values", names);
    json_decref(names);
    if (sim_tree_at(chart->values, "global.multiregion.regions") != NULL &&
        !sim_tree_is(chart->values, "global.multiregion.regions", "1")) {
        const char *note = sim_deployment_note(
            deployment, SIM_NOTE_IGNORED, "%s, as all brokers are simulated in one network",
            deployment->has_two_regions ? "the latency between the regions" : "global.multiregion");
        sim_deployment_set_impact(deployment, note, SIM_IMPACT_SLOWER);
    }
}

static bool is_misplaced(const char *key, bool is_in_section) {
    static const char *const sizes[] = {"clusterSize", "partitionCount", "pvcSize",
                                        "replicationFactor"};
    const char *last = strrchr(key, '.') == NULL ? key : strrchr(key, '.') + 1;
    /* Other components may have a replication factor of their own. */
    size_t count = sizeof sizes / sizeof sizes[0] - !is_in_section;
    for (size_t i = 0; i < count; i++) {
        if (sim_spring_is_alike(sim_spring_name_of(last), sim_spring_name_of(sizes[i]))) {
            return !is_in_section || strcmp(key, sizes[i]) != 0;
        }
    }
    return strcmp(last, "partitionsCount") == 0;
}

static void find_misplaced(struct chart *chart, json_t *tree, const char *path, json_t *names) {
    const char *key;
    json_t *value;
    json_object_foreach(tree, key, value) {
        char inner[200];
        snprintf(inner, sizeof inner, "%.120s%s%.60s", path, path[0] == '\0' ? "" : ".", key);
        if (is_misplaced(key, tree == chart->section)) {
            json_object_set_new_nocheck(names, inner, json_true());
        }
        find_misplaced(chart, value, inner, names);
    }
}

/* They suggest that the values are meant for another chart, or another version of it. */
static void note_misplaced(struct chart *chart) {
    json_t *names = json_object();
    find_misplaced(chart, chart->values, "", names);
    sim_deployment_note_names(chart->container->deployment, SIM_NOTE_UNREAD,
                              "cluster sizes with unexpected names or places", names);
    json_decref(names);
}

/* Whether it is a mapping of texts, or a list of entries with a name and a text. */
static bool has_named_texts(json_t *values, const char *name_key, const char *text_key) {
    bool good = json_string_length(values) == 0;
    const char *key;
    json_t *entry;
    size_t index;
    json_object_foreach(values, key, entry) {
        good &= !json_is_object(entry) && !json_is_array(entry);
    }
    json_array_foreach(values, index, entry) {
        json_t *text = sim_tree_at(entry, text_key);
        good &= sim_tree_text(entry, name_key) != NULL && (text == NULL || json_is_string(text));
    }
    return good;
}

static void note_shape(struct chart *chart, const char *key, const char *name_key,
                       const char *text_key) {
    if (!has_named_texts(sim_tree_at(chart->section, key), name_key, text_key)) {
        sim_deployment_note(chart->container->deployment, SIM_NOTE_UNREAD,
                            "%s.%s, except for list entries whose `%s` and `%s` are text",
                            chart->section_name, key, name_key, text_key);
    }
}

static void note_other_chart(struct chart *chart) {
    struct sim_deployment *deployment = chart->container->deployment;
    uint32_t minor = chart->container->chart_minor;
    if (minor != 0 && chart->is_unified != (minor >= 8)) {
        const char *note = sim_deployment_note(
            deployment, SIM_NOTE_ASSUMED,
            "the values under `%s` apply, although the chart for 8.%u expects `%s`",
            chart->section_name, minor, minor >= 8 ? "orchestration" : "zeebe");
        sim_deployment_replace(deployment, note, SIM_IMPACT_ANY);
    }
}

/* The file may have been meant as an application.yaml. */
static void note_broker_settings(struct chart *chart) {
    struct sim_deployment *deployment = chart->container->deployment;
    if (sim_has_broker_settings(chart->values)) {
        const char *note = sim_deployment_note(
            deployment, SIM_NOTE_IGNORED,
            "application.yaml settings among the Helm values, which the chart does not pass on");
        sim_deployment_set_impact(deployment, note, SIM_IMPACT_ANY);
    }
}

static void note_newer_chart(struct chart *chart) {
    struct sim_deployment *deployment = chart->container->deployment;
    if (chart->minor >= 10 && (sim_tree_is(chart->values, "global.elasticsearch.enabled", "true") ||
                               sim_tree_is(chart->values, "global.opensearch.enabled", "true"))) {
        sim_deployment_note(deployment, SIM_NOTE_WARNING,
                            "the chart for 8.10 takes no search engine from `global`; the scenario "
                            "has it as if it were under orchestration.data.secondaryStorage and "
                            "optimize.database");
    }
    if (json_array_size(sim_tree_at(chart->section, "multiregion.zones")) > 0 ||
        json_array_size(sim_tree_at(chart->values, "global.multiregion.zones")) > 0) {
        sim_deployment_note(deployment, SIM_NOTE_UNREAD,
                            "multiregion.zones, which have their own numbers of brokers");
    }
}

void sim_note_helm_omissions(struct chart *chart) {
    note_newer_chart(chart);
    note_shape(chart, "env", "name", "value");
    note_shape(chart, "extraConfiguration", "file", "content");
    note_other_chart(chart);
    note_broker_settings(chart);
    note_misplaced(chart);
    note_unused(chart);
}
