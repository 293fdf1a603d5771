/* A table is housekeeping if time alone changes it, and if it ends up the same whichever records
 * the exporter got. The second condition keeps an aggregate that is written late from passing as
 * such. */
#include "sim/storage_checks/checks/roles.h"

#include "exporters/common/json_scan.h"
#include "sim/storage_checks/experiments/profile.h"

const char *sim_role_bearer(const struct sim_subject *subject, const struct sim_row *row) {
    return sim_model_find(subject->model, row->head.kind)->is_known ? sim_row_name(row)
                                                                    : row->head.kind;
}

bool sim_is_detached(const struct sim_subject *subject, const struct sim_rowset *rows,
                     const char *table) {
    struct sim_table_model model = sim_model_table(subject->model, table, NULL, 0);
    bool is_detached = subject->model != NULL && !model.is_traced && !model.is_declared &&
                       json_object_size(model.counters) == 0;
    for (size_t i = 0; is_detached && i < rows->count; i++) {
        const struct sim_row *row = rows->items[i];
        is_detached = !sim_row_is_in(row, table) ||
                      ((row->head.flags & (SIM_ROW_LINE | SIM_ROW_CAPPED)) == 0 &&
                       sim_row_entity(row).len == 0);
    }
    return is_detached;
}

/* Times and random IDs differ between any two runs. */
static bool is_word_or_count(const json_t *value) {
    int64_t number = scan_int_or(sim_view(value), INT64_MAX);
    return !sim_has_digit(sim_view(value)) || llabs(number) < SIM_FIRST_TEXT_NUMBER;
}

static void remove_row(json_t *tables, const struct sim_row *row) {
    json_object_del(tables, row->head.kind);
    json_object_del(tables, sim_row_name(row));
}

static void remove_tables(json_t *tables, const struct sim_rowset *rows) {
    for (size_t i = 0; i < rows->count; i++) {
        remove_row(tables, rows->items[i]);
    }
}

static void keep_independent(json_t *tables, const struct sim_rowset *whole,
                             const struct sim_rowset *half) {
    struct sim_difference found = sim_rows_compare(whole, half, SIM_MATCH_ANY_KEY);
    remove_tables(tables, &found.missing);
    remove_tables(tables, &found.extra);
    for (size_t i = 0; i < found.before.count; i++) {
        json_t *changes = sim_row_changes(found.before.items[i], found.after.items[i]), *values;
        const char *column;
        json_object_foreach(changes, column, values) {
            if (is_word_or_count(json_array_get(values, 0))) {
                remove_row(tables, found.before.items[i]);
            }
        }
        json_decref(changes);
    }
    sim_difference_done(&found);
}

/* Returns the set of such tables. */
static json_t *learn_housekeeping(struct sim_subject *subject, const struct sim_feed *log,
                                  void *ctx) {
    const struct sim_reference *plain = sim_reference_run(subject, log, SIM_REFERENCE_PLAIN, NULL);
    const struct sim_reference *idle = sim_reference_run(subject, log, SIM_REFERENCE_IDLE, NULL);
    struct sim_rowset later = sim_rows_subtract(&idle->state, &plain->state);
    json_t *tables = sim_must(json_object());
    (void)ctx;
    for (size_t i = 0; plain->problem[0] == '\0' && i < later.count; i++) {
        const char *table = sim_role_bearer(subject, later.items[i]);
        if (sim_is_detached(subject, &idle->state, table)) {
            sim_set_add(tables, table);
        }
    }
    if (json_object_size(tables) > 0) {
        struct sim_feed half = {log->records, log->count / 2};
        keep_independent(tables, &idle->state,
                         &sim_reference_run(subject, &half, SIM_REFERENCE_IDLE, NULL)->state);
    }
    sim_rows_free(&later);
    return tables;
}

static bool follows_clock(const struct sim_subject *subject, const char *table) {
    json_t *tables = sim_profile_get(
        subject, (struct sim_profile_part){"housekeeping", learn_housekeeping, NULL});
    bool follows = sim_set_has(tables, table);
    json_decref(tables);
    return follows;
}

/* Unacknowledged records explain other numbers of rows too. */
bool sim_skip_housekeeping(struct sim_study *study, const struct sim_difference *difference) {
    const struct sim_rowset *lists[] = {&difference->missing, &difference->extra};
    bool has_skipped = false;
    if (study->offered != NULL && study->feed->count < study->offered->count) {
        return false;
    }
    json_t *tried = sim_must(json_object());
    for (size_t side = 0; side < 2; side++) {
        for (size_t i = 0; i < lists[side]->count; i++) {
            const char *table = sim_role_bearer(study->subject, lists[side]->items[i]);
            if (!sim_set_has(tried, table) && sim_is_detached(study->subject, lists[side], table) &&
                sim_rows_count(lists[side], table) > sim_rows_count(lists[1 - side], table) &&
                follows_clock(study->subject, table)) {
                sim_set_add(sim_table_at(&study->mask.skipped), table);
                has_skipped = true;
            }
            sim_set_add(tried, table);
        }
    }
    json_decref(tried);
    return has_skipped;
}
