/* The previous release is the target with other code, and perhaps other arguments (baselines.h). */
#include "reports/result_json.h"
#include "sim/kit/cases/baselines/baselines.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/os/secrets/environment.h"
#include "sim/scenario/paths.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

static bool has_file(const char *folder, const char *name) {
    struct stat info;
    char *path = sim_path_join(folder, name);
    bool is_found = stat(path, &info) == 0 && S_ISREG(info.st_mode);
    free(path);
    return is_found;
}

/* NULL after a message. */
static json_t *existing_path(text_view given) {
    struct stat info;
    char *here = sim_path_folder_of(""), *name = sim_must(strndup(given.ptr, given.len));
    char *path = sim_path_join(here, name);
    bool exists = strcmp(strrchr(path, '/'), "/*") == 0 || stat(name, &info) == 0;
    if (!exists) {
        cli_usage_error("--previous: %s: %s", name, strerror(errno));
    }
    json_t *text = exists ? wg_json_text(path) : NULL;
    sim_input_add(path);
    free(path);
    free(name);
    free(here);
    return text;
}

/* A JAR has the names of its files as plain text. */
static bool has_class(const char *entry, const char *class_name) {
    char *file = cli_text("%s.class", class_name);
    size_t len = 0;
    for (char *dot = strchr(file, '.'); dot < file + strlen(class_name); dot = strchr(dot, '.')) {
        *dot = '/';
    }
    char *jar = cli_file_bytes(entry, &len);
    bool is_found =
        jar != NULL ? memmem(jar, len, file, strlen(file)) != NULL : has_file(entry, file);
    free(jar);
    free(file);
    return is_found;
}

/* No new class may stand in for one that the old release lacks. */
static bool replace_classes(json_t *program, const struct kit_command *command) {
    const json_t *current = json_object_get(program, "classPath");
    const char *new_class = json_string_value(json_object_get(program, "className"));
    const char *old_class = command->previous_class != NULL ? command->previous_class : new_class;
    json_t *entries = sim_must(json_array());
    bool good = true, is_found = false;
    for (text_view rest = text_of(command->previous); good && rest.len > 0;) {
        json_t *entry = existing_path(text_cut(&rest, ':'));
        good = json_array_append_new(entries, entry) == 0;
        is_found = is_found || (good && has_class(json_string_value(entry), old_class));
    }
    if (good && !is_found) {
        cli_usage_error("--previous: %s has no class %s; --previous-class names another",
                        command->previous, old_class);
    }
    for (size_t i = 0; i < json_array_size(current); i++) {
        if (!has_class(json_string_value(json_array_get(current, i)), new_class)) {
            json_array_append(entries, json_array_get(current, i));
        }
    }
    json_object_del(program, "jarPath");
    json_object_set_new(program, "classPath", entries);
    return good && is_found;
}

static const char *extension_of(const char *path) {
    const char *dot = strrchr(path, '.');
    return dot != NULL && strchr(dot, '/') == NULL ? dot : "";
}

/* The extension tells a script from its interpreter and its configuration. */
static bool replace_script(json_t *program, const char *given) {
    json_t *command = json_object_get(program, "command");
    const char *folder = json_string_value(json_object_get(program, "directory"));
    for (size_t i = json_array_size(command); i-- > 0;) {
        const char *word = json_string_value(json_array_get(command, i));
        if (has_file(folder, word) && strcmp(extension_of(word), extension_of(given)) == 0) {
            return json_array_set_new(command, i, existing_path(text_of(given))) == 0;
        }
    }
    cli_usage_error("--previous: the exporter's command has no file with the extension of %s",
                    given);
    return false;
}

static json_t *setup_of_old(const struct kit_command *command, const struct kit_target *old) {
    struct sim_exporter_options exporter = *command->target.exporter;
    json_t *program = json_loads(exporter.program_json, 0, NULL), *path = NULL;
    bool good = true;
    if (command->previous != NULL && program != NULL) {
        good = kit_target_is_jar(old) ? replace_classes(program, command)
                                      : replace_script(program, command->previous);
    } else if (command->previous != NULL) {
        path = existing_path(text_of(command->previous));
        exporter.path = (char *)(uintptr_t)json_string_value(path);
        good = path != NULL;
    }
    if (command->previous_class != NULL) {
        json_object_set_new(program, "className", wg_json_text(command->previous_class));
    }
    exporter.args_json = old->exporter->args_json;
    exporter.program_json = json_dumps(program, JSON_COMPACT);
    json_t *setup = good ? kit_target_setup(old, &exporter, command->folder) : NULL;
    free(exporter.program_json);
    json_decref(program);
    json_decref(path);
    return setup;
}

/* The keys of the target's entry that an upgrade may change. */
static json_t *new_build(const struct kit_command *command) {
    json_t *setup = kit_target_setup(&command->target, command->target.exporter, command->folder);
    json_t *build = json_incref(kit_entry(setup, "exporters", 0));
    if (kit_target_is_jar(&command->target) && json_object_get(build, "classPath") == NULL) {
        /* It would inherit the old one. */
        json_object_set_new(build, "classPath",
                            json_pack("[O]", json_object_get(build, "jarPath")));
    }
    json_object_del(build, "id");
    json_object_del(build, "sink");
    json_object_del(build, "isolate");
    json_decref(setup);
    return build;
}

int kit_previous_load(struct kit_command *command) {
    struct kit_target *target = &command->target, old = {0};
    struct kit_target_words given = command->given;
    if (command->previous_class != NULL && !kit_target_is_jar(target)) {
        return cli_usage_error("--previous-class applies only to Java exporters");
    }
    if (command->previous != NULL && target->exporter->path == NULL) {
        return cli_usage_error("a built-in exporter has no --previous code, only --previous-args");
    }
    given.args = command->previous_args;
    if (given.args == NULL || kit_target_load(&given, &old)) {
        target->previous = setup_of_old(command, given.args == NULL ? target : &old);
    }
    kit_target_done(&old);
    sim_secrets_export(target->source->secrets);
    target->build = new_build(command);
    return target->previous == NULL ? CLI_USAGE : CLI_OK;
}
