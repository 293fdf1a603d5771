/* See unused_settings.h. */
#include "sim/zeebe/deployment/unused_settings.h"

#include "sim/zeebe/deployment/setting_impact.h"

#include <stdio.h>
#include <string.h>

static bool is_below_any(const struct sim_spring_source *source, const char *name,
                         const char *const *keys) {
    while (*keys != NULL && sim_spring_below(source, name, *keys) == NULL) {
        keys++;
    }
    return *keys != NULL;
}

static bool is_used(const struct sim_spring_source *source, const char *name, json_t *used) {
    static const char *const of_exporters[] = {"zeebe.broker.exporters", "camunda.data.exporters",
                                               NULL};
    const char *key;
    json_t *value;
    json_object_foreach(used, key, value) {
        const char *rest = sim_spring_below(source, name, key);
        if (rest != NULL && *rest == '\0') {
            return true;
        }
    }
    return is_below_any(source, name, of_exporters);
}

/* The known key that `name` would be with one more section, or NULL. */
static const char *intended_key(const struct sim_spring_source *source, const char *name,
                                json_t *used) {
    const char *key;
    json_t *value;
    json_object_foreach(used, key, value) {
        for (const char *dot = strchr(key, '.'), *next;
             dot != NULL && (next = strchr(dot + 1, '.')) != NULL; dot = next) {
            char shorter[256];
            snprintf(shorter, sizeof shorter, "%.*s%s", (int)(dot - key), key, next);
            const char *rest = sim_spring_below(source, name, shorter);
            if (rest != NULL && *rest == '\0') {
                return key;
            }
        }
    }
    return NULL;
}

/* Sections that could change disk use or throughput are listed key by key, others as a whole. */
static void add_name(struct sim_deployment *deployment, const struct sim_spring_source *source,
                     const char *name, json_t *names) {
    static const char *const detailed[] = {"zeebe.broker.cluster",      "zeebe.broker.data",
                                           "zeebe.broker.flow-control", "zeebe.broker.experimental",
                                           "zeebe.broker.exporting",    "zeebe.broker.processing",
                                           "camunda.cluster",           "camunda.data",
                                           "camunda.processing",        NULL};
    const char *rest = sim_spring_below(source, name, "zeebe.broker");
    rest = rest != NULL ? rest : sim_spring_below(source, name, "camunda");
    /* An application.yaml gets the variables of this process, which need not be a broker's. */
    bool is_brokers = source->is_file || deployment->form != SIM_APPLICATION;
    rest = rest != NULL || !is_brokers ? rest : sim_spring_below(source, name, "zeebe");
    bool is_detailed = is_below_any(source, name, detailed);
    enum sim_impact impact =
        sim_setting_impact(name, is_detailed ? SIM_IMPACT_ANY : SIM_IMPACT_NONE);
    if (rest == NULL || *rest == '\0' ||
        (impact == SIM_IMPACT_NONE && strcmp(source->label, SIM_CHART_VALUES) == 0)) {
        return;
    }
    const char *key =
        impact != SIM_IMPACT_NONE ? intended_key(source, name, deployment->used) : NULL;
    if (key != NULL) {
        const char *note = sim_deployment_note(deployment, SIM_NOTE_IGNORED,
                                               "%.100s, which may be meant as %s", name, key);
        sim_deployment_set_impact(deployment, note, impact);
        return;
    }
    char shown[120];
    const char *ends = source->is_environment ? "_." : ".[";
    size_t len = (size_t)(rest - name) + strcspn(rest, ends);
    if (is_detailed || impact != SIM_IMPACT_NONE) {
        len = strcspn(name, "[");
    }
    snprintf(shown, sizeof shown, "%.*s%s", (int)(len < 100 ? len : 100), name,
             name[len] == '\0' || name[len] == '[' ? ""
             : source->is_environment              ? "_*"
                                                   : ".*");
    json_object_set_new_nocheck(names, shown, json_integer(impact));
}

void sim_note_unused_settings(struct sim_deployment *deployment) {
    json_t *names = json_object(), *value;
    const char *name;
    for (size_t i = 0; i < deployment->config->count; i++) {
        const struct sim_spring_source *source = &deployment->config->sources[i];
        json_object_foreach(source->values, name, value) {
            if (!is_used(source, name, deployment->used)) {
                add_name(deployment, source, name, names);
            }
        }
    }
    sim_note_ignored_by_impact(deployment, "other settings", names);
    json_decref(names);
}
