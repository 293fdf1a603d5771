/* The model of a sink: what its rows stand for, and whether they agree with the sample log
 * (docs/reference/sink-checks.md). */
#ifndef SIM_MODEL_MODEL_H
#define SIM_MODEL_MODEL_H

#include "sim/sinks/model/learned.h"
#include "sim/sinks/model/observation.h"

struct sim_model_input {
    /* With different clocks, sequences and orders of the partitions. */
    const struct sim_observation *first, *second;
    const struct sim_observation *unusual; /* of a sample with `is_unusual`; may be NULL */
    char *const *selects_by;               /* the fields by which the exporter filters */
    size_t selects_by_count;
    json_t *declared; /* see sim_declared_roles */
    bool (*may_change)(const void *ctx, const char *field);
    bool (*is_exempt)(const void *ctx, const char *table); /* from all relations */
    const void *ctx;
    const struct sim_observation *dated; /* of a sample with SIM_SAMPLE_DISTANT; may be NULL */
    const struct sim_observation *large; /* of a sample with `has_large_counters`; may be NULL */
};

struct sim_model *sim_model_learn(const struct sim_model_input *input);

/* `model` may be NULL in all of these. */
static inline bool sim_model_is_learned(const struct sim_model *model) {
    return model != NULL && model->is_learned;
}
#define SIM_FOR_TABLES(each, model)                                                                \
    SIM_FOR_EACH(const struct sim_table_model, each, (model) != NULL ? (model)->tables : NULL,     \
                 (model)->table_count)
/* By its name in the model. All-zero if the sample log has not reached it. */
const struct sim_table_model *sim_model_find(const struct sim_model *model, const char *name);
/* For the table of this row. A table that the sample log has not reached is read like
 * a known table of records with the same columns, if there is one. */
struct sim_table_model sim_model_table(const struct sim_model *model, const char *table,
                                       const struct sim_db_cell *cells, size_t count);

/* --- roles.c --- */

/* Turns declarations such as `jobs=projection` into the `declared` of a model. */
json_t *sim_declared_roles(char *const *declarations, size_t count);
/* For a table's name in the model. SIM_ROLE_NONE if no declaration matches it. */
enum sim_role sim_declared_role(json_t *declared, const char *table);
/* Whether the sample log has ordinary records like this one, and the exporter stores some. */
bool sim_model_has_sampled(const struct sim_model *model, const json_t *fields);
/* Whether the documents in a table that the sample log has not reached count as stored records. */
bool sim_model_expects_archives(const struct sim_model *model);

#define SIM_AN_ID "an ID"
#define SIM_A_FOREIGN_KEY "a foreign key"
#define SIM_A_VERSION "a version"
/* Whether the column has one of these roles. Unless it copies a field, it has the role of a column
 * with its name in another table, because the sample log does not fill or update every table. */
bool sim_column_has_role(const struct sim_model *model, const char *table, const char *column,
                         const char *role);

/* Whether the sample log has left the row of some entity open, although others were closed. */
bool sim_model_doubts_ending(const struct sim_model *model);

/* Whether `declared`, such as `VARIABLE.name` or `key`, applies to records of that type. Returns
 * the field's name without the type, or NULL. */
const char *sim_declared_field(const char *declared, const char *value_type);

#endif
