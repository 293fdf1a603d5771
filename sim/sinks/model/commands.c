/* The sample's last step has only rejected commands, so it may not change an entity (table.h). */
#include "sim/sinks/model/table.h"

#include <strings.h>

enum { ROW_WIDTH = 90 };

/* A table with the latest record of each key, or with a column for the last rejection, says so. */
static bool shows_rejection(const struct sim_seen_row *row) {
    const char *column;
    json_t *values;
    json_object_foreach(row->values, column, values) {
        for (size_t i = 0; i < json_array_size(values); i++) {
            const char *value = json_string_value(json_array_get(values, i));
            if (strcasestr(value, "COMMAND") != NULL || strcasestr(value, "REJECT") != NULL ||
                strcasecmp(value, "NOT_FOUND") == 0) {
                return true;
            }
        }
    }
    return false;
}

static const struct sim_seen_row *row_of(const struct sim_table *table, struct sim_table_run run,
                                         const struct sim_trace *key, uint64_t steps) {
    SIM_FOR_ROWS(row, run.table) {
        if ((row->steps & steps) != 0 && sim_row_identity(run, row, table->key) == key) {
            return row;
        }
    }
    return NULL;
}

/* A column such as `last_command` may change. */
static bool names_command(const struct sim_sample *sample, const char *value) {
    for (size_t i = 0; i < sample->count; i++) {
        const struct wg_record *record = &sample->records[i].record;
        if (record->record_type == WG_COMMAND &&
            strcasecmp(value, wg_intent_name(record->value_type, record->intent)) == 0) {
            return true;
        }
    }
    return false;
}

static const char *changed_column(const struct sim_table *table, const struct sim_seen_row *before,
                                  const struct sim_seen_row *after) {
    const char *column;
    json_t *values;
    json_object_foreach(before->values, column, values) {
        const json_t *old = json_array_get(values, 0);
        const json_t *now = json_object_get(after->values, column);
        if (json_array_size(values) == 1 && json_array_size(now) <= 1 && !json_equal(values, now) &&
            !sim_has_digit(sim_view(old)) && json_string_length(old) > 0 &&
            !sim_set_has(table->generated, column) &&
            !names_command(table->runs[0].seen->sample, json_string_value(old))) {
            return column;
        }
    }
    return NULL;
}

static void check_row(const struct sim_table *table, struct sim_table_run run,
                      const struct sim_seen_row *row, struct sim_found *found) {
    const struct sim_trace *key = sim_row_identity(run, row, table->key);
    if (key == NULL || shows_rejection(row)) {
        return;
    }
    const struct sim_seen_row *before =
        row_of(table, run, key, run.seen->previous[SIM_SAMPLE_STEPS - 1]);
    const char *column = before != NULL ? changed_column(table, before, row) : NULL;
    struct text evidence = {0}, name = {0};
    if (column != NULL) {
        text_format(&evidence, "a rejected command changed `%s` from `", column);
        sim_put_printable(&evidence,
                          sim_view(json_array_get(json_object_get(before->values, column), 0)),
                          ROW_WIDTH / 2);
        text_add(&evidence, "` in the row of ");
    } else if (before == NULL && row_of(table, run, key, ~SIM_LAST_STEP) != NULL) {
        text_add(&evidence, "a rejected command brought back the row of ");
    } else {
        return;
    }
    sim_trace_describe(key, &evidence);
    text_add(&evidence, ", which is now ");
    sim_seen_describe(row, ROW_WIDTH, &evidence);
    text_int(&name, key->number);
    sim_add_violation(found, text_terminate(&name), &evidence, key->number, column);
    text_free(&name);
}

void sim_check_commands(const struct sim_table *table, struct sim_table_run run,
                        struct sim_found *found) {
    uint64_t before = run.seen->previous[SIM_SAMPLE_STEPS - 1];
    if (table->kind != SIM_TABLE_ENTITIES || table->has_parts || table->is_queue ||
        (run.seen->settled & before) == 0) {
        return;
    }
    SIM_FOR_ROWS(row, run.table) {
        if ((row->steps & (before | SIM_LAST_STEP)) == SIM_LAST_STEP) {
            check_row(table, run, row, found);
        }
    }
}
