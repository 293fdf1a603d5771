/* Tells the rows that an exporter has written from those that its database had at first. */
#ifndef SIM_DATABASE_NEW_ROWS_H
#define SIM_DATABASE_NEW_ROWS_H

#include "sim/sinks/database/driver.h"

/* All-zero is empty. */
struct sim_db_new_rows {
    struct sim_db_names kept;    /* the tables that had rows at first */
    struct sim_db_names written; /* those in which any reading has found a new row */
    struct sim_db_names updated; /* those in which any reading has missed an initial row */

    struct sim_db_initial_row *initial;
    size_t count, capacity;
    const struct sim_db_reader *reader;
};

/* Two functions for struct sim_db_reader. The second is used between `begin` and `end`. */
void sim_db_new_rows_add_initial(void *self, const char *table, const struct sim_db_cell *cells,
                                 size_t count);
void sim_db_new_rows_filter(void *self, const char *table, const struct sim_db_cell *cells,
                            size_t count);
/* `reader` gets the new rows. */
void sim_db_new_rows_begin(struct sim_db_new_rows *rows, const struct sim_db_reader *reader);
void sim_db_new_rows_end(struct sim_db_new_rows *rows);
void sim_db_new_rows_clear(struct sim_db_new_rows *rows);

#endif
