/* A copy of a MySQL database in memory: the statements that create it again. It has tables,
 * sequences, views, routines and triggers, but no events, which would run on the real clock. */
#ifndef SIM_DATABASE_MYSQL_DUMP_H
#define SIM_DATABASE_MYSQL_DUMP_H

#include "sim/sinks/database/drivers/mysql_link.h"

/* All-zero is empty. */
struct sim_mysql_dump {
    struct sim_mysql_step *steps;
    size_t count, capacity;
    struct sim_omissions omissions;
};

/* Only reads. Replaces `dump` with a copy of `source` that is named `target`, in which the tables
 * `without_rows` are empty. NULL stands for all tables. An object that could reach other data, or
 * whose definition the user may not read, is left out. */
bool sim_mysql_dump_take(struct sim_mysql_link *link, const char *source, const char *target,
                         const struct sim_db_names *without_rows, struct sim_mysql_dump *dump,
                         struct text *error);
/* Creates the target, which must not exist. It leaves out the views that the server rejects. */
bool sim_mysql_dump_load(struct sim_mysql_link *link, const char *target,
                         struct sim_mysql_dump *dump, struct text *error);
void sim_mysql_dump_free(struct sim_mysql_dump *dump);

#endif
