/* Which columns copy which fields, and the two relations about them (table.h). */
#include "sim/sinks/model/rules.h"
#include "sim/sinks/model/table.h"

#include <stdlib.h>

enum { VALUE_WIDTH = 60 };

/* A field of another entity than the row's own has its value type in front. */
static void add_copies(struct sim_table *table, const struct sim_rules *source) {
    bool is_related = sim_is_related(source);
    struct text name = {0};
    SIM_FOR_COLUMNS(rule, source) {
        SIM_FOR_FIELDS(field, rule) {
            name.len = 0;
            text_format(&name, "%s%s%s", is_related ? source->type : "", is_related ? "." : "",
                        field->name);
            json_t *fields = sim_member(table->copies, rule->name);
            json_int_t sources = json_integer_value(json_object_get(fields, text_terminate(&name)));
            json_object_set_new_nocheck(fields, text_terminate(&name), json_integer(sources + 1));
            json_object_del(table->highest, rule->name); /* a copy is no version */
        }
    }
    text_free(&name);
}

void sim_find_copies(struct sim_table *table) {
    table->copies = sim_must(json_object());
    SIM_FOR_SOURCES(source, table) {
        add_copies(table, source);
    }
}

size_t sim_count_values(const struct sim_seen_table *table, const char *column, size_t limit) {
    json_t *values = sim_must(json_object());
    for (size_t i = 0; i < table->count && json_object_size(values) < limit; i++) {
        text_view value = sim_only_value(table->rows[i].values, column);
        if (!sim_is_unset(value)) {
            sim_set_add(values, value.ptr);
        }
    }
    size_t count = json_object_size(values);
    json_decref(values);
    return count;
}

/* --- names ------------------------------------------------------------------------------------ */

static const char *simplified(const char *name, struct text *out) {
    sim_put_simplified(out, strchr(name, '.') != NULL ? strrchr(name, '.') : name);
    return text_terminate(out);
}

static bool is_named_after(const char *column, const char *field) {
    struct text one = {0}, other = {0};
    bool is_same = strcmp(simplified(column, &one), simplified(field, &other)) == 0;
    text_free(&one);
    text_free(&other);
    return is_same;
}

static bool ends_with(text_view text, text_view end) {
    return text.len >= end.len &&
           text_equal((text_view){text.ptr + text.len - end.len, end.len}, end);
}

bool sim_resembles(const char *column, const char *field) {
    struct text one = {0}, other = {0};
    simplified(column, &one);
    simplified(field, &other);
    text_view name = text_all(&one), whole = text_all(&other), stem = whole;
    stem.len -= ends_with(whole, text_of("id")) ? strlen("id") : 0;
    bool resembles =
        text_equal(name, whole) ||
        (whole.len > strlen("key") && (ends_with(name, whole) || text_equal(name, stem)));
    text_free(&one);
    text_free(&other);
    return resembles;
}

static const char *namesake(json_t *fields, const char *column) {
    const char *field, *similar = NULL;
    json_t *unused;
    json_object_foreach(fields, field, unused) {
        if (is_named_after(column, field)) {
            return field;
        }
        similar = similar == NULL && sim_resembles(column, field) ? field : similar;
    }
    return similar;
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

/* A definition's key is also its `processDefinitionKey`, but only `key` explains the column for the
 * other types of records too. */
static const char *most_general(json_t *fields, const char *column) {
    const char *best = most_similar(fields, column), *field;
    json_t *sources;
    json_object_foreach(fields, field, sources) {
        if (json_integer_value(sources) > json_integer_value(json_object_get(fields, best))) {
            best = field;
        }
    }
    return best;
}

const char *sim_copied_field(const struct sim_table *table, const char *column) {
    json_t *fields = json_object_get(table->copies, column);
    const char *named = namesake(fields, column);
    return named != NULL ? named : most_general(fields, column);
}

static const struct sim_seen_row *example_of(const struct sim_table *table, const char *column) {
    SIM_FOR_ROWS(row, table->runs[0].table) {
        if (sim_row_identity(table->runs[0], row, table->identity) != NULL &&
            !sim_is_unset(sim_only_value(row->values, column))) {
            return row;
        }
    }
    return NULL;
}

/* `element` and `job_type` name fields of a job, but `step_type` may mean anything. */
static bool stands_for(const char *column, const char *field, const char *value_type) {
    struct text name = {0}, full = {0};
    bool is_same = false;
    sim_put_simplified(&full, value_type);
    size_t prefix = full.len;
    simplified(field, &full);
    simplified(column, &name);
    for (int with_id = 0; with_id < 2; with_id++) {
        text_add(&name, with_id ? "id" : "");
        is_same |= text_is(text_all(&name), full.ptr);
        is_same |= text_is(text_all(&name), full.ptr + prefix);
    }
    text_free(&name);
    text_free(&full);
    return is_same;
}

/* The field that the column's name stands for, unless it resembles the one that it copies. */
static const char *named_field(const struct sim_table *table, const char *column) {
    json_t *fields = json_object_get(table->copies, column);
    bool is_open = fields != NULL && namesake(fields, column) == NULL;
    const struct sim_seen_row *row = is_open ? example_of(table, column) : NULL;
    if (row == NULL) {
        return NULL;
    }
    const struct sim_sample_record *source =
        sim_row_identity(table->runs[0], row, table->identity)->record;
    const char *field = namesake(source->fields, column);
    const char *type = wg_value_type_name(source->record.value_type);
    return field != NULL && stands_for(column, field, type) ? field : NULL;
}

const char *sim_misnamed_after(const struct sim_table *table, const char *column) {
    const char *field = named_field(table, column);
    return field != NULL && is_named_after(column, field) ? field : NULL;
}

static void report_swap(const struct sim_table *table, const char *one, const char *other,
                        struct sim_found *found) {
    const struct sim_seen_row *row = example_of(table, one);
    struct text evidence = {0};
    text_format(&evidence, "`%s` holds %s, and `%s` holds %s; for example, `%s` is ", one,
                named_field(table, other), other, named_field(table, one), one);
    sim_put_printable(&evidence, sim_only_value(row->values, one), VALUE_WIDTH);
    text_add(&evidence, " in the row of ");
    sim_trace_describe(sim_row_identity(table->runs[0], row, table->identity), &evidence);
    sim_add_violation(found, named_field(table, one), &evidence, 0, one);
}

void sim_check_swaps(const struct sim_table *table, struct sim_table_run run,
                     struct sim_found *found) {
    const char *one, *other;
    json_t *in_one, *in_other;
    json_object_foreach(table->copies, one, in_one) {
        const char *expected = named_field(table, one);
        if (expected == NULL || sim_count_values(run.table, one, 2) < 2) {
            continue;
        }
        json_object_foreach(table->copies, other, in_other) {
            if (sim_set_has(in_other, expected) && sim_set_has(in_one, named_field(table, other))) {
                report_swap(table, one, other, found);
            }
        }
    }
}

/* --- other values ----------------------------------------------------------------------------- */

struct unusual {
    const struct sim_prediction *prediction;
    struct sim_found *found;
};

static void put_value(const void *ctx, text_view value, struct text *out) {
    (void)ctx;
    sim_put_printable(out, value, VALUE_WIDTH);
}

/* The usual sample has only two partitions, and many functions agree on 1 and 2. */
static bool report_wrong_copy(void *ctx, const struct sim_miss *miss) {
    const struct unusual *unusual = ctx;
    struct text evidence = {0};
    if (miss->kind == SIM_MISS_VALUE && strcmp(miss->field, "partitionId") != 0) {
        sim_miss_describe(unusual->prediction, miss, put_value, NULL, &evidence);
        sim_add_violation(unusual->found, miss->field, &evidence,
                          unusual->prediction->log->records[miss->event].record->key, miss->column);
    }
    return true;
}

/* The usual sample is the experiment: it has the same history, and there the rules hold. */
void sim_check_copies(const struct sim_table *table, struct sim_table_run run,
                      struct sim_found *found) {
    struct sim_table_model model = {.position = table->position,
                                    .partition = table->partition,
                                    .key = table->key,
                                    .sources = table->sources,
                                    .source_count = table->source_count,
                                    .time = sim_sample_time(table->runs[0].seen->sample)};
    struct sim_table_rows rows = {0};
    struct sim_log log = {0};
    struct sim_prediction prediction = {&model, &log, &rows, true};
    sim_log_of_sample(run.seen->sample, &log);
    SIM_FOR_ROWS(row, run.table) {
        sim_table_rows_add_values(&rows, &model, row->values);
    }
    sim_predict(&prediction, report_wrong_copy, &(struct unusual){&prediction, found});
    sim_log_done(&log);
    sim_table_rows_free(&rows);
    free(model.time);
}
