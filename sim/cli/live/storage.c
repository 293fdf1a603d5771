/* Lets a session read the real storage of exporters: copies of their files, and their databases.
 *
 * Opening a SQLite file can recover or checkpoint it, and takes locks, so a client gets a copy. */
#include "sim/cli/live/live.h"
#include "sim/os/files.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/sinks/database/database.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

static bool copy_appended_file(const char *from, const char *to, const char *name) {
    char *source = cli_text("%s/%s", from, name), *target = cli_text("%s/%s", to, name);
    size_t len = 0;
    void *bytes = cli_file_bytes(source, &len);
    bool is_copied = bytes == NULL
                         ? errno == ENOENT /* it was never synced */
                         : cli_make_parent_folders(target) && cli_replace_file(target, bytes, len);
    free(bytes);
    free(target);
    free(source);
    return is_copied;
}

static bool copy_files(const struct sim_cluster *c, const char *to) {
    const char *storage = c->run->folder->storage;
    bool is_copied = cli_make_folders(to) && (storage == NULL || cli_copy_folder(storage, to));
    for (text_view names = sim_plugin_port_file_names(c->port); is_copied && names.len > 0;) {
        is_copied = copy_appended_file(c->run->output_dir, to, text_cut(&names, '\0').ptr);
    }
    return is_copied;
}

/* A process loses its locks on a file when it closes any descriptor of it, and an exporter may live
 * in this process. Returns 0 or an error number. */
static int copy_in_child(const struct sim_cluster *c, const char *to) {
    int status = 0;
    pid_t child = fork();
    if (child == 0) {
        _exit(copy_files(c, to) ? 0 : errno != 0 ? errno : EIO);
    }
    while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    return child < 0 ? errno : WIFEXITED(status) ? WEXITSTATUS(status) : EINTR;
}

/* A new name in the temporary folder, which only this user can enter. NULL and errno, or to be
 * freed. */
static char *new_path(struct live_storage *storage) {
    storage->root = storage->root != NULL ? storage->root : cli_scratch_folder();
    return storage->root == NULL ? NULL : cli_text("%s/%u", storage->root, ++storage->copy_count);
}

bool live_read_folder(struct live *live, struct text *out) {
    struct live_storage *storage = &live->storage;
    if (storage->final_copy != NULL) {
        text_add(out, storage->final_copy);
        return true;
    }
    if (live->result != NULL) {
        text_add(out, "the run's files could not be kept until after its checks");
        return false;
    }
    char *copy = new_path(storage);
    int error = copy == NULL ? errno : copy_in_child(live->driver.cluster, copy);
    if (error == 0) {
        text_add(out, copy);
    } else {
        text_format(out, "cannot copy the run's files to %s (TMPDIR): %s", sim_scratch_root(),
                    strerror(error));
    }
    free(copy);
    return error == 0;
}

/* NULL if Waggle does not know it. */
static struct sim_database *database_of(const struct live *live, uint32_t exporter) {
    const struct sim_run_folder *folder = live->driver.cluster->run->folder;
    struct sim_database *database =
        exporter < folder->database_count ? folder->databases[exporter] : NULL;
    return sim_database_is_listed(database) ? NULL : database;
}

bool live_read_database(struct live *live, uint32_t exporter, struct text *out) {
    const struct sim_database *database = database_of(live, exporter);
    struct text *flaws = live->storage.flaws, name = {0};
    if (database == NULL) {
        text_format(out, "exporter `%s` has no `sink.database`",
                    live->options.scenario->exporters[exporter].id);
        return false;
    }
    if (sim_database_file(database) != NULL) {
        bool is_copied = live_read_folder(live, out);
        text_format(out, "%s%s", is_copied ? "/" : "",
                    is_copied ? sim_database_file(database) : "");
        return is_copied;
    }
    if (flaws != NULL && flaws[exporter].len > 0) {
        text_format(out, "read this database before the run's checks, which have replaced its "
                         "rows: %s", text_terminate(&flaws[exporter]));
        return false;
    }
    sim_database_locate(database, "", &name, out);
    if (live->channel.door != NULL) { /* any user of this machine can ask */
        sim_secrets_mask_text(live->options.scenario->secrets, text_terminate(out));
    }
    text_free(&name);
    return true;
}

bool live_read_login(struct live *live, uint32_t exporter, struct text *out) {
    const struct sim_database *database = database_of(live, exporter);
    struct text name = {0}, url = {0};
    if (!sim_database_is_private(database) || sim_database_file(database) != NULL) {
        text_format(out, "Waggle has started no server for exporter `%s`",
                    live->options.scenario->exporters[exporter].id);
        return false;
    }
    if (!live_read_database(live, exporter, out)) {
        return false;
    }
    sim_database_locate(database, "", &name, &url);
    char *path = new_path(&live->storage);
    bool is_written = path != NULL && cli_create_file(path, url.ptr, url.len);
    out->len = 0;
    if (is_written) {
        text_add(out, path);
    } else {
        text_format(out, "cannot write to %s (TMPDIR): %s", sim_scratch_root(), strerror(errno));
    }
    free(path);
    text_free(&url);
    text_free(&name);
    return is_written;
}

static bool has_server(const struct sim_database *database) {
    return database != NULL && sim_database_file(database) == NULL;
}

void live_storage_save(struct live *live) {
    struct live_storage *storage = &live->storage;
    uint32_t count = live->options.scenario->exporter_count;
    struct text path = {0};
    if (live_read_folder(live, &path)) {
        storage->final_copy = sim_must_copy(text_terminate(&path));
    }
    text_free(&path);
    storage->flaws = sim_must_zeros((count + 1) * sizeof *storage->flaws);
    for (uint32_t i = 0; i < count; i++) {
        if (has_server(database_of(live, i))) {
            sim_database_save(database_of(live, i), &storage->flaws[i]);
        }
    }
}

void live_storage_restore(struct live *live) {
    struct text *flaws = live->storage.flaws;
    for (uint32_t i = 0; flaws != NULL && i < live->options.scenario->exporter_count; i++) {
        if (has_server(database_of(live, i)) && flaws[i].len == 0) {
            sim_database_restore(database_of(live, i), &flaws[i]);
        }
    }
}

void live_storage_done(struct live *live) {
    struct live_storage *storage = &live->storage;
    for (uint32_t i = 0; storage->flaws != NULL && i < live->options.scenario->exporter_count;
         i++) {
        text_free(&storage->flaws[i]);
    }
    if (storage->root != NULL) {
        cli_remove_folder(storage->root);
    }
    free(storage->flaws);
    free(storage->final_copy);
    free(storage->root);
}
