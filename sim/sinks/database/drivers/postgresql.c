/* PostgreSQL's driver (driver.h). A name is claimed by being the `application_name` of an open
 * transaction. Every role can see that, and a pooler cannot hand such a session to others. */
#include "sim/sinks/database/drivers/postgresql_baseline.h"
#include "sim/sinks/database/drivers/postgresql_catalog.h"
#include "sim/sinks/database/drivers/postgresql_image.h"
#include "sim/sinks/database/drivers/postgresql_omissions.h"
#include "sim/sinks/database/drivers/postgresql_rows.h"

#include <stdlib.h>

struct link {
    const struct sim_db_url *url;
    const char *home;               /* the database of `control` and `claim` */
    PGconn *control, *claim, *data; /* each may be NULL */
    struct sim_pg_omissions omissions;
    struct sim_pg_image saved;
    struct sim_pg_baseline baseline;
};

/* --- connections ------------------------------------------------------------------------------ */

static bool has_control(struct link *link, struct text *error) {
    return sim_pg_connect(&link->control, link->url, link->home, error);
}

/* A connection to the user's database would keep others from using it as a template. */
static void *connect_to(const struct sim_db_url *url, struct text *error) {
    size_t before = error->len;
    struct link *link = sim_must_alloc(sizeof *link);
    *link = (struct link){.url = url, .home = "postgres"};
    if (!has_control(link, error)) {
        error->len = before;
        link->home = url->database;
    }
    if (!has_control(link, error)) {
        free(link);
        return NULL;
    }
    return link;
}

static bool begin(struct link *link, const char *database, enum sim_pg_access access,
                  struct text *error) {
    return sim_pg_connect(&link->data, link->url, database, error) &&
           sim_pg_begin(link->data, access, error);
}

static bool end(const struct link *link, bool is_good, struct text *error) {
    return link->data != NULL && sim_pg_end(link->data, is_good, error);
}

static void disconnect(void *self) {
    struct link *link = self;
    sim_pg_disconnect(link->data);
    sim_pg_disconnect(link->control);
    sim_pg_disconnect(link->claim);
    sim_pg_omissions_free(&link->omissions);
    sim_pg_image_free(&link->saved);
    sim_pg_baseline_free(&link->baseline);
    free(link);
}

/* The number of rows in the result of a query about the server; -1 = unknown. */
static long count_rows(struct link *link, const char *sql, const char *parameter) {
    struct sim_pg_rows rows = {0};
    struct text ignored = {0};
    bool is_known =
        has_control(link, &ignored) && sim_pg_query(link->control, sql, parameter, &rows, &ignored);
    long count = is_known ? (long)rows.count : -1;
    sim_pg_rows_free(&rows);
    text_free(&ignored);
    return count;
}

/* --- rows ------------------------------------------------------------------------------------- */

static bool read_all(void *self, const char *database, const struct sim_db_reader *reader,
                     struct text *error) {
    struct link *link = self;
    bool is_original = strcmp(database, link->url->database) == 0;
    bool good = begin(link, database, is_original ? SIM_PG_READ_ANY : SIM_PG_READ, error) &&
                sim_pg_read(link->data, reader, error);
    return end(link, good, error);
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
    char *lines = lines_of(labels);
    bool good =
        begin(link, database, SIM_PG_WRITE, error) && sim_pg_truncate(link->data, lines, error);
    free(lines);
    return end(link, good, error);
}

/* If the URL has that parameter and its value has `setting`, it must name all schemas in use. */
static bool covers_schemas(const struct link *link, const char *parameter, const char *setting,
                           struct text *error) {
    struct sim_pg_rows others = {0};
    char *value = sim_db_url_parameter(link->url, parameter);
    const char *path = value != NULL ? strcasestr(value, setting) : NULL;
    bool good =
        path == NULL || sim_pg_query(link->data, sim_pg_other_schemas, path, &others, error);
    if (others.count > 0) {
        text_format(error,
                    "the URL's `%s` does not name the schema `%s`, whose tables would be emptied "
                    "too. Use another database, or remove sink.disposable to get a copy",
                    parameter, others.values[0]);
        good = false;
    }
    sim_pg_rows_free(&others);
    free(value);
    return good;
}

static bool may_share(void *self, struct text *error) {
    static const char *const paths[] = {"currentSchema", "schema", "search_path", "searchpath"};
    struct link *link = self;
    struct sim_pg_omissions found = {0};
    bool good = begin(link, link->url->database, SIM_PG_READ, error) &&
                covers_schemas(link, "options", "search", error);
    for (size_t i = 0; good && i < sizeof paths / sizeof paths[0]; i++) {
        good = covers_schemas(link, paths[i], "", error);
    }
    good = good && sim_pg_omissions_find(&found, link->data, error);
    if (good && found.outlet.len > 0) {
        text_format(error, "`%s` has %s. Drop it, or remove sink.disposable to get a copy",
                    link->url->database, found.outlet.ptr);
        good = false;
    }
    sim_pg_omissions_free(&found);
    return end(link, good, error);
}

/* --- the databases of runs: their names need no quotes ---------------------------------------- */

static bool drop(void *self, const char *name, struct text *error) {
    struct link *link = self;
    sim_pg_disconnect(link->data);
    link->data = NULL;
    sim_pg_baseline_free(&link->baseline);
    return has_control(link, error) &&
           sim_pg_run(link->control, error, "DROP DATABASE IF EXISTS %s WITH (FORCE)", name);
}

static bool create_reachable(struct link *link, const char *name, const char *options,
                             struct text *error) {
    if (!has_control(link, error) ||
        !sim_pg_run(link->control, error, "CREATE DATABASE %s %s", name, options)) {
        return false;
    }
    if (!sim_pg_connect(&link->data, link->url, name, error)) {
        text_add(error, ". The server and any pooler must admit the databases waggle_*");
        return false;
    }
    return end(link, sim_pg_begin(link->data, SIM_PG_READ, error), error);
}

/* The server copies any object, but only while nobody else is connected to the original. */
static bool create_from_template(struct link *link, const char *name, const char *exported,
                                 struct text *error) {
    static const char query[] = "SELECT format('TEMPLATE %I', current_database())";
    struct sim_pg_rows options = {0}, settings = {0};
    text_add(error, "; and using it as a template failed: ");
    bool good = begin(link, link->url->database, SIM_PG_READ_ANY, error) &&
                sim_pg_query(link->data, query, NULL, &options, error) &&
                sim_pg_query(link->data, sim_pg_database_settings, name, &settings, error);
    good = end(link, good, error) && options.count == 1 && drop(link, name, error) &&
           create_reachable(link, name, options.values[0], error) &&
           begin(link, name, SIM_PG_WRITE, error) &&
           (link->omissions.removal.len == 0 ||
            sim_pg_run(link->data, error, "%s", link->omissions.removal.ptr));
    for (size_t i = 0; good && i < settings.count; i++) {
        good = sim_pg_run(link->data, error, "%s", settings.values[i]);
    }
    sim_pg_rows_free(&options);
    sim_pg_rows_free(&settings);
    return end(link, good && sim_pg_truncate(link->data, exported, error), error);
}

static bool copy(struct link *link, const char *name, const char *exported, struct text *error) {
    struct sim_pg_image image = {0};
    bool good = begin(link, link->url->database, SIM_PG_READ_ANY, error) &&
                sim_pg_omissions_find(&link->omissions, link->data, error);
    bool has_image = good && sim_pg_image_take(&image, link->data, name, exported,
                                               link->omissions.oids.ptr, error);
    has_image = end(link, has_image, error);
    good = good && (!has_image || create_reachable(link, name, image.options, error)) &&
           ((has_image && sim_pg_image_load(&image, link->data, error)) ||
            create_from_template(link, name, exported, error));
    sim_pg_image_free(&image);
    return good;
}

/* The transaction takes no snapshot and no lock, so it does not delay other clients. */
static bool claim(struct link *link, const char *name, struct text *error) {
    return link->claim != NULL ||
           (sim_pg_connect(&link->claim, link->url, link->home, error) &&
            sim_pg_begin(link->claim, SIM_PG_READ_ANY, error) &&
            sim_pg_run(link->claim, error, "SET LOCAL application_name = %s", name));
}

static bool create(void *self, const char *name, const struct sim_db_names *exported,
                   char ret_database[static SIM_DB_NAME_BYTES], struct text *error) {
    static const char creators[] =
        "SELECT FROM pg_roles WHERE rolname = current_user AND (rolcreatedb OR rolsuper)";
    struct link *link = self;
    struct text why = {0};
    memcpy(ret_database, name, strlen(name) + 1);
    if (count_rows(link, creators, NULL) == 0) {
        text_add(error, "the role needs the privilege CREATEDB, so that each run can have its own "
                        "database. " SIM_DB_ASK_FOR_CONSENT);
        return false;
    }
    char *lines = lines_of(exported);
    bool good = claim(link, name, &why) && copy(link, name, lines, &why);
    if (!good) {
        text_format(error, "cannot copy `%s`: %s", link->url->database, text_terminate(&why));
    }
    text_free(&why);
    free(lines);
    return good;
}

static bool list(void *self, struct sim_db_names *names, struct text *error) {
    struct link *link = self;
    struct sim_pg_rows rows = {0};
    bool good = has_control(link, error) &&
                sim_pg_query(link->control, "SELECT datname FROM pg_database", NULL, &rows, error);
    for (size_t i = 0; i < rows.count; i++) {
        sim_db_names_add(names, rows.values[i]);
    }
    sim_pg_rows_free(&rows);
    return good;
}

/* A pooler may send the query to a standby, which does not see the primary's sessions. */
static bool is_claimed(void *self, const char *name) {
    static const char claims[] =
        "SELECT FROM pg_stat_activity WHERE application_name = $1 OR pg_is_in_recovery()";
    return count_rows(self, claims, name) != 0;
}

static bool is_intact(void *self, const char *name) {
    return count_rows(self, "SELECT FROM pg_database WHERE datname = $1", name) == 1;
}

static const struct sim_omissions *omissions(void *self) {
    const struct link *link = self;
    return &link->omissions.named;
}

static void advance_sequences(void *self, const char *database) {
    static const char skip[] =
        "SELECT count(nextval(seqrelid)) FROM pg_sequence,"
        " generate_series(1, 3) WHERE has_sequence_privilege(seqrelid, 'USAGE')";
    struct link *link = self;
    struct text ignored = {0};
    bool good = begin(link, database, SIM_PG_WRITE, &ignored) &&
                sim_pg_run(link->data, &ignored, "%s", skip);
    end(link, good, &ignored);
    text_free(&ignored);
}

static bool use_baseline(struct link *link, const char *database,
                         bool (*use)(struct sim_pg_baseline *, PGconn *)) {
    struct text ignored = {0};
    bool good = begin(link, database, SIM_PG_WRITE, &ignored) && use(&link->baseline, link->data);
    good = end(link, good, &ignored);
    text_free(&ignored);
    return good;
}

static bool mark(void *self, const char *database) {
    return use_baseline(self, database, sim_pg_baseline_take);
}

static bool revert(void *self, const char *database) {
    struct link *link = self;
    return sim_pg_baseline_take_shortcut(&link->baseline, link->data) ||
           use_baseline(link, database, sim_pg_baseline_revert);
}

static bool save(void *self, const char *database, struct text *error) {
    struct link *link = self;
    bool good = begin(link, database, SIM_PG_READ, error) &&
                sim_pg_image_take(&link->saved, link->data, database, "", "", error);
    return end(link, good, error);
}

static bool restore(void *self, const char *database, struct text *error) {
    struct link *link = self;
    return drop(link, database, error) &&
           create_reachable(link, database, link->saved.options, error) &&
           sim_pg_image_load(&link->saved, link->data, error);
}

const struct sim_db_driver sim_db_postgresql = {.library = &sim_pg_library,
                                                .connect = connect_to,
                                                .disconnect = disconnect,
                                                .read = read_all,
                                                .empty = empty,
                                                .may_share = may_share,
                                                .scripts = &sim_pg_scripts,
                                                .create = create,
                                                .drop = drop,
                                                .list = list,
                                                .is_claimed = is_claimed,
                                                .omissions = omissions,
                                                .is_intact = is_intact,
                                                .advance_sequences = advance_sequences,
                                                .mark = mark,
                                                .revert = revert,
                                                .save = save,
                                                .restore = restore};
