/* What the names and the rows of a table say about its purpose. */
#ifndef SIM_DATABASE_TABLES_H
#define SIM_DATABASE_TABLES_H

#include "sim/sinks/database/driver.h"

/* Whether `name` is one of `words`, which end with NULL, ignoring case and punctuation. */
bool sim_db_is_named(const char *name, const char *const *words);
bool sim_db_is_migration_history(const char *table);
/* Whether the name is that of a table in which an exporter notes how far it has got. */
bool sim_db_names_progress(const char *table);
bool sim_db_names_partition(const char *column);
/* 0 unless the text is a positive integer. */
int64_t sim_db_number(text_view text);
/* Removes the next run of digits, and what precedes it, from `rest`. Empty = there is none. */
text_view sim_db_next_digits(text_view *rest);

/* Functions for struct sim_db_reader that add to a struct sim_db_names: the tables that hold an
 * export, and all tables except the migration history. */
void sim_db_collect_exported(void *names, const char *table, const struct sim_db_cell *cells,
                             size_t count);
void sim_db_collect_data_tables(void *names, const char *table, const struct sim_db_cell *cells,
                                size_t count);

#endif
