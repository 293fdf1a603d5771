/* Finds two entities that share one row where others have their own, such as variables of one name
 * in two scopes. Three experiments tell that from a filter and from an aggregate: each entity alone
 * gets a row with its own value, and both together leave nothing that combines them. */
#include "sim/storage_checks/checks/interventions.h"
#include "sim/sinks/model/model.h"
#include "sim/sinks/model/rules.h"

struct pair {
    const struct sim_source_rows *of;
    json_t *namesakes; /* with the same parent; the first is one of the two */
    json_t *other;
    const char *column; /* in which they should differ */
};

static bool differ_in(struct sim_log *log, const json_t *one, const json_t *other,
                      const char *field) {
    return !text_equal(sim_log_value(log, sim_last(one), field),
                       sim_log_value(log, sim_last(other), field));
}

/* For each of the names that tell the children of one parent apart, an array of subjects. */
static json_t *group_by_name(const struct sim_source_rows *of, const json_t *subjects) {
    json_t *groups = sim_must(json_object());
    struct text name = {0};
    for (size_t i = 0; i < json_array_size(subjects); i++, name.len = 0) {
        json_t *subject = json_array_get(subjects, i);
        SIM_FOR_COLUMNS(rule, of->source) {
            for (const char *const *field = sim_name_fields; *field != NULL; field++) {
                if (sim_rule_of_field(rule, *field) != NULL) {
                    text_put(&name, sim_log_value(of->prediction.log, sim_last(subject), *field));
                }
            }
        }
        if (name.len > 0 && !sim_set_has(groups, text_terminate(&name))) {
            json_object_set_new_nocheck(groups, name.ptr, json_array());
        }
        json_array_append(json_object_get(groups, text_terminate(&name)), subject);
    }
    text_free(&name);
    return groups;
}

/* Times and positions do not count: a row may well keep only the first or the last. */
static bool choose_other(struct pair *pair) {
    const json_t *first = json_array_get(pair->namesakes, 0);
    for (size_t i = 1; i < json_array_size(pair->namesakes); i++) {
        pair->other = json_array_get(pair->namesakes, i);
        SIM_FOR_COLUMNS(rule, pair->of->source) {
            const char *field = sim_rule_of_field(rule, "key") != NULL ? "key" : "value.value";
            pair->column = rule->name;
            if (sim_rule_of_field(rule, field) != NULL &&
                differ_in(pair->of->prediction.log, first, pair->other, field)) {
                return true;
            }
        }
    }
    return false;
}

static json_t *rows_of_pair(const struct pair *pair, const struct sim_table_rows *all) {
    struct sim_prediction prediction = pair->of->prediction;
    prediction.rows = all;
    return sim_rows_of_subject(
        &prediction, &(struct sim_miss){.source = pair->of->source, .subject = pair->other});
}

/* Exports the instance with only these of the namesakes. NULL unless they get exactly one row. */
static json_t *row_with(const struct pair *pair, const json_t *one, const json_t *other) {
    bool *is_omitted = sim_other_instances(pair->of->prediction.log, sim_last(one));
    for (size_t i = 0; i < json_array_size(pair->namesakes); i++) {
        const json_t *subject = json_array_get(pair->namesakes, i);
        for (size_t k = 0; k < json_array_size(subject); k++) {
            is_omitted[sim_subject_event(subject, k)] = subject != one && subject != other;
        }
    }
    const struct sim_reference *run =
        sim_run_without(pair->of->study, SIM_WITHOUT_NAMESAKES, is_omitted);
    struct sim_table_rows all = sim_rows_of_table(&run->state, pair->of->prediction.table);
    json_t *rows = rows_of_pair(pair, &all);
    json_t *row = json_array_size(rows) == 1 ? json_incref(json_array_get(rows, 0)) : NULL;
    json_decref(rows);
    sim_table_rows_free(&all);
    return row;
}

static bool is_same_cell(const json_t *one, const json_t *other, const char *column) {
    return json_equal(json_object_get(one, column), json_object_get(other, column)) != 0;
}

static bool overwrite_each_other(const struct pair *pair) {
    const json_t *first = json_array_get(pair->namesakes, 0);
    const json_t *bookkeeping = pair->of->prediction.table->bookkeeping;
    json_t *other = row_with(pair, pair->other, NULL), *unused;
    json_t *one = other != NULL ? row_with(pair, first, NULL) : NULL;
    bool differ = one != NULL && !is_same_cell(one, other, pair->column);
    json_t *both = differ ? row_with(pair, first, pair->other) : NULL;
    bool is_so = both != NULL;
    const char *column;
    json_object_foreach(both, column, unused) {
        is_so &= is_same_cell(both, one, column) || is_same_cell(both, other, column) ||
                 sim_set_has(bookkeeping, column);
    }
    json_decref(one);
    json_decref(other);
    json_decref(both);
    return is_so;
}

static enum sim_outcome examine(const struct pair *pair) {
    const struct sim_subject *subject = pair->of->study->subject;
    const struct sim_log_record *all = pair->of->prediction.log->records;
    const struct sim_log_record *one = &all[sim_last(json_array_get(pair->namesakes, 0))];
    const struct sim_log_record *other = &all[sim_last(pair->other)];
    if (!overwrite_each_other(pair)) {
        return SIM_HELD;
    }
    struct sim_place place = sim_place_of(subject, pair->of->table, one->record->key, pair->column);
    snprintf(place.field, sizeof place.field, "%s.key", pair->of->source->type);
    struct text names = {0};
    sim_describe_event(one->record, one->partition, &names);
    text_format(&names, " and %lld", (long long)other->record->key);
    sim_violated(subject, SIM_MISMATCH_SHARED_ROW, &place,
                 "%s: %s have the same name or ID within their instance, and share one row; each "
                 "alone is stored with its own `%s`",
                 place.table, text_terminate(&names), place.column);
    text_free(&names);
    return SIM_VIOLATED;
}

static bool is_declared(const struct sim_source_rows *of) {
    const struct sim_patterns *declared = &of->study->subject->options->selects_by;
    bool is_found = false;
    for (uint32_t i = 0; i < declared->count; i++) {
        const char *field = sim_declared_field(declared->items[i], of->source->type);
        is_found |= field != NULL && (strcmp(field, "key") == 0 || strcmp(field, "scopeKey") == 0);
    }
    return is_found;
}

static bool find_pair(struct pair *pair, json_t *groups) {
    const char *name;
    json_object_foreach(groups, name, pair->namesakes) {
        json_t *rows = choose_other(pair) ? rows_of_pair(pair, pair->of->prediction.rows) : NULL;
        size_t count = json_array_size(rows);
        json_decref(rows);
        if (count == 1) {
            return true;
        }
    }
    return false;
}

/* The key of a table is the same for all its rows, so one pair decides. */
enum sim_outcome sim_check_shared_rows(const struct sim_source_rows *rows) {
    if (!sim_is_related(rows->source) || !rows->prediction.table->has_parts || is_declared(rows)) {
        return SIM_HELD;
    }
    json_t *all = sim_log_subjects(rows->prediction.log, rows->source->type, rows->source->link),
           *subjects;
    const char *parent;
    json_object_foreach(all, parent, subjects) {
        json_t *groups = group_by_name(rows, subjects);
        struct pair pair = {.of = rows};
        bool is_found = find_pair(&pair, groups);
        enum sim_outcome outcome = is_found ? examine(&pair) : SIM_HELD;
        json_decref(groups);
        if (is_found) {
            return outcome;
        }
    }
    return SIM_HELD;
}
