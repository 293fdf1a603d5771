/* PostgreSQL's driver (driver.h). A name is claimed by being the `application_name` of a
 * connection, which every role can see. */
#include "sim/sinks/database/drivers/postgresql_catalog.h"
#include "sim/sinks/database/drivers/postgresql_image.h"

#include <stdlib.h>

enum { NAME, LABEL, COLUMN, IS_KEY, GENERATED, IS_BINARY }; /* of sim_pg_columns */

struct link {
    const struct sim_db_url *url;
    PGconn *control; /* holds the claim */
    PGconn *data;    /* to `current`, or NULL */
    char *current;
    struct sim_pg_image saved;
};

/* --- connections ------------------------------------------------------------------------------ */

/* A connection to the user's database would keep others from using it as a template. */
static void *connect_to(const struct sim_db_url *url, struct text *error) {
    size_t before = error->len;
    PGconn *control = sim_pg_connect(url, "postgres", error);
    if (control == NULL) {
        error->len = before;
        control = sim_pg_connect(url, url->database, error);
    }
    if (control == NULL) {
        return NULL;
    }
    struct link *link = sim_must_alloc(sizeof *link);
    *link = (struct link){.url = url, .control = control};
    return link;
}

static void leave(struct link *link) {
    sim_pg_disconnect(link->data);
    free(link->current);
    link->data = NULL;
    link->current = NULL;
}

static bool enter(struct link *link, const char *database, struct text *error) {
    if (link->data == NULL || strcmp(link->current, database) != 0) {
        leave(link);
        link->current = sim_must_copy(database);
        link->data = sim_pg_connect(link->url, database, error);
    }
    return link->data != NULL;
}

static void disconnect(void *self) {
    struct link *link = self;
    leave(link);
    sim_pg_disconnect(link->control);
    sim_pg_image_free(&link->saved);
    free(link);
}

/* --- rows ------------------------------------------------------------------------------------- */

/* From `\x` and pairs of digits. */
static text_view decode_bytes(const char *hex, struct text *out) {
    out->len = 0;
    for (hex += 2; hex[0] != '\0' && hex[1] != '\0'; hex += 2) {
        char byte = (char)strtol((char[]){hex[0], hex[1], 0}, NULL, 16);
        text_put(out, (text_view){&byte, 1});
    }
    text_terminate(out);
    return text_all(out);
}

static void pass_rows(const struct sim_pg_rows *rows, const struct sim_pg_rows *columns,
                      size_t first, const struct sim_db_reader *reader) {
    struct sim_db_cell *cells = sim_must_zeros(rows->width * sizeof *cells);
    struct text *decoded = sim_must_zeros(rows->width * sizeof *decoded);
    for (size_t i = 0; i < rows->count; i++) {
        for (size_t k = 0; k < rows->width; k++) {
            const char *const *column = sim_pg_row(columns, first + k);
            const char *value = sim_pg_row(rows, i)[k];
            cells[k] = (struct sim_db_cell){.name = column[COLUMN],
                                            .is_key = column[IS_KEY][0] == 't',
                                            .generated = column[GENERATED]};
            if (value != NULL) {
                cells[k].value = column[IS_BINARY][0] == 't' ? decode_bytes(value, &decoded[k])
                                                             : text_of(value);
            }
        }
        reader->row(reader->ctx, sim_pg_row(columns, first)[LABEL], cells, rows->width);
    }
    for (size_t k = 0; k < rows->width; k++) {
        text_free(&decoded[k]);
    }
    free(decoded);
    free(cells);
}

/* The table's columns are those from `first` to before `end`. */
static bool read_table(PGconn *data, const struct sim_pg_rows *columns, size_t first, size_t end,
                       const struct sim_db_reader *reader, struct text *error) {
    struct text sql = {0};
    struct sim_pg_rows rows;
    text_format(&sql, "SELECT * FROM ONLY %s", sim_pg_row(columns, first)[NAME]);
    if (reader->most_rows > 0) {
        text_format(&sql, " LIMIT %u", reader->most_rows);
    }
    bool good = sim_pg_query(data, text_terminate(&sql), NULL, &rows, error);
    if (good && rows.width != end - first) {
        text_format(error, "%s was altered while it was read", sim_pg_row(columns, first)[NAME]);
        good = false;
    }
    if (good) {
        pass_rows(&rows, columns, first, reader);
    }
    sim_pg_rows_free(&rows);
    text_free(&sql);
    return good;
}

static bool read_all(void *self, const char *database, const struct sim_db_reader *reader,
                     struct text *error) {
    struct link *link = self;
    struct sim_pg_rows columns;
    if (!enter(link, database, error)) {
        return false;
    }
    bool good = sim_pg_query(link->data, sim_pg_columns, NULL, &columns, error);
    for (size_t first = 0, end = 0; good && first < columns.count; first = end) {
        while (end < columns.count &&
               strcmp(sim_pg_row(&columns, end)[NAME], sim_pg_row(&columns, first)[NAME]) == 0) {
            end++;
        }
        good = read_table(link->data, &columns, first, end, reader, error);
    }
    sim_pg_rows_free(&columns);
    return good;
}

static char *lines_of(const struct sim_db_names *names) {
    struct text lines = {0};
    for (size_t i = 0; i < names->count; i++) {
        text_format(&lines, "%s\n", names->items[i]);
    }
    return text_terminate(&lines);
}

static bool empty(void *self, const char *database, const struct sim_db_names *labels,
                  struct text *error) {
    struct link *link = self;
    struct sim_pg_rows tables;
    struct text list = {0};
    if (!enter(link, database, error)) {
        return false;
    }
    char *lines = lines_of(labels);
    bool good = sim_pg_query(link->data, sim_pg_tables, lines, &tables, error);
    for (size_t i = 0; i < tables.count; i++) {
        if (sim_pg_row(&tables, i)[1][0] == 't') {
            text_format(&list, "%sONLY %s", list.len > 0 ? ", " : "", sim_pg_row(&tables, i)[0]);
        }
    }
    good = good && (list.len == 0 ||
                    sim_pg_run(link->data, error, "TRUNCATE %s CASCADE", text_terminate(&list)));
    sim_pg_rows_free(&tables);
    text_free(&list);
    free(lines);
    return good;
}

/* --- the databases of runs: their names need no quotes ---------------------------------------- */

static bool drop(void *self, const char *name, struct text *error) {
    struct link *link = self;
    leave(link);
    return sim_pg_run(link->control, error, "DROP DATABASE IF EXISTS %s WITH (FORCE)", name);
}

static bool create_from(struct link *link, const char *name, const struct sim_pg_image *image,
                        struct text *error) {
    return sim_pg_run(link->control, error, "CREATE DATABASE %s %s", name, image->options) &&
           enter(link, name, error) && sim_pg_image_load(image, link->data, error);
}

static bool copy_settings(struct link *link, const char *name, struct text *error) {
    struct sim_pg_rows statements;
    if (!enter(link, link->url->database, error)) {
        return false;
    }
    bool good = sim_pg_query(link->data, sim_pg_database_settings, name, &statements, error);
    for (size_t i = 0; good && i < statements.count; i++) {
        good = sim_pg_run(link->control, error, "%s", statements.values[i]);
    }
    sim_pg_rows_free(&statements);
    return good;
}

/* The server copies any object, but only while nobody else is connected to the original. */
static bool create_from_template(struct link *link, const char *name,
                                 const struct sim_db_names *exported, struct text *error) {
    struct text original = {0};
    for (const char *at = link->url->database; *at != '\0'; at++) {
        text_format(&original, *at == '"' ? "\"%c" : "%c", *at);
    }
    text_add(error, "; and using it as a template failed: ");
    bool good = drop(link, name, error) &&
                sim_pg_run(link->control, error, "CREATE DATABASE %s TEMPLATE \"%s\"", name,
                           text_terminate(&original)) &&
                copy_settings(link, name, error) && empty(link, name, exported, error);
    text_free(&original);
    return good;
}

static bool may_create(struct link *link, struct text *error) {
    struct sim_pg_rows roles;
    bool good = sim_pg_query(link->control,
                             "SELECT FROM pg_roles WHERE rolname = current_user"
                             " AND (rolcreatedb OR rolsuper)",
                             NULL, &roles, error);
    if (good && roles.count == 0) {
        text_add(error, "the role needs the privilege CREATEDB, so that each run can have its own "
                        "database. " SIM_DB_ASK_FOR_CONSENT);
        good = false;
    }
    sim_pg_rows_free(&roles);
    return good;
}

/* Through a foreign table, an exporter would write to data outside the copy. */
static bool create(void *self, const char *name, const struct sim_db_names *exported,
                   char ret_database[static SIM_DB_NAME_BYTES], struct text *error) {
    struct link *link = self;
    struct sim_pg_image image = {0};
    struct text why = {0};
    memcpy(ret_database, name, strlen(name) + 1);
    if (!may_create(link, error) ||
        !sim_pg_run(link->control, error, "SET application_name = %s", name) ||
        !enter(link, link->url->database, error)) {
        return false;
    }
    char *lines = lines_of(exported);
    bool good = (sim_pg_image_take(&image, link->data, name, lines, &why) &&
                 create_from(link, name, &image, &why)) ||
                (strstr(text_terminate(&why), "the foreign table") == NULL &&
                 create_from_template(link, name, exported, &why));
    if (!good) {
        text_format(error, "cannot copy `%s`: %s", link->url->database, text_terminate(&why));
    }
    sim_pg_image_free(&image);
    text_free(&why);
    free(lines);
    return good;
}

static bool list(void *self, struct sim_db_names *names, struct text *error) {
    struct link *link = self;
    struct sim_pg_rows rows;
    bool good = sim_pg_query(link->control, "SELECT datname FROM pg_database", NULL, &rows, error);
    for (size_t i = 0; i < rows.count; i++) {
        sim_db_names_add(names, rows.values[i]);
    }
    sim_pg_rows_free(&rows);
    return good;
}

static bool is_claimed(void *self, const char *name) {
    struct link *link = self;
    struct sim_pg_rows rows;
    struct text ignored = {0};
    bool is_known =
        sim_pg_query(link->control, "SELECT FROM pg_stat_activity WHERE application_name = $1",
                     name, &rows, &ignored);
    bool result = !is_known || rows.count > 0;
    sim_pg_rows_free(&rows);
    text_free(&ignored);
    return result;
}

static bool save(void *self, const char *database, struct text *error) {
    struct link *link = self;
    return enter(link, database, error) &&
           sim_pg_image_take(&link->saved, link->data, database, "", error);
}

static bool restore(void *self, const char *database, struct text *error) {
    struct link *link = self;
    return drop(link, database, error) && create_from(link, database, &link->saved, error);
}

const struct sim_db_driver sim_db_postgresql = {.library = &sim_pg_library,
                                                .connect = connect_to,
                                                .disconnect = disconnect,
                                                .read = read_all,
                                                .empty = empty,
                                                .create = create,
                                                .drop = drop,
                                                .list = list,
                                                .is_claimed = is_claimed,
                                                .save = save,
                                                .restore = restore};
