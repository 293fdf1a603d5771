/* What learning and predicting do with the rules of learned.h. */
#ifndef SIM_MODEL_RULES_H
#define SIM_MODEL_RULES_H

#include "sim/sinks/model/functions.h"
#include "sim/sinks/model/prediction.h"

#define SIM_NO_EVENT SIZE_MAX
#define SIM_CLASS_OF_DATA "#"

/* Whether its subjects are other entities than the one with the row's key. */
static inline bool sim_is_related(const struct sim_rules *source) {
    return strchr(source->link, '.') != NULL;
}

#define SIM_FOR_COLUMNS(each, source)                                                              \
    SIM_FOR_EACH(struct sim_column_rule, each, (source)->columns, (source)->column_count)
#define SIM_FOR_FIELDS(each, rule)                                                                 \
    SIM_FOR_EACH(struct sim_field_rule, each, (rule)->fields, (rule)->field_count)
#define SIM_FOR_SOURCES(each, table)                                                               \
    SIM_FOR_EACH(struct sim_rules, each, (table)->sources, (table)->source_count)

/* These return NULL if there is none. `rule` may be NULL. */
struct sim_column_rule *sim_rule_of_column(const struct sim_rules *source, const char *column);
struct sim_field_rule *sim_rule_of_field(const struct sim_column_rule *rule, const char *field);
/* Does nothing if the column has no rule. */
void sim_remove_column_rule(struct sim_rules *source, const char *column);

/* The event that `at` selects among the subject's first `count`, or SIM_NO_EVENT. */
size_t sim_event_at(const struct sim_log *log, const json_t *subject, size_t count, const char *at);
/* Replaces `kind` with its element type and its last intent. */
const char *sim_subject_kind(struct sim_log *log, const json_t *subject, size_t count,
                             struct text *kind);
/* Appends its name, if it has one like a variable. */
const char *sim_add_subject_name(struct sim_log *log, const json_t *subject, struct text *kind);
/* These tell the children of one parent apart. The last entry is NULL. */
extern const char *const sim_name_fields[];
/* Whether the row may stand for this one of the subjects that it is linked with. */
bool sim_row_names(struct sim_log *log, const struct sim_rules *source, const json_t *row,
                   const json_t *subject, const char *except);
/* The cell itself if it is a word or a small number, "" if there is none, or SIM_CLASS_OF_DATA. */
const char *sim_cell_class(const json_t *row, const char *column);
/* Whether each column that can show a state looks as it did in some open entity. */
bool sim_row_is_open(const struct sim_rules *source, const json_t *row);

/* --- members.c --- */

/* `row` is the subject's in the sample log, or NULL. */
void sim_note_member(struct sim_log *log, struct sim_rules *source, json_t *row,
                     const json_t *subject);
bool sim_row_lacks_member(struct sim_log *log, const struct sim_rules *source, json_t *row,
                          const json_t *subject);

/* --- cell_check.c --- */

/* `miss` has the source, the row and the column. true: the cell is wrong for all of `subjects`, and
 * the other members are set. */
bool sim_cell_is_wrong(const struct sim_prediction *prediction, const json_t *subjects,
                       struct sim_miss *miss);

#endif
