/* One line for users about a table (table.h). */
#include "sim/sinks/model/rules.h"
#include "sim/sinks/model/table.h"

#include <stdlib.h>

enum { TYPES_NAMED = 4, TABLES_NAMED = 4 };

/* The fields by which a selection is explained, from the most general. */
static const char *const selectors[] = {"recordType",      "intent",     "value.bpmnElementType",
                                        "value.name",      "value.type", "value.bpmnProcessId",
                                        "value.elementId"};

struct selection {
    const struct sim_sample *sample;
    enum sim_trace_kind kind;
    bool *is_stored; /* by trace */
    json_t *types;   /* the set of those with something stored */
};

static const char *first_value(const struct sim_sample_record *record, const char *field) {
    return json_string_value(json_array_get(json_object_get(record->fields, field), 0));
}

static const char *field_of(const struct sim_trace *trace, const char *field) {
    return first_value(trace->record, field);
}

static void add_stored(struct selection *selection, const struct sim_table *table) {
    struct sim_table_run run = table->runs[0];
    SIM_FOR_ROWS(row, run.table) {
        const struct sim_trace *trace;
        for (size_t i = 0; (trace = sim_row_trace(run, row, table->identity, i)) != NULL; i++) {
            selection->is_stored[trace - selection->sample->traces] = true;
            sim_set_add(selection->types, field_of(trace, "valueType"));
        }
    }
}

static struct selection selection_of(const struct sim_table *table) {
    const struct sim_sample *sample = table->runs[0].seen->sample;
    struct selection selection = {
        sample, table->kind == SIM_TABLE_RECORDS ? SIM_TRACE_POSITION : SIM_TRACE_KEY,
        sim_must_zeros(sample->trace_count * sizeof(bool)), sim_must(json_object())};
    SIM_FOR_ALIKE(each, table) {
        add_stored(&selection, each);
    }
    return selection;
}

static bool is_omitted(const struct selection *selection, size_t index) {
    const struct sim_trace *trace = &selection->sample->traces[index];
    return trace->kind == selection->kind && !selection->is_stored[index] &&
           sim_set_has(selection->types, field_of(trace, "valueType"));
}

static void put_set(json_t *set, struct text *out) {
    const char *name;
    json_t *unused;
    size_t count = 0;
    json_object_foreach(set, name, unused) {
        if (count++ < TYPES_NAMED) {
            text_format(out, "%s%s", count > 1 ? ", " : "", name);
        }
    }
    if (count > TYPES_NAMED) {
        text_format(out, " or %zu more", count - TYPES_NAMED);
    }
}

/* Names the values of the field with which nothing is stored, and marks their traces. */
static void put_rule(const struct selection *selection, const char *field, bool *is_explained,
                     struct text *out) {
    const struct sim_sample *sample = selection->sample;
    json_t *stored = sim_must(json_object()), *omitted = sim_must(json_object());
    for (size_t i = 0; i < sample->trace_count; i++) {
        if (selection->is_stored[i] && field_of(&sample->traces[i], field) != NULL) {
            sim_set_add(stored, field_of(&sample->traces[i], field));
        }
    }
    for (size_t i = 0; i < sample->trace_count; i++) {
        const char *value = field_of(&sample->traces[i], field);
        if (!is_explained[i] && is_omitted(selection, i) && value != NULL &&
            !sim_set_has(stored, value)) {
            sim_set_add(omitted, value);
            is_explained[i] = true;
        }
    }
    if (json_object_size(omitted) > 0) {
        text_format(out, "; none with %s ", field);
        put_set(omitted, out);
    }
    json_decref(stored);
    json_decref(omitted);
}

static void put_omissions(const struct selection *selection, struct text *out) {
    size_t count = selection->sample->trace_count, others = 0, example = 0;
    bool *is_explained = sim_must_zeros(count * sizeof *is_explained);
    for (size_t i = 0; i < sizeof selectors / sizeof selectors[0]; i++) {
        put_rule(selection, selectors[i], is_explained, out);
    }
    for (size_t i = 0; i < count; i++) {
        if (is_omitted(selection, i) && !is_explained[i] && others++ == 0) {
            example = i;
        }
    }
    if (others > 0) {
        text_format(out, "; %zu omitted, such as ", others);
        sim_trace_describe(&selection->sample->traces[example], out);
    }
    free(is_explained);
}

/* The value type of the entities that the rows of one key stand for, or NULL. */
static const char *type_of_children(const struct sim_table *table) {
    SIM_FOR_SOURCES(source, table) {
        if (table->has_parts && sim_is_related(source)) {
            return source->type;
        }
    }
    return NULL;
}

static void put_subject(const struct sim_table *table, struct text *out) {
    struct selection selection = selection_of(table);
    text_add(out, table->has_batches ? "batches with each "
                  : table->has_parts ? "rows for each "
                                     : "one row for each ");
    if (json_object_size(selection.types) <= TYPES_NAMED) {
        put_set(selection.types, out);
        text_add(out, " ");
    }
    text_add(out, table->kind == SIM_TABLE_RECORDS ? "record" : "key");
    if (json_object_size(selection.types) > TYPES_NAMED) {
        text_format(out, " of %zu value types", json_object_size(selection.types));
    }
    if (table->removes_rows) {
        text_add(out, table->keeps_finished ? "; older ones are removed"
                                            : "; finished ones are removed");
    } else if (type_of_children(table) != NULL) {
        text_format(out, ", from its %s events", type_of_children(table));
    } else {
        put_omissions(&selection, out);
    }
    free(selection.is_stored);
    json_decref(selection.types);
}

/* --- called instances ------------------------------------------------------------------------- */

static bool mentions(const struct sim_seen_row *row, const char *key) {
    const char *column;
    json_t *values;
    bool has = false;
    json_object_foreach(row->values, column, values) {
        for (size_t i = 0; i < json_array_size(values); i++) {
            has |= strstr(json_string_value(json_array_get(values, i)), key) != NULL;
        }
    }
    return has;
}

/* Whether the calling instance should be shown as blocked is the user's decision. */
static void put_called_incident(const struct sim_table *table, struct text *out) {
    struct sim_table_run run = table->runs[0];
    const struct sim_sample *sample = run.seen->sample;
    const struct sim_sample_record *incident = NULL;
    const char *caller = NULL;
    for (size_t i = 0; incident == NULL && i < sample->count; i++) {
        const struct sim_sample_record *each = &sample->records[i];
        const char *parent = first_value(each, "value.parentProcessInstanceKey");
        caller = parent != NULL && sim_is_key(text_of(parent)) ? parent : caller;
        incident = caller != NULL && each->record.value_type == WG_VT_INCIDENT ? each : NULL;
    }
    size_t rows = 0, of_caller = 0;
    SIM_FOR_ROWS(row, run.table) {
        if (incident != NULL && (row->steps & SIM_STEP(2 * incident->instance)) != 0 &&
            mentions(row, first_value(incident, "key"))) {
            rows++;
            of_caller += mentions(row, caller);
        }
    }
    if (rows > 0 && table->kind == SIM_TABLE_ENTITIES) {
        text_format(out, "; an incident in a called instance is in %zu row%s, ", rows,
                    rows > 1 ? "s" : "");
        text_format(out, "%zu of them with the caller's key", of_caller);
    }
}

/* --- the line --------------------------------------------------------------------------------- */

/* Returns how many there are. */
static size_t put_names(const struct sim_table *table, bool only_unchecked, struct text *out) {
    size_t count = 0;
    SIM_FOR_ALIKE(each, table) {
        if (!(only_unchecked && each->is_checked) && count++ < TABLES_NAMED) {
            text_format(out, "%s%s", count > 1 ? ", " : "", each->runs[0].table->name);
        }
    }
    if (count > TABLES_NAMED) {
        text_format(out, " and %zu more", count - TABLES_NAMED);
    }
    return count;
}

static void put_unchecked_rows(const struct sim_table *table, size_t tables, struct text *out) {
    struct text where = {0};
    text_add(&where, " in ");
    size_t count = put_names(table, true, &where);
    if (count > 0 && table->kind != SIM_TABLE_POSITIONS) {
        text_format(out, ". Which rows exist%s is checked only against a reference run",
                    count < tables ? text_terminate(&where) : "");
    }
    text_free(&where);
}

void sim_table_describe(const struct sim_table *table, struct text *out) {
    const struct sim_seen_table *seen = table->runs[0].table;
    size_t tables = put_names(table, false, out);
    if (table->is_ignored || table->role == SIM_ROLE_DEAD_LETTERS) {
        text_add(out, !table->is_ignored   ? ": declared as dead letters"
                      : table->is_declared ? ": declared as housekeeping. Not checked"
                                           : ": holds nothing of any record. Not checked");
        return;
    }
    text_add(out, tables > 1 ? ": queues of one layout; " : table->is_queue ? ": a queue; " : ": ");
    if (table->identity.column != NULL) {
        put_subject(table, out);
        put_called_incident(table, out);
    } else if (table->kind == SIM_TABLE_POSITIONS) {
        text_format(out, "the exporter's position; %s is not compared", table->position.column);
    } else {
        text_add(out, sim_seen_count(seen, SIM_LAST_STEP) < seen->count
                          ? "an aggregate"
                          : "rows without a key or a position");
    }
    sim_describe_columns(table, out);
    put_unchecked_rows(table, tables, out);
}
