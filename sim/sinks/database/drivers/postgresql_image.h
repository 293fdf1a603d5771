/* A copy of a PostgreSQL database in memory, as the statements that create it again. Unlike
 * `CREATE DATABASE ... TEMPLATE`, taking it works while others are connected. */
#ifndef SIM_DATABASE_POSTGRESQL_IMAGE_H
#define SIM_DATABASE_POSTGRESQL_IMAGE_H

#include "sim/sinks/database/drivers/postgresql_client.h"

/* All-zero is empty. */
struct sim_pg_image {
    char *options; /* of `CREATE DATABASE` */
    struct sim_pg_step *steps;
    size_t count, capacity;
    size_t first_rows; /* the index of the first step after the tables */
};

/* For a database called `name`. `without_rows`: labels of tables, one on each line. `omitted`:
 * the OIDs of objects to leave out, separated by spaces. Needs an open transaction. */
bool sim_pg_image_take(struct sim_pg_image *image, PGconn *source, const char *name,
                       const char *without_rows, const char *omitted, struct text *error);
/* Into a database that was created with its options. */
bool sim_pg_image_load(const struct sim_pg_image *image, PGconn *target, struct text *error);
void sim_pg_image_free(struct sim_pg_image *image);

#endif
