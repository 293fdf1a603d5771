/* Reads story and timeline, and makes up for those that a run could not leave. */
#include "sim/sweep/run_files.h"

#include "reports/phrase.h"
#include "reports/result_diff.h"
#include "reports/story_file.h"
#include "sim/os/files.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_size.h"
#include "sim/sweep/setup_sentence.h"
#include "sim/sweep/sweep.h"

#include <jansson.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define RUN_TIMEOUT_NS INT64_C(30000000000)

/* To be freed; NULL if there is no such file. */
static char *read_text(const char *folder, const char *name) {
    char *path = cli_text("%s/%s", folder, name);
    size_t len;
    char *bytes = cli_file_bytes(path, &len);
    char *text = bytes == NULL ? NULL : strndup(bytes, len);
    free(bytes);
    free(path);
    return text;
}

static json_t *parse_lines(const char *text, json_error_t *error) {
    json_t *list = json_array();
    for (int line = 1; *text != '\0'; line++) {
        size_t len = strcspn(text, "\n");
        if (len > 0 && json_array_append_new(list, json_loadb(text, len, 0, error)) != 0) {
            error->line = line;
            json_decref(list);
            return NULL;
        }
        text += len + (text[len] == '\n');
    }
    return list;
}

static json_t *read_json(const char *folder, const char *name, bool in_lines) {
    char *text = read_text(folder, name);
    if (text == NULL) {
        return NULL;
    }
    json_error_t error;
    json_t *value = in_lines ? parse_lines(text, &error) : json_loads(text, 0, &error);
    if (value == NULL) {
        fprintf(stderr, "waggle: %s/%s:%d: %s; the file is ignored\n", folder, name, error.line,
                error.text);
    }
    free(text);
    return value;
}

json_t *cli_json_in(const char *folder, const char *name) { return read_json(folder, name, false); }

struct wg_run_files cli_files_in(const char *folder) {
    return (struct wg_run_files){.story = read_json(folder, WG_STORY_FILE, false),
                                 .timeline = read_json(folder, "timeline.ndjson", true)};
}

/* Takes the place of what `files` has, unless the folder is of another run. */
static void read_story(const char *run_dir, const struct wg_run_result *run,
                       struct wg_run_files *files) {
    char *folder = cli_run_dir_of_run(run_dir, run);
    json_t *story = read_json(folder, WG_STORY_FILE, false);
    if (story == NULL || wg_story_is_of(story, run)) {
        json_decref(files->timeline);
        files->story = json_incref(story);
        files->timeline = run->hash == 0 ? NULL : read_json(folder, "timeline.ndjson", true);
    }
    json_decref(story);
    free(folder);
}

static void make_again(const struct sim_scenario *scenario, const struct wg_run_result *run,
                       struct wg_run_files *files) {
    char *scratch = cli_scratch_folder();
    if (scratch == NULL) {
        return;
    }
    bool reports = run->replay != NULL && strstr(run->replay, " --assertions report") != NULL;
    struct cli_job job = {.scenario = scenario, .seed = run->seed};
    struct cli_sweep sweep = {
        .jobs = &job,
        .job_count = 1,
        .workers = 1,
        .run_timeout_ns = RUN_TIMEOUT_NS,
        .quiet = true,
        .activity = "preparing the report on",
        .worker = {.run_dir = scratch, .timelines = true, .assertions_report = reports}};
    cli_sweep_run(&sweep);
    if (job.result.hash == run->hash || wg_result_figures_agree(run, &job.result)) {
        read_story(scratch, &job.result, files);
    }
    cli_jobs_done(&job, 1);
    cli_remove_folder(scratch);
    free(scratch);
}

/* To be freed; NULL if it is gone or cannot be loaded. */
static struct sim_scenario *scenario_of(const char *run_dir, const struct wg_run_result *run) {
    char path[PATH_MAX];
    struct sim_scenario *scenario = NULL;
    struct sim_diagnostics diagnostics = {0};
    cli_run_dir_scenario_of(run_dir, run, path, sizeof path);
    if (cli_is_scenario_name(run->scenario) &&
        sim_scenario_load(path, &scenario, &diagnostics) != 0) {
        sim_scenario_free(scenario);
        scenario = NULL;
    }
    sim_diagnostics_done(&diagnostics);
    return scenario;
}

struct wg_phrase cli_run_setup(const char *run_dir, const struct wg_run_result *run) {
    struct sim_scenario *scenario = scenario_of(run_dir, run);
    struct wg_phrase setup = scenario != NULL ? sim_setup_sentence(scenario)
                                              : (struct wg_phrase){""};
    sim_scenario_free(scenario);
    return setup;
}

struct wg_run_files cli_run_files(const char *run_dir, const struct wg_run_result *run) {
    struct wg_run_files files = {0};
    if (!cli_is_scenario_name(run->scenario)) {
        return files;
    }
    char *folder = cli_run_dir_of_run(run_dir, run);
    files.shrunk = run->shrunk ? read_text(folder, WG_SHRUNK_FILE) : NULL;
    free(folder);
    read_story(run_dir, run, &files);
    if (files.story != NULL || run->hash == 0 || run->verdict == WG_ERROR ||
        run->committed >= SIM_LONG_RUN_RECORDS) {
        return files;
    }
    struct sim_scenario *scenario = scenario_of(run_dir, run);
    if (scenario != NULL && !cli_is_foreign(scenario) && cli_stayed_inside(scenario, run)) {
        make_again(scenario, run, &files);
    }
    sim_scenario_free(scenario);
    return files;
}

void cli_run_files_from_box(const char *run_dir, const struct wg_run_result *run,
                            const struct sim_black_box *box) {
    json_t *story = wg_story_new(run);
    uint32_t count = box->moment_count;
    for (uint32_t i = count > SIM_BLACK_BOX_MOMENTS ? count - SIM_BLACK_BOX_MOMENTS : 0; i < count;
         i++) {
        const struct sim_boxed_moment *moment = &box->moments[i % SIM_BLACK_BOX_MOMENTS];
        struct wg_phrase text = {""};
        if (moment->broker != WG_NODE_NONE) {
            wg_phrase_add(&text, "Broker %u ", moment->broker);
        }
        wg_phrase_add(&text, "%.*s", (int)sizeof moment->text, moment->text);
        wg_phrase_add(&text, moment->partition == 0 ? "." : " (partition %u).", moment->partition);
        wg_story_add_moment(story, moment->at - box->log.t0, "cluster", text.text);
    }
    char *folder = cli_run_dir_of_run(run_dir, run);
    cli_make_folders(folder); /* if not, writing says so */
    wg_story_write(story, run, folder);
    free(folder);
    json_decref(story);
}
