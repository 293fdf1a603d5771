/* Finds values that an event without one erases, and updates that change nothing. */
#include "sim/storage_checks/checks/interventions.h"
#include "sim/sinks/model/rules.h"
#include "sim/world/spec/domain.h"

enum { MOST_ENTITIES = 50 }; /* whose rows are searched, for each field */

struct check {
    const struct sim_source_rows *of;
    struct sim_log *log;
    const char *column, *field;
};

static text_view value_at(const struct check *check, size_t event) {
    return sim_log_value(check->log, event, check->field);
}

/* An empty value in a field that can change is a new value, as when a task is unassigned. A real
 * broker never omits a required field, although the simulated one may. */
static bool lacks_value(const struct check *check, size_t event) {
    if (strcmp(check->field, "value.value") == 0) {
        return strcmp(sim_log_intent(check->log, event), "MIGRATED") == 0 &&
               text_is(value_at(check, event), "null");
    }
    if (!sim_is_unset(value_at(check, event)) || value_at(check, event).ptr == NULL) {
        return false;
    }
    struct sim_domain domain = sim_domain_of(sim_log_type(check->log, event), check->field);
    return domain.mutability != SIM_MUTABLE && !domain.is_required;
}

enum presence { NO_ROW, NOT_STORED, STORED };

static enum presence find(const struct check *check, const struct sim_table_rows *all,
                          json_t *subject, text_view value) {
    struct sim_prediction prediction = {check->of->prediction.table, check->log, all, false};
    json_t *rows = sim_rows_of_subject(
        &prediction, &(struct sim_miss){.source = check->of->source, .subject = subject});
    enum presence presence = json_array_size(rows) > 0 ? NOT_STORED : NO_ROW;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_t *row = json_array_get(rows, i), *unused;
        const char *column;
        json_object_foreach(row, column, unused) {
            if (sim_functions_between(value, sim_only_value(row, column)) != 0) {
                presence = STORED;
            }
        }
    }
    json_decref(rows);
    return presence;
}

/* The last event that has a value, or else the first. */
static size_t last_with_value(const struct check *check, const json_t *subject) {
    size_t nth = json_array_size(subject) - 1;
    while (nth > 0 && lacks_value(check, sim_subject_event(subject, nth))) {
        nth--;
    }
    return sim_subject_event(subject, nth);
}

static enum sim_outcome report(const struct check *check, size_t event, bool is_erased) {
    const struct sim_subject *subject = check->of->study->subject;
    const struct sim_log_record *record = &check->log->records[event];
    struct sim_place place =
        sim_place_of(subject, check->of->table, record->record->key, check->column);
    sim_place_set(place.field, check->field, subject->scenario->secrets);
    struct text name = {0};
    sim_describe_event(record->record, record->partition, &name);
    enum sim_outcome outcome =
        is_erased ? sim_violated(subject, SIM_MISMATCH_ERASED_VALUE, &place,
                                 "%s: `%s` is overwritten by %s, which has no %s; the value stays "
                                 "without that event",
                                 place.table, place.column, text_terminate(&name), check->field)
                  : sim_note(subject, SIM_FOUND_UNCONFIRMED_MISS,
                             "%s: `%s` keeps its old value although %s changes %s", place.table,
                             place.column, text_terminate(&name), check->field);
    text_free(&name);
    return outcome;
}

static enum sim_outcome check_erased(const struct check *check, const json_t *suspects) {
    bool *is_omitted = sim_must_zeros(check->log->count * sizeof *is_omitted);
    for (size_t i = 0; i < json_array_size(suspects); i++) {
        const json_t *subject = json_array_get(suspects, i);
        for (size_t k = 0; k < json_array_size(subject); k++) {
            size_t event = sim_subject_event(subject, k);
            is_omitted[event] = event > last_with_value(check, subject);
        }
    }
    const struct sim_reference *run =
        sim_run_without(check->of->study, SIM_WITHOUT_EMPTY_EVENTS, is_omitted);
    struct sim_table_rows rows = sim_rows_of_table(&run->state, check->of->prediction.table);
    enum sim_outcome outcome = run->problem[0] == '\0' ? SIM_HELD : SIM_UNKNOWN;
    for (size_t i = 0; outcome == SIM_HELD && i < json_array_size(suspects); i++) {
        json_t *subject = json_array_get(suspects, i);
        text_view value = value_at(check, last_with_value(check, subject));
        if (find(check, &rows, subject, value) == STORED) {
            outcome = report(check, sim_last(subject), true);
        }
    }
    sim_table_rows_free(&rows);
    return outcome;
}

/* Those whose last event lacks the field's value, or is an update of it. */
static json_t *find_candidates(const struct check *check) {
    const struct sim_rules *source = check->of->source;
    json_t *all = sim_log_subjects(check->log, source->type, source->link);
    json_t *found = sim_must(json_array()), *subjects;
    size_t counts[2] = {0};
    const char *key;
    json_object_foreach(all, key, subjects) {
        for (size_t i = 0; i < json_array_size(subjects); i++) {
            json_t *subject = json_array_get(subjects, i);
            size_t last = sim_last(subject), source_event = last_with_value(check, subject);
            bool is_update = strstr(sim_log_intent(check->log, last), "UPDATED") != NULL;
            text_view value = value_at(check, source_event);
            if ((is_update || source_event != last) && !sim_is_unset(value) &&
                strchr("{[", value.ptr[0]) == NULL && !text_is(value, "null") &&
                counts[is_update]++ < MOST_ENTITIES) {
                json_array_append(found, subject);
            }
        }
    }
    return found;
}

static enum sim_outcome check_field(const struct check *check) {
    json_t *candidates = find_candidates(check), *suspects = sim_must(json_array());
    const struct sim_table_rows *rows = check->of->prediction.rows;
    enum sim_outcome outcome = SIM_HELD;
    for (size_t i = 0; i < json_array_size(candidates); i++) {
        json_t *subject = json_array_get(candidates, i);
        size_t event = last_with_value(check, subject);
        text_view first = value_at(check, sim_subject_event(subject, 0));
        if (find(check, rows, subject, value_at(check, event)) != NOT_STORED) {
            continue;
        }
        if (event != sim_last(subject)) {
            json_array_append(suspects, subject);
        } else if (outcome == SIM_HELD && find(check, rows, subject, first) == STORED) {
            outcome = report(check, event, false);
        }
    }
    if (json_array_size(suspects) > 0) {
        outcome = sim_worse(outcome, check_erased(check, suspects));
    }
    json_decref(candidates);
    json_decref(suspects);
    return outcome;
}

enum sim_outcome sim_check_lost_values(const struct sim_source_rows *rows) {
    struct check check = {rows, .log = rows->prediction.log};
    enum sim_outcome outcome = SIM_HELD;
    if (strcmp(rows->source->link, "position") == 0) {
        return outcome;
    }
    json_t *done = sim_must(json_object());
    SIM_FOR_COLUMNS(rule, rows->source) {
        SIM_FOR_FIELDS(field, rule) {
            check.column = rule->name;
            check.field = field->name;
            if (outcome != SIM_VIOLATED && strchr(check.field, '.') != NULL &&
                !sim_set_has(done, check.field) &&
                !sim_matchers_find(&rows->study->subject->content_ignore, check.field)) {
                outcome = sim_worse(outcome, check_field(&check));
            }
            sim_set_add(done, check.field);
        }
    }
    json_decref(done);
    return outcome;
}
