/* Splits the rows of CSV files, and of the tables that SQL clients print, into cells. */
#ifndef WG_REPORTS_DUMPS_TABLE_CELLS_H
#define WG_REPORTS_DUMPS_TABLE_CELLS_H

#include "reports/dumps/json_cursor.h"

struct wg_row {
    struct text text; /* all cells, without quotes and surrounding spaces */
    size_t *ends;     /* of each cell in `text` */
    size_t count, capacity;
    const char *error; /* NULL, or why the row is malformed */
};

/* Reads one row and its line break. A space as the delimiter stands for any number of spaces. */
void wg_row_read(struct wg_row *row, struct wg_cursor *cursor, char delimiter);
text_view wg_row_cell(const struct wg_row *row, size_t index);
void wg_row_free(struct wg_row *row);

#endif
