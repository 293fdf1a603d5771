/* Finds a state that does not depend on the log, such as the version of a schema. It is the same
 * whether or not records were lost, so its match with the reference run is no evidence. */
#include "sim/storage_checks/checks/constant_state.h"

enum { KEY_DIGITS = 16, FEW_ROWS = 16, RECORDS_PER_ROW = 4 };

/* Saves the experiments for the usual states, which have keys or a row for many of the records. */
static bool follows_log_evidently(const struct sim_study *study) {
    const struct sim_rowset *state = &study->plain->state;
    bool has_key = false;
    for (size_t i = 0; !has_key && i < state->count; i++) {
        SIM_FOR_CELLS(cell, state->items[i]) {
            text_view rest = cell->value;
            for (text_view digits; (digits = sim_next_digits(&rest)).len > 0;) {
                has_key |= digits.len == KEY_DIGITS;
            }
        }
    }
    return has_key ||
           (state->count > FEW_ROWS && state->count * RECORDS_PER_ROW >= study->feed->count);
}

/* The model has already shown which tables follow the log. */
static bool is_suspect(const struct sim_study *study) {
    bool has_only_housekeeping = study->table_count > 0;
    SIM_FOR_EACH(const struct sim_run_table, table, study->tables, study->table_count) {
        has_only_housekeeping &= table->role == SIM_ROLE_HOUSEKEEPING;
    }
    return study->subject->sink.source == SIM_SOURCE_COMMAND
               ? !follows_log_evidently(study)
               : has_only_housekeeping && study->subject->sink.source != SIM_SOURCE_SERVICE;
}

static bool is_same_with(struct sim_study *study, size_t first, size_t count) {
    struct sim_feed part = {study->feed->records + first, count};
    const struct sim_reference *run =
        sim_reference_run(study->subject, &part, SIM_WITH_PART, &study->state);
    return run->problem[0] == '\0' && sim_study_agrees(study, &run->state, &study->plain->state);
}

/* The middle of the log shows a state of open entities, and its end alone shows an exporter that
 * stores only the first record. */
bool sim_state_is_constant(struct sim_study *study) {
    size_t count = study->feed->count;
    return count > 2 && is_suspect(study) && is_same_with(study, 0, 1) &&
           is_same_with(study, 0, count / 2) && is_same_with(study, 0, count / 3 + 1) &&
           is_same_with(study, count - 1, 1);
}
