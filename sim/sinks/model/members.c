/* Variables that are members of their scope's row, each under its own name, as in a document or a
 * Redis hash (rules.h). A table with columns for a few chosen variables is not of this kind. */
#include "sim/sinks/model/rules.h"

static const char *name_of(struct sim_log *log, const json_t *subject) {
    return sim_log_value(log, sim_subject_event(subject, 0), "value.name").ptr;
}

static bool has_member(json_t *row, const char *name) {
    const char *column;
    json_t *unused;
    json_object_foreach(row, column, unused) {
        for (text_view path = text_of(column); path.len > 0;) {
            if (text_is(text_cut(&path, '.'), name)) {
                return true;
            }
        }
    }
    return false;
}

void sim_note_member(struct sim_log *log, struct sim_rules *source, json_t *row,
                     const json_t *subject) {
    const char *name = name_of(log, subject);
    if (row == NULL || name == NULL || !sim_is_related(source)) {
        return;
    }
    source->lacks_members |= !has_member(row, name);
    sim_set_add(sim_table_at(&source->members), name);
}

/* Null, an empty text, a list or an object may leave no value in the row. */
static bool has_plain_value(struct sim_log *log, const json_t *subject) {
    size_t last = sim_subject_event(subject, json_array_size(subject) - 1);
    text_view value = sim_log_value(log, last, "value.value");
    return value.len > 0 && strchr("n[{", value.ptr[0]) == NULL && !text_is(value, "\"\"");
}

bool sim_is_member(struct sim_log *log, const struct sim_rules *source, const json_t *subject) {
    return !source->lacks_members && sim_set_has(source->members, name_of(log, subject)) &&
           has_plain_value(log, subject);
}

/* A hash with many different fields is read as one row for each, which has the name in a cell. */
static bool is_row_of_member(json_t *row, const char *name) {
    const char *column;
    json_t *unused;
    json_object_foreach(row, column, unused) {
        if (text_is(sim_only_value(row, column), name)) {
            return true;
        }
    }
    return false;
}

bool sim_row_lacks_member(struct sim_log *log, const struct sim_rules *source, json_t *row,
                          const json_t *subject) {
    return sim_is_member(log, source, subject) && !has_member(row, name_of(log, subject)) &&
           !is_row_of_member(row, name_of(log, subject));
}
