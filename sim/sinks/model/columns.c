/* Learns what each column is, as the `sources` of learned.h (table.h). */
#include "sim/sinks/model/protobuf.h"
#include "sim/sinks/model/rules.h"
#include "sim/sinks/model/table.h"

#include <stdlib.h>

enum { MANY_VALUES = 4, FEW_RECORDS = 10 };

/* A row at a moment at which it has changed, or should have. */
struct sighting {
    const json_t *row;
    const struct sim_trace *trace;
    size_t end;             /* of the records that were exported */
    const json_t *subjects; /* of the current source; NULL if it has none */
};

struct study {
    struct sim_table *table;
    struct sim_log *log;
    struct sighting *sightings;
    size_t count, capacity;
    bool is_related; /* the current source has other entities than the row's own */
};

#define FOR_SIGHTINGS(each, study)                                                                 \
    for (struct sighting *each = (study)->sightings;                                               \
         each != NULL && each != (study)->sightings + (study)->count; each++)

static void collect_sightings(struct study *study) {
    struct sim_table_run run = study->table->runs[0];
    SIM_FOR_ROWS(row, run.table) {
        const struct sim_trace *trace = sim_row_identity(run, row, study->table->identity);
        uint64_t steps = row->steps & run.seen->settled;
        for (uint32_t i = 0; trace != NULL && i < SIM_SAMPLE_STEPS; i++) {
            const struct sim_sample_step *step = &run.seen->sample->steps[i];
            bool is_new = (steps & (SIM_STEP(i) - 1)) == 0;
            bool is_due = trace->kind == SIM_TRACE_KEY && step->instance == trace->record->instance;
            if ((steps & SIM_STEP(i)) != 0 && (is_new || is_due)) {
                struct sighting next = {row->values, trace, step->end, NULL};
                study->sightings = sim_must_grow(study->sightings, &study->capacity,
                                                 study->count + 1, sizeof next);
                study->sightings[study->count++] = next;
            }
        }
    }
}

/* --- copies of fields ------------------------------------------------------------------------- */

/* All events so far, of all its subjects. */
#define FOR_EVENTS(event, sighting)                                                                \
    for (size_t s_ = 0; s_ < json_array_size((sighting)->subjects); s_++)                          \
        for (size_t e_ = 0, event;                                                                 \
             e_ < json_array_size(json_array_get((sighting)->subjects, s_)) &&                     \
             (event = sim_subject_event(json_array_get((sighting)->subjects, s_), e_)) <           \
                 (sighting)->end;                                                                  \
             e_++)

static void propose_fields(const struct study *study, const struct sighting *sighting,
                           text_view cell, struct sim_column_rule *rule) {
    const char *field;
    json_t *unused;
    FOR_EVENTS(event, sighting) {
        json_object_foreach(study->log->records[event].fields, field, unused) {
            if (sim_functions_between(sim_log_value(study->log, event, field), cell) == 0) {
                continue;
            }
            if (sim_rule_of_field(rule, field) == NULL) {
                struct sim_field_rule added = {sim_must_copy(field), UINT8_MAX, json_object()};
                SIM_APPEND(rule->fields, rule->field_count, added);
            }
            json_t *at = sim_rule_of_field(rule, field)->at;
            if (sighting->trace->kind == SIM_TRACE_KEY) {
                sim_set_add(at, "first");
                sim_set_add(at, "last");
                sim_set_add(at, sim_log_intent(study->log, event));
            }
        }
    }
}

static void drop_fields_without_function(struct sim_column_rule *rule) {
    size_t kept = 0;
    SIM_FOR_FIELDS(field, rule) {
        if (field->functions != 0) {
            rule->fields[kept++] = *field;
        } else {
            sim_field_rule_done(field);
        }
    }
    rule->field_count = kept;
}

static bool holds_at(const struct study *study, const struct sighting *sighting, const char *field,
                     const char *at, text_view cell) {
    bool holds = false;
    for (size_t i = 0; !holds && i < json_array_size(sighting->subjects); i++) {
        const json_t *subject = json_array_get(sighting->subjects, i);
        size_t event =
            sim_event_at(study->log, subject, sim_subject_count(subject, sighting->end), at);
        holds = event != SIM_NO_EVENT &&
                sim_functions_between(sim_log_value(study->log, event, field), cell) != 0;
    }
    return holds;
}

/* Keeps the fields, functions and events that also explain this cell. */
static void narrow(const struct study *study, const struct sighting *sighting, text_view cell,
                   struct sim_column_rule *rule) {
    const char *at;
    json_t *unused;
    void *next;
    SIM_FOR_FIELDS(field, rule) {
        uint32_t functions = 0;
        FOR_EVENTS(event, sighting) {
            functions |= sim_functions_between(sim_log_value(study->log, event, field->name), cell);
        }
        field->functions &= functions;
        json_object_foreach_safe(field->at, next, at, unused) {
            if (!holds_at(study, sighting, field->name, at, cell)) {
                json_object_del(field->at, at);
            }
        }
    }
    drop_fields_without_function(rule);
}

/* If the event that seemed to set the cell has happened, and the cell is still unset, another event
 * counts. So it is in a table with a row for each event. */
static void narrow_by_unset(const struct study *study, const struct sighting *sighting,
                            const struct sim_column_rule *rule) {
    const json_t *subject = json_array_get(sighting->subjects, 0);
    const char *at;
    json_t *unused;
    void *next;
    if (json_array_size(sighting->subjects) != 1) {
        return;
    }
    SIM_FOR_FIELDS(field, rule) {
        json_object_foreach_safe(field->at, next, at, unused) {
            size_t event =
                sim_event_at(study->log, subject, sim_subject_count(subject, sighting->end), at);
            if (event != SIM_NO_EVENT &&
                !sim_is_unset(sim_log_value(study->log, event, field->name))) {
                json_object_del(field->at, at);
            }
        }
    }
}

/* Whether the cell is unset, and not because an event is. */
static bool is_withheld(const struct study *study, const struct sighting *sighting,
                        const struct sim_column_rule *rule) {
    text_view cell = sim_only_value(sighting->row, rule->name);
    bool has_value = false, has_cell = !sim_is_unset(cell);
    SIM_FOR_FIELDS(field, rule) {
        FOR_EVENTS(event, sighting) {
            text_view value = sim_log_value(study->log, event, field->name);
            has_value |= !sim_is_unset(value);
            has_cell |= cell.len > 0 && text_equal(value, cell);
        }
    }
    return has_value && !has_cell;
}

/* A constant, such as a flag of 1, equals some field by chance. Among the many events of related
 * entities, so does a small number. */
static void drop_coincidences(const struct study *study, struct sim_column_rule *rule) {
    size_t values = SIZE_MAX; /* counted only if it matters */
    SIM_FOR_FIELDS(field, rule) {
        bool is_time = (field->functions & (SIM_FUNCTION_TIME | SIM_FUNCTION_DATE)) != 0;
        bool is_named = sim_resembles(rule->name, field->name);
        if (!study->is_related && (is_named || is_time)) {
            continue;
        }
        if (values == SIZE_MAX) {
            values = sim_count_values(study->table->runs[0].table, rule->name,
                                      study->is_related ? MANY_VALUES : 2);
        }
        if (values < (study->is_related && !is_named ? MANY_VALUES : 2)) {
            field->functions = 0;
        }
    }
    drop_fields_without_function(rule);
}

static void learn_copy(const struct study *study, struct sim_column_rule *rule) {
    bool has_proposed = false;
    FOR_SIGHTINGS(each, study) {
        text_view cell = sim_only_value(each->row, rule->name);
        if (!sim_is_unset(cell) && !has_proposed) {
            propose_fields(study, each, cell, rule);
            has_proposed = true;
        }
        if (!sim_is_unset(cell)) {
            narrow(study, each, cell, rule);
        }
    }
    if (rule->field_count == 0) {
        return;
    }
    drop_coincidences(study, rule);
    FOR_SIGHTINGS(each, study) {
        text_view cell = sim_only_value(each->row, rule->name);
        if (sim_is_unset(cell) && is_withheld(study, each, rule)) {
            rule->is_optional = true;
        } else if (sim_is_unset(cell) && cell.len > 0) {
            narrow_by_unset(study, each, rule);
        }
    }
}

/* --- words for intents ------------------------------------------------------------------------ */

static size_t last_event(const struct study *study, const struct sighting *sighting, size_t nth) {
    const json_t *subject = json_array_get(sighting->subjects, nth);
    return sim_event_at(study->log, subject, sim_subject_count(subject, sighting->end), "last");
}

static json_t *learn_words(const struct study *study, const char *column) {
    json_t *words = sim_must(json_object());
    const char *first = NULL;
    bool is_function = true, varies = false;
    FOR_SIGHTINGS(each, study) {
        size_t last = last_event(study, each, 0);
        if (last == SIM_NO_EVENT) {
            continue;
        }
        const char *intent = sim_log_intent(study->log, last);
        const char *word = sim_cell_class(each->row, column);
        if (!sim_set_has(words, intent)) {
            json_object_set_new(words, intent, json_string(word));
        }
        first = first != NULL ? first : word;
        varies |= strcmp(first, word) != 0;
        is_function &= text_is(sim_view(json_object_get(words, intent)), word) &&
                       strcmp(word, SIM_CLASS_OF_DATA) != 0;
    }
    if (!is_function || !varies) {
        json_decref(words);
        return NULL;
    }
    return words;
}

/* --- sources ---------------------------------------------------------------------------------- */

static bool is_explained(const struct sim_table *table, const char *column) {
    return sim_column_rule(table, column) != NULL;
}

static json_t *observed_intents(const struct study *study) {
    json_t *intents = sim_must(json_object());
    FOR_SIGHTINGS(each, study) {
        for (size_t i = 0; i < json_array_size(each->subjects); i++) {
            size_t last = last_event(study, each, i);
            if (last != SIM_NO_EVENT) {
                sim_set_add(intents, sim_log_intent(study->log, last));
            }
        }
    }
    return intents;
}

/* How many different values the column has, if all are small numbers; otherwise 0. */
static size_t count_numbers(const struct study *study, const char *column) {
    json_t *numbers = sim_must(json_object());
    bool are_small = true;
    FOR_SIGHTINGS(each, study) {
        text_view cell = sim_only_value(each->row, column);
        if (!sim_is_unset(cell)) {
            are_small &= sim_is_integer(cell) && sim_nth_number(cell, 0) < SIM_FIRST_TEXT_NUMBER;
            sim_set_add(numbers, cell.ptr);
        }
    }
    size_t count = are_small ? json_object_size(numbers) : 0;
    json_decref(numbers);
    return count;
}

/* The sightings that say something about this source. To be freed. */
static struct study study_of_source(const struct study *all, const char *type, const char *link) {
    struct study study = {all->table, all->log, .is_related = strchr(link, '.') != NULL};
    study.sightings = sim_must_zeros((all->count + 1) * sizeof *study.sightings);
    FOR_SIGHTINGS(each, all) {
        each->subjects = sim_log_linked(all->log, type, link, each->trace->number);
        if (each->subjects != NULL || study.is_related) {
            study.sightings[study.count++] = *each;
        }
    }
    return study;
}

static void add_source(const struct study *all, const char *type, const char *link) {
    struct study own = study_of_source(all, type, link), *study = &own;
    struct sim_table *table = study->table;
    struct sim_rules source = {.type = sim_must_copy(type), .link = sim_must_copy(link)};
    const char *column;
    json_t *unused;
    json_object_foreach(table->runs[0].table->columns, column, unused) {
        if (sim_set_has(table->generated, column) || sim_set_has(table->bookkeeping, column) ||
            (study->is_related && is_explained(table, column))) {
            continue;
        }
        struct sim_column_rule rule = {.name = sim_must_copy(column)};
        learn_copy(study, &rule);
        if (rule.field_count == 0 && !study->is_related && !sim_set_has(table->counters, column) &&
            !sim_is_protobuf_field(column)) { /* its small numbers follow the intent by chance */
            rule.words = learn_words(study, column);
        }
        if (rule.field_count > 0 || rule.words != NULL) {
            SIM_APPEND(source.columns, source.column_count, rule);
        } else {
            sim_column_rule_done(&rule);
        }
    }
    if (!study->is_related || source.column_count > 0) {
        source.observed = observed_intents(study);
        SIM_APPEND(table->sources, table->source_count, source);
    } else {
        sim_rules_done(&source);
    }
    free(own.sightings);
}

/* For each value type, the set of the fields in which its events name the key of some row. */
static json_t *find_links(const struct study *study) {
    json_t *links = sim_must(json_object()), *keys = sim_must(json_object()), *unused;
    struct text key = {0};
    const char *field;
    FOR_SIGHTINGS(each, study) {
        key.len = 0;
        text_int(&key, each->trace->number);
        sim_set_add(keys, text_terminate(&key));
    }
    for (size_t i = 0; i < study->log->count; i++) {
        json_object_foreach(study->log->records[i].fields, field, unused) {
            text_view value = sim_log_value(study->log, i, field);
            if (study->log->records[i].record->record_type == WG_EVENT && value.ptr != NULL &&
                strchr(field, '.') != NULL && sim_set_has(keys, value.ptr)) {
                sim_set_add(sim_member(links, sim_log_type(study->log, i)), field);
            }
        }
    }
    text_free(&key);
    json_decref(keys);
    return links;
}

static void add_related_sources(struct study *study) {
    json_t *links = find_links(study), *fields, *unused;
    const char *type, *link;
    json_object_foreach(links, type, fields) {
        json_object_foreach(fields, link, unused) {
            add_source(study, type, link);
        }
    }
    json_decref(links);
}

static bool is_named_copy(const struct sim_column_rule *rule) {
    bool is_named = false;
    SIM_FOR_FIELDS(field, rule) {
        is_named |= sim_resembles(rule->name, field->name);
    }
    return is_named;
}

/* If no rule explains the many numbers of one value type, the few of a rare type have matched by
 * chance. So it is with a running number. `studies` has one for each source. */
static void drop_rare_numbers(struct sim_table *table, const struct study *studies,
                              const char *column) {
    bool is_unexplained = false;
    for (size_t i = 0; i < table->source_count && !is_unexplained; i++) {
        is_unexplained = sim_rule_of_column(&table->sources[i], column) == NULL &&
                         count_numbers(&studies[i], column) >= MANY_VALUES;
    }
    for (size_t i = 0; i < table->source_count && is_unexplained; i++) {
        const struct sim_column_rule *rule = sim_rule_of_column(&table->sources[i], column);
        size_t count = rule != NULL ? count_numbers(&studies[i], column) : 0;
        if (count > 0 && count < FEW_RECORDS && !is_named_copy(rule)) {
            sim_remove_column_rule(&table->sources[i], column);
        }
    }
}

static void drop_rare_coincidences(const struct study *all) {
    struct sim_table *table = all->table;
    struct study *studies = sim_must_zeros(table->source_count * sizeof *studies);
    const char *column;
    json_t *unused;
    for (size_t i = 0; i < table->source_count; i++) {
        studies[i] = study_of_source(all, table->sources[i].type, table->sources[i].link);
    }
    json_object_foreach(table->runs[0].table->columns, column, unused) {
        if (is_explained(table, column)) {
            drop_rare_numbers(table, studies, column);
        }
    }
    for (size_t i = 0; i < table->source_count; i++) {
        free(studies[i].sightings);
    }
    free(studies);
}

void sim_find_columns(struct sim_table *table, struct sim_log *log) {
    struct study study = {.table = table, .log = log};
    json_t *types = sim_must(json_object()), *unused;
    const char *type;
    if (!table->has_batches) {
        collect_sightings(&study);
    }
    FOR_SIGHTINGS(each, &study) {
        sim_set_add(types, wg_value_type_name(each->trace->record->record.value_type));
    }
    json_object_foreach(types, type, unused) {
        add_source(&study, type, table->kind == SIM_TABLE_RECORDS ? "position" : "key");
    }
    if (table->source_count > 1) {
        drop_rare_coincidences(&study);
    }
    if (table->kind == SIM_TABLE_ENTITIES) {
        add_related_sources(&study);
    }
    json_decref(types);
    free(study.sightings);
}

const struct sim_column_rule *sim_column_rule(const struct sim_table *table, const char *column) {
    SIM_FOR_SOURCES(source, table) {
        if (sim_rule_of_column(source, column) != NULL) {
            return sim_rule_of_column(source, column);
        }
    }
    return NULL;
}

void sim_forget_columns(struct sim_table *table) {
    SIM_FOR_SOURCES(source, table) {
        sim_rules_done(source);
    }
    free(table->sources);
    table->sources = NULL;
    table->source_count = 0;
}
