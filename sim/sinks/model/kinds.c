/* Decides what the rows of a table stand for (table.h). */
#include "sim/sinks/model/table.h"

enum { PARTITIONS = 2, FEW_ROWS = 8 };

/* The kinds of traces in these columns, as bits. */
static uint32_t traces_in(const struct sim_table *table, json_t *columns) {
    struct sim_table_run run = table->runs[0];
    const struct sim_seen_row *row = &run.table->rows[run.table->count - 1];
    uint32_t kinds = 0;
    const char *column;
    json_t *unused;
    json_object_foreach(columns, column, unused) {
        text_view rest = sim_view(json_array_get(json_object_get(row->values, column), 0));
        for (const struct sim_trace *trace; (trace = sim_trace_next(run.seen->sample, &rest));) {
            kinds |= 1u << trace->kind;
        }
    }
    return kinds;
}

static bool has_only_generated_keys(const struct sim_table *table) {
    json_t *keys = table->runs[0].table->keys, *unused;
    const char *column;
    json_object_foreach(keys, column, unused) {
        if (!sim_set_has(table->generated, column)) {
            return false;
        }
    }
    return true;
}

static bool loses_values(struct sim_table_run run, struct sim_source source) {
    return sim_count_distinct(run, source, SIM_LAST_STEP) <
           sim_count_distinct(run, source, UINT64_MAX);
}

/* A queue only grows, and holds documents. A table of records whose author forgot a key does too,
 * but has a column for the position, by which it could recognise a second delivery. */
static bool holds_messages(const struct sim_table *table) {
    const struct sim_seen_table *seen = table->runs[0].table;
    const char *identity = table->position.column != NULL ? table->position.column
                                                          : table->key.column;
    return sim_seen_count(seen, SIM_LAST_STEP) == seen->count && has_only_generated_keys(table) &&
           sim_set_has(seen->nested, identity);
}

/* The position at which an entity or an aggregate was created also stays, but a later record of the
 * same kind need not get a row. */
static bool has_row_for_each_record(const struct sim_table *table, uint32_t in_keys) {
    struct sim_table_run run = table->runs[0];
    size_t positions = sim_count_distinct(run, table->position, SIM_LAST_STEP);
    if (positions == 0 || table->is_queue) {
        return positions > 0;
    }
    return !loses_values(run, table->position) &&
           ((in_keys & 1u << SIM_TRACE_POSITION) != 0 ||
            positions > sim_seen_count(run.table, SIM_LAST_STEP) ||
            (in_keys == 0 && positions > FEW_ROWS &&
             positions > sim_count_distinct(run, table->key, SIM_LAST_STEP)));
}

/* A table of the latest instance has a key, and no row for each partition. */
static bool holds_progress(const struct sim_table *table) {
    struct sim_table_run run = table->runs[0];
    size_t positions = sim_count_distinct(run, table->position, SIM_LAST_STEP);
    return positions > 0 && positions <= PARTITIONS && loses_values(run, table->position) &&
           table->key.column == NULL;
}

static void study_lifetimes(struct sim_table *table) {
    struct sim_table_run run = table->runs[0];
    table->removes_rows = table->kind != SIM_TABLE_POSITIONS && loses_values(run, table->identity);
    table->keeps_finished = sim_count_distinct(run, table->identity, SIM_LAST_STEP) > 0;
    SIM_FOR_ROWS(row, run.table) {
        table->has_batches |= sim_row_trace(run, row, table->identity, 1) != NULL;
    }
    for (uint32_t i = 0; i < SIM_SAMPLE_STEPS && !table->has_parts; i++) {
        size_t rows = 0;
        SIM_FOR_ROWS(row, run.table) {
            rows += (row->steps & SIM_STEP(i)) != 0 &&
                    sim_row_trace(run, row, table->identity, 0) != NULL;
        }
        table->has_parts = rows > sim_count_distinct(run, table->identity, SIM_STEP(i));
    }
}

static bool updates_entities(const struct sim_table *table) {
    struct sim_table_run run = table->runs[0];
    size_t rows = sim_seen_count(run.table, SIM_LAST_STEP);
    return rows < run.table->count && rows == sim_count_distinct(run, table->key, UINT64_MAX);
}

void sim_find_kind(struct sim_table *table) {
    const struct sim_seen_table *seen = table->runs[0].table;
    uint32_t in_keys = traces_in(table, seen->keys);
    table->is_queue = (seen->flags & SIM_CELL_IN_QUEUE) != 0 || holds_messages(table);
    bool has_records = has_row_for_each_record(table, in_keys);
    bool is_keyed_by_entity =
        table->key.column != NULL && (in_keys == 1u << SIM_TRACE_KEY || updates_entities(table));
    bool has_latest_records =
        (in_keys & 1u << SIM_TRACE_POSITION) != 0 &&
        sim_count_distinct(table->runs[0], table->position, SIM_LAST_STEP) > FEW_ROWS;
    if ((has_records && !is_keyed_by_entity) || has_latest_records) {
        table->kind = SIM_TABLE_RECORDS;
        table->identity = table->position;
    } else if (holds_progress(table)) {
        table->kind = SIM_TABLE_POSITIONS;
    } else if (table->key.column != NULL) {
        table->kind = SIM_TABLE_ENTITIES;
        table->identity = table->key;
    }
    table->lists_records = has_records && table->partition.column != NULL;
    study_lifetimes(table);
    table->is_queue |= table->has_batches; /* after a restart, they may overlap */
}

static bool is_same_kind(const struct sim_trace *one, const struct sim_trace *other) {
    static const char *const fields[] = {"valueType", "intent", "value.bpmnElementType",
                                         "value.name"};
    bool is_same = one->kind == other->kind;
    for (size_t i = 0; is_same && i < sizeof fields / sizeof fields[0]; i++) {
        const json_t *value = json_object_get(one->record->fields, fields[i]);
        is_same =
            value == NULL || json_equal(value, json_object_get(other->record->fields, fields[i]));
    }
    return is_same;
}

static bool omits_one_of_a_stored_kind(const struct sim_table *table,
                                       const struct sim_trace *trace) {
    bool has_kind = false;
    SIM_FOR_ROWS(row, table->runs[0].table) {
        const struct sim_trace *stored = sim_row_identity(table->runs[0], row, table->key);
        if (stored == trace) {
            return false;
        }
        has_kind = has_kind || (stored != NULL && is_same_kind(stored, trace));
    }
    return has_kind;
}

bool sim_keeps_entities(const struct sim_table *table) {
    return table->kind == SIM_TABLE_ENTITIES && !table->removes_rows && !table->is_queue &&
           ((!table->has_parts && has_only_generated_keys(table)) ||
            sim_set_has(table->runs[0].table->keys, table->key.column));
}

/* A table of the instances that had an incident omits others with the same events. */
bool sim_has_all_entities(const struct sim_table *table) {
    const struct sim_sample *sample = table->runs[0].seen->sample;
    bool has_all = sim_keeps_entities(table);
    for (size_t i = 0; has_all && i < sample->trace_count; i++) {
        has_all = sample->traces[i].kind != SIM_TRACE_KEY ||
                  !omits_one_of_a_stored_kind(table, &sample->traces[i]);
    }
    return has_all;
}
