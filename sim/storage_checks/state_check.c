/* Reads the sink after a run, and passes its rows to the checks (state_check.h). */
#include "sim/storage_checks/state_check.h"

#include "sim/storage_checks/assertions.h"
#include "sim/storage_checks/checks/letter_reasons.h"
#include "sim/storage_checks/checks/roles.h"
#include "sim/storage_checks/clean_ups.h"
#include "sim/storage_checks/damaged_records.h"
#include "sim/storage_checks/experiments/recorder.h"
#include "sim/storage_checks/queues.h"
#include "sim/storage_checks/row_history.h"
#include "sim/judges/stored.h"
#include "sim/os/files.h"
#include "sim/sinks/database/database.h"

static void report_tables(const struct sim_subject *subject, const struct sim_rowset *state) {
    struct sim_sink_description sink = sim_sink_describe(subject);
    json_t *capped = json_object(), *unknown = json_object(), *stale = json_object();
    json_t *unread = json_object();
    for (size_t i = 0; i < state->count; i++) {
        const struct sim_row_head *head = &state->items[i]->head;
        if ((head->flags & SIM_ROW_CAPPED) != 0 && !sink.lists_capped_records) {
            sim_set_add(capped, head->table); /* otherwise its records are listed */
        }
        if (!sim_model_find(subject->model, head->kind)->is_known &&
            !sim_set_has(unknown, head->table)) {
            sim_set_add(unknown, head->table);
            if (sim_db_names_have(&sink.stale, head->table)) {
                sim_set_add(stale, head->table);
            }
        }
    }
    for (size_t i = 0; i < sink.unread.count; i++) {
        sim_set_add(unread, sink.unread.items[i]);
    }
    bool has_others = state->count > json_object_size(capped);
    sim_report_names(subject, has_others ? SIM_UNCHECKED_CELLS : SIM_UNCHECKED_STATE_UNDEFINED,
                     "these capped queues have lost their oldest entries: ", capped);
    sim_report_names(subject, SIM_UNCHECKED_CELLS,
                     "these large tables keep their rows, and were not read: ", unread);
    sim_report_names(subject, SIM_UNCHECKED_STATE_NOT_COMPARED,
                     "these tables may hold an earlier export, so name them in sink.emptyTables "
                     "(--empty-table) or sink.keepTables (--keep-table): ",
                     stale);
    json_decref(unknown);
    sim_sink_description_done(&sink);
}

/* Records that the exporter omits or removes without any fault are no sign of damage. */
static bool has_lost_records(struct sim_study *study, const struct sim_judges *judges) {
    uint32_t exporter = study->subject->index;
    if (!sim_judges_found_loss(judges, exporter)) {
        return false;
    }
    const struct sim_reference *plain = sim_study_run(study, SIM_REFERENCE_PLAIN);
    bool has_lost = false;
    for (size_t i = 0; i < study->feed->count; i++) {
        const struct sim_offered_record *each = study->feed->records[i];
        has_lost |= sim_reference_holds(plain, each) &&
                    sim_judges_is_lost(judges, exporter, each->partition, each->record.position);
    }
    return sim_check_result(study->subject, plain) == SIM_HELD && has_lost;
}

/* A command that fails only now and then says nothing about the sink. */
static bool fails_again(struct sim_subject *subject) {
    struct sim_rowset rows = {0};
    char why[256];
    bool fails = sim_sink_read(subject, subject->run, &rows, why, sizeof why) == SIM_READ_EXITED;
    sim_rows_free(&rows);
    return fails;
}

/* Whether `state` has failed after a fault, and succeeds after a run without faults. */
static bool is_broken_by_fault(struct sim_study *study) {
    if (!sim_is_disturbed(study)) {
        return false;
    }
    const struct sim_reference *plain = sim_study_run(study, SIM_REFERENCE_PLAIN);
    return plain->problem[0] == '\0' && plain->state_changed;
}

/* Sets `error` if `state` or `assert` has failed, unless a missing table, a race, corruption, a
 * fault or a loss of records explains that. The assertions come first: a reference run may empty
 * the sink. */
static void run_assertions(struct sim_study *study, const struct sim_state_check *check,
                           enum sim_read_status status, char *why, size_t size) {
    bool is_corrupt = status == SIM_READ_CORRUPT;
    bool is_unexplained = status != SIM_READ_OK && !sim_read_may_be_empty(status) &&
                          !sim_subject_is_concurrent(study->subject);
    bool is_lasting = status == SIM_READ_EXITED && fails_again(study->subject);
    bool has_asserted = sim_run_assertions(study->subject, check->asserted, why, size);
    if (has_asserted && !is_unexplained) {
        return;
    }
    if (study->absence == NULL || !(is_corrupt || has_lost_records(study, check->judges) ||
                                    (is_lasting && is_broken_by_fault(study)))) {
        if (is_unexplained) {
            snprintf(why, size, "%s", study->absence);
        }
        study->error = why;
    } else if (!has_asserted) {
        sim_unknown(study->subject, SIM_UNCHECKED_ASSERTION, "the storage cannot be read");
    }
}

static void save_difference(const struct sim_study *study, const char *folder) {
    char *path = cli_text("%s/state-%s.diff", folder, study->subject->options->id);
    struct text text = {0};
    sim_difference_list(&study->difference, sim_wording_of(study->subject, sim_expectation(study)),
                        &text);
    if (!cli_replace_file(path, text.ptr, text.len)) {
        fprintf(stderr, "waggle: cannot write %s\n", path);
    }
    free(path);
    text_free(&text);
}

bool sim_check_state(struct sim_subject *subject, const struct sim_state_check *check,
                     char *message, size_t size) {
    struct sim_study study = {subject, check->settled, check->offered,
                              .mask = sim_mask_new(subject->model),
                              .has_whole_history = check->has_whole_history};
    struct sim_queues *queues = sim_queues_new(subject);
    struct sim_db_reader observer = sim_queues_reader(queues);
    enum sim_read_status status =
        sim_sink_read_observed(subject, subject->run, &observer, &study.state, message, size);
    study.absence = status != SIM_READ_OK ? message : NULL;
    sim_record_log("acknowledged", study.feed);
    sim_record_log("end", study.offered);
    if (sim_sink_has_tables(&subject->sink)) {
        report_tables(subject, &study.state);
    }
    char why[1024];
    size_t earlier_findings = subject->findings->bytes.len;
    run_assertions(&study, check, status, why, sizeof why);
    if (study.error == NULL && check->old_build != NULL) {
        sim_check_upgrade(&study, check->old_build);
    } else if (study.error == NULL) {
        sim_compare_state(&study);
    }
    if (study.table_count == 0) { /* there was no reference run */
        study.plain = NULL;
        sim_find_roles(&study);
    }
    sim_report_roles(&study, check->judges);
    if (sim_difference_count(&study.difference) > 0 && check->output_dir != NULL) {
        save_difference(&study, check->output_dir);
    }
    if (sim_difference_count(&study.difference) > 0 && study.plain != NULL) {
        sim_report_damaged_rows(subject, &study.difference, &study.plain->state);
    }
    sim_place_losses(&study, check->judges);
    sim_queues_check(queues, check->judges);
    sim_report_letter_reasons(&study);
    if (study.error == NULL && study.plain != NULL && check->old_build == NULL &&
        !sim_report_history(&study, earlier_findings)) {
        sim_report_clean_ups(&study);
    }
    sim_queues_free(queues);
    sim_study_done(&study);
    if (study.error != NULL) {
        snprintf(message, size, "%s", study.error);
    }
    return study.error == NULL;
}

/* --- missing records -------------------------------------------------------------------------- */

static void doubt_losses(struct sim_subject *subject, const struct sim_judges *judges,
                         const struct sim_feed *feed, const char *problem) {
    struct sim_feed settled = {sim_must_zeros(feed->count * sizeof(void *)), 0};
    struct sim_reference own = {.stored = sim_must_zeros(feed->count * sizeof *own.stored)};
    for (size_t i = 0; i < feed->count; i++) {
        wg_partition_id partition = feed->records[i]->partition;
        wg_position position = feed->records[i]->record.position;
        settled.records[settled.count] = feed->records[i];
        settled.count += sim_judges_is_settled(judges, subject->index, partition, position);
        own.stored[own.stored_count] = (struct sim_stored){partition, position};
        own.stored_count += !sim_judges_is_lost(judges, subject->index, partition, position);
    }
    sim_doubt_losses(subject, &settled, &own, problem);
    free(settled.records);
    free(own.stored);
}

bool sim_check_selection(struct sim_subject *subject, const struct sim_judges *judges,
                         const struct sim_feed *feed, char *message, size_t size) {
    sim_record_log("selection", feed);
    const struct sim_reference *last = sim_find_omissions(subject, feed);
    if (last->is_blamed) {
        sim_check_result(subject, last);
    }
    if (last->is_misconfigured) {
        snprintf(message, size, "%s", last->problem);
    } else if (last->has_failed) {
        doubt_losses(subject, judges, feed, last->problem);
    }
    return !last->is_misconfigured;
}

struct sim_feed sim_excuse_capped(struct sim_subject *subject, const struct sim_judges *judges) {
    const struct sim_database *database = subject->hosted->database;
    struct sim_feed feed = sim_feed_of(&subject->offered);
    struct sim_finding finding = {.kind = SIM_FOUND_UNSELECTED, .exporter = subject->index};
    size_t kept = 0;
    int64_t count = 0;
    if (database == NULL || !sim_database_is_capped(database)) {
        return feed;
    }
    for (size_t i = 0; i < feed.count; i++) {
        finding.partition = feed.records[i]->partition;
        finding.number = feed.records[i]->record.position;
        if (finding.number >= sim_database_oldest_position(database, finding.partition)) {
            feed.records[kept++] = feed.records[i];
        } else if (sim_judges_is_lost(judges, subject->index, finding.partition, finding.number)) {
            sim_findings_add(subject->findings, finding, "");
            count++;
        }
    }
    feed.count = kept;
    sim_subject_find(subject, SIM_FOUND_SELECTION, count,
                     "these records are older than the first entry of a capped queue");
    return feed;
}
