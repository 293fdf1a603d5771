/* See load_program.h. */
#include "sim/scenario/load_program.h"

#include "sim/base/memory.h"
#include "sim/scenario/yaml_write.h"
#include "sim/zeebe/spring/spring.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

json_t *sim_path_beside(const char *file, const char *path) {
    char folder[PATH_MAX], absolute[PATH_MAX];
    const char *slash = strrchr(file, '/');
    if (path[0] == '/' || strncmp(path, "${run.folder}", strlen("${run.folder}")) == 0) {
        return json_string(path);
    }
    while (strncmp(path, "./", 2) == 0) {
        path += 2;
    }
    snprintf(folder, sizeof folder, "%.*s.", slash == NULL ? 0 : (int)(slash - file) + 1, file);
    const char *base = realpath(folder, absolute) != NULL ? absolute : folder;
    return strcmp(path, ".") == 0 ? json_string(base) : json_sprintf("%s/%s", base, path);
}

bool sim_is_jar_name(const char *path) {
    const char *ending = strrchr(path, '.');
    return ending != NULL && strcmp(ending, ".jar") == 0;
}

/* --- values: NULL after an error -------------------------------------------------------------- */

static json_t *word_of(struct sim_loader *loader, const struct sim_yaml_node *node) {
    bool is_empty = node->kind == SIM_YAML_SCALAR && node->len == 0 && !node->plain;
    return json_string(is_empty ? "" : sim_scalar_text(loader, node));
}

static json_t *name_of(struct sim_loader *loader, const struct sim_yaml_node *node) {
    return json_string(sim_scalar_text(loader, node));
}

static json_t *place_of(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const char *text) {
    json_t *path = text == NULL ? NULL : sim_path_beside(loader->scenario->path, text);
    if (text != NULL && path == NULL) {
        sim_load_error(loader, node, SIM_WG_JSON,
                       "the name of this file's folder is not valid UTF-8");
    }
    return path;
}

static json_t *directory_of(struct sim_loader *loader, const struct sim_yaml_node *node) {
    return place_of(loader, node, sim_scalar_text(loader, node));
}

static json_t *jar_of(struct sim_loader *loader, const struct sim_yaml_node *node) {
    const char *text = sim_scalar_text(loader, node);
    if (text != NULL && !sim_is_jar_name(text)) {
        sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE,
                       "a broker requires the path to end in .jar");
    }
    return place_of(loader, node, text);
}

static json_t *class_path_of(struct sim_loader *loader, const struct sim_yaml_node *node) {
    if (node->kind != SIM_YAML_SEQUENCE || node->item_count == 0) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_WRONG_KIND, "expected a list of JARs and folders");
        sim_diagnostic_help(entry, "for example `classPath: [target/classes, lib/*]`");
        return NULL;
    }
    json_t *entries = json_array();
    for (uint32_t i = 0; i < node->item_count; i++) {
        json_array_append_new(entries, directory_of(loader, node->items[i]));
    }
    return entries;
}

static json_t *command_of(struct sim_loader *loader, const struct sim_yaml_node *node) {
    if (node->kind != SIM_YAML_SEQUENCE || node->item_count == 0) {
        struct sim_diagnostic *entry = sim_load_error(
            loader, node, SIM_WG_WRONG_KIND, "expected a list: the program and its arguments");
        sim_diagnostic_help(entry, "for example `command: [python3, exporter.py]`");
        return NULL;
    }
    json_t *words = json_array();
    for (uint32_t i = 0; i < node->item_count; i++) {
        json_array_append_new(words, word_of(loader, node->items[i]));
    }
    return words;
}

static json_t *environment_of(struct sim_loader *loader, const struct sim_yaml_node *node) {
    json_t *variables = sim_need_kind(loader, node, SIM_YAML_MAPPING) ? json_object() : NULL;
    for (uint32_t i = 0; variables != NULL && i + 1 < node->item_count; i += 2) {
        const struct sim_yaml_node *name = node->items[i];
        if (name->len == 0 || strchr(name->text, '=') != NULL) {
            sim_load_error(loader, name, SIM_WG_NAME, "`%.60s` is not a valid variable name",
                           name->text);
        }
        json_object_set_new(variables, name->text, word_of(loader, node->items[i + 1]));
    }
    return variables;
}

static const struct {
    const char *key;
    json_t *(*read)(struct sim_loader *loader, const struct sim_yaml_node *node);
} keys[] = {{"type", name_of},
            {"command", command_of},
            {"jarPath", jar_of},
            {"className", name_of},
            {"classPath", class_path_of},
            {"directory", directory_of},
            {"environment", environment_of}};

/* --- entries ---------------------------------------------------------------------------------- */

static bool has(const struct sim_yaml_node *node, const char *key) {
    return sim_find_key(node, key) != NULL;
}

static void need(struct sim_loader *loader, const struct sim_yaml_node *node, const char *key) {
    if (!has(node, key)) {
        sim_load_error(loader, node, SIM_WG_MISSING, "the key `%s` is missing", key);
    }
}

static void exclude(struct sim_loader *loader, const struct sim_yaml_node *node, const char *key,
                    const char *what) {
    if (has(node, key)) {
        sim_load_error(loader, sim_find_key(node, key), SIM_WG_CONFLICT,
                       "`%s` does not apply to %s", key, what);
    }
}

/* Whether the keys are those of a program or a JAR. */
static bool check_keys(struct sim_loader *loader, const struct sim_yaml_node *node,
                       struct sim_exporter_options *exporter) {
    if (exporter->type != NULL && strcmp(exporter->type, SIM_PROGRAM_TYPE) == 0) {
        need(loader, node, "command");
        exclude(loader, node, "path", "a program");
        exclude(loader, node, "jarPath", "a program");
        exclude(loader, node, "className", "a program");
        exclude(loader, node, "classPath", "a program");
    } else if (has(node, "type") || has(node, "path")) {
        for (size_t i = 1; i < SIM_COUNT_OF(keys); i++) {
            exclude(loader, node, keys[i].key, "built-in exporters and shared objects");
        }
        return false;
    } else if (has(node, "command")) {
        sim_load_error(loader, node, SIM_WG_MISSING, "`command` needs `type: %s`",
                       SIM_PROGRAM_TYPE);
    } else if (!has(node, "className") && has(loader->root, "exportersFrom")) {
        exporter->from_file = true;
    } else if (has(node, "className") || has(node, "jarPath") || has(node, "classPath")) {
        need(loader, node, "className");
        if (!has(node, "classPath")) {
            need(loader, node, "jarPath");
        }
    } else {
        return false;
    }
    return true;
}

static char *name_for_people(const json_t *program) {
    const json_t *command = json_object_get(program, "command");
    const json_t *code = json_object_get(program, "jarPath");
    const json_t *entries = json_object_get(program, "classPath");
    const char *jar = json_string_value(code != NULL ? code : json_array_get(entries, 0));
    const char *class_name = json_string_value(json_object_get(program, "className"));
    char *text;
    size_t len;
    FILE *out = sim_must(open_memstream(&text, &len));
    for (size_t i = 0; i < json_array_size(command); i++) {
        fprintf(out, "%s%s", i == 0 ? "" : " ", json_string_value(json_array_get(command, i)));
    }
    if (jar != NULL && class_name != NULL) {
        bool is_known = code != NULL || json_array_size(entries) == 1; /* where the class is */
        fprintf(out, "%s%s%s", class_name, is_known ? " of " : "", is_known ? jar : "");
    }
    fclose(out);
    return text;
}

void sim_program_set(struct sim_exporter_options *exporter, const json_t *program,
                     const json_t *bound) {
    free(exporter->type);
    free(exporter->path);
    free(exporter->program_json);
    exporter->type = NULL;
    exporter->path = name_for_people(program);
    exporter->program_json = json_dumps(program, JSON_COMPACT);
    exporter->isolated = 1;
    json_t *args = json_loads(exporter->args_json, JSON_ALLOW_NUL, NULL);
    if (args != NULL && json_object_get(program, "className") != NULL) {
        json_t *all = json_is_object(bound) ? json_deep_copy(bound) : json_object();
        sim_spring_bind(all, args);
        exporter->bound_args_json = json_dumps(all, JSON_COMPACT);
        json_decref(all);
    }
    json_decref(args);
}

bool sim_load_program(struct sim_loader *loader, const struct sim_yaml_node *node,
                      struct sim_exporter_options *exporter) {
    if (!check_keys(loader, node, exporter)) {
        return false;
    }
    if (has(node, "isolate") && exporter->isolated == 0) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "programs and JARs are always isolated");
    }
    json_t *program = json_object();
    for (size_t i = 0; i < SIM_COUNT_OF(keys); i++) {
        const struct sim_yaml_node *value = sim_find_key(node, keys[i].key);
        size_t length = sim_path_push_key(loader, keys[i].key);
        if (value != NULL) {
            json_object_set_new(program, keys[i].key, keys[i].read(loader, value));
        }
        sim_path_pop(loader, length);
    }
    if (!has(node, "directory") && !exporter->from_file) {
        json_object_set_new(program, "directory", place_of(loader, node, "."));
    }
    sim_program_set(exporter, program, NULL);
    json_decref(program);
    return true;
}

static void dump_paths(const json_t *paths, struct sim_copy *copy, FILE *out) {
    for (size_t i = 0; i < json_array_size(paths); i++) {
        fputs(i == 0 ? "[" : ", ", out);
        sim_copy_write_path(copy, json_string_value(json_array_get(paths, i)), out);
    }
    fputc(']', out);
}

void sim_dump_program(const struct sim_exporter_options *exporter, struct sim_copy *copy,
                      FILE *out) {
    json_t *program = json_loads(exporter->program_json, 0, NULL);
    if (exporter->from_file) {
        json_object_del(program, "className"); /* with it, the entry would replace the file's */
    }
    for (size_t i = 0; i < SIM_COUNT_OF(keys); i++) {
        const json_t *value = json_object_get(program, keys[i].key);
        if (value == NULL) {
            continue;
        }
        fprintf(out, "\n    %s: ", keys[i].key);
        if (keys[i].read == jar_of || keys[i].read == directory_of) {
            sim_copy_write_path(copy, json_string_value(value), out);
        } else if (keys[i].read == class_path_of) {
            dump_paths(value, copy, out);
        } else {
            char *json = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT);
            bool is_name = keys[i].read == name_of;
            sim_yaml_write_json(json, is_name ? NULL : copy->scenario->secrets, out);
            free(json);
        }
    }
    json_decref(program);
}
