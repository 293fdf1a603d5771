/* See container.h. */
#include "sim/zeebe/deployment/container.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/os/files.h"
#include "sim/zeebe/deployment/setting_impact.h"
#include "sim/zeebe/spring/spring_names.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>

enum { VARIABLE_BYTES_MAX = 1 << 16 };

/* --- trees ------------------------------------------------------------------------------------ */

json_t *sim_tree_at(json_t *tree, const char *path) {
    for (text_view rest = text_of(path); rest.len > 0 && tree != NULL;) {
        text_view key = text_cut(&rest, '.');
        tree = json_object_getn(tree, key.ptr, key.len);
    }
    return json_is_null(tree) ? NULL : tree;
}

const char *sim_tree_text(json_t *tree, const char *path) {
    const json_t *value = sim_tree_at(tree, path);
    return json_string_length(value) > 0 ? json_string_value(value) : NULL;
}

bool sim_tree_is(json_t *tree, const char *path, const char *text) {
    const char *value = sim_tree_text(tree, path);
    return value != NULL && strcmp(value, text) == 0;
}

/* --- images ----------------------------------------------------------------------------------- */

static const char *image_name(const char *image) {
    return strrchr(image, '/') == NULL ? image : strrchr(image, '/') + 1;
}

/* As the community names its images, such as zeebe-with-redis-exporter. */
static bool has_added_exporter(const char *name) {
    return strncmp(name, "zeebe-with-", strlen("zeebe-with-")) == 0;
}

bool sim_is_broker_image(const char *image) {
    const char *start = image == NULL ? "" : image_name(image);
    text_view name = {start, strcspn(start, ":@")};
    return text_is(name, "zeebe") || text_is(name, "camunda") || has_added_exporter(start);
}

void sim_container_take_version(struct sim_container *container, const char *tag) {
    if (container->deployment->minor == 0 && tag != NULL && strncmp(tag, "8.", 2) == 0 &&
        isdigit((unsigned char)tag[2]) && strspn(tag + 2, "0123456789") <= 2) {
        container->deployment->minor = (uint32_t)strtoul(tag + 2, NULL, 10);
    }
}

void sim_container_take_image(struct sim_container *container, const char *image) {
    const char *start = image == NULL ? "" : image_name(image);
    text_view name = {start, strcspn(start, ":@")};
    sim_container_take_version(container, start[name.len] == ':' ? start + name.len + 1 : NULL);
    if (text_is(name, "camunda")) {
        container->deployment->likely_minor = 8;
    }
    if (has_added_exporter(start)) {
        const char *note =
            sim_deployment_note(container->deployment, SIM_NOTE_UNREAD,
                                "the exporter that the image %.*s configures", TEXT_ARG(name));
        sim_deployment_set_impact(container->deployment, note, SIM_IMPACT_OTHER_EXPORTER);
    }
}

/* --- variables -------------------------------------------------------------------------------- */

bool sim_is_broker_variable(const char *name) {
    return sim_spring_variable_below(name, "zeebe.broker") != NULL ||
           sim_spring_variable_below(name, "camunda.cluster") != NULL ||
           sim_spring_variable_below(name, "camunda.data") != NULL;
}

const char *sim_outer_variable(const struct sim_container *container, const char *name) {
    size_t len = strlen(name);
    for (const char *const *each = container->input->environment; *each != NULL; each++) {
        if (strncmp(*each, name, len) == 0 && (*each)[len] == '=') {
            return *each + len + 1;
        }
    }
    return NULL;
}

/* Kubernetes replaces $(NAME) with an earlier variable, and leaves it if there is none. */
static json_t *with_references(json_t *variables, const char *text) {
    struct text out = {0};
    while (*text != '\0' && out.len < VARIABLE_BYTES_MAX) {
        size_t len = strncmp(text, "$(", 2) == 0 ? strcspn(text + 2, ")$") : 0;
        const json_t *value =
            len > 0 && text[len + 2] == ')' ? json_object_getn(variables, text + 2, len) : NULL;
        text_put(&out, value != NULL ? text_of(json_string_value(value)) : (text_view){text, 1});
        text += value != NULL ? len + 3 : 1 + (strncmp(text, "$$", 2) == 0);
    }
    json_t *result = json_string_nocheck(text_terminate(&out));
    text_free(&out);
    return result;
}

static bool can_carry_settings(const char *name) {
    return fnmatch("*JAVA*_OPT*S", name, 0) == 0 || strcmp(name, "SPRING_APPLICATION_JSON") == 0 ||
           strcmp(name, "ZEEBE_DEBUG") == 0 ||
           sim_spring_variable_below(name, "spring.config") != NULL ||
           sim_spring_variable_below(name, "camunda.database") != NULL ||
           sim_spring_variable_below(name, "camunda.processing") != NULL;
}

/* Secrets and the fields of a pod are not in the files, but this process may have the variable. */
static const char *value_from(struct sim_container *container, const char *name, json_t *source,
                              json_t *config_maps) {
    const char *map = sim_tree_text(source, "configMapKeyRef.name");
    const char *key = sim_tree_text(source, "configMapKeyRef.key");
    json_t *data = map == NULL ? NULL : sim_tree_at(json_object_get(config_maps, map), "data");
    const char *value = key == NULL ? NULL : json_string_value(json_object_get(data, key));
    value = value != NULL ? value : sim_outer_variable(container, name);
    if (value == NULL && (sim_is_broker_variable(name) || can_carry_settings(name))) {
        const char *note =
            sim_deployment_note(container->deployment, SIM_NOTE_UNREAD,
                                "the variable %.200s, which comes from `valueFrom`", name);
        sim_deployment_set_impact(container->deployment, note,
                                  sim_setting_impact(name, SIM_IMPACT_ANY));
    }
    return value;
}

void sim_container_add_env(struct sim_container *container, json_t *env, json_t *config_maps) {
    size_t index;
    const char *name;
    json_t *entry;
    json_array_foreach(env, index, entry) {
        name = sim_tree_text(entry, "name");
        json_t *source = sim_tree_at(entry, "valueFrom");
        const char *value = json_string_value(sim_tree_at(entry, "value"));
        if (name != NULL && value != NULL) {
            json_object_set_new(container->variables, name,
                                with_references(container->variables, value));
        } else if (name != NULL && source != NULL) {
            value = value_from(container, name, source, config_maps);
            json_object_del(container->variables, name);
            json_object_set_new(container->variables, name, json_string_nocheck(value));
        }
    }
    json_object_foreach(env, name, entry) {
        if (json_is_string(entry)) {
            json_object_set(container->variables, name, entry);
        }
    }
}

/* --- settings --------------------------------------------------------------------------------- */

bool sim_tree_has_property(json_t *mapping, const char *name) {
    const char *key;
    json_t *value;
    json_object_foreach(mapping, key, value) {
        if (sim_spring_property_below(key, name) != NULL) {
            return true;
        }
    }
    return false;
}

bool sim_has_broker_settings(json_t *root) {
    json_t *zeebe = sim_tree_at(root, "zeebe"), *camunda = sim_tree_at(root, "camunda");
    return sim_tree_has_property(root, "zeebe.broker") || sim_tree_has_property(zeebe, "broker") ||
           sim_tree_has_property(root, "camunda.data") || sim_tree_has_property(camunda, "data") ||
           sim_tree_has_property(root, "camunda.cluster") ||
           sim_tree_has_property(camunda, "cluster");
}

/* --- volumes ---------------------------------------------------------------------------------- */

void sim_container_add_volume(struct sim_container *container, const char *path, bool lasts,
                              const char *size) {
    json_object_set_new_nocheck(container->volumes, path,
                                json_pack("{s:b, s:s*}", "lasts", lasts, "size", size));
}

static text_view next_name(text_view *path) {
    while (path->len > 0) {
        text_view name = text_cut(path, '/');
        if (name.len > 0 && !text_is(name, ".")) {
            return name;
        }
    }
    return text_of("");
}

/* The number of names in `mount` if it is `folder` or one of its parents, and otherwise -1. */
static int depth_around(text_view mount, text_view folder) {
    int depth = 0;
    for (text_view name = next_name(&mount); name.len > 0; name = next_name(&mount), depth++) {
        text_view other = next_name(&folder);
        if (name.len != other.len || memcmp(name.ptr, other.ptr, name.len) != 0) {
            return -1;
        }
    }
    return depth;
}

/* To be freed. It may be relative to the broker's home. */
static char *data_folder(struct sim_spring_config *config) {
    json_t *value = sim_spring_find(config, "camunda.data.primary-storage.directory").value;
    value = value != NULL ? value : sim_spring_find(config, "zeebe.broker.data.directory").value;
    char *folder = value == NULL ? NULL : sim_spring_resolve(config, value);
    if (folder != NULL && folder[0] != '\0' && strchr(folder, '$') == NULL) {
        return folder;
    }
    free(folder);
    return sim_must_copy("data");
}

void sim_container_take_data_volume(struct sim_container *container) {
    /* An image's name does not tell which of these it has, as it may have been renamed. */
    static const char *const homes[] = {"/usr/local/zeebe", "/usr/local/camunda"};
    struct sim_deployment *deployment = container->deployment;
    if (json_object_size(container->volumes) == 0) {
        return;
    }
    char *folder = data_folder(deployment->config);
    json_t *chosen = NULL, *volume;
    const char *mount;
    int deepest = -1;
    for (size_t i = 0; i < sizeof homes / sizeof homes[0]; i++) {
        char *path = cli_text("%s/%s", folder[0] == '/' ? "" : homes[i], folder);
        json_object_foreach(container->volumes, mount, volume) {
            int depth = depth_around(text_of(mount), text_of(path));
            chosen = depth > deepest ? volume : chosen;
            deepest = depth > deepest ? depth : deepest;
        }
        free(path);
    }
    free(folder);
    if (json_is_false(json_object_get(chosen, "lasts"))) {
        deployment->no_volume = deployment->form == SIM_COMPOSE
                                    ? "the data folder is on a tmpfs"
                                    : "their pods claim none for the data folder";
    } else if (sim_tree_text(chosen, "size") != NULL) {
        deployment->volume_size = sim_must_copy(sim_tree_text(chosen, "size"));
    }
}

/* --- files ------------------------------------------------------------------------------------ */

bool sim_is_yaml_name(const char *name) {
    const char *extension = strrchr(name, '.');
    return extension != NULL && (strcmp(extension, ".yaml") == 0 || strcmp(extension, ".yml") == 0);
}

static bool is_mentioned(json_t *texts, const char *name) {
    const char *key;
    json_t *text;
    json_object_foreach(texts, key, text) {
        if (strcmp(key, name) != 0 && json_is_string(text) &&
            strstr(json_string_value(text), name) != NULL) {
            return true;
        }
    }
    return false;
}

static bool looks_like_settings(const char *name, const char *text) {
    return text != NULL && sim_is_yaml_name(name) &&
           (strstr(text, "zeebe:") != NULL || strstr(text, "zeebe.broker") != NULL ||
            strstr(text, "camunda:") != NULL || strstr(text, "camunda.data") != NULL ||
            strstr(text, "camunda.cluster") != NULL);
}

void sim_container_note_unloaded(struct sim_container *container) {
    struct sim_deployment *deployment = container->deployment;
    json_t *names = json_object(), *value;
    const char *name;
    size_t index;
    json_object_foreach(container->files, name, value) {
        if (looks_like_settings(name, json_string_value(value))) {
            json_object_set_nocheck(names, name, value);
        }
    }
    json_array_foreach(deployment->config->files, index, value) {
        json_object_del(names, json_string_value(value));
    }
    const char *note = sim_deployment_note_names(
        deployment, SIM_NOTE_IGNORED, "files that no import or active profile loads", names);
    sim_deployment_set_impact(deployment, note, SIM_IMPACT_ANY);
    json_decref(names);
}

static bool is_stray(struct sim_container *container, const char *name, const char *text) {
    return looks_like_settings(name, text) && strncmp(name, "application-", 12) != 0 &&
           !is_mentioned(container->files, name) && !is_mentioned(container->variables, name);
}

static bool mentions_settings(json_t *words) {
    static const char *const prefixes[] = {
        "zeebe.broker.",      "camunda.cluster.",        "camunda.data.", "spring.config.",
        "ZEEBE_BROKER_DATA_", "ZEEBE_BROKER_EXPORTERS_", "CAMUNDA_DATA_"};
    bool is_found = false;
    for (size_t i = 0; json_is_string(words) && i < sizeof prefixes / sizeof prefixes[0]; i++) {
        is_found |= strstr(json_string_value(words), prefixes[i]) != NULL;
    }
    for (size_t i = 0; i < json_array_size(words); i++) {
        is_found |= mentions_settings(json_array_get(words, i));
    }
    return is_found;
}

void sim_container_note_gaps(struct sim_container *container, json_t *broker, json_t *mounts,
                             json_t *known) {
    if (mentions_settings(sim_tree_at(broker, "command")) ||
        mentions_settings(sim_tree_at(broker, "args")) ||
        mentions_settings(sim_tree_at(broker, "entrypoint"))) {
        sim_deployment_note(container->deployment, SIM_NOTE_UNREAD,
                            "the settings in the broker's command line");
    }
    for (size_t i = 0; i < json_array_size(mounts); i++) {
        const char *path = sim_tree_text(json_array_get(mounts, i), "mountPath");
        const char *name = path == NULL || strrchr(path, '/') == NULL ? "" : strrchr(path, '/') + 1;
        if ((fnmatch("application*.*", name, 0) == 0 && json_object_get(known, name) == NULL) ||
            (strcmp(name, "config") == 0 && json_object_size(known) == 0)) {
            sim_deployment_note(container->deployment, SIM_NOTE_UNREAD,
                                "the configuration that is mounted at %.150s", path);
        }
    }
}

void sim_container_load_files(struct sim_container *container) {
    json_t *files = container->files, *text;
    const char *name;
    const char *first = json_object_get(files, "application.yaml") == NULL &&
                                json_object_get(files, "application.yml") != NULL
                            ? "application.yml"
                            : "application.yaml";
    if (json_object_get(files, first) == NULL) {
        /* Spring looks for the files of profiles beside it, even if it is empty. */
        json_object_set_new(files, first, json_array());
    }
    json_array_append_new(container->loaded, json_string(first));
    json_object_foreach(files, name, text) {
        if (strcmp(name, first) != 0 && is_stray(container, name, json_string_value(text))) {
            json_array_append_new(container->loaded, json_string_nocheck(name));
            const char *note =
                sim_deployment_note(container->deployment, SIM_NOTE_ASSUMED,
                                    "the broker reads %.100s, although nothing imports it", name);
            sim_deployment_set_impact(container->deployment, note, SIM_IMPACT_ANY);
        }
    }
}
