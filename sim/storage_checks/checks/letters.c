/* The single letters in a table of dead letters (roles.h). */
#include "exporters/common/json_scan.h"
#include "sim/base/counter_names.h"
#include "sim/storage_checks/checks/interventions.h"
#include "sim/storage_checks/checks/roles.h"

/* The shortest generated record of each of the first value types. Returns how many there are. */
static size_t choose_examples(const struct sim_scenario *scenario, const struct sim_feed *dead,
                              const struct sim_offered_record *examples[SIM_DEAD_EXAMPLES]) {
    size_t count = 0;
    for (size_t i = 0; i < dead->count; i++) {
        const struct wg_record *record = &dead->records[i]->record;
        size_t at = 0;
        while (at < count && examples[at]->record.value_type != record->value_type) {
            at++;
        }
        if (at < SIM_DEAD_EXAMPLES &&
            (at == count || record->value.len < examples[at]->record.value.len) &&
            sim_generated_entry(scenario, record) != 0) {
            examples[at] = dead->records[i];
            count += at == count;
        }
    }
    return count;
}

/* --- a letter for each record ----------------------------------------------------------------- */

static bool find_next_event(const struct wg_record *record, struct wg_record *ret_next) {
    static const char *const intents[] = {"UPDATED", "COMPLETED", "ELEMENT_ACTIVATED", "RESOLVED"};
    *ret_next = *record;
    ret_next->position++;
    for (size_t i = 0; record->record_type == WG_EVENT && i < sizeof intents / sizeof *intents;
         i++) {
        for (ret_next->intent = 0; ret_next->intent < UINT8_MAX; ret_next->intent++) {
            const char *name = wg_intent_name(record->value_type, ret_next->intent);
            if (name != NULL && strcmp(name, intents[i]) == 0) {
                return ret_next->intent != record->intent;
            }
        }
    }
    return false;
}

/* A letter may be a row, a cell or a part of one. Batches of one record keep the exporter from
 * merging the events of an entity. */
static size_t count_values(const struct sim_study *study, const char *table, struct sim_feed feed) {
    const struct sim_reference *run =
        sim_reference_run(study->subject, &feed, SIM_REFERENCE_SINGLE_RECORDS, NULL);
    json_t *rows = sim_table_values(&run->state, table), *values;
    const char *column;
    size_t count = 0;
    for (size_t i = 0; run->problem[0] == '\0' && i < json_array_size(rows); i++) {
        json_object_foreach(json_array_get(rows, i), column, values) {
            count += json_array_size(values);
        }
    }
    json_decref(rows);
    return count;
}

/* SIM_UNKNOWN unless the record and the next event of its entity each get a letter when alone. */
static enum sim_outcome try_pair(const struct sim_study *study, const char *table,
                                 const struct sim_offered_record *dead) {
    struct wg_record next;
    if (!find_next_event(&dead->record, &next)) {
        return SIM_UNKNOWN;
    }
    struct sim_offered pair;
    sim_offered_init(&pair, study->subject->offered.partition_count, true);
    sim_offered_add(&pair, dead->partition, &dead->record);
    sim_offered_add(&pair, dead->partition, &next);
    struct sim_feed feed = sim_feed_of(&pair);
    size_t later = count_values(study, table, (struct sim_feed){feed.records + 1, 1});
    size_t both = later == 0 ? 0 : count_values(study, table, feed);
    enum sim_outcome outcome =
        both > later ? SIM_HELD
        : both > 0 && count_values(study, table, (struct sim_feed){feed.records, 1}) >= both
            ? SIM_VIOLATED
            : SIM_UNKNOWN;
    if (outcome == SIM_VIOLATED) {
        struct sim_place place = sim_place_of(study->subject, table, next.key, NULL);
        struct text event = {0};
        sim_describe_event(&dead->record, dead->partition, &event);
        sim_violated(study->subject, SIM_MISMATCH_SHARED_LETTER, &place,
                     "%s: %s gets a letter, and so does %s with the same value, but the two "
                     "together get only one",
                     place.table, text_terminate(&event),
                     wg_intent_name(next.value_type, next.intent));
        text_free(&event);
    }
    free(feed.records);
    sim_offered_done(&pair);
    return outcome;
}

enum sim_outcome sim_check_own_letters(struct sim_study *study) {
    const struct sim_scenario *scenario = study->subject->scenario;
    const struct sim_offered_record *examples[SIM_DEAD_EXAMPLES];
    enum sim_outcome outcome = SIM_UNKNOWN;
    SIM_FOR_EACH(const struct sim_run_table, table, study->tables, study->table_count) {
        size_t count = table->role == SIM_ROLE_DEAD_LETTERS && scenario->fault_count == 0
                           ? choose_examples(scenario, &table->named, examples)
                           : 0;
        for (size_t i = 0; i < count && outcome == SIM_UNKNOWN; i++) {
            outcome = try_pair(study, table->name, examples[i]);
        }
    }
    return outcome == SIM_VIOLATED ? outcome : SIM_HELD;
}

/* --- reporting -------------------------------------------------------------------------------- */

static bool is_cut_record(text_view cell) {
    static const char member[] = "\"value"; /* or `valueType` */
    json_error_t error;
    if (!scan_begins(cell, '{') || memmem(cell.ptr, cell.len, member, strlen(member)) == NULL) {
        return false;
    }
    json_t *parsed = json_loadb(cell.ptr, cell.len, JSON_ALLOW_NUL, &error);
    json_decref(parsed);
    return parsed == NULL && (size_t)error.position >= cell.len;
}

static void warn_of_cut_record(const struct sim_study *study, const char *table) {
    for (size_t i = 0; i < study->state.count; i++) {
        const struct sim_row *row = study->state.items[i];
        SIM_FOR_CELLS(cell, row) {
            if (sim_row_is_in(row, table) && is_cut_record(cell->value)) {
                struct sim_place place = sim_place_of(study->subject, table, 0, cell->name);
                sim_note(study->subject, SIM_FOUND_UNCONFIRMED_MISS,
                         "%s: %s has the first %zu bytes of a record, which are not JSON, so that "
                         "dead letter cannot be replayed",
                         place.table, place.column, cell->value.len);
                return;
            }
        }
    }
}

void sim_report_letters(const struct sim_study *study, const struct sim_run_table *table) {
    const struct sim_scenario *scenario = study->subject->scenario;
    const struct sim_offered_record *examples[SIM_DEAD_EXAMPLES];
    size_t count = choose_examples(scenario, &table->named, examples);
    for (size_t i = 0; i < count; i++) {
        sim_subject_find(study->subject, SIM_FOUND_SET_ASIDE,
                         sim_generated_entry(scenario, &examples[i]->record), "");
    }
    warn_of_cut_record(study, table->name);
}
