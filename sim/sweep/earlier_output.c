/* See earlier_output.h. Without checksums, only names and a few contents show a file's owner. */
#include "sim/sweep/earlier_output.h"

#include "sim/os/files.h"
#include "sim/os/own_files.h"
#include "sim/sweep/run_dir.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define EXAMINED_BYTES (16u << 20)
/* The names of Waggle's files, which 0.8.0 kept in a folder that also held the user's files. */
#define NAMES_FILE ".waggle-files"

/* Patterns of a shell. */
static const char *const of_sweep[] = {"waggle-run.json", "ledger.ndjson", "results.json",
                                       "results.ndjson",  "timing.json",   "earlier.json",
                                       "report.html",     "scenarios",     "runs",
                                       NULL};
static const char *const of_card[] = {"card.html",
                                      "card-summary.txt",
                                      "card-shard.json",
                                      "printed.txt",
                                      "finding.life",
                                      "finding.txt",
                                      "candidate.life",
                                      "unreached.txt",
                                      "libfuzzer*.txt",
                                      "replay*.txt",
                                      "imported-history.ndjson",
                                      ".waggle-last-failure",
                                      "*.yaml.answers",
                                      "*.yaml.sequence",
                                      "*.yaml.drawn.bpmn",
                                      "*.answers.bin",
                                      "*.[0-9]*.bpmn",
                                      "new-coverage",
                                      "to-approve",
                                      "runs",
                                      NULL};

static bool matches_any(const char *const *patterns, const char *name) {
    while (*patterns != NULL && fnmatch(*patterns, name, 0) != 0) {
        patterns++;
    }
    return *patterns != NULL;
}

/* -1 if there is no such file. */
static off_t size_of(const char *folder, const char *name) {
    struct stat info;
    char *path = cli_text("%s/%s", folder, name);
    off_t size = stat(path, &info) == 0 ? info.st_size : -1;
    free(path);
    return size;
}

static bool contains(const char *folder, const char *name, const char *part) {
    size_t len = 0;
    char *path = cli_text("%s/%s", folder, name);
    char *text = size_of(folder, name) > 0 ? sim_read_file(path, EXAMINED_BYTES, &len) : NULL;
    bool is_found = text != NULL && memmem(text, len, part, strlen(part)) != NULL;
    free(text);
    free(path);
    return is_found;
}

/* A generated scenario is named after its file. */
static bool is_generated_scenario(const char *folder, const char *name) {
    if (fnmatch("*.yaml", name, 0) != 0) {
        return false;
    }
    int len = (int)(strlen(name) - strlen(".yaml"));
    char *plain = cli_text("\nname: %.*s\n", len, name);
    char *quoted = cli_text("\nname: \"%.*s\"\n", len, name);
    bool is_generated = contains(folder, name, plain) || contains(folder, name, quoted);
    free(quoted);
    free(plain);
    return is_generated;
}

static bool is_file_of_card(const char *folder, const char *name) {
    if (matches_any(of_card, name)) {
        return true;
    }
    if (size_of(folder, NAMES_FILE) < 0) {
        return strcmp(name, "lcov.info") == 0 || strcmp(name, "jacoco.exec") == 0 ||
               is_generated_scenario(folder, name);
    }
    char *line = cli_text("\n%s\n", name);
    bool is_listed = contains(folder, NAMES_FILE, line);
    free(line);
    return is_listed;
}

/* The ledger is created first, and remains after a command that failed to start. */
static bool has_sweep(const char *folder) {
    return cli_is_run_dir(folder) || size_of(folder, "ledger.ndjson") == 0 ||
           contains(folder, "ledger.ndjson", "\"claim_hash\":");
}

/* A command that stops before its first run leaves only its target, and a CI job may restore only
 * the reports. */
static bool has_card(const char *folder, struct sim_listing files) {
    bool has_scenario = false;
    for (size_t i = 0; i < files.count; i++) {
        has_scenario |= fnmatch("*.y*ml", files.names[i], 0) == 0;
    }
    return size_of(folder, NAMES_FILE) >= 0 || size_of(folder, "card-shard.json") >= 0 ||
           (is_generated_scenario(folder, "target.yaml") &&
            contains(folder, "target.yaml", "\nduration: 1s\n")) ||
           (!has_scenario && size_of(folder, "card.html") >= 0 &&
            size_of(folder, "card-summary.txt") >= 0);
}

/* `waggle report` writes its page beside results in any folder. */
static bool is_page(const char *folder, const char *name) {
    return strcmp(name, WG_PAGE_FILE) == 0 && contains(folder, name, "<footer>Waggle ");
}

/* runs/SCENARIO/SEED/storage is a run's scratch folder, also if only runs/ was restored. */
static void adopt_storage(const char *folder, int depth) {
    struct sim_listing files = sim_list_folder(folder, SIM_BY_BYTES);
    for (size_t i = 0; i < files.count; i++) {
        const char *name = files.names[i];
        char *path = cli_text(depth > 0 ? "%s/%s" : "%s/%s/storage", folder, name);
        if (depth > 0) {
            adopt_storage(path, depth - 1);
        } else if (name[strspn(name, "0123456789")] == '\0') {
            sim_own_adopt(path);
        }
        free(path);
    }
    free(files.names);
}

void cli_adopt_earlier_output(const char *folder) {
    if (size_of(folder, SIM_OWN_LIST) > 0) {
        return;
    }
    struct sim_listing files = sim_list_folder(folder, SIM_BY_BYTES);
    bool is_sweep = has_sweep(folder), is_card = has_card(folder, files);
    for (size_t i = 0; i < files.count; i++) {
        const char *name = files.names[i];
        if ((is_sweep && matches_any(of_sweep, name)) || is_page(folder, name) ||
            (is_card && is_file_of_card(folder, name))) {
            char *path = cli_text("%s/%s", folder, name);
            sim_own_adopt(path);
            free(path);
        }
    }
    free(files.names);
    char *runs = cli_text("%s/runs", folder);
    adopt_storage(runs, 1);
    free(runs);
}
