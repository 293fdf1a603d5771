/* Applies changes to the rows of a database (database_rows.h). */
#include "sim/sinks/services/database_rows.h"

void sim_rows_init(struct sim_rows *rows) {
    *rows = (struct sim_rows){.log.elem = sizeof(struct sim_row_change),
                              .ended.elem = sizeof(struct sim_ended_instance),
                              .position = WG_POSITION_NONE};
}

void sim_rows_done(struct sim_rows *rows) {
    sim_paged_free(&rows->log);
    sim_paged_free(&rows->ended);
    judge_map_free(&rows->sizes);
    judge_map_free(&rows->running);
}

/* A called instance expires with its root, so its changes become those of its caller. */
static void end_called_instance(struct sim_rows *rows, const struct sim_row_change *end) {
    uint64_t callers_last = 0;
    judge_map_remove(&rows->running, (uint64_t)end->instance);
    judge_map_get(&rows->running, (uint64_t)end->parent, &callers_last);
    judge_map_put(&rows->running, (uint64_t)end->parent, rows->log.count);
    for (uint32_t next = rows->log.count; next != 0;) {
        struct sim_row_change *change = sim_paged_edit(&rows->log, next - 1);
        next = change->previous;
        change->previous = next != 0 ? next : (uint32_t)callers_last;
        change->table = change->table == RDBMS_INSTANCES ? RDBMS_CALLED_INSTANCES : change->table;
    }
}

/* `end` is the last change in the log. Returns the instance's number of rows. */
static uint32_t end_instance(struct sim_rows *rows, const struct sim_row_change *end,
                             uint32_t by_table[static RDBMS_TABLES]) {
    struct sim_ended_instance instance = {end->date_ms, rows->log.count, 0, 0, end->is_premature};
    for (uint32_t next = instance.last; next != 0;) {
        struct sim_row_change change = sim_rows_change(rows, next - 1);
        judge_map_remove(&rows->sizes, (uint64_t)change.key);
        instance.rows += change.is_insert;
        instance.tables |= (uint16_t)(1U << change.table);
        by_table[change.table] += change.is_insert;
        next = change.previous;
    }
    judge_map_remove(&rows->running, (uint64_t)end->instance);
    *(struct sim_ended_instance *)sim_paged_push(&rows->ended) = instance;
    if (end->date_ms > rows->latest_expiry_ms) {
        rows->latest_expiry_ms = end->date_ms;
    } else if (rows->latest_expiry_ms - end->date_ms > rows->disorder_ms) {
        rows->disorder_ms = rows->latest_expiry_ms - end->date_ms;
    }
    return instance.rows;
}

static struct sim_change_effect write_row(struct sim_rows *rows, struct sim_row_change change) {
    uint64_t old_size = 0, previous = 0;
    change.is_insert = !judge_map_get(&rows->sizes, (uint64_t)change.key, &old_size);
    change.is_deleted = false;
    judge_map_put(&rows->sizes, (uint64_t)change.key, (uint64_t)change.size);
    if (change.instance >= 0) {
        judge_map_get(&rows->running, (uint64_t)change.instance, &previous);
        judge_map_put(&rows->running, (uint64_t)change.instance, rows->log.count + 1);
    }
    change.previous = (uint32_t)previous;
    *(struct sim_row_change *)sim_paged_push(&rows->log) = change;
    rows->count += change.is_insert;
    struct sim_change_effect effect = {.inserted = change.is_insert,
                                       .added_bytes = change.size - (int64_t)old_size};
    if (change.date_ms >= 0 && change.parent > 0) {
        end_called_instance(rows, &change);
    } else if (change.date_ms >= 0) {
        effect.ended = end_instance(rows, &change, effect.by_table);
    }
    return effect;
}

struct deletion {
    uint32_t tables; /* a bit for each that has not reached the limit */
    int64_t limit;
    struct sim_change_effect effect;
};

static void delete_rows(struct sim_rows *rows, uint32_t index, struct deletion *deletion) {
    struct sim_ended_instance instance = sim_rows_ended(rows, index);
    instance.tables = 0;
    for (uint32_t next = instance.last; next != 0;) {
        struct sim_row_change *change = sim_paged_edit(&rows->log, next - 1);
        uint16_t table = (uint16_t)(change->is_deleted ? 0 : 1U << change->table);
        next = change->previous;
        if ((deletion->tables & table) == 0) {
            instance.tables |= table;
            continue;
        }
        change->is_deleted = true;
        instance.rows -= change->is_insert;
        deletion->effect.deleted += change->is_insert;
        if (change->is_insert && ++deletion->effect.by_table[change->table] == deletion->limit) {
            deletion->tables ^= table;
        }
        if (rows->on_delete != NULL) {
            rows->on_delete(rows->ctx, change, instance.is_premature);
        }
    }
    *(struct sim_ended_instance *)sim_paged_edit(&rows->ended, index) = instance;
}

/* The batch consists of the oldest instances that have expired. */
static void delete_from_batch(struct sim_rows *rows, const struct sim_row_change *cleanup,
                              struct deletion *deletion) {
    for (uint32_t i = 0, taken = 0; i < rows->ended.count && taken < cleanup->instances; i++) {
        struct sim_ended_instance instance = sim_rows_ended(rows, i);
        if (instance.expiry_ms - rows->disorder_ms > cleanup->date_ms) {
            break;
        }
        bool is_due = instance.tables != 0 && instance.expiry_ms <= cleanup->date_ms;
        taken += is_due;
        if (is_due && (instance.tables & deletion->tables) != 0) {
            delete_rows(rows, i, deletion);
        }
    }
}

/* The instances' own rows stay if any other table has reached its limit. */
static struct sim_change_effect clean_up(struct sim_rows *rows,
                                         const struct sim_row_change *cleanup) {
    const uint32_t roots = 1U << RDBMS_INSTANCES;
    struct deletion deletion = {.tables = ~roots, .limit = cleanup->size};
    delete_from_batch(rows, cleanup, &deletion);
    if (deletion.tables == ~roots) {
        deletion.tables = roots;
        deletion.limit = cleanup->instances;
        delete_from_batch(rows, cleanup, &deletion);
    }
    while (rows->ended.count > 0 && sim_rows_ended(rows, 0).tables == 0) {
        sim_paged_pop_front(&rows->ended, 1);
    }
    rows->count -= deletion.effect.deleted;
    rows->deleted += deletion.effect.deleted;
    return deletion.effect;
}

uint32_t sim_rows_widest(const uint32_t by_table[static RDBMS_TABLES]) {
    uint32_t most = 0;
    for (uint32_t table = RDBMS_INSTANCES + 1; table < RDBMS_TABLES; table++) {
        most = by_table[table] > most ? by_table[table] : most;
    }
    return most;
}

struct sim_change_effect sim_rows_apply(struct sim_rows *rows, struct sim_row_change change) {
    struct sim_change_effect effect = {0};
    if (change.kind == SIM_CHANGE_ROW) {
        return write_row(rows, change);
    }
    *(struct sim_row_change *)sim_paged_push(&rows->log) = change;
    if (change.kind == SIM_CHANGE_POSITION) {
        rows->position = change.position;
    } else {
        effect = clean_up(rows, &change);
    }
    return effect;
}

struct sim_rows sim_rows_copy(const struct sim_rows *from, uint32_t count) {
    struct sim_rows copy;
    sim_rows_init(&copy);
    for (uint32_t i = 0; i < count; i++) {
        sim_rows_apply(&copy, sim_rows_change(from, i));
    }
    return copy;
}
