/* What a sink held after each step of one run of the sample log. */
#ifndef SIM_MODEL_OBSERVATION_H
#define SIM_MODEL_OBSERVATION_H

#include "sim/sinks/model/sample.h"

/* Sets of steps have one bit for each. */
#define SIM_STEP(index) (UINT64_C(1) << (index))
#define SIM_LAST_STEP SIM_STEP(SIM_SAMPLE_STEPS - 1)

/* A row that changes is a new one. */
struct sim_seen_row {
    uint64_t hash;
    uint64_t steps; /* after which it was there */
    json_t *values; /* see values.h */
};

struct sim_seen_table {
    char *name;
    struct sim_seen_row *rows;
    size_t count, capacity;
    uint32_t layout;                  /* sim_row_layout of its first row */
    uint32_t flags;                   /* enum sim_cell_flag */
    json_t *columns, *keys, *nested; /* sets of columns */
    json_t *defaults, *declared; /* for each column, `generated` of its cells; and a set */
};

/* The caller sets `sample`, and zeroes the rest. */
struct sim_observation {
    const struct sim_sample *sample;
    struct sim_seen_table *tables;
    size_t count, capacity;
    uint64_t current;                    /* the step that is being read */
    uint64_t settled;                    /* the steps after which everything was acknowledged */
    uint64_t previous[SIM_SAMPLE_STEPS]; /* the step that came before, or 0 */
    uint32_t list_limit;                 /* to which the exporter trims some list, or 0 */
};

void sim_observation_begin_step(struct sim_observation *seen, uint32_t step, bool is_settled);
/* A function for struct sim_db_reader. */
void sim_observation_add(void *self, const char *table, const struct sim_db_cell *cells,
                         size_t count);
void sim_observation_done(struct sim_observation *seen);
/* NULL if it never had a row. */
struct sim_seen_table *sim_observation_table(const struct sim_observation *seen, const char *name);
/* Whether the table, if there is one, was filled once, with nothing of any record. */
bool sim_observation_is_set_up(const struct sim_observation *seen, const char *name);
/* Whether a step outside partition 1 has added or changed a row. */
bool sim_observation_has_other_partition(const struct sim_observation *seen);

size_t sim_seen_count(const struct sim_seen_table *table, uint64_t step);
/* Appends a phrase such as "`key=7 | state=open`". */
void sim_seen_describe(const struct sim_seen_row *row, size_t width, struct text *out);

#endif
