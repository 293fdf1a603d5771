/* See run_dir_guard.h. */
#include "sim/sweep/run_dir_guard.h"

#include "reports/story_file.h"
#include "sim/exporter_host/sequence.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/os/own_files.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/scenario/scenario_dump.h"
#include "sim/sweep/earlier_output.h"
#include "sim/sweep/masked_files.h"
#include "sim/sweep/report_page.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/sweep_ledger.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <ftw.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define OPEN_FOLDERS 16

static const char *const data_names[] = {
    CLI_RUN_DIR_MARK, CLI_LEDGER_FILE, "results.json", "results.ndjson",
    "timing.json",    "earlier.json",  "why.json",     "scenarios",
};
#define DATA_NAMES (sizeof data_names / sizeof data_names[0])

static bool has_begun; /* the run directory no longer has the results of an earlier command */
static const char *folder_with_previous; /* they were set aside there, and are still kept */

static const char *const result_names[] = {CLI_RUN_DIR_MARK, "results.json", "results.ndjson",
                                           "timing.json",    WG_PAGE_FILE,   NULL};

/* --- output folders --------------------------------------------------------------------------- */

bool cli_out_folder_open(const char *folder) {
    if (sim_own_is_open()) {
        return true;
    }
    if (!sim_own_open(folder)) {
        return false;
    }
    cli_adopt_earlier_output(folder);
    return true;
}

/* The command may yet restart with a sanitizer, so the folder does not stay open. */
bool cli_out_folder_set_aside(const char *folder, const char *const *names) {
    if (folder == NULL || access(folder, W_OK) != 0) {
        return true;
    }
    if (!cli_out_folder_open(folder)) {
        return false;
    }
    for (; *names != NULL; names++) {
        folder_with_previous = sim_own_set_aside(*names) ? folder : folder_with_previous;
    }
    return sim_own_close();
}

void cli_out_folder_drop_previous(const char *const *names) {
    for (; *names != NULL; names++) {
        char *aside = cli_text("%s" SIM_OWN_ASIDE, *names);
        sim_own_discard(aside);
        free(aside);
    }
    folder_with_previous = NULL;
}

void cli_out_folder_tell_previous(void) {
    if (folder_with_previous != NULL) {
        fprintf(stderr, "waggle: the earlier results are kept as %s/*" SIM_OWN_ASIDE "\n",
                folder_with_previous);
    }
}

bool cli_out_folder_take_report(const char *folder, const char *report) {
    if (report == NULL) {
        return true;
    }
    const char *slash = strrchr(report, '/');
    char *path = cli_text("%s/%s", folder, slash != NULL ? slash + 1 : report);
    char *named = sim_output_path(report), *inside = sim_output_path(path);
    bool is_inside = strcmp(named, inside) == 0, good = !is_inside || cli_out_folder_open(folder);
    if (is_inside && good) {
        sim_own_adopt(path);
        good = sim_own_claim(path);
    }
    free(inside);
    free(named);
    free(path);
    return good;
}

/* --- the files of runs ------------------------------------------------------------------------ */

/* The user's notes may lie beside these. */
static bool is_run_file(const char *name) {
    static const char *const patterns[] = {
        WG_STORY_FILE,     WG_MOMENTS_FILE,     WG_SHRUNK_FILE,     WG_DRAWN_FILE,
        WG_PAGE_FILE,      SIM_ANSWERS_FILE,    SIM_SEQUENCE_FILE,  "timeline.ndjson",
        "requests.ndjson", "choices.txt",       "exporters.txt",    "*.bpmn",
        "state-*.diff",    "blocking-*.ndjson", "differences-*.txt", "unapproved-*.txt",
        "storage",         "storage/*"};
    bool is_found = false;
    for (size_t i = 0; i < sizeof patterns / sizeof patterns[0]; i++) {
        is_found = is_found || fnmatch(patterns[i], name, 0) == 0;
    }
    return is_found;
}

/* Waggle masks its other files as it writes them, where it knows their structure. */
static bool has_stored_data(const char *name) {
    return !is_run_file(name) || strcmp(name, "storage") == 0 ||
           fnmatch("state-*.diff", name, 0) == 0 || fnmatch("blocking-*.ndjson", name, 0) == 0;
}

void cli_mask_run_files(const char *folder_of_run, const struct sim_secrets *secrets,
                        int64_t age_ns) {
    if (sim_secrets_count(secrets) == 0) {
        return;
    }
    time_t start = time(NULL) - age_ns / WG_SECOND - 2; /* older files are the user's notes */
    struct sim_listing listing = sim_list_folder(folder_of_run, SIM_BY_BYTES);
    for (size_t i = 0; i < listing.count; i++) {
        const char *name = listing.names[i];
        char *path = cli_text("%s/%s", folder_of_run, name);
        if (has_stored_data(name)) {
            sim_secrets_mask_files(secrets, path, is_run_file(name) ? 0 : start);
        }
        free(path);
    }
    free((void *)listing.names);
}

/* runs/SCENARIO/SEED/NAME */
static bool is_file_of_some_run(const char *path) {
    for (int i = 0; i < 3 && path != NULL; i++) {
        path = strchr(path, '/');
        path = path != NULL ? path + 1 : NULL;
    }
    return path != NULL && is_run_file(path);
}

bool cli_run_dir_claim_runs(const char *folder, const char *scenario) {
    char *path = cli_text("%s/runs/%s", folder, scenario);
    bool good = sim_own_claim_some(path, is_file_of_some_run);
    free(path);
    return good;
}

void cli_remove_run_files(const char *folder_of_run) {
    struct sim_listing files = sim_list_folder(folder_of_run, SIM_BY_BYTES);
    for (size_t i = 0; i < files.count; i++) {
        if (is_run_file(files.names[i])) {
            char *path = cli_text("%s/%s", folder_of_run, files.names[i]);
            cli_remove_folder(path);
            free(path);
        }
    }
    free(files.names);
    rmdir(folder_of_run);
}

/* --- run directories -------------------------------------------------------------------------- */

/* Frees `path`. */
static bool claim(char *path) {
    bool good = sim_own_claim(path);
    free(path);
    return good;
}

static bool claim_copy(const char *folder, const struct sim_scenario *scenario) {
    bool good = claim(cli_text("%s/scenarios/%s.yaml", folder, scenario->name));
    for (uint32_t i = 0; good && i < scenario->process_count; i++) {
        char name[SIM_BPMN_NAME_ROOM];
        sim_scenario_bpmn_name(scenario, i, name, sizeof name);
        good = scenario->processes[i].file == NULL ||
               claim(cli_text("%s/scenarios/%s", folder, name));
    }
    return good;
}

/* They show runs of an earlier sweep. */
static void discard_selection_pages(const char *folder) {
    struct sim_listing files = sim_list_folder(folder, SIM_BY_BYTES);
    for (size_t i = 0; i < files.count; i++) {
        if (fnmatch(CLI_SELECTION_PAGES, files.names[i], 0) == 0) {
            sim_own_discard(files.names[i]);
        }
    }
    free((void *)files.names);
}

bool cli_run_dir_claim(const char *folder, const struct cli_selection *selection,
                       const struct cli_run_arguments *arguments) {
    has_begun = true;
    bool good = cli_out_folder_open(folder), resumes = arguments->resume && cli_is_run_dir(folder);
    for (uint32_t i = 0; good && i < arguments->reporter_count; i++) {
        good = cli_out_folder_take_report(folder, arguments->reporters[i].path);
    }
    if (resumes) {
        char *ledger = cli_text("%s/" CLI_LEDGER_FILE, folder);
        sim_own_adopt(ledger);
        free(ledger);
    }
    good = good && claim(cli_text("%s/" WG_PAGE_FILE, folder));
    for (size_t i = resumes ? 1 : 0; good && i < DATA_NAMES; i++) {
        good = strcmp(data_names[i], "scenarios") == 0 ||
               claim(cli_text("%s/%s", folder, data_names[i]));
    }
    for (uint32_t i = 0; good && i < selection->count; i++) {
        good = cli_run_dir_claim_runs(folder, selection->scenarios[i]->name) &&
               (resumes || claim_copy(folder, selection->scenarios[i]));
    }
    if (good) {
        cli_out_folder_drop_previous(result_names);
        discard_selection_pages(folder);
    }
    return good;
}

static bool holds_input(const char *folder, const char *name) {
    char *path = cli_text("%s/%s", folder, name);
    bool holds = sim_input_below(path) != NULL;
    free(path);
    return holds;
}

/* Without its plan, `merge` does not take the folder for a finished shard. */
bool cli_run_dir_discard_results(const char *folder, bool with_plan) {
    bool is_due = !has_begun && folder != NULL && !holds_input(folder, "scenarios") &&
                  !holds_input(folder, "runs");
    has_begun = true;
    return !is_due || cli_out_folder_set_aside(folder, with_plan ? result_names : result_names + 1);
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
