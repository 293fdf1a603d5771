/* See letter_reasons.h. */
#include "sim/storage_checks/checks/letter_reasons.h"

#include "reports/sink_tables.h"
#include "sim/sinks/model/functions.h"
#include "sim/storage_checks/checks/interventions.h"
#include "sim/storage_checks/checks/named_records.h"
#include "sim/storage_checks/checks/roles.h"

enum { REASON_WIDTH = 90, MOST_REASONS = 12 };

/* A letter's copy of its record has errors and reasons too. "" stands for any other sentence. */
static bool holds_reason(const char *column, text_view value, const char *word) {
    bool is_of_record = strstr(column, "value.") != NULL || strcasestr(column, "rejection") != NULL;
    return !is_of_record && value.len > 0 && !sim_is_number(value) && !sim_is_time(value) &&
           strcasestr(column, word) != NULL &&
           (word[0] != '\0' || (strchr(column, '.') == NULL && strpbrk(value.ptr, " (") != NULL));
}

static struct wg_phrase reason_in(const struct sim_subject *subject, json_t *row) {
    static const char *const words[] = {"reason", "exception", "error", "cause", "message", ""};
    const char *column;
    json_t *values;
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        json_object_foreach(row, column, values) {
            if (holds_reason(column, sim_view(json_array_get(values, 0)), words[i])) {
                struct text shown = {0};
                char *masked = sim_must_copy(json_string_value(json_array_get(values, 0)));
                sim_secrets_mask_text(subject->scenario->secrets, masked);
                sim_put_printable(&shown, (text_view){masked, strcspn(masked, "\r\n")},
                                  REASON_WIDTH);
                struct wg_phrase reason = wg_phrase("%s", text_terminate(&shown));
                text_free(&shown);
                free(masked);
                return reason;
            }
        }
    }
    return (struct wg_phrase){""};
}

/* NULL if it names none. */
static const struct sim_offered_record *record_of(const struct sim_subject *subject, json_t *row) {
    json_t *one = sim_must(json_pack("[O]", row));
    struct sim_feed named = sim_named_records(subject, one, sim_find_naming(subject, one));
    const struct sim_offered_record *record = named.count > 0 ? named.records[0] : NULL;
    free(named.records);
    json_decref(one);
    return record;
}

struct wg_phrase sim_letter_reason(const struct sim_subject *subject, const struct sim_rowset *rows,
                                   const char *table, const struct sim_offered_record *record) {
    json_t *all = sim_table_values(rows, table);
    struct wg_phrase reason = {""};
    for (size_t i = 0; i < json_array_size(all) && reason.text[0] == '\0'; i++) {
        if (record_of(subject, json_array_get(all, i)) == record) {
            reason = reason_in(subject, json_array_get(all, i));
        }
    }
    json_decref(all);
    return reason;
}

static void report_reasons(const struct sim_study *study, const char *table) {
    json_t *rows = sim_table_values(&study->state, table);
    struct wg_phrase seen[MOST_REASONS];
    size_t count = 0;
    struct text text = {0};
    for (size_t i = 0; i < json_array_size(rows) && count < MOST_REASONS; i++) {
        struct wg_phrase reason = reason_in(study->subject, json_array_get(rows, i));
        bool is_new = reason.text[0] != '\0';
        for (size_t k = 0; k < count; k++) {
            is_new &= !wg_reasons_alike(seen[k].text, reason.text);
        }
        if (is_new) {
            const struct sim_offered_record *named =
                record_of(study->subject, json_array_get(rows, i));
            seen[count++] = reason;
            text.len = 0;
            text_format(&text, "%s\n%s\n%s", table, reason.text, named != NULL ? "" : "a record");
            if (named != NULL) {
                sim_describe_event(&named->record, named->partition, &text);
            }
            sim_subject_find(study->subject, SIM_FOUND_LETTER_REASON, 0, text_terminate(&text));
        }
    }
    text_free(&text);
    json_decref(rows);
}

void sim_report_letter_reasons(const struct sim_study *study) {
    SIM_FOR_EACH(const struct sim_run_table, table, study->tables, study->table_count) {
        if (table->role == SIM_ROLE_DEAD_LETTERS) {
            report_reasons(study, table->name);
        }
    }
}

/* --- records that are set aside only on one side ---------------------------------------------- */

static enum sim_outcome check_side(struct sim_study *study, const char *table,
                                   const struct sim_rowset *letters,
                                   const struct sim_rowset *of_other_side) {
    const struct sim_subject *subject = study->subject;
    struct sim_rowset data = {0};
    for (size_t i = 0; i < of_other_side->count; i++) {
        if (strcmp(of_other_side->items[i]->head.kind, table) != 0) {
            sim_rows_share(&data, of_other_side->items[i]);
        }
    }
    json_t *exported = sim_rows_keys(&data), *rows = sim_table_values(letters, table);
    enum sim_outcome outcome = SIM_HELD;
    for (size_t i = 0; data.count > 0 && i < json_array_size(rows) && outcome == SIM_HELD; i++) {
        const struct sim_offered_record *named = record_of(subject, json_array_get(rows, i));
        if (named != NULL && sim_keys_have(exported, named->record.key)) {
            struct sim_place place = sim_place_of(subject, table, named->record.key, NULL);
            struct wg_phrase reason = reason_in(subject, json_array_get(rows, i));
            struct text event = {0};
            sim_describe_event(&named->record, named->partition, &event);
            sim_subject_find(subject, SIM_FOUND_STATE_COMPARED, 0, "");
            outcome = sim_violated(subject, SIM_MISMATCH_DEAD_LETTER, &place,
                                   "%s has %s, which it exports in another batch%s%s", place.table,
                                   text_terminate(&event),
                                   reason.text[0] != '\0' ? "; the letter says " : "", reason.text);
            text_free(&event);
        }
    }
    json_decref(exported);
    json_decref(rows);
    sim_rows_free(&data);
    return outcome;
}

enum sim_outcome sim_check_exported_letters(struct sim_study *study,
                                            const struct sim_difference *difference) {
    SIM_FOR_EACH(const struct sim_run_table, table, study->tables, study->table_count) {
        if (table->role == SIM_ROLE_DEAD_LETTERS) {
            SIM_REQUIRE(check_side(study, table->name, &difference->extra, &difference->missing));
            SIM_REQUIRE(check_side(study, table->name, &difference->missing, &difference->extra));
        }
    }
    return SIM_HELD;
}
