/* Gives each table of a run its role, and reports the roles (roles.h). */
#include "sim/storage_checks/checks/roles.h"

#include "sim/sinks/model/log.h"
#include "sim/sinks/model/rules.h"

enum { NAME_WIDTH = 70, UNKNOWN_NAMED = 20 };

static struct sim_run_table *table_named(const struct sim_study *study, const char *name) {
    SIM_FOR_EACH(struct sim_run_table, table, study->tables, study->table_count) {
        if (strcmp(table->name, name) == 0) {
            return table;
        }
    }
    return NULL;
}

static void add_tables(struct sim_study *study, const struct sim_rowset *rows) {
    for (size_t i = 0; i < rows->count; i++) {
        const struct sim_row *row = rows->items[i];
        if ((row->head.flags & SIM_ROW_LINE) == 0 && table_named(study, row->head.kind) == NULL) {
            struct sim_table_model model =
                sim_model_table(study->subject->model, row->head.kind, NULL, 0);
            bool is_like_archive =
                !model.is_known && !model.is_declared && (row->head.flags & SIM_ROW_TRACED) != 0;
            struct sim_run_table table = {sim_must_copy(row->head.kind),
                                          is_like_archive ? SIM_ROLE_ARCHIVE : model.role,
                                          model.is_known, .is_declared = model.is_declared};
            SIM_APPEND(study->tables, study->table_count, table);
        }
    }
}

static void note_dead_keys(struct sim_study *study, const struct sim_feed *dead) {
    struct text key = {0};
    for (size_t i = 0; i < dead->count; i++, key.len = 0) {
        text_int(&key, dead->records[i]->record.key);
        sim_set_add(sim_table_at(&study->dead_keys), text_terminate(&key));
    }
    text_free(&key);
}

bool sim_is_set_aside(const struct sim_study *study, struct sim_log *log, size_t event) {
    return sim_keys_have(study->dead_keys, log->records[event].record->key) ||
           sim_keys_have(study->dead_keys, sim_log_instance(log, event));
}

/* Without faults it stays empty, and it names no record: a lock that a fault has left, for example.
 */
static bool holds_only_leftovers(const struct sim_study *study, const char *table) {
    return study->plain != NULL && sim_rows_count(&study->plain->state, table) == 0 &&
           study->feed->count == study->offered->count && study->subject->model->filled > 0 &&
           sim_is_detached(study->subject, &study->state, table);
}

/* A guess only allows repeated dead letters. Their other cells are still compared. */
static void decide(struct sim_study *study, struct sim_run_table *table) {
    bool is_open = !table->is_known && !table->is_declared;
    if ((is_open || table->role == SIM_ROLE_DEAD_LETTERS) && sim_find_dead_letters(study, table)) {
        bool has_names = table->named.count + table->expected.count > 0;
        table->role = SIM_ROLE_DEAD_LETTERS;
        sim_set_add(sim_table_at(table->is_declared && has_names ? &study->mask.skipped
                                                                 : &study->mask.repeating),
                    table->name);
        note_dead_keys(study, &table->named);
    } else if (table->role == SIM_ROLE_NONE && holds_only_leftovers(study, table->name)) {
        table->role = SIM_ROLE_HOUSEKEEPING;
        sim_set_add(sim_table_at(&study->mask.skipped), table->name);
    } else if (table->role == SIM_ROLE_NONE) {
        table->role = SIM_ROLE_PROJECTION;
    }
}

void sim_find_roles(struct sim_study *study) {
    if (study->subject->model == NULL) {
        return;
    }
    add_tables(study, &study->state);
    if (study->plain != NULL) {
        add_tables(study, &study->plain->state);
    }
    SIM_FOR_EACH(struct sim_run_table, table, study->tables, study->table_count) {
        decide(study, table);
    }
}

void sim_run_tables_done(struct sim_study *study) {
    SIM_FOR_EACH(struct sim_run_table, table, study->tables, study->table_count) {
        free(table->name);
        free(table->named.records);
        free(table->expected.records);
    }
    free(study->tables);
    json_decref(study->dead_keys);
}

/* --- reporting -------------------------------------------------------------------------------- */

static void report_role(const struct sim_subject *subject, const char *table, uint32_t role,
                        bool is_declared) {
    sim_subject_find(subject, is_declared ? SIM_FOUND_DECLARED_ROLE : SIM_FOUND_ROLE, role, table);
}

static bool matches_known_table(const struct sim_model *model, const char *pattern, json_t *role) {
    json_t *one = sim_must(json_pack("{sO}", pattern, role));
    bool matches = false;
    SIM_FOR_TABLES(table, model) {
        matches |= sim_declared_role(one, table->name) != SIM_ROLE_NONE;
    }
    json_decref(one);
    return matches;
}

void sim_report_learned_roles(const struct sim_subject *subject) {
    const struct sim_model *model = subject->model;
    const char *name;
    json_t *number;
    if (subject->sink.source == SIM_SOURCE_COMMAND) {
        return;
    }
    SIM_FOR_TABLES(table, model) {
        report_role(subject, table->name, table->role, table->is_declared);
    }
    json_object_foreach(model->declared, name, number) {
        if (!matches_known_table(model, name, number)) {
            report_role(subject, name, (uint32_t)json_integer_value(number), true);
        }
    }
    json_object_foreach(model->empty, name, number) {
        sim_subject_find(subject, SIM_FOUND_EMPTY_TABLE, 0, name);
    }
    json_object_foreach(model->diverted, name, number) {
        enum sim_role declared = sim_declared_role(model->declared, name);
        if (declared == SIM_ROLE_NONE || declared == SIM_ROLE_DEAD_LETTERS) {
            report_role(subject, name, SIM_ROLE_DEAD_LETTERS, declared != SIM_ROLE_NONE);
            sim_subject_find(subject, SIM_FOUND_DEAD_LETTERS, json_integer_value(number), name);
        }
    }
}

static void describe_unknown(const struct sim_subject *subject, const char *table,
                             enum sim_role role) {
    struct text line = {0};
    sim_put_printable(&line, text_of(table), NAME_WIDTH);
    text_add(&line, ": not written for the sample log. ");
    text_add(&line, role == SIM_ROLE_HOUSEKEEPING ? "It holds nothing of any record. Not checked"
                                                  : "Checked only against a reference run");
    sim_subject_find(subject, SIM_FOUND_TABLE, 0, text_terminate(&line));
    text_free(&line);
}

static void account_for(const struct sim_subject *subject, const struct sim_run_table *table,
                        const struct sim_judges *judges) {
    struct sim_finding finding = {.kind = SIM_FOUND_UNSELECTED, .exporter = subject->index};
    for (size_t i = 0; i < table->named.count; i++) {
        finding.partition = table->named.records[i]->partition;
        finding.number = table->named.records[i]->record.position;
        if (sim_judges_is_lost(judges, subject->index, finding.partition, finding.number)) {
            sim_findings_add(subject->findings, finding, "");
        }
    }
    sim_subject_find(subject, SIM_FOUND_DEAD_LETTERS, (int64_t)table->named.count, table->name);
}

void sim_report_roles(const struct sim_study *study, const struct sim_judges *judges) {
    const struct sim_subject *subject = study->subject;
    size_t unknown = 0;
    const char *name;
    json_t *unused;
    json_object_foreach(study->mask.skipped, name, unused) {
        if (!sim_model_table(subject->model, name, NULL, 0).is_declared) {
            report_role(subject, name, SIM_ROLE_HOUSEKEEPING, false);
        }
    }
    SIM_FOR_EACH(const struct sim_run_table, table, study->tables, study->table_count) {
        bool is_dead = table->role == SIM_ROLE_DEAD_LETTERS;
        bool is_skipped = !is_dead && sim_set_has(study->mask.skipped, table->name);
        enum sim_role role = is_skipped ? SIM_ROLE_HOUSEKEEPING : table->role;
        if (!table->is_known) {
            report_role(subject, table->name, role, table->is_declared);
        }
        if (!table->is_known && unknown++ < UNKNOWN_NAMED) {
            describe_unknown(subject, table->name, role);
        }
        if (is_dead) {
            account_for(subject, table, judges);
            sim_report_letters(study, table);
        }
    }
}

/* --- other roles that would explain a failure ------------------------------------------------- */

static void suggest(struct sim_place *place, const char *table, enum sim_role role) {
    snprintf(place->role, sizeof place->role, "%.*s=%s", SIM_PLACE_BYTES, table,
             sim_role_name(role));
}

static enum sim_role other_role(const struct sim_study *study, const struct sim_rowset *rows,
                                const char *name, bool is_extra) {
    const struct sim_run_table *table = table_named(study, name);
    if (table != NULL && table->is_declared) {
        return SIM_ROLE_NONE;
    }
    if (table != NULL && table->role == SIM_ROLE_DEAD_LETTERS) {
        return SIM_ROLE_DEAD_LETTERS;
    }
    if (sim_is_detached(study->subject, rows, name)) {
        return SIM_ROLE_HOUSEKEEPING;
    }
    if (table == NULL || table->is_known || !is_extra) {
        return SIM_ROLE_NONE;
    }
    return sim_rows_count(&study->plain->state, name) > 0 ? SIM_ROLE_DEAD_LETTERS
                                                          : SIM_ROLE_HOUSEKEEPING;
}

static bool counts_records(const struct sim_study *study, const struct sim_row *row) {
    return json_object_size(sim_model_find(study->subject->model, row->head.kind)->counters) > 0;
}

void sim_suggest_role(const struct sim_study *study, const struct sim_difference *difference,
                      struct sim_place *place) {
    const struct sim_rowset *lists[] = {&difference->after, &difference->missing,
                                        &difference->extra};
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        const char *table = "";
        for (size_t k = 0; k < lists[i]->count; k++) {
            const char *next = sim_role_bearer(study->subject, lists[i]->items[k]);
            if (strcmp(table, next) == 0) {
                continue;
            }
            table = next;
            enum sim_role role = other_role(study, lists[i], table, lists[i] == &difference->extra);
            bool lacks_letters = role == SIM_ROLE_DEAD_LETTERS &&
                                 sim_difference_count(difference) == difference->missing.count;
            if (role == SIM_ROLE_NONE || lacks_letters ||
                (lists[i] == &difference->after && counts_records(study, lists[i]->items[k]))) {
                place->role[0] = '\0';
                return;
            }
            suggest(place, table, role);
        }
    }
}

const char *sim_archive_of(const struct sim_model *model, const struct wg_record *record) {
    const char *type = wg_value_type_name(record->value_type), *only = NULL;
    size_t archives = 0;
    SIM_FOR_TABLES(table, model) {
        SIM_FOR_SOURCES(source, table) {
            if (table->lists_records && type != NULL && strcmp(source->type, type) == 0) {
                return table->name;
            }
        }
        archives += table->lists_records;
        only = table->lists_records ? table->name : only;
    }
    return archives == 1 ? only : NULL;
}

static const char *possible_dead_letters(const struct sim_study *study, enum sim_role role) {
    SIM_FOR_EACH(const struct sim_run_table, table, study->tables, study->table_count) {
        if (!table->is_known && !table->is_declared && table->role == role &&
            sim_rows_count(&study->plain->state, table->name) > 0) {
            return table->name;
        }
    }
    return NULL;
}

/* If even a run without faults lacks the record, the table may be no archive, or the record may be
 * in dead letters that were not recognised. */
static void suggest_for_loss(const struct sim_study *study, struct sim_place *place) {
    const char *other = possible_dead_letters(study, SIM_ROLE_PROJECTION);
    if (other != NULL) {
        suggest(place, other, SIM_ROLE_DEAD_LETTERS);
    } else if (!sim_model_find(study->subject->model, place->table)->is_declared) {
        suggest(place, place->table, SIM_ROLE_PROJECTION);
    }
}

/* A search engine's archive is checked at each acknowledgement, before the run shows any role. */
static void place_losses_in_indices(const struct sim_study *study) {
    const char *other = possible_dead_letters(study, SIM_ROLE_DEAD_LETTERS);
    struct sim_place place = {0};
    other = other != NULL ? other : possible_dead_letters(study, SIM_ROLE_PROJECTION);
    if (other != NULL) {
        suggest(&place, other, SIM_ROLE_DEAD_LETTERS);
        sim_find_place(study->subject, &place);
        sim_subject_find(study->subject, SIM_FOUND_LOSS, 0, "");
    }
}

void sim_place_losses(const struct sim_study *study, const struct sim_judges *judges) {
    const struct sim_subject *subject = study->subject;
    const struct sim_offered_record *lost = NULL;
    bool is_expected = true;
    if (subject->options->contents != NULL || study->plain == NULL) {
        return;
    }
    if (subject->sink.source == SIM_SOURCE_SERVICE) {
        place_losses_in_indices(study);
        return;
    }
    for (size_t i = 0; is_expected && i < study->feed->count; i++) {
        const struct sim_offered_record *each = study->feed->records[i];
        if (sim_judges_is_lost(judges, subject->index, each->partition, each->record.position) &&
            sim_archive_of(subject->model, &each->record) != NULL) {
            is_expected = !sim_reference_holds(study->plain, each);
            lost = lost == NULL || !is_expected ? each : lost;
        }
    }
    if (lost != NULL) {
        struct sim_place place =
            sim_place_of(subject, sim_archive_of(subject->model, &lost->record), 0, NULL);
        if (is_expected) {
            suggest_for_loss(study, &place);
        }
        sim_find_place(subject, &place);
        sim_subject_find(subject, SIM_FOUND_LOSS, 0, "");
    }
}
