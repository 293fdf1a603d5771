/* Leaves the columns of a persistence framework out of a comparison, so that rows are matched by
 * their natural keys. A foreign key is compared through the natural key of its parent. */
#include "sim/storage_checks/checks/roles.h"

#include "exporters/common/json_scan.h"
#include "sim/storage_checks/experiments/profile.h"
#include "sim/sinks/model/model.h"

static const json_t *highest_in_sample(const struct sim_model *model, const char *table,
                                       const char *column) {
    return json_object_get(sim_model_find(model, table)->highest, column);
}

/* Negative if it is no count. */
static int64_t count_at(const json_t *values, size_t side) {
    text_view value = sim_view(json_array_get(values, side));
    return sim_is_key(value) ? -1 : scan_int_or(value, -1);
}

static bool has_natural_key(const struct sim_row *row) {
    size_t keys = 0;
    SIM_FOR_CELLS(cell, row) {
        keys += cell->is_key;
    }
    return keys > 1 || sim_row_entity(row).len > 0 || (row->head.flags & SIM_ROW_TRACED) != 0;
}

/* `column` is the cell's name in its own table, which may be that of a parent. */
static bool is_id(const struct sim_mask *mask, const char *table, const char *column,
                  text_view value) {
    return scan_int_or(value, -1) >= 0 && !sim_is_key(value) &&
           sim_column_has_role(mask->model, table, column, SIM_AN_ID);
}

static void mask_keys(struct sim_mask *mask, const struct sim_rowset *rows) {
    for (size_t i = 0; i < rows->count; i++) {
        const char *table = rows->items[i]->head.kind;
        SIM_FOR_CELLS(cell, rows->items[i]) {
            if ((cell->flags & SIM_CELL_OF_PARENT) != 0) {
                text_view key = sim_foreign_key(cell->name);
                json_object_setn_new(sim_member(mask->columns, table), key.ptr, key.len,
                                     json_true());
            }
            if ((cell->flags & SIM_CELL_OF_PARENT) != 0
                    ? is_id(mask, table, sim_parent_column(cell->name), cell->value)
                    : cell->is_key && has_natural_key(rows->items[i]) &&
                          is_id(mask, table, cell->name, cell->value)) {
                sim_set_add(sim_member(mask->columns, table), cell->name);
            }
        }
    }
}

/* With more writes, a version never falls. Unlike a flag or the number of a state, it also exceeds
 * what the sample log has shown. */
static void note_growth(const struct sim_model *model, json_t *versions,
                        const struct sim_row *before, const struct sim_row *after) {
    json_t *changes = sim_row_changes(before, after), *values;
    json_t *own = sim_member(versions, before->head.kind);
    const char *column;
    json_object_foreach(changes, column, values) {
        const json_t *highest = highest_in_sample(model, before->head.kind, column);
        if (count_at(values, 0) < 0 || count_at(values, 1) < count_at(values, 0)) {
            json_object_set_new(own, column, json_false());
        } else if (count_at(values, 1) > 1 && count_at(values, 1) > json_integer_value(highest) &&
                   !sim_set_has(own, column)) {
            sim_set_add(own, column);
        }
    }
    json_decref(changes);
}

static json_t *learn_versions(struct sim_subject *subject, const struct sim_feed *log, void *ctx) {
    const struct sim_reference *plain = sim_reference_run(subject, log, SIM_REFERENCE_PLAIN, NULL);
    const struct sim_reference *single =
        sim_reference_run(subject, log, SIM_REFERENCE_SINGLE_RECORDS, NULL);
    struct sim_mask mask = sim_mask_new(subject->model);
    json_t *versions = sim_must(json_object());
    (void)ctx;
    mask_keys(&mask, &plain->state);
    struct sim_difference found =
        sim_mask_compare(&mask, &plain->state, &single->state, SIM_MATCH_EQUAL);
    for (size_t i = 0; i < found.before.count; i++) {
        note_growth(subject->model, versions, found.before.items[i], found.after.items[i]);
    }
    sim_difference_done(&found);
    sim_mask_done(&mask);
    return versions;
}

bool sim_counts_writes(const struct sim_subject *subject, const char *table, const char *column) {
    bool counts = sim_column_has_role(subject->model, table, column, SIM_A_VERSION);
    if (!counts && highest_in_sample(subject->model, table, column) != NULL) {
        json_t *versions =
            sim_profile_get(subject, (struct sim_profile_part){"versions", learn_versions, NULL});
        counts = json_is_true(json_object_get(json_object_get(versions, table), column));
        json_decref(versions);
    }
    return counts;
}

static void mask_versions(struct sim_study *study, const struct sim_difference *found) {
    json_t *tried = sim_must(json_object());
    for (size_t i = 0; i < found->before.count; i++) {
        json_t *changes = sim_row_changes(found->before.items[i], found->after.items[i]), *values;
        const char *table = found->before.items[i]->head.kind, *column;
        json_object_foreach(changes, column, values) {
            if (!sim_set_has(sim_member(tried, table), column) && count_at(values, 0) >= 0 &&
                count_at(values, 1) >= 0 && sim_counts_writes(study->subject, table, column)) {
                sim_set_add(sim_member(study->mask.columns, table), column);
            }
            sim_set_add(sim_member(tried, table), column);
        }
        json_decref(changes);
    }
    json_decref(tried);
}

/* Versions can be compared only after the rows have been paired without their IDs. */
struct sim_difference sim_compare_data(struct sim_study *study, const struct sim_rowset *expected,
                                       const struct sim_rowset *actual, enum sim_match match) {
    for (;;) {
        struct sim_difference found = sim_mask_compare(&study->mask, expected, actual, match);
        json_t *before = sim_must(json_deep_copy(study->mask.columns));
        mask_keys(&study->mask, &found.missing);
        mask_keys(&study->mask, &found.before);
        mask_versions(study, &found);
        bool has_grown =
            !json_equal(before, study->mask.columns) || sim_skip_housekeeping(study, &found);
        json_decref(before);
        if (!has_grown) {
            return found;
        }
        sim_difference_done(&found);
    }
}

/* A count that loses increments within a batch behaves like a version or a counter of flushes. */
void sim_warn_of_masked_counts(const struct sim_study *study) {
    const char *table, *column;
    json_t *columns, *unused;
    json_object_foreach(study->mask.columns, table, columns) {
        json_object_foreach(columns, column, unused) {
            sim_warn_of_count(study, table, column);
        }
    }
}

/* A version does, whereas the event that creates a row is counted. */
static bool begins_at_zero(const struct sim_rowset *rows, const char *table, const char *column) {
    bool has_zero = false;
    for (size_t i = 0; i < rows->count; i++) {
        SIM_FOR_CELLS(cell, rows->items[i]) {
            has_zero |= strcmp(cell->name, column) == 0 && text_is(cell->value, "0") &&
                        strcmp(rows->items[i]->head.kind, table) == 0;
        }
    }
    return has_zero;
}

void sim_warn_of_count(const struct sim_study *study, const char *table, const char *column) {
    const struct sim_subject *subject = study->subject;
    const struct sim_model *model = subject->model;
    const struct sim_table_model *entry = sim_model_find(model, table);
    if ((sim_set_has(entry->counters, column) || highest_in_sample(model, table, column) != NULL) &&
        !entry->has_progress && !sim_column_has_role(model, table, column, SIM_A_FOREIGN_KEY) &&
        !sim_column_has_role(model, table, column, SIM_A_VERSION) &&
        !begins_at_zero(&study->plain->state, table, column)) {
        sim_note(subject, SIM_FOUND_UNCONFIRMED_MISS,
                 "%s: `%s` differs between fault-free runs, so it was not compared; this is a bug "
                 "if it should count events", table, column);
    }
}
