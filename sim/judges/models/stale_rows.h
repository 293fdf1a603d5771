/* Rows in an exporter's external storage that belong to a log which a restore has discarded.
 *
 * `sink.contents` lists positions only, and the new log uses the discarded positions again. A row
 * there proves that the new record is stored only if the number of rows has grown.
 * Memory: 12 bytes per position, in scenarios that restore. */
#ifndef SIM_JUDGES_MODELS_STALE_ROWS_H
#define SIM_JUDGES_MODELS_STALE_ROWS_H

#include "sim/base/facts.h"
#include "sim/base/grow.h"

/* Of one exporter and partition. All-zero is empty. */
struct judge_stale_rows {
    struct sim_paged_deque positions; /* from position 1 */
};

/* The storage was listed; `entries` are sorted. Rows after position `last` are not followed unless
 * they were before. */
void judge_stale_rows_listed(struct judge_stale_rows *rows, const struct sim_stored *entries,
                             uint64_t count, wg_position last);
/* The rows that were last listed after position `last` are stale from now on. */
void judge_stale_rows_restored(struct judge_stale_rows *rows, wg_position last);
/* At most so many rows at that position are stale. */
uint32_t judge_stale_rows_at(const struct judge_stale_rows *rows, wg_position position);
/* Whether the last listing had a row of the current log at that position. */
bool judge_stale_rows_has_current(const struct judge_stale_rows *rows, wg_position position);
/* Rows that repeat a position but are of another log, and therefore no duplicates. */
uint64_t judge_stale_rows_distinct(const struct judge_stale_rows *rows);
/* Positions in `owed` whose rows may all be stale. */
uint64_t judge_stale_rows_undecided(const struct judge_stale_rows *rows,
                                    const struct judge_bits *owed);

#endif
