/* A database that is a file in the run's folder (database.h).
 *
 * The schema is applied once, to a template, which takes the place of the user's database. The
 * driver only reads copies of a run's files: opening the originals could wait for the exporter's
 * locks, or repair them after a crash, which is the exporter's job. */
#include "sim/os/files.h"
#include "sim/os/full_disk.h"
#include "sim/sinks/database/database_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MOST_READINGS = 1000, PAUSE_MS = 5, PIECE_BYTES = 64 << 10 };

static bool fail(const char *action, const char *path, struct text *error) {
    sim_stop_if_no_space(errno, path);
    text_format(error, "cannot %s %s: %s", action, path, strerror(errno));
    return false;
}

static bool write_piece(int file, const char *bytes, size_t len, off_t offset) {
    for (ssize_t done; len > 0; bytes += done, len -= (size_t)done, offset += done) {
        if ((done = pwrite(file, bytes, len, offset)) < 0) {
            return false;
        }
    }
    return true;
}

/* Writes only the pieces that differ. The original may grow meanwhile, so `size` is the limit. */
static bool update_copy(int original, off_t size, const char *from, const char *to,
                        bool *has_changed, struct text *error) {
    static char piece[PIECE_BYTES], old[PIECE_BYTES];
    int copy = open(to, O_RDWR | O_CREAT | O_CLOEXEC, 0666);
    bool good = copy >= 0 || fail("write", to, error);
    off_t at = 0;
    for (ssize_t len = 1; good && len > 0 && at < size; at += len) {
        size_t wanted = size - at < PIECE_BYTES ? (size_t)(size - at) : PIECE_BYTES;
        len = pread(original, piece, wanted, at);
        good = len >= 0 || fail("read", from, error);
        if (len > 0 &&
            (pread(copy, old, (size_t)len, at) != len || memcmp(piece, old, (size_t)len) != 0)) {
            *has_changed = true;
            good = write_piece(copy, piece, (size_t)len, at) || fail("write", to, error);
        }
    }
    if (good && lseek(copy, 0, SEEK_END) != at) {
        *has_changed = true;
        good = ftruncate(copy, at) == 0 || fail("write", to, error);
    }
    if (copy >= 0) {
        close(copy);
    }
    return good;
}

/* Makes `to` equal to `from`, which may be missing, and sets `*has_changed` unless it was. */
static bool mirror_file(const char *from, const char *to, bool *has_changed, struct text *error) {
    struct stat info;
    int original = open(from, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (original < 0 && errno == ENOENT) {
        *has_changed |= unlink(to) == 0;
        return true;
    }
    if (original < 0) {
        return fail("read", from, error);
    }
    bool good = fstat(original, &info) == 0
                    ? update_copy(original, info.st_size, from, to, has_changed, error)
                    : fail("read", from, error);
    close(original);
    return good;
}

static bool mirror_files(const struct sim_db_driver *driver, const char *from, const char *to,
                         bool *has_changed, struct text *error) {
    bool good = true;
    for (size_t i = 0; good && i < SIM_DB_MOST_FILES && driver->file_suffixes[i] != NULL; i++) {
        char *original = cli_text("%s%s", from, driver->file_suffixes[i]);
        char *copy = cli_text("%s%s", to, driver->file_suffixes[i]);
        good = mirror_file(original, copy, has_changed, error);
        free(original);
        free(copy);
    }
    return good;
}

/* The exporter's threads may be writing. Two equal readings in a row show the files at one moment,
 * as a kill would leave them. */
static bool copy_files(const struct sim_db_driver *driver, const char *from, const char *to,
                       struct text *error) {
    bool good = true, has_changed = true;
    for (int i = 0; good && has_changed && i < MOST_READINGS; i++) {
        poll(NULL, 0, i > 0 && i % 2 == 0 ? PAUSE_MS : 0);
        has_changed = false;
        good = mirror_files(driver, from, to, &has_changed, error);
    }
    if (good && has_changed) {
        text_add(error, "the database file never stops changing");
    }
    return good && !has_changed;
}

static char *path_in_run(const struct sim_database *database) {
    return cli_text("%s/%s", database->options.folder, database->options.file);
}

bool sim_embedded_open(struct sim_database *database, struct text *error) {
    struct sim_db_url *url = &database->url;
    const char *schema = database->options.schema;
    sim_db_url_parse("", url); /* all parts are empty */
    url->server = sim_db_embedded_named(database->options.url);
    url->scheme = url->server->schemes[0];
    database->driver = url->server->driver;
    if (!sim_db_server_load(url->server, error)) {
        return false;
    }
    if ((database->scratch = cli_scratch_folder()) == NULL) {
        return fail("create a folder in", sim_scratch_root(), error);
    }
    free(url->database);
    url->database = cli_text("%s/template", database->scratch);
    return schema == NULL || (database->driver->create_file(url->database, schema, error) &&
                              sim_database_choose_tables(database, error));
}

void sim_embedded_close(struct sim_database *database) {
    if (database->scratch != NULL) {
        cli_remove_folder(database->scratch);
    }
    free(database->scratch);
}

bool sim_embedded_read(struct sim_database *database, const struct sim_db_reader *reader,
                       struct text *error) {
    char *path = path_in_run(database), *copy = cli_text("%s/copy", database->scratch);
    bool is_copied = copy_files(database->driver, path, copy, error);
    bool good = is_copied && database->driver->read(NULL, copy, reader, error);
    database->is_corrupt = is_copied && !good && database->driver->found_corruption();
    free(copy);
    free(path);
    return good;
}

const char *sim_database_file(const struct sim_database *database) {
    return database != NULL ? database->options.file : NULL;
}

bool sim_database_uses_folder(const struct sim_database *database) {
    return sim_database_file(database) != NULL;
}

bool sim_database_create_file(struct sim_database *database, const char *folder,
                              struct text *error) {
    struct sim_db_names emptied = {0};
    if (sim_database_file(database) == NULL) {
        return true;
    }
    for (size_t i = 0; i < database->emptied.count; i++) { /* the user may name unknown tables */
        if (sim_db_names_have(&database->survey.filled, database->emptied.items[i])) {
            sim_db_names_add(&emptied, database->emptied.items[i]);
        }
    }
    database->options.folder = folder;
    sim_db_new_rows_clear(&database->rows);
    char *path = path_in_run(database);
    unlink(path); /* an earlier instance of the exporter may still have it open */
    bool good =
        mirror_files(database->driver, database->url.database, path, &(bool){false}, error) &&
        (emptied.count == 0 || database->driver->empty(NULL, path, &emptied, error)) &&
        (database->survey.filled.count == 0 || sim_database_note_initial_rows(database, error));
    sim_db_names_free(&emptied);
    free(path);
    return good;
}
