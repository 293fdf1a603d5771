/* Compose files: the first service that is a broker, with its variables and the files that are
 * mounted into it. */
#include "sim/base/text.h"
#include "sim/base/utf16.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/zeebe/deployment/compose_variables.h"
#include "sim/zeebe/spring/spring_yaml.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <sys/stat.h>

enum { EXTENDS_MAX = 8 };

struct compose {
    struct sim_container *container;
    struct sim_compose_scope scope;
    const char *first_path;
    json_t *services, *configs;
    bool has_failed;
};

/* --- merging ---------------------------------------------------------------------------------- */

/* A list of NAME=VALUE becomes a map. A name alone has null: its value comes from outside. */
static json_t *environment_map(json_t *environment) {
    json_t *map = json_is_object(environment) ? json_copy(environment) : json_object(), *line;
    size_t index;
    json_array_foreach(environment, index, line) {
        const char *text = json_is_string(line) ? json_string_value(line) : "";
        size_t len = strcspn(text, "=");
        json_object_setn_new(map, text, len,
                             text[len] == '=' ? json_string(text + len + 1) : json_null());
    }
    return map;
}

/* Removes what `later` marks with !override or !reset. */
static void drop_replaced(json_t *earlier, json_t *later) {
    const char *key;
    json_t *value;
    json_object_foreach(json_object_get(later, SIM_YAML_REPLACED), key, value) {
        json_object_del(earlier, key);
    }
}

/* Variables are merged by name and mounts are added; anything else is replaced. */
static void merge_service(json_t *service, json_t *later) {
    const char *key;
    json_t *value;
    drop_replaced(service, later);
    json_object_foreach(later, key, value) {
        json_t *earlier = json_object_get(service, key), *merged = NULL;
        if (strcmp(key, "environment") == 0) {
            merged = environment_map(earlier);
            drop_replaced(merged, value);
            json_object_update_new(merged, environment_map(value));
        } else if (strcmp(key, "volumes") == 0 || strcmp(key, "configs") == 0 ||
                   strcmp(key, "env_file") == 0) {
            merged = earlier == NULL ? json_array() : json_copy(earlier);
            (json_is_array(value) ? json_array_extend : json_array_append)(merged, value);
        }
        json_object_set_new(service, key, merged != NULL ? merged : json_incref(value));
    }
}

static void merge_documents(struct compose *compose, json_t *documents) {
    json_t *root, *service;
    const char *name;
    size_t index;
    json_array_foreach(documents, index, root) {
        if (sim_tree_at(root, SIM_YAML_REPLACED ".services") != NULL) {
            json_object_clear(compose->services);
        }
        drop_replaced(compose->services, sim_tree_at(root, "services"));
        json_object_foreach(sim_tree_at(root, "services"), name, service) {
            if (json_object_get(compose->services, name) == NULL) {
                json_object_set_new(compose->services, name, json_object());
            }
            merge_service(json_object_get(compose->services, name), service);
        }
        json_object_del(compose->services, SIM_YAML_REPLACED);
        json_object_update(compose->configs, sim_tree_at(root, "configs"));
        if (sim_tree_at(root, "include") != NULL) {
            sim_deployment_note(compose->container->deployment, SIM_NOTE_UNREAD,
                                "the files under `include`");
        }
    }
}

/* --- extends ---------------------------------------------------------------------------------- */

static json_t *read_host_file(struct compose *compose, const char *name, bool is_required);

/* The services of one file, and its folder as seen from the first file: empty, or "sub/". */
struct origin {
    json_t *services;
    const char *folder;
};

/* A new value. Of a mount, only a source that begins with a dot is a relative path. */
static json_t *rebased(json_t *entry, const char *folder, bool is_mount) {
    const char *key = is_mount ? "source" : "path", *path = json_string_value(entry);
    if (json_object_get(entry, key) != NULL) {
        json_t *copy = json_copy(entry);
        json_object_set_new(copy, key, rebased(json_object_get(entry, key), folder, is_mount));
        return copy;
    }
    bool is_relative = path != NULL && (is_mount ? path[0] == '.' : strchr("/$", path[0]) == NULL);
    return is_relative ? json_sprintf("%s%s", folder, path) : json_incref(entry);
}

static void rebase_list(json_t *list, const char *folder, bool is_mount) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_array_set_new(list, i, rebased(json_array_get(list, i), folder, is_mount));
    }
}

/* A new object with the services of a file, whose paths become relative to the first file. */
static json_t *services_in(struct compose *compose, const char *name, const char *folder) {
    json_t *content = read_host_file(compose, name, true), *documents = NULL, *service;
    json_t *services = json_object();
    const char *key;
    char why[200];
    if (content != NULL &&
        (documents = sim_lenient_yaml_documents(
             json_string_value(content), json_string_length(content), why, sizeof why)) == NULL) {
        sim_deployment_note(compose->container->deployment, SIM_NOTE_UNREAD, "%.100s: %s", name,
                            why);
    }
    json_object_foreach(sim_tree_at(json_array_get(documents, 0), "services"), key, service) {
        json_t *own = json_object();
        merge_service(own, service);
        rebase_list(json_object_get(own, "volumes"), folder, true);
        rebase_list(json_object_get(own, "env_file"), folder, false);
        json_object_set_new(services, key, own);
    }
    json_decref(documents);
    json_decref(content);
    return services;
}

static json_t *extended(struct compose *compose, struct origin origin, json_t *service, int depth);

static json_t *base_in_file(struct compose *compose, struct origin origin, json_t *service,
                            int depth) {
    char *file = sim_compose_interpolate(&compose->scope, sim_tree_text(service, "extends.file"));
    char *name = cli_text("%s%s", file[0] == '/' ? "" : origin.folder, file);
    const char *slash = strrchr(name, '/');
    char *folder = cli_text("%.*s", slash == NULL ? 0 : (int)(slash - name) + 1, name);
    struct origin other = {services_in(compose, name, folder), folder};
    json_t *base = json_object_get(other.services, sim_tree_text(service, "extends.service"));
    if (base == NULL && json_object_size(other.services) > 0) {
        sim_deployment_note(compose->container->deployment, SIM_NOTE_UNREAD,
                            "the service %.60s under `extends`, which %.100s lacks",
                            sim_tree_text(service, "extends.service"), name);
    }
    base = extended(compose, other, base, depth + 1);
    json_decref(other.services);
    free(folder);
    free(name);
    free(file);
    return base;
}

/* A new service with all that `service` inherits from others. */
static json_t *extended(struct compose *compose, struct origin origin, json_t *service, int depth) {
    const char *base = sim_tree_text(service, "extends");
    base = base != NULL ? base : sim_tree_text(service, "extends.service");
    json_t *result =
        base == NULL || depth >= EXTENDS_MAX ? json_object()
        : sim_tree_at(service, "extends.file") != NULL
            ? base_in_file(compose, origin, service, depth)
            : extended(compose, origin, json_object_get(origin.services, base), depth + 1);
    merge_service(result, service);
    return result;
}

/* --- finding the broker ----------------------------------------------------------------------- */

/* Whether it has no profiles, or COMPOSE_PROFILES names one of them. */
static bool starts(struct compose *compose, json_t *service) {
    const char *active = sim_compose_variable(&compose->scope, "COMPOSE_PROFILES");
    json_t *profiles = sim_tree_at(service, "profiles"), *profile;
    size_t index;
    json_array_foreach(profiles, index, profile) {
        text_view rest = text_of(active == NULL ? "" : active);
        do {
            text_view name = text_cut(&rest, ',');
            if (text_is(name, "*") ||
                (json_is_string(profile) && text_is(name, json_string_value(profile)))) {
                return true;
            }
        } while (rest.len > 0);
    }
    return json_array_size(profiles) == 0;
}

/* Gateways and one-off helpers run the same image. 0: it is no broker. */
static int rank_service(struct compose *compose, const char *name, json_t *service) {
    json_t *environment = sim_tree_at(service, "environment"), *value;
    char *image = sim_compose_interpolate(&compose->scope, sim_tree_text(service, "image"));
    bool has_image = sim_is_broker_image(image), has_variables = false;
    const char *key;
    free(image);
    json_object_foreach(environment, key, value) {
        has_variables |= sim_is_broker_variable(key);
    }
    bool is_named = strstr(name, "zeebe") != NULL || strcmp(name, "orchestration") == 0;
    if (sim_deployment_flag(sim_tree_text(environment, "ZEEBE_STANDALONE_GATEWAY")) == 1 ||
        (!has_image && !has_variables && (!is_named || sim_tree_at(service, "build") == NULL))) {
        return 0;
    }
    return 1 + 16 * has_image + 8 * (strstr(name, "gateway") == NULL) +
           4 * starts(compose, service) + 2 * has_variables +
           (sim_tree_at(service, "entrypoint") == NULL);
}

/* A new service, or NULL. */
static json_t *find_broker(struct compose *compose) {
    json_t *others = json_copy(compose->services), *broker = NULL, *service;
    const char *name, *chosen = NULL;
    int best = 0;
    json_object_foreach(compose->services, name, service) {
        json_t *whole = extended(compose, (struct origin){compose->services, ""}, service, 0);
        int rank = rank_service(compose, name, whole);
        if (rank > best) {
            best = rank;
            chosen = name;
            json_decref(broker);
            broker = json_incref(whole);
        }
        json_decref(whole);
    }
    if (broker != NULL && !starts(compose, broker)) {
        sim_deployment_note(
            compose->container->deployment, SIM_NOTE_ASSUMED,
            "the service %.100s runs, although COMPOSE_PROFILES has none of its profiles", chosen);
    }
    if (broker != NULL) {
        char *what = cli_text("services other than %.100s", chosen);
        json_object_del(others, chosen);
        sim_deployment_note_names(compose->container->deployment, SIM_NOTE_IGNORED, what, others);
        free(what);
    }
    json_decref(others);
    return broker;
}

/* --- files of this machine -------------------------------------------------------------------- */

static char *host_path(struct compose *compose, const char *path) {
    const char *first = compose->first_path;
    bool is_pipe = strcmp(first, "/dev/stdin") == 0 || strncmp(first, "/dev/fd/", 8) == 0;
    const char *slash = is_pipe ? NULL : strrchr(first, '/');
    path += strncmp(path, "./", 2) == 0 ? 2 : 0;
    return cli_text("%.*s%s", path[0] == '/' || slash == NULL ? 0 : (int)(slash - first) + 1, first,
                    path);
}

/* The bytes of a regular file as a new string, or NULL. */
static json_t *read_host_file(struct compose *compose, const char *name, bool is_required) {
    struct sim_deployment *deployment = compose->container->deployment;
    char *path = host_path(compose, name), *text = NULL;
    struct stat status;
    size_t len = 0;
    if (!compose->container->input->opens_no_files && stat(path, &status) == 0 &&
        S_ISREG(status.st_mode)) {
        text = sim_read_text_file(path, SIM_SPRING_MAX_BYTES + 1, &len);
    }
    json_t *content = text == NULL ? NULL : json_stringn_nocheck(text, len);
    if (content != NULL && json_object_get(deployment->texts, path) == NULL) {
        sim_input_add(path);
        json_object_set_nocheck(deployment->texts, path, content);
        json_array_append_new(deployment->files, json_string_nocheck(path));
    } else if (content == NULL && is_required) {
        sim_deployment_note(deployment, SIM_NOTE_UNREAD,
                            "%.150s, which was not found beside the Compose file", name);
    }
    free(text);
    free(path);
    return content;
}

static const char *last_part(const char *path) {
    return strrchr(path, '/') == NULL ? path : strrchr(path, '/') + 1;
}

static bool is_properties_file(const char *path) {
    return fnmatch("application*.properties", last_part(path), 0) == 0;
}

static void note_properties_file(struct compose *compose, const char *path) {
    sim_deployment_note(compose->container->deployment, SIM_NOTE_UNREAD,
                        "%.150s: only YAML files are read", path);
}

static void mount_folder(struct compose *compose, const char *source) {
    char *folder = host_path(compose, source);
    struct sim_listing listing = {NULL, 0};
    if (!compose->container->input->opens_no_files) {
        listing = sim_list_folder(folder, SIM_BY_BYTES);
    }
    if (listing.names == NULL) {
        json_decref(read_host_file(compose, source, true)); /* for the note */
    }
    for (size_t i = 0; i < listing.count; i++) {
        char *path = cli_text("%s/%s", source, listing.names[i]);
        if (sim_is_yaml_name(path)) {
            json_object_set_new_nocheck(compose->container->files, listing.names[i],
                                        read_host_file(compose, path, true));
        } else if (is_properties_file(path)) {
            note_properties_file(compose, path);
        }
        free(path);
    }
    free(listing.names);
    free(folder);
}

static void mount(struct compose *compose, const char *source, char *target) {
    for (size_t len = strlen(target); len > 1 && target[len - 1] == '/'; len--) {
        target[len - 1] = '\0';
    }
    char *path = host_path(compose, source);
    json_object_set_new_nocheck(compose->container->deployment->mounts, target,
                                json_string_nocheck(path));
    free(path);
    if (sim_is_yaml_name(target)) {
        json_object_set_new_nocheck(compose->container->files, last_part(target),
                                    read_host_file(compose, source, true));
    } else if (strcmp(last_part(target), "config") == 0) {
        mount_folder(compose, source);
    } else if (is_properties_file(target)) {
        note_properties_file(compose, source);
    }
}

/* SOURCE:TARGET[:MODE], or a mapping. A source that is no path names a volume. */
static void add_volume(struct compose *compose, json_t *volume) {
    const char *line = json_string_value(volume);
    char *source =
        sim_compose_interpolate(&compose->scope, line ? line : sim_tree_text(volume, "source"));
    char *long_target = sim_compose_interpolate(&compose->scope, sim_tree_text(volume, "target"));
    char *target = long_target, *colon = line == NULL ? NULL : strchr(source, ':');
    if (colon != NULL) {
        *colon = '\0';
        target = colon + 1;
        target[strcspn(target, ":")] = '\0';
    }
    const char *place = line != NULL && colon == NULL ? source : target;
    if (place[0] != '\0') {
        sim_container_add_volume(compose->container, place, !sim_tree_is(volume, "type", "tmpfs"),
                                 NULL);
    }
    if (target[0] != '\0' && (strchr(source, '/') != NULL || sim_is_yaml_name(source))) {
        mount(compose, source, target);
    }
    free(source);
    free(long_target);
}

static void add_config(struct compose *compose, json_t *use) {
    const char *name = json_is_string(use) ? json_string_value(use) : sim_tree_text(use, "source");
    json_t *config = name == NULL ? NULL : json_object_get(compose->configs, name);
    const char *place = sim_tree_text(use, "target"), *content = sim_tree_text(config, "content");
    char *target = sim_compose_interpolate(&compose->scope, place != NULL ? place : name);
    char *text = sim_compose_interpolate(&compose->scope,
                                         content != NULL ? content : sim_tree_text(config, "file"));
    if (content != NULL && sim_is_yaml_name(target)) {
        json_object_set_new_nocheck(compose->container->files, last_part(target),
                                    json_string_nocheck(text));
    } else if (content == NULL && text[0] != '\0') {
        mount(compose, text, target);
    }
    free(target);
    free(text);
}

/* --- variables -------------------------------------------------------------------------------- */

static void add_env_file(struct compose *compose, const char *name, bool is_required,
                         json_t *variables) {
    char *path = sim_compose_interpolate(&compose->scope, name);
    json_t *content = path[0] == '\0' ? NULL : read_host_file(compose, path, is_required);
    const char *problem = sim_encoding_or_line_problem(
        (text_view){json_string_value(content), json_string_length(content)});
    if (problem != NULL) {
        compose->has_failed = true;
        sim_deployment_fail(compose->container->deployment, "%.120s, line 1: %s", path, problem);
    } else if (content != NULL) {
        sim_compose_read_env(&compose->scope, json_string_value(content), variables);
    }
    json_decref(content);
    free(path);
}

static void add_variables(struct compose *compose, json_t *broker) {
    json_t *variables = compose->container->variables, *entry;
    const char *name;
    size_t index;
    json_array_foreach(sim_tree_at(broker, "env_file"), index, entry) {
        add_env_file(compose,
                     json_is_string(entry) ? json_string_value(entry)
                                           : sim_tree_text(entry, "path"),
                     sim_deployment_flag(sim_tree_text(entry, "required")) != 0, variables);
    }
    json_object_foreach(sim_tree_at(broker, "environment"), name, entry) {
        char *text = sim_compose_interpolate(&compose->scope, json_string_value(entry));
        const char *value =
            json_is_string(entry) ? text : sim_compose_variable(&compose->scope, name);
        json_object_del(variables, name);
        json_object_set_new(variables, name, json_string_nocheck(value));
        free(text);
    }
}

/* `mount` is PATH[:OPTIONS], or NULL. */
static void add_tmpfs(struct compose *compose, const char *mount) {
    char *path = sim_compose_interpolate(&compose->scope, mount);
    path[strcspn(path, ":")] = '\0';
    if (path[0] != '\0') {
        sim_container_add_volume(compose->container, path, false, NULL);
    }
    free(path);
}

static void add_broker(struct compose *compose, json_t *broker) {
    struct sim_container *container = compose->container;
    json_t *entry;
    size_t index;
    json_object_clear(compose->scope.unset); /* those of other services do not matter */
    char *image = sim_compose_interpolate(&compose->scope, sim_tree_text(broker, "image"));
    sim_container_take_image(container, image);
    free(image);
    add_variables(compose, broker);
    json_array_foreach(sim_tree_at(broker, "volumes"), index, entry) {
        add_volume(compose, entry);
    }
    add_tmpfs(compose, sim_tree_text(broker, "tmpfs"));
    json_array_foreach(sim_tree_at(broker, "tmpfs"), index, entry) {
        add_tmpfs(compose, json_string_value(entry));
    }
    json_array_foreach(sim_tree_at(broker, "configs"), index, entry) {
        add_config(compose, entry);
    }
    sim_container_note_gaps(container, broker, NULL, NULL);
    sim_container_load_files(container);
    sim_deployment_note_names(container->deployment, SIM_NOTE_UNREAD,
                              "variables that are set neither here nor in .env",
                              compose->scope.unset);
}

/* Compose adds it unless the files are named with -f. */
static void note_override_file(struct compose *compose) {
    static const char *const extensions[] = {"yaml", "yml"};
    const struct sim_deployment_input *input = compose->container->input;
    const char *first = compose->first_path, *dot = strrchr(last_part(first), '.');
    for (size_t i = 0; i < 2 && dot != NULL && input->count == 1 && !input->opens_no_files; i++) {
        char *path = cli_text("%.*s.override.%s", (int)(dot - first), first, extensions[i]);
        struct stat status;
        if (stat(path, &status) == 0) {
            sim_deployment_note(compose->container->deployment, SIM_NOTE_UNREAD,
                                "%.150s, which is beside the Compose file", last_part(path));
        }
        free(path);
    }
}

bool sim_read_compose(struct sim_container *container, json_t *documents, const char *first_path) {
    struct compose compose = {.container = container,
                              .scope = {container, json_object(), json_object(), NULL},
                              .first_path = first_path,
                              .services = json_object(),
                              .configs = json_object()};
    add_env_file(&compose, ".env", false, compose.scope.defaults);
    json_object_update(container->deployment->variables, compose.scope.defaults);
    merge_documents(&compose, documents);
    json_t *broker = find_broker(&compose);
    bool is_found = broker != NULL;
    if (is_found) {
        add_broker(&compose, broker);
        note_override_file(&compose);
    }
    json_decref(broker);
    json_decref(compose.scope.defaults);
    json_decref(compose.scope.unset);
    json_decref(compose.services);
    json_decref(compose.configs);
    if (compose.has_failed) {
        return false;
    }
    return is_found || sim_deployment_fail(container->deployment,
                                           "no service of the Compose file is a broker: none runs "
                                           "the image camunda/zeebe or camunda/camunda. For any "
                                           "other image, add a variable such as "
                                           "ZEEBE_BROKER_CLUSTER_NODEID=0 to its `environment`");
}
