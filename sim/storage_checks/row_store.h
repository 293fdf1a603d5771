/* Owns the rows of all states of this process (rows.h). */
#ifndef SIM_STORAGE_CHECKS_ROW_STORE_H
#define SIM_STORAGE_CHECKS_ROW_STORE_H

#include "sim/storage_checks/rows.h"

/* The row with exactly this content, which is copied if it is new. The caller adds a reference. */
struct sim_row *sim_row_intern(struct sim_row_head head, const struct sim_db_cell *cells,
                               size_t count);
/* Removes a reference, and frees the row after the last one. */
void sim_row_release(struct sim_row *row);
/* The memory that all rows take. */
size_t sim_row_store_bytes(void);

#endif
