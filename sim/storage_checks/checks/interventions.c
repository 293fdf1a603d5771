/* See interventions.h. Each function that builds a log returns false if nothing would change. */
#include "sim/storage_checks/checks/interventions.h"

#include "exporters/common/json_scan.h"
#include "reports/import/import_record.h"
#include "sim/base/epoch.h"
#include "sim/exporter_host/isolation/lenient_json.h"
#include "sim/storage_checks/document_compare.h"
#include "sim/sinks/model/functions.h"
#include "sim/sinks/model/model.h"
#include "sim/world/spec/domain.h"
#include "sim/world/spec/rewrite.h"
#include "sim/world/spec/stand_in.h"

#include <ctype.h>

#define PLAIN_TEXT "plain"
#define TWO_DAYS_MS INT64_C(172800000)
#define UNUSED_KEY ((INT64_C(1) << 51) + 999999999)
enum { PLAIN_NUMBER = 7, LONGEST_WORD = 24, NUMBER_BYTES = 24 };

/* --- replacing values in the events of an entity ---------------------------------------------- */

/* Returns the new value of that member of a record's value, or NULL if it stays. */
typedef json_t *replacer(const struct sim_change *change, const char *name, json_t *value);

static const struct sim_offered_record *original(const struct sim_change *change, size_t index) {
    return change->study->feed->records[index];
}

static void keep(struct sim_change *change, size_t index) {
    const struct sim_offered_record *each = original(change, index);
    sim_offered_add(&change->records, each->partition, &each->record);
}

static json_t *parse_event(const struct sim_change *change, size_t index) {
    struct text json = {0};
    sim_offered_json(original(change, index), &json);
    json_t *record = sim_json_lenient(text_all(&json), JSON_ALLOW_NUL);
    text_free(&json);
    return record;
}

static bool can_hold(const struct wg_record *record, const char *name, const json_t *value) {
    const char *type = wg_value_type_name(record->value_type);
    struct sim_domain domain = sim_domain_of_member(type != NULL ? type : "", text_of(name));
    return (sim_domain_is_free(&domain) || domain.syntax == SIM_SYNTAX_KEY) &&
           (json_is_object(value) || sim_domain_has(&domain, value));
}

static bool add_replaced(struct sim_change *change, size_t index, replacer *replace) {
    const struct sim_offered_record *each = original(change, index);
    json_t *json = parse_event(change, index), *members = json_object_get(json, "value"), *value;
    struct wg_record record = each->record;
    struct wg_imported imported = {0};
    char why[WG_IMPORT_WHY_BYTES];
    const char *name;
    bool is_changed = false;
    json_object_foreach(members, name, value) {
        json_t *replaced = replace(change, name, value);
        is_changed |= replaced != NULL && can_hold(&record, name, replaced) &&
                      json_object_set(members, name, replaced) == 0;
        json_decref(replaced);
    }
    is_changed = is_changed && wg_import_record(json, &imported, why);
    record.value = is_changed ? imported.record.value : record.value;
    sim_offered_add(&change->records, each->partition, &record);
    wg_imported_free(&imported);
    json_decref(json);
    return is_changed;
}

static bool replace_in_entity(struct sim_change *change, replacer *replace) {
    const json_t *events = change->miss->subject;
    bool is_changed = false;
    for (size_t i = 0, next = 0; i < change->study->feed->count; i++) {
        if (next < json_array_size(events) && sim_subject_event(events, next) == i) {
            is_changed |= add_replaced(change, i, replace);
            next++;
        } else {
            keep(change, i);
        }
    }
    return is_changed;
}

/* --- the value of a cell ---------------------------------------------------------------------- */

static int64_t sample_time(const struct sim_change *change) {
    return scan_int_or(text_of(change->prediction->table->time), 0);
}

static int64_t ordinary_time(const struct sim_change *change) {
    return sim_ordinary_date_ms(change->study->subject->scenario->cluster.present_ms);
}

/* A value of the same type. That of a variable is JSON in a string. */
static json_t *ordinary(const struct sim_change *change, const char *name, const json_t *value) {
    text_view text = sim_view(value);
    if (json_is_string(value) && strcmp(name, "value") == 0) {
        return scan_begins(text, '"') ? json_string("\"" PLAIN_TEXT "\"")
                                      : json_sprintf("%d", PLAIN_NUMBER);
    }
    if (!json_is_integer(value)) {
        return json_string(PLAIN_TEXT);
    }
    int other = scan_int_or(change->miss->cell, 0) == PLAIN_NUMBER; /* the cell must change */
    char digits[NUMBER_BYTES];
    snprintf(digits, sizeof digits, "%lld", (long long)json_integer_value(value));
    return json_integer(sim_is_key(text_of(digits))    ? UNUSED_KEY
                        : sim_is_time(text_of(digits)) ? ordinary_time(change)
                                                       : PLAIN_NUMBER + other);
}

static bool is_expected(const struct sim_change *change, const json_t *value) {
    if (!json_is_string(value)) {
        return json_is_integer(value) && sim_is_integer(change->miss->expected) &&
               json_integer_value(value) == scan_int_or(change->miss->expected, 0);
    }
    json_t *normal = sim_normal_value(sim_view(value));
    bool is_same = text_equal(sim_view(normal), change->miss->expected);
    json_decref(normal);
    return is_same;
}

/* In every field that has it, because the column may copy any of them. */
static json_t *replace_expected(const struct sim_change *change, const char *name, json_t *value) {
    bool is_changed = false;
    const char *member;
    json_t *inner;
    json_object_foreach(value, member, inner) {
        json_t *replaced = replace_expected(change, "", inner);
        is_changed |= replaced != NULL && json_object_set_new(value, member, replaced) == 0;
    }
    return is_changed                   ? json_incref(value)
           : is_expected(change, value) ? ordinary(change, name, value)
                                        : NULL;
}

/* Like those of the sample log. The user's own names may have a meaning for the exporter. */
static bool is_ordinary(text_view value) {
    if (sim_is_integer(value)) {
        int64_t number = scan_int_or(value, 0);
        return number <= INT8_MAX || (sim_is_key(value) && number <= SIM_EXACT_IN_DOUBLE);
    }
    value = scan_text(value);
    bool is_word = value.len <= LONGEST_WORD;
    for (size_t i = 0; is_word && i < value.len; i++) {
        is_word = isalnum((unsigned char)value.ptr[i]) || value.ptr[i] == '-';
    }
    return is_word;
}

static bool add_shifted(struct sim_change *change, int64_t ms, int64_t positions) {
    for (size_t i = 0; i < change->study->feed->count; i++) {
        struct wg_record record = original(change, i)->record;
        int64_t shifted = record.timestamp_ms + ms;
        record.timestamp_ms = shifted < 0                       ? 0
                              : shifted > SIM_LAST_TIMESTAMP_MS ? SIM_LAST_TIMESTAMP_MS
                                                                : shifted;
        record.position -= positions;
        sim_offered_add(&change->records, original(change, i)->partition, &record);
    }
    return true;
}

static int64_t lowest_position(const struct sim_feed *feed) {
    int64_t lowest = INT64_MAX;
    for (size_t i = 0; i < feed->count; i++) {
        int64_t position = feed->records[i]->record.position;
        lowest = position < lowest ? position : lowest;
    }
    return lowest;
}

/* The value that the cell should have is an ordinary one. Times and positions move together. */
static bool with_ordinary_value(struct sim_change *change) {
    const struct sim_miss *miss = change->miss;
    const struct sim_scenario *scenario = change->study->subject->scenario;
    int64_t number = scan_int_or(miss->expected, 0);
    if (sim_is_time(miss->expected) && llabs(number - sample_time(change)) < TWO_DAYS_MS) {
        return false; /* or the verdict would depend on today; other cases have fixed dates */
    }
    if (strcmp(miss->field, "timestamp") == 0) {
        text_add(&change->words, "on another day");
        return sim_is_time(miss->expected) &&
               add_shifted(change, ordinary_time(change) - number, 0);
    }
    if (strcmp(miss->field, "position") == 0) {
        text_add(&change->words, "with lower positions");
        return number > INT32_MAX &&
               add_shifted(change, 0, lowest_position(change->study->feed) - 1);
    }
    text_add(&change->words, "with an ordinary value in its place");
    return (scenario->rewrites != NULL || scenario->stand_in_count > 0 ||
            !is_ordinary(miss->expected)) &&
           replace_in_entity(change, replace_expected);
}

/* --- drawn values ----------------------------------------------------------------------------- */

static bool is_drawn(const struct sim_rewrites *all, const char *name, const json_t *value) {
    json_t *parsed = strcmp(name, "value") == 0 && json_is_string(value)
                         ? sim_json_lenient(sim_view(value), JSON_ALLOW_NUL)
                         : NULL;
    bool any = false;
    for (const struct sim_rewrite *each = all->items; each < all->items + all->count; each++) {
        if (each->kind == SIM_REWRITE_TEXT || each->kind == SIM_REWRITE_VARIABLE) {
            json_t *given = sim_json_lenient(text_of(each->json), JSON_ALLOW_NUL);
            any |= each->kind == SIM_REWRITE_TEXT ? json_equal(given, value) != 0
                                                  : json_equal(given, parsed) != 0;
            json_decref(given);
        }
    }
    json_decref(parsed);
    return any;
}

static bool is_declared(const struct sim_change *change, const char *name) {
    const struct sim_patterns *declared = &change->study->subject->options->selects_by;
    const char *type = sim_log_type(change->prediction->log, change->miss->event);
    bool any = false;
    for (uint32_t i = 0; i < declared->count; i++) {
        const char *field = sim_declared_field(declared->items[i], type);
        any |= field != NULL && strcmp(field, name) == 0;
    }
    return any;
}

static json_t *replace_drawn(const struct sim_change *change, const char *name, json_t *value) {
    return is_drawn(change->study->subject->scenario->rewrites, name, value) &&
                   !is_declared(change, name)
               ? ordinary(change, name, value)
               : NULL;
}

/* Returns whether the event has any that `replace` changes. */
static bool name_fields(struct sim_change *change, replacer *replace) {
    json_t *json = parse_event(change, change->miss->event), *value;
    const char *name, *type = sim_log_type(change->prediction->log, change->miss->event);
    size_t count = 0;
    json_object_foreach(json_object_get(json, "value"), name, value) {
        json_t *replaced = replace(change, name, value);
        if (replaced != NULL) {
            text_format(&change->words, "%s%s.%s", count++ == 0 ? " in " : ", ", type, name);
            snprintf(change->field, sizeof change->field, "%s.%s", type, name);
        }
        json_decref(replaced);
    }
    if (count > 1) {
        change->field[0] = '\0';
    }
    json_decref(json);
    return count > 0;
}

/* Replaces what `rewrite` has put into the entity, except in the fields of `selectsBy`. */
static bool with_ordinary_entity(struct sim_change *change) {
    if (change->study->subject->scenario->rewrites == NULL ||
        !replace_in_entity(change, replace_drawn)) {
        return false;
    }
    text_add(&change->words, "with ordinary values");
    name_fields(change, replace_drawn);
    return true;
}

/* A variable's value counts only if it is a text, because a filter may select by its type. */
static json_t *replace_unusual(const struct sim_change *change, const char *name, json_t *value) {
    text_view text = sim_view(value);
    bool is_text = json_is_string(value) && (strcmp(name, "value") != 0 || scan_begins(text, '"'));
    return is_text && !is_ordinary(text) && !text_is(text, "<default>") &&
                   !is_declared(change, name)
               ? ordinary(change, name, value)
               : NULL;
}

uint32_t sim_generated_entry(const struct sim_scenario *scenario, const struct wg_record *record) {
    for (uint32_t i = 0; i < scenario->stand_in_count; i++) {
        const struct sim_stand_in *each = &scenario->stand_ins[i];
        if (each->is_generated != 0 && each->record.value_type == record->value_type &&
            each->record.value.len == record->value.len &&
            memcmp(each->record.value.ptr, record->value.ptr, record->value.len) == 0) {
            return i + 1;
        }
    }
    return 0;
}

/* In all generated records, so that one run serves for all missing rows. */
static bool with_ordinary_texts(struct sim_change *change) {
    const struct sim_scenario *scenario = change->study->subject->scenario;
    text_add(&change->words, "with ordinary values");
    if (sim_generated_entry(scenario, &original(change, change->miss->event)->record) == 0 ||
        !name_fields(change, replace_unusual)) {
        return false;
    }
    for (size_t i = 0; i < change->study->feed->count; i++) {
        if (sim_generated_entry(scenario, &original(change, i)->record) != 0) {
            add_replaced(change, i, replace_unusual);
        } else {
            keep(change, i);
        }
    }
    return true;
}

/* --- the values of another instance ----------------------------------------------------------- */

/* Keys and times are the large numbers, and arrays hold paths of keys. */
static json_t *replace_by_twin(const struct sim_change *change, const char *name, json_t *value) {
    if (json_is_array(value) || json_integer_value(value) >= SIM_EPOCH_MS) {
        return NULL;
    }
    json_t *twin = parse_event(change, change->twin);
    json_t *other = json_incref(json_object_get(json_object_get(twin, "value"), name));
    json_decref(twin);
    return other;
}

/* Moves `twin` to the instance's first unused record of the same kind. */
static bool find_counterpart(struct sim_change *change, const struct wg_record *record,
                             wg_key instance, bool *is_used) {
    for (size_t i = 0; i < change->study->feed->count; i++) {
        const struct wg_record *each = &original(change, i)->record;
        if (!is_used[i] && each->record_type == record->record_type &&
            each->value_type == record->value_type && each->intent == record->intent &&
            sim_log_instance(change->prediction->log, i) == instance) {
            change->twin = i;
            return is_used[i] = true;
        }
    }
    return false;
}

static bool with_values_of_twin(struct sim_change *change) {
    struct sim_log *log = change->prediction->log;
    wg_key own = sim_log_instance(log, change->miss->event);
    wg_key other = sim_log_instance(log, change->twin);
    bool *is_used = sim_must_zeros(log->count * sizeof *is_used);
    for (size_t i = 0; i < log->count; i++) {
        if (sim_log_instance(log, i) == own &&
            find_counterpart(change, log->records[i].record, other, is_used)) {
            add_replaced(change, i, replace_by_twin);
        } else {
            keep(change, i);
        }
    }
    free(is_used);
    return true;
}

/* --- the history ------------------------------------------------------------------------------ */

/* The entity ends in a way that is known to close its row. */
static bool with_other_ending(struct sim_change *change) {
    struct wg_record ending = original(change, change->miss->event)->record;
    const json_t *closing = change->miss->source->closing;
    uint8_t own = ending.intent;
    for (ending.intent = 0; ending.intent < UINT8_MAX; ending.intent++) {
        const char *intent = wg_intent_name(ending.value_type, ending.intent);
        if (ending.intent != own && sim_set_has(closing, intent)) {
            text_format(&change->words, "if it ends with %s", intent);
            for (size_t i = 0; i < change->study->feed->count; i++) {
                const struct sim_offered_record *each = original(change, i);
                sim_offered_add(&change->records, each->partition,
                                i == change->miss->event ? &ending : &each->record);
            }
            return true;
        }
    }
    return false;
}

/* Other process instances are missing, apart from those that call it or that it calls. */
static bool with_one_instance(struct sim_change *change) {
    struct sim_log *log = change->prediction->log;
    int64_t own = sim_log_root(log, change->miss->event);
    bool is_changed = false;
    if (own <= 0 || (change->study->subject->scenario->stand_in_count > 0 &&
                     change->miss->kind != SIM_MISS_ROW)) {
        return false;
    }
    for (size_t i = 0; i < change->study->feed->count; i++) {
        int64_t root = sim_log_root(log, i);
        if (root <= 0 || root == own) {
            keep(change, i);
        }
        is_changed |= root > 0 && root != own;
    }
    text_add(&change->words, "without the records of other instances");
    return is_changed;
}

static json_t *replace_probed(const struct sim_change *change, const char *name, json_t *value) {
    const char *dot = strrchr(change->miss->field, '.');
    return dot != NULL && strcmp(name, dot + 1) == 0 && json_is_integer(value) &&
                   is_expected(change, value)
               ? json_integer(json_integer_value(value) + SIM_PROBE_STEP)
               : NULL;
}

/* As with_one_instance, and the expected number is higher wherever that field has it. */
static bool with_probed_number(struct sim_change *change) {
    struct sim_log *log = change->prediction->log;
    bool *is_omitted = sim_other_instances(log, change->miss->event), is_changed = false;
    for (size_t i = 0; i < log->count; i++) {
        is_changed |= !is_omitted[i] && add_replaced(change, i, replace_probed);
    }
    free(is_omitted);
    return is_changed;
}

bool *sim_other_instances(struct sim_log *log, size_t index) {
    bool *is_other = sim_must_zeros(log->count * sizeof *is_other);
    wg_key own = sim_log_root(log, index);
    for (size_t i = 0; i < log->count; i++) {
        wg_key root = sim_log_root(log, i);
        is_other[i] = root > 0 && root != own;
    }
    return is_other;
}

const struct sim_reference *sim_run_without(const struct sim_study *study,
                                            enum sim_experiment experiment, bool *is_omitted) {
    struct sim_feed rest = {sim_must_zeros(study->feed->count * sizeof(void *)), 0};
    for (size_t i = 0; i < study->feed->count; i++) {
        rest.records[rest.count] = study->feed->records[i];
        rest.count += !is_omitted[i];
    }
    const struct sim_reference *run = sim_experiment(
        study->subject, experiment, (struct sim_trial){&rest, .delivery = study->plain->delivery});
    free(rest.records);
    free(is_omitted);
    return run;
}

const struct sim_reference *sim_intervene(struct sim_change *change,
                                          enum sim_experiment experiment) {
    static bool (*const builders[SIM_EXPERIMENT_COUNT])(struct sim_change * change) = {
        [SIM_WITH_ORDINARY_VALUE] = with_ordinary_value,
        [SIM_WITH_ORDINARY_ENTITY] = with_ordinary_entity,
        [SIM_WITH_ORDINARY_TEXTS] = with_ordinary_texts,
        [SIM_WITH_VALUES_OF_TWIN] = with_values_of_twin,
        [SIM_WITH_OTHER_ENDING] = with_other_ending,
        [SIM_WITH_ONE_INSTANCE] = with_one_instance,
        [SIM_WITH_PROBED_NUMBER] = with_probed_number};
    const struct sim_study *study = change->study;
    sim_offered_init(&change->records, study->subject->offered.partition_count, true);
    if (!builders[experiment](change)) {
        return NULL;
    }
    change->feed = sim_feed_of(&change->records);
    return sim_experiment(study->subject, experiment,
                          (struct sim_trial){&change->feed, .delivery = study->plain->delivery});
}

void sim_change_done(struct sim_change *change) {
    free(change->feed.records);
    text_free(&change->words);
    sim_offered_done(&change->records);
}

struct sim_log sim_log_of_feed(const struct sim_feed *feed) {
    struct sim_log log = {0};
    for (size_t i = 0; i < feed->count; i++) {
        sim_log_add(&log, &feed->records[i]->record, feed->records[i]->partition, NULL);
    }
    return log;
}

struct sim_table_rows sim_rows_of_table(const struct sim_rowset *state,
                                        const struct sim_table_model *table) {
    struct sim_table_rows rows = {0};
    for (size_t i = 0; i < state->count; i++) {
        const struct sim_row *row = state->items[i];
        if (strcmp(row->head.kind, table->name) == 0) {
            sim_table_rows_add(&rows, table, row->cells, row->count);
        }
    }
    return rows;
}

json_t *sim_table_values(const struct sim_rowset *state, const char *table) {
    json_t *rows = sim_must(json_array());
    for (size_t i = 0; i < state->count; i++) {
        const struct sim_row *row = state->items[i];
        if (strcmp(row->head.kind, table) == 0) {
            json_array_append_new(rows, sim_values_of_cells(row->cells, row->count));
        }
    }
    return rows;
}
