/* What two runs of the sample log show about one table. For this folder only. */
#ifndef SIM_MODEL_TABLE_H
#define SIM_MODEL_TABLE_H

#include "sim/sinks/model/log.h"
#include "sim/sinks/model/model.h"

enum sim_table_kind { SIM_TABLE_OTHER, SIM_TABLE_RECORDS, SIM_TABLE_ENTITIES, SIM_TABLE_POSITIONS };

/* One table in one run. */
struct sim_table_run {
    const struct sim_observation *seen;
    const struct sim_seen_table *table;
};

struct sim_table {
    struct sim_table_run runs[2];
    enum sim_table_kind kind;
    struct sim_source position, partition, key;
    struct sim_source identity; /* `position` or `key`: what a row stands for */
    bool lists_records;         /* each position that it has stands for a stored record */
    bool has_parts;             /* several rows have the same identity */
    bool has_batches;           /* a row has several identities */
    bool is_queue;
    bool is_checked; /* which rows exist is checked against the log */
    enum sim_role role;
    bool is_declared, is_ignored; /* as in learned.h */
    bool has_dates;  /* or times that are not exact copies */
    bool removes_rows;
    bool keeps_finished; /* for a while at least */
    json_t *generated;   /* the reason for each such column */
    json_t *counters;    /* for each such column, whether it only rises */
    json_t *bookkeeping; /* for each ID, foreign key and version, which of these it is */
    json_t *highest;     /* for the other small numbers of entities */
    json_t *copies;      /* for each such column and field that it may copy, how many sources do */
    struct sim_rules *sources;
    size_t source_count;
    const struct sim_table *next_alike; /* the next queue that has the same line for users */
    bool has_earlier_alike;
};

#define SIM_FOR_ALIKE(each, first)                                                                 \
    for (const struct sim_table *each = (first); each != NULL; each = each->next_alike)

#define SIM_FOR_ROWS(row, of)                                                                      \
    for (const struct sim_seen_row *row = (of)->rows; row != (of)->rows + (of)->count; row++)

/* --- sources.c --- */

/* What the value with that index leads back to, or NULL. */
const struct sim_trace *sim_row_trace(struct sim_table_run run, const struct sim_seen_row *row,
                                      struct sim_source source, size_t index);
/* The same if the row has exactly one value there. */
const struct sim_trace *sim_row_identity(struct sim_table_run run, const struct sim_seen_row *row,
                                         struct sim_source source);
/* How many different numbers the source has in the rows of those steps. */
size_t sim_count_distinct(struct sim_table_run run, struct sim_source source, uint64_t steps);
/* Sets `position`, `partition` and `key`. */
void sim_find_sources(struct sim_table *table);

/* --- The files that are named after these functions. Each adds its part to the table. --- */

void sim_find_kind(struct sim_table *table);
/* It keeps a row for every entity of some kinds, whatever else happens in the instance. */
bool sim_has_all_entities(const struct sim_table *table);
/* The same, but it may omit some, such as the instances without variables. */
bool sim_keeps_entities(const struct sim_table *table);
void sim_find_generated(struct sim_table *table);
void sim_find_counters(struct sim_table *table);
void sim_find_columns(struct sim_table *table, struct sim_log *log);
void sim_find_bookkeeping(struct sim_table *table);
/* `dated.seen` may be NULL. */
void sim_find_dates(struct sim_table *table, struct sim_table_run dated);
/* The first rule for the column, or NULL. */
const struct sim_column_rule *sim_column_rule(const struct sim_table *table, const char *column);
void sim_forget_columns(struct sim_table *table);
void sim_find_copies(struct sim_table *table);
void sim_find_lifetimes(const struct sim_table *table, struct sim_log *log);
/* How many different values the column has, up to `limit`. Unset ones do not count. */
size_t sim_count_values(const struct sim_seen_table *table, const char *column, size_t limit);
/* Whether the column is named like the field, as `element` and `job_element_id` are. */
bool sim_resembles(const char *column, const char *field);
/* Of the fields that the column may copy, the one to name; NULL if it is no copy. */
const char *sim_copied_field(const struct sim_table *table, const char *column);
/* The field after which the column is named, if it copies another one; otherwise NULL. */
const char *sim_misnamed_after(const struct sim_table *table, const char *column);

/* --- roles.c --- */

/* `declared` may be SIM_ROLE_NONE. */
void sim_find_role(struct sim_table *table, enum sim_role declared);
/* Sets `sampled` and `diverted`. */
void sim_find_exceptions(const struct sim_model_input *input, struct sim_model *model);
/* Whether a table that only `unusual` has mentions a record of that instance of its sample. */
bool sim_is_diverted(const struct sim_observation *usual, const struct sim_observation *unusual,
                     uint32_t instance);

/* --- siblings.c --- */

/* Another table with the same columns has other repetitions of its records. */
bool sim_is_shard(const struct sim_table *table, const struct sim_table *all, size_t count);
/* Another table has the same columns. */
bool sim_shares_layout(const struct sim_table *table);
/* It is a queue, and another table keeps all of its records. */
bool sim_is_archived(const struct sim_table *table, const struct sim_table *all, size_t count);
/* Sets `next_alike` and `has_earlier_alike`. */
void sim_group_queues(struct sim_table *all, size_t count);

/* --- The relations. Each adds its violations in that run to `found`: a sentence with the evidence,
 * under a name that is the same in both runs. --- */

struct sim_found {
    json_t *names; /* a set, in the order of the items */
    struct sim_contradiction *items;
    size_t count;
};

typedef void sim_relation(const struct sim_table *table, struct sim_table_run run,
                          struct sim_found *found);
sim_relation sim_check_completeness, sim_check_counters, sim_check_swaps, sim_check_commands;
/* For the run with unusual values. The names are those of fields, or empty. */
sim_relation sim_check_copies, sim_check_same_rows;
/* For the run with large counters, which is needed only if the table may cut keys. */
sim_relation sim_check_cut_keys;
bool sim_may_cut_keys(const struct sim_table *table);
/* Appends a sample's records. */
void sim_log_of_sample(const struct sim_sample *sample, struct sim_log *log);
/* Takes `evidence` over. `key` may be 0, and `column` NULL. */
void sim_add_violation(struct sim_found *found, const char *name, struct text *evidence, wg_key key,
                       const char *column);

/* --- description.c, column_text.c and table_model.c --- */

/* Appends what is checked against the log, and what is not. */
void sim_describe_columns(const struct sim_table *table, struct text *out);
/* Adds `TABLE.COLUMN` to `names` for each column that is unknown, or has never varied. `unusual`
 * may be NULL. */
void sim_list_unchecked_columns(const struct sim_table *table, const struct sim_seen_table *unusual,
                                json_t *names);
/* Together with the tables that follow it through `next_alike`. */
void sim_table_describe(const struct sim_table *table, struct text *out);
/* That of its first record. To be freed. */
char *sim_sample_time(const struct sim_sample *sample);
/* The result takes the table's `sources` over. */
struct sim_table_model sim_table_model_of(struct sim_table *table);

#endif
