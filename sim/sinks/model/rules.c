/* What learning and predicting have in common (rules.h). */
#include "sim/sinks/model/rules.h"

enum { LONGEST_WORD = 32, LONGEST_NUMBER = 2 };

struct sim_column_rule *sim_rule_of_column(const struct sim_rules *source, const char *column) {
    SIM_FOR_COLUMNS(each, source) {
        if (strcmp(each->name, column) == 0) {
            return each;
        }
    }
    return NULL;
}

struct sim_field_rule *sim_rule_of_field(const struct sim_column_rule *rule, const char *field) {
    for (size_t i = 0; rule != NULL && i < rule->field_count; i++) {
        if (strcmp(rule->fields[i].name, field) == 0) {
            return &rule->fields[i];
        }
    }
    return NULL;
}

void sim_remove_column_rule(struct sim_rules *source, const char *column) {
    struct sim_column_rule *rule = sim_rule_of_column(source, column);
    if (rule != NULL) {
        sim_column_rule_done(rule);
        source->column_count--;
        memmove(rule, rule + 1,
                (size_t)(source->columns + source->column_count - rule) * sizeof *rule);
    }
}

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

bool sim_row_names(struct sim_log *log, const struct sim_rules *source, const json_t *row,
                   const json_t *subject, const char *except) {
    const char *const *names = sim_name_fields;
    if (!sim_is_related(source)) {
        return true;
    }
    SIM_FOR_COLUMNS(rule, source) {
        text_view cell = sim_only_value(row, rule->name);
        bool is_name = false, is_own = cell.ptr == NULL || strcmp(rule->name, except) == 0;
        for (size_t i = 0; !is_own && names[i] != NULL; i++) {
            if (sim_rule_of_field(rule, names[i]) != NULL) {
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

bool sim_row_is_open(const struct sim_rules *source, const json_t *row) {
    const char *column;
    json_t *classes;
    json_object_foreach(source->open, column, classes) {
        const char *class = sim_cell_class(row, column);
        bool is_number = sim_has_digit(text_of(class)); /* such as one of the first positions */
        if (!sim_set_has(classes, class) &&
            !(is_number && sim_set_has(classes, SIM_CLASS_OF_DATA))) {
            return false;
        }
    }
    return source->open != NULL;
}
