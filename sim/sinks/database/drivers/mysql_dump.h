/* A copy of a MySQL database in memory: the statements that create it again. It has tables,
 * sequences, views, routines and triggers, but no events, which would run on the real clock. */
#ifndef SIM_DATABASE_MYSQL_DUMP_H
#define SIM_DATABASE_MYSQL_DUMP_H

#include "sim/sinks/database/drivers/mysql_link.h"

/* All-zero is empty. */
struct sim_mysql_dump {
    struct sim_mysql_step *steps;
    size_t count, capacity;
};

/* Only reads. Replaces `dump` with a copy of `source` that is named `target`, in which the tables
 * `without_rows` are empty. It fails if a part of the copy could reach another database. */
bool sim_mysql_dump_take(struct sim_mysql_link *link, const char *source, const char *target,
                         const struct sim_db_names *without_rows, struct sim_mysql_dump *dump,
                         struct text *error);
/* Creates the target, which must not exist. */
bool sim_mysql_dump_load(struct sim_mysql_link *link, const struct sim_mysql_dump *dump,
                         struct text *error);
void sim_mysql_dump_free(struct sim_mysql_dump *dump);

#endif
