/* Makes, empties and removes real folders. None of it can be seen in a run but by exporters. */
#include "sim/run/cluster/run_folder.h"

#include "sim/exporter_host/sink_access/database_consent.h"
#include "sim/storage_checks/sink_lock.h"
#include "sim/os/full_disk.h"
#include "sim/os/scratch.h"
#include "sim/run/cluster/run_options.h"
#include "sim/sinks/database/database.h"
#include "sim/world/spec/storage.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

bool sim_scenario_is_isolated(const struct sim_scenario *scenario) {
    bool any = false;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *each = &scenario->exporters[i];
        any = any || each->isolated != 0 || each->url != NULL || each->assertion != NULL;
    }
    return any;
}

static bool is_foreign(const struct sim_scenario *scenario) {
    bool any = false;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *each = &scenario->exporters[i];
        any = any || each->path != NULL || each->url != NULL || each->assertion != NULL;
    }
    return any;
}

/* The credentials for a real sink may become known only when they are sent. */
static bool may_have_secrets(const struct sim_scenario *scenario) {
    bool any = sim_secrets_count(scenario->secrets) > 0;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        any = any || scenario->exporters[i].url != NULL;
    }
    return any;
}

static char *make_storage(struct sim_run_folder *folder, const char *output_dir) {
    char path[PATH_MAX];
    char place[PATH_MAX - 16];
    if (output_dir == NULL) {
        folder->temporary = true;
        return cli_scratch_folder();
    }
    if (realpath(output_dir, path) == NULL || strlen(path) >= sizeof place) {
        return NULL;
    }
    memcpy(place, path, strlen(path) + 1);
    snprintf(path, sizeof path, "%s/storage", place);
    if (!folder->replays) {
        cli_remove_folder(path);
        if (mkdir(path, 0777) != 0) {
            return NULL;
        }
    }
    return strdup(path);
}

static bool open_tape(struct sim_run_folder *folder, const struct sim_run_options *run,
                      char *message, size_t size) {
    char path[PATH_MAX];
    const char *output_dir = run->output_dir, *answers = run->answers_path;
    uint64_t seed = run->choices_path == NULL ? run->seed : 0;
    if (answers == NULL && output_dir == NULL && run->record_path == NULL) {
        return true; /* nobody is going to repeat this */
    }
    snprintf(path, sizeof path, "%s/" SIM_ANSWERS_FILE, output_dir == NULL ? "" : output_dir);
    const char *file = answers != NULL ? answers : output_dir != NULL ? path : run->record_path;
    folder->tape = sim_plugin_tape_new(file, answers != NULL, seed, message, size);
    const int64_t *present_ms = &run->scenario->cluster.present_ms;
    sim_plugin_tape_put(folder->tape, SIM_TAPE_DATE, present_ms, sizeof *present_ms);
    if (run->is_validated) {
        sim_plugin_tape_put(folder->tape, SIM_TAPE_ABRIDGED, "", 0);
    }
    if (folder->tape != NULL && file == path) {
        snprintf(path, sizeof path, "%s/exporters.txt", output_dir);
        folder->printed = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0666);
    }
    if (folder->tape != NULL) {
        sim_plugin_tape_set_secrets(folder->tape, run->scenario->secrets);
    }
    if (folder->printed >= 0 && may_have_secrets(run->scenario)) {
        folder->masked = sim_masked_pipe_new(run->scenario->secrets, folder->printed);
    }
    return folder->tape != NULL;
}

static bool open_databases(struct sim_run_folder *folder, const struct sim_scenario *scenario,
                           char *message, size_t size) {
    folder->database_count = scenario->exporter_count;
    folder->databases = sim_must_zeros(folder->database_count * sizeof(struct sim_database *));
    for (uint32_t i = 0; i < scenario->exporter_count && !folder->lacks_database; i++) {
        const struct sim_exporter_options *e = &scenario->exporters[i];
        struct text error = {0};
        if (e->sink.has_rows &&
            (folder->databases[i] = sim_database_open_for(e, scenario->secrets, &error)) == NULL) {
            sim_secrets_mask_text(scenario->secrets, text_terminate(&error));
            snprintf(message, size, "exporter \"%s\": sink.database: %s", e->id, error.ptr);
            folder->lacks_database = true;
        }
        text_free(&error);
    }
    return !folder->lacks_database;
}

/* Waiting for another run is not a hang of this one. */
static bool take_sinks(struct sim_run_folder *folder, const struct sim_run_options *run,
                       char *message, size_t size) {
    if (run->black_box != NULL) {
        run->black_box->waits = 1;
    }
    bool good = sim_sink_lock(run->scenario, &folder->lock, message, size) &&
                open_databases(folder, run->scenario, message, size);
    if (run->black_box != NULL) {
        run->black_box->waits = 0;
    }
    return good;
}

/* An exporter may use its tables as early as in the trial of its configuration. */
static bool create_database_files(const struct sim_run_folder *folder, char *message, size_t size) {
    struct text error = {0};
    bool good = true;
    for (uint32_t i = 0; good && i < folder->database_count; i++) {
        good = sim_database_create_file(folder->databases[i], folder->storage, &error);
    }
    if (!good) {
        snprintf(message, size, "sink.database: %s", text_terminate(&error));
    }
    text_free(&error);
    return good;
}

bool sim_run_folder_open(struct sim_run_folder *folder, const struct sim_run_options *run,
                         char *message, size_t size) {
    *folder = (struct sim_run_folder){
        .id = SIM_FIXED_RUN_ID, .printed = -1, .replays = run->answers_path != NULL};
    if (!is_foreign(run->scenario)) {
        return true;
    }
    sim_run_id_make(folder->id);
    sim_run_id_export(folder->id); /* opening a database may run `sink.clear` */
    if (!folder->replays && !take_sinks(folder, run, message, size)) {
        return false;
    }
    folder->storage = make_storage(folder, run->output_dir);
    if (folder->storage == NULL && (errno == ENOSPC || errno == EDQUOT)) {
        sim_stop_for_full_disk(folder->temporary ? sim_scratch_root() : run->output_dir);
    }
    if (folder->storage == NULL) {
        snprintf(message, size, "cannot create a folder for exporters in %s%s: %s",
                 folder->temporary ? sim_scratch_root() : run->output_dir,
                 folder->temporary ? " (TMPDIR)" : "", strerror(errno));
        return false;
    }
    return create_database_files(folder, message, size) &&
           (!sim_scenario_is_isolated(run->scenario) || open_tape(folder, run, message, size));
}

bool sim_run_folder_has_databases(const struct sim_run_folder *folder,
                                  const struct sim_scenario *scenario, char *message, size_t size) {
    for (uint32_t i = 0; i < folder->database_count; i++) {
        if (folder->databases[i] != NULL && !sim_database_is_intact(folder->databases[i])) {
            snprintf(message, size, "exporter \"%s\": sink.database: " SIM_DATABASE_WAS_LOST,
                     scenario->exporters[i].id);
            return false;
        }
    }
    return true;
}

void sim_run_folder_clear(const struct sim_run_folder *folder) {
    if (folder->storage != NULL && !folder->replays) {
        cli_remove_folder(folder->storage);
        mkdir(folder->storage, 0777);
    }
}

void sim_run_folder_close(struct sim_run_folder *folder) {
    if (folder->temporary && folder->storage != NULL) {
        cli_remove_folder(folder->storage);
    } else if (folder->storage != NULL) {
        rmdir(folder->storage); /* stays if something is in it */
    }
    sim_masked_pipe_free(folder->masked);
    if (folder->printed >= 0) {
        close(folder->printed);
    }
    sim_plugin_tape_free(folder->tape);
    for (uint32_t i = 0; i < folder->database_count; i++) {
        sim_database_close(folder->databases[i]);
    }
    free(folder->databases);
    sim_sink_unlock(folder->lock);
    free(folder->storage);
}

void sim_run_folder_discard(const char *output_dir) {
    static const char *const names[] = {"storage", SIM_ANSWERS_FILE, "exporters.txt"};
    char path[PATH_MAX];
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        snprintf(path, sizeof path, "%s/%s", output_dir, names[i]);
        cli_remove_folder(path);
    }
}
