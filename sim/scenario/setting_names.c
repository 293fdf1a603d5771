/* See setting_names.h. */
#include "sim/scenario/setting_names.h"

#include "sim/scenario/loader.h"
#include "sim/scenario/writer.h"
#include "sim/zeebe/deployment/cluster_settings.h"

#include <ctype.h>
#include <string.h>

static const char *const chart_sections[] = {"zeebe.", "orchestration.", ""};
static const struct {
    const char *name, *key;
} chart_values[] = {{"pvcSize", "cluster.disk.size"},
                    {"clusterSize", "cluster.brokers"},
                    {"partitionCount", "cluster.partitions"},
                    {"replicationFactor", "cluster.replicationFactor"}};

/* These are followed by an exporter's ID. */
static const char *const exporter_lists[] = {"zeebe.broker.exporters.", "camunda.data.exporters."};

/* These stand for the args of the exporter of one of some types. */
static const struct {
    const char *prefix, *args, *types;
} exporter_args[] = {
    {"camunda.data.secondary-storage.rdbms.", "", "rdbms"},
    {"history.", "history.", "camunda rdbms"},
    {"index.", "index.", "elasticsearch camunda"},
    {"retention.", "retention.", "elasticsearch"},
    {"args.retention.", "retention.", "elasticsearch"},
    {"args.history.", "history.", "camunda rdbms"},
    {"args.index.", "index.", "elasticsearch camunda"},
};

/* The rest of the name, or NULL if it does not begin with the prefix. */
static const char *after(const char *name, const char *prefix) {
    return strncmp(name, prefix, strlen(prefix)) == 0 ? name + strlen(prefix) : NULL;
}

/* "flushInterval" for "flush-interval" */
static struct wg_phrase camel_case(const char *name) {
    struct wg_phrase text = {""};
    for (const char *at = name; *at != '\0'; at++) {
        bool starts_word = *at == '-' && at[1] != '\0';
        at += starts_word;
        wg_phrase_add(&text, "%c", starts_word ? toupper((unsigned char)*at) : *at);
    }
    return text;
}

static const char *text_in(const struct sim_yaml_node *mapping, const char *key) {
    const struct sim_yaml_node *value =
        mapping->kind == SIM_YAML_MAPPING ? sim_find_key(mapping, key) : NULL;
    return value != NULL && value->text != NULL ? value->text : "";
}

/* "[1]" if exactly that exporter has one of the types; otherwise nothing. */
static struct wg_phrase only_exporter(const struct sim_yaml_node *root, const char *types) {
    const struct sim_yaml_node *list = root != NULL ? sim_find_key(root, "exporters") : NULL;
    uint32_t index = 0, matches = 0;
    for (uint32_t i = 0; list != NULL && list->kind == SIM_YAML_SEQUENCE && i < list->item_count;
         i++) {
        if (sim_is_listed(types, text_in(list->items[i], "type"))) {
            index = i;
            matches++;
        }
    }
    return matches == 1 ? wg_phrase("[%u]", index) : (struct wg_phrase){""};
}

struct wg_phrase sim_scenario_key_for(const char *name, const struct sim_yaml_node *root) {
    const char *rest = sim_deployment_setting_key(name);
    if (rest != NULL) {
        return wg_phrase("cluster.%s", rest);
    }
    for (size_t i = 0; i < SIM_COUNT_OF(chart_sections); i++) {
        rest = after(name, chart_sections[i]);
        for (size_t k = 0; rest != NULL && k < SIM_COUNT_OF(chart_values); k++) {
            if (strcmp(rest, chart_values[k].name) == 0) {
                return wg_phrase("%s", chart_values[k].key);
            }
        }
    }
    for (size_t i = 0; i < SIM_COUNT_OF(exporter_lists); i++) {
        rest = after(name, exporter_lists[i]);
        if (rest != NULL) {
            return wg_phrase("exporters.%s", rest);
        }
    }
    for (size_t i = 0; i < SIM_COUNT_OF(exporter_args); i++) {
        rest = after(name, exporter_args[i].prefix);
        if (rest != NULL) {
            return wg_phrase("exporters%s.args.%s%s",
                             only_exporter(root, exporter_args[i].types).text,
                             exporter_args[i].args, camel_case(rest).text);
        }
    }
    return wg_phrase("%s", name);
}

bool sim_is_deployment_name(const char *name) {
    static const char *const prefixes[] = {"zeebe.", "camunda.", "orchestration.", "ZEEBE_",
                                           "CAMUNDA_"};
    bool found = false;
    for (size_t i = 0; i < SIM_COUNT_OF(prefixes); i++) {
        found |= after(name, prefixes[i]) != NULL;
    }
    return found;
}
