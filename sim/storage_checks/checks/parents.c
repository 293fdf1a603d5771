/* A foreign key is wrong if it refers to a row of an unrelated process instance, but to one of its
 * own instance once the others are gone. A link to a predecessor would be empty then. */
#include "exporters/common/json_scan.h"
#include "sim/storage_checks/checks/interventions.h"
#include "sim/sinks/model/model.h"

struct check {
    const struct sim_study *study;
    struct sim_log log;
    json_t *events; /* for each key, the index of one; filled when it is first needed */
    json_t *tried;  /* for each table, a set of columns */
};

static text_view cell_of(const struct sim_row *row, const char *column) {
    SIM_FOR_CELLS(cell, row) {
        if (column != NULL && strcmp(cell->name, column) == 0) {
            return cell->value;
        }
    }
    return TEXT_NONE;
}

static const json_t *event_of(struct check *check, text_view key) {
    char name[24];
    for (size_t i = json_object_size(check->events) == 0 ? check->log.count : 0; i-- > 0;) {
        if (check->log.records[i].record->record_type == WG_EVENT) {
            snprintf(name, sizeof name, "%lld", (long long)check->log.records[i].record->key);
            json_object_set_new(check->events, name, json_integer((json_int_t)i));
        }
    }
    return sim_is_key(key) ? json_object_getn(check->events, key.ptr, key.len) : NULL;
}

/* Not positive if the key belongs to no instance of the log. */
static wg_key root_of(struct check *check, text_view key) {
    const json_t *event = event_of(check, key);
    return event != NULL ? sim_log_root(&check->log, (size_t)json_integer_value(event)) : 0;
}

static enum sim_outcome examine(struct check *check, const struct sim_row *row,
                                const char *key_column, const struct sim_db_cell *parent) {
    const struct sim_subject *subject = check->study->subject;
    text_view key = cell_of(row, key_column);
    size_t event = (size_t)json_integer_value(event_of(check, key));
    const struct sim_reference *run = sim_run_without(check->study, SIM_WITH_CHILD_ALONE,
                                                      sim_other_instances(&check->log, event));
    text_view right = TEXT_NONE;
    for (size_t i = 0; i < run->state.count; i++) {
        const struct sim_row *alone = run->state.items[i];
        if (strcmp(alone->head.kind, row->head.kind) == 0 &&
            text_equal(cell_of(alone, key_column), key)) {
            right = cell_of(alone, parent->name);
            if (root_of(check, right) != root_of(check, key) || text_equal(right, key)) {
                return SIM_HELD;
            }
        }
    }
    if (right.len == 0) {
        return run->problem[0] == '\0' ? SIM_HELD : SIM_UNKNOWN;
    }
    struct sim_place place =
        sim_place_of(subject, row->head.kind, scan_int_or(key, 0), parent->name);
    return sim_violated(subject, SIM_MISMATCH_WRONG_PARENT, &place,
                        "%s: `%s` of %s %s is %s, which belongs to another process instance; it is "
                        "%s without the records of other instances",
                        place.table, place.column, sim_log_type(&check->log, event), place.key,
                        parent->value.ptr, right.ptr);
}

/* A parent that many instances share may mention the first or the last of them. */
static bool identifies_rows(const struct sim_model *model, const char *cell) {
    const char *column = sim_parent_column(cell);
    bool is_found = false;
    SIM_FOR_TABLES(parent, model) {
        is_found |= parent->key.column != NULL && strcmp(column, parent->key.column) == 0;
    }
    return is_found;
}

static enum sim_outcome check_row(struct check *check, const struct sim_row *row) {
    const struct sim_model *model = check->study->subject->model;
    const char *key_column = sim_model_table(model, row->head.kind, NULL, 0).key.column;
    json_t *tried = sim_member(check->tried, row->head.kind);
    wg_key own = root_of(check, cell_of(row, key_column));
    SIM_FOR_CELLS(cell, row) {
        wg_key other = (cell->flags & SIM_CELL_OF_PARENT) != 0 ? root_of(check, cell->value) : 0;
        if (own > 0 && other > 0 && other != own && !sim_set_has(tried, cell->name) &&
            identifies_rows(model, cell->name)) {
            sim_set_add(tried, cell->name);
            SIM_REQUIRE(examine(check, row, key_column, cell));
        }
    }
    return SIM_HELD;
}

/* Generated records form no history. */
enum sim_outcome sim_check_parents(struct sim_study *study) {
    const struct sim_rowset *state = &study->plain->state;
    struct check check = {study, sim_log_of_feed(study->feed), json_object(), json_object()};
    size_t count = study->subject->scenario->stand_in_count == 0 ? state->count : 0;
    enum sim_outcome outcome = SIM_HELD;
    for (size_t i = 0; i < count && outcome != SIM_VIOLATED; i++) {
        const struct sim_row *row = state->items[i];
        if ((sim_row_flags(row->cells, row->count) & SIM_CELL_OF_PARENT) != 0) {
            outcome = sim_worse(outcome, check_row(&check, row));
        }
    }
    json_decref(check.events);
    json_decref(check.tried);
    sim_log_done(&check.log);
    return outcome;
}
