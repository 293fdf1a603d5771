/* Compares one cell with the events that it should copy (rules.h). The sample log may have left
 * several fields and events possible, and any of them may explain the cell. */
#include "sim/sinks/model/rules.h"

#include "exporters/common/json_scan.h"

enum verdict { NO_CLAIM, WRONG, ALLOWED };

struct check {
    const struct sim_prediction *prediction;
    struct sim_miss *miss;
    const struct sim_column_rule *rule;
    text_view cell; /* `ptr` is NULL unless it has one value */
    bool is_wrong, is_allowed;
    bool has_source; /* in some event, whether the rule names it or not */
};

static bool has_integer(const json_t *cells, text_view integer) {
    bool has = false;
    for (size_t i = 0; i < json_array_size(cells); i++) {
        text_view cell = sim_view(json_array_get(cells, i));
        has |= !sim_is_number(cell) || sim_is_same_integer(integer, cell);
    }
    return has;
}

/* An object or an array is spread over columns. Returns a cell that lacks one of its integers. */
static text_view changed_integer(const json_t *row, const char *column, text_view document) {
    json_t *wanted = sim_must(json_object()), *values;
    text_view changed = TEXT_NONE;
    const char *name;
    sim_leaves_visit(column, document, sim_values_add, wanted);
    json_object_foreach(wanted, name, values) {
        const json_t *cells = json_object_get(row, name);
        for (size_t i = 0;
             json_array_size(cells) == json_array_size(values) && i < json_array_size(values);
             i++) {
            text_view value = sim_view(json_array_get(values, i));
            if (sim_is_integer(value) && !has_integer(cells, value)) {
                changed = sim_view(json_array_get(cells, i));
            }
        }
    }
    json_decref(wanted);
    return changed;
}

/* A column for numbers may round a variable that another column holds exactly. */
static bool is_elsewhere(json_t *row, text_view value) {
    const char *column;
    json_t *unused;
    bool is_found = false;
    json_object_foreach(row, column, unused) {
        is_found |= sim_functions_between(value, sim_only_value(row, column)) != 0;
    }
    return is_found;
}

/* The sample log is of a single day, which may also be that of the server's clock. */
static bool is_day_of_sample(const struct check *check, uint32_t functions) {
    return (functions & SIM_FUNCTION_DATE) != 0 &&
           sim_functions_between(text_of(check->prediction->table->time), check->cell) != 0;
}

static enum verdict compare(struct check *check, const char *field, uint32_t functions,
                            text_view value) {
    text_view cell = check->cell;
    json_t *row = check->miss->row;
    bool is_null = json_is_array(json_object_get(row, check->miss->column)) &&
                   json_array_size(json_object_get(row, check->miss->column)) == 0;
    if ((sim_functions_between(value, cell) & functions) != 0) {
        return ALLOWED;
    }
    if (value.ptr == NULL || (sim_is_variable(field) && text_is(value, "null"))) {
        return NO_CLAIM;
    }
    if (sim_is_unset(value)) {
        return sim_is_unset(cell) ? ALLOWED : NO_CLAIM;
    }
    if (sim_is_variable(field) && (scan_begins(value, '{') || scan_begins(value, '['))) {
        return changed_integer(row, check->miss->column, value).ptr != NULL ? WRONG : ALLOWED;
    }
    bool is_allowed = (cell.ptr == NULL && !is_null) ||
                      (sim_is_unset(cell) && check->rule->is_optional) ||
                      (sim_is_variable(field) && is_elsewhere(row, value)) ||
                      is_day_of_sample(check, functions) ||
                      sim_may_alter(field, value, cell, check->prediction->is_sample);
    return is_allowed ? ALLOWED : WRONG;
}

static void suspect(struct check *check, json_t *subject, size_t event, const char *field) {
    struct sim_miss *miss = check->miss;
    miss->subject = subject;
    miss->event = event;
    miss->field = field;
    miss->expected = sim_log_value(check->prediction->log, event, field);
    miss->cell = check->cell;
    if (scan_begins(miss->expected, '{') || scan_begins(miss->expected, '[')) {
        text_view changed = changed_integer(miss->row, miss->column, miss->expected);
        miss->cell = changed.ptr != NULL ? changed : miss->cell;
    }
}

static bool is_selected(const struct check *check, json_t *at, const json_t *subject,
                        size_t event) {
    const char *name;
    json_t *unused;
    bool is_found = json_object_size(at) == 0 || check->prediction->is_sample;
    json_object_foreach(at, name, unused) {
        is_found = is_found || sim_event_at(check->prediction->log, subject,
                                            json_array_size(subject), name) == event;
    }
    return is_found;
}

/* From the last event backwards, so that the latest wrong one is reported. */
static void check_field(struct check *check, json_t *subject, const struct sim_field_rule *rule) {
    const char *field = rule->name;
    for (size_t i = json_array_size(subject); !check->is_allowed && i-- > 0;) {
        size_t event = sim_subject_event(subject, i);
        text_view value = sim_log_value(check->prediction->log, event, field);
        enum verdict verdict = compare(check, field, rule->functions, value);
        bool counts = verdict != NO_CLAIM && is_selected(check, rule->at, subject, event);
        if (counts && verdict == WRONG && !check->is_wrong) {
            suspect(check, subject, event, field);
            check->is_wrong = true;
        }
        check->is_allowed = counts && verdict == ALLOWED;
        check->has_source |= verdict == ALLOWED && !sim_is_unset(value);
    }
}

/* The sample log does not show whether the exporter handles such an event at all. */
static bool rests_on_new_intent(const struct check *check) {
    const struct sim_miss *miss = check->miss;
    return miss->event != sim_subject_event(miss->subject, 0) &&
           !sim_set_has(miss->source->observed,
                        sim_log_intent(check->prediction->log, miss->event));
}

static bool is_wrong_word(const struct sim_prediction *prediction, const json_t *words,
                          json_t *subject, struct sim_miss *miss) {
    size_t last = sim_subject_event(subject, json_array_size(subject) - 1);
    miss->kind = SIM_MISS_WORD;
    miss->subject = subject;
    miss->event = last;
    miss->field = "intent";
    miss->expected = sim_view(json_object_get(words, sim_log_intent(prediction->log, last)));
    miss->cell = sim_only_value(miss->row, miss->column);
    return miss->expected.ptr != NULL && miss->cell.ptr != NULL &&
           !text_equal(miss->expected, miss->cell);
}

bool sim_cell_is_wrong(const struct sim_prediction *prediction, const json_t *subjects,
                       struct sim_miss *miss) {
    const struct sim_column_rule *rule = sim_rule_of_column(miss->source, miss->column);
    struct check check = {prediction, miss, rule, .cell = sim_only_value(miss->row, miss->column)};
    if (rule->words != NULL) {
        return is_wrong_word(prediction, rule->words, json_array_get(subjects, 0), miss);
    }
    for (size_t i = 0; !check.is_allowed && i < json_array_size(subjects); i++) {
        json_t *subject = json_array_get(subjects, i);
        if (sim_row_names(prediction->log, miss->source, miss->row, subject, miss->column)) {
            SIM_FOR_FIELDS(field, rule) {
                check_field(&check, subject, field);
            }
        }
    }
    miss->kind = !check.has_source                               ? SIM_MISS_VALUE
                 : check.is_wrong && rests_on_new_intent(&check) ? SIM_MISS_IGNORED
                                                                 : SIM_MISS_STALE;
    return check.is_wrong && !check.is_allowed;
}
