/* The model of a sink: what its rows stand for, and whether they agree with the sample log
 * (docs/reference/sinks.md). It is JSON, so that the workers of a command can share it. */
#ifndef SIM_MODEL_MODEL_H
#define SIM_MODEL_MODEL_H

#include "sim/sinks/model/observation.h"

/* A number in a column, as for sim_nth_number. `column` is NULL if there is none. */
struct sim_source {
    const char *column;
    size_t index;
};

enum sim_model_violation {
    SIM_MODEL_INCOMPLETE,
    SIM_MODEL_SWAPPED,
    SIM_MODEL_CHANGED_BY_COMMAND,
    SIM_MODEL_WRONG_COPY
};

struct sim_model_input {
    /* With different clocks, sequences and orders of the partitions. */
    const struct sim_observation *first, *second;
    const struct sim_observation *unusual; /* of a sample with `is_unusual`; may be NULL */
    char *const *selects_by;               /* the fields by which the exporter filters */
    size_t selects_by_count;
    bool (*may_change)(const void *ctx, const char *field);
    bool (*is_exempt)(const void *ctx, const char *table); /* from all relations */
    const void *ctx;
    const struct sim_observation *dated; /* of a sample with SIM_SAMPLE_DISTANT; may be NULL */
    const struct sim_observation *large; /* of a sample with `has_large_counters`; may be NULL */
};

/* The result has these members:
 *   tables      for sim_model_table
 *   lines       the description for users, one for each table
 *   violations  each with its `kind`, `evidence`, `table`, `key` and `column`
 *   unchecked   the names of the columns that are unknown, or have never varied
 *   checked     the number of tables that were checked against the log
 *   entities    the number of those with a row for each entity of their kinds
 *   filled      the number of tables with more than definitions or the position
 *   dates       whether some column needs `dated`
 *   lowBits     whether some column needs `large`
 *   removes     whether some table loses its rows again
 *   queues      whether records are listed, and only in queues */
json_t *sim_model_learn(const struct sim_model_input *input);

/* What a listing needs to know about a table. */
struct sim_table_model {
    bool is_known;
    bool is_traced;    /* each row stands for a record or an entity */
    bool has_progress; /* it has the exporter's position */
    bool is_queue, is_capped, has_parts, has_batches, lists_records;
    bool has_all_entities; /* of its kinds, each under its own key */
    bool keeps_entities;   /* the same, but it may omit some */
    struct sim_source position, partition, key;
    const json_t *left_out; /* a set of the columns that are not compared */
};
/* For the table of this row. `model` may be NULL. A table that the sample log has not reached is
 * read like a known table of records with the same columns, if there is one. */
struct sim_table_model sim_model_table(const json_t *model, const char *table,
                                       const struct sim_db_cell *cells, size_t count);

#define SIM_AN_ID "an ID"
#define SIM_A_FOREIGN_KEY "a foreign key"
#define SIM_A_VERSION "a version"
/* Whether the column has one of these roles. Unless it copies a field, it has the role of a column
 * with its name in another table, because the sample log does not fill or update every table. */
bool sim_column_has_role(const json_t *model, const char *table, const char *column,
                         const char *role);

/* Whether the sample log has left the row of some entity open, although others were closed. */
bool sim_model_doubts_ending(const json_t *model);

/* Whether `declared`, such as `VARIABLE.name` or `key`, applies to records of that type. Returns
 * the field's name without the type, or NULL. */
const char *sim_declared_field(const char *declared, const char *value_type);

#endif
