/* The tables of a user's database, before any exporter has run. */
#ifndef SIM_DATABASE_TABLES_H
#define SIM_DATABASE_TABLES_H

#include "sim/sinks/database/driver.h"

#define SIM_DB_LARGE_ROWS 10000
#define SIM_DB_LARGE_BYTES (16 << 20)

/* A safeguard for the user's data, which decides no verdict. No experiment could tell in time:
 * consent lets Waggle empty a database before its first run. */
bool sim_db_is_migration_history(const char *table);

/* All-zero is empty. */
struct sim_db_survey {
    struct sim_db_names filled; /* the tables with rows */
    struct sim_db_names large;
    struct sim_db_size *sizes; /* as `filled` */
    size_t capacity;
};

/* A function for struct sim_db_reader. */
void sim_db_survey_add(void *self, const char *table, const struct sim_db_cell *cells,
                       size_t count);
/* Prepares another reading. Returns the most rows that a table had in the last one. */
size_t sim_db_survey_restart(struct sim_db_survey *survey);
void sim_db_survey_done(struct sim_db_survey *survey);

#endif
