/* Returns a PostgreSQL database that Waggle has created to an earlier state, which is cheaper than
 * a new copy.
 * Unless a function says otherwise, it needs an open transaction. */
#ifndef SIM_DATABASE_POSTGRESQL_BASELINE_H
#define SIM_DATABASE_POSTGRESQL_BASELINE_H

#include "sim/sinks/database/drivers/postgresql_client.h"

/* All-zero is empty. */
struct sim_pg_baseline {
    char *last_oid;           /* later objects have higher ones */
    char *catalog;            /* a fingerprint */
    char *rows_query, *rows;  /* for a fingerprint of the rows, and its result */
    char *compaction_query;
    char *undo;               /* statements that delete new rows and restore the sequences */
    uint32_t drops;           /* reverts so far that had to drop objects */
    uint32_t shortcuts_left;  /* until the next whole revert */
};

/* Leaves it empty if the database cannot be reverted. */
bool sim_pg_baseline_take(struct sim_pg_baseline *baseline, PGconn *copy);
/* Also ends the sessions of others. False: something else than new objects and rows in empty tables
 * has changed, so a new copy is needed. */
bool sim_pg_baseline_revert(struct sim_pg_baseline *baseline, PGconn *copy);
/* The same in one request and its own transaction, if only rows have been added and nobody else is
 * connected. False: sim_pg_baseline_revert is needed. */
bool sim_pg_baseline_take_shortcut(struct sim_pg_baseline *baseline, PGconn *copy);
void sim_pg_baseline_free(struct sim_pg_baseline *baseline);

#endif
