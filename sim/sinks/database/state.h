/* Turns rows into the lines of `sink.state`. It leaves out the migration history, generated values,
 * and the rows that the database had at first. */
#ifndef SIM_DATABASE_STATE_H
#define SIM_DATABASE_STATE_H

#include "sim/sinks/database/notes.h"

struct sim_db_state {
    struct sim_db_notes *notes;
    int64_t began_s; /* real time */
    struct sim_db_initial_row *initial;
    size_t count, capacity;
    struct text *out;
};

void sim_db_state_init(struct sim_db_state *state, struct sim_db_notes *notes);
void sim_db_state_done(struct sim_db_state *state);
/* Starts a listing, to which sim_db_state_add appends. */
void sim_db_state_begin(struct sim_db_state *state, struct text *out);
/* Functions for struct sim_db_reader. */
void sim_db_state_add_initial(void *self, const char *table, const struct sim_db_cell *cells,
                              size_t count);
void sim_db_state_add(void *self, const char *table, const struct sim_db_cell *cells, size_t count);

#endif
