/* On some days, a record's date equals the first day of its month or week, and in the afternoon a
 * 12-hour clock is no copy at all. So the rules for such columns come from a run on a fixed,
 * ordinary date, where these functions differ (table.h). */
#include "sim/sinks/model/rules.h"
#include "sim/sinks/model/table.h"

static bool needs_date(const struct sim_table *table, const char *column) {
    json_t *fields = json_object_get(sim_column_rule(table, column, NULL), "fields"), *rule;
    const char *field;
    bool has_time = false;
    json_object_foreach(fields, field, rule) {
        if ((sim_rule_functions(rule) & SIM_FUNCTION_PARSED) != 0) {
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

static json_t *rule_in(const struct sim_table *dated, const json_t *like, const char *column) {
    for (size_t i = 0; i < json_array_size(dated->sources); i++) {
        const json_t *source = json_array_get(dated->sources, i);
        if (json_equal(json_object_get(source, "type"), json_object_get(like, "type")) &&
            json_equal(json_object_get(source, "link"), json_object_get(like, "link")) &&
            !is_other_day(dated, column)) {
            return json_object_get(json_object_get(source, "columns"), column);
        }
    }
    return NULL;
}

static void replace_rules(struct sim_table *table, struct sim_table_run run, json_t *columns) {
    struct sim_table dated = *table;
    struct sim_log log = {0};
    const char *column;
    json_t *unused;
    dated.runs[0] = run;
    sim_log_of_sample(run.seen->sample, &log);
    sim_find_columns(&dated, &log);
    for (size_t i = 0; i < json_array_size(table->sources); i++) {
        json_t *source = json_array_get(table->sources, i);
        json_object_foreach(columns, column, unused) {
            json_t *rules = json_object_get(source, "columns");
            json_object_del(rules, column);
            json_object_set(rules, column, rule_in(&dated, source, column));
        }
    }
    json_decref(dated.sources);
    sim_log_done(&log);
}

void sim_find_dates(struct sim_table *table, struct sim_table_run dated) {
    json_t *columns = sim_must(json_object()), *unused;
    const char *column;
    json_object_foreach(table->runs[0].table->columns, column, unused) {
        if (json_array_size(table->sources) > 0 && needs_date(table, column)) {
            sim_set_add(columns, column);
        }
    }
    table->has_dates = json_object_size(columns) > 0;
    if (table->has_dates && dated.seen != NULL) {
        replace_rules(table, dated, columns);
    }
    json_decref(columns);
}
