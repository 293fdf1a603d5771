/* Compares a run's state with that of the plain reference run, and applies the other checks. */
#include "sim/storage_checks/checks/constant_state.h"
#include "sim/storage_checks/checks/letter_reasons.h"
#include "sim/storage_checks/checks/roles.h"

enum { EXAMPLES = 6, NAME_WIDTH = 70 };

const struct sim_reference *sim_study_run(struct sim_study *study, enum sim_experiment experiment) {
    const struct sim_reference *run =
        sim_reference_run(study->subject, study->feed, experiment, &study->state);
    study->error = run->is_misconfigured ? run->problem : study->error;
    return run;
}

enum sim_outcome sim_check_result(const struct sim_subject *subject,
                                  const struct sim_reference *run) {
    enum sim_unchecked code =
        run->has_failed ? SIM_UNCHECKED_STATE_WITHOUT_REFERENCE : SIM_UNCHECKED_STATE_NOT_COMPARED;
    if (run->is_blamed) {
        if (run->evidence[0] != '\0') {
            sim_subject_find(subject, SIM_FOUND_EVIDENCE, 0, run->evidence);
        }
        return sim_violated(subject, SIM_MISMATCH_FAILS_IN_REFERENCE, NULL, "%s", run->problem);
    }
    return run->problem[0] == '\0' ? SIM_HELD
           : run->is_over_budget   ? SIM_UNKNOWN
                                   : sim_unknown(subject, code, "%s", run->problem);
}

struct sim_difference sim_study_compare(struct sim_study *study) {
    return sim_compare_at(study, SIM_END_OF_RUN, &study->plain->state, &study->state,
                          study->subject->sink.match);
}

bool sim_study_matches(struct sim_study *study) {
    return sim_difference_discard(sim_study_compare(study));
}

bool sim_study_agrees(struct sim_study *study, const struct sim_rowset *one,
                      const struct sim_rowset *other) {
    return sim_difference_discard(
        sim_compare_at(study, SIM_END_OF_REFERENCES, one, other, SIM_MATCH_EQUAL));
}

void sim_study_done(struct sim_study *study) {
    sim_difference_done(&study->difference);
    sim_rows_free(&study->state);
    sim_mask_done(&study->mask);
    sim_run_tables_done(study);
}

void sim_report_names(const struct sim_subject *subject, enum sim_unchecked code,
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
        sim_unknown(subject, code, "%s", text_terminate(&text));
    }
    text_free(&text);
    json_decref(names);
}

static bool leaves_some_cell(const struct sim_study *study) {
    struct sim_rowset rest = sim_rows_without(&study->state, study->mask.columns);
    bool has_cell = rest.count == 0;
    for (size_t i = 0; i < rest.count; i++) {
        has_cell |= rest.items[i]->count > 0;
    }
    sim_rows_free(&rest);
    return has_cell;
}

static enum sim_outcome report_regrouped(const struct sim_study *study) {
    const char *table = json_object_iter_key(json_object_iter(study->mask.regrouped));
    if (table[0] == '\0') { /* the lines of a command */
        return sim_unknown(study->subject, SIM_UNCHECKED_STATE_REGROUPED,
                           "two fault-free runs store the same keys in different rows, such as "
                           "files or messages; sink.stateIgnore can exclude those");
    }
    return sim_unknown(study->subject, SIM_UNCHECKED_STATE_REGROUPED,
                       "two fault-free runs store the same keys in different rows of %s; if it "
                       "is only housekeeping, add `%s=housekeeping` to sink.roles (--role)",
                       table, table);
}

/* The states are equal, apart from what the mask leaves out. */
static enum sim_outcome report_match(struct sim_study *study) {
    const struct sim_mask *mask = &study->mask;
    if (json_object_size(mask->regrouped) > 0) {
        return report_regrouped(study);
    }
    if (mask->hides_more || !leaves_some_cell(study)) {
        sim_report_names(study->subject, SIM_UNCHECKED_STATE_VARIES,
                         "two fault-free runs differ in a part of the state; if that is a "
                         "generated ID, a time or the last writer, sink.stateIgnore can exclude "
                         "it: ", sim_mask_names(mask));
        return SIM_UNKNOWN;
    }
    if (sim_state_is_constant(study)) {
        bool is_empty = !study->subject->options->sink.lists_records;
        sim_subject_find(study->subject, SIM_FOUND_EMPTY_STATE, is_empty, "");
        return sim_unknown(study->subject,
                           is_empty ? SIM_UNCHECKED_STATE_UNDEFINED
                                    : SIM_UNCHECKED_STATE_NOT_COMPARED,
                           "the sink shows the same after one record as after all of them: the "
                           "exporter stores none, or sink.state does not print them");
    }
    sim_subject_find(study->subject, SIM_FOUND_STATE_COMPARED, 0, "");
    sim_report_names(study->subject, SIM_UNCHECKED_CELLS,
                     "these columns are generated or differ between fault-free runs, and were left "
                     "out: ", sim_mask_names(mask));
    sim_warn_of_masked_counts(study);
    return SIM_HELD;
}

bool sim_is_disturbed(const struct sim_study *study) {
    const struct sim_scenario *scenario = study->subject->scenario;
    return scenario->fault_count + scenario->step_count > 0 || scenario->nemesis.on;
}

const char *sim_expectation(const struct sim_study *study) {
    return sim_is_disturbed(study) ? "without faults" : "if the records arrive at once";
}

static enum sim_outcome report_difference(const struct sim_study *study) {
    const struct sim_difference *difference = &study->difference;
    struct sim_wording wording = sim_wording_of(study->subject, sim_expectation(study));
    struct sim_place place = sim_difference_place(difference, wording.secrets);
    bool lacks_some = difference->before.count + difference->missing.count > 0;
    enum sim_mismatch how = lacks_some ? SIM_MISMATCH_LINES_MISSING : SIM_MISMATCH_LINES_EXTRA;
    struct text text = {0};
    sim_subject_find(study->subject, SIM_FOUND_STATE_COMPARED, 0, "");
    if (study->absence != NULL) {
        bool has_command = study->subject->sink.source == SIM_SOURCE_COMMAND;
        return sim_violated(study->subject, how, NULL,
                            "%zu row(s) missing%s: %.200s", difference->missing.count,
                            has_command ? ", because sink.state failed" : "", study->absence);
    }
    sim_suggest_role(study, difference, &place);
    sim_difference_describe(difference, wording, &text);
    sim_violated(study->subject, how, &place, "%s", text_terminate(&text));
    text_free(&text);
    return SIM_VIOLATED;
}

/* Any number of the unacknowledged records may have been stored, so only a match is evidence. */
static enum sim_outcome compare_unsettled(struct sim_study *study) {
    study->feed = study->offered;
    study->ageing = (struct sim_ageing){0};
    study->plain = sim_study_run(study, SIM_REFERENCE_PLAIN);
    SIM_REQUIRE(sim_check_result(study->subject, study->plain));
    return study->plain->state_changed && sim_study_matches(study)
               ? report_match(study)
               : sim_unknown(study->subject, SIM_UNCHECKED_STATE_UNDEFINED,
                             "the exporter received records that it never acknowledged, so its "
                             "state is not defined");
}

/* The last rows of a table of open entities are rightly gone at the end. A service's records have
 * their own checkers. */
static bool shows_export(const struct sim_study *study) {
    const struct sim_subject *subject = study->subject;
    return study->plain->state_changed ||
           (subject->sink.source == SIM_SOURCE_SERVICE && !subject->indices.has_no_archive) ||
           (sim_sink_has_tables(&subject->sink) && subject->model != NULL &&
            subject->model->removes_rows);
}

static enum sim_outcome compare_settled(struct sim_study *study, bool is_match) {
    static sim_check *const against_log[] = {sim_check_timestamp_order, sim_check_empty_messages,
                                             sim_check_entities,        sim_check_early_acks,
                                             sim_check_parents,         sim_check_predictions,
                                             sim_check_own_letters,     NULL};
    bool is_concurrent = sim_subject_is_concurrent(study->subject);
    SIM_REQUIRE(sim_check_contract(study));
    enum sim_outcome outcome = is_match && is_concurrent ? SIM_HELD : sim_check_collisions(study);
    if (outcome == SIM_VIOLATED) {
        return outcome;
    }
    SIM_REQUIRE(sim_study_matches(study) ? SIM_HELD : sim_check_variations(study));
    study->difference = sim_study_compare(study);
    if (sim_difference_count(&study->difference) > 0) {
        SIM_REQUIRE(sim_check_dead_letters(study, true));
        SIM_REQUIRE(sim_check_exported_letters(study, &study->difference));
        return report_difference(study);
    }
    outcome = sim_worse(outcome, report_match(study));
    if (!is_concurrent && sim_check_orphans(study) == SIM_VIOLATED) {
        return SIM_VIOLATED; /* the other checks would only report its consequences */
    }
    for (size_t i = 0; !is_concurrent && against_log[i] != NULL; i++) {
        outcome = sim_worse(outcome, against_log[i](study));
    }
    return outcome;
}

enum sim_outcome sim_compare_state(struct sim_study *study) {
    study->plain = sim_study_run(study, SIM_REFERENCE_PLAIN);
    bool has_result = study->plain->problem[0] == '\0';
    if (has_result) {
        sim_find_roles(study);
        SIM_REQUIRE(sim_check_dead_letters(study, false));
    }
    bool is_match = has_result && sim_study_matches(study);
    if (!is_match && study->feed->count < study->offered->count) {
        return compare_unsettled(study);
    }
    SIM_REQUIRE(sim_check_result(study->subject, study->plain));
    if (shows_export(study)) {
        return compare_settled(study, is_match);
    }
    SIM_REQUIRE(sim_check_expiry(study));
    sim_subject_find(study->subject, SIM_FOUND_EMPTY_STATE, is_match, "");
    if (study->subject->options->roles.count > 0) {
        return sim_unknown(study->subject, SIM_UNCHECKED_STATE_UNDEFINED,
                           "the exporter stores none of these records, unless in a table that "
                           "sink.roles (--role) declares as housekeeping");
    }
    struct sim_sink_description sink = sim_sink_describe(study->subject);
    enum sim_outcome outcome =
        sim_unknown(study->subject, SIM_UNCHECKED_STATE_UNDEFINED, "%s", sink.emptiness);
    sim_sink_description_done(&sink);
    return outcome;
}
