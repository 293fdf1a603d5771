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

/* `end` is the last change in the log. Returns the instance's number of rows. */
static uint32_t end_instance(struct sim_rows *rows, const struct sim_row_change *end) {
    struct sim_ended_instance instance = {end->date_ms, rows->log.count, 0, end->is_premature};
    for (uint32_t next = instance.last; next != 0;) {
        struct sim_row_change change = sim_rows_change(rows, next - 1);
        judge_map_remove(&rows->sizes, (uint64_t)change.key);
        instance.rows += change.is_insert;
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
    return (struct sim_change_effect){.inserted = change.is_insert,
                                      .ended = change.date_ms < 0 ? 0 : end_instance(rows, &change),
                                      .added_bytes = change.size - (int64_t)old_size};
}

/* The instance's own row goes last. Returns the number of rows deleted. */
static uint64_t delete_rows(struct sim_rows *rows, uint32_t index, uint64_t limit) {
    struct sim_ended_instance instance = sim_rows_ended(rows, index);
    uint32_t count = 0;
    while (instance.last != 0 && count < limit) {
        struct sim_row_change *change = sim_paged_edit(&rows->log, instance.last - 1);
        change->is_deleted = true;
        count += change->is_insert;
        instance.last = change->previous;
        if (rows->on_delete != NULL) {
            rows->on_delete(rows->ctx, change->position, instance.is_premature);
        }
    }
    instance.rows -= count;
    *(struct sim_ended_instance *)sim_paged_edit(&rows->ended, index) = instance;
    return count;
}

static uint64_t clean_up(struct sim_rows *rows, int64_t now_ms, uint64_t limit) {
    uint64_t count = 0;
    for (uint32_t i = 0; i < rows->ended.count && count < limit; i++) {
        int64_t expiry_ms = sim_rows_ended(rows, i).expiry_ms;
        if (expiry_ms - rows->disorder_ms > now_ms) {
            break;
        }
        count += expiry_ms <= now_ms ? delete_rows(rows, i, limit - count) : 0;
    }
    while (rows->ended.count > 0 && sim_rows_ended(rows, 0).last == 0) {
        sim_paged_pop_front(&rows->ended, 1);
    }
    rows->count -= count;
    rows->deleted += count;
    return count;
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
        effect.deleted = clean_up(rows, change.date_ms, (uint64_t)change.size);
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
