/* See search_paths.h. */
#include "sim/sweep/search_paths.h"

#include "reports/fields.h"
#include "sim/base/memory.h"
#include "sim/os/elf_symbols.h"
#include "sim/os/files.h"
#include "sim/storage_checks/patterns.h"

#include <elf.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* As the program sees it. */
static const char *variable(const json_t *program, const char *name) {
    const char *own =
        json_string_value(json_object_get(json_object_get(program, "environment"), name));
    const char *value = own != nullptr ? own : getenv(name);
    return value != nullptr ? value : "";
}

static char *resolve(const json_t *program, text_view path) {
    const char *directory = wg_text_field(program, "directory");
    bool is_complete = directory[0] == '\0' || (path.len > 0 && path.ptr[0] == '/');
    return is_complete ? cli_text("%.*s", (int)path.len, path.ptr)
                       : cli_text("%s/%.*s", directory, (int)path.len, path.ptr);
}

/* Of a list with colons. */
static json_t *folders_in(const json_t *program, const char *list) {
    json_t *folders = sim_must(json_array());
    for (text_view rest = text_of(list); rest.len > 0;) {
        text_view item = text_cut(&rest, ':');
        if (item.len > 0) {
            char *folder = resolve(program, item);
            json_array_append_new(folders, json_string_nocheck(folder));
            free(folder);
        }
    }
    return folders;
}

/* To be freed; nullptr if no folder has it. */
static char *find_in(const json_t *folders, text_view name) {
    for (size_t i = 0; i < json_array_size(folders); i++) {
        const char *folder = json_string_value(json_array_get(folders, i));
        char *path = cli_text("%s/%.*s", folder, (int)name.len, name.ptr);
        if (access(path, F_OK) == 0) {
            return path;
        }
        free(path);
    }
    return nullptr;
}

/* Takes `path` over, which may be nullptr. */
static void add_existing(json_t *paths, char *path) {
    if (path != nullptr && access(path, F_OK) == 0) {
        json_array_append_new(paths, json_string_nocheck(path));
    }
    free(path);
}

static char *folder_of(const char *file) {
    return cli_text("%.*s.", (int)(basename(file) - file), file);
}

/* In the linker's order. */
static json_t *library_folders(const char *file, const json_t *program) {
    struct text list = {};
    sim_file_dynamic_texts(file, DT_RPATH, &list);
    text_format(&list, "%s:", variable(program, "LD_LIBRARY_PATH"));
    sim_file_dynamic_texts(file, DT_RUNPATH, &list);
    char *origin = folder_of(file);
    char *plain = sim_replace_all(text_terminate(&list), "${ORIGIN}", "$ORIGIN");
    char *expanded = sim_replace_all(plain, "$ORIGIN", origin);
    json_t *folders = folders_in(program, expanded);
    free(expanded);
    free(plain);
    free(origin);
    text_free(&list);
    return folders;
}

json_t *sim_own_libraries(const char *file, const json_t *program) {
    json_t *found = sim_must(json_array()), *folders = library_folders(file, program);
    struct text names = {};
    sim_file_dynamic_texts(file, DT_NEEDED, &names);
    for (text_view rest = text_of(text_terminate(&names)); rest.len > 0;) {
        text_view name = text_cut(&rest, ':');
        bool is_path = memchr(name.ptr, '/', name.len) != nullptr;
        add_existing(found, is_path ? resolve(program, name) : find_in(folders, name));
    }
    text_free(&names);
    json_decref(folders);
    return found;
}

json_t *sim_python_path(const json_t *program) {
    return folders_in(program, variable(program, "PYTHONPATH"));
}

char *sim_command_file(const json_t *program) {
    const char *word = json_string_value(json_array_get(json_object_get(program, "command"), 0));
    if (word == nullptr || strchr(word, '/') != nullptr) {
        return word != nullptr ? resolve(program, text_of(word)) : nullptr;
    }
    json_t *folders = folders_in(program, variable(program, "PATH"));
    char *file = find_in(folders, text_of(word));
    json_decref(folders);
    return file;
}

/* Adds FOLDER/NAME/BELOW for each name that matches. */
static void add_matches(json_t *paths, const char *folder, const char *pattern, const char *below) {
    struct sim_listing listing = sim_list_folder(folder, SIM_BY_BYTES);
    for (size_t i = 0; i < listing.count; i++) {
        if (fnmatch(pattern, listing.names[i], 0) == 0) {
            add_existing(paths, cli_text("%s/%s/%s", folder, listing.names[i], below));
        }
    }
    free((void *)listing.names);
}

json_t *sim_site_packages(const json_t *program) {
    json_t *found = sim_must(json_array());
    char *file = sim_command_file(program);
    if (file == nullptr) {
        return found;
    }
    char *bin = folder_of(file), *mark = cli_text("%s/../pyvenv.cfg", bin);
    char *lib = cli_text("%s/../lib", bin);
    if (access(mark, F_OK) == 0) {
        add_matches(found, lib, "python*", "site-packages");
    }
    free(lib);
    free(mark);
    free(bin);
    free(file);
    return found;
}

json_t *sim_package_lists(const json_t *program, const json_t *site_packages) {
    json_t *found = sim_must(json_array());
    for (size_t i = 0; i < json_array_size(site_packages); i++) {
        add_matches(found, json_string_value(json_array_get(site_packages, i)), "*.dist-info",
                    "METADATA");
    }
    add_existing(found, resolve(program, text_of("node_modules/.package-lock.json")));
    return found;
}
