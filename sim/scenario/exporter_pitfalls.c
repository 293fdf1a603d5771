/* See exporter_pitfalls.h. */
#include "sim/scenario/exporter_pitfalls.h"

#include "sim/zeebe/spring/spring.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#define DATABASE "camunda.database.retention"
#define EXPORTER "zeebe.broker.exporters.camundaexporter.args.history.retention"
#define DEFAULT_AGE "30d"

static bool is_set(struct sim_deployment *deployment, const char *key) {
    char *text = sim_deployment_value(deployment, key);
    bool is_on = sim_deployment_flag(text) == 1;
    free(text);
    return is_on;
}

static void warn_of_debug_exporter(struct sim_deployment *deployment, const char *setting) {
    sim_deployment_note(deployment, SIM_NOTE_WARNING,
                        "%.80s loads a debug exporter, which never acknowledges a record: the log "
                        "is never compacted, and fills disks of any size",
                        setting);
}

bool sim_is_debug_exporter(const char *class_name) {
    return class_name != NULL && fnmatch("io.*.exporter.debug.Debug*", class_name, 0) == 0;
}

const char *sim_debug_variable(struct sim_deployment *deployment) {
    struct sim_spring_property debug = sim_spring_find(deployment->config, "zeebe.debug");
    return debug.source != NULL && debug.source->is_environment && is_set(deployment, "zeebe.debug")
               ? debug.name
               : NULL;
}

void sim_note_debug_exporter(struct sim_deployment *deployment, json_t *bound) {
    const char *variable = sim_debug_variable(deployment);
    if (variable != NULL) {
        warn_of_debug_exporter(deployment, variable);
    }
    const char *id;
    json_t *exporter;
    json_object_foreach(bound, id, exporter) {
        if (sim_is_debug_exporter(json_string_value(sim_spring_get(exporter, "className")))) {
            warn_of_debug_exporter(deployment, id);
        }
    }
}

static bool is_true(const json_t *value) {
    return json_is_true(value) || sim_deployment_flag(json_string_value(value)) == 1;
}

/* A value of the database's retention, to be freed; or NULL. One Helm value sets both places, but
 * only the exporter's is among the chart's properties, and other sources override each alone. */
static char *database_value(struct sim_deployment *deployment, const char *key,
                            const char *exporter_key) {
    struct sim_spring_config *config = deployment->config;
    char *text = sim_deployment_value(deployment, key);
    for (size_t i = 0; text == NULL && i < config->count; i++) {
        if (strcmp(config->sources[i].label, SIM_CHART_VALUES) == 0) {
            const json_t *value = sim_spring_find_in(&config->sources[i], exporter_key).value;
            text = value == NULL ? NULL : sim_spring_resolve(config, value);
        }
    }
    return text;
}

static bool has_same_age(struct sim_deployment *deployment, json_t *retention) {
    char *age = database_value(deployment, DATABASE ".minimum-age", EXPORTER ".minimum-age");
    const char *own = json_string_value(sim_spring_get(retention, "minimumAge"));
    bool is_same = strcmp(age != NULL ? age : DEFAULT_AGE, own != NULL ? own : DEFAULT_AGE) == 0;
    free(age);
    return is_same;
}

void sim_note_partial_retention(struct sim_deployment *deployment, json_t *args) {
    json_t *retention = sim_spring_get(sim_spring_get(args, "history"), "retention");
    bool in_exporter = is_true(sim_spring_get(retention, "enabled"));
    char *enabled = database_value(deployment, DATABASE ".enabled", EXPORTER ".enabled");
    bool in_database = sim_deployment_flag(enabled) == 1;
    free(enabled);
    bool is_wanted = in_exporter || in_database ||
                     is_set(deployment, "camunda.data.secondary-storage.retention.enabled");
    if (!is_wanted || (in_exporter && in_database && has_same_age(deployment, retention))) {
        return;
    }
    const char *note = sim_deployment_note(
        deployment, SIM_NOTE_WARNING,
        "in 8.8, retention works only with the same values under " DATABASE " and " EXPORTER "; %s",
        !in_exporter && !in_database ? "it is off in both"
        : !in_exporter               ? "it is off in the second"
        : !in_database               ? "it is off in the first"
                                     : "their minimumAge differs");
    sim_deployment_set_impact(deployment, note, SIM_IMPACT_SINK);
}
