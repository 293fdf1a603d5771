/* Recognises Waggle's output formats by a file's extension or its first bytes. */
#include "sim/os/output_files.h"

#include "sim/os/files.h"
#include "sim/os/input_files.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define EXAMINED_BYTES (1u << 20)

/* The patterns are those of a shell. */
static const struct format {
    const char *noun;
    const char *contents;
    const char *names[3]; /* ends with NULL */
} formats[] = {
    [SIM_OUTPUT_JUNIT] = {"a JUnit report", "<*<testsuite*", {"*.xml"}},
    [SIM_OUTPUT_JSON] = {"a JSON report", "{*\"schema\":*\"waggle.*", {"*.json"}},
    [SIM_OUTPUT_MARKDOWN] = {"a Markdown report", "*\n[0-9]* passed, *", {"*.md", "*.markdown"}},
    [SIM_OUTPUT_CSV] = {"a CSV report", "\"scenario\",*", {"*.csv"}},
    [SIM_OUTPUT_HTML] = {"an HTML report", "<!doctype html*", {"*.html", "*.htm"}},
    [SIM_OUTPUT_AUDIT_TEXT] = {"an audit report", "*: *, *[0-9] read\n*", {"*.txt"}},
    [SIM_OUTPUT_SCENARIO] = {"a scenario", "*apiVersion*waggle/v*", {NULL}},
};

static bool matches_any(const char *const *patterns, const char *path) {
    while (*patterns != NULL && fnmatch(*patterns, path, FNM_CASEFOLD) != 0) {
        patterns++;
    }
    return *patterns != NULL;
}

bool sim_output_is_descriptor(const char *path) {
    static const char *const names[] = {"/dev/stdout", "/dev/stderr", "/dev/fd/*", "/proc/*/fd/*",
                                        NULL};
    return matches_any(names, path);
}

static bool is_unrelated(const char *path, const struct format *format) {
    struct stat info;
    if (stat(path, &info) != 0 || !S_ISREG(info.st_mode) || info.st_size == 0) {
        return false;
    }
    size_t len;
    char *start = sim_read_file(path, EXAMINED_BYTES, &len);
    bool has_format = start != NULL && fnmatch(format->contents, start, 0) == 0;
    free(start);
    return !has_format;
}

bool sim_output_may_replace(const char *path, enum sim_output_format format) {
    if (!sim_input_allows_writing(path)) {
        return false;
    }
    if (sim_output_is_descriptor(path) || matches_any(formats[format].names, path)) {
        return true;
    }
    char *resolved = sim_output_path(path);
    bool is_refused = is_unrelated(resolved, &formats[format]);
    free(resolved);
    if (is_refused) {
        fprintf(stderr,
                "waggle: %s is not %s and would be overwritten; choose another output path, or "
                "delete the file\n",
                path, formats[format].noun);
    }
    return !is_refused;
}

/* `merge` and `report` read these. The commands that own the folder remove them (own_files.h). */
static bool is_stored_result(const char *path) {
    static const char *const pairs[][2] = {{"results.json", "waggle-run.json"},
                                           {"card.html", "card-summary.txt"}};
    const char *name = basename(path);
    bool is_stored = false;
    for (size_t i = 0; i < sizeof pairs / sizeof pairs[0]; i++) {
        char *other = cli_text("%.*s%s", (int)(name - path), path, pairs[i][1]);
        is_stored |= strcmp(name, pairs[i][0]) == 0 && access(other, F_OK) == 0;
        free(other);
    }
    return is_stored;
}

/* Waggle's other JSON files, such as a shard's plan, are inputs of later commands. */
static bool is_report(const char *path, enum sim_output_format format) {
    static const struct format result = {.contents = "{*\"schema\":*\"waggle.result/*"},
                               audit = {.contents = "{*\"schema\":*\"waggle.audit/*"};
    return format == SIM_OUTPUT_JSON ? !is_unrelated(path, &result) || !is_unrelated(path, &audit)
                                     : !is_unrelated(path, &formats[format]);
}

void sim_output_discard_report(const char *path, enum sim_output_format format) {
    struct stat info;
    if (sim_output_is_descriptor(path) || stat(path, &info) != 0 || !S_ISREG(info.st_mode) ||
        info.st_size == 0 || !is_report(path, format) || is_stored_result(path)) {
        return;
    }
    /* A link, or a file that is mounted into a container, must stay where it is. */
    bool is_plain = lstat(path, &info) == 0 && S_ISREG(info.st_mode) && info.st_nlink == 1;
    if (access(path, W_OK) == 0 && (!is_plain || unlink(path) != 0) && truncate(path, 0) != 0) {
        fprintf(stderr, "waggle: cannot remove the earlier report %s: %s\n", path, strerror(errno));
    }
}
