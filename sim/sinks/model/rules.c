/* What learning and predicting have in common (rules.h). */
#include "sim/sinks/model/rules.h"

enum { LONGEST_WORD = 32, LONGEST_NUMBER = 2 };

size_t sim_event_at(const struct sim_log *log, const json_t *subject, size_t count,
                    const char *at) {
    bool is_last = strcmp(at, "last") == 0;
    if (count > 0 && strcmp(at, "first") == 0) {
        return sim_subject_event(subject, 0);
    }
    while (count-- > 0) {
        size_t event = sim_subject_event(subject, count);
        if (is_last || strcmp(sim_log_intent(log, event), at) == 0) {
            return event;
        }
    }
    return SIM_NO_EVENT;
}

const char *sim_subject_kind(struct sim_log *log, const json_t *subject, size_t count,
                             struct text *kind) {
    size_t last = sim_subject_event(subject, count - 1);
    kind->len = 0;
    sim_put_printable(kind, sim_log_value(log, last, "value.bpmnElementType"), SIZE_MAX);
    text_format(kind, " %s", sim_log_intent(log, last));
    return text_terminate(kind);
}

const char *sim_add_subject_name(struct sim_log *log, const json_t *subject, struct text *kind) {
    text_add(kind, " ");
    sim_put_printable(kind, sim_log_value(log, sim_subject_event(subject, 0), "value.name"),
                      SIZE_MAX);
    return text_terminate(kind);
}

static bool may_have(struct sim_log *log, const json_t *subject, const char *field,
                     text_view cell) {
    bool has = false;
    for (size_t i = 0; !has && i < json_array_size(subject); i++) {
        text_view value = sim_log_value(log, sim_subject_event(subject, i), field);
        has = sim_functions_between(value, cell) != 0 || sim_may_alter(field, value, cell, false);
    }
    return has;
}

const char *const sim_name_fields[] = {"value.name", "value.elementId", "value.type", NULL};

bool sim_row_names(struct sim_log *log, const json_t *source, const json_t *row,
                   const json_t *subject, const char *except) {
    const char *const *names = sim_name_fields;
    const char *column;
    json_t *rule;
    if (!sim_is_related(source)) {
        return true;
    }
    json_object_foreach(json_object_get(source, "columns"), column, rule) {
        text_view cell = sim_only_value(row, column);
        bool is_name = false, is_own = cell.ptr == NULL || strcmp(column, except) == 0;
        for (size_t i = 0; !is_own && names[i] != NULL; i++) {
            if (sim_set_has(json_object_get(rule, "fields"), names[i])) {
                is_name = true;
                is_own = may_have(log, subject, names[i], cell);
            }
        }
        if (is_name && !is_own) {
            return false;
        }
    }
    return true;
}

const char *sim_cell_class(const json_t *row, const char *column) {
    const json_t *values = json_object_get(row, column);
    text_view cell = sim_only_value(row, column);
    bool is_word = cell.len <= (sim_has_digit(cell) ? LONGEST_NUMBER : LONGEST_WORD);
    for (size_t i = 0; is_word && i < cell.len; i++) {
        is_word = cell.ptr[i] >= ' ' && cell.ptr[i] <= '~';
    }
    return json_array_size(values) == 0  ? ""
           : is_word && cell.ptr != NULL ? cell.ptr
                                         : SIM_CLASS_OF_DATA;
}

bool sim_row_is_open(const json_t *source, const json_t *row) {
    const char *column;
    json_t *classes;
    json_object_foreach(json_object_get(source, "open"), column, classes) {
        const char *class = sim_cell_class(row, column);
        bool is_number = sim_has_digit(text_of(class)); /* such as one of the first positions */
        if (!sim_set_has(classes, class) &&
            !(is_number && sim_set_has(classes, SIM_CLASS_OF_DATA))) {
            return false;
        }
    }
    return sim_set_has(source, "open");
}
