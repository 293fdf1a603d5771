/* See file_guard.h.
 *
 * A database is the user's if it lies outside the run's folder, begins with SQLite's header, and
 * was not created by an exporter of this command. Reading it is allowed. A reader of a database in
 * WAL mode creates an empty log, writes the log's index, and removes both again. */
#include "sim/exporter_host/sink_access/file_guard.h"

#include "sim/exporter_host/sink_access/sink_use.h"
#include "sim/os/files.h"
#include "sim/os/scratch_orphans.h"
#include "sim/os/shared_values.h"
#include "sim/sinks/database/database.h"
#include "sim/sinks/database/driver.h"
#include "sim/world/spec/storage.h"
#include "waggle/base/hash.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

enum part { MAIN, JOURNAL, LOG, INDEX };

/* Cuts the suffix off the path of a journal. */
static enum part cut_suffix(char *path) {
    static const char *const suffixes[] = {
        [JOURNAL] = "-journal", [LOG] = "-wal", [INDEX] = "-shm"};
    char *suffix = strrchr(path, '-');
    for (enum part part = JOURNAL; suffix != NULL && part <= INDEX; part++) {
        if (strcmp(suffix, suffixes[part]) == 0) {
            *suffix = '\0';
            return part;
        }
    }
    return MAIN;
}

static bool has_contents(const char *path) {
    struct stat inode;
    return lstat(path, &inode) == 0 && S_ISREG(inode.st_mode) && inode.st_size > 0;
}

static bool is_database(const char *path) {
    static const char header[] = "SQLite format 3";
    char start[sizeof header];
    int fd = has_contents(path) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (fd < 0) {
        return false;
    }
    bool is_so = read(fd, start, sizeof start) == (ssize_t)sizeof start &&
                 memcmp(start, header, sizeof header) == 0;
    close(fd);
    return is_so;
}

/* --- files that exporters have created -------------------------------------------------------- */

/* A process that asks an exporter for its filter may have no shared values yet. */
static struct sim_db_names created_here;

static uint64_t key_of(const char *path) {
    const uint64_t salt = 0x63726561746564;
    return wg_hash_bytes(path, strlen(path), salt);
}

static void note_creation(const char *path) {
    sim_db_names_add(&created_here, path);
    sim_shared_put(key_of(path), "");
}

static bool was_created(const char *path) {
    if (sim_db_names_have(&created_here, path)) {
        return true;
    }
    char *value = sim_shared_get(key_of(path));
    bool is_known = value != NULL;
    free(value);
    return is_known;
}

/* --- the guard -------------------------------------------------------------------------------- */

static bool would_change(enum part part, const struct sim_file_access *access) {
    switch (access->kind) {
    case SIM_ACCESS_OPEN:
        return false;
    case SIM_ACCESS_CREATE:
        return part == JOURNAL;
    case SIM_ACCESS_DISCARD:
        return part != INDEX && has_contents(access->path);
    default:
        return part != INDEX;
    }
}

/* NULL if it is outside. */
static const char *name_in(const char *folder, const char *path) {
    size_t len = strlen(folder);
    return strncmp(path, folder, len) == 0 && path[len] == '/' ? path + len + 1 : NULL;
}

static bool is_sink(const struct sim_plugin_exporter *exporter, const char *name) {
    const char *file = sim_database_file(exporter->database);
    return name != NULL && (file != NULL ? strcmp(name, file) == 0
                                         : !exporter->has_proxy && exporter->sink == SIM_SINK_OWN);
}

char *sim_file_guard_objection(const char *id, const char *folder,
                               const struct sim_file_access *access) {
    char path[PATH_MAX];
    memcpy(path, access->path, strlen(access->path) + 1);
    enum part part = cut_suffix(path);
    if (name_in(folder, path) != NULL) {
        return NULL;
    }
    if (part == MAIN && access->kind == SIM_ACCESS_CREATE) {
        note_creation(path);
    }
    if (!would_change(part, access) || !is_database(path) || was_created(path)) {
        return NULL;
    }
    return cli_text("exporter \"%s\" tried to change %s, which is not the run's database. Waggle "
                    "prevented that. Check the name of the argument that passes " SIM_SINK_DATABASE
                    ", " SIM_DATABASE_URL " or " SIM_JDBC_URL,
                    id, path);
}

/* Files in Waggle's other scratch folders are those of its own code in the exporter's process. */
static void note_use(const struct sim_plugin_exporter *exporter, const char *folder,
                     const struct sim_file_access *access) {
    bool is_guarded = sim_database_file(exporter->database) != NULL;
    char path[PATH_MAX];
    memcpy(path, access->path, strlen(access->path) + 1);
    enum part part = cut_suffix(path);
    const char *name = name_in(folder, path);
    if (is_sink(exporter, name)) {
        sim_sink_note_use(exporter->id);
    } else if (((is_guarded && name == NULL) || !sim_sink_was_used(exporter->id)) &&
               access->kind != SIM_ACCESS_DISCARD && would_change(part, access) &&
               (name != NULL || !sim_is_in_scratch_folder(path))) {
        sim_sink_note_file(exporter->id, is_database(path) ? SIM_PLACE_DATABASE : SIM_PLACE_FILE,
                           path);
    }
}

bool sim_file_guard_forbids(const struct sim_plugin_port_options *run, uint32_t exporter,
                            const char *folder, const struct sim_file_access *access) {
    const struct sim_plugin_exporter *own = &run->exporters[exporter];
    note_use(own, folder, access);
    char *objection = sim_database_file(own->database) != NULL
                          ? sim_file_guard_objection(own->id, folder, access)
                          : NULL;
    bool is_forbidden = objection != NULL;
    if (is_forbidden) {
        run->fail(run->ctx, objection);
    }
    free(objection);
    return is_forbidden;
}
