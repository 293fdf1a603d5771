/* Which Spring profiles are active, and which documents apply under them. */
#include "sim/zeebe/spring/spring_names.h"
#include "sim/zeebe/spring/spring_source.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum { PROFILES_MAX = 256 };

static struct sim_spring_name trimmed(const char *text, size_t len) {
    for (; len > 0 && isspace((unsigned char)*text); len--) {
        text++;
    }
    while (len > 0 && isspace((unsigned char)text[len - 1])) {
        len--;
    }
    return (struct sim_spring_name){text, len};
}

/* Removes the next item, which ends at one of `separators`, from *text. */
static struct sim_spring_name take_item(const char **text, const char *separators) {
    size_t len = strcspn(*text, separators);
    struct sim_spring_name item = trimmed(*text, len);
    *text += len + ((*text)[len] != '\0');
    return item;
}

static void append_items(struct sim_spring_config *config, struct sim_spring_property property,
                         json_t *list) {
    size_t len;
    char *text = sim_spring_resolve(config, property.value);
    if (text == NULL || (sim_spring_placeholder(text, &len) != NULL &&
                         strncmp(text, "optional:", 9) != 0)) {
        sim_spring_incomplete(config, "%.150s: a placeholder in %.100s cannot be resolved",
                              property.source->label, property.name);
    }
    for (const char *rest = text; rest != NULL && *rest != '\0';) {
        struct sim_spring_name item = take_item(&rest, ",");
        if (item.len > 0) {
            json_array_append_new(list, json_stringn_nocheck(item.ptr, item.len));
        }
    }
    free(text);
}

json_t *sim_spring_list(struct sim_spring_config *config, const struct sim_spring_source *source,
                        const char *key) {
    char indexed[SIM_SPRING_NAME_BYTES];
    json_t *list = json_array();
    if (source != NULL && sim_spring_find_in(source, key).source != NULL) {
        append_items(config, sim_spring_find_in(source, key), list);
        return list;
    }
    for (size_t i = 0; source != NULL; i++) {
        int len = snprintf(indexed, sizeof indexed, "%s[%zu]", key, i);
        struct sim_spring_property item = sim_spring_find_in(source, indexed);
        if (item.source == NULL || len >= (int)sizeof indexed) {
            break;
        }
        append_items(config, item, list);
    }
    return list;
}

/* --- profiles --------------------------------------------------------------------------------- */

static bool contains(const json_t *list, struct sim_spring_name name) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *each = json_array_get(list, i);
        if (json_string_length(each) == name.len &&
            memcmp(json_string_value(each), name.ptr, name.len) == 0) {
            return true;
        }
    }
    return false;
}

static json_t *highest_list(struct sim_spring_config *config, const char *key) {
    return sim_spring_list(config, sim_spring_find_below(config, key).source, key);
}

/* Each profile is followed by the members of its group. Takes over `wanted`. */
static void activate(struct sim_spring_config *config, json_t *wanted, json_t *active) {
    for (size_t i = 0; i < json_array_size(wanted); i++) {
        char group[300];
        json_t *profile = json_array_get(wanted, i);
        if (json_array_size(active) == PROFILES_MAX) {
            sim_spring_incomplete(config, "more than %d profiles are active", PROFILES_MAX);
        } else if (!contains(active, sim_spring_name_of(json_string_value(profile)))) {
            json_array_append(active, profile);
            snprintf(group, sizeof group, "spring.profiles.group.%.255s",
                     json_string_value(profile));
            activate(config, highest_list(config, group), active);
        }
    }
    json_decref(wanted);
}

json_t *sim_spring_active_profiles(struct sim_spring_config *config) {
    json_t *active = json_array();
    json_t *named = highest_list(config, "spring.profiles.active");
    const char *doubtful = json_array_size(named) == 0 ? "default" : "broker";
    if (json_array_size(named) == 0) {
        json_t *defaults = highest_list(config, "spring.profiles.default");
        if (json_array_size(defaults) > 0) {
            sim_spring_incomplete(config, "whether spring.profiles.default applies depends on how "
                                          "the broker is started; set SPRING_PROFILES_ACTIVE");
        }
        json_array_append_new(named, json_string("broker"));
        json_array_extend(named, defaults);
        json_decref(defaults);
    }
    for (size_t i = config->count; i > 0; i--) {
        const struct sim_spring_source *source = &config->sources[i - 1];
        activate(config, sim_spring_list(config, source, "spring.profiles.include"), active);
    }
    activate(config, named, active);
    config->doubtful_profile = contains(active, sim_spring_name_of(doubtful)) ? NULL : doubtful;
    return active;
}

void sim_spring_doubt(struct sim_spring_config *config, const char *what) {
    sim_spring_incomplete(config,
                          "%.200s: whether the profile `%s` is active depends on how the broker is "
                          "started; list all profiles, with `broker`, in SPRING_PROFILES_ACTIVE",
                          what, config->doubtful_profile);
}

/* --- documents -------------------------------------------------------------------------------- */

/* 1 if one of the conditions holds, each like `a | !b`; -1 for any other expression. */
static int matches_profiles(const json_t *conditions, const json_t *active) {
    int found = 0;
    for (size_t i = 0; i < json_array_size(conditions); i++) {
        const char *rest = json_string_value(json_array_get(conditions, i));
        if (strpbrk(rest, "&()") != NULL) {
            return -1;
        }
        while (*rest != '\0') {
            struct sim_spring_name name = take_item(&rest, "|");
            bool negated = false;
            for (; name.len > 0 && *name.ptr == '!'; negated = !negated) {
                name = trimmed(name.ptr + 1, name.len - 1);
            }
            found = found || contains(active, name) != negated;
        }
    }
    return found;
}

static int applies_to_profiles(struct sim_spring_config *config,
                               const struct sim_spring_source *document, const json_t *conditions) {
    int found = matches_profiles(conditions, config->profiles);
    if (config->doubtful_profile != NULL) {
        json_t *more = json_copy(config->profiles);
        json_array_append_new(more, json_string(config->doubtful_profile));
        if (matches_profiles(conditions, more) != found) {
            sim_spring_doubt(config, document->label);
        }
        json_decref(more);
    }
    return found;
}

static bool is_named(const char *text, const char *name) {
    return text != NULL && sim_spring_is_alike(sim_spring_name_of(text), sim_spring_name_of(name));
}

/* Like matches_profiles. Only Kubernetes is detected. */
static int matches_platform(struct sim_spring_config *config, const json_t *condition) {
    const json_t *forced = sim_spring_find(config, "spring.main.cloud-platform").value;
    char *wanted = sim_spring_resolve(config, condition);
    char *platform = forced == NULL ? NULL : sim_spring_resolve(config, forced);
    int found = -1;
    if (platform != NULL) {
        found = is_named(wanted, platform);
    } else if (is_named(wanted, "kubernetes")) {
        found = sim_spring_find(config, "kubernetes.service.host").source != NULL &&
                sim_spring_find(config, "kubernetes.service.port").source != NULL;
    }
    free(wanted);
    free(platform);
    return found;
}

int sim_spring_is_active(struct sim_spring_config *config, const struct sim_spring_source *document,
                         const char **ret_why) {
    if (sim_spring_find_in(document, "spring.profiles[0]").source != NULL ||
        json_string_length(sim_spring_find_in(document, "spring.profiles").value) > 0) {
        sim_spring_incomplete(config,
                              "%.200s: Spring Boot 3 rejects `spring.profiles`; use "
                              "`spring.config.activate.on-profile`",
                              document->label);
        return 0;
    }
    json_t *conditions = sim_spring_list(config, document, "spring.config.activate.on-profile");
    int active = json_array_size(conditions) == 0;
    if (!active && config->profiles != NULL) {
        active = applies_to_profiles(config, document, conditions);
    }
    json_decref(conditions);
    *ret_why = "`on-profile` with & or ( ) is not supported";
    const json_t *platform =
        sim_spring_find_in(document, "spring.config.activate.on-cloud-platform").value;
    if (active > 0 && platform != NULL) {
        active = matches_platform(config, platform);
        if (active < 0) {
            sim_spring_incomplete(config,
                                  "%.200s: only Kubernetes is detected for `on-cloud-platform`; "
                                  "set SPRING_MAIN_CLOUD_PLATFORM",
                                  document->label);
            active = 0;
        }
    }
    return active;
}
