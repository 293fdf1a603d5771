/* The database of one exporter in one run (docs/reference/sinks.md).
 *
 * Invariants
 *  1. Without consent, only databases that Waggle has created are changed.
 *  2. Such a database is claimed for as long as it exists, unless its process has died.
 *
 * A function that fails has appended a clause to `error`. */
#ifndef SIM_DATABASE_DATABASE_H
#define SIM_DATABASE_DATABASE_H

#include "sim/os/secrets/secrets.h"
#include "sim/sinks/database/new_rows.h"
#include "sim/sinks/database/url.h"
#include "sim/sinks/wire/omissions.h"

#include <jansson.h>

#define SIM_DATABASE_WAS_LOST                                                                      \
    "the run's database was removed by another client, or the server no longer responds"

struct sim_database;
struct sim_model;

/* Everything is borrowed. */
struct sim_database_options {
    const char *url;      /* or the name of a private server; may contain ${env.NAME} */
    const char *schema;   /* of a private server or an embedded database, or NULL */
    const char *file;     /* in the run's folder, if `url` names an embedded database; or NULL */
    bool is_shared;       /* the user has consented to the use of the URL's own database */
    const char *exporter; /* its id, for notes */
    const struct sim_secrets *secrets; /* masked in notes */
    struct sim_db_names keep, empty;   /* the tables whose rows the user wants in a copy, or not */
    uint64_t key;                      /* the same in all runs of this exporter */
    /* If set, it appends the output of `sink.rows`. Waggle then creates no database, and `url` is
     * only HOST:PORT, or NULL without a server. */
    bool (*list_rows)(const struct sim_database_options *options, struct text *out,
                      struct text *error);
    const void *ctx;
    const char *folder, *run_id; /* from sim_database_set_run */
};

/* Once for each command, before its runs: starts a private server, or prints the notes on the
 * schema of an embedded database. `url` may be NULL. */
bool sim_database_prepare(const char *url, const char *schema, const struct sim_secrets *secrets,
                          struct text *error);
/* Expands and parses the URL, which the caller frees in any case. */
bool sim_database_resolve(const struct sim_database_options *options, struct sim_db_url *ret_url,
                          struct text *error);
/* Connects and, unless it is shared, creates the database. NULL after a failure. */
struct sim_database *sim_database_open(const struct sim_database_options *options,
                                       struct text *error);
/* From now on, a reset reverts the copy if the driver can, and `close` keeps the copy for the
 * next `open` of this process. It becomes an orphan when the process ends. */
void sim_database_enable_reuse(void);
/* Removes what `open` has created. NULL is allowed. */
void sim_database_close(struct sim_database *database);
/* Removes the databases whose creators have died. Returns whether others are left. */
bool sim_database_remove_orphans(const char *url);

const struct sim_db_url *sim_database_url(const struct sim_database *database);
/* The name by which clients address it. */
const char *sim_database_name(const struct sim_database *database);
/* Appends the name and the URL by which a command reaches it in the run with that folder. Returns
 * its server's address and login, or NULL if it has no server. */
const struct sim_db_url *sim_database_locate(const struct sim_database *database,
                                             const char *folder, struct text *ret_name,
                                             struct text *ret_url);
bool sim_database_is_shared(const struct sim_database *database); /* NULL is allowed */
/* Whether Waggle has started its server, which then has none of the user's data. */
bool sim_database_is_private(const struct sim_database *database); /* NULL is allowed */
/* Whether it has `list_rows`. Waggle then knows only the address of the server. */
bool sim_database_is_listed(const struct sim_database *database); /* NULL is allowed */
/* What the copy lacks; may be NULL. */
const struct sim_omissions *sim_database_omissions(const struct sim_database *database);
/* False if somebody else may have removed it since `open` or `reset`. */
bool sim_database_is_intact(const struct sim_database *database);
/* Whether a client that asks for it at another address, such as that of a pooler, arrives there. */
bool sim_database_is_reached_at(const struct sim_database *database,
                                const struct sim_tcp_address *address, struct text *error);

/* Makes it like a new copy; a shared one loses all rows except its migration history. */
bool sim_database_reset(struct sim_database *database, struct text *error);
/* See `advance_sequences` in driver.h. It does nothing in a shared database. */
void sim_database_advance_sequences(struct sim_database *database);

/* Keeps a copy of the data, and returns to it, also after a reset. Both fail for a shared one. */
bool sim_database_save(struct sim_database *database, struct text *error);
bool sim_database_restore(struct sim_database *database, struct text *error);

/* --- embedded.c: these accept any database, and NULL --- */

/* The name of its file in a run's folder. NULL if it is not embedded. */
const char *sim_database_file(const struct sim_database *database);
/* Whether it lives in the run's folder, so that a new folder has an empty one. */
bool sim_database_uses_folder(const struct sim_database *database);
/* Takes the place of a reset. Without a schema, the exporter creates the file itself. */
bool sim_database_create_file(struct sim_database *database, const char *folder,
                              struct text *error);

/* --- copied_tables.c: which tables keep their rows in a copy --- */

/* Adds the tables with rows that the user has not named, and the large ones among them. */
void sim_database_undecided(const struct sim_database *database, struct sim_db_names *tables,
                            struct sim_db_names *large);
/* Those of them that start empty from the next reset on. At first, they are the large ones. */
void sim_database_set_emptied(struct sim_database *database, const struct sim_db_names *tables);
/* Makes that choice the one of all later runs of the command.
 * Only a certain choice replaces an earlier one. */
void sim_database_share_emptied(struct sim_database *database, bool is_certain);
/* Borrows the model for the listings. Returns whether the shared choice calls for a reset. */
bool sim_database_use_model(struct sim_database *database, const struct sim_model *model);

/* --- listings.c --- */

/* Names the run whose files the next reading of an embedded sink uses. Both are borrowed. */
void sim_database_set_run(struct sim_database *database, const char *folder, const char *id);
/* What a copy holds now was not written by the exporter. */
bool sim_database_note_initial_rows(struct sim_database *database, struct text *error);
const struct sim_db_new_rows *sim_database_rows(const struct sim_database *database);
bool sim_database_read_all(struct sim_database *database, const struct sim_db_reader *reader,
                           struct text *error);
bool sim_database_read_new(struct sim_database *database, const struct sim_db_reader *reader,
                           struct text *error);

/* Passes on what the command `sink.contents` would print, some lines at a time. `take` may change
 * them, and returns whether to continue. */
bool sim_database_contents(struct sim_database *database,
                           bool (*take)(void *ctx, struct text *lines), void *ctx,
                           struct text *error);
/* How many rows of entities that reading has found. */
uint64_t sim_database_entity_rows(const struct sim_database *database);
/* Adds the tables that keep rows about which the user has not decided. */
void sim_database_add_stale(const struct sim_database *database, struct sim_db_names *tables);
/* Whether the latest reading has failed because the exporter has damaged it. NULL is allowed. */
bool sim_database_is_corrupt(const struct sim_database *database);
/* Whether `contents` has ever recognised a record. Until then, its empty output means nothing. */
bool sim_database_has_listed(const struct sim_database *database);
/* According to the latest `contents`: whether a cap may have removed records; and see caps.h. */
bool sim_database_is_capped(const struct sim_database *database);
int64_t sim_database_oldest_position(const struct sim_database *database, int64_t partition);
/* The large tables that keep their rows. */
const struct sim_db_names *sim_database_unread(const struct sim_database *database);

#endif
