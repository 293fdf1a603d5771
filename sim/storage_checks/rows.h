/* What a sink holds, in one form for every kind of sink: a sorted multiset of rows. */
#ifndef SIM_STORAGE_CHECKS_ROWS_H
#define SIM_STORAGE_CHECKS_ROWS_H

#include "sim/sinks/model/values.h"

enum sim_row_flag {
    SIM_ROW_QUEUED = 1,   /* its table may have duplicates */
    SIM_ROW_CAPPED = 2,   /* it stands for a queue whose oldest entries are gone */
    SIM_ROW_TRACED = 4,   /* the model knows for which record or entity it stands */
    SIM_ROW_POSITION = 8, /* it has the exporter's position */
    SIM_ROW_LINE = 16     /* it is a line of a command, so its cells are a guess */
};

struct sim_row_head {
    const char *table;
    const char *kind; /* the table's name in the model, which shards have in common */
    const char *line; /* from which it was read, or NULL */
    uint32_t flags;
};

/* Rows never change, and identical ones exist only once, so a state that equals another needs
 * little more than its pointers. Values are decoded, and secrets are not masked. */
struct sim_row {
    struct sim_row_head head;
    uint64_t hash; /* the order of columns and of members does not count, nor do details */
    uint64_t identity;    /* a hash of everything */
    struct sim_row *next; /* in its bucket of the table of all rows */
    size_t references, count;
    struct sim_db_cell cells[];
};

/* All-zero is empty. */
struct sim_rowset {
    struct sim_row **items;
    size_t count, capacity;
    json_t *left_out; /* for each kind of table, the set of the columns that some row lacks */
};

#define SIM_FOR_CELLS(cell, row)                                                                   \
    for (const struct sim_db_cell *cell = (row)->cells; cell != (row)->cells + (row)->count; cell++)

/* Copies the row, without the columns in the set `left_out`, which may be NULL. */
void sim_rows_add(struct sim_rowset *rows, struct sim_row_head head,
                  const struct sim_db_cell *cells, size_t count, const json_t *left_out);
void sim_rows_share(struct sim_rowset *rows, struct sim_row *row);
/* By table. The functions below need and return sorted rows. */
void sim_rows_sort(struct sim_rowset *rows);
void sim_rows_free(struct sim_rowset *rows);
/* Its sim_row_own_name, or else the kind of its table. The next functions accept both. */
const char *sim_row_name(const struct sim_row *row);
bool sim_row_is_in(const struct sim_row *row, const char *name);
/* Removes the rows of a set of such names, which may be NULL. */
void sim_rows_drop(struct sim_rowset *rows, const json_t *kinds);
size_t sim_rows_count(const struct sim_rowset *rows, const char *kind);

/* `columns` has a set for each kind of table. */
struct sim_rowset sim_rows_without(const struct sim_rowset *rows, const json_t *columns);
/* The rows of `one` that `other` lacks or has fewer times. */
struct sim_rowset sim_rows_subtract(const struct sim_rowset *one, const struct sim_rowset *other);
bool sim_rows_equal(const struct sim_rowset *one, const struct sim_rowset *other);

/* Takes the text up to the next key of a record off `rest`. Empty = there is none. */
text_view sim_next_key(text_view *rest);
/* The set of the records' keys that occur anywhere in the rows. */
json_t *sim_rows_keys(const struct sim_rowset *rows);
bool sim_keys_have(const json_t *keys, int64_t key);

/* --- row_text.c: a row as `table: column=value | column=value`; a null has only its name --- */

enum sim_row_form { SIM_FORM_PLAIN, SIM_FORM_KEYS_FIRST, SIM_FORM_WITH_DETAILS };
void sim_row_write(const struct sim_row *row, enum sim_row_form form, struct text *out);
/* Adds the row of such a line. It gets the flags and keys of `like`, which may be NULL. */
void sim_rows_parse(struct sim_rowset *rows, const char *line, const struct sim_row *like);
/* Adds the row of a command's line, split at tabs, `|` or spaces into the columns `#1`, `#2` and so
 * on. With `finds_table`, a first cell of letters and `_` names the table. */
void sim_rows_split(struct sim_rowset *rows, const char *line, bool finds_table);

#endif
