/* What the sample log has shown about a sink. Its `json_t` members are only hash tables whose keys
 * are the user's names: sets, as in values.h, or maps. NULL is an empty one. */
#ifndef SIM_MODEL_LEARNED_H
#define SIM_MODEL_LEARNED_H

#include "sim/sinks/model/values.h"
#include "sim/world/spec/roles.h"

/* Visits the items of an array, which may be NULL if it has none. */
#define SIM_FOR_EACH(type, each, items, count)                                                     \
    for (type *each = (items); each != NULL && each != (items) + (count); each++)

/* Appends to an array without spare room. */
#define SIM_APPEND(items, count, item)                                                             \
    ((items) = sim_must_realloc(items, ((count) + 1) * sizeof *(items)),                           \
     (items)[(count)++] = (item))

static inline char *sim_copy_or_null(const char *text) {
    return text != NULL ? sim_must_copy(text) : NULL;
}

/* A number in a column, as for sim_nth_number. `column` is NULL if there is none. */
struct sim_source {
    const char *column;
    size_t index;
};

/* A field that a column may copy. */
struct sim_field_rule {
    char *name;
    uint32_t functions; /* enum sim_function */
    json_t *at;         /* the set of the events: `first`, `last` or an intent; empty = any */
};

/* It has either `fields` or `words`. */
struct sim_column_rule {
    char *name;
    struct sim_field_rule *fields;
    size_t field_count;
    json_t *words;    /* for each last intent, the cell */
    bool is_optional; /* the cell may be unset */
};

/* How the rows of a table follow from the subjects (log.h) of one value type. */
struct sim_rules {
    char *type;
    char *link; /* a row belongs to the subjects that have its key or position in this field */
    struct sim_column_rule *columns;
    size_t column_count;
    json_t *observed; /* the set of the intents after which a row was read */
    /* For each sim_subject_kind, whether all such subjects have had a row. Tables of one layout may
     * divide them by name, as Redis keys do, so there also for each name. */
    json_t *stored;
    json_t *members;    /* the set of their names that were a part of a column's name */
    bool lacks_members; /* some name was not, so `members` means nothing */
    json_t *open;       /* for each column that can show a state, its classes in open entities */
    json_t *closing;    /* the set of the endings that have changed or deleted a row */
    bool deletes;       /* one of them has deleted it */
    json_t *doubtful;   /* the set of those that have left it open, also in generated columns */
};

struct sim_table_model {
    char *name;
    uint32_t layout; /* see sim_row_layout */
    bool is_known;
    enum sim_role role; /* none if it is unknown and undeclared */
    bool is_declared;
    bool is_ignored;   /* housekeeping whose rows are not compared */
    bool is_traced;    /* each row stands for a record or an entity */
    bool has_progress; /* it has the exporter's position */
    bool is_queue, is_capped, has_parts, has_batches, lists_records;
    bool has_all_entities; /* of its kinds, each under its own key */
    bool keeps_entities;   /* the same, but it may omit some */
    bool updates_rows;
    struct sim_source position, partition, key;
    json_t *left_out;                         /* a set of the columns that are not compared */
    json_t *counters, *bookkeeping, *highest; /* as in table.h */
    struct sim_rules *sources;
    size_t source_count;
    char *time; /* of the sample's first record */
};

enum sim_model_violation : uint32_t {
    SIM_MODEL_INCOMPLETE,
    SIM_MODEL_SWAPPED,
    SIM_MODEL_CHANGED_BY_COMMAND,
    SIM_MODEL_WRONG_COPY
};

/* A relation that the sample log violates. `column` and `field` may be NULL, and `key` 0. */
struct sim_contradiction {
    enum sim_model_violation kind;
    char *evidence, *table, *column, *field;
    int64_t key;
};

struct sim_model {
    bool is_learned; /* if not, only the members about the runs are set */
    struct sim_table_model *tables;
    size_t table_count;
    struct sim_contradiction *violations;
    size_t violation_count;
    json_t *declared;  /* for each name or pattern of tables, its enum sim_role */
    json_t *sampled;   /* the set of the kinds of the sample's records */
    json_t *diverted;  /* for each table that gets only the unusual sample, how many records */
    json_t *empty;     /* the set of the tables that lack the records for which they are named */
    json_t *lines;     /* an array with the description of each table for users */
    json_t *unchecked; /* an array of the columns that are unknown, or have never varied */
    uint32_t checked;  /* tables that were checked against the log */
    uint32_t entities; /* those of them with a row for each entity of their kinds */
    uint32_t filled;   /* tables with more than definitions or the position */
    bool needs_dated, needs_large; /* samples, as in struct sim_model_input */
    bool removes_rows;             /* from some table */
    bool has_only_queues;          /* records are listed, and only in queues */

    /* About the runs of the sample log. The texts may be NULL. */
    char *error;    /* in the scenario */
    char *problem;  /* because of which the model is incomplete */
    bool is_blamed; /* the problem is a failure of the exporter */
    char *evidence; /* for that, as JSON */
    bool has_no_instances;
    bool rejects_distant_dates, is_undated;
    uint32_t unserved; /* a partition of which the exporter stores nothing, or 0 */
};

/* --- learned.c --- */

/* The form in which the workers of a command share it. */
json_t *sim_model_to_json(const struct sim_model *model);
struct sim_model *sim_model_from_json(const json_t *json);
/* `model` may be NULL. */
void sim_model_free(struct sim_model *model);
/* These free what the structure owns. */
void sim_rules_done(struct sim_rules *rules);
void sim_column_rule_done(struct sim_column_rule *rule);
void sim_field_rule_done(struct sim_field_rule *rule);

#endif
