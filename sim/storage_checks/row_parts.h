/* The checks take daily indices or the shards of a table for one table. That hides an entity which
 * has a row in two of them. */
#ifndef SIM_STORAGE_CHECKS_ROW_PARTS_H
#define SIM_STORAGE_CHECKS_ROW_PARTS_H

#include "sim/storage_checks/checks/checks.h"

/* Names two such tables that have a row with the same ID for the place's key, and the columns that
 * only one of the rows has. Returns whether there are any. */
bool sim_describe_row_parts(const struct sim_study *study, const struct sim_place *place,
                            struct text *out);

#endif
