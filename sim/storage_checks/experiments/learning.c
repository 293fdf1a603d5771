/* See learning.h. */
#include "sim/storage_checks/experiments/learning.h"

#include "reports/findings/evidence.h"
#include "sim/exporter_host/isolation/program_pool.h"
#include "sim/exporter_host/isolation/side_channel.h"
#include "sim/storage_checks/checks/checks.h"
#include "sim/storage_checks/empty_sink.h"
#include "sim/storage_checks/experiments/profile.h"
#include "sim/storage_checks/row_history.h"
#include "sim/storage_checks/experiments/recorder.h"
#include "sim/storage_checks/experiments/sample_run.h"
#include "sim/os/files.h"
#include "sim/sinks/database/database.h"
#include "sim/sinks/model/model.h"

#include <stdlib.h>

#define STORES_NOTHING "the exporter stores none of its records"
enum { LARGE_KEYS_PARTITION = 4, COLUMNS_NAMED = 5, MOST_PROCESSES = 3 };

struct learning {
    const struct sim_subject *subject;
    struct sim_sample_options options;
    struct sim_sample sample, unusual_sample;
    struct sim_sample_run first, second, unusual;
    wg_partition_id unserved; /* of which the exporter stores nothing, or 0 */
    bool rejects_distant_dates;
};

static bool wants_all_relations(const struct sim_subject *subject) {
    return subject->scenario->contract_check == SIM_CHECK_SAMPLE_LOG;
}

/* --- the runs --------------------------------------------------------------------------------- */

/* An exporter may be set up for certain partitions, and reject or ignore all others. */
static bool serves_other_partition(const struct sim_observation *seen, bool has_worked) {
    uint64_t last_read = seen->current & ~SIM_LAST_STEP;
    if (has_worked) {
        return seen->count == 0 || sim_observation_has_other_partition(seen);
    }
    return last_read == 0 || seen->sample->steps[__builtin_ctzll(last_read) + 1].partition == 1;
}

static bool run_first(struct learning *l) {
    sim_sample_make(&l->sample, &l->options);
    bool has_worked = sim_find_written_tables(&l->first);
    if (l->options.other_partition == 1 || l->first.outcome.has_crashed ||
        serves_other_partition(&l->first.seen, has_worked)) {
        return has_worked;
    }
    sim_sample_done(&l->sample);
    l->unserved = l->options.other_partition;
    l->options.other_partition = 1;
    return run_first(l);
}

static bool run_unusual(struct learning *l, wg_partition_id partition) {
    struct sim_sample_options options = l->options;
    wg_partition_id usual = options.other_partition;
    options.is_unusual = true;
    options.other_partition = usual == 1 ? 1 : partition;
    sim_sample_done(&l->unusual_sample);
    sim_sample_make(&l->unusual_sample, &options);
    bool has_worked = sim_run_sample(&l->unusual);
    if (options.other_partition == usual || l->unusual.outcome.has_crashed ||
        serves_other_partition(&l->unusual.seen, has_worked)) {
        return has_worked;
    }
    l->unserved = partition;
    return run_unusual(l, usual);
}

/* A table with partitions for the present rejects every distant date, not just an unusual one. */
static bool run_with_unusual_date(struct learning *l) {
    if (run_unusual(l, LARGE_KEYS_PARTITION)) {
        return true;
    }
    if (l->options.present_ms == 0 || l->unusual.outcome.has_crashed) {
        return false;
    }
    struct sim_reference at_turn_of_year = l->unusual.outcome;
    l->options.date = SIM_SAMPLE_DISTANT;
    if (run_unusual(l, LARGE_KEYS_PARTITION)) {
        l->unusual.outcome = at_turn_of_year;
        return false;
    }
    l->options.date = SIM_SAMPLE_TODAY;
    l->rejects_distant_dates = run_unusual(l, LARGE_KEYS_PARTITION);
    return l->rejects_distant_dates;
}

/* NULL if all have worked. The second gets another try after what may have been a slow start. */
static const struct sim_sample_run *run_all(struct learning *l) {
    if (!run_first(l)) {
        return &l->first;
    }
    if (l->first.seen.count == 0 && !l->first.has_stalled) {
        snprintf(l->first.outcome.problem, sizeof l->first.outcome.problem, STORES_NOTHING);
        return &l->first;
    }
    l->second.is_impatient = l->unusual.is_impatient =
        l->first.seen.settled != 2 * SIM_LAST_STEP - 1;
    if (!sim_run_sample(&l->second) &&
        (l->second.outcome.is_blamed || !sim_run_sample(&l->second))) {
        return &l->second;
    }
    if (l->first.has_stalled != l->second.has_stalled || l->first.seen.count == 0) {
        l->first.outcome.is_blamed = l->first.has_stalled != l->second.has_stalled;
        snprintf(l->first.outcome.problem, sizeof l->first.outcome.problem, "%s",
                 l->first.outcome.is_blamed ? "stopped acknowledging for good in one of two runs"
                                            : STORES_NOTHING);
        return &l->first;
    }
    bool is_done = !wants_all_relations(l->subject) || run_with_unusual_date(l);
    return is_done ? NULL : &l->unusual;
}

/* --- the model -------------------------------------------------------------------------------- */

static bool may_change(const void *ctx, const char *field) {
    const struct sim_subject *subject = ctx;
    return sim_matchers_find(&subject->content_ignore, field);
}

/* With their own `state`, users have said what is to be checked. */
static bool is_exempt(const void *ctx, const char *table) {
    const struct sim_subject *subject = ctx;
    struct text line = {0};
    text_format(&line, "%s: ", table);
    bool is_ignored = sim_matchers_find(&subject->state_ignore, text_terminate(&line));
    text_free(&line);
    return (is_ignored &&
            (subject->options->sink.has_rows || subject->options->sink.has_indices)) ||
           (!sim_sink_has_tables(&subject->sink) && !wants_all_relations(subject));
}

static void set_text(char **place, text_view text) {
    struct text valid = {0};
    sim_put_printable(&valid, text, SIZE_MAX);
    free(*place);
    *place = text_terminate(&valid);
}

/* A run of the sample log that only some sinks need. All-zero if it was not made. */
struct further_run {
    struct sim_sample sample;
    struct sim_sample_run run;
    bool has_failed; /* it has then seen nothing */
};

static const struct sim_observation *run_further(const struct learning *l,
                                                 struct sim_sample_options options,
                                                 struct further_run *further) {
    struct sim_sample_run *run = &further->run;
    *run = (struct sim_sample_run){l->subject, .seen.sample = &further->sample,
                                   .is_impatient = l->second.is_impatient};
    sim_sample_make(&further->sample, &options);
    further->has_failed = !sim_run_sample(run) && (run->outcome.is_blamed || !sim_run_sample(run));
    if (further->has_failed) {
        sim_observation_done(&run->seen);
    }
    return &run->seen;
}

static void further_run_done(struct further_run *further) {
    sim_observation_done(&further->run.seen);
    sim_sample_done(&further->sample);
}

static void note_failure(struct sim_model *model, const struct sim_reference *outcome) {
    set_text(outcome->is_misconfigured ? &model->error : &model->problem,
             text_of(outcome->problem));
    model->is_blamed = outcome->is_blamed;
    if (outcome->evidence[0] != '\0') {
        free(model->evidence);
        model->evidence = sim_must_copy(outcome->evidence);
    }
}

/* If the run on a distant date fails, as with tables that have partitions only for today, no date
 * has a rule. */
static struct sim_model *learn_with_further_runs(const struct learning *l,
                                                 struct sim_model_input input) {
    struct sim_model *model = sim_model_learn(&input);
    struct further_run dated = {0}, large = {0};
    if (model->needs_dated && !l->rejects_distant_dates) {
        struct sim_sample_options options = l->options;
        options.date = SIM_SAMPLE_DISTANT;
        input.dated = run_further(l, options, &dated);
    }
    if (model->needs_large) {
        struct sim_sample_options options = l->options;
        options.has_large_counters = true;
        input.large = run_further(l, options, &large);
    }
    if (input.dated != NULL || input.large != NULL) {
        sim_model_free(model);
        model = sim_model_learn(&input);
        model->is_undated = dated.has_failed;
    }
    if (large.has_failed) {
        note_failure(model, &large.run.outcome);
    }
    further_run_done(&dated);
    further_run_done(&large);
    return model;
}

static struct sim_model *conclude(const struct learning *l, const struct sim_sample_run *failed) {
    const struct sim_subject *subject = l->subject;
    struct sim_model_input input = {
        .first = &l->first.seen,
        .second = &l->second.seen,
        .unusual = failed == NULL && wants_all_relations(subject) ? &l->unusual.seen : NULL,
        .selects_by = subject->options->selects_by.items,
        .selects_by_count = subject->options->selects_by.count,
        .declared =
            sim_declared_roles(subject->options->roles.items, subject->options->roles.count),
        .may_change = may_change,
        .is_exempt = is_exempt,
        .ctx = subject};
    struct sim_model *model = failed == NULL || failed == &l->unusual
                                  ? learn_with_further_runs(l, input)
                                  : sim_must_zeros(sizeof *model);
    struct text error = {0};
    model->declared = input.declared;
    model->empty = model->is_learned ? sim_empty_tables(&l->first) : nullptr;
    if (failed != NULL) {
        note_failure(model, &failed->outcome);
    }
    if (model->is_learned && !sim_has_no_earlier_export(subject, model, &error)) {
        set_text(&model->error, text_all(&error));
    }
    text_free(&error);
    return model;
}

static bool has_instances(const struct sim_model *model, const struct learning *l) {
    return model->filled > 0 ||
           l->first.seen.current != SIM_LAST_STEP; /* unknown, because the run has failed */
}

static struct sim_model *learn(const struct sim_subject *subject, const struct sim_feed *log,
                               const char *process_id) {
    const struct wg_record **records = sim_must_zeros(log->count * sizeof(void *));
    int64_t present_ms = subject->scenario->cluster.present_ms;
    struct learning l = {.subject = subject,
                         .options = {records, log->count, 2, false, process_id, present_ms,
                                     SIM_SAMPLE_TURN_OF_YEAR, false}};
    for (size_t i = 0; i < log->count; i++) {
        records[i] = &log->records[i]->record;
    }
    l.first = l.second = l.unusual =
        (struct sim_sample_run){.subject = subject, .seen.sample = &l.sample};
    struct sim_db_names tables = {};
    l.first.tables = &tables;
    l.second.is_varied = true;
    l.unusual.seen.sample = &l.unusual_sample;
    struct sim_model *model = conclude(&l, run_all(&l));
    model->has_no_instances = !has_instances(model, &l);
    model->rejects_distant_dates = l.rejects_distant_dates;
    model->unserved = l.unserved;
    if (subject->hosted->database != NULL) {
        sim_database_share_emptied(subject->hosted->database,
                                   model->is_learned && has_instances(model, &l));
    }
    sim_db_names_free(&tables);
    sim_observation_done(&l.first.seen);
    sim_observation_done(&l.second.seen);
    sim_observation_done(&l.unusual.seen);
    sim_sample_done(&l.sample);
    sim_sample_done(&l.unusual_sample);
    free(records);
    return model;
}

struct request {
    const char *process_id; /* NULL = that of the fixed log */
    bool was_learned;
};

/* A library's static state may have spoiled the runs in a reused process. */
static json_t *learn_part(struct sim_subject *subject, const struct sim_feed *log, void *ctx) {
    struct request *request = ctx;
    struct sim_model *model = learn(subject, log, request->process_id);
    bool blames = model->is_blamed || model->violation_count > 0;
    if (!blames && (model->problem != NULL || model->error != NULL) &&
        sim_program_pool_can_reset(subject->hosted) && !subject->needs_new_processes) {
        sim_model_free(model);
        subject->needs_new_processes = true;
        return learn_part(subject, log, ctx);
    }
    json_t *part = sim_model_to_json(model);
    json_object_set_new(part, SIM_PROFILE_BLAMES, json_boolean(blames));
    sim_model_free(model);
    request->was_learned = true;
    return part;
}

static void get_model(struct sim_subject *subject, const char *variant, struct request *request) {
    char *name =
        cli_text("%s%s of %s", variant, wants_all_relations(subject) ? "relations" : "model",
                 request->process_id != NULL ? request->process_id : "");
    sim_model_free(subject->model);
    subject->model = NULL;
    json_t *part = sim_profile_get(subject, (struct sim_profile_part){name, learn_part, request});
    subject->model = sim_model_from_json(part);
    json_decref(part);
    free(name);
}

static bool has_error_without_place(const struct sim_model *model) {
    const char *text = model->evidence;
    struct wg_evidence *evidence = text != NULL ? wg_evidence_from_text(text, strlen(text)) : NULL;
    bool lacks_place = evidence != NULL && evidence->error != NULL && evidence->place == NULL;
    wg_evidence_free(evidence);
    return lacks_place && model->is_blamed;
}

/* Returns whether this run has learned it, and so has used its sink. A run that traces exceptions
 * may find the place of an error that an earlier run could not. */
static bool obtain(struct sim_subject *subject, const char *process_id) {
    struct request request = {process_id, false};
    get_model(subject, "", &request);
    if (!request.was_learned && sim_side_channel_traces_exceptions() &&
        has_error_without_place(subject->model)) {
        struct sim_model *original = subject->model;
        subject->model = NULL;
        get_model(subject, "traced ", &request);
        bool has_recurred = subject->model->is_blamed;
        sim_model_free(has_recurred ? original : subject->model);
        subject->model = has_recurred ? subject->model : original;
    }
    return request.was_learned;
}

/* The exporter may store only the instances of some of the user's processes. Returns the next one
 * with a workload, in alphabetical order, or NULL. */
static const char *own_process_after(const struct sim_scenario *scenario, const char *previous) {
    const char *next = NULL;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        uint32_t process = scenario->workloads[i].process;
        const char *id = process == SIM_PROCESS_ONE_TASK ? "" : scenario->processes[process - 1].id;
        next = strcmp(id, previous) > 0 && (next == NULL || strcmp(id, next) < 0) ? id : next;
    }
    return next;
}

/* --- findings --------------------------------------------------------------------------------- */

/* In the sample log, an entity begins and ends in different batches. An exporter that merges the
 * changes of a batch may not leave it open otherwise. */
static void check_endings(struct sim_subject *subject, const struct sim_offered *originals) {
    struct sim_feed feed = sim_feed_of(originals);
    const struct sim_reference *run =
        sim_reference_run(subject, &feed, SIM_REFERENCE_SINGLE_RECORDS, NULL);
    if (run->problem[0] != '\0') {
        run = sim_reference_run(subject, &feed, SIM_REFERENCE_PLAIN, NULL);
    }
    struct sim_study study = {subject, &feed, .state = run->state, .plain = run};
    size_t earlier_findings = subject->findings->bytes.len;
    sim_check_predictions(&study);
    if (subject->lab == &sim_real_lab) {
        sim_report_history(&study, earlier_findings);
    }
    free(feed.records);
}

static void add_violations(const struct sim_subject *subject) {
    static const enum sim_mismatch contradictions[] = {
        [SIM_MODEL_INCOMPLETE] = SIM_CONTRADICTS_COMPLETENESS,
        [SIM_MODEL_SWAPPED] = SIM_CONTRADICTS_NAMES,
        [SIM_MODEL_CHANGED_BY_COMMAND] = SIM_CONTRADICTS_EVENTS,
        [SIM_MODEL_WRONG_COPY] = SIM_CONTRADICTS_VALUES};
    SIM_FOR_EACH(const struct sim_contradiction, each, subject->model->violations,
                 subject->model->violation_count) {
        struct sim_place place = sim_place_of(subject, each->table, each->key, each->column);
        sim_place_set(place.field, each->field, subject->scenario->secrets);
        sim_violated(subject, contradictions[each->kind], &place, "%s: %s", place.table,
                     each->evidence);
    }
}

static void report_unserved(const struct sim_subject *subject) {
    uint32_t partition = subject->model->unserved;
    if (partition > 0 &&
        (wants_all_relations(subject) || subject->scenario->cluster.partitions >= partition)) {
        sim_unknown(subject, SIM_UNCHECKED_CELLS,
                    "the exporter rejects or omits all of partition %d in the sample log, so that "
                    "partition and keys above 2^53 were left out; this is a bug unless it is set "
                    "up for fewer partitions",
                    (int)partition);
    }
}

static void report_unchecked_columns(const struct sim_subject *subject) {
    const json_t *names = subject->model->unchecked;
    size_t count = json_array_size(names);
    struct text text = {0};
    if (count == 0 || !wants_all_relations(subject) || subject->options->assertion != NULL) {
        return;
    }
    for (size_t i = 0; i < count && i < COLUMNS_NAMED; i++) {
        text_format(&text, "%s%s", i > 0 ? ", " : "", json_string_value(json_array_get(names, i)));
    }
    if (count > COLUMNS_NAMED) {
        text_format(&text, " and %zu more", count - COLUMNS_NAMED);
    }
    text_add(&text, " (unknown or never varied); state what you expect in sink.assert (--assert)");
    sim_subject_find(subject, SIM_FOUND_UNKNOWN_COLUMNS, 0, text_terminate(&text));
    text_free(&text);
}

static void add_findings(const struct sim_subject *subject) {
    const struct sim_model *model = subject->model;
    const json_t *lines = model->lines;
    const char *problem = model->problem;
    for (size_t i = 0; i < json_array_size(lines); i++) {
        sim_subject_find(subject, SIM_FOUND_TABLE, 0, json_string_value(json_array_get(lines, i)));
    }
    sim_report_learned_roles(subject);
    add_violations(subject);
    report_unserved(subject);
    report_unchecked_columns(subject);
    if (model->rejects_distant_dates) {
        sim_unknown(subject, SIM_UNCHECKED_CELLS,
                    "the exporter fails for all distant dates, so the sample log had no turn "
                    "of a year");
    }
    if (model->is_undated) {
        sim_unknown(subject, SIM_UNCHECKED_CELLS,
                    "dates were not checked against the log, because the sample log could not be "
                    "exported and read on a distant date");
    }
    if (model->has_only_queues && subject->options->finds_queues) {
        sim_subject_find(subject, SIM_FOUND_QUEUE, 1, "");
    }
    if (model->entities > 0) {
        sim_subject_find(subject, SIM_FOUND_ENTITY_TABLES, model->entities, "");
    }
    if (model->is_blamed) {
        const char *evidence = model->evidence;
        if (evidence != NULL) {
            sim_subject_find(subject, SIM_FOUND_EVIDENCE, 0, evidence);
        }
        sim_subject_find(subject, SIM_FOUND_MISMATCH, SIM_MISMATCH_FAILS_IN_SAMPLE, problem);
        return;
    }
    if (problem == NULL) {
        sim_subject_find(subject, SIM_FOUND_TABLES_CHECKED, model->checked, "");
        return;
    }
    sim_unknown(subject, SIM_UNCHECKED_NO_MODEL,
                "the sink was not checked against the sample log%s: %s",
                lines != NULL ? " with unusual values" : "", problem);
}

bool sim_provide_model(struct sim_subject *subject, const struct sim_offered *originals,
                       char *message, size_t size) {
    struct sim_database *database = subject->hosted->database;
    if (originals == NULL || !sim_exporter_has_model(subject->scenario, subject->options)) {
        return true;
    }
    struct sim_feed fixed_log = sim_feed_of(originals);
    sim_record_log("fixed", &fixed_log);
    free(fixed_log.records);
    subject->fixed_log = originals;
    bool was_used = obtain(subject, NULL);
    const char *process = "";
    for (int i = 0; i < MOST_PROCESSES && subject->model->has_no_instances &&
                    (process = own_process_after(subject->scenario, process)) != NULL;
         i++) {
        was_used |= obtain(subject, process);
    }
    const char *error = subject->model->error;
    if (error != NULL) {
        snprintf(message, size, "%s", error);
        return false;
    }
    add_findings(subject);
    bool is_outdated = database != NULL && sim_database_use_model(database, subject->model);
    if (wants_all_relations(subject) && sim_model_doubts_ending(subject->model)) {
        check_endings(subject, originals);
        was_used = true;
    }
    return !(was_used || is_outdated) || sim_database_is_shared(database) ||
           sim_sink_reset_database(subject, message, size);
}
