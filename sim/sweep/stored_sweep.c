/* See stored_sweep.h. */
#include "sim/sweep/stored_sweep.h"

#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/sweep_jobs.h"

#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct cli_selection cli_plan_selection(const json_t *plan) {
    const json_t *list = json_object_get(plan, "scenarios");
    struct cli_selection selection = {.count = (uint32_t)json_array_size(list)};
    selection.scenarios = calloc(selection.count, sizeof(struct sim_scenario *));
    for (uint32_t i = 0; i < selection.count; i++) {
        const char *name = json_string_value(json_object_get(json_array_get(list, i), "name"));
        struct sim_scenario *scenario = calloc(1, sizeof *scenario);
        if (selection.scenarios == NULL || scenario == NULL) {
            sim_out_of_memory();
        }
        scenario->name = cli_text("%s", name);
        scenario->path = cli_text("scenarios/%s.yaml", name); /* for runs that nobody made */
        selection.scenarios[i] = scenario;
    }
    return selection;
}

/* NULL if the folder has none that lists its seeds. */
static json_t *plan_in(const char *folder) {
    char *path = cli_text("%s/" CLI_RUN_DIR_MARK, folder);
    json_t *stored = json_load_file(path, 0, NULL);
    json_t *plan = json_object_get(stored, "shard") != NULL ? cli_plan_read(folder) : NULL;
    json_decref(stored);
    free(path);
    return plan;
}

bool cli_is_shard_dir(const char *run_dir) {
    json_t *plan = plan_in(run_dir);
    bool is_shard = plan != NULL && cli_plan_shard(plan).count > 1;
    json_decref(plan);
    return is_shard;
}

static void add_unreached(struct cli_planned *planned, struct wg_result_file *file) {
    struct cli_sweep sweep = {0};
    for (uint32_t i = 0; i < file->run_count; i++) {
        struct cli_job *job = cli_planned_find(planned, file->runs[i].scenario, file->runs[i].seed);
        if (job != NULL) {
            job->done = true;
        }
    }
    cli_planned_collect(planned, &sweep);
    size_t most = (size_t)file->run_count + sweep.job_count + 1;
    file->runs = sim_must_realloc(file->runs, most * sizeof *file->runs);
    for (uint32_t i = 0; i < sweep.job_count; i++) {
        if (!sweep.jobs[i].done) {
            file->runs[file->run_count++] = sweep.jobs[i].result;
        }
    }
    free(sweep.jobs);
    wg_result_file_sort(file);
}

/* The run directory whose results.ndjson `path` stands for, if its sweep has not ended. */
static char *unfinished_folder(const char *path) {
    char *folder = sim_must_copy(path);
    if (strcmp(basename(folder), "results.ndjson") == 0) {
        char *parent = sim_must_copy(dirname(folder));
        free(folder);
        folder = parent;
    }
    char *results = cli_text("%s/results.json", folder);
    if (!cli_is_run_dir(folder) || access(results, F_OK) == 0) {
        free(folder);
        folder = NULL;
    }
    free(results);
    return folder;
}

bool cli_read_sweep(const char *path, struct wg_result_file *ret_file, char *message, size_t size) {
    if (!wg_result_file_read(path, ret_file, message, size)) {
        return false;
    }
    char *folder = unfinished_folder(path);
    json_t *plan = folder != NULL ? plan_in(folder) : NULL;
    if (plan != NULL) {
        struct cli_selection selection = cli_plan_selection(plan);
        struct cli_planned *planned = cli_planned_new(plan, &selection, cli_plan_shard(plan));
        if (planned != NULL) {
            add_unreached(planned, ret_file);
        }
        cli_planned_free(planned);
        cli_selection_done(&selection);
    }
    json_decref(plan);
    free(folder);
    return true;
}
