/* See setting.h. */
#include "sim/zeebe/store/setting.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const char *store_place_of(struct sim_spring_property property,
                           char out[static STORE_PLACE_BYTES]) {
    if (property.source->is_environment) {
        snprintf(out, STORE_PLACE_BYTES, "variable %.200s", property.name);
    } else {
        int len = snprintf(out, STORE_PLACE_BYTES, "%.80s in ", property.name);
        const char *label = property.source->label;
        size_t room = STORE_PLACE_BYTES - (size_t)len - 1;
        snprintf(out + len, room + 1, "%s",
                 label + (strlen(label) > room ? strlen(label) - room : 0));
    }
    return out;
}

/* Appends the name of the first placeholder to the origin, and whether its default was used. */
static void add_placeholder(struct sim_spring_config *config, const char *raw,
                            struct store_value *value) {
    size_t len;
    const char *start = raw == NULL ? NULL : sim_spring_placeholder(raw, &len);
    if (start == NULL) {
        return;
    }
    int name_len = (int)strcspn(start + 2, ":}$");
    if (start[2 + name_len] == '$' || name_len > 60) {
        return;
    }
    char bare[64];
    snprintf(bare, sizeof bare, "${%.*s}", name_len, start + 2);
    json_t *probe = json_string_nocheck(bare);
    char *resolved = sim_spring_resolve(config, probe);
    size_t used = strlen(value->origin);
    snprintf(value->origin + used, STORE_ORIGIN_BYTES - used, ", %s %s",
             resolved != NULL && strcmp(resolved, bare) == 0 ? "the default of" : "through", bare);
    free(resolved);
    json_decref(probe);
}

bool store_value_of(struct sim_spring_config *config, struct sim_spring_property property,
                    bool is_secret, struct store_value *ret_value,
                    char why[static STORE_REASON_BYTES]) {
    size_t len;
    *ret_value = (struct store_value){.origin = "default"};
    if (property.source == NULL) {
        return true;
    }
    const char *place = store_place_of(property, ret_value->origin);
    char *text = sim_spring_resolve(config, property.value);
    if (text == NULL) {
        snprintf(why, STORE_REASON_BYTES, "%.280s: its placeholders are circular or too large",
                 place);
        return false;
    }
    const char *unresolved = sim_spring_placeholder(text, &len);
    if (unresolved != NULL && (!is_secret || len == strlen(text))) {
        snprintf(why, STORE_REASON_BYTES, "%.280s: %.*s is not set and has no default", place,
                 len < 100 ? (int)len : 100, unresolved);
        free(text);
        return false;
    }
    if (!is_secret) {
        add_placeholder(config, json_string_value(property.value), ret_value);
    }
    ret_value->text = text;
    return true;
}

/* A list or a map where a single value belongs. */
static bool check_single(const struct sim_spring_config *config, const char *key,
                         char why[static STORE_REASON_BYTES]) {
    char place[STORE_PLACE_BYTES];
    struct sim_spring_property below = sim_spring_find_below(config, key);
    if (below.source == NULL || below.source->is_environment ||
        sim_spring_find_in(below.source, key).source != NULL) {
        return true;
    }
    snprintf(why, STORE_REASON_BYTES, "%s: %.100s must be a single value",
             store_place_of(below, place), key);
    return false;
}

bool store_value_read(struct sim_spring_config *config, const char *const *keys, bool is_secret,
                      struct store_value *ret_value, char why[static STORE_REASON_BYTES]) {
    struct sim_spring_property first = {NULL, NULL, NULL}, second = first;
    char place[STORE_PLACE_BYTES];
    ret_value->text = NULL;
    for (; *keys != NULL && second.source == NULL; keys++) {
        if (!check_single(config, *keys, why)) {
            return false;
        }
        *(first.source == NULL ? &first : &second) = sim_spring_find(config, *keys);
    }
    if (!store_value_of(config, first, is_secret, ret_value, why)) {
        return false;
    }
    if (second.source != NULL) {
        size_t used = strlen(ret_value->origin);
        snprintf(ret_value->origin + used, STORE_ORIGIN_BYTES - used, "; overrides %s",
                 store_place_of(second, place));
    }
    return true;
}

/* --- the whole configuration ------------------------------------------------------------------ */

static bool has_any(const struct sim_spring_source *source, const char *const *keys) {
    while (*keys != NULL && sim_spring_find_below_in(source, *keys).source == NULL) {
        keys++;
    }
    return *keys != NULL;
}

/* Helm values, Compose files and ConfigMaps describe a broker too, but under other keys. Read as
 * an application.yaml they would give the defaults. */
static const struct sim_spring_source *find_deployment(const struct sim_spring_config *config) {
    static const char *const of_broker[] = {"zeebe.broker", "camunda", "spring", NULL};
    static const char *const of_deployment[] = {
        "services",  "orchestration",      "api-version",           "zeebe.configuration",
        "zeebe.env", "zeebe.cluster-size", "zeebe.partition-count", "zeebe.replication-factor",
        NULL};
    const struct sim_spring_source *found = NULL;
    for (size_t i = 0; i < config->count; i++) {
        const struct sim_spring_source *source = &config->sources[i];
        if (source->is_file && has_any(source, of_broker)) {
            return NULL;
        }
        found = source->is_file && has_any(source, of_deployment) ? source : found;
    }
    return found;
}

struct sim_spring_config *store_config_load(const char *file, const char *const *environment,
                                            char why[static STORE_REASON_BYTES]) {
    struct sim_spring_config *config = sim_spring_load(file, environment, why, STORE_REASON_BYTES);
    if (config == NULL) {
        return NULL;
    }
    const struct sim_spring_source *deployment = find_deployment(config);
    if (deployment != NULL) {
        snprintf(why, STORE_REASON_BYTES,
                 "%.300s looks like Helm values, a Compose file or a Kubernetes object; expected "
                 "the broker's application.yaml",
                 deployment->label);
    } else if (config->incomplete[0] != '\0') {
        snprintf(why, STORE_REASON_BYTES, "%s", config->incomplete);
    } else {
        return config;
    }
    sim_spring_free(config);
    return NULL;
}
