/* Recognises the rows that are records, and turns them into the lines of `sink.contents`. */
#ifndef SIM_DATABASE_RECORDS_H
#define SIM_DATABASE_RECORDS_H

#include "sim/sinks/database/notes.h"

/* All-zero is empty. */
struct sim_db_records {
    struct sim_db_record *items;
    size_t count, capacity;
    struct sim_db_names tables;
    struct sim_db_names overwritten; /* tables in which a later record may replace an earlier one */
    struct text documents;
};

/* A function for struct sim_db_reader. */
void sim_db_records_add(void *self, const char *table, const struct sim_db_cell *cells,
                        size_t count);
/* Returns whether there was a record to print. */
bool sim_db_records_print(struct sim_db_records *records, struct sim_db_notes *notes,
                          struct text *out);
void sim_db_records_done(struct sim_db_records *records);

#endif
