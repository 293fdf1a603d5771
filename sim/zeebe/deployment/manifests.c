/* Kubernetes objects, as `helm template` and `kubectl get -o yaml` print them: the brokers'
 * StatefulSet with its ConfigMaps, or either of them alone. Secrets are not read. */
#include "sim/base/memory.h"
#include "sim/base/units.h"
#include "sim/os/files.h"
#include "sim/zeebe/deployment/container.h"
#include "sim/zeebe/spring/spring_yaml.h"

#include <stdlib.h>
#include <string.h>

struct manifests {
    struct sim_container *container;
    json_t *config_maps, *workloads; /* by name; a later one replaces an earlier one */
    json_t *other_kinds;
    json_t *workload, *pod, *broker; /* the chosen one, its pod's spec and its container */
    bool has_settings;               /* a ConfigMap with the broker's settings was found */
};

static const char *label(json_t *object, const char *name) {
    return json_string_value(json_object_get(sim_tree_at(object, "metadata.labels"), name));
}

static bool has_broker_label(json_t *object) {
    const char *component = label(object, "app.kubernetes.io/component");
    return component != NULL && strcmp(component, "zeebe-broker") == 0;
}

static const char *name_of(json_t *object) {
    const char *name = sim_tree_text(object, "metadata.name");
    return name != NULL ? name : "";
}

static void collect(struct manifests *manifests, json_t *objects) {
    size_t index;
    json_t *object;
    json_array_foreach(objects, index, object) {
        const char *kind = sim_tree_text(object, "kind");
        if (json_is_array(sim_tree_at(object, "items"))) {
            collect(manifests, sim_tree_at(object, "items"));
        } else if (sim_tree_is(object, "kind", "ConfigMap")) {
            json_object_set(manifests->config_maps, name_of(object), object);
        } else if (sim_tree_is(object, "kind", "StatefulSet") ||
                   sim_tree_is(object, "kind", "Deployment") ||
                   sim_tree_is(object, "kind", "Pod")) {
            char *key = cli_text("%s %s", kind, name_of(object));
            json_object_set(manifests->workloads, key, object);
            free(key);
        } else if (kind != NULL) {
            json_object_set_new(manifests->other_kinds, kind, json_true());
        }
    }
}

/* --- finding the brokers ---------------------------------------------------------------------- */

/* Gateways and importers run the same image, but not in a StatefulSet. 0: it is no broker. */
static int rank_container(json_t *workload, json_t *container, size_t index) {
    bool has_variables = false;
    json_t *entry;
    size_t i;
    json_array_foreach(sim_tree_at(container, "env"), i, entry) {
        const char *name = sim_tree_text(entry, "name");
        has_variables |= name != NULL && strncmp(name, "ZEEBE_BROKER_CLUSTER_", 21) == 0;
    }
    bool is_labelled = has_broker_label(workload) && index == 0;
    bool has_image = sim_is_broker_image(sim_tree_text(container, "image"));
    bool is_stateful = sim_tree_is(workload, "kind", "StatefulSet");
    if ((!has_image && !is_labelled && !has_variables) ||
        (!is_stateful && strstr(name_of(workload), "gateway") != NULL)) {
        return 0;
    }
    return 4 * is_stateful + 2 * has_image + (is_labelled || has_variables);
}

static void find_workload(struct manifests *manifests) {
    const char *key, *chosen = NULL;
    json_t *workload, *container;
    size_t index;
    int best = 0;
    json_object_foreach(manifests->workloads, key, workload) {
        json_t *pod = sim_tree_at(
            workload, sim_tree_is(workload, "kind", "Pod") ? "spec" : "spec.template.spec");
        json_array_foreach(sim_tree_at(pod, "containers"), index, container) {
            int rank = rank_container(workload, container, index);
            if (rank > best) {
                best = rank;
                chosen = key;
                manifests->workload = workload;
                manifests->pod = pod;
                manifests->broker = container;
            }
        }
    }
    json_object_foreach(manifests->workloads, key, workload) {
        if (key != chosen) {
            json_object_set_new(manifests->other_kinds, key, json_true());
        }
    }
}

static bool has_broker_document(const char *text) {
    char problem[SIM_SPRING_MESSAGE_BYTES];
    json_t *documents = sim_lenient_yaml_documents(text, strlen(text), problem, sizeof problem);
    bool found = false;
    for (size_t i = 0; i < json_array_size(documents); i++) {
        found |= sim_has_broker_settings(json_array_get(documents, i));
    }
    json_decref(documents);
    return found;
}

/* 0: it has no broker settings. The keywords also find a file that has a syntax error. */
static int rank_config_map(json_t *map) {
    const char *key;
    json_t *value;
    int rank = 0;
    json_object_foreach(sim_tree_at(map, "data"), key, value) {
        const char *text =
            json_is_string(value) && sim_is_yaml_name(key) ? json_string_value(value) : "";
        if (strstr(text, " broker:") != NULL || strstr(text, "zeebe.broker") != NULL ||
            strstr(text, "partition-count") != NULL || strstr(text, "secondary-storage") != NULL ||
            strstr(text, "primary-storage") != NULL || strstr(text, "camunda.data") != NULL ||
            (text[0] != '\0' && (has_broker_label(map) || has_broker_document(text)))) {
            rank = 2;
        } else if (rank == 0 && sim_is_broker_variable(key)) {
            rank = 1;
        }
    }
    return rank == 0 ? 0 : rank + 2 * has_broker_label(map);
}

/* --- filling the container -------------------------------------------------------------------- */

static void add_variables(struct manifests *manifests, json_t *map, const char *prefix) {
    const char *key;
    json_t *value;
    json_object_foreach(sim_tree_at(map, "data"), key, value) {
        if (json_is_string(value) && !sim_is_yaml_name(key)) {
            char *name = cli_text("%s%s", prefix == NULL ? "" : prefix, key);
            json_object_set(manifests->container->variables, name, value);
            free(name);
        }
    }
}

static void add_files(struct manifests *manifests, json_t *map) {
    const char *key;
    json_t *value;
    json_object_foreach(sim_tree_at(map, "data"), key, value) {
        if (json_is_string(value) &&
            (sim_is_yaml_name(key) || strstr(key, ".properties") != NULL)) {
            json_object_set(manifests->container->files, key, value);
        }
    }
}

/* NULL, with a note, if it is not among the objects. */
static json_t *config_map(struct manifests *manifests, const char *name) {
    json_t *map = name == NULL ? NULL : json_object_get(manifests->config_maps, name);
    if (name != NULL && map == NULL) {
        sim_deployment_note(manifests->container->deployment, SIM_NOTE_UNREAD,
                            "the ConfigMap %.100s, which is not in the files", name);
    }
    manifests->has_settings |= rank_config_map(map) > 0;
    return map;
}

/* A file may be mounted under another name than its key. */
static void add_volume(struct manifests *manifests, json_t *volume) {
    json_t *map = config_map(manifests, sim_tree_text(volume, "configMap.name")), *mount;
    const char *volume_name = sim_tree_text(volume, "name");
    json_t *files = manifests->container->files;
    size_t index;
    add_files(manifests, map);
    json_array_foreach(sim_tree_at(manifests->broker, "volumeMounts"), index, mount) {
        const char *key = sim_tree_text(mount, "subPath"),
                   *path = sim_tree_text(mount, "mountPath");
        const char *name = path == NULL ? NULL : strrchr(path, '/');
        json_t *text = key == NULL ? NULL : json_object_get(sim_tree_at(map, "data"), key);
        if (json_is_string(text) && name != NULL && sim_is_yaml_name(name) && volume_name != NULL &&
            sim_tree_is(mount, "name", volume_name)) {
            json_object_del(files, key);
            json_object_set(files, name + 1, text);
        }
    }
}

/* The entry of `list` that has `name` at `path`, or NULL. */
static json_t *entry_named(json_t *list, const char *path, const char *name) {
    json_t *entry;
    size_t index;
    json_array_foreach(list, index, entry) {
        if (name != NULL && sim_tree_is(entry, path, name)) {
            return entry;
        }
    }
    return NULL;
}

/* A volume without a source is an emptyDir. */
static bool lasts(json_t *volume) {
    static const char *const transient[] = {"emptyDir", "ephemeral", "configMap",
                                            "secret",   "projected", "downwardAPI"};
    bool is_lasting = json_object_size(volume) > 1;
    for (size_t i = 0; i < sizeof transient / sizeof transient[0]; i++) {
        is_lasting = is_lasting && json_object_get(volume, transient[i]) == NULL;
    }
    return is_lasting;
}

/* A claim of the StatefulSet replaces the pod's volume of the same name. */
static void add_mount(struct manifests *manifests, const char *path, json_t *claim,
                      json_t *volume) {
    sim_container_add_volume(manifests->container, path, claim != NULL || lasts(volume),
                             sim_tree_text(claim, "spec.resources.requests.storage"));
}

static void add_mounts(struct manifests *manifests) {
    json_t *claims = sim_tree_at(manifests->workload, "spec.volumeClaimTemplates");
    json_t *volumes = sim_tree_at(manifests->pod, "volumes");
    json_t *mounts = sim_tree_at(manifests->broker, "volumeMounts"), *mount;
    /* Excerpts often lack the mount, so a likely volume counts unless it is mounted elsewhere. */
    json_t *claim = entry_named(claims, "metadata.name", "data");
    json_t *volume = entry_named(volumes, "name", "data");
    claim = claim == NULL && volume == NULL ? json_array_get(claims, 0) : claim;
    const char *name = claim != NULL ? sim_tree_text(claim, "metadata.name") : "data";
    bool is_free = entry_named(mounts, "name", name) == NULL;
    add_mount(manifests, "", is_free ? claim : NULL, is_free ? volume : NULL);
    size_t index;
    json_array_foreach(mounts, index, mount) {
        const char *path = sim_tree_text(mount, "mountPath");
        name = sim_tree_text(mount, "name");
        if (path != NULL) {
            add_mount(manifests, path, entry_named(claims, "metadata.name", name),
                      entry_named(volumes, "name", name));
        }
    }
}

static void add_workload(struct manifests *manifests) {
    struct sim_container *container = manifests->container;
    const char *replicas = sim_tree_text(manifests->workload, "spec.replicas");
    uint64_t count;
    json_t *entry;
    size_t index;
    sim_container_take_image(container, sim_tree_text(manifests->broker, "image"));
    sim_container_take_version(container, label(manifests->workload, "app.kubernetes.io/version"));
    if (replicas != NULL && cli_parse_u64(replicas, UINT32_MAX, &count)) {
        container->deployment->replicas = (uint32_t)count;
    }
    add_mounts(manifests);
    json_array_foreach(sim_tree_at(manifests->pod, "volumes"), index, entry) {
        add_volume(manifests, entry);
    }
    json_array_foreach(sim_tree_at(manifests->broker, "envFrom"), index, entry) {
        add_variables(manifests, config_map(manifests, sim_tree_text(entry, "configMapRef.name")),
                      sim_tree_text(entry, "prefix"));
        if (sim_tree_text(entry, "secretRef.name") != NULL) {
            sim_deployment_note(container->deployment, SIM_NOTE_UNREAD,
                                "the variables in the Secret %.100s",
                                sim_tree_text(entry, "secretRef.name"));
        }
    }
    sim_container_add_env(container, sim_tree_at(manifests->broker, "env"), manifests->config_maps);
}

/* Without a workload that names its ConfigMap, the one that looks most like a broker's. */
static void add_likely_config_map(struct manifests *manifests) {
    struct sim_container *container = manifests->container;
    json_t *chosen = NULL, *map;
    const char *name;
    int best = 1;
    json_object_foreach(manifests->config_maps, name, map) {
        if (rank_config_map(map) >= best) {
            best = rank_config_map(map);
            chosen = map;
        }
    }
    if (chosen == NULL) {
        return;
    }
    manifests->has_settings = true;
    if (json_object_size(manifests->config_maps) > 1 || manifests->workload != NULL) {
        sim_deployment_note(container->deployment, SIM_NOTE_ASSUMED,
                            "the brokers use the ConfigMap %.100s", name_of(chosen));
    }
    add_files(manifests, chosen);
    sim_container_take_version(container, label(chosen, "app.kubernetes.io/version"));
    if (manifests->workload == NULL) {
        add_variables(manifests, chosen, NULL);
        const char *note = sim_deployment_note(
            container->deployment, SIM_NOTE_ASSUMED,
            "the brokers' StatefulSet, which is not in the files, has no variables "
            "that override the ConfigMap");
        sim_deployment_set_impact(container->deployment, note, SIM_IMPACT_ANY);
    }
}

bool sim_read_manifests(struct sim_container *container, json_t *documents) {
    struct manifests manifests = {.container = container,
                                  .config_maps = json_object(),
                                  .workloads = json_object(),
                                  .other_kinds = json_object()};
    collect(&manifests, documents);
    find_workload(&manifests);
    if (manifests.workload != NULL) {
        add_workload(&manifests);
    }
    /* Kustomize and other tools change the names of ConfigMaps. */
    bool lacks_one = json_array_size(container->deployment->notes[SIM_NOTE_UNREAD]) > 0;
    if (!manifests.has_settings && (manifests.workload == NULL || lacks_one)) {
        add_likely_config_map(&manifests);
    }
    sim_container_note_gaps(container, manifests.broker,
                            sim_tree_at(manifests.broker, "volumeMounts"), container->files);
    sim_container_load_files(container);
    sim_deployment_note_names(container->deployment, SIM_NOTE_IGNORED, "other objects",
                              manifests.other_kinds);
    json_decref(manifests.config_maps);
    json_decref(manifests.workloads);
    json_decref(manifests.other_kinds);
    return manifests.workload != NULL || manifests.has_settings ||
           sim_deployment_fail(container->deployment,
                               "the manifests have neither a StatefulSet of brokers nor a "
                               "ConfigMap with their settings");
}
