/* See init_project.h. */
#include "sim/cli/init_project.h"

#include "sim/base/references.h"
#include "sim/cli/cli.h"
#include "sim/cli/project_files.h"
#include "sim/os/files.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define CLUSTER_LINE "\ncluster: { "
#define CARD "waggle test scenario.yaml --smoke"
#define CMAKE "cmake -B build && cmake --build build && ctest --test-dir build"

static const char *next_command(const char *language) {
    static const char *const commands[][2] = {{"java", "mvn test -Dwaggle.smoke=true"},
                                              {"python", CARD},
                                              {"go", "go build && " CARD},
                                              {"javascript", CARD},
                                              {"c", CMAKE}};
    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++) {
        if (strcmp(commands[i][0], language) == 0) {
            return commands[i][1];
        }
    }
    return NULL;
}

static const char *project_with_sink(const char *language, const char *sink) {
    static const char *const projects[][3] = {{"java", "files", "java"},
                                              {"java", "postgresql", "java-postgresql"},
                                              {"python", "sqlite", "python-sqlite"},
                                              {"c", "sqlite", "c-sqlite"}};
    for (size_t i = 0; i < sizeof projects / sizeof projects[0]; i++) {
        if (strcmp(projects[i][0], language) == 0 && strcmp(projects[i][1], sink) == 0) {
            return projects[i][2];
        }
    }
    return NULL;
}

/* NULL if that file belongs to another language. To be freed. */
static char *path_of(size_t index, const char *language, const char *folder) {
    const struct cli_project_file *file = &cli_project_files[index];
    return strcmp(file->language, language) == 0 ? cli_text("%s/%s", folder, file->name) : NULL;
}

static bool is_free(const char *language, const char *folder) {
    bool is_taken = false;
    for (size_t i = 0; i < cli_project_file_count && !is_taken; i++) {
        struct stat info;
        char *path = path_of(i, language, folder);
        is_taken = path != NULL && lstat(path, &info) == 0;
        if (is_taken) {
            cli_usage_error("%s already exists; nothing was written", path);
        }
        free(path);
    }
    return !is_taken;
}

/* A project names the version in its scenario, or else in its test. To be freed. */
static char *with_version(const char *text, const char *zeebe_version) {
    const char *cluster = strstr(text, CLUSTER_LINE);
    if (cluster == NULL) {
        return wg_references_replace(text, "${init.zeebeVersion}", zeebe_version);
    }
    int head = (int)(cluster - text + (ptrdiff_t)strlen(CLUSTER_LINE));
    return cli_text("%.*sversion: \"%s\", %s", head, text, zeebe_version, text + head);
}

static bool write_file(const char *path, const char *text, const char *zeebe_version) {
    char *whole = with_version(text, zeebe_version);
    bool is_written = cli_make_parent_folders(path) && cli_replace_file(path, whole, strlen(whole));
    if (!is_written) {
        cli_usage_error("cannot write %s: %s", path, strerror(errno));
    }
    free(whole);
    return is_written;
}

static void remove_first(size_t count, const char *language, const char *folder) {
    for (size_t i = 0; i < count; i++) {
        char *path = path_of(i, language, folder);
        if (path != NULL) {
            remove(path);
        }
        free(path);
    }
}

int cli_init_project(const char *language, const char *sink, const char *folder,
                     const char *zeebe_version) {
    const char *next = next_command(language);
    if (next == NULL) {
        return cli_usage_error("--language takes one of " CLI_PROJECT_LANGUAGES);
    }
    if (sink != NULL && (language = project_with_sink(language, sink)) == NULL) {
        return cli_usage_error("--sink takes files or postgresql with --language java, and sqlite "
                               "with --language python or c");
    }
    if (!is_free(language, folder)) {
        return CLI_USAGE;
    }
    for (size_t i = 0; i < cli_project_file_count; i++) {
        char *path = path_of(i, language, folder);
        bool failed = path != NULL && !write_file(path, cli_project_files[i].text, zeebe_version);
        free(path);
        if (failed) {
            remove_first(i, language, folder);
            return CLI_USAGE;
        }
    }
    for (size_t i = 0; i < cli_project_file_count; i++) {
        if (strcmp(cli_project_files[i].language, language) == 0) {
            printf("created %s\n", cli_project_files[i].name);
        }
    }
    printf("next, in %s: %s\n", strcmp(folder, ".") == 0 ? "this folder" : folder, next);
    return CLI_OK;
}
