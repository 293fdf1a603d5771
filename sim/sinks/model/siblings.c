/* What the other tables say about a table (table.h). */
#include "sim/sinks/model/table.h"

static bool has_identity(struct sim_table_run run, struct sim_source source,
                         const struct sim_trace *trace) {
    SIM_FOR_ROWS(row, run.table) {
        const struct sim_trace *each;
        for (size_t i = 0; (each = sim_row_trace(run, row, source, i)) != NULL; i++) {
            if (each == trace) {
                return true;
            }
        }
    }
    return false;
}

static bool shares_repetitions(const struct sim_table *table, struct sim_table_run other) {
    bool has_some = false;
    SIM_FOR_ROWS(row, table->runs[0].table) {
        const struct sim_trace *own = sim_row_trace(table->runs[0], row, table->identity, 0);
        SIM_FOR_ROWS(other_row, other.table) {
            const struct sim_trace *theirs = sim_row_trace(other, other_row, table->identity, 0);
            if (own != NULL && own == theirs) {
                return false;
            }
            has_some |=
                own != NULL && theirs != NULL && own->record->original == theirs->record->original;
        }
    }
    return has_some;
}

bool sim_is_shard(const struct sim_table *table, const struct sim_table *all, size_t count) {
    for (const struct sim_table *other = all; other < all + count; other++) {
        if (other->runs[0].table->layout == table->runs[0].table->layout &&
            shares_repetitions(table, other->runs[0])) {
            return true;
        }
    }
    return false;
}

bool sim_shares_layout(const struct sim_table *table) {
    struct sim_table_run run = table->runs[0];
    size_t count = 0;
    for (size_t i = 0; i < run.seen->count; i++) {
        count += run.seen->tables[i].layout == run.table->layout;
    }
    return count > 1;
}

static bool has_all_of(const struct sim_table *archive, const struct sim_table *queue) {
    SIM_FOR_ROWS(row, queue->runs[0].table) {
        const struct sim_trace *trace = sim_row_trace(queue->runs[0], row, queue->position, 0);
        if (!has_identity(archive->runs[0], archive->position, trace)) {
            return false;
        }
    }
    return true;
}

bool sim_is_archived(const struct sim_table *table, const struct sim_table *all, size_t count) {
    for (const struct sim_table *other = all; table->is_queue && other < all + count; other++) {
        if (other->lists_records && !other->is_queue && has_all_of(other, table)) {
            return true;
        }
    }
    return false;
}

static bool is_queue_of_records(const struct sim_table *table) {
    return table->is_queue && table->role == SIM_ROLE_ARCHIVE && table->kind == SIM_TABLE_RECORDS &&
           table->identity.column != NULL;
}

static bool are_alike(const struct sim_table *one, const struct sim_table *other) {
    return is_queue_of_records(one) && is_queue_of_records(other) &&
           one->runs[0].table->layout == other->runs[0].table->layout &&
           strcmp(one->identity.column, other->identity.column) == 0 &&
           one->has_batches == other->has_batches && one->has_parts == other->has_parts &&
           one->removes_rows == other->removes_rows &&
           (!one->removes_rows || one->keeps_finished == other->keeps_finished);
}

void sim_group_queues(struct sim_table *all, size_t count) {
    for (size_t i = 0; i < count; i++) {
        for (size_t k = i + 1; k < count && all[i].next_alike == NULL; k++) {
            if (are_alike(&all[i], &all[k])) {
                all[i].next_alike = &all[k];
                all[k].has_earlier_alike = true;
            }
        }
    }
}
