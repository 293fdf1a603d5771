/* What Waggle needs of one kind of database server (docs/reference/sinks.md). A driver only
 * talks to its server. Naming, sorting, recognising records, consent and cleanup are common.
 *
 * Invariants
 *  1. Only `empty` changes a database that `create` has not made.
 *  2. No call waits longer than SIM_DB_TIMEOUT_S for a response.
 *  3. A connection writes only after the server has confirmed which database it has reached.
 *  4. No setting outlives a call in a session that a pooler could pass to another client.
 *
 * A function that returns false or NULL has appended the cause to `error`: a clause without a final
 * full stop, and without credentials. `link` is the result of `connect`. `database` is the one in
 * the URL, or what `create` has returned. */
#ifndef SIM_DATABASE_DRIVER_H
#define SIM_DATABASE_DRIVER_H

#include "sim/base/text.h"
#include "sim/sinks/database/library.h"
#include "sim/sinks/database/url.h"
#include "sim/sinks/model/cell.h"
#include "sim/sinks/wire/omissions.h"

#define SIM_DB_TIMEOUT_S 20
#define SIM_DB_NAME_BYTES 32 /* with the NUL */
#define SIM_DB_MOST_FILES 3
/* Ends an error of `create` that consent would avoid. */
#define SIM_DB_ASK_FOR_CONSENT                                                                     \
    "If Waggle may delete all data that the URL names, set sink.disposable (--disposable)"

/* A table is also a collection, a topic or a group of keys. Arguments are valid during the call. */
struct sim_db_reader {
    void *ctx;
    uint32_t most_rows; /* more rows of one table need not be read; 0 = all are needed */
    void (*row)(void *ctx, const char *table, const struct sim_db_cell *cells, size_t count);
    const struct sim_db_names *skipped; /* tables that need not be read; may be NULL */
    int32_t *topic_partition; /* if not NULL, it is set before each message of a topic */
    struct sim_db_names *tables; /* if not NULL, it gets those that were read, even if empty */
};

struct sim_db_names {
    char **items;
    size_t count, capacity;
};
bool sim_db_names_have(const struct sim_db_names *names, const char *name); /* NULL is empty */
/* Adds a copy, unless it is there already. Returns its index. */
size_t sim_db_names_add(struct sim_db_names *names, const char *name);
void sim_db_names_add_all(struct sim_db_names *names, const struct sim_db_names *more,
                          const struct sim_db_names *except);
bool sim_db_names_equal(const struct sim_db_names *one, const struct sim_db_names *other);
void sim_db_names_free(struct sim_db_names *names);
/* For a driver with a schema, before it reads a table: false if the reader skips it. */
bool sim_db_reader_takes(const struct sim_db_reader *reader, const char *table);

/* Runs the user's SQL with the server's default settings. It is used only on private servers, so
 * the invariants above do not apply. */
#define SIM_DB_SCRIPT_TIMEOUT_S 300
struct sim_db_scripts {
    void *(*open)(const struct sim_db_url *url, struct text *error);
    /* `rows` is the input of COPY. `values` gets the first column of the results, unless it is
     * NULL. An error of the server ends with "(error CODE)", and leaves a transaction usable. */
    bool (*execute)(void *session, text_view sql, text_view rows, struct sim_db_names *values,
                    struct text *error);
    void (*close)(void *session);
};

struct sim_db_driver {
    const struct sim_db_library *library; /* it is loaded before `connect` */
    /* `url` outlives the link. Descriptors should be closed on exec. */
    void *(*connect)(const struct sim_db_url *url, struct text *error);
    void (*disconnect)(void *link);
    /* Passes on every committed row of every table, in any order. */
    bool (*read)(void *link, const char *database, const struct sim_db_reader *reader,
                 struct text *error);
    /* Called only with the user's consent. Removes the rows of those `tables`, which `read` has
     * named, and keeps the schema. */
    bool (*empty)(void *link, const char *database, const struct sim_db_names *tables,
                  struct text *error);
    /* Called before runs use the URL's database itself. False: that could change data which the URL
     * does not name. May be NULL. */
    bool (*may_share)(void *link, struct text *error);

    /* Creates the URL's user on a new private server whose recipe cannot. May be NULL. */
    bool (*initialise)(const struct sim_db_url *url, struct text *error);
    const struct sim_db_scripts *scripts; /* needed if its recipe has a dialect */

    bool only_appends; /* no write replaces a row, so `stateMatch` is `atLeast` by default */

    /* --- An embedded database has these, `library`, `read` and `empty`. Its `link` is NULL, and
     * `database` is the path of a file that nobody else has open; a missing one has no rows. --- */

    /* Creates a database with the `schema` (schema_files.h). */
    bool (*create_file)(const char *path, const char *schema, struct text *error);
    /* Whether the latest `read` has failed because of damage to the file. The exporter has caused
     * that, so the remaining rows count as lost. */
    bool (*found_corruption)(void);
    /* Appended to the path, they name all files that recovery after a crash needs. */
    const char *file_suffixes[SIM_DB_MOST_FILES];

    /* --- A database for each run. All four are NULL if the server cannot provide that. Otherwise
     * its wire protocol must honour `database` of struct sim_wire_session. --- */

    /* First claims `name` in a way that the server forgets when the link's connection ends, such as
     * a named lock. Then creates a copy of the URL's database, with its whole schema, and with the
     * rows of all tables except the `exported` ones. `ret_database` is how clients address it,
     * usually `name`. After `drop`, it may be called again with the same name and must then give
     * the same result. After a failure, `drop` is called. */
    bool (*create)(void *link, const char *name, const struct sim_db_names *exported,
                   char ret_database[static SIM_DB_NAME_BYTES], struct text *error);
    /* Also while clients are connected to it. It is no error if there is no such database. */
    bool (*drop)(void *link, const char *name, struct text *error);
    /* Adds the names of existing databases. Those that Waggle has not made up are ignored. */
    bool (*list)(void *link, struct sim_db_names *names, struct text *error);
    /* Whether some connection to the server holds the claim on `name`; true if in doubt. */
    bool (*is_claimed)(void *link, const char *name);
    bool starts_empty; /* `create` copies no rows, so `exported` is empty */
    /* What the latest `create` has left out. The address lasts as long as the link. May be NULL. */
    const struct sim_omissions *(*omissions)(void *link);
    /* False if the database of `create` was removed by somebody else, or if that is unknown. May be
     * NULL if the server cannot tell. */
    bool (*is_intact)(void *link, const char *name);

    /* Makes its sequences skip values, as rollbacks do. Errors are ignored. May be NULL. */
    void (*advance_sequences)(void *link, const char *database);

    /* --- Both are NULL unless they are much cheaper than `drop` and `create`. --- */

    /* Called after `create`. Returns whether `revert` can work. */
    bool (*mark)(void *link, const char *database);
    /* Ends the sessions of others, and undoes all changes since `mark`. False: not possible. */
    bool (*revert)(void *link, const char *database);

    /* --- For `db.rewind`; both may be NULL. Only called for a database from `create`. --- */

    /* Keeps a copy of all committed data, which replaces an earlier one and ends with the link. */
    bool (*save)(void *link, const char *database, struct text *error);
    /* Returns to that copy. The proxy has closed the exporter's connections. */
    bool (*restore)(void *link, const char *database, struct text *error);
};

/* Loads the client library of the server's driver. */
bool sim_db_server_load(const struct sim_db_server *server, struct text *error);

#endif
