/* A database that is a file in the run's folder (database.h).
 *
 * The schema is applied once, to a template, which takes the place of the user's database. The
 * driver only reads copies of a run's files: opening the originals could wait for the exporter's
 * locks, or repair them after a crash, which is the exporter's job. */
#include "sim/os/files.h"
#include "sim/os/full_disk.h"
#include "sim/sinks/database/database_internal.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

enum { MOST_READINGS = 1000, PAUSE_MS = 5 };

struct image {
    struct text files[SIM_DB_MOST_FILES]; /* as `file_suffixes`; `ptr` is NULL for a missing one */
};

static bool fail(const char *action, const char *path, struct text *error) {
    sim_stop_if_no_space(errno, path);
    text_format(error, "cannot %s %s: %s", action, path, strerror(errno));
    return false;
}

static void free_image(struct image *image) {
    for (size_t i = 0; i < SIM_DB_MOST_FILES; i++) {
        free(image->files[i].ptr);
    }
}

/* Replaces `image`, and sets `*has_changed` if the new one differs. */
static bool load_image(const struct sim_db_driver *driver, const char *path, struct image *image,
                       bool *has_changed, struct text *error) {
    bool good = true;
    for (size_t i = 0; good && i < SIM_DB_MOST_FILES && driver->file_suffixes[i] != NULL; i++) {
        char *name = cli_text("%s%s", path, driver->file_suffixes[i]);
        struct text file = {0};
        file.ptr = cli_file_bytes(name, &file.len);
        good = file.ptr != NULL || errno == ENOENT || fail("read", name, error);
        *has_changed |= !text_equal(text_all(&file), text_all(&image->files[i]));
        free(image->files[i].ptr);
        image->files[i] = file;
        free(name);
    }
    return good;
}

static bool store_image(const struct sim_db_driver *driver, const struct image *image,
                        const char *path, struct text *error) {
    bool good = true;
    for (size_t i = 0; good && i < SIM_DB_MOST_FILES && driver->file_suffixes[i] != NULL; i++) {
        char *name = cli_text("%s%s", path, driver->file_suffixes[i]);
        const struct text *file = &image->files[i];
        unlink(name);
        good = file->ptr == NULL || cli_replace_file(name, file->ptr, file->len) ||
               fail("write", name, error);
        free(name);
    }
    return good;
}

/* The exporter's threads may be writing. Two equal readings in a row show the files at one moment,
 * as a kill would leave them. */
static bool copy_files(const struct sim_db_driver *driver, const char *from, const char *to,
                       struct text *error) {
    struct image image = {0};
    bool good = true, has_changed = true;
    for (int i = 0; good && has_changed && i < MOST_READINGS; i++) {
        poll(NULL, 0, i > 0 && i % 2 == 0 ? PAUSE_MS : 0);
        has_changed = false;
        good = load_image(driver, from, &image, &has_changed, error);
    }
    if (good && has_changed) {
        text_add(error, "the database file never stops changing");
    }
    good = good && !has_changed && store_image(driver, &image, to, error);
    free_image(&image);
    return good;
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
    bool good =
        copy_files(database->driver, database->url.database, path, error) &&
        (emptied.count == 0 || database->driver->empty(NULL, path, &emptied, error)) &&
        (database->survey.filled.count == 0 || sim_database_note_initial_rows(database, error));
    sim_db_names_free(&emptied);
    free(path);
    return good;
}
