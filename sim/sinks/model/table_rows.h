/* The rows of one table, for predictions. A row's values (values.h) take ten times its size, so
 * they exist only while they are needed. The numbers that link it with the log are kept. */
#ifndef SIM_MODEL_TABLE_ROWS_H
#define SIM_MODEL_TABLE_ROWS_H

#include "sim/sinks/model/learned.h"

struct sim_table_row {
    int64_t position, partition, key; /* in the model's columns for them; 0 = none */
    const struct sim_db_cell *cells;
    size_t count;
    json_t *values; /* NULL if it has cells */
};

/* All-zero is empty. */
struct sim_table_rows {
    struct sim_table_row *items;
    size_t count, capacity;
};

/* These borrow the decoded cells, or the values. */
void sim_table_rows_add(struct sim_table_rows *rows, const struct sim_table_model *table,
                        const struct sim_db_cell *cells, size_t count);
void sim_table_rows_add_values(struct sim_table_rows *rows, const struct sim_table_model *table,
                               json_t *values);
void sim_table_rows_free(struct sim_table_rows *rows);

/* Both return a new reference. Details are left out. */
json_t *sim_table_row_values(const struct sim_table_row *row);
json_t *sim_values_of_cells(const struct sim_db_cell *cells, size_t count);

#endif
