/* Finds the objects of a PostgreSQL database that a copy must lack: those that may reach other
 * data, those that the role cannot read or install, and those that depend on them. */
#ifndef SIM_DATABASE_POSTGRESQL_OMISSIONS_H
#define SIM_DATABASE_POSTGRESQL_OMISSIONS_H

#include "sim/sinks/database/drivers/postgresql_client.h"

/* All-zero is empty. The texts end with a NUL after a search. */
struct sim_pg_omissions {
    struct sim_omissions named;
    struct text oids;    /* separated by spaces */
    struct text removal; /* statements that drop them */
    struct text outlet;  /* describes a routine, rule or table that leads to other data, if any */
};

/* Needs an open transaction. Replaces the earlier contents. */
bool sim_pg_omissions_find(struct sim_pg_omissions *omissions, PGconn *source, struct text *error);
void sim_pg_omissions_free(struct sim_pg_omissions *omissions);

#endif
