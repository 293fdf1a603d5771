/* A table holds dead letters if it names records of a kind of which the sample log has ordinary
 * ones, and none of those went there. Such a record is accounted for, unless the plain reference
 * run shows that the exporter can export it. */
#include "sim/storage_checks/checks/interventions.h"
#include "sim/storage_checks/checks/named_records.h"
#include "sim/storage_checks/checks/roles.h"
#include "sim/storage_checks/damaged_records.h"

static bool has_sampled_kind(const struct sim_model *model, const struct sim_feed *feed) {
    bool has = false;
    for (size_t i = 0; !has && i < feed->count; i++) {
        json_t *fields = sim_record_fields(&feed->records[i]->record, feed->records[i]->partition);
        has = sim_model_has_sampled(model, fields);
        json_decref(fields);
    }
    return has;
}

/* A count may equal a position by chance, but it does not rise with all positions. */
static bool follows_positions(struct sim_study *study, const char *table,
                              struct sim_source source) {
    const struct sim_reference *shifted =
        sim_reference_run(study->subject, study->feed, SIM_REFERENCE_SHIFTED, &study->state);
    json_t *rows = sim_table_values(&shifted->state, table);
    bool follows = json_array_size(rows) > 0;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        wg_position position = sim_number_in_row(json_array_get(rows, i), source);
        for (wg_partition_id p = 1; p <= study->subject->offered.partition_count; p++) {
            follows &= position > 0 && !sim_offered_find(&study->subject->offered, p, position);
        }
    }
    json_decref(rows);
    return follows;
}

static bool is_shown_by_experiments(struct sim_study *study, struct sim_run_table *table,
                                    struct sim_naming naming) {
    const struct sim_model *model = study->subject->model;
    bool is_expected = table->expected.count > 0;
    if ((table->role == SIM_ROLE_ARCHIVE && is_expected) || /* a shard of a known table */
        !(has_sampled_kind(model, &table->named) || has_sampled_kind(model, &table->expected))) {
        return false;
    }
    if (naming.kind != SIM_NAMES_BY_NUMBERS) {
        return true;
    }
    table->is_suspect = !is_expected;
    return is_expected && follows_positions(study, table->name, naming.position);
}

bool sim_find_dead_letters(struct sim_study *study, struct sim_run_table *table) {
    const struct sim_subject *subject = study->subject;
    json_t *own = sim_table_values(&study->state, table->name), *all = sim_must(json_copy(own));
    json_t *expected =
        study->plain != NULL ? sim_table_values(&study->plain->state, table->name) : NULL;
    json_array_extend(all, expected);
    struct sim_naming naming = sim_find_naming(subject, all);
    if (naming.kind == SIM_NAMES_NOTHING && table->is_declared) {
        naming.kind = SIM_NAMES_BY_KEY;
    }
    table->named = sim_named_records(subject, own, naming);
    table->expected = sim_named_records(subject, expected, naming);
    bool is_dead = table->is_declared || is_shown_by_experiments(study, table, naming);
    if (!is_dead && naming.kind == SIM_NAMES_BY_DOCUMENT) {
        table->role = SIM_ROLE_ARCHIVE;
    }
    json_decref(own);
    json_decref(all);
    json_decref(expected);
    return is_dead;
}

/* --- the check -------------------------------------------------------------------------------- */

static bool precedes(const struct sim_offered_record *one, const struct sim_offered_record *other) {
    return one->partition != other->partition ? one->partition < other->partition
                                              : one->record.position < other->record.position;
}

/* Moves `at` on; the records must be asked for in order. */
static bool has_record(const struct sim_feed *feed, size_t *at,
                       const struct sim_offered_record *record) {
    while (*at < feed->count && precedes(feed->records[*at], record)) {
        ++*at;
    }
    return *at < feed->count && feed->records[*at] == record;
}

struct surplus {
    const struct sim_offered_record *first;
    size_t count;
};

/* The acknowledged records of `one` that `other` lacks. */
static struct surplus surplus_of(const struct sim_study *study, const struct sim_feed *one,
                                 const struct sim_feed *other) {
    struct surplus surplus = {NULL, 0};
    for (size_t i = 0, in_feed = 0, in_other = 0; i < one->count; i++) {
        const struct sim_offered_record *each = one->records[i];
        if (has_record(study->feed, &in_feed, each) && !has_record(other, &in_other, each)) {
            surplus.first = surplus.count++ == 0 ? each : surplus.first;
        }
    }
    return surplus;
}

/* A log of errors names records too, but the other tables then lack nothing. */
static bool other_tables_match(struct sim_study *study, const char *table) {
    sim_set_add(sim_table_at(&study->mask.skipped), table);
    bool is_match = sim_study_matches(study) || sim_is_explained_by_profile(study);
    json_object_del(study->mask.skipped, table);
    return is_match;
}

static enum sim_outcome report(struct sim_study *study, const struct sim_run_table *table,
                               struct surplus surplus, bool is_needless) {
    const struct sim_subject *subject = study->subject;
    struct sim_place place = sim_place_of(subject, table->name, surplus.first->record.key, NULL);
    struct text records = {0};
    sim_describe_event(&surplus.first->record, surplus.first->partition, &records);
    if (surplus.count > 1) {
        text_format(&records, " and %zu more", surplus.count - 1);
    }
    if (!table->is_declared && !subject->indices.has_strays && /* the archive has no rows */
        other_tables_match(study, table->name)) {
        snprintf(place.role, sizeof place.role, "%s=%s", place.table,
                 sim_role_name(SIM_ROLE_HOUSEKEEPING));
    }
    sim_subject_find(subject, SIM_FOUND_STATE_COMPARED, 0, "");
    if (is_needless) {
        const char *archive = sim_archive_of(subject->model, &surplus.first->record);
        sim_violated(subject, SIM_MISMATCH_DEAD_LETTER, &place,
                     "%s has %s, which a run without faults %s %s", place.table,
                     text_terminate(&records), archive != NULL ? "puts in" : "does not put",
                     archive != NULL ? sim_place_of(subject, archive, 0, NULL).table : "there");
        sim_report_damage(subject, (struct sim_damage){SIM_MISSING, surplus.first->partition,
                                                       surplus.first->record.position, 0});
    } else {
        sim_violated(subject, SIM_MISMATCH_LINES_MISSING, &place,
                     "%s lacks %s, which a run without faults puts there", place.table,
                     text_terminate(&records));
    }
    text_free(&records);
    return SIM_VIOLATED;
}

/* The rows of a table that is not declared are also compared, which shows what it lacks. */
enum sim_outcome sim_check_dead_letters(struct sim_study *study, bool has_damage) {
    SIM_FOR_EACH(struct sim_run_table, table, study->tables, study->table_count) {
        struct surplus needless = surplus_of(study, &table->named, &table->expected);
        struct surplus missing = surplus_of(study, &table->expected, &table->named);
        if (table->is_suspect && has_damage && needless.count > 0) {
            table->role = SIM_ROLE_DEAD_LETTERS;
        }
        if (table->role == SIM_ROLE_DEAD_LETTERS && needless.count > 0) {
            return report(study, table, needless, true);
        }
        if (table->role == SIM_ROLE_DEAD_LETTERS && table->is_declared && missing.count > 0) {
            return report(study, table, missing, false);
        }
    }
    return SIM_HELD;
}
