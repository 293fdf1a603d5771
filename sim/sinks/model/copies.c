/* Which columns copy which fields, and the two relations about them (table.h). */
#include "sim/sinks/model/table.h"

enum { VALUE_WIDTH = 60 };

static const char *only_value(const struct sim_seen_row *row, const char *column) {
    const json_t *values = json_object_get(row->values, column);
    return json_array_size(values) == 1 ? json_string_value(json_array_get(values, 0)) : NULL;
}

static bool has_value(const struct sim_trace *trace, const char *field, const char *value) {
    return sim_set_has(json_object_get(trace->own, value), field) ||
           sim_set_has(json_object_get(trace->related, value), field);
}

static void keep_fields_with(json_t *fields, const struct sim_trace *trace, const char *value) {
    const char *field;
    json_t *unused;
    void *next;
    json_object_foreach_safe(fields, next, field, unused) {
        if (!has_value(trace, field, value)) {
            json_object_del(fields, field);
        }
    }
}

/* NULL if no row has a value there. */
static json_t *fields_of(const struct sim_table *table, const char *column) {
    struct sim_table_run run = table->runs[0];
    json_t *fields = NULL;
    SIM_FOR_ROWS(row, run.table) {
        const struct sim_trace *trace = sim_row_identity(run, row, table->identity);
        const char *value = only_value(row, column);
        if (trace == NULL || value == NULL) {
            continue;
        }
        if (fields == NULL) {
            fields = sim_must(json_object());
            json_object_update(fields, json_object_get(trace->own, value));
            json_object_update(fields, json_object_get(trace->related, value));
        }
        keep_fields_with(fields, trace, value);
    }
    return fields;
}

void sim_find_copies(struct sim_table *table) {
    const char *column;
    json_t *unused;
    table->copies = sim_must(json_object());
    json_object_foreach(table->runs[0].table->columns, column, unused) {
        json_t *fields = sim_set_has(table->generated, column) ? NULL : fields_of(table, column);
        if (json_object_size(fields) > 0) {
            json_object_set(table->copies, column, fields);
        }
        json_decref(fields);
    }
}

/* --- names ------------------------------------------------------------------------------------ */

static bool is_named_after(const char *column, const char *field) {
    struct text one = {0}, other = {0};
    sim_put_simplified(&one, strchr(column, '.') != NULL ? strrchr(column, '.') : column);
    sim_put_simplified(&other, strchr(field, '.') != NULL ? strrchr(field, '.') : field);
    bool is_same = text_equal(text_all(&one), text_all(&other));
    text_free(&one);
    text_free(&other);
    return is_same;
}

static const char *namesake(json_t *fields, const char *column) {
    const char *field;
    json_t *unused;
    json_object_foreach(fields, field, unused) {
        if (is_named_after(column, field)) {
            return field;
        }
    }
    return NULL;
}

static bool varies(const struct sim_seen_table *table, const char *column) {
    const char *first = NULL;
    SIM_FOR_ROWS(row, table) {
        const char *value = only_value(row, column);
        first = first != NULL ? first : value;
        if (value != NULL && strcmp(first, value) != 0) {
            return true;
        }
    }
    return false;
}

/* Of fields with equal values, `instance_id` more likely copies `processInstanceKey`. */
static const char *most_similar(json_t *fields, const char *column) {
    const char *field;
    json_t *unused;
    struct text word = {0};
    text_put(&word, (text_view){column, strcspn(column, "_")});
    json_object_foreach(fields, field, unused) {
        if (word.len > sizeof "id" && strcasestr(field, text_terminate(&word)) != NULL) {
            break;
        }
    }
    text_free(&word);
    return field != NULL ? field : json_object_iter_key(json_object_iter(fields));
}

/* A constant, such as a flag of 1, equals some field by chance. */
const char *sim_copied_field(const struct sim_table *table, const char *column) {
    json_t *fields = json_object_get(table->copies, column);
    const char *named = namesake(fields, column);
    bool is_decided = named != NULL || !varies(table->runs[0].table, column);
    return is_decided ? named : most_similar(fields, column);
}

static const struct sim_seen_row *example_of(const struct sim_table *table, const char *column) {
    SIM_FOR_ROWS(row, table->runs[0].table) {
        if (sim_row_identity(table->runs[0], row, table->identity) != NULL &&
            only_value(row, column) != NULL) {
            return row;
        }
    }
    return NULL;
}

const char *sim_misnamed_after(const struct sim_table *table, const char *column) {
    json_t *fields = json_object_get(table->copies, column);
    const struct sim_seen_row *row = example_of(table, column);
    if (fields == NULL || row == NULL || namesake(fields, column) != NULL) {
        return NULL;
    }
    return namesake(sim_row_identity(table->runs[0], row, table->identity)->record->fields, column);
}

static void report_swap(const struct sim_table *table, const char *one, const char *other,
                        json_t *found) {
    const struct sim_seen_row *row = example_of(table, one);
    struct text evidence = {0};
    text_format(&evidence, "`%s` holds %s, and `%s` holds %s; for example, `%s` is ", one,
                sim_misnamed_after(table, other), other, sim_misnamed_after(table, one), one);
    sim_put_printable(&evidence, text_of(only_value(row, one)), VALUE_WIDTH);
    text_add(&evidence, " in the row of ");
    sim_trace_describe(sim_row_identity(table->runs[0], row, table->identity), &evidence);
    sim_add_violation(found, one, &evidence);
}

void sim_check_swaps(const struct sim_table *table, struct sim_table_run run, json_t *found) {
    const char *one, *other;
    json_t *in_one, *in_other;
    json_object_foreach(table->copies, one, in_one) {
        const char *expected = varies(run.table, one) ? sim_misnamed_after(table, one) : NULL;
        json_object_foreach(table->copies, other, in_other) {
            if (expected != NULL && sim_set_has(in_other, expected) &&
                sim_set_has(in_one, sim_misnamed_after(table, other))) {
                report_swap(table, one, other, found);
            }
        }
    }
}

/* --- other values ----------------------------------------------------------------------------- */

static bool has_in_some_field(const struct sim_trace *trace, json_t *fields, const char *value) {
    const char *field;
    json_t *unused;
    json_object_foreach(fields, field, unused) {
        if (has_value(trace, field, value)) {
            return true;
        }
    }
    return false;
}

static const char *last_value(json_t *index, const char *field) {
    const char *value, *last = NULL;
    json_t *fields;
    json_object_foreach(index, value, fields) {
        last = sim_set_has(fields, field) ? value : last;
    }
    return last;
}

static void report_wrong_copy(const struct sim_trace *trace, const char *column, const char *field,
                              const char *value, json_t *found) {
    const char *expected = last_value(trace->own, field);
    struct text evidence = {0};
    expected = expected != NULL ? expected : last_value(trace->related, field);
    text_format(&evidence, "`%s` copies %s, but has `", column, field);
    sim_put_printable(&evidence, text_of(value), VALUE_WIDTH);
    text_add(&evidence, "` instead of `");
    sim_put_printable(&evidence, text_of(expected != NULL ? expected : ""), VALUE_WIDTH);
    text_add(&evidence, "` in the row of ");
    sim_trace_describe(trace, &evidence);
    sim_add_violation(found, field, &evidence);
}

void sim_check_copies(const struct sim_table *table, struct sim_table_run run, json_t *found) {
    const char *column;
    json_t *fields;
    json_object_foreach(table->copies, column, fields) {
        const char *field = sim_copied_field(table, column);
        SIM_FOR_ROWS(row, run.table) {
            const struct sim_trace *trace = sim_row_identity(run, row, table->identity);
            const char *value = only_value(row, column);
            if (field != NULL && trace != NULL && value != NULL &&
                !has_in_some_field(trace, fields, value)) {
                report_wrong_copy(trace, column, field, value, found);
            }
        }
    }
}
