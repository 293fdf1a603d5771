/* Turns the rows that the model takes for records into the lines of `sink.contents`. */
#ifndef SIM_DATABASE_RECORDS_H
#define SIM_DATABASE_RECORDS_H

#include "sim/sinks/database/caps.h"
#include "sim/sinks/model/learned.h"

/* The caller sets the first two members, and zeroes the rest. */
struct sim_db_records {
    const struct sim_model *model;
    json_t *caps; /* see caps.h */
    struct sim_db_record *items;
    size_t count, capacity;
    struct sim_db_names tables;
    struct text documents;
    uint64_t entity_rows;
};

/* A function for struct sim_db_reader. */
void sim_db_records_add(void *self, const char *table, const struct sim_db_cell *cells,
                        size_t count);
/* `take` is that of sim_database_contents. Returns whether there was a record to print. */
bool sim_db_records_print(struct sim_db_records *records,
                          bool (*take)(void *ctx, struct text *lines), void *ctx);
void sim_db_records_done(struct sim_db_records *records);

#endif
