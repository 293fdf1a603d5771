/* Finds, loads and checks scenario files. */
#include "sim/sweep/selection.h"
#include "sim/base/exit_codes.h"
#include "sim/base/memory.h"
#include "sim/os/bpmn_version.h"
#include "sim/os/files.h"
#include "sim/os/secrets/secrets.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/exporter_files.h"
#include "sim/sweep/run_dir.h"
#include "sim/world/spec/upgrades.h"

#include <errno.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FOLDER_DEPTH_MAX 16
#define PATHS_MAX 100000

struct paths {
    char **items;
    uint32_t count, room;
};

static void add_path(struct paths *paths, const char *path) {
    if (paths->count == paths->room) {
        paths->room = paths->room == 0 ? 16 : paths->room * 2;
        paths->items = sim_must_realloc(paths->items, paths->room * sizeof *paths->items);
    }
    char *copy = sim_must_copy(path);
    paths->items[paths->count++] = copy;
}

static void free_paths(struct paths *paths) {
    for (uint32_t i = 0; i < paths->count; i++) {
        free(paths->items[i]);
    }
    free(paths->items);
}

static bool is_scenario_name(const char *name) {
    const char *dot = strrchr(name, '.');
    return dot != NULL && (strcmp(dot, ".yaml") == 0 || strcmp(dot, ".yml") == 0);
}

static int compare_paths(const void *a, const void *b) {
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static bool walk(const char *folder, uint32_t depth, struct paths *paths) {
    /* The copies of scenarios in a run directory are not scenarios of the folder around it. */
    if (depth > 0 && cli_is_run_dir(folder)) {
        return true;
    }
    struct sim_listing listing = sim_list_folder(folder, SIM_BY_BYTES);
    if (listing.names == NULL) {
        cli_usage_error("%s: %s", folder, strerror(errno));
        return false;
    }
    bool good = true;
    size_t length = strlen(folder);
    const char *joint = length > 0 && folder[length - 1] == '/' ? "" : "/";
    for (size_t i = 0; good && i < listing.count; i++) {
        char path[4096];
        struct stat info;
        int n = snprintf(path, sizeof path, "%s%s%s", folder, joint, listing.names[i]);
        if (listing.names[i][0] == '.' || n < 0 || (size_t)n >= sizeof path ||
            stat(path, &info) != 0) {
            continue;
        }
        if (S_ISDIR(info.st_mode) && depth < FOLDER_DEPTH_MAX) {
            good = walk(path, depth + 1, paths);
        } else if (S_ISREG(info.st_mode) && is_scenario_name(path) && paths->count < PATHS_MAX) {
            add_path(paths, path);
        }
    }
    free(listing.names);
    return good;
}

/* A file counts whatever its name is; a folder gives its *.yaml and *.yml. */
static bool expand(const char *path, struct paths *paths) {
    struct stat info;
    if (strchr(path, '\n') != NULL) {
        cli_usage_error("a path with a line break");
        return false;
    }
    if (stat(path, &info) != 0) {
        cli_usage_error("%s: %s", path, strerror(errno));
        return false;
    }
    if (!S_ISDIR(info.st_mode)) {
        add_path(paths, path);
        return true;
    }
    uint32_t first = paths->count;
    bool good = walk(path, 0, paths);
    if (paths->count > first) {
        qsort(paths->items + first, paths->count - first, sizeof *paths->items, compare_paths);
    }
    return good;
}

bool cli_each_scenario_file(const char *path, bool (*take)(void *ctx, const char *file),
                            void *ctx) {
    struct paths found = {0};
    bool good = expand(path, &found);
    for (uint32_t i = 0; i < found.count; i++) {
        good = take(ctx, found.items[i]) && good;
    }
    free_paths(&found);
    return good;
}

/* --zeebe-version does not override a scenario, so it must not seem to. */
bool cli_check_version(const struct sim_scenario *scenario) {
    const char *wanted = sim_bpmn_version();
    const char *own = wg_zeebe_version_names[scenario->cluster.version];
    if (wanted == NULL || strcmp(wanted, own) == 0) {
        return true;
    }
    cli_usage_error("--zeebe-version applies only to BPMN files, and %s is a scenario for Zeebe "
                    "%s: set its cluster.version instead",
                    scenario->path, own);
    return false;
}

static bool load_one(const char *path, const char *overrides, struct cli_selection *selection) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    bool good = sim_scenario_load_overridden(path, overrides, &scenario, &diagnostics) == 0;
    if (good) {
        selection->scenarios[selection->count++] = scenario;
        cli_exporter_files_add_as_input(scenario);
        good = cli_check_version(scenario);
    }
    sim_diagnostics_print(&diagnostics, stderr); /* warnings, too */
    sim_diagnostics_done(&diagnostics);
    return good;
}

/* Names key seeds, results and folders. */
static bool check_names(const struct cli_selection *selection) {
    bool good = true;
    for (uint32_t i = 1; i < selection->count; i++) {
        for (uint32_t j = 0; j < i; j++) {
            const struct sim_scenario *a = selection->scenarios[j];
            const struct sim_scenario *b = selection->scenarios[i];
            if (strcmp(a->name, b->name) == 0) {
                cli_usage_error("two scenarios are named %s: %s and %s", a->name, a->path,
                                b->path);
                good = false;
                break;
            }
        }
    }
    return good;
}

int cli_select(const char *const *paths, uint32_t path_count,
               struct cli_selection *ret_selection) {
    return cli_select_overridden(paths, path_count, NULL, ret_selection);
}

int cli_select_overridden(const char *const *paths, uint32_t path_count, const char *overrides,
                          struct cli_selection *ret_selection) {
    struct paths found = {0};
    *ret_selection = (struct cli_selection){0};
    bool good = true;
    for (uint32_t i = 0; i < path_count; i++) {
        good = expand(paths[i], &found) && good;
    }
    if (found.count > 0) {
        ret_selection->scenarios = sim_must(calloc(found.count, sizeof *ret_selection->scenarios));
    }
    for (uint32_t i = 0; i < found.count; i++) {
        good = load_one(found.items[i], overrides, ret_selection) && good;
    }
    free_paths(&found);
    good = check_names(ret_selection) && good;
    if (good && ret_selection->count == 0) {
        fputs("waggle: no scenario found\n", stderr);
        return CLI_NOTHING;
    }
    return good ? CLI_OK : CLI_USAGE;
}

void cli_selection_done(struct cli_selection *selection) {
    for (uint32_t i = 0; i < selection->count; i++) {
        sim_scenario_free(selection->scenarios[i]);
    }
    free(selection->scenarios);
    json_decref(selection->variation);
    *selection = (struct cli_selection){0};
}

bool cli_reveals_secret(const struct sim_scenario *scenario, const char *text) {
    if (text == NULL) {
        return false;
    }
    char *masked = sim_must_copy(text);
    sim_secrets_mask_text(scenario->secrets, masked);
    bool differs = strcmp(masked, text) != 0;
    free(masked);
    return differs;
}

bool cli_has_shared_object(const struct sim_scenario *scenario) {
    const struct sim_exporter_options *build;
    for (uint32_t i = 0; (build = sim_build_at(scenario, i)) != NULL; i++) {
        if (build->path != NULL && build->program_json == NULL) {
            return true;
        }
    }
    return false;
}

bool cli_is_foreign(const struct sim_scenario *scenario) {
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        if (scenario->exporters[i].path != NULL) {
            return true;
        }
    }
    return false;
}

bool cli_has_real_sink(const struct sim_scenario *scenario) {
    bool any = false;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        any = any || scenario->exporters[i].url != NULL;
    }
    return any;
}

bool cli_stayed_inside(const struct sim_scenario *scenario, const struct wg_run_result *run) {
    /* A worker that has died has not told where its exporters stored. */
    bool seen = run->export_count > 0;
    for (uint32_t i = 0; i < run->export_count; i++) {
        seen = seen && run->exports[i].sink == WG_SINK_SIMULATED;
    }
    return !cli_has_real_sink(scenario) && (seen || !cli_is_foreign(scenario));
}

bool cli_is_scenario_name(const char *name) {
    return name[0] != '\0' && name[0] != '.' && strchr(name, '/') == NULL;
}
