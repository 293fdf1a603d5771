/* The figures of one or more estimates as columns, in the order that --show asks for. */
#ifndef SIM_SWEEP_CAPACITY_COLUMNS_H
#define SIM_SWEEP_CAPACITY_COLUMNS_H

#include "sim/sweep/capacity/table.h"

/* For cli_take_show: the heading of that figure's column, or NULL after a message. */
const char *capacity_find_figure(const char *name);
/* A new object with a list of cells for each heading; a list may be too short. Unless --show names
 * them, the sinks are left out if they are equal in all rows, or if a search engine's column has
 * their sizes. */
struct json_t *capacity_columns_of(const struct capacity_table *table, bool only_shown);

#endif
