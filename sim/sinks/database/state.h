/* Turns rows into the lines of `sink.state`, without what the model leaves out. */
#ifndef SIM_DATABASE_STATE_H
#define SIM_DATABASE_STATE_H

#include "sim/sinks/database/driver.h"

#include <jansson.h>

/* The caller sets the first two members, and zeroes the rest. */
struct sim_db_state {
    const json_t *model; /* may be NULL */
    struct text *out;
    struct sim_db_names queues;  /* tables that may have a line more than once */
    struct sim_db_names capped;  /* those whose oldest rows are gone; they have a single line */
    struct sim_db_names unknown; /* to the model */
    json_t *keys; /* for each table that should hold all entities, the set of their keys; or NULL */
};

/* A function for struct sim_db_reader. */
void sim_db_state_add(void *self, const char *table, const struct sim_db_cell *cells, size_t count);
void sim_db_state_done(struct sim_db_state *state);

#endif
