/* A table's entry in the model's JSON (model.h). */
#include "sim/sinks/model/table.h"

static json_t *pack_source(struct sim_source source) {
    return json_pack("[s?I]", source.column, (json_int_t)source.index);
}

static struct sim_source unpack_source(const json_t *entry, const char *name) {
    const json_t *pair = json_object_get(entry, name);
    return (struct sim_source){json_string_value(json_array_get(pair, 0)),
                               (size_t)json_integer_value(json_array_get(pair, 1))};
}

static void set_if(json_t *entry, const char *name, bool is_true) {
    if (is_true) {
        sim_set_add(entry, name);
    }
}

/* A stored position depends on the ignored records at the end of the last batch. A server that
 * reports trimming does so in each run, which is more exact than the model. */
json_t *sim_table_pack(const struct sim_table *table, bool is_checked) {
    const struct sim_seen_table *seen = table->runs[0].table;
    bool is_position = table->kind == SIM_TABLE_POSITIONS;
    json_t *left_out = sim_must(json_copy(table->generated));
    json_t *entry = sim_must(json_pack("{so so so so sI}", "position", pack_source(table->position),
                                       "partition", pack_source(table->partition), "key",
                                       pack_source(table->key), "leftOut", left_out, "layout",
                                       (json_int_t)seen->layout));
    set_if(left_out, table->position.column, is_position);
    set_if(entry, "progress", is_position);
    set_if(entry, "traced", table->identity.column != NULL);
    json_object_set(entry, "counters", table->counters);
    json_object_set(entry, "bookkeeping", table->bookkeeping);
    json_object_set(entry, "highest", table->highest);
    set_if(entry, "queue", table->is_queue);
    bool is_trimmed =
        (seen->flags & SIM_CELL_IN_LIST) != 0 && /* two partitions may have one each */
        seen->count / 2 < table->runs[0].seen->list_limit;
    set_if(entry, "capped",
           table->is_queue && (table->removes_rows || is_trimmed) &&
               (seen->flags & SIM_CELL_TRIMMED) == 0);
    set_if(entry, "changes",
           !table->removes_rows && sim_seen_count(seen, SIM_LAST_STEP) < seen->count);
    set_if(entry, "parts", table->has_parts);
    set_if(entry, "batches", table->has_batches);
    set_if(entry, "records", table->lists_records);
    set_if(entry, "keeps", is_checked && sim_keeps_entities(table));
    set_if(entry, "entities", is_checked && sim_has_all_entities(table));
    json_object_set(entry, "sources", table->sources);
    json_t *times = json_object_get(table->runs[0].seen->sample->records[0].fields, "timestamp");
    json_object_set(entry, "time", json_array_get(times, 0));
    return entry;
}

static const json_t *find_similar(json_t *tables, uint32_t layout) {
    const char *name;
    json_t *entry;
    json_object_foreach(tables, name, entry) {
        if (sim_set_has(entry, "records") &&
            json_integer_value(json_object_get(entry, "layout")) == layout) {
            return entry;
        }
    }
    return NULL;
}

struct sim_table_model sim_model_table(const json_t *model, const char *table,
                                       const struct sim_db_cell *cells, size_t count) {
    json_t *tables = json_object_get(model, "tables");
    struct text name = {0};
    const json_t *own = json_object_get(tables, sim_row_table(table, cells, count, &name));
    const json_t *entry = own != NULL ? own : find_similar(tables, sim_row_layout(cells, count));
    uint32_t flags = sim_row_flags(cells, count);
    text_free(&name);
    return (struct sim_table_model){
        .is_known = own != NULL,
        .is_traced = sim_set_has(entry, "traced"),
        .has_progress = sim_set_has(entry, "progress"),
        .is_queue = sim_set_has(entry, "queue") || (flags & SIM_CELL_IN_QUEUE) != 0,
        .is_capped = sim_set_has(own, "capped") || (flags & SIM_CELL_TRIMMED) != 0,
        .has_parts = sim_set_has(entry, "parts"),
        .has_batches = sim_set_has(own, "batches"),
        .lists_records = sim_set_has(entry, "records"),
        .keeps_entities = sim_set_has(own, "keeps"),
        .has_all_entities = sim_set_has(own, "entities"),
        .position = unpack_source(entry, "position"),
        .partition = unpack_source(entry, "partition"),
        .key = unpack_source(entry, "key"),
        .left_out = json_object_get(entry, "leftOut")};
}

static bool is_explained(const json_t *entry, const char *column) {
    const json_t *sources = json_object_get(entry, "sources");
    const char *position = unpack_source(entry, "position").column;
    bool is_found = position != NULL && strcmp(position, column) == 0;
    for (size_t i = 0; i < json_array_size(sources); i++) {
        is_found |= sim_set_has(json_object_get(json_array_get(sources, i), "columns"), column);
    }
    return is_found;
}

bool sim_column_has_role(const json_t *model, const char *table, const char *column,
                         const char *role) {
    json_t *tables = json_object_get(model, "tables"), *entry;
    const char *name;
    const json_t *own = json_object_get(tables, table);
    bool may_inherit = strcmp(role, SIM_AN_ID) == 0 || !sim_set_has(own, "changes");
    bool has_role = false;
    json_object_foreach(tables, name, entry) {
        const json_t *roles = json_object_get(entry, "bookkeeping");
        has_role |= (entry == own || may_inherit) &&
                    text_is(sim_view(json_object_get(roles, column)), role);
    }
    return has_role && !is_explained(own, column);
}

bool sim_model_doubts_ending(const json_t *model) {
    const char *name;
    json_t *entry;
    bool doubts = false;
    json_object_foreach(json_object_get(model, "tables"), name, entry) {
        const json_t *sources = json_object_get(entry, "sources");
        for (size_t i = 0; i < json_array_size(sources); i++) {
            const json_t *source = json_array_get(sources, i);
            doubts |= sim_set_has(source, "doubtful") && sim_set_has(source, "closing");
        }
    }
    return doubts;
}
