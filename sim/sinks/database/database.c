/* Creates and removes the database of a run through its driver (database.h). */
#include "sim/sinks/database/database.h"

#include "sim/base/fatal.h"
#include "sim/os/secrets/environment.h"
#include "sim/sinks/database/cleanup.h"
#include "sim/sinks/database/database_internal.h"
#include "sim/sinks/database/listed_rows.h"
#include "sim/sinks/database/private/private_servers.h"
#include "sim/sinks/database/schema_notes.h"
#include "sim/sinks/database/servers.h"
#include "waggle/base/hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>

#define PREFIX "waggle_"
enum { RANDOM_END = sizeof PREFIX - 1 + 16 };

static struct {
    bool is_on;
    struct sim_database *idle; /* may be NULL */
    char *url;                 /* of `idle`, expanded */
} reuse;

void sim_database_enable_reuse(void) { reuse.is_on = true; }

/* --- names: they end in a checksum, so that no database of a user has one by chance ----------- */

static void complete_name(char name[static SIM_DB_NAME_BYTES]) {
    uint32_t checksum = (uint32_t)wg_hash_bytes(name, RANDOM_END, 0);
    snprintf(name + RANDOM_END, SIM_DB_NAME_BYTES - RANDOM_END, "%08" PRIx32, checksum);
}

static void make_name(char ret_name[static SIM_DB_NAME_BYTES]) {
    uint64_t bits;
    if (getentropy(&bits, sizeof bits) != 0) {
        sim_fatal("no random bytes for the name of a database");
    }
    snprintf(ret_name, SIM_DB_NAME_BYTES, PREFIX "%016" PRIx64, bits);
    complete_name(ret_name);
}

static bool is_made_up(const char *name) {
    char expected[SIM_DB_NAME_BYTES] = PREFIX;
    if (strlen(name) != SIM_DB_NAME_BYTES - 1) {
        return false;
    }
    memcpy(expected + strlen(PREFIX), name + strlen(PREFIX), RANDOM_END - strlen(PREFIX));
    complete_name(expected);
    return strcmp(name, expected) == 0;
}

/* --- opening and closing ---------------------------------------------------------------------- */

bool sim_database_prepare(const char *url, const char *schema, const struct sim_secrets *secrets,
                          struct text *error) {
    if (url == NULL || sim_db_embedded_named(url) == NULL) {
        return sim_private_server_start(url, schema, secrets, error);
    }
    if (schema != NULL) {
        sim_schema_notes_publish_files(url, schema, secrets);
    }
    return true;
}

static char *expanded_url(const struct sim_database_options *options) {
    char *url = sim_private_server_recipe(options->url) != NULL
                    ? sim_private_server_url(options->url, options->schema)
                    : NULL;
    return url != NULL ? url : sim_env_expand(options->url, SIM_ENV_PLAIN);
}

bool sim_database_resolve(const struct sim_database_options *options, struct sim_db_url *ret_url,
                          struct text *error) {
    char variable[SIM_SECRET_NAME_BYTES];
    char *expanded = expanded_url(options);
    const char *problem = sim_db_url_parse(expanded, ret_url);
    free(expanded);
    if (sim_env_find_unset(options->url, variable)) {
        text_format(error, "the environment variable %s is not set", variable);
        return false;
    }
    if (problem != NULL && sim_private_server_recipe(options->url) != NULL) {
        text_add(error, "this command has started no such private server");
    } else if (problem != NULL) {
        text_format(error, "the URL is not valid: %s", problem);
    }
    return problem == NULL;
}

static bool connect_to(struct sim_database *database, struct text *error) {
    const struct sim_db_url *url = &database->url;
    if (!sim_database_resolve(&database->options, &database->url, error)) {
        return false;
    }
    database->driver = url->server->driver;
    size_t before = error->len;
    text_format(error, "cannot connect to %s at %s:%u: ", url->server->name, url->address.host,
                url->address.port);
    if (sim_db_server_load(url->server, error)) {
        database->link = database->driver->connect(url, error);
        sim_database_clean_up_first();
    }
    error->len = database->link != NULL ? before : error->len;
    return database->link != NULL;
}

static bool use_listing(struct sim_database *database, struct text *error) {
    struct sim_db_url *url = &database->url;
    sim_db_url_parse("", url); /* all parts are empty */
    url->server = &sim_db_any_server;
    url->scheme = url->server->schemes[0];
    database->driver = url->server->driver;
    database->link = &database->options;
    if (database->options.url == NULL) {
        return true;
    }
    char *address = sim_env_expand(database->options.url, SIM_ENV_PLAIN);
    const char *problem = sim_tcp_address_parse(address, &url->address);
    if (problem != NULL) {
        text_format(error, "sink.proxy, %s, is not HOST:PORT: %s", database->options.url, problem);
    }
    free(address);
    return problem == NULL;
}

/* A failure is ignored: the database may belong to another account, or be removed by another
 * process at the same time. */
static bool remove_orphans(const struct sim_database *database) {
    const struct sim_db_driver *driver = database->driver;
    struct sim_db_names names = {0};
    struct text ignored = {0};
    bool has_others = false;
    driver->list(database->link, &names, &ignored);
    for (size_t i = 0; i < names.count; i++) {
        const char *name = names.items[i];
        if (!is_made_up(name) || strcmp(name, database->url.database) == 0) {
            continue;
        }
        if (driver->is_claimed(database->link, name)) {
            has_others = true;
        } else {
            driver->drop(database->link, name, &ignored);
        }
    }
    sim_db_names_free(&names);
    text_free(&ignored);
    return has_others;
}

bool sim_database_remove_orphans(const char *url) {
    struct sim_database *database = sim_must_zeros(sizeof *database);
    struct text ignored = {0};
    database->options.url = url;
    bool has_others = connect_to(database, &ignored) && database->driver->create != NULL &&
                      remove_orphans(database);
    sim_database_close(database);
    text_free(&ignored);
    return has_others;
}

static bool share(struct sim_database *database, struct text *error) {
    const struct sim_db_url *url = &database->url;
    if (database->driver->may_share != NULL &&
        !database->driver->may_share(database->link, error)) {
        return false;
    }
    sim_db_note(&database->notes, "all runs share `%s` in %s at %s:%u, and empty it", url->database,
                url->server->name, url->address.host, url->address.port);
    return true;
}

static void describe_copy(struct sim_database *database) {
    const struct sim_db_url *url = &database->url;
    const struct sim_omissions *omissions = sim_database_omissions(database);
    const struct sim_recipe *recipe = sim_private_server_recipe(database->options.url);
    if (recipe != NULL) {
        sim_db_note(&database->notes, "each run gets its own database in a private %s",
                    recipe->title);
    } else {
        sim_db_note(&database->notes, "each run gets %s `%s` in %s at %s:%u",
                    database->driver->starts_empty ? "an unused database in place of" : "a copy of",
                    url->database, url->server->name, url->address.host, url->address.port);
    }
    for (size_t i = 0; omissions != NULL && i < omissions->count; i++) {
        sim_db_note(&database->notes, "the copy lacks %s", omissions->items[i].description);
    }
}

static bool create(struct sim_database *database, struct text *error) {
    const struct sim_db_driver *driver = database->driver;
    if (!driver->create(database->link, database->name, &database->emptied, database->address,
                        error)) {
        return false;
    }
    describe_copy(database);
    if (reuse.is_on && driver->mark != NULL && driver->mark(database->link, database->address)) {
        database->can_revert = true;
        sim_db_names_free(&database->copied_empty);
        sim_db_names_add_all(&database->copied_empty, &database->emptied, NULL);
    }
    bool good = sim_database_note_initial_rows(database, error);
    database->has_initial_rows = database->rows.count > 0;
    return good;
}

static bool revert(struct sim_database *database) {
    bool is_reverted = database->can_revert &&
                       sim_db_names_equal(&database->copied_empty, &database->emptied) &&
                       database->driver->revert(database->link, database->address);
    database->can_revert = is_reverted;
    return is_reverted;
}

static bool renew(struct sim_database *database, struct text *error) {
    if (!revert(database)) {
        return database->driver->drop(database->link, database->name, error) &&
               create(database, error);
    }
    sim_db_new_rows_clear(&database->rows);
    return !database->has_initial_rows || sim_database_note_initial_rows(database, error);
}

static bool provide(struct sim_database *database, struct text *error) {
    if (database->options.is_shared) {
        return share(database, error);
    }
    if (database->driver->create == NULL) {
        text_format(error, "%s cannot give each run its own database. " SIM_DB_ASK_FOR_CONSENT,
                    database->url.server->name);
        return false;
    }
    remove_orphans(database);
    if (!sim_database_choose_tables(database, error)) {
        return false;
    }
    make_name(database->name);
    return create(database, error);
}

static struct sim_database *take_idle(const struct sim_database_options *options) {
    struct sim_database *database = reuse.idle;
    char *url = database != NULL && !options->is_shared ? expanded_url(options) : NULL;
    bool fits = url != NULL && strcmp(reuse.url, url) == 0;
    free(url);
    if (!fits) {
        return NULL;
    }
    free(reuse.url);
    reuse.idle = NULL;
    return database;
}

struct sim_database *sim_database_open(const struct sim_database_options *options,
                                       struct text *error) {
    struct sim_database *idle = take_idle(options);
    struct sim_database *database = idle != NULL ? idle : sim_must_zeros(sizeof *database);
    database->options = *options;
    database->notes = (struct sim_db_notes){options->exporter, options->secrets, {0}};
    bool good = idle != NULL ? sim_database_choose_tables(database, error) && renew(database, error)
                : options->file != NULL ? sim_embedded_open(database, error)
                : options->list_rows != NULL
                    ? use_listing(database, error)
                    : connect_to(database, error) && provide(database, error);
    if (!good) {
        database->can_revert = false;
        sim_database_close(database);
        return NULL;
    }
    return database;
}

static void forget_run(struct sim_database *database) {
    sim_db_names_free(&database->notes.printed);
    sim_db_survey_done(&database->survey);
    sim_db_names_free(&database->emptied);
    sim_db_names_free(&database->unread);
    sim_db_new_rows_clear(&database->rows);
    json_decref(database->caps);
    database->survey = (struct sim_db_survey){0};
    database->model = NULL;
    database->caps = NULL;
    database->has_listed = false;
}

void sim_database_close(struct sim_database *database) {
    struct text ignored = {0}; /* what is left is an orphan from now on */
    if (database == NULL) {
        return;
    }
    forget_run(database);
    if (database->can_revert && reuse.idle == NULL) {
        reuse.idle = database;
        reuse.url = expanded_url(&database->options);
        return;
    }
    if (database->name[0] != '\0') {
        database->driver->drop(database->link, database->name, &ignored);
    }
    if (database->link != NULL) {
        database->driver->disconnect(database->link);
    }
    sim_embedded_close(database);
    text_free(&ignored);
    sim_db_names_free(&database->copied_empty);
    sim_db_url_free(&database->url);
    free(database);
}

/* --- during a run ----------------------------------------------------------------------------- */

const struct sim_db_url *sim_database_url(const struct sim_database *database) {
    return &database->url;
}

const char *sim_database_name(const struct sim_database *database) {
    return database->options.is_shared ? database->url.database : database->address;
}

const struct sim_db_url *sim_database_locate(const struct sim_database *database,
                                             const char *folder, struct text *ret_name,
                                             struct text *ret_url) {
    const struct sim_db_url *url = &database->url;
    if (database->options.file != NULL) {
        text_format(ret_name, "%s/%s", folder, database->options.file);
        text_format(ret_url, "%s:///%s", database->options.url, text_terminate(ret_name));
        return NULL;
    }
    text_add(ret_name, sim_database_name(database));
    sim_db_url_write(url, &url->address, sim_database_name(database), ret_url);
    return url;
}

bool sim_database_is_private(const struct sim_database *database) {
    return database != NULL && sim_private_server_recipe(database->options.url) != NULL;
}

bool sim_database_is_shared(const struct sim_database *database) {
    return database != NULL && database->options.is_shared;
}

bool sim_database_is_listed(const struct sim_database *database) {
    return database != NULL && database->options.list_rows != NULL;
}

const struct sim_omissions *sim_database_omissions(const struct sim_database *database) {
    const struct sim_db_driver *driver = database->driver;
    return driver->omissions != NULL ? driver->omissions(database->link) : NULL;
}

bool sim_database_is_intact(const struct sim_database *database) {
    return database->options.is_shared || database->driver->is_intact == NULL ||
           database->driver->is_intact(database->link, database->name);
}

bool sim_database_is_reached_at(const struct sim_database *database,
                                const struct sim_tcp_address *address, struct text *error) {
    const struct sim_db_driver *driver = database->driver;
    struct sim_db_url url = database->url;
    struct sim_db_survey tables = {0};
    struct sim_db_reader reader = {.ctx = &tables, .most_rows = 1, .row = sim_db_survey_add};
    url.address = *address;
    void *link = driver->connect(&url, error);
    if (link == NULL) {
        return false;
    }
    bool good = false;
    if (database->options.is_shared) {
        good = driver->may_share == NULL || driver->may_share(link, error);
    } else if (driver->is_claimed(link, database->name)) {
        good = driver->read(link, database->address, &reader, error);
    } else {
        text_add(error, "it is another server");
    }
    driver->disconnect(link);
    sim_db_survey_done(&tables);
    return good;
}

bool sim_database_reset(struct sim_database *database, struct text *error) {
    if (!sim_database_is_intact(database)) { /* a new copy would hide that */
        text_add(error, SIM_DATABASE_WAS_LOST);
        return false;
    }
    if (!database->options.is_shared) {
        return database->options.file != NULL || renew(database, error);
    }
    struct sim_db_survey tables = {0};
    struct sim_db_reader reader = {.ctx = &tables, .most_rows = 1, .row = sim_db_survey_add};
    struct sim_db_names emptied = {0};
    bool good = sim_database_read_all(database, &reader, error);
    for (size_t i = 0; i < tables.filled.count; i++) {
        if (!sim_database_spares(database, tables.filled.items[i])) {
            sim_db_names_add(&emptied, tables.filled.items[i]);
        }
    }
    good =
        good &&
        (emptied.count == 0 ||
         database->driver->empty(database->link, database->url.database, &emptied, error)) &&
        (emptied.count == tables.filled.count || sim_database_note_initial_rows(database, error));
    sim_db_names_free(&emptied);
    sim_db_survey_done(&tables);
    return good;
}

void sim_database_advance_sequences(struct sim_database *database) {
    if (!database->options.is_shared && database->driver->advance_sequences != NULL) {
        database->driver->advance_sequences(database->link, database->address);
    }
}

bool sim_database_save(struct sim_database *database, struct text *error) {
    if (database->options.is_shared) {
        text_add(error, "Waggle rewinds only databases that it has created");
    } else if (database->driver->save == NULL) {
        text_format(error, "Waggle cannot rewind %s", database->url.server->name);
    } else {
        database->has_copy = database->driver->save(database->link, database->address, error);
    }
    return database->has_copy;
}

bool sim_database_restore(struct sim_database *database, struct text *error) {
    if (!database->has_copy) {
        text_add(error, "there is no copy to return to");
        return false;
    }
    return database->driver->restore(database->link, database->address, error);
}
