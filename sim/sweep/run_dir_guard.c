/* Compares the names that a sweep writes with what a folder already holds. */
#include "sim/sweep/run_dir_guard.h"

#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/sweep_ledger.h"

#include <fnmatch.h>
#include <ftw.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define OPEN_FOLDERS 16
#define OWN_FILES ".waggle-files" /* one name per line */

static const char *const data_names[] = {
    CLI_RUN_DIR_MARK, CLI_LEDGER_FILE, "results.json", "results.ndjson",
    "timing.json",    "earlier.json",  "scenarios",
};
#define DATA_NAMES (sizeof data_names / sizeof data_names[0])

static bool has_entries(const char *folder) {
    struct sim_listing listing = sim_list_folder(folder, SIM_BY_BYTES);
    free(listing.names);
    return listing.count > 0;
}

/* An empty file is nothing to lose; the shell creates one for `> DIR/results.json`. */
static bool has_content(const char *path) {
    struct stat info;
    return stat(path, &info) == 0 && (S_ISDIR(info.st_mode) ? has_entries(path) : info.st_size > 0);
}

/* The ledger is created first, so a sweep that was killed early has it too. */
static bool was_written_by_a_sweep(const char *folder) {
    char *ledger = cli_text("%s/" CLI_LEDGER_FILE, folder);
    struct stat info;
    bool ours = cli_is_run_dir(folder) || (stat(ledger, &info) == 0 && info.st_size == 0);
    free(ledger);
    return ours;
}

/* Frees `path`. */
static bool may_replace(const char *folder, bool ours, char *path) {
    const char *input = sim_input_is(path) ? path : sim_input_below(path);
    bool foreign = !ours && has_content(path);
    if (input != NULL) {
        cli_usage_error("--out %s could overwrite %s, an input of this command; choose another "
                        "folder",
                        folder, input);
    } else if (foreign) {
        cli_usage_error("--out %s could overwrite %s, which is not part of a run directory; choose "
                        "another folder",
                        folder, path);
    }
    free(path);
    return input == NULL && !foreign;
}

bool cli_run_dir_may_use(const char *folder, const struct cli_selection *selection) {
    char *top = sim_output_path(folder);
    bool ours = was_written_by_a_sweep(top);
    bool good = may_replace(folder, ours, cli_text("%s/" WG_PAGE_FILE, top));
    for (size_t i = 0; good && i < DATA_NAMES; i++) {
        good = may_replace(folder, ours, cli_text("%s/%s", top, data_names[i]));
    }
    for (uint32_t i = 0; good && i < selection->count; i++) {
        const char *name = selection->scenarios[i]->name;
        /* `plugin test` leaves folders of runs too, so only inputs are protected there. */
        good = may_replace(folder, true, cli_text("%s/runs/%s", top, name)) &&
               may_replace(folder, ours, cli_text("%s/scenarios/%s.yaml", top, name));
    }
    free(top);
    return good;
}

bool cli_run_dir_allows_report(const char *folder, const char *path, bool is_json) {
    char *top = sim_output_path(folder), *report = sim_output_path(path);
    bool good = true;
    for (size_t i = 0; good && i < DATA_NAMES; i++) {
        char *data = cli_text("%s/%s", top, data_names[i]);
        good = strcmp(data, report) != 0 || (is_json && strcmp(data_names[i], "results.json") == 0);
        free(data);
    }
    if (!good) {
        cli_usage_error("the report %s would overwrite a file of the run directory; choose another "
                        "name",
                        path);
    }
    free(top);
    free(report);
    return good;
}

static bool is_listed(const char *list, const char *name) {
    size_t len;
    char *names = sim_read_file(list, SIZE_MAX / 2, &len), *rest = names;
    bool found = false;
    while (rest != NULL && !found) {
        found = strcmp(strsep(&rest, "\n"), name) == 0;
    }
    free(names);
    return found;
}

static bool add_to_list(const char *list, const char *name) {
    FILE *out = fopen(list, "a");
    bool good = out != NULL && fprintf(out, "%s\n", name) > 0;
    return out != NULL && fclose(out) == 0 && good;
}

bool cli_out_folder_claim(const char *folder, const char *path) {
    char *list = cli_text("%s/" OWN_FILES, folder);
    const char *name = strrchr(path, '/') + 1;
    bool good = access(list, F_OK) != 0 || is_listed(list, name) ||
                (may_replace(folder, false, cli_text("%s", path)) &&
                 (add_to_list(list, name) || cli_run_dir_complain(folder)));
    free(list);
    return good;
}

static bool start_list(const char *folder, const char *list, const char *const *names) {
    for (; *names != NULL; names++) {
        if (!may_replace(folder, false, cli_text("%s/%s", folder, *names))) {
            return false;
        }
    }
    return add_to_list(list, OWN_FILES) || cli_run_dir_complain(folder);
}

bool cli_out_folder_open(const char *folder, bool is_ours, const char *const *names) {
    char *list = cli_text("%s/" OWN_FILES, folder);
    bool good = is_ours || !has_entries(folder) || access(list, F_OK) == 0 ||
                start_list(folder, list, names);
    for (; good && *names != NULL; names++) {
        char *path = cli_text("%s/%s", folder, *names);
        good = cli_out_folder_claim(folder, path);
        free(path);
    }
    free(list);
    return good;
}

/* Pages are output: they may be written again. */
static int add_file(const char *path, const struct stat *info, int kind, struct FTW *place) {
    (void)info, (void)kind, (void)place;
    if (fnmatch("*.html", path, 0) != 0) {
        sim_input_add(path);
    }
    return 0;
}

static void add_tree(const char *folder, const char *name) {
    char *path = cli_text("%s/%s", folder, name);
    nftw(path, add_file, OPEN_FOLDERS, FTW_PHYS);
    free(path);
}

void cli_run_dir_add_as_input(const char *path) {
    sim_input_add(path);
    add_tree(path, "runs");
    for (size_t i = 0; i < DATA_NAMES; i++) {
        add_tree(path, data_names[i]);
    }
}
