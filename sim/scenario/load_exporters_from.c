/* `exportersFrom`: the exporters of a broker's configuration join those of the scenario. An entry
 * of the scenario with the same id adds to one, or replaces it if it names an exporter itself.
 *
 * The args of that file stay out of args_json, and so out of run directories: they hold passwords.
 */
#define _GNU_SOURCE /* environ */
#include "sim/base/memory.h"
#include "sim/scenario/load_program.h"
#include "sim/scenario/scenario_load.h"
#include "sim/spring/spring.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#define RDBMS_CLASS "io.camunda.exporter.rdbms.RdbmsExporter"

/* The broker may have exporters that the run will not have. */
static void warn_of_omissions(struct sim_loader *loader, const struct sim_yaml_node *node,
                              struct sim_spring_config *config, json_t *exporters) {
    const json_t *storage = sim_spring_find(config, "camunda.data.secondary-storage.type").value;
    char *type = storage == NULL ? NULL : sim_spring_resolve(config, storage);
    if (config->incomplete[0] != '\0') {
        sim_diagnostics_only_warn(loader->diagnostics,
                                  sim_load_error(loader, node, SIM_WG_PARTLY_READ, "%s",
                                                 config->incomplete));
    }
    bool is_rdbms = type != NULL && strcasecmp(type, "rdbms") == 0;
    if (type != NULL && strcasecmp(type, "none") != 0 &&
        sim_spring_get(exporters, is_rdbms ? "rdbms" : "camundaexporter") == NULL) {
        sim_diagnostics_only_warn(
            loader->diagnostics,
            sim_load_error(loader, node, SIM_WG_PARTLY_READ,
                           "the exporter that camunda.data.secondary-storage.type enables in a "
                           "broker is not added to the run%s",
                           is_rdbms ? ": Camunda's RDBMS exporter is not simulated" : ""));
    }
    if (sim_spring_find_below(config, "camunda.physical-tenants").source != NULL) {
        sim_diagnostics_only_warn(loader->diagnostics,
                                  sim_load_error(loader, node, SIM_WG_PARTLY_READ,
                                                 "camunda.physical-tenants is ignored: physical "
                                                 "tenants are not simulated"));
    }
    free(type);
}

static void keep_files(struct sim_scenario *scenario, const json_t *files) {
    scenario->broker_files = sim_must(calloc(json_array_size(files) + 1, sizeof(char *)));
    for (size_t i = 0; i < json_array_size(files); i++) {
        scenario->broker_files[scenario->broker_file_count++] =
            sim_must_copy(json_string_value(json_array_get(files, i)));
    }
}

static json_t *read_exporters(struct sim_loader *loader, const struct sim_yaml_node *node,
                              const struct sim_diagnostics *file) {
    const char *path = loader->scenario->exporters_from;
    char why[SIM_SPRING_MESSAGE_BYTES];
    struct sim_spring_config *config = sim_spring_parse(
        file->source, file->source_len, path, (const char *const *)environ, why, sizeof why);
    json_t *exporters = config == NULL ? NULL : sim_spring_bind_exporters(config, why, sizeof why);
    if (exporters == NULL) {
        sim_load_error(loader, node, SIM_WG_SYNTAX, "%.60s, %s", node->text, why);
    } else {
        warn_of_omissions(loader, node, config, exporters);
        keep_files(loader->scenario, config->files);
    }
    if (exporters != NULL && json_object_size(exporters) == 0) {
        sim_load_error(
            loader, node, SIM_WG_MISSING,
            "%.60s has no exporters under zeebe.broker.exporters or camunda.data.exporters",
            node->text);
    }
    sim_spring_free(config);
    return exporters;
}

static json_t *read_file(struct sim_loader *loader, const struct sim_yaml_node *node) {
    struct sim_diagnostics file = {0};
    json_t *exporters = NULL;
    if (sim_scenario_read(loader->scenario->exporters_from, &file) != 0) {
        sim_load_error(loader, node, SIM_WG_UNREADABLE, "%s", file.entries[0].message);
    } else if (file.source_len > SIM_YAML_MAX_BYTES) {
        sim_load_error(loader, node, SIM_WG_LIMIT, "the file is larger than %u MiB",
                       SIM_YAML_MAX_BYTES >> 20);
    } else {
        exporters = read_exporters(loader, node, &file);
    }
    sim_diagnostics_done(&file);
    return exporters;
}

/* A broker's paths are relative to the folder that has its config/. */
static json_t *broker_path(const char *file, const char *path) {
    char *folder = sim_must_copy(file);
    *strrchr(folder, '/') = '\0';
    const char *name = strrchr(folder, '/');
    json_t *found = sim_path_beside(name != NULL && strcmp(name, "/config") == 0 ? folder : file,
                                    path);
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

static void complete(struct sim_loader *loader, const struct sim_yaml_node *node,
                     struct sim_exporter_options *exporter, json_t *configured) {
    const char *file = loader->scenario->exporters_from;
    const char *jar = json_string_value(sim_spring_get(configured, "jarPath"));
    json_t *class_name = sim_spring_get(configured, "className");
    json_t *program = json_loads(exporter->program_json, 0, NULL);
    if (json_object_get(program, "jarPath") == NULL && jar != NULL && sim_is_jar_name(jar)) {
        json_object_set_new(program, "jarPath", broker_path(file, jar));
    }
    if (json_object_get(program, "directory") == NULL) {
        json_object_set_new(program, "directory", broker_path(file, "."));
    }
    bool has_code = json_object_get(program, "jarPath") != NULL ||
                    json_object_get(program, "classPath") != NULL;
    if (json_string_length(class_name) == 0) {
        sim_load_error(loader, node, SIM_WG_MISSING, "its exporter `%s` has no className",
                       exporter->id);
    } else if (!has_code && strcmp(json_string_value(class_name), RDBMS_CLASS) == 0) {
        struct sim_diagnostic *entry = sim_load_error(
            loader, node, SIM_WG_NOT_SIMULATED,
            "its exporter `%s` is Camunda's RDBMS exporter, which is not simulated", exporter->id);
        sim_diagnostic_help(entry, "add `{ id: %s, type: recorder }` to `exporters` as a stand-in",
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
    json_object_set(program, "className", class_name);
    sim_program_set(exporter, program, sim_spring_get(configured, "args"));
    json_decref(program);
}

static void check_references(struct sim_loader *loader, const struct sim_yaml_node *node,
                             const json_t *exporters) {
    for (uint32_t i = 0; i < loader->scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &loader->scenario->exporters[i];
        if (exporter->from_file && exporter->id != NULL &&
            json_object_get(exporters, exporter->id) == NULL) {
            sim_load_error(loader, node, SIM_WG_REFERENCE,
                           "it has no exporter `%s` for exporters[%u] to override", exporter->id,
                           i);
        }
    }
}

SIM_READER(sim_read_exporters_from) {
    struct sim_scenario *scenario = target;
    const char *id, *text = sim_scalar_text(loader, node);
    json_t *configured;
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
    json_t *exporters = read_file(loader, node);
    if (json_object_size(exporters) > 0) {
        check_references(loader, node, exporters);
    }
    json_object_foreach(exporters, id, configured) {
        struct sim_exporter_options *exporter = entry_for(loader, node, id);
        if (exporter == NULL) {
            break;
        }
        if (exporter->from_file) {
            complete(loader, node, exporter, configured);
        }
    }
    json_decref(exporters);
}
