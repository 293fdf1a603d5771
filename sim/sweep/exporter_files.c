/* Modules are found without knowing the language: a file with the script's extension, or a folder,
 * that lies beside a script or in its search path, and whose name occurs in it as a word. That
 * finds more than is imported, which is harmless, and misses names that are computed. The imports
 * of installed packages are not followed; their metadata stands for them. */
#include "sim/sweep/exporter_files.h"

#include "sim/storage_checks/approved_file.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/sinks/database/schema_files.h"
#include "sim/sweep/search_paths.h"
#include "sim/world/spec/upgrades.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FOLDER_DEPTH_MAX 6
#define MODULES_MAX 2000

struct search {
    void (*visit)(void *ctx, const char *path);
    void *ctx;
    json_t *seen; /* real paths */
    /* While the files of a program are added, else NULL. */
    const json_t *program, *python_path, *site_packages;
};

static bool is_new(struct search *search, const char *path) {
    char *real = realpath(path, NULL);
    bool fresh = real != NULL && json_object_get(search->seen, real) == NULL;
    if (fresh) {
        json_object_set_new_nocheck(search->seen, real, json_true());
    }
    free(real);
    return fresh;
}

static bool is_word_character(char c) {
    return isalnum((unsigned char)c) || c == '_';
}

static bool has_word(const char *text, const char *word, size_t len) {
    const char *end = text + strlen(text);
    for (const char *at = text; (at = memmem(at, (size_t)(end - at), word, len)) != NULL; at++) {
        if ((at == text || !is_word_character(at[-1])) && !is_word_character(at[len])) {
            return true;
        }
    }
    return false;
}

static const char *extension_of(const char *path) {
    const char *dot = strrchr(basename(path), '.');
    return dot == NULL ? "" : dot;
}

/* To be freed; NULL for a binary file, or one without an extension. */
static char *script_text(const char *path) {
    size_t len = 0;
    char *text = extension_of(path)[0] == '\0' ? NULL : cli_file_bytes(path, &len);
    if (text == NULL || memchr(text, '\0', len) != NULL) {
        free(text);
        return NULL;
    }
    return text;
}

static bool is_candidate(const char *name) {
    return name[0] != '.' && strcmp(name, "node_modules") != 0 && strcmp(name, "waggle-out") != 0;
}

/* Appends the modules in `folder` that `text` mentions, or all of them if it is NULL. */
static void list_modules(const char *folder, const char *extension, const char *text, int depth,
                         json_t *found) {
    struct sim_listing listing = sim_list_folder(folder, SIM_BY_BYTES);
    for (size_t i = 0; i < listing.count; i++) {
        const char *name = listing.names[i];
        if (!is_candidate(name) || json_array_size(found) >= MODULES_MAX ||
            (text != NULL && !has_word(text, name, strcspn(name, ".")))) {
            continue;
        }
        char *path = cli_text("%s/%s", folder, name);
        struct stat info;
        if (stat(path, &info) == 0 && S_ISDIR(info.st_mode) && depth < FOLDER_DEPTH_MAX) {
            list_modules(path, extension, NULL, depth + 1, found);
        } else if (strcmp(extension_of(name), extension) == 0) {
            json_array_append_new(found, json_string_nocheck(path));
        }
        free(path);
    }
    free(listing.names);
}

/* Takes the array over. */
static void add_each(struct search *search, json_t *paths) {
    for (size_t i = 0; i < json_array_size(paths); i++) {
        const char *path = json_string_value(json_array_get(paths, i));
        if (is_new(search, path)) {
            search->visit(search->ctx, path);
        }
    }
    json_decref(paths);
}

static void list_in_folders(const json_t *folders, const char *text, json_t *found) {
    for (size_t i = 0; i < json_array_size(folders); i++) {
        list_modules(json_string_value(json_array_get(folders, i)), ".py", text, 0, found);
    }
}

static void add_python_imports(struct search *search, const char *text, json_t *queue) {
    json_t *installed = json_array();
    list_in_folders(search->python_path, text, queue);
    list_in_folders(search->site_packages, text, installed);
    add_each(search, installed);
}

/* Takes the array over. */
static void add_all_with_modules(struct search *search, json_t *queue) {
    for (size_t i = 0; i < json_array_size(queue); i++) {
        const char *path = json_string_value(json_array_get(queue, i));
        struct stat info;
        if (stat(path, &info) != 0 || !S_ISREG(info.st_mode) || !is_new(search, path)) {
            continue;
        }
        search->visit(search->ctx, path);
        char *text = script_text(path);
        if (text != NULL) {
            char *folder = cli_text("%.*s.", (int)(basename(path) - path), path);
            list_modules(folder, extension_of(path), text, 0, queue);
            free(folder);
        } else {
            json_t *libraries = sim_own_libraries(path, search->program);
            json_array_extend(queue, libraries);
            json_decref(libraries);
        }
        if (text != NULL && strcmp(extension_of(path), ".py") == 0) {
            add_python_imports(search, text, queue);
        }
        free(text);
    }
    json_decref(queue);
}

static void add_with_modules(struct search *search, const char *first) {
    json_t *queue = json_array();
    json_array_append_new(queue, json_string_nocheck(first));
    add_all_with_modules(search, queue);
}

static void add_word(struct search *search, const char *folder, const char *word, size_t len) {
    char *path = cli_text("%s/%.*s", word[0] == '/' ? "" : folder, (int)len, word);
    add_with_modules(search, path);
    free(path);
}

static void add_files_below(struct search *search, const char *path) {
    struct stat info;
    if (stat(path, &info) != 0 || !is_new(search, path)) {
        return;
    }
    if (S_ISREG(info.st_mode)) {
        search->visit(search->ctx, path);
    }
    struct sim_listing listing = sim_list_folder(path, SIM_BY_BYTES);
    for (size_t i = 0; i < listing.count; i++) {
        char *below = cli_text("%s/%s", path, listing.names[i]);
        bool is_folder = stat(below, &info) == 0 && S_ISDIR(info.st_mode);
        if (is_folder ? is_candidate(listing.names[i])
                      : strcmp(extension_of(below), ".class") == 0) {
            add_files_below(search, below);
        }
        free(below);
    }
    free(listing.names);
}

/* A JAR, a folder of classes, or a folder of JARs followed by a star. */
static void add_class_path_entry(struct search *search, const char *entry) {
    if (strcmp(basename(entry), "*") != 0) {
        add_files_below(search, entry);
        return;
    }
    char *folder = cli_text("%.*s.", (int)strlen(entry) - 1, entry);
    struct sim_listing listing = sim_list_folder(folder, SIM_BY_BYTES);
    for (size_t i = 0; i < listing.count; i++) {
        if (strcmp(extension_of(listing.names[i]), ".jar") == 0) {
            add_word(search, folder, listing.names[i], strlen(listing.names[i]));
        }
    }
    free(listing.names);
    free(folder);
}

/* `text` is what follows `-m`, or the script of an installed command. */
static void add_started_module(struct search *search, const char *folder, const char *text) {
    json_t *queue = json_array();
    list_modules(folder, ".py", text, 0, queue);
    add_python_imports(search, text, queue);
    add_all_with_modules(search, queue);
}

static void add_installed_command(struct search *search, const char *folder) {
    enum { LONGEST_SCRIPT = 4096 };
    size_t len = 0;
    char *file = json_array_size(search->site_packages) > 0 ? sim_command_file(search->program)
                                                            : NULL;
    char *text = file != NULL ? sim_read_text_head(file, LONGEST_SCRIPT, &len) : NULL;
    if (text != NULL && strncmp(text, "#!", 2) == 0) {
        add_started_module(search, folder, text + strcspn(text, "\n"));
    }
    free(text);
    free(file);
}

static void add_command(struct search *search, const char *folder, const json_t *command) {
    const char *previous = "";
    for (size_t i = 0; i < json_array_size(command); i++) {
        const char *word = json_string_value(json_array_get(command, i));
        add_word(search, folder, word, strlen(word));
        if (strcmp(previous, "-m") == 0) {
            add_started_module(search, folder, word);
        }
        previous = word;
    }
    add_installed_command(search, folder);
    add_each(search, sim_package_lists(search->program, search->site_packages));
}

static void add_program(struct search *search, const char *program_json) {
    json_t *program = json_loads(program_json, 0, NULL);
    json_t *python_path = sim_python_path(program), *site_packages = sim_site_packages(program);
    search->program = program;
    search->python_path = python_path;
    search->site_packages = site_packages;
    const json_t *command = json_object_get(program, "command");
    const char *folder = json_string_value(json_object_get(program, "directory"));
    const char *jar = json_string_value(json_object_get(program, "jarPath"));
    if (folder != NULL && command != NULL) {
        add_command(search, folder, command);
    }
    if (jar != NULL) {
        add_with_modules(search, jar);
    }
    const json_t *class_path = json_object_get(program, "classPath");
    for (size_t i = 0; i < json_array_size(class_path); i++) {
        add_class_path_entry(search, json_string_value(json_array_get(class_path, i)));
    }
    search->program = search->python_path = search->site_packages = NULL;
    json_decref(site_packages);
    json_decref(python_path);
    json_decref(program);
}

/* Only words that look like code: the command also names the data that it lists. */
static void add_contents_command(struct search *search, const char *folder, const char *command) {
    static const char separators[] = " \t\n\"';|&()<>";
    static const char *const extensions[] = {".py", ".sh", ".js", ".mjs", ".rb", ".pl", ".jar"};
    for (const char *at = command + strspn(command, separators); *at != '\0';
         at += strspn(at, separators)) {
        char *word = cli_text("%.*s", (int)strcspn(at, separators), at);
        bool is_code = at == command;
        for (size_t i = 0; i < sizeof extensions / sizeof extensions[0]; i++) {
            is_code = is_code || strcmp(extension_of(word), extensions[i]) == 0;
        }
        if (is_code) {
            add_word(search, folder, word, strlen(word));
        }
        at += strlen(word);
        free(word);
    }
}

static void add_sink_files(struct search *search, const struct sim_exporter_options *exporter) {
    const char *folder = exporter->approved;
    if (exporter->history != NULL && access(exporter->history, F_OK) == 0) {
        search->visit(search->ctx, exporter->history);
    }
    if (exporter->schema != NULL) {
        sim_schema_each_path(exporter->schema, search->visit, search->ctx);
    }
    char *paths[] = {folder == NULL ? NULL : cli_text(SIM_APPROVED_RECORDS, folder),
                     folder == NULL ? NULL : cli_text(SIM_APPROVED_STATE, folder)};
    for (size_t i = 0; i < sizeof paths / sizeof paths[0]; i++) {
        if (paths[i] != NULL && access(paths[i], F_OK) == 0) {
            search->visit(search->ctx, paths[i]);
        }
        free(paths[i]);
    }
}

void cli_exporter_files(const struct sim_scenario *scenario,
                        void (*visit)(void *ctx, const char *path), void *ctx) {
    struct search search = {.visit = visit, .ctx = ctx, .seen = json_object()};
    for (uint32_t i = 0; sim_build_at(scenario, i) != NULL; i++) {
        const struct sim_exporter_options *exporter = sim_build_at(scenario, i);
        if (exporter->program_json != NULL) {
            add_program(&search, exporter->program_json);
        } else if (exporter->path != NULL) {
            add_with_modules(&search, exporter->path);
        }
        add_sink_files(&search, exporter);
        const char *const commands[] = {exporter->contents, exporter->state, exporter->clear,
                                        exporter->assertion, exporter->rows};
        for (size_t k = 0; k < sizeof commands / sizeof commands[0]; k++) {
            if (commands[k] != NULL && exporter->place != NULL) {
                add_contents_command(&search, exporter->place, commands[k]);
            }
        }
    }
    for (uint32_t i = 0; i < scenario->broker_file_count; i++) {
        visit(ctx, scenario->broker_files[i]);
    }
    for (uint32_t i = 0; i < scenario->base_files.count; i++) {
        visit(ctx, scenario->base_files.items[i]);
    }
    json_decref(search.seen);
}

static void add_input(void *ctx, const char *path) {
    (void)ctx;
    sim_input_add(path);
}

void cli_exporter_files_add_as_input(const struct sim_scenario *scenario) {
    cli_exporter_files(scenario, add_input, NULL);
}
