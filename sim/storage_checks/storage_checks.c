/* Follows a run's records and documents, and starts the checks at its end (storage_checks.h). */
#include "sim/storage_checks/storage_checks.h"

#include "exporters/common/json_scan.h"
#include "reports/sink_tables.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/sink_access/database_rewind.h"
#include "sim/storage_checks/approved_check.h"
#include "sim/storage_checks/assertions.h"
#include "sim/storage_checks/damaged_records.h"
#include "sim/storage_checks/document_compare.h"
#include "sim/storage_checks/checks/checks.h"
#include "sim/storage_checks/empty_sink.h"
#include "sim/storage_checks/experiments/learning.h"
#include "sim/storage_checks/experiments/recorder.h"
#include "sim/storage_checks/moments.h"
#include "sim/storage_checks/queues.h"
#include "sim/storage_checks/row_history.h"
#include "sim/storage_checks/search_sink.h"
#include "sim/storage_checks/state_check.h"
#include "sim/storage_checks/stored_documents.h"
#include "sim/judges/gauges.h"
#include "sim/judges/stored.h"
#include "sim/os/scratch.h"
#include "sim/sinks/database/database.h"
#include "sim/sinks/services/services.h"
#include "sim/world/spec/upgrades.h"

#include <stdlib.h>
#include <sys/stat.h>

#define NO_RECORDS "the exporter received no records"
#define UNSETTLED "the exporter received records that it never acknowledged"
#define DAMAGED "a fault of the search engine has removed documents, or has rolled an index over"
#define RESTORED "the sink may contain records that a restore discarded"

enum { WRONG_DOCUMENTS_SHOWN = 5, CHANGES_KEPT = 200 };

struct sim_storage_checks {
    struct sim_storage_checks_options options;
    struct sim_services *services; /* at the end; may be NULL */
    struct sim_subject *subjects; /* by exporter */
    bool *state_compared;         /* by exporter */
    struct sim_order_counters *order; /* by exporter */
    struct sim_output_counters *output; /* by exporter */
    struct sim_findings findings;
    struct sim_findings changes; /* between the documents that a service got for one record */
    uint32_t change_count;
    struct sim_place place; /* of the next mismatch */
    bool has_doubt; /* about the omissions that the next SIM_FOUND_SELECTION ends */
    struct sim_storage_counters counters;
    struct wg_sink_tables tables;
    struct sim_place *loss_places; /* by exporter */
    struct text model;             /* one line for each table */
    struct text json, description; /* reused */
};

static bool allows_reference(const struct sim_subject *subject) {
    return subject->sink.source == SIM_SOURCE_SERVICE ||
           (subject->options->sink.is_readable &&
            subject->options->sink.storage != SIM_STORAGE_SHARED);
}

static struct sim_plugin_exporter copy_build(struct sim_plugin_exporter build) {
    build.args_json = build.args_json == NULL ? NULL : sim_must_copy(build.args_json);
    build.program_json = build.program_json == NULL ? NULL : sim_must_copy(build.program_json);
    return build;
}

struct sim_storage_checks *
sim_storage_checks_new(const struct sim_storage_checks_options *options) {
    const struct sim_scenario *scenario = options->scenario;
    struct sim_storage_checks *checks = sim_must_zeros(sizeof *checks);
    checks->options = *options;
    checks->subjects = sim_must_zeros(scenario->exporter_count * sizeof *checks->subjects);
    checks->state_compared = sim_must_zeros(scenario->exporter_count * sizeof(bool));
    checks->order = sim_must_zeros(scenario->exporter_count * sizeof *checks->order);
    checks->output = sim_must_zeros(scenario->exporter_count * sizeof *checks->output);
    checks->loss_places = sim_must_zeros(scenario->exporter_count * sizeof *checks->loss_places);
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *e = &scenario->exporters[i];
        struct sim_subject *subject = &checks->subjects[i];
        *subject = (struct sim_subject){.scenario = scenario,
                                        .lab = &sim_real_lab,
                                        .spent = sim_must_zeros(sizeof *subject->spent),
                                        .index = i,
                                        .options = e,
                                        .hosted = &options->exporters[i],
                                        .first_build = copy_build(options->exporters[i]),
                                        .run = {options->folder, options->run_id,
                                                .services = options->services},
                                        .sink = sim_sink_of(scenario, i),
                                        .findings = &checks->findings,
                                        .state_ignore = sim_matchers_compile(&e->state_ignore),
                                        .content_ignore = sim_matchers_compile(&e->content_ignore)};
        /* Correct built-in exporters are on the hot path, and have their own tests. */
        if (e->path != NULL || e->assertion != NULL ||
            (e->service != 0 && strcmp(e->type, "faulty") == 0)) {
            sim_offered_init(&subject->offered, scenario->cluster.partitions,
                             e->sink.is_readable || e->assertion != NULL);
        }
    }
    return checks;
}

void sim_storage_checks_free(struct sim_storage_checks *checks) {
    for (uint32_t i = 0; i < checks->options.scenario->exporter_count; i++) {
        free((char *)(uintptr_t)checks->subjects[i].first_build.args_json);
        free((char *)(uintptr_t)checks->subjects[i].first_build.program_json);
        sim_model_free(checks->subjects[i].model);
        sim_sink_moments_done(&checks->subjects[i]);
        free(checks->subjects[i].spent);
        text_free(&checks->subjects[i].documents);
        text_free(&checks->subjects[i].indices.others);
        sim_offered_done(&checks->subjects[i].offered);
        sim_matchers_done(&checks->subjects[i].state_ignore);
        sim_matchers_done(&checks->subjects[i].content_ignore);
    }
    sim_experiments_end_run();
    sim_recording_end();
    text_free(&checks->findings.bytes);
    text_free(&checks->changes.bytes);
    text_free(&checks->model);
    text_free(&checks->json);
    text_free(&checks->description);
    free(checks->state_compared);
    free(checks->order);
    free(checks->output);
    free(checks->loss_places);
    wg_sink_tables_done(&checks->tables);
    free(checks->subjects);
    free(checks);
}

bool sim_storage_checks_begin(struct sim_storage_checks *checks, char *message, size_t size) {
    uint32_t count = checks->options.scenario->exporter_count;
    bool has_commands = false, is_prepared = false;
    if (sim_plugin_tape_replays(checks->options.tape)) {
        for (uint32_t i = 0; i < count; i++) {
            if (checks->subjects[i].sink.source == SIM_SOURCE_SERVICE) {
                sim_search_sink_replay(&checks->subjects[i], checks->options.tape);
            }
        }
        return true;
    }
    for (struct sim_subject *s = checks->subjects; s < checks->subjects + count; s++) {
        sim_recording_begin(s);
        if (!sim_provide_model(s, checks->options.sample, message, size) ||
            !sim_sink_open(s, message, size)) {
            return false;
        }
        if (s->sink.source == SIM_SOURCE_SERVICE) {
            sim_search_sink_learn(s, checks->options.tape);
        }
        has_commands = has_commands || s->options->place != NULL;
        is_prepared = is_prepared || sim_sink_prepares_folder(s);
    }
    if (has_commands && !is_prepared) { /* a listing command may have created a file */
        cli_remove_folder(checks->options.folder);
        mkdir(checks->options.folder, 0777);
    }
    return true;
}

/* --- during the run --------------------------------------------------------------------------- */

bool sim_storage_checks_wants_records(const struct sim_storage_checks *checks, uint32_t exporter) {
    return checks->subjects[exporter].offered.partition_count > 0;
}

void sim_storage_checks_offer(struct sim_storage_checks *checks,
                              const struct wg_plugin_call *call, const struct sim_judges *judges) {
    if (!sim_plugin_tape_replays(checks->options.tape)) {
        sim_note_export(&checks->subjects[call->exporter], judges, call);
    }
    sim_offered_add(&checks->subjects[call->exporter].offered, call->partition, call->record);
}

bool sim_storage_checks_holds_records(const struct sim_storage_checks *checks, uint32_t exporter,
                                      text_view index, bool is_whole) {
    return sim_indices_hold_records(&checks->subjects[exporter].indices, index, is_whole);
}

static struct sim_finding finding_about(const struct sim_stored_document *document) {
    return (struct sim_finding){.kind = SIM_FOUND_WRONG_CONTENT,
                                .exporter = document->exporter,
                                .partition = (wg_partition_id)document->partition,
                                .number = document->position};
}

static void note_change(struct sim_storage_checks *checks,
                        const struct sim_stored_document *document, text_view before) {
    if (before.len > 0 && checks->change_count < CHANGES_KEPT &&
        !text_equal(before, document->text)) {
        checks->description.len = 0;
        if (sim_document_change(before, document->text,
                                &checks->subjects[document->exporter].content_ignore,
                                checks->options.scenario->secrets, &checks->description)) {
            checks->change_count++;
            sim_findings_add(&checks->changes, finding_about(document),
                             text_terminate(&checks->description));
        }
    }
}

static void compare_content(struct sim_storage_checks *checks, struct sim_subject *subject,
                            const struct sim_offered_record *offered,
                            const struct sim_stored_document *document) {
    checks->description.len = 0;
    sim_offered_json(offered, &checks->json);
    enum sim_comparison result =
        sim_document_compare(text_all(&checks->json), document->text, &subject->content_ignore,
                             subject->scenario->secrets, &checks->description);
    subject->documents_compared += result != SIM_NOT_COMPARED;
    subject->large_keys_compared +=
        result != SIM_NOT_COMPARED && offered->record.key > SIM_EXACT_IN_DOUBLE;
    if (result == SIM_DOCUMENT_DIFFERS && subject->documents_differing++ < WRONG_DOCUMENTS_SHOWN) {
        sim_findings_add(&checks->findings, finding_about(document),
                         text_terminate(&checks->description));
    }
}

void sim_storage_checks_document(struct sim_storage_checks *checks,
                                 const struct sim_stored_document *document) {
    struct sim_subject *subject = &checks->subjects[document->exporter];
    struct sim_offered_record *offered =
        sim_offered_find(&subject->offered, document->partition, document->position);
    note_change(checks, document, document->replaced);
    if (document->is_in_service && sim_subject_is_concurrent(subject) &&
        scan_get(document->text, "partitionId").len == 0) {
        subject->lacks_partition_ids = true;
    }
    if (offered == NULL || document->text.len == 0) {
        return;
    }
    if (document->is_in_service && document->replaced.len == 0) {
        note_change(checks, document, (text_view){offered->document, offered->document_bytes});
    }
    if (document->is_in_service || sim_asserts_documents(subject)) {
        offered->document = sim_must_realloc(offered->document, document->text.len);
        offered->document_bytes = document->text.len;
        memcpy(offered->document, document->text.ptr, document->text.len);
    }
    if (subject->options->path != NULL && !subject->offered.position_reused) {
        compare_content(checks, subject, offered, document);
    }
}

void sim_storage_checks_count_copy(struct sim_storage_checks *checks, const struct sim_fact *fact) {
    struct sim_offered_record *offered =
        sim_offered_find(&checks->subjects[fact->a].offered, fact->partition, (wg_position)fact->b);
    if (offered != NULL) {
        offered->copies++;
    }
}

void sim_storage_checks_note_kill(struct sim_storage_checks *checks, uint32_t exporter,
                                  const struct sim_judges *judges) {
    if (!sim_plugin_tape_replays(checks->options.tape)) {
        sim_note_kill(&checks->subjects[exporter], judges);
    }
}

/* --- at its end ------------------------------------------------------------------------------- */

void sim_storage_checks_note_clock(struct sim_storage_checks *checks, int64_t latest_ms) {
    for (uint32_t i = 0; i < checks->options.scenario->exporter_count; i++) {
        checks->subjects[i].latest_clock_ms = latest_ms;
    }
    sim_record_clock(latest_ms);
}

void sim_storage_checks_note_gap(struct sim_storage_checks *checks, uint32_t exporter) {
    checks->subjects[exporter].gap = SIM_REWOUND;
}

static void find(struct sim_subject *subject, enum sim_finding_kind kind, uint64_t number,
                 const char *text) {
    sim_subject_find(subject, kind, (int64_t)number, text);
}

/* Why no reference run can stand for this run; NULL if one can. */
static const char *obstacle(const struct sim_subject *subject, const struct sim_judges *judges,
                            const struct sim_feed *offered) {
    return !allows_reference(subject) ? SIM_NEEDS_EMPTY_SINK
           : offered->count == 0      ? NO_RECORDS
           : subject->offered.position_reused || sim_judges_was_restored(judges)
               ? RESTORED
               : NULL;
}

struct sim_feed sim_settled_feed(const struct sim_subject *subject,
                                 const struct sim_judges *judges) {
    struct sim_feed feed = sim_feed_of(&subject->offered);
    size_t kept = 0;
    for (size_t i = 0; i < feed.count; i++) {
        const struct sim_offered_record *each = feed.records[i];
        if (sim_judges_is_settled(judges, subject->index, each->partition, each->record.position)) {
            feed.records[kept++] = each;
        }
    }
    feed.count = kept;
    return feed;
}

/* Why the sink need not show a whole, consistent history; NULL if it must. */
static const char *why_incomplete(const struct sim_subject *subject,
                                  const struct sim_judges *judges) {
    const struct sim_scenario *scenario = subject->scenario;
    if (subject->gap != NULL) {
        return subject->gap;
    }
    if (subject->offered.position_reused || sim_judges_was_restored(judges)) {
        return RESTORED;
    }
    if (scenario->cluster.skip_record_count > 0 ||
        sim_judges_was_disabled(judges, subject->index)) {
        return "the exporter has missed records, because they were skipped or it was disabled";
    }
    return scenario->stand_in_count > 0 ? "generated records have replaced a part of the history"
                                        : NULL;
}

/* Without the records that its filter has rejected. Returns whether all others are acknowledged. */
static bool select_accepted(const struct sim_subject *subject, const struct sim_judges *judges,
                            struct sim_feed *ret_feed) {
    struct sim_feed all = sim_feed_of(&subject->offered);
    bool is_settled = true;
    *ret_feed = (struct sim_feed){all.records, 0};
    for (size_t i = 0; i < all.count; i++) {
        wg_partition_id partition = all.records[i]->partition;
        wg_position position = all.records[i]->record.position;
        if (!sim_judges_is_filtered(judges, subject->index, partition, position)) {
            is_settled &= sim_judges_is_settled(judges, subject->index, partition, position);
            ret_feed->records[ret_feed->count++] = all.records[i];
        }
    }
    return is_settled;
}

/* If `sink.assert` exists and cannot run, reports why. */
static bool can_assert(struct sim_subject *subject, const struct sim_judges *judges,
                       const struct sim_feed *accepted, bool is_settled) {
    if (subject->options->assertion == NULL) {
        return false;
    }
    const char *why_not = accepted->count == 0 ? NO_RECORDS : why_incomplete(subject, judges);
    why_not = why_not == NULL && !is_settled ? UNSETTLED : why_not;
    if (why_not != NULL) {
        find(subject, SIM_FOUND_STATE_NOT_CHECKED, SIM_UNCHECKED_ASSERTION, why_not);
    }
    return why_not == NULL;
}

static bool check_with_reference(struct sim_state_check check, struct sim_subject *subject,
                                 const struct sim_judges *judges, char *message, size_t size) {
    struct sim_feed offered = sim_feed_of(&subject->offered);
    struct sim_feed settled = sim_settled_feed(subject, judges), accepted;
    bool is_settled = select_accepted(subject, judges, &accepted);
    struct sim_feed uncapped = sim_excuse_capped(subject, judges);
    check.offered = &offered;
    check.settled = &settled;
    check.judges = judges;
    check.has_whole_history = why_incomplete(subject, judges) == NULL;
    check.asserted = can_assert(subject, judges, &accepted, is_settled) ? &accepted : NULL;
    const char *hindrance = obstacle(subject, judges, &offered);
    /* After a gap, a reference run still shows which records the exporter omits on purpose. */
    const char *why_not = subject->gap != NULL ? subject->gap : hindrance;
    why_not = why_not == NULL && check.old_build != NULL && !is_settled ? UNSETTLED : why_not;
    bool has_state = subject->sink.source != SIM_SOURCE_NONE && !subject->skips_rows;
    bool has_contract =
        sim_requested_variant(subject) != SIM_REFERENCE_PLAIN && !subject->skips_rows;
    if (why_not != NULL && (has_state || has_contract)) {
        find(subject, SIM_FOUND_STATE_NOT_CHECKED,
             subject->gap != NULL        ? SIM_UNCHECKED_REWOUND
             : allows_reference(subject) ? SIM_UNCHECKED_STATE_UNDEFINED
                                         : SIM_UNCHECKED_STATE_NOT_COMPARED,
             why_not);
    }
    bool good = has_state && why_not == NULL
                    ? sim_check_state(subject, &check, message, size)
                    : sim_run_assertions(subject, check.asserted, message, size);
    if (!has_state && has_contract && why_not == NULL) {
        sim_compare_listings(subject, &settled);
    }
    /* A reference run does not list the records of a service, so all would seem to be omitted. */
    if (good && hindrance == NULL && subject->sink.source != SIM_SOURCE_SERVICE &&
        sim_judges_found_loss(judges, subject->index)) {
        /* The acknowledged records alone may all be ones that it ignores. */
        good = sim_check_selection(subject, judges, &uncapped, message, size) &&
               (check.old_build == NULL ||
                sim_check_selection(check.old_build, judges, &uncapped, message, size));
    }
    free(offered.records);
    free(settled.records);
    free(accepted.records);
    free(uncapped.records);
    return good;
}

/* From here on, the subject stands for its last build, on the last version of Zeebe. */
static bool check_builds(const struct sim_storage_checks *checks, struct sim_subject *subject,
                         const struct sim_judges *judges, char *message, size_t size) {
    struct sim_state_check check = {.output_dir = checks->options.output_dir};
    struct sim_scenario upgraded = *subject->scenario;
    uint32_t upgrades = sim_upgrade_count(&upgraded);
    const struct sim_exporter_options *last = sim_build_after(&upgraded, upgrades, subject->index);
    subject->needs_listings =
        subject->sink.source == SIM_SOURCE_NONE || sim_judges_found_loss(judges, subject->index);
    struct sim_subject old_build = *subject;
    if (last != &upgraded.exporters[subject->index]) {
        upgraded.cluster.version = sim_version_after(&upgraded, upgrades);
        old_build.hosted = &subject->first_build;
        check.old_build = &old_build;
        subject->scenario = &upgraded;
        subject->options = last;
    }
    bool has_documents = subject->sink.source == SIM_SOURCE_SERVICE && !subject->skips_rows;
    bool good = ((!subject->offered.keeps_all && !has_documents) ||
                 check_with_reference(check, subject, judges, message, size)) &&
                sim_check_stored_histories(subject, check.output_dir, message, size);
    subject->scenario = old_build.scenario;
    return good;
}

/* An archive without other documents needs no reference run. */
static void survey_documents(struct sim_subject *subject) {
    struct text documents = {0};
    sim_search_sink_find_strays(subject);
    enum sim_listing_state state =
        sim_services_list(subject->run.services, subject->index, false, &documents);
    subject->skips_rows = documents.len == 0 && !sim_indices_have_rows(&subject->indices);
    text_free(&documents);
    if (subject->skips_rows) {
        return;
    }
    if (state == SIM_LISTING_DAMAGED) {
        subject->gap = DAMAGED;
    } else if (state == SIM_LISTING_EXPIRED || subject->offered.has_dropped) {
        sim_unknown(subject, SIM_UNCHECKED_STATE_UNDEFINED,
                    "documents that are not records were not compared: %s",
                    state == SIM_LISTING_EXPIRED ? "a retention policy has deleted an index"
                                                 : "the run is too long");
        subject->skips_rows = true;
    }
}

/* Whether it has received records, and has used neither a service nor the default sink. */
static bool has_unknown_storage(const struct sim_subject *subject,
                                const struct sim_judges *judges) {
    bool is_unknown = subject->options->service == 0, has_records = false;
    for (wg_partition_id p = 1; p <= subject->offered.partition_count; p++) {
        has_records |= subject->offered.partitions[p - 1].count > 0;
        is_unknown &= sim_gauge_is_unseen(judges, p, subject->index);
    }
    return is_unknown && has_records;
}

/* A race can damage values that the exporter adds to a document, such as a formatted date. Only a
 * reference run knows them, so the listed documents serve as the state if there is no other. */
static bool check_storage(const struct sim_storage_checks *checks, struct sim_subject *subject,
                          const struct sim_judges *judges, char *message, size_t size) {
    const struct sim_exporter_options *given = subject->options;
    bool is_unknown = sim_asserts_documents(subject) && has_unknown_storage(subject, judges);
    if (is_unknown && given->sink.storage == SIM_STORAGE_SHARED) { /* it has other runs' records */
        snprintf(message, size,
                 "exporter \"%s\" did not use the default sink, and `assert` needs an empty sink "
                 "for each run: give `database` or `clear`, or name the storage after %s or %s",
                 given->id, SIM_RUN_ID, SIM_RUN_FOLDER);
        return false;
    }
    if (sim_asserts_documents(subject) && !is_unknown) {
        sim_list_stored_documents(subject, judges, checks->services);
    }
    if (subject->sink.source == SIM_SOURCE_SERVICE) {
        survey_documents(subject);
    } else if (sim_subject_is_concurrent(subject) && subject->sink.source == SIM_SOURCE_NONE &&
               given->contents != NULL && subject->documents_compared > 0) {
        subject->sink = (struct sim_sink){SIM_SOURCE_COMMAND, given->contents, SIM_MATCH_AT_LEAST};
    }
    bool good = check_builds(checks, subject, judges, message, size);
    subject->options = given;
    return good;
}

/* A service that drops duplicates tolerates such a change, but it may be the sign of a race. */
static void doubt_changes(const struct sim_storage_checks *checks, struct sim_subject *subject) {
    struct sim_finding f;
    const char *change;
    for (size_t at = 0; (change = sim_findings_next(&checks->changes, &at, &f)) != NULL;) {
        if (f.exporter == subject->index) {
            sim_unknown(subject, SIM_UNCHECKED_DOCUMENTS_VARY,
                        "a document was sent again with other content: %s; this may be a race, "
                        "unless the value is a generated ID or time", change);
            return;
        }
    }
}

static bool check_all(struct sim_storage_checks *checks, const struct sim_judges *judges,
                      char *message, size_t size) {
    for (uint32_t i = 0; i < checks->options.scenario->exporter_count; i++) {
        struct sim_subject *subject = &checks->subjects[i];
        if (!check_storage(checks, subject, judges, message, size)) {
            return false;
        }
        sim_check_simulated_topic(subject, checks->services, judges);
        if (subject->lacks_partition_ids) {
            find(subject, SIM_FOUND_STATE_NOT_CHECKED, SIM_UNCHECKED_SENDER_UNKNOWN,
                 "a document has no partitionId, and the service cannot tell which of the "
                 "concurrent instances has sent it");
        } else if (sim_subject_is_concurrent(subject)) {
            doubt_changes(checks, subject);
        }
        if (subject->documents_compared > 0) {
            find(subject, SIM_FOUND_DOCUMENTS_COMPARED, subject->documents_compared, "");
        }
        if (subject->large_keys_compared > 0) {
            find(subject, SIM_FOUND_LARGE_KEYS_COMPARED, subject->large_keys_compared, "");
        }
        if (subject->spent->reference_runs > 0) {
            find(subject, SIM_FOUND_REFERENCE_RUNS, subject->spent->reference_runs, "");
        }
    }
    return true;
}

static enum sim_unchecked code_of(const struct sim_finding *f) {
    return f->number > 0 && f->number < SIM_UNCHECKED_COUNT ? (enum sim_unchecked)f->number
                                                            : SIM_UNCHECKED_STATE_NOT_COMPARED;
}

static void count(struct sim_storage_checks *checks, const struct sim_finding *f) {
    struct sim_storage_counters *counters = &checks->counters;
    struct sim_order_counters *order = &checks->order[f->exporter];
    uint64_t *const by_kind[] = {[SIM_FOUND_TABLES_CHECKED] = &counters->tables_checked,
                                 [SIM_FOUND_ENTITY_TABLES] = &counters->entity_tables,
                                 [SIM_FOUND_EMPTY_STATE] = &counters->empty_states,
                                 [SIM_FOUND_LARGE_KEYS_COMPARED] = &counters->large_keys_compared,
                                 [SIM_FOUND_REFERENCE_RUNS] = &counters->reference_runs,
                                 [SIM_FOUND_QUEUE] = &counters->queues,
                                 [SIM_FOUND_QUEUED_RECORDS] = &order->records,
                                 [SIM_FOUND_OUT_OF_ORDER] = &order->out_of_order,
                                 [SIM_FOUND_SPLIT_INSTANCES] = &order->split_instances,
                                 [SIM_FOUND_ASSERTED] = &counters->assertions_run,
                                 [SIM_FOUND_HISTORY_RECORDS] = &counters->history_records,
                                 [SIM_FOUND_APPROVED_ROWS] = &counters->approved_rows};
    if (f->kind < sizeof by_kind / sizeof by_kind[0] && by_kind[f->kind] != NULL) {
        *by_kind[f->kind] += (uint64_t)f->number;
    }
    if (f->kind == SIM_FOUND_SET_ASIDE && counters->dead_example_count < SIM_DEAD_EXAMPLES) {
        counters->dead_examples[counters->dead_example_count++] = (uint64_t)f->number;
    }
    struct sim_output_counters *output = &checks->output[f->exporter];
    output->assertions_run += f->kind == SIM_FOUND_ASSERTED ? (uint64_t)f->number : 0;
    output->empty_states += f->kind == SIM_FOUND_EMPTY_STATE ? (uint64_t)f->number : 0;
}

/* A recording may be damaged. */
static void tell_role(struct sim_storage_checks *checks, struct sim_judges *judges,
                      const struct sim_finding *f, const char *table) {
    bool is_declared = f->kind == SIM_FOUND_DECLARED_ROLE;
    if ((is_declared || f->kind == SIM_FOUND_ROLE) && f->number > 0 && f->number < SIM_ROLE_COUNT) {
        wg_sink_tables_add(&checks->tables, table, sim_role_name((enum sim_role)f->number),
                           is_declared, 0);
    } else if (f->kind == SIM_FOUND_EMPTY_TABLE) {
        wg_sink_tables_add(&checks->tables, table, WG_EMPTY_TABLE, false, 0);
    } else if (f->kind == SIM_FOUND_DEAD_LETTERS) {
        wg_sink_tables_add(&checks->tables, table, sim_role_name(SIM_ROLE_DEAD_LETTERS), false,
                           (uint64_t)f->number);
        sim_judges_review_losses(judges, f->exporter);
    } else if (f->kind == SIM_FOUND_LETTER_REASON || f->kind == SIM_FOUND_CLEAN_UP) {
        text_view rest = text_of(table), name = text_cut(&rest, '\n');
        text_view words = text_cut(&rest, '\n');
        wg_sink_tables_note(&checks->tables, wg_phrase("%.*s", TEXT_ARG(name)).text,
                            wg_phrase("%.*s", TEXT_ARG(words)).text, rest.len > 0 ? rest.ptr : "");
    } else if (f->kind == SIM_FOUND_LOSS) {
        checks->loss_places[f->exporter] = checks->place;
        checks->place = (struct sim_place){0};
    }
}

static void tell(struct sim_storage_checks *checks, struct sim_judges *judges,
                 const struct sim_finding *f, const char *text) {
    switch (f->kind) {
    case SIM_FOUND_DOCUMENTS_COMPARED:
        checks->counters.documents_compared += (uint64_t)f->number;
        sim_judges_documents_compared(judges, (uint64_t)f->number);
        break;
    case SIM_FOUND_WRONG_CONTENT:
        sim_judges_wrong_content(judges, f->exporter, f->partition, f->number, text);
        break;
    case SIM_FOUND_STATE_COMPARED:
        checks->counters.states_compared++;
        checks->state_compared[f->exporter] = true;
        sim_judges_state_compared(judges);
        break;
    case SIM_FOUND_STATE_NOT_CHECKED:
        sim_judges_not_checked_because(judges, code_of(f), (int32_t)f->exporter, text, 1);
        break;
    case SIM_FOUND_MISMATCH:
        if ((uint64_t)f->number < SIM_MISMATCH_COUNT) { /* a recording may be damaged */
            sim_judges_state_violated(judges, f->exporter, (enum sim_mismatch)f->number,
                                      &checks->place, text);
        }
        checks->place = (struct sim_place){0};
        break;
    case SIM_FOUND_PLACE:
        checks->place = sim_finding_place(f, text);
        break;
    case SIM_FOUND_EVIDENCE:
        break;
    case SIM_FOUND_BUDGET_SPENT:
        sim_judges_not_checked_because(
            judges, SIM_UNCHECKED_SPENT_BUDGET, (int32_t)f->exporter, text, 1);
        break;
    case SIM_FOUND_TABLE:
        text_format(&checks->model, "%s\n", text);
        break;
    case SIM_FOUND_UNSELECTED:
        sim_judges_unselected(judges, f->exporter, f->partition, f->number);
        break;
    case SIM_FOUND_DOUBTFUL_LOSS:
        checks->has_doubt = true;
        sim_judges_doubt_loss(judges, f->exporter, f->partition, f->number);
        break;
    case SIM_FOUND_SELECTION:
        sim_judges_review_losses(judges, f->exporter);
        sim_judges_not_checked_because(
            judges,
            checks->has_doubt ? SIM_UNCHECKED_LOSS_WITHOUT_REFERENCE : SIM_UNCHECKED_NOT_SELECTED,
            (int32_t)f->exporter, text, (uint64_t)f->number);
        checks->has_doubt = false;
        break;
    case SIM_FOUND_UNKNOWN_COLUMNS:
    case SIM_FOUND_UNCONFIRMED_MISS:
        sim_judges_not_checked_because(judges,
                                       f->kind == SIM_FOUND_UNKNOWN_COLUMNS
                                           ? SIM_UNCHECKED_UNCHECKED_COLUMNS
                                           : SIM_UNCHECKED_DOUBTFUL_VALUE,
                                       (int32_t)f->exporter, text, 1);
        break;
    default:
        tell_role(checks, judges, f, text);
        count(checks, f);
        break;
    }
}

const char *sim_storage_checks_evidence(const struct sim_storage_checks *checks,
                                        uint32_t exporter) {
    struct sim_finding f;
    size_t offset = 0;
    for (const char *text; (text = sim_findings_next(&checks->findings, &offset, &f)) != NULL;) {
        if (f.kind == SIM_FOUND_EVIDENCE && f.exporter == exporter) {
            return text;
        }
    }
    return "";
}

void sim_storage_checks_damage(const struct sim_storage_checks *checks, uint32_t exporter,
                               struct sim_observer *observer) {
    sim_forward_damage(&checks->findings, exporter, observer);
}

void sim_storage_checks_history(const struct sim_storage_checks *checks, uint32_t exporter,
                                struct wg_evidence *evidence) {
    sim_forward_history(&checks->findings, exporter, evidence);
}

struct examination {
    struct sim_storage_checks *checks;
    struct sim_judges *judges;
    char *message;
    size_t size;
    bool has_failed;
};

/* The recording of a run without findings has no such entry. */
static text_view examine(void *self) {
    struct examination *own = self;
    own->has_failed = !check_all(own->checks, own->judges, own->message, own->size);
    const struct text *bytes = &own->checks->findings.bytes;
    return !own->has_failed && bytes->len > 0 ? text_all(bytes) : SIM_ABSENT;
}

bool sim_storage_checks_finish(struct sim_storage_checks *checks, struct sim_judges *judges,
                               struct sim_services *services, char *message, size_t size) {
    const struct sim_scenario *scenario = checks->options.scenario;
    checks->services = services;
    struct examination own = {checks, judges, message, size, false};
    text_view found = sim_observe(checks->options.tape, SIM_TAPE_FINDINGS, examine, &own);
    if (own.has_failed) {
        return false;
    }
    struct text copy = {};
    text_put(&copy, sim_is_present(found) ? found : text_of(""));
    text_free(&checks->findings.bytes);
    checks->findings.bytes = copy;
    struct sim_finding f;
    const char *text;
    for (size_t at = 0; (text = sim_findings_next(&checks->changes, &at, &f)) != NULL;) {
        sim_judges_describe_change(judges, f.exporter, f.partition, f.number, text);
    }
    for (size_t at = 0; (text = sim_findings_next(&checks->findings, &at, &f)) != NULL;) {
        if (f.exporter < scenario->exporter_count && f.partition <= scenario->cluster.partitions) {
            tell(checks, judges, &f, text);
        }
    }
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        sim_judges_place_losses(judges, i, &checks->loss_places[i]);
    }
    return true;
}

struct sim_storage_counters sim_storage_checks_counters(const struct sim_storage_checks *checks) {
    return checks->counters;
}

struct sim_order_counters sim_storage_checks_order(const struct sim_storage_checks *checks,
                                                   uint32_t exporter) {
    return checks->order[exporter];
}

struct sim_output_counters sim_storage_checks_output(const struct sim_storage_checks *checks,
                                                     uint32_t exporter) {
    return checks->output[exporter];
}

bool sim_storage_checks_compared_state(const struct sim_storage_checks *checks, uint32_t exporter) {
    return checks->state_compared[exporter];
}

const struct wg_sink_tables *sim_storage_checks_tables(const struct sim_storage_checks *checks) {
    return &checks->tables;
}

const char *sim_storage_checks_model(struct sim_storage_checks *checks) {
    return checks->model.len > 0 ? text_terminate(&checks->model) : NULL;
}
