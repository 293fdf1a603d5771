/* The database of one exporter in one run (docs/reference/databases.md).
 *
 * Invariants
 *  1. Without consent, only databases that Waggle has created are changed.
 *  2. Such a database is claimed for as long as it exists, unless its process has died.
 *
 * A function that fails has appended a clause to `error`. */
#ifndef SIM_DATABASE_DATABASE_H
#define SIM_DATABASE_DATABASE_H

#include "sim/os/secrets/secrets.h"
#include "sim/sinks/database/url.h"
#include "sim/sinks/wire/omissions.h"

#define SIM_DATABASE_WAS_LOST                                                                      \
    "the run's database was removed by another client, or the server no longer responds"

struct sim_database;

/* Everything is borrowed. */
struct sim_database_options {
    const char *url;      /* may contain ${env.NAME} */
    bool is_shared;       /* the user has consented to the use of the URL's own database */
    const char *exporter; /* its id, for notes */
    const struct sim_secrets *secrets; /* masked in notes */
};

/* Expands and parses the URL, which the caller frees in any case. */
bool sim_database_resolve(const char *written, struct sim_db_url *ret_url, struct text *error);
/* Connects and, unless it is shared, creates the database. NULL after a failure. */
struct sim_database *sim_database_open(const struct sim_database_options *options,
                                       struct text *error);
/* Removes what `open` has created. NULL is allowed. */
void sim_database_close(struct sim_database *database);
/* Removes the databases whose creators have died. Returns whether others are left. */
bool sim_database_remove_orphans(const char *url);

const struct sim_db_url *sim_database_url(const struct sim_database *database);
/* The name by which clients address it. */
const char *sim_database_name(const struct sim_database *database);
bool sim_database_is_shared(const struct sim_database *database); /* NULL is allowed */
/* What the copy lacks; may be NULL. */
const struct sim_omissions *sim_database_omissions(const struct sim_database *database);
/* False if somebody else may have removed it since `open` or `reset`. */
bool sim_database_is_intact(const struct sim_database *database);
/* Whether a client that asks for it at another address, such as that of a pooler, arrives there. */
bool sim_database_is_reached_at(const struct sim_database *database,
                                const struct sim_tcp_address *address, struct text *error);

/* Makes it what it was after `open`; a shared one loses all rows except its migration history. */
bool sim_database_reset(struct sim_database *database, struct text *error);
/* These append what the commands `sink.state` and `sink.contents` would print. */
bool sim_database_state(struct sim_database *database, struct text *out, struct text *error);
bool sim_database_contents(struct sim_database *database, struct text *out, struct text *error);
/* Whether `contents` has ever recognised a record. Until then, its empty output means nothing. */
bool sim_database_has_listed(const struct sim_database *database);

/* Keeps a copy of the data, and returns to it. Both fail for a shared database. */
bool sim_database_save(struct sim_database *database, struct text *error);
bool sim_database_restore(struct sim_database *database, struct text *error);

#endif
