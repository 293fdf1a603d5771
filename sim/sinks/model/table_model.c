/* Makes and finds the model of one table (model.h). */
#include "sim/sinks/model/rules.h"
#include "sim/sinks/model/table.h"

static struct sim_source copy_of(struct sim_source source) {
    return (struct sim_source){sim_copy_or_null(source.column), source.index};
}

char *sim_sample_time(const struct sim_sample *sample) {
    return sim_must_copy(sim_only_value(sample->records[0].fields, "timestamp").ptr);
}

/* A server that reports trimming does so in each run, which is more exact than the model. */
static bool is_capped(const struct sim_table *table) {
    const struct sim_seen_table *seen = table->runs[0].table;
    bool is_trimmed =
        (seen->flags & SIM_CELL_IN_LIST) != 0 && /* two partitions may have one each */
        seen->count / 2 < table->runs[0].seen->list_limit;
    return table->is_queue && (table->removes_rows || is_trimmed) &&
           (seen->flags & SIM_CELL_TRIMMED) == 0;
}

/* A stored position depends on the ignored records at the end of the last batch. */
struct sim_table_model sim_table_model_of(struct sim_table *table) {
    const struct sim_seen_table *seen = table->runs[0].table;
    struct sim_table_model model = {
        .name = sim_must_copy(seen->name),
        .layout = seen->layout,
        .is_known = true,
        .role = table->role,
        .is_declared = table->is_declared,
        .is_ignored = table->is_ignored,
        .is_traced = table->identity.column != NULL,
        .has_progress = table->kind == SIM_TABLE_POSITIONS,
        .is_queue = table->is_queue,
        .is_capped = is_capped(table),
        .has_parts = table->has_parts,
        .has_batches = table->has_batches,
        .lists_records = table->lists_records,
        .has_all_entities = table->is_checked && sim_has_all_entities(table),
        .keeps_entities = table->is_checked && sim_keeps_entities(table),
        .updates_rows = !table->removes_rows && sim_seen_count(seen, SIM_LAST_STEP) < seen->count,
        .position = copy_of(table->position),
        .partition = copy_of(table->partition),
        .key = copy_of(table->key),
        .left_out = sim_must(json_copy(table->generated)),
        .counters = json_incref(table->counters),
        .bookkeeping = json_incref(table->bookkeeping),
        .highest = json_incref(table->highest),
        .sources = table->sources,
        .source_count = table->source_count,
        .time = sim_sample_time(table->runs[0].seen->sample)};
    if (model.has_progress) {
        sim_set_add(model.left_out, table->position.column);
    }
    table->sources = NULL;
    table->source_count = 0;
    return model;
}

const struct sim_table_model *sim_model_find(const struct sim_model *model, const char *name) {
    static const struct sim_table_model unknown;
    SIM_FOR_TABLES(each, model) {
        if (strcmp(each->name, name) == 0) {
            return each;
        }
    }
    return &unknown;
}

static struct sim_table_model like_similar(const struct sim_model *model, uint32_t layout) {
    SIM_FOR_TABLES(each, model) {
        if (each->lists_records && each->layout == layout) {
            struct sim_table_model like = *each;
            like.is_known = like.is_capped = like.has_batches = false;
            like.keeps_entities = like.has_all_entities = false;
            return like;
        }
    }
    return (struct sim_table_model){0};
}

static void apply_declaration(struct sim_table_model *table, enum sim_role role) {
    table->is_declared = role != SIM_ROLE_NONE;
    table->is_ignored = role == SIM_ROLE_HOUSEKEEPING;
    if (table->is_declared) {
        table->role = role;
        table->lists_records &= role == SIM_ROLE_ARCHIVE;
    }
}

struct sim_table_model sim_model_table(const struct sim_model *model, const char *table,
                                       const struct sim_db_cell *cells, size_t count) {
    struct text name = {0};
    struct sim_table_model found =
        *sim_model_find(model, sim_row_table(table, cells, count, &name));
    uint32_t flags = sim_row_flags(cells, count);
    if (!found.is_known) {
        found = like_similar(model, sim_row_layout(cells, count));
        apply_declaration(&found, model != NULL ? sim_declared_role(model->declared, name.ptr)
                                                : SIM_ROLE_NONE);
    }
    text_free(&name);
    text_view own = sim_row_own_name(table, cells, count);
    if (model != NULL && own.ptr != NULL) {
        json_t *role = json_object_getn(model->declared, own.ptr, own.len);
        found.is_ignored |= json_integer_value(role) == SIM_ROLE_HOUSEKEEPING;
    }
    found.is_queue |= (flags & SIM_CELL_IN_QUEUE) != 0;
    found.is_capped |= (flags & SIM_CELL_TRIMMED) != 0;
    return found;
}

static bool is_explained(const struct sim_table_model *table, const char *column) {
    bool is_found = table->position.column != NULL && strcmp(table->position.column, column) == 0;
    SIM_FOR_SOURCES(source, table) {
        is_found |= sim_rule_of_column(source, column) != NULL;
    }
    return is_found;
}

bool sim_column_has_role(const struct sim_model *model, const char *table, const char *column,
                         const char *role) {
    const struct sim_table_model *own = sim_model_find(model, table);
    bool may_inherit = strcmp(role, SIM_AN_ID) == 0 || !own->updates_rows;
    bool has_role = false;
    SIM_FOR_TABLES(each, model) {
        has_role |= (each == own || may_inherit) &&
                    text_is(sim_view(json_object_get(each->bookkeeping, column)), role);
    }
    return has_role && !is_explained(own, column);
}

bool sim_model_doubts_ending(const struct sim_model *model) {
    bool doubts = false;
    SIM_FOR_TABLES(table, model) {
        SIM_FOR_SOURCES(source, table) {
            doubts |= source->doubtful != NULL && source->closing != NULL;
        }
    }
    return doubts;
}
