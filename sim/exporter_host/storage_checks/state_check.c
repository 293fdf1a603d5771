/* Decides whether a difference from the reference run is the exporter's fault (state_check.h). */
#include "sim/exporter_host/storage_checks/state_check.h"

#include "sim/exporter_host/storage_checks/assertions.h"
#include "sim/exporter_host/storage_checks/early_acks.h"
#include "sim/exporter_host/storage_checks/empty_messages.h"
#include "sim/exporter_host/storage_checks/entities.h"
#include "sim/exporter_host/storage_checks/predictions.h"
#include "sim/exporter_host/storage_checks/queues.h"
#include "sim/exporter_host/storage_checks/selection.h"
#include "sim/exporter_host/storage_checks/timestamp_order.h"
#include "sim/exporter_host/storage_checks/upgrade_check.h"
#include "sim/exporter_host/storage_checks/variants.h"
#include "sim/judges/stored.h"
#include "sim/os/files.h"
#include "sim/sinks/database/database.h"

enum { EXAMPLES = 6, NAME_WIDTH = 70, UNKNOWN_NAMED = 20 };

struct comparison {
    struct sim_state_study study;
    struct sim_subject *subject;
    const struct sim_state_check *check;
    const char *absence; /* how the command failed on missing or damaged data, or NULL */
};

/* --- what is not compared --------------------------------------------------------------------- */

/* Takes the set `names` over, and reports them if there are any. */
static void report_names(const struct sim_subject *subject, enum sim_unchecked code,
                         const char *reason, json_t *names) {
    struct text text = {0};
    const char *name;
    json_t *unused;
    size_t count = 0;
    json_object_foreach(names, name, unused) {
        if (count++ <= EXAMPLES) {
            text_add(&text, count == 1 ? reason : ", ");
            char *shown = sim_must_copy(count <= EXAMPLES ? name : "...");
            sim_secrets_mask_text(subject->scenario->secrets, shown);
            sim_put_printable(&text, text_of(shown), NAME_WIDTH);
            free(shown);
        }
    }
    if (count > 0) {
        sim_subject_doubt(subject, code, text_terminate(&text));
    }
    text_free(&text);
    json_decref(names);
}

static void describe_unknown(const struct sim_subject *subject, const char *table) {
    struct text line = {0};
    sim_put_printable(&line, text_of(table), NAME_WIDTH);
    text_add(&line, ": not written for the sample log. Checked only against a reference run");
    sim_subject_find(subject, SIM_FOUND_TABLE, 0, text_terminate(&line));
    text_free(&line);
}

static void report_tables(const struct sim_subject *subject, const struct sim_rowset *state) {
    const struct sim_database *database = subject->hosted->database;
    const json_t *known = json_object_get(subject->model, "tables");
    json_t *capped = json_object(), *unknown = json_object(), *stale = json_object();
    json_t *unread = json_object();
    for (size_t i = 0; i < state->count; i++) {
        const struct sim_row_head *head = &state->items[i]->head;
        if ((head->flags & SIM_ROW_CAPPED) != 0 && !sim_database_is_capped(database)) {
            sim_set_add(capped, head->table); /* otherwise its records are listed */
        }
        if (!sim_set_has(known, head->kind) && !sim_set_has(unknown, head->table)) {
            sim_set_add(unknown, head->table);
            if (json_object_size(unknown) <= UNKNOWN_NAMED) {
                describe_unknown(subject, head->table);
            }
            if (sim_database_may_be_stale(database, head->table)) {
                sim_set_add(stale, head->table);
            }
        }
    }
    for (size_t i = 0; i < sim_database_unread(database)->count; i++) {
        sim_set_add(unread, sim_database_unread(database)->items[i]);
    }
    bool has_others = state->count > json_object_size(capped);
    report_names(subject, has_others ? SIM_UNCHECKED_CELLS : SIM_UNCHECKED_STATE_NOT_COMPARED,
                 "these capped queues have lost their oldest entries: ", capped);
    report_names(subject, SIM_UNCHECKED_CELLS,
                 "these large tables keep their rows, and were not read: ", unread);
    report_names(subject, SIM_UNCHECKED_STATE_NOT_COMPARED,
                 "these tables may hold an earlier export, so name them in sink.emptyTables "
                 "(--empty-table) or sink.keepTables (--keep-table): ",
                 stale);
    json_decref(unknown);
}

static bool leaves_some_cell(const struct sim_state_study *study) {
    struct sim_rowset rest = sim_rows_without(&study->state, study->mask.columns);
    bool has_cell = rest.count == 0;
    for (size_t i = 0; i < rest.count; i++) {
        has_cell |= rest.items[i]->count > 0;
    }
    sim_rows_free(&rest);
    return has_cell;
}

/* The states are equal, apart from what the mask leaves out. */
static void report_match(const struct comparison *c) {
    const struct sim_mask *mask = &c->study.mask;
    if (json_object_size(mask->regrouped) > 0) {
        sim_subject_doubt(c->subject, SIM_UNCHECKED_STATE_VARIES,
                          "two fault-free runs store the same keys in different rows, such as "
                          "files or messages; sink.stateIgnore can exclude those");
    } else if (mask->hides_more || !leaves_some_cell(&c->study)) {
        report_names(
            c->subject, SIM_UNCHECKED_STATE_VARIES,
            "two fault-free runs differ in a part of the state; if that is a generated ID, "
            "a time or the last writer, sink.stateIgnore can exclude it: ",
            sim_mask_names(mask));
    } else {
        sim_subject_find(c->subject, SIM_FOUND_STATE_COMPARED, 0, "");
        report_names(c->subject, SIM_UNCHECKED_CELLS,
                     "these columns are generated or differ between fault-free runs, and were left "
                     "out: ",
                     sim_mask_names(mask));
    }
}

/* --- the comparison --------------------------------------------------------------------------- */

static void report_difference(const struct comparison *c, const struct sim_difference *difference) {
    struct sim_wording wording = sim_wording_of(c->subject, "without faults");
    struct text text = {0};
    if (c->absence != NULL) {
        text_format(&text, "%zu row(s) missing, because sink.state failed: %.200s",
                    difference->missing.count, c->absence);
    } else {
        sim_difference_describe(difference, wording, &text);
    }
    bool lacks_some = difference->before.count + difference->missing.count > 0;
    sim_subject_find(c->subject, SIM_FOUND_STATE_COMPARED, 0, "");
    sim_subject_find(c->subject, lacks_some ? SIM_FOUND_LINES_MISSING : SIM_FOUND_LINES_EXTRA, 0,
                     text_terminate(&text));
    if (c->check->output_dir != NULL) {
        char *path = cli_text("%s/state-%s.diff", c->check->output_dir, c->subject->options->id);
        text.len = 0;
        sim_difference_list(difference, wording, &text);
        if (!cli_replace_file(path, text.ptr, text.len)) {
            fprintf(stderr, "waggle: cannot write %s\n", path);
        }
        free(path);
    }
    text_free(&text);
}

/* Any number of the unacknowledged records may have been stored, so only a match is evidence. */
static void compare_unsettled(struct comparison *c) {
    c->study.feed = c->check->offered;
    c->study.plain = sim_study_run(&c->study, SIM_REFERENCE_PLAIN);
    if (c->study.plain != NULL && c->study.plain->state_changed && sim_study_matches(&c->study)) {
        report_match(c);
    } else if (c->study.plain != NULL) {
        sim_subject_doubt(c->subject, SIM_UNCHECKED_STATE_NOT_COMPARED,
                          "the exporter received records that it never acknowledged, so its state "
                          "is not defined");
    }
}

/* The last rows of a table of open entities are rightly gone at the end. A service's records have
 * their own checkers. */
static bool shows_export(const struct comparison *c) {
    enum sim_sink_source source = c->subject->sink.source;
    return c->study.plain->state_changed || source == SIM_SOURCE_SERVICE ||
           (source == SIM_SOURCE_DATABASE &&
            json_is_true(json_object_get(c->subject->model, "removes")));
}

/* A brief run with a fault at one event is one of hundreds on the same log. What does not depend
 * on the fault is left to the fault-free run of that log. */
static bool is_fault_point(const struct sim_scenario *scenario) {
    return scenario->verify == SIM_VERIFY_BRIEF && scenario->fault_count > 0 &&
           scenario->faults[scenario->fault_count - 1].trigger == SIM_AFTER_EVENT;
}

static void check_against_log(struct comparison *c, bool is_brief) {
    if (!is_brief) {
        sim_check_timestamp_order(&c->study);
    }
    sim_check_empty_messages(c->subject, c->check->settled, &c->study.state);
    sim_check_entities(c->subject, c->check->settled, &c->study.state);
    sim_check_early_acks(c->subject, c->check->settled, &c->study.state);
    sim_check_predictions(c->subject, c->check->settled, c->study.plain);
}

static void compare_settled(struct comparison *c, bool is_match) {
    struct sim_state_study *study = &c->study;
    bool is_brief = is_fault_point(c->subject->scenario);
    bool is_concurrent = sim_subject_is_concurrent(c->subject);
    if (!sim_study_contract(study) ||
        (!(is_match && (is_brief || is_concurrent)) && !sim_study_collisions(study)) ||
        (!sim_study_matches(study) && !sim_study_variations(study))) {
        return;
    }
    struct sim_difference difference = sim_study_compare(study);
    if (sim_difference_count(&difference) > 0) {
        report_difference(c, &difference);
    } else {
        report_match(c);
        if (!is_concurrent) {
            check_against_log(c, is_brief);
        }
    }
    sim_difference_done(&difference);
}

static void compare(struct comparison *c) {
    struct sim_state_study *study = &c->study;
    study->plain = sim_reference_run(c->subject, study->feed, SIM_REFERENCE_PLAIN, &study->state);
    study->error = study->plain->is_misconfigured ? study->plain->problem : NULL;
    bool is_match = study->plain->problem[0] == '\0' && sim_study_matches(study);
    if (!is_match && c->check->settled->count < c->check->offered->count) {
        compare_unsettled(c);
    } else if (!sim_reference_has_result(c->subject, study->plain)) {
        return;
    } else if (shows_export(c)) {
        compare_settled(c, is_match);
    } else if (sim_study_expiry(study)) {
        sim_subject_find(c->subject, SIM_FOUND_EMPTY_STATE, is_match, "");
        sim_subject_doubt(c->subject, SIM_UNCHECKED_STATE_NOT_COMPARED,
                          "sink.state prints the same output after the reference run as for an "
                          "empty sink: the exporter stores none of these records, the command does "
                          "not show them, or the sink was not emptied completely");
    }
}

/* Records that the exporter omits or removes without any fault are no sign of damage. */
static bool has_lost_records(struct comparison *c) {
    const struct sim_state_check *check = c->check;
    if (!sim_judges_found_loss(check->judges, c->subject->index)) {
        return false;
    }
    const struct sim_reference *plain = sim_study_run(&c->study, SIM_REFERENCE_PLAIN);
    return plain != NULL &&
           sim_lacks_stored_record(c->subject, check->judges, plain, check->settled);
}

/* Sets `error` if `state` or `assert` has failed, unless a missing table, a race or a loss of
 * records explains that. The assertions come first, because a reference run may empty the sink. */
static void run_assertions(struct comparison *c, char *why, size_t size) {
    bool is_unexplained = c->absence != NULL && !sim_sink_is_absent(c->absence) &&
                          !sim_subject_is_concurrent(c->subject);
    bool has_asserted = sim_run_assertions(c->subject, c->check->asserted, why, size);
    if (has_asserted && !is_unexplained) {
        return;
    }
    if (c->absence == NULL || !has_lost_records(c)) {
        if (is_unexplained) {
            snprintf(why, size, "%s", c->absence);
        }
        c->study.error = why;
    } else if (!has_asserted) {
        sim_subject_doubt(c->subject, SIM_UNCHECKED_ASSERTION, "the storage cannot be read");
    }
}

bool sim_check_state(struct sim_subject *subject, const struct sim_state_check *check,
                     char *message, size_t size) {
    struct comparison c = {{subject, check->settled, .mask = sim_mask_new(subject->model)},
                           subject, check, NULL};
    struct sim_state_study *study = &c.study;
    struct sim_queues *queues = sim_queues_new(subject);
    struct sim_db_reader observer = sim_queues_reader(queues);
    if (!sim_sink_read_observed(subject, subject->run, &observer, &study->state, message, size)) {
        c.absence = message;
    }
    if (subject->sink.source == SIM_SOURCE_DATABASE) {
        report_tables(subject, &study->state);
    }
    char why[1024];
    run_assertions(&c, why, sizeof why);
    if (study->error == NULL &&
        (check->old_build == NULL ||
         !sim_check_upgrade(check->old_build, subject, check->settled, &study->state))) {
        compare(&c);
    }
    sim_queues_check(queues, check->judges);
    sim_queues_free(queues);
    sim_rows_free(&study->state);
    sim_mask_done(&study->mask);
    if (study->error != NULL) {
        snprintf(message, size, "%s", study->error);
    }
    return study->error == NULL;
}
