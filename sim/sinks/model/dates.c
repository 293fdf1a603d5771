/* On some days, a record's date equals the first day of its month or week, and in the afternoon a
 * 12-hour clock is no copy at all. So the rules for such columns come from a run on a fixed,
 * ordinary date, where these functions differ (table.h). */
#include "sim/sinks/model/rules.h"
#include "sim/sinks/model/table.h"

static bool needs_date(const struct sim_table *table, const char *column) {
    const struct sim_column_rule *rule = sim_column_rule(table, column);
    bool has_time = false;
    for (size_t i = 0; rule != NULL && i < rule->field_count; i++) {
        if ((rule->fields[i].functions & SIM_FUNCTION_PARSED) != 0) {
            return false; /* it is exact to the millisecond */
        }
    }
    SIM_FOR_ROWS(row, table->runs[0].table) {
        has_time = has_time || sim_may_be_time(sim_only_value(row->values, column),
                                               table->runs[0].seen->sample->clock_ms);
    }
    return has_time && !sim_set_has(table->generated, column);
}

/* The day before or after would pass for the date in a distant time zone. */
static bool is_other_day(const struct sim_table *dated, const char *column) {
    int64_t ms = dated->runs[0].seen->sample->records[0].record.timestamp_ms;
    bool is_other = false;
    SIM_FOR_ROWS(row, dated->runs[0].table) {
        text_view cell = sim_only_value(row->values, column);
        is_other |= sim_is_date(cell) && !sim_is_date_in_utc(ms, cell);
    }
    return is_other;
}

static void move_rule(const struct sim_table *dated, struct sim_rules *into, const char *column) {
    SIM_FOR_SOURCES(source, dated) {
        struct sim_column_rule *rule = sim_rule_of_column(source, column);
        if (rule != NULL && strcmp(source->type, into->type) == 0 &&
            strcmp(source->link, into->link) == 0 && !is_other_day(dated, column)) {
            SIM_APPEND(into->columns, into->column_count, *rule);
            *rule = source->columns[--source->column_count];
            return;
        }
    }
}

static void replace_rules(struct sim_table *table, struct sim_table_run run, json_t *columns) {
    struct sim_table dated = *table;
    struct sim_log log = {0};
    const char *column;
    json_t *unused;
    dated.runs[0] = run;
    dated.sources = NULL;
    dated.source_count = 0;
    sim_log_of_sample(run.seen->sample, &log);
    sim_find_columns(&dated, &log);
    SIM_FOR_SOURCES(source, table) {
        json_object_foreach(columns, column, unused) {
            sim_remove_column_rule(source, column);
            move_rule(&dated, source, column);
        }
    }
    sim_forget_columns(&dated);
    sim_log_done(&log);
}

void sim_find_dates(struct sim_table *table, struct sim_table_run dated) {
    json_t *columns = sim_must(json_object()), *unused;
    const char *column;
    json_object_foreach(table->runs[0].table->columns, column, unused) {
        if (table->source_count > 0 && needs_date(table, column)) {
            sim_set_add(columns, column);
        }
    }
    table->has_dates = json_object_size(columns) > 0;
    if (table->has_dates && dated.seen != NULL) {
        replace_rules(table, dated, columns);
    }
    json_decref(columns);
}
