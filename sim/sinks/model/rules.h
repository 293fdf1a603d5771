/* The rules by which a table is predicted.
 *
 * A table's `sources` are an array. Each says how rows follow from the subjects (log.h) of one
 * value type:
 *   type, link  a row belongs to the subjects whose field `link` has the row's key or position
 *   columns     for each column either `words`, a word for the last intent, or `fields`: all that
 *               it may copy, each with its `functions` and the events `at` which it does so. These
 *               are `first`, `last` or an intent; none means any. With `optional`, it may be unset
 *   observed    the set of the intents after which a row was read
 *   stored      for each sim_subject_kind, whether all such subjects have had a row. Tables of one
 *               layout may divide them by name, as Redis keys do, so there also for each name
 *   members     the set of their names, if each was a part of a column's name in its row
 *   open        for each column that can show a state, the set of its classes in open entities
 *   closing     the set of the intents that have ended an entity, and changed or deleted its row
 *   deletes     whether one of them has deleted it
 *   doubtful    the set of those that have left it open, also in its generated columns */
#ifndef SIM_MODEL_RULES_H
#define SIM_MODEL_RULES_H

#include "sim/sinks/model/functions.h"
#include "sim/sinks/model/prediction.h"

#define SIM_NO_EVENT SIZE_MAX
#define SIM_CLASS_OF_DATA "#"

static inline const char *sim_text_member(const json_t *object, const char *name) {
    return json_string_value(json_object_get(object, name));
}

/* Whether its subjects are other entities than the one with the row's key. */
static inline bool sim_is_related(const json_t *source) {
    return strchr(sim_text_member(source, "link"), '.') != NULL;
}

static inline uint32_t sim_rule_functions(const json_t *field_rule) {
    return (uint32_t)json_integer_value(json_object_get(field_rule, "functions"));
}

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
bool sim_row_names(struct sim_log *log, const json_t *source, const json_t *row,
                   const json_t *subject, const char *except);
/* The cell itself if it is a word or a small number, "" if there is none, or SIM_CLASS_OF_DATA. */
const char *sim_cell_class(const json_t *row, const char *column);
/* Whether each column that can show a state looks as it did in some open entity. */
bool sim_row_is_open(const json_t *source, const json_t *row);

/* --- members.c --- */

/* `row` is the subject's in the sample log, or NULL. */
void sim_note_member(struct sim_log *log, json_t *source, json_t *row, const json_t *subject);
bool sim_row_lacks_member(struct sim_log *log, const json_t *source, json_t *row,
                          const json_t *subject);

/* --- cell_check.c --- */

/* `miss` has the source, the row and the column. true: the cell is wrong for all of `subjects`, and
 * the other members are set. */
bool sim_cell_is_wrong(const struct sim_prediction *prediction, const json_t *subjects,
                       struct sim_miss *miss);

#endif
