/* Tells users which columns of a table are checked against the log, and which are not (table.h). */
#include "sim/sinks/model/protobuf.h"
#include "sim/sinks/model/rules.h"
#include "sim/sinks/model/table.h"

enum { COPIES_NAMED = 16, VALUE_WIDTH = 24 };

enum status { PREDICTED, IDENTITY, COUNTER, GENERATED, BOOKKEEPING, CONSTANT, UNKNOWN };

static bool is_constant(const struct sim_seen_table *seen, const char *column) {
    const json_t *first = json_object_get(seen->rows[0].values, column);
    bool is_same = first != NULL;
    SIM_FOR_ROWS(row, seen) {
        is_same = is_same && json_equal(first, json_object_get(row->values, column));
    }
    return is_same;
}

static bool is_source(struct sim_source source, const char *column) {
    return source.column != NULL && strcmp(source.column, column) == 0;
}

static enum status status_of(const struct sim_table *table, const char *column) {
    return sim_set_has(table->generated, column)                    ? GENERATED
           : sim_set_has(table->bookkeeping, column)                ? BOOKKEEPING
           : is_constant(table->runs[0].table, column)              ? CONSTANT
           : sim_column_rule(table, column) != NULL                 ? PREDICTED
           : is_source(table->identity, column)                     ? IDENTITY
           : json_is_true(json_object_get(table->counters, column)) ? COUNTER
                                                                    : UNKNOWN;
}

/* --- one column ------------------------------------------------------------------------------- */

/* The rule for the field, whose name may have a value type in front. */
static const struct sim_field_rule *rule_of(const struct sim_table *table, const char *column,
                                            const char *field) {
    return sim_rule_of_field(sim_column_rule(table, column),
                             field + strspn(field, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_."));
}

static void put_copy(const struct sim_table *table, const char *column, const char *field,
                     struct text *out) {
    static const char *const notations[] = {"", " in lower case", " in upper case", "",
                                            "", " as a date"};
    const struct sim_field_rule *rule = rule_of(table, column, field);
    json_t *at = rule != NULL ? rule->at : NULL;
    bool is_first = sim_set_has(at, "first"), is_last = sim_set_has(at, "last");
    text_format(out, " <- %s%s", field,
                rule != NULL ? notations[__builtin_ctz(rule->functions)] : "");
    if (is_first != is_last) {
        text_add(out, is_last ? " (last)" : " (first)");
    } else if (!is_first && json_object_size(at) > 0) {
        text_format(out, " (at %s)", json_object_iter_key(json_object_iter(at)));
    }
    if (sim_misnamed_after(table, column) != NULL) {
        text_format(out, " (note: not %s)", sim_misnamed_after(table, column));
    }
}

static void put_constant(const struct sim_table *table, const char *column, struct text *out) {
    const json_t *values = json_object_get(table->runs[0].table->rows[0].values, column);
    text_add(out, json_array_size(values) == 0 ? " always null" : " always `");
    if (json_array_size(values) > 0) {
        sim_put_printable(out, sim_view(json_array_get(values, 0)), VALUE_WIDTH);
        text_add(out, "`");
    }
}

static void put_column(const struct sim_table *table, const char *column, struct text *out) {
    const char *reason = json_string_value(json_object_get(table->generated, column));
    const char *field = sim_copied_field(table, column);
    text_format(out, "%s%s", out->len > 0 ? "; " : "", column);
    switch (status_of(table, column)) {
    case PREDICTED:
        if (field != NULL) {
            put_copy(table, column, field, out);
        } else {
            text_add(out, " <- a word for the last intent");
        }
        break;
    case IDENTITY:
        text_add(out, table->kind == SIM_TABLE_RECORDS ? " has the position" : " has the key");
        break;
    case COUNTER:
        text_add(out, " counts");
        break;
    case GENERATED:
        text_format(out, " generated%s%s", *reason != '\0' ? " as " : "", reason);
        break;
    case BOOKKEEPING:
        text_format(out, " is %s", json_string_value(json_object_get(table->bookkeeping, column)));
        break;
    case CONSTANT:
        put_constant(table, column, out);
        if (field != NULL && sim_column_rule(table, column) != NULL) {
            text_format(out, ", like %s", field);
        }
        break;
    default:
        text_add(out, " unknown");
        break;
    }
}

/* --- all columns ------------------------------------------------------------------------------ */

/* A document with the record's own names has too many values to name. */
static bool is_one_of_many(const struct sim_table *table, const char *column, size_t named) {
    const char *field = sim_copied_field(table, column);
    if (sim_is_protobuf_field(column)) {
        return true;
    }
    if (!sim_set_has(table->runs[0].table->nested, column) ||
        sim_set_has(table->generated, column) || sim_misnamed_after(table, column) != NULL) {
        return false;
    }
    field = field != NULL && strchr(field, '.') != NULL ? strrchr(field, '.') : field;
    return named >= COPIES_NAMED ||
           (field != NULL ? strstr(column, field) != NULL : table->kind == SIM_TABLE_RECORDS);
}

struct list {
    struct text text;
    size_t named, unnamed, particular;
};

static void put_list(struct list *list, const char *heading, struct text *out) {
    if (list->unnamed > 0) {
        text_format(&list->text, "%s%zu nested value%s", list->named > 0 ? "; " : "", list->unnamed,
                    list->unnamed > 1 ? "s" : "");
    }
    if (list->particular > 0) {
        text_format(&list->text, "%s%zu queue-specific value%s", list->text.len > 0 ? "; " : "",
                    list->particular, list->particular > 1 ? "s" : "");
    }
    if (list->text.len > 0) {
        text_format(out, ". %s: %s", heading, text_terminate(&list->text));
    }
    text_free(&list->text);
}

static bool is_checked(const struct sim_table *table, const char *column) {
    enum status status = status_of(table, column);
    return status == PREDICTED || (table->is_checked && (status == IDENTITY || status == COUNTER));
}

static bool has_same_text(const struct sim_table *one, const struct sim_table *other,
                          const char *column) {
    struct text first = {0}, second = {0};
    put_column(one, column, &first);
    put_column(other, column, &second);
    bool is_same = text_equal(text_all(&first), text_all(&second));
    text_free(&first);
    text_free(&second);
    return is_same;
}

/* Whether the same can be said about the column in all tables of the line. */
static bool is_common(const struct sim_table *first, const char *column) {
    bool is_same = sim_set_has(first->runs[0].table->columns, column);
    SIM_FOR_ALIKE(each, first->next_alike) {
        is_same = is_same && sim_set_has(each->runs[0].table->columns, column) &&
                  is_checked(each, column) == is_checked(first, column) &&
                  has_same_text(first, each, column);
    }
    return is_same;
}

static void add_common(struct list *list, const struct sim_table *table, const char *column) {
    if (table->kind == SIM_TABLE_POSITIONS && status_of(table, column) != GENERATED) {
        return;
    }
    if (is_one_of_many(table, column, list->named)) {
        list->unnamed++;
    } else {
        list->named++;
        put_column(table, column, &list->text);
    }
}

/* A misleading name may be a bug, so it is always shown. */
static void add_particular(struct list *list, const struct sim_table *table, const char *column) {
    if (sim_misnamed_after(table, column) == NULL) {
        list->particular++;
    } else {
        list->named++;
        put_column(table, column, &list->text);
        text_format(&list->text, " in %s", table->runs[0].table->name);
    }
}

void sim_describe_columns(const struct sim_table *table, struct text *out) {
    struct list checked = {0}, unchecked = {0};
    const char *column;
    json_t *unused;
    SIM_FOR_ALIKE(each, table) {
        json_object_foreach(each->runs[0].table->columns, column, unused) {
            struct list *list = is_checked(each, column) ? &checked : &unchecked;
            if (!is_common(table, column)) {
                add_particular(list, each, column);
            } else if (each == table) {
                add_common(list, table, column);
            }
        }
    }
    put_list(&checked, "Checked against the log", out);
    put_list(&unchecked, "Not checked against the log", out);
}

/* A date is the same in the whole usual sample. */
static bool varies_with_values(const struct sim_table *table, const struct sim_seen_table *unusual,
                               const char *column) {
    return unusual != NULL && unusual->count > 0 && sim_column_rule(table, column) != NULL &&
           !json_equal(json_object_get(unusual->rows[0].values, column),
                       json_object_get(table->runs[0].table->rows[0].values, column));
}

void sim_list_unchecked_columns(const struct sim_table *table, const struct sim_seen_table *unusual,
                                json_t *names) {
    const struct sim_seen_table *seen = table->runs[0].table;
    const char *column;
    json_t *unused;
    if (table->kind == SIM_TABLE_POSITIONS ||
        sim_observation_is_set_up(table->runs[0].seen, seen->name)) {
        return;
    }
    json_object_foreach(seen->columns, column, unused) {
        enum status status = status_of(table, column);
        if ((status == UNKNOWN ||
             (status == CONSTANT && !varies_with_values(table, unusual, column))) &&
            !is_one_of_many(table, column, 0)) {
            json_array_append_new(names, json_sprintf("%s.%s", seen->name, column));
        }
    }
}
