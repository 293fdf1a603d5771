/* `exportersFrom`: the exporters of a deployment join those of the scenario. An entry of the
 * scenario with the same id adds to one, or replaces it if it names another exporter itself.
 *
 * The args of a JAR stay out of args_json, and so out of run directories: they hold passwords. A
 * built-in exporter gets no passwords and no addresses. */
#define _GNU_SOURCE /* environ */
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/os/secrets/detect.h"
#include "sim/scenario/broker_exporters.h"
#include "sim/scenario/load_program.h"
#include "sim/scenario/load_services.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/search_versions.h"
#include "sim/world/spec/storage.h"
#include "sim/zeebe/deployment/cluster_settings.h"
#include "sim/zeebe/spring/spring.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

struct source {
    struct sim_loader *loader;
    const struct sim_yaml_node *node; /* the value of `exportersFrom` */
    struct sim_deployment deployment;
    struct sim_broker_exporters exporters;
    uint32_t declared_services; /* those that the scenario lists */
};

/* --- warnings --------------------------------------------------------------------------------- */

static struct sim_diagnostic *warn(struct source *source, uint32_t code, const char *before,
                                   const char *text) {
    struct sim_diagnostic *entry =
        sim_load_error(source->loader, source->node, code, "%s%.800s", before, text);
    sim_diagnostics_only_warn(source->loader->diagnostics, entry);
    return entry;
}

/* The broker may have exporters that the run will not have. */
static void warn_of_omissions(struct source *source) {
    const struct sim_spring_config *config = source->deployment.config;
    if (config->incomplete[0] != '\0') {
        warn(source, SIM_WG_PARTLY_READ, "", config->incomplete);
    }
    static const char *const labels[] = {"", "not read: ", "assumed: "};
    for (size_t kind = SIM_NOTE_WARNING; kind <= SIM_NOTE_ASSUMED; kind++) {
        const json_t *notes = source->deployment.notes[kind];
        for (size_t i = 0; i < json_array_size(notes); i++) {
            warn(source, SIM_WG_PARTLY_READ, labels[kind],
                 json_string_value(json_array_get(notes, i)));
        }
    }
    if (sim_spring_find_below(config, "camunda.physical-tenants").source != NULL) {
        warn(source, SIM_WG_PARTLY_READ, "",
             "camunda.physical-tenants is ignored: physical tenants are not simulated");
    }
}

/* Only for keys that the scenario leaves at a default which differs from the file. */
static void warn_of_cluster(struct source *source) {
    static const char *const keys[] = {"brokers", "partitions", "replicationFactor"};
    const struct sim_cluster_options *cluster = &source->loader->scenario->cluster;
    const struct sim_yaml_node *own = sim_find_key(source->loader->root, "cluster");
    const uint64_t used[] = {cluster->brokers - cluster->spare_brokers,
                             cluster->partitions - cluster->spare_partitions,
                             cluster->replication_factor};
    uint32_t minor = source->deployment.minor;
    struct text list = {0};
    bool has_own = own != NULL && own->kind == SIM_YAML_MAPPING;
    for (size_t i = 0; i < SIM_COUNT_OF(keys); i++) {
        uint64_t count = sim_deployment_count(&source->deployment, keys[i]);
        if (count != 0 && count != used[i] && (!has_own || sim_find_key(own, keys[i]) == NULL)) {
            text_format(&list, ", %s: %" PRIu64, keys[i], count);
        }
    }
    if (minor >= 6 && minor != 6 + cluster->version && cluster->is_version_default) {
        text_format(&list, ", version: \"8.%u\"", minor);
    }
    if (list.len > 0) {
        sim_diagnostic_help(warn(source, SIM_WG_PARTLY_READ,
                                 "cluster settings are not taken from this file, which has ",
                                 text_terminate(&list) + 2),
                            "set them under `cluster`, or use `waggle init --from`");
    }
    text_free(&list);
}

static void warn_of_dropped_args(struct source *source, const struct sim_broker_exporter *from) {
    json_t *notes = source->deployment.notes[SIM_NOTE_IGNORED];
    char what[160];
    snprintf(what, sizeof what, "arguments of `%.80s` that are invalid or not simulated", from->id);
    json_array_clear(notes);
    sim_deployment_note_names(&source->deployment, SIM_NOTE_IGNORED, what, from->dropped);
    if (json_array_size(notes) > 0) {
        warn(source, SIM_WG_IGNORED, "", json_string_value(json_array_get(notes, 0)));
    }
}

/* --- reading ---------------------------------------------------------------------------------- */

static void keep_files(struct sim_scenario *scenario, const json_t *files) {
    scenario->broker_files = sim_must(calloc(json_array_size(files) + 1, sizeof(char *)));
    for (size_t i = 0; i < json_array_size(files); i++) {
        scenario->broker_files[scenario->broker_file_count++] =
            sim_must_copy(json_string_value(json_array_get(files, i)));
    }
}

static bool read_exporters(struct source *source, const struct sim_diagnostics *file) {
    struct sim_loader *loader = source->loader;
    struct sim_deployment_file only = {loader->scenario->exporters_from, file->source,
                                       file->source_len};
    struct sim_deployment_input input = {
        .files = &only, .count = 1, .environment = (const char *const *)environ};
    bool is_read = sim_deployment_read(&source->deployment, &input);
    json_array_clear(source->deployment.notes[SIM_NOTE_ASSUMED]); /* keep those about exporters */
    if (!is_read || !sim_broker_exporters_of(&source->exporters, &source->deployment,
                                             sim_first_version(loader))) {
        sim_load_error(loader, source->node, SIM_WG_SYNTAX, "%s", source->deployment.why);
        return false;
    }
    warn_of_omissions(source);
    warn_of_cluster(source);
    keep_files(loader->scenario, source->deployment.files);
    if (source->exporters.count == 0) {
        sim_load_error(
            loader, source->node, SIM_WG_MISSING,
            "%.60s has no exporters under zeebe.broker.exporters or camunda.data.exporters",
            source->node->text);
        return false;
    }
    return true;
}

static bool read_file(struct source *source) {
    struct sim_diagnostics file = {0};
    bool good = false;
    if (sim_scenario_read(source->loader->scenario->exporters_from, &file) != 0) {
        sim_load_error(source->loader, source->node, SIM_WG_UNREADABLE, "%s",
                       file.entries[0].message);
    } else if (file.source_len > SIM_YAML_MAX_BYTES) {
        sim_load_error(source->loader, source->node, SIM_WG_LIMIT, "the file is larger than %u MiB",
                       SIM_YAML_MAX_BYTES >> 20);
    } else {
        good = read_exporters(source, &file);
    }
    sim_diagnostics_done(&file);
    return good;
}

/* --- entries ---------------------------------------------------------------------------------- */

/* A broker's paths are relative to the folder that has its config/. */
static json_t *broker_path(const char *file, const char *path) {
    char *folder = sim_must_copy(file);
    *strrchr(folder, '/') = '\0';
    const char *name = strrchr(folder, '/');
    json_t *found =
        sim_path_beside(name != NULL && strcmp(name, "/config") == 0 ? folder : file, path);
    free(folder);
    return found;
}

/* The scenario's entry with that id, or a new one; NULL after an error. */
static struct sim_exporter_options *entry_for(struct sim_loader *loader,
                                              const struct sim_yaml_node *node, const char *id) {
    struct sim_scenario *scenario = loader->scenario;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        if (scenario->exporters[i].id != NULL && strcmp(scenario->exporters[i].id, id) == 0) {
            return &scenario->exporters[i];
        }
    }
    if (scenario->exporter_count == SIM_EXPORTERS_MAX) {
        sim_load_error(loader, node, SIM_WG_RANGE, "more than %d exporters", SIM_EXPORTERS_MAX);
        return NULL;
    }
    struct sim_exporter_options *grown =
        sim_must_realloc(scenario->exporters, (scenario->exporter_count + 1) * sizeof *grown);
    scenario->exporters = grown;
    struct sim_exporter_options *exporter = &grown[scenario->exporter_count++];
    sim_exporter_defaults(exporter);
    exporter->from_file = true;
    exporter->program_json = sim_must_copy("{}");
    struct sim_yaml_node name = {
        .line = node->line, .column = node->column, .text = sim_must_copy(id), .len = strlen(id)};
    sim_read_name(loader, &name, &(struct sim_field){.offset = 0}, &exporter->id);
    free(name.text);
    return exporter->id != NULL ? exporter : NULL;
}

/* A JAR in a container is found through the bind mounts of a Compose file. */
static json_t *jar_path(struct source *source, const char *path) {
    const char *target;
    json_t *mounted;
    json_object_foreach(source->deployment.mounts, target, mounted) {
        size_t len = strlen(target);
        if (strncmp(path, target, len) == 0 && (path[len] == '\0' || path[len] == '/')) {
            return json_sprintf("%s%s", json_string_value(mounted), path + len);
        }
    }
    return broker_path(source->loader->scenario->exporters_from, path);
}

/* A placeholder can put a secret variable of the container into an argument of any name. */
static void add_secrets(struct source *source, const char *args_json) {
    char label[SIM_SECRET_NAME_BYTES];
    const char *name;
    json_t *value;
    json_object_foreach(source->deployment.variables, name, value) {
        struct text escaped = {0};
        text_escaped(&escaped, text_of(json_string_value(value)));
        if (sim_names_secret(name, strlen(name), json_string_length(value)) &&
            strstr(args_json, text_terminate(&escaped)) != NULL) {
            snprintf(label, sizeof label, "env.%.100s", name);
            sim_secrets_add_with_parts(source->loader->scenario->secrets, label,
                                       json_string_value(value), false);
        }
        text_free(&escaped);
    }
}

static void make_jar(struct source *source, struct sim_exporter_options *exporter,
                     const struct sim_broker_exporter *from, json_t *program) {
    struct sim_loader *loader = source->loader;
    const struct sim_yaml_node *node = source->node;
    if (json_object_get(program, "jarPath") == NULL && from->jar_path != NULL &&
        sim_is_jar_name(from->jar_path)) {
        json_object_set_new(program, "jarPath", jar_path(source, from->jar_path));
    }
    if (json_object_get(program, "directory") == NULL) {
        json_object_set_new(program, "directory",
                            broker_path(loader->scenario->exporters_from, "."));
    }
    bool has_code = json_object_get(program, "jarPath") != NULL ||
                    json_object_get(program, "classPath") != NULL;
    if (from->class_name == NULL) {
        sim_load_error(loader, node, SIM_WG_MISSING, "its exporter `%s` has no className",
                       exporter->id);
    } else if (!has_code) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_MISSING,
                           "its exporter `%s` has no jarPath that ends in .jar", exporter->id);
        sim_diagnostic_help(entry,
                            "add `{ id: %s, jarPath: ... }` to `exporters`, or for one that is "
                            "built into the broker `{ id: %s, type: ... }`",
                            exporter->id, exporter->id);
    }
    json_object_set_new(program, "className", json_string(from->class_name));
    sim_program_set(exporter, program, from->configured_args);
    if (exporter->bound_args_json != NULL) {
        add_secrets(source, exporter->bound_args_json);
    }
}

/* Adds what `args` does not have in any spelling. */
static void add_missing(json_t *args, json_t *more) {
    const char *key;
    json_t *value;
    json_object_foreach(more, key, value) {
        json_t *own = sim_spring_get(args, key);
        if (own == NULL) {
            json_object_set(args, key, value);
        } else if (json_is_object(own)) {
            add_missing(own, value);
        }
    }
}

static void add_built_in_args(struct source *source, struct sim_exporter_options *exporter,
                              const struct sim_broker_exporter *from) {
    json_t *args = json_loads(exporter->args_json, JSON_ALLOW_NUL, NULL);
    if (args == NULL) {
        return;
    }
    add_missing(args, from->args);
    free(exporter->args_json);
    exporter->args_json = sim_must(json_dumps(args, JSON_COMPACT));
    warn_of_dropped_args(source, from);
    if (exporter->service > source->declared_services) {
        struct sim_service_options *service =
            &source->loader->scenario->services[exporter->service - 1];
        const char *prefix = sim_entity_index_prefix(args);
        service->is_opensearch = from->is_opensearch;
        if (strcmp(from->type, "camunda") == 0 && prefix != NULL && service->index_prefix == NULL) {
            service->index_prefix = sim_must_copy(prefix);
        }
    }
    json_decref(args);
}

/* The entry was read as the addition to a JAR. */
static void make_built_in(struct source *source, struct sim_exporter_options *exporter,
                          const struct sim_broker_exporter *from, const json_t *program) {
    struct sim_loader *loader = source->loader;
    uint32_t kind = from->is_database ? SIM_SERVICE_DATABASE : SIM_SERVICE_SEARCH;
    if (json_object_size(program) > 0 || exporter->place != NULL || exporter->sink.has_proxy ||
        (from->is_database && exporter->url != NULL) ||
        (exporter->service != 0 &&
         loader->scenario->services[exporter->service - 1].kind != kind)) {
        sim_load_error(loader, source->node, SIM_WG_CONFLICT,
                       "its exporter `%s` becomes the built-in `%s`, to which `exporters` can only "
                       "add `args` and a %s as its sink",
                       exporter->id, from->type,
                       from->is_database ? "simulated database" : "search engine");
    }
    free(exporter->path);
    free(exporter->program_json);
    exporter->path = exporter->program_json = NULL;
    exporter->type = sim_must_copy(from->type);
    exporter->from_file = false;
    exporter->isolated = 0;
    if (exporter->service == 0 && exporter->url == NULL) {
        exporter->service = sim_provide_service(loader, source->node, kind, from->service);
    }
    add_built_in_args(source, exporter, from);
}

static void complete(struct source *source, struct sim_exporter_options *exporter,
                     const struct sim_broker_exporter *from) {
    if (!exporter->from_file) {
        if (from->type != NULL && exporter->type != NULL &&
            strcmp(exporter->type, from->type) == 0) {
            add_built_in_args(source, exporter, from);
        }
        return;
    }
    json_t *program = json_loads(exporter->program_json, 0, NULL);
    if (from->type != NULL && json_object_get(program, "jarPath") == NULL &&
        json_object_get(program, "classPath") == NULL) {
        make_built_in(source, exporter, from, program);
    } else {
        make_jar(source, exporter, from, program);
    }
    json_decref(program);
}

static void check_references(struct source *source) {
    const struct sim_scenario *scenario = source->loader->scenario;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        bool is_known = !exporter->from_file || exporter->id == NULL;
        for (size_t k = 0; k < source->exporters.count && !is_known; k++) {
            is_known = strcmp(source->exporters.items[k].id, exporter->id) == 0;
        }
        if (!is_known) {
            sim_load_error(source->loader, source->node, SIM_WG_REFERENCE,
                           "it has no exporter `%s` for exporters[%u] to override", exporter->id,
                           i);
        }
    }
}

SIM_READER(sim_read_exporters_from) {
    struct sim_scenario *scenario = target;
    const struct sim_yaml_node *services = sim_find_key(loader->root, "services");
    struct source source = {.loader = loader,
                            .node = node,
                            .declared_services = services == NULL ? 0 : services->item_count};
    const char *text = sim_scalar_text(loader, node);
    (void)field;
    if (text == NULL) {
        return;
    }
    json_t *path = sim_path_beside(scenario->path, text);
    if (path == NULL || strchr(json_string_value(path), '/') == NULL) {
        sim_load_error(loader, node, SIM_WG_UNREADABLE,
                       "its path is not valid UTF-8 or does not name a file");
        json_decref(path);
        return;
    }
    scenario->exporters_from = sim_must_copy(json_string_value(path));
    json_decref(path);
    if (read_file(&source)) {
        check_references(&source);
    }
    for (size_t i = 0; i < source.exporters.count; i++) {
        const struct sim_broker_exporter *from = &source.exporters.items[i];
        struct sim_exporter_options *exporter = entry_for(loader, node, from->id);
        if (exporter == NULL) {
            break;
        }
        complete(&source, exporter, from);
        exporter->sink = sim_sink_resolve(exporter); /* the file may have named the run */
    }
    sim_broker_exporters_done(&source.exporters);
    sim_deployment_done(&source.deployment);
}
