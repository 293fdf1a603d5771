/* The sources of a Spring configuration: flat maps of properties, and how a key is found in them.
 */
#define _GNU_SOURCE /* strdup */
#include "sim/zeebe/spring/spring_source.h"

#include "sim/base/memory.h"
#include "sim/zeebe/spring/spring_names.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

/* --- building --------------------------------------------------------------------------------- */

struct sim_spring_source sim_spring_source_new(const char *label) {
    return (struct sim_spring_source){.label = sim_must(strdup(label)),
                                      .values = json_object(),
                                      .names = json_object()};
}

void sim_spring_source_free(struct sim_spring_source *source) {
    free(source->label);
    json_decref(source->values);
    json_decref(source->names);
}

static bool add_members(struct sim_spring_source *source, const char *name, json_t *collection) {
    char inner[SIM_SPRING_NAME_BYTES];
    const char *key;
    json_t *member;
    json_object_foreach(collection, key, member) {
        const char *dot = name[0] == '\0' || key[0] == '[' ? "" : ".";
        if (snprintf(inner, sizeof inner, "%s%s%s", name, dot, key) >= (int)sizeof inner ||
            !sim_spring_source_add(source, inner, member)) {
            return false;
        }
    }
    for (size_t i = 0; i < json_array_size(collection); i++) {
        if (snprintf(inner, sizeof inner, "%s[%zu]", name, i) >= (int)sizeof inner ||
            !sim_spring_source_add(source, inner, json_array_get(collection, i))) {
            return false;
        }
    }
    return true;
}

bool sim_spring_source_add(struct sim_spring_source *source, const char *name, json_t *value) {
    char uniform[SIM_SPRING_NAME_BYTES];
    if (json_object_size(value) > 0 || json_array_size(value) > 0) {
        return add_members(source, name, value);
    }
    if (name[0] != '\0' && !json_is_null(value)) {
        sim_spring_uniform(name, uniform);
        json_object_set_nocheck(source->values, name, value);
        json_object_set_new_nocheck(source->names, uniform, json_string_nocheck(name));
    }
    return true;
}

void sim_spring_insert(struct sim_spring_config *config, size_t at,
                       struct sim_spring_source source) {
    config->sources =
        sim_must(realloc(config->sources, (config->count + 1) * sizeof source));
    memmove(&config->sources[at + 1], &config->sources[at], (config->count++ - at) * sizeof source);
    config->sources[at] = source;
}

void sim_spring_incomplete(struct sim_spring_config *config, const char *format, ...) {
    va_list values;
    va_start(values, format);
    if (config->incomplete[0] == '\0') {
        vsnprintf(config->incomplete, sizeof config->incomplete, format, values);
    }
    va_end(values);
}

void sim_spring_free(struct sim_spring_config *config) {
    if (config == NULL) {
        return;
    }
    for (size_t i = 0; i < config->count; i++) {
        sim_spring_source_free(&config->sources[i]);
    }
    json_decref(config->files);
    json_decref(config->profiles);
    free(config->sources);
    free(config);
}

/* --- finding ---------------------------------------------------------------------------------- */

const char *sim_spring_below(const struct sim_spring_source *source, const char *name,
                             const char *key) {
    return source->is_environment ? sim_spring_variable_below(name, key)
                                  : sim_spring_property_below(name, key);
}

/* Spring prefers A_NODEID to A_NODE_ID. The order of the environment must not matter. */
static bool is_preferred(const char *variable, const char *other) {
    return other == NULL || strlen(variable) < strlen(other) ||
           (strlen(variable) == strlen(other) && strcmp(variable, other) < 0);
}

static const char *variable_for(const struct sim_spring_source *source, const char *key) {
    const char *name, *found = NULL;
    json_t *value;
    json_object_foreach(source->values, name, value) {
        const char *rest = sim_spring_variable_below(name, key);
        if (rest != NULL && *rest == '\0' && is_preferred(name, found)) {
            found = name;
        }
    }
    return found;
}

struct sim_spring_property sim_spring_find_in(const struct sim_spring_source *source,
                                              const char *key) {
    char uniform[SIM_SPRING_NAME_BYTES];
    const char *name = key;
    if (source->is_environment) {
        name = variable_for(source, key);
    } else {
        sim_spring_uniform(key, uniform);
        const char *last = json_string_value(json_object_get(source->names, uniform));
        void *exact = json_object_iter_at(source->values, name);
        name = exact != NULL ? json_object_iter_key(exact) : last;
    }
    if (name == NULL) {
        return (struct sim_spring_property){NULL, NULL, NULL};
    }
    return (struct sim_spring_property){source, name, json_object_get(source->values, name)};
}

struct sim_spring_property sim_spring_find_below_in(const struct sim_spring_source *source,
                                                    const char *key) {
    const char *name;
    json_t *value;
    json_object_foreach(source->values, name, value) {
        if (sim_spring_below(source, name, key) != NULL) {
            return (struct sim_spring_property){source, name, value};
        }
    }
    return (struct sim_spring_property){NULL, NULL, NULL};
}

struct sim_spring_property sim_spring_find(const struct sim_spring_config *config,
                                           const char *key) {
    struct sim_spring_property found = {NULL, NULL, NULL};
    for (size_t i = config->count; i > 0 && found.source == NULL; i--) {
        found = sim_spring_find_in(&config->sources[i - 1], key);
    }
    return found;
}

struct sim_spring_property sim_spring_find_below(const struct sim_spring_config *config,
                                                 const char *key) {
    struct sim_spring_property found = {NULL, NULL, NULL};
    for (size_t i = config->count; i > 0 && found.source == NULL; i--) {
        found = sim_spring_find_below_in(&config->sources[i - 1], key);
    }
    return found;
}
