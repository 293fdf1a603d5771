/* Finds out which form each file has, and assembles the broker's configuration (deployment.h). */
#include "sim/zeebe/deployment/deployment.h"

#include "sim/base/text.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/zeebe/deployment/container.h"
#include "sim/zeebe/deployment/helm_sources.h"
#include "sim/zeebe/deployment/setting_impact.h"
#include "sim/zeebe/spring/spring_names.h"
#include "sim/zeebe/spring/spring_yaml.h"
#include "sim/zeebe/deployment/file_edits.h"

#include <errno.h>
#include <stdlib.h>

enum { VARIABLES_MAX = 2000 }; /* names are compared each with each */

static const char *const form_names[] = {"an application.yaml", "Helm values",
                                         "Kubernetes manifests", "a Compose file"};

struct reading {
    struct sim_container container;
    json_t *documents;      /* of all files that are no application.yaml */
    const char *first_path; /* of those */
    json_t *applications;   /* path -> documents */
};

/* --- forms ------------------------------------------------------------------------------------ */

const char *sim_deployment_form_name(enum sim_deployment_form form) {
    return form_names[form];
}

/* Of a file without Helm values. */
static enum sim_deployment_form form_of(json_t *documents) {
    enum sim_deployment_form form = SIM_APPLICATION;
    for (size_t i = 0; i < json_array_size(documents); i++) {
        json_t *root = json_array_get(documents, i);
        if (sim_has_broker_settings(root) || sim_tree_has_property(root, "spring")) {
            return SIM_APPLICATION; /* its other keys and documents may resemble anything */
        }
        if (sim_tree_text(root, "kind") != NULL) {
            form = SIM_MANIFESTS;
        } else if (json_is_object(sim_tree_at(root, "services"))) {
            form = SIM_COMPOSE;
        }
    }
    return form;
}

/* Whether it has keys, but none that a broker reads. */
static bool is_unrelated(json_t *documents) {
    size_t keys = 0;
    for (size_t i = 0; i < json_array_size(documents); i++) {
        json_t *root = json_array_get(documents, i);
        if (sim_tree_has_property(root, "zeebe") || sim_tree_has_property(root, "camunda") ||
            sim_tree_has_property(root, "spring")) {
            return false;
        }
        keys += json_object_size(root) + json_array_size(root);
    }
    return keys > 0;
}

/* Whether it has settings of Camunda's Spring client, and none of a broker or of the chart. */
static bool is_for_client(json_t *documents) {
    bool has_client = false, has_others = false;
    for (size_t i = 0; i < json_array_size(documents); i++) {
        json_t *root = json_array_get(documents, i), *zeebe = sim_tree_at(root, "zeebe");
        bool is_nested = sim_tree_has_property(zeebe, "client");
        has_client |= is_nested || sim_tree_has_property(root, "zeebe.client") ||
                      sim_tree_has_property(root, "camunda.client") ||
                      sim_tree_has_property(sim_tree_at(root, "camunda"), "client");
        has_others |= sim_has_broker_settings(root) || json_object_size(zeebe) > is_nested ||
                      sim_tree_at(root, "orchestration") != NULL;
    }
    return has_client && !has_others;
}

/* --- files ------------------------------------------------------------------------------------ */

static const char *shortened(const char *path) {
    return path + (strlen(path) > 120 ? strlen(path) - 120 : 0);
}

static bool add_documents(struct reading *reading, const char *path, json_t *documents,
                          enum sim_deployment_form form) {
    struct sim_deployment *deployment = reading->container.deployment;
    if (reading->first_path == NULL) {
        reading->first_path = path;
        deployment->form = form;
    } else if (form != deployment->form) {
        return sim_deployment_fail(deployment, "%s (%s) and %s (%s) cannot be combined",
                                   shortened(reading->first_path), form_names[deployment->form],
                                   shortened(path), form_names[form]);
    }
    return json_array_extend(reading->documents, documents) == 0;
}

static bool add_text(struct reading *reading, const char *path, const char *text, size_t len) {
    struct sim_deployment *deployment = reading->container.deployment;
    char problem[SIM_SPRING_MESSAGE_BYTES];
    json_t *documents = sim_lenient_yaml_documents(text, len, problem, sizeof problem);
    json_object_set_new_nocheck(deployment->texts, path, json_stringn_nocheck(text, len));
    if (reading->container.input->count == 1 && is_for_client(documents)) {
        json_decref(documents);
        deployment->is_for_client = true;
        return sim_deployment_fail(deployment,
                                   "%s configures a client, and says nothing about the brokers; "
                                   "give their Helm values, manifests or application.yaml",
                                   shortened(path));
    }
    sim_edit_documents(deployment, documents, reading->container.input->edits);
    json_t *values = sim_find_helm_values(&reading->container, shortened(path), documents);
    if (values == NULL || json_array_size(values) > 0) {
        bool is_added = values != NULL && add_documents(reading, path, values, SIM_HELM_VALUES);
        json_decref(values);
        json_decref(documents);
        return is_added;
    }
    json_decref(values);
    enum sim_deployment_form form = form_of(documents);
    if (documents != NULL && form == SIM_APPLICATION) {
        json_decref(documents);
        documents = sim_spring_documents(text, len, problem, sizeof problem);
        sim_edit_documents(deployment, documents, reading->container.input->edits);
    }
    if (documents == NULL) {
        bool is_template = strstr(problem, "brackets") != NULL || strstr(problem, "node") != NULL;
        return sim_deployment_fail(deployment, "%s, %.150s%s", shortened(path), problem,
                                   is_template && memmem(text, len, "{{", 2) != NULL
                                       ? "; if this is a template, render it first"
                                       : "");
    }
    if (form == SIM_APPLICATION && reading->container.input->count > 1 && is_unrelated(documents)) {
        sim_deployment_note(deployment, SIM_NOTE_UNREAD,
                            "%s, in which no broker settings were recognised", shortened(path));
    }
    bool good = form == SIM_APPLICATION
                    ? json_object_set_nocheck(reading->applications, path, documents) == 0
                    : add_documents(reading, path, documents, form);
    json_decref(documents);
    return good;
}

static bool add_file(struct reading *reading, const struct sim_deployment_file *file) {
    struct sim_deployment *deployment = reading->container.deployment;
    size_t len;
    if (file->text != NULL) {
        return add_text(reading, file->path, file->text, file->len);
    }
    sim_input_add(file->path);
    char *text = sim_read_text_file(file->path, SIM_LENIENT_YAML_MAX_BYTES + 1, &len);
    if (text == NULL) {
        return sim_deployment_fail(deployment, "%s: %s", shortened(file->path), strerror(errno));
    }
    bool good = len <= SIM_LENIENT_YAML_MAX_BYTES
                    ? add_text(reading, file->path, text, len)
                    : sim_deployment_fail(deployment, "%s: the file is larger than %u MiB",
                                          shortened(file->path), SIM_LENIENT_YAML_MAX_BYTES >> 20);
    free(text);
    return good;
}

/* --- assembling ------------------------------------------------------------------------------- */

static bool fill_container(struct reading *reading) {
    struct sim_container *container = &reading->container;
    switch (container->deployment->form) {
    case SIM_HELM_VALUES:
        return sim_read_helm_values(container, reading->documents);
    case SIM_MANIFESTS:
        return sim_read_manifests(container, reading->documents);
    case SIM_COMPOSE:
        return sim_read_compose(container, reading->documents, reading->first_path);
    default:
        return true;
    }
}

/* NAME=${NAME} is in a template that a tool such as envsubst has yet to fill in. */
static void drop_unfilled_variables(struct sim_container *container) {
    const char *name;
    json_t *value;
    void *next;
    json_object_foreach_safe(container->variables, next, name, value) {
        char *start = cli_text("${%s", name);
        const char *found = json_is_string(value) ? strstr(json_string_value(value), start) : NULL;
        if (found != NULL && strspn(found + strlen(start), ":}") > 0) {
            const char *note = sim_deployment_note(
                container->deployment, SIM_NOTE_UNREAD,
                "the variable %.200s, which refers to itself, as in a template for envsubst", name);
            enum sim_impact usual = sim_is_broker_variable(name) ? SIM_IMPACT_ANY : SIM_IMPACT_NONE;
            sim_deployment_set_impact(container->deployment, note, sim_setting_impact(name, usual));
            json_object_del(container->variables, name);
        }
        free(start);
    }
}

/* Like environ; the strings belong to `lines`. */
static const char **environment_of(json_t *variables, json_t *lines) {
    const char **environment = sim_must_zeros((json_object_size(variables) + 1) * sizeof(char *));
    const char *name;
    json_t *value;
    json_object_foreach(variables, name, value) {
        char *line = cli_text("%s=%s", name, json_string_value(value));
        json_t *kept = json_string_nocheck(line);
        environment[json_array_size(lines)] = json_string_value(kept);
        json_array_append_new(lines, kept);
        free(line);
    }
    return environment;
}

/* An application.yaml by itself gets the environment of this process. Beside another form it
 * overrides the files of the container. */
static bool assemble(struct reading *reading) {
    struct sim_container *container = &reading->container;
    struct sim_deployment *deployment = container->deployment;
    bool is_alone = deployment->form == SIM_APPLICATION;
    char problem[SIM_SPRING_MESSAGE_BYTES];
    if (json_object_size(container->variables) > VARIABLES_MAX) {
        return sim_deployment_fail(deployment, "the broker has more than %d variables",
                                   VARIABLES_MAX);
    }
    drop_unfilled_variables(container);
    json_object_update(deployment->variables, container->variables);
    json_t *lines = json_array(), *documents;
    const char **inner = environment_of(container->variables, lines), *path;
    json_object_foreach(reading->applications, path, documents) {
        /* Without a folder it would replace the container's file of that name. */
        char *name = cli_text("%s%s", is_alone || strchr(path, '/') != NULL ? "" : "./", path);
        json_object_set_nocheck(container->files, name, documents);
        json_array_append_new(container->loaded, json_string_nocheck(name));
        free(name);
    }
    deployment->config = sim_spring_assemble(
        container->loaded, container->files, !is_alone || container->input->opens_no_files,
        is_alone ? container->input->environment : inner, problem, sizeof problem);
    free(inner);
    json_decref(lines);
    if (deployment->config == NULL) {
        return is_alone ? sim_deployment_fail(deployment, "%s", problem)
                        : sim_deployment_fail(deployment, "%s, in the broker's %s",
                                              shortened(reading->first_path), problem);
    }
    sim_container_note_unloaded(container);
    if (is_alone) {
        json_array_clear(deployment->files);
        json_array_extend(deployment->files, deployment->config->files);
    }
    return true;
}

bool sim_deployment_read(struct sim_deployment *deployment,
                         const struct sim_deployment_input *input) {
    *deployment = (struct sim_deployment){.minor = input->minor,
                                          .mounts = json_object(),
                                          .variables = json_object(),
                                          .used = json_object(),
                                          .edited = json_object(),
                                          .texts = json_object(),
                                          .value_names = json_object(),
                                          .impacts = json_object(),
                                          .replacements = json_object(),
                                          .files = json_array()};
    for (size_t i = 0; i < SIM_NOTE_KINDS; i++) {
        deployment->notes[i] = json_array();
    }
    struct reading reading = {
        .container = {deployment, input, json_object(), json_array(), json_object(), 0,
                      json_object()},
        .documents = json_array(),
        .applications = json_object()};
    bool good = true;
    for (size_t i = 0; good && i < input->count; i++) {
        json_array_append_new(deployment->files, json_string_nocheck(input->files[i].path));
        good = add_file(&reading, &input->files[i]);
    }
    good = good && fill_container(&reading) && assemble(&reading);
    if (good) {
        sim_container_take_data_volume(&reading.container);
    }
    json_decref(reading.container.volumes);
    json_decref(reading.container.files);
    json_decref(reading.container.loaded);
    json_decref(reading.container.variables);
    json_decref(reading.documents);
    json_decref(reading.applications);
    return good;
}

void sim_deployment_done(struct sim_deployment *deployment) {
    sim_spring_free(deployment->config);
    free(deployment->volume_size);
    json_decref(deployment->mounts);
    json_decref(deployment->variables);
    json_decref(deployment->used);
    json_decref(deployment->edited);
    json_decref(deployment->texts);
    json_decref(deployment->value_names);
    json_decref(deployment->impacts);
    json_decref(deployment->replacements);
    json_decref(deployment->files);
    for (size_t i = 0; i < SIM_NOTE_KINDS; i++) {
        json_decref(deployment->notes[i]);
    }
}
