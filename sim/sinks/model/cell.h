/* What a sink holds, in the same form for every kind of server. */
#ifndef SIM_MODEL_CELL_H
#define SIM_MODEL_CELL_H

#include "sim/base/text.h"

enum sim_cell_flag {
    SIM_CELL_NAMES_TABLE = 1, /* its value tells collections apart that share a table's name */
    SIM_CELL_IN_QUEUE = 2,    /* the row is an entry of a stream, a topic or a list */
    SIM_CELL_TRIMMED = 4,     /* from which the server has removed the oldest entries */
    SIM_CELL_WHOLE_ROW = 8,   /* it repeats the other cells as one JSON document */
    SIM_CELL_IN_LIST = 16,    /* a queue whose server does not report trimming */
    SIM_CELL_DETAIL = 32,     /* such as a type or an expiry, which only approved states show */
    SIM_CELL_DECLARED = 64,   /* the user has said that it is generated */
    SIM_CELL_OF_FIELD = 128,  /* its column is `value.FIELD`, but its name in text is `value` */
    SIM_CELL_OF_PARENT = 256, /* it is read from the row to which a foreign key refers */
    SIM_CELL_ONLY_IF_KEY = 512, /* such a cell of 64 bits, which may also be a position or a time */
    SIM_CELL_OF_LINK = 1024,    /* such a cell of the parent's own foreign key, or behind that */
    SIM_CELL_NO_PARENT = 2048   /* a detail that names the table in which a parent is missing */
};

/* Precedes the name of a user's field, if the server's own identifier of the row has that name. */
#define SIM_NAMESAKE "field#"

/* In the name of such a cell, between the foreign key and the column of the parent. */
#define SIM_ARROW "->"
/* The name of a cell with SIM_CELL_NO_PARENT is this, and the columns of the foreign key. */
#define SIM_ORPHAN "$orphan."
#define SIM_ORPHAN_FLAGS (SIM_CELL_NO_PARENT | SIM_CELL_DETAIL)
/* How many foreign keys in a row a driver follows. A table may refer to itself. */
#define SIM_DB_ANCESTORS_MAX 4

/* The `generated` of SQLite's INTEGER PRIMARY KEY, which is often given by the exporter. */
#define SIM_A_ROW_NUMBER "a row number"

/* A column of a row, a top-level field of a document, or a part of a message. */
/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): only one row exists at a time */
struct sim_db_cell {
    const char *name;
    text_view value; /* as text; nested values as JSON; `ptr` is NULL for a null */
    bool is_key;     /* it is part of what identifies the row, so a write can replace the row */
    /* NULL, or the kind of value that the server chooses here unless the exporter gives one: a
     * literal such as "a sequence", "a clock" or "a random ID". */
    const char *generated;
    uint32_t flags; /* enum sim_cell_flag */
};

static inline const char *sim_cell_name_in_text(const struct sim_db_cell *cell) {
    return (cell->flags & SIM_CELL_OF_FIELD) != 0 ? "value" : cell->name;
}

/* For a hash with a row for each field: whether the value is a cell with SIM_CELL_OF_FIELD. */
bool sim_field_has_own_column(text_view field, text_view value);
/* A driver appends the columns that may identify a parent to its child's row. This keeps those that
 * do, unless the foreign key is a record's key itself, and drops null marks. Returns the count. */
size_t sim_keep_natural_keys(struct sim_db_cell *cells, size_t count);
/* The name of the foreign key through which a cell with SIM_CELL_OF_PARENT was read. */
text_view sim_foreign_key(const char *name);
/* The name that such a cell has in its own table. */
const char *sim_parent_column(const char *name);
/* The flags of all cells. */
uint32_t sim_row_flags(const struct sim_db_cell *cells, size_t count);
/* A hash of the cells' names, without their digits, and of which ones are keys. */
uint32_t sim_row_layout(const struct sim_db_cell *cells, size_t count);
uint64_t sim_row_hash(const char *table, const struct sim_db_cell *cells, size_t count);
/* Replaces `name` with the table's name in the model. Words with a digit become `*`, so that shards
 * and daily tables are one table. */
const char *sim_row_table(const char *table, const struct sim_db_cell *cells, size_t count,
                          struct text *name);
/* Redis strings with one prefix are one table, although each may have its own purpose. Returns the
 * key of such a row; `ptr` is NULL for other rows. */
text_view sim_row_own_name(const char *table, const struct sim_db_cell *cells, size_t count);

/* Removes the next run of digits, and what precedes it, from `rest`. Empty = there is none. */
text_view sim_next_digits(text_view *rest);
bool sim_has_digit(text_view text);
/* Whether the whole text is a number in the range of records' keys. */
bool sim_is_key(text_view text);
/* Appends the letters and digits of `name`, in lower case. */
void sim_put_simplified(struct text *out, const char *name);
/* Appends about `width` bytes as valid UTF-8 without control characters. */
void sim_put_printable(struct text *out, text_view text, size_t width);

#endif
