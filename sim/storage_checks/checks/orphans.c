/* A declared foreign key must have its parent. SQLite does not enforce that by default, and other
 * servers can be told not to. The drivers mark such rows (SIM_CELL_NO_PARENT). */
#include "exporters/common/json_scan.h"
#include "sim/storage_checks/checks/checks.h"

enum { VALUE_WIDTH = 60 };

static const struct sim_db_cell *mark_of(const struct sim_row *row) {
    SIM_FOR_CELLS(cell, row) {
        if ((cell->flags & SIM_CELL_NO_PARENT) != 0) {
            return cell;
        }
    }
    return NULL;
}

static size_t count_alike(const struct sim_rowset *rows, const struct sim_row *first) {
    size_t count = 0;
    for (size_t i = 0; i < rows->count; i++) {
        const struct sim_row *row = rows->items[i];
        SIM_FOR_CELLS(cell, row) {
            count += strcmp(row->head.table, first->head.table) == 0 &&
                     strcmp(cell->name, mark_of(first)->name) == 0;
        }
    }
    return count;
}

static enum sim_outcome report(const struct sim_subject *subject, const struct sim_rowset *rows,
                               const struct sim_row *row, const char *when) {
    const struct sim_db_cell *mark = mark_of(row);
    const char *columns = mark->name + strlen(SIM_ORPHAN);
    wg_key key = 0;
    SIM_FOR_CELLS(cell, row) {
        key =
            key == 0 && cell->is_key && sim_is_key(cell->value) ? scan_int_or(cell->value, 0) : key;
    }
    struct sim_place place = sim_place_of(subject, row->head.kind, key, columns);
    struct text line = {0}, example = {0};
    sim_row_write(row, SIM_FORM_KEYS_FIRST, &line);
    sim_secrets_mask(subject->scenario->secrets, line.ptr, line.len);
    sim_put_printable(&example, text_all(&line), 2 * (size_t)VALUE_WIDTH);
    sim_violated(
        subject, SIM_MISMATCH_MISSING_PARENT, &place,
        "%s: the foreign key `%s` has no parent in %.*s in %zu row(s), %s; for example, %s",
        place.table, place.column, TEXT_ARG(mark->value), count_alike(rows, row), when,
        text_terminate(&example));
    text_free(&line);
    text_free(&example);
    return SIM_VIOLATED;
}

static enum sim_outcome check_rows(const struct sim_subject *subject, const struct sim_rowset *rows,
                                   const char *when) {
    for (size_t i = 0; i < rows->count; i++) {
        if (mark_of(rows->items[i]) != NULL) {
            return report(subject, rows, rows->items[i], when);
        }
    }
    return SIM_HELD;
}

/* In a part of a history, the parent's records may be missing. They may also be dead letters. */
enum sim_outcome sim_check_orphans(struct sim_study *study) {
    if (!study->has_whole_history || study->dead_keys != NULL) {
        return SIM_HELD;
    }
    SIM_REQUIRE(check_rows(study->subject, &study->plain->state, "even without faults"));
    return check_rows(study->subject, &study->state, "unlike in a run without faults");
}
