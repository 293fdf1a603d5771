/* Counts rows per position across restores (see stale_rows.h). */
#include "sim/judges/models/stale_rows.h"

struct position {
    uint32_t rows;  /* when the storage was last listed */
    uint32_t stale; /* at most so many of them are of discarded logs */
    uint32_t logs;  /* discarded logs that have rows here */
};

static const struct position *position_at(const struct judge_stale_rows *rows, uint32_t index) {
    return sim_paged_at(&rows->positions, index);
}

void judge_stale_rows_listed(struct judge_stale_rows *rows, const struct sim_stored *entries,
                             uint64_t count, wg_position last) {
    rows->positions.elem = sizeof(struct position);
    while (rows->positions.count < last) {
        sim_paged_push(&rows->positions);
    }
    uint64_t at = 0;
    for (uint32_t i = 0; i < rows->positions.count; i++) {
        struct position *position = sim_paged_edit(&rows->positions, i);
        position->rows = 0;
        for (; at < count && entries[at].position <= (wg_position)i + 1; at++) {
            position->rows += entries[at].position == (wg_position)i + 1;
        }
        position->stale = position->rows < position->stale ? position->rows : position->stale;
        position->logs = position->stale < position->logs ? position->stale : position->logs;
    }
}

void judge_stale_rows_restored(struct judge_stale_rows *rows, wg_position last) {
    for (wg_position i = last; i < rows->positions.count; i++) {
        struct position *position = sim_paged_edit(&rows->positions, (uint32_t)i);
        position->logs += position->rows > position->stale;
        position->stale = position->rows;
    }
}

uint32_t judge_stale_rows_at(const struct judge_stale_rows *rows, wg_position position) {
    return position <= rows->positions.count ? position_at(rows, (uint32_t)position - 1)->stale : 0;
}

bool judge_stale_rows_has_current(const struct judge_stale_rows *rows, wg_position position) {
    return position <= rows->positions.count &&
           position_at(rows, (uint32_t)position - 1)->rows > judge_stale_rows_at(rows, position);
}

uint64_t judge_stale_rows_distinct(const struct judge_stale_rows *rows) {
    uint64_t count = 0;
    for (uint32_t i = 0; i < rows->positions.count; i++) {
        const struct position *position = position_at(rows, i);
        uint32_t records = position->logs + (position->rows > position->stale);
        count += records > 0 ? records - 1 : 0;
    }
    return count;
}

uint64_t judge_stale_rows_undecided(const struct judge_stale_rows *rows,
                                    const struct judge_bits *owed) {
    uint64_t count = 0;
    for (uint32_t i = 0; i < rows->positions.count; i++) {
        const struct position *position = position_at(rows, i);
        count += position->stale > 0 && position->rows == position->stale &&
                 judge_bits_get(owed, (uint64_t)i + 1);
    }
    return count;
}
