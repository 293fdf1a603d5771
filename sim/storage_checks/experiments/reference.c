/* The real lab (experiment.h): empties the sink, chooses a process, and reads the result. */
#include "exporters/loader/debugger.h"
#include "sim/exporter_host/isolation/program_pool.h"
#include "sim/exporter_host/sink_access/plugin_contents.h"
#include "sim/storage_checks/empty_sink.h"
#include "sim/storage_checks/experiments/recorder.h"
#include "sim/storage_checks/experiments/reference_feed.h"
#include "sim/storage_checks/run_id.h"
#include "sim/os/full_disk.h"
#include "sim/os/real_time.h"
#include "sim/os/scratch.h"
#include "sim/os/secrets/encodings.h"
#include "sim/os/work.h"
#include "sim/sinks/database/database.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#define SIM_REFERENCE_FAILED "the fault-free reference run failed: "

struct request {
    const struct sim_feed *feed;
    uint32_t delivery;
    int64_t until_ms;
    const struct sim_rowset *after_run;
    bool reuses_program;
    struct sim_feed_steps *steps;
    struct sim_feed_stream *stream;
    struct text *documents; /* that a simulated service holds at the end */
};

static int64_t last_ended_ns; /* real time, of a run that others are compared with */
/* Whether what a reused process keeps from earlier runs changes what the exporter stores. */
static enum { GLOBALS_UNKNOWN, GLOBALS_HARMLESS, GLOBALS_MATTER } globals;

/* The same JSON with the folder and the id of the reference run. */
static char *renamed(const char *json, struct sim_run_names from, struct sim_run_names to) {
    if (json == NULL) {
        return NULL;
    }
    if (from.folder == NULL) { /* the run needs none */
        return sim_must_copy(json);
    }
    char *old_folder = sim_encode(from.folder, SIM_ENCODING_JSON);
    char *new_folder = sim_encode(to.folder, SIM_ENCODING_JSON);
    char *moved = sim_replace_all(json, old_folder, new_folder);
    char *text = sim_replace_all(moved, from.id, to.id);
    free(moved);
    free(new_folder);
    free(old_folder);
    return text;
}

/* The one place that decides whether a run without faults has shown a bug. A limit on real time
 * has not, and the run itself shows whether the exporter starts and acknowledges. */
static void note_failure(const struct sim_subject *subject, enum sim_feed_end end,
                         const char *error, struct sim_reference *reference) {
    const struct sim_database *database = subject->hosted->database;
    bool is_lost = database != NULL && !sim_database_is_intact(database);
    reference->is_misconfigured = end == SIM_FEED_STOPPED || is_lost;
    reference->has_failed = !reference->is_misconfigured;
    reference->is_blamed = !is_lost && (end == SIM_FEED_CRASHED || end == SIM_FEED_REJECTED);
    reference->has_crashed = reference->is_blamed && end == SIM_FEED_CRASHED;
    if (reference->is_misconfigured) {
        snprintf(reference->problem, sizeof reference->problem, "%s",
                 is_lost ? SIM_DATABASE_WAS_LOST : error);
    } else {
        snprintf(reference->problem, sizeof reference->problem, "%s%s%s%s",
                 reference->is_blamed ? "" : SIM_REFERENCE_FAILED "the exporter ",
                 sim_feed_problem(end), error[0] == '\0' ? "" : ": ", error);
    }
}

static bool export_all(const struct sim_subject *subject, struct sim_run_names names,
                       const struct request *request, struct sim_reference *reference) {
    struct sim_plugin_exporter hosted = *subject->hosted;
    char *args = renamed(hosted.args_json, subject->run, names);
    char *program = renamed(hosted.program_json, subject->run, names);
    hosted.args_json = args;
    hosted.program_json = program;
    hosted.lists_records = false;
    /* No fault will hit its files, but only tracing keeps it away from the user's database. A
     * reused process was traced in its earlier runs. */
    hosted.has_files &= hosted.has_proxy ? hosted.database != NULL || request->reuses_program
                                         : subject->options->database_file != NULL;
    struct sim_feed_options options = {.scenario = subject->scenario,
                                       .exporter = subject->index,
                                       .hosted = &hosted,
                                       .folder = names.folder,
                                       .run_id = names.id,
                                       .feed = request->feed,
                                       .delivery = request->delivery,
                                       .until_ms = request->until_ms,
                                       .steps = request->steps,
                                       .stream = request->stream,
                                       .documents = request->documents,
                                       .indices = &subject->indices,
                                       .omits_a_kind = &reference->omits_a_kind,
                                       .evidence = reference->evidence,
                                       .reuses_program = request->reuses_program};
    char error[SIM_FEED_ERROR_BYTES];
    sim_work_add(SIM_WORK_RUNS, 1);
    enum sim_feed_end end = sim_reference_feed(&options, error);
    sim_run_id_export(subject->run.id);
    free(args);
    free(program);
    if (end != SIM_FEED_ACKNOWLEDGED) {
        note_failure(subject, end, error, reference);
    }
    return end == SIM_FEED_ACKNOWLEDGED;
}

static bool export_again(const struct sim_subject *subject, struct sim_run_names names,
                         struct request request, struct sim_reference *reference) {
    request.delivery |= (request.delivery & SIM_LATER) != 0 ? SIM_OTHER_CLOCK : 0;
    request.feed = (request.delivery & SIM_AGAIN) != 0 ? request.feed : &(struct sim_feed){0};
    return (request.delivery & SIM_RESTART) == 0 || subject->sink.source == SIM_SOURCE_SERVICE ||
           export_all(subject, names, &request, reference);
}

static struct sim_contents_options contents_of(const struct sim_subject *subject,
                                               struct sim_run_names names) {
    return (struct sim_contents_options){
        .command = sim_subject_command(subject, subject->options->contents, names),
        .partitions = subject->scenario->cluster.partitions};
}

static bool lists_no_record(const struct sim_subject *subject, struct sim_run_names names) {
    struct sim_contents_options contents = contents_of(subject, names);
    struct sim_stored *stored = NULL;
    size_t count = 0;
    char why[400];
    enum sim_read_status status;
    contents.status = &status;
    bool is_empty = sim_contents_read(&contents, &stored, &count, why, sizeof why)
                        ? count == 0
                        : sim_read_may_be_empty(status);
    free(stored);
    return is_empty;
}

/* An exporter that stores none of the records may never create its table or file. */
static bool may_have_stored_nothing(const struct sim_subject *subject, struct sim_run_names names,
                                    enum sim_read_status status) {
    return sim_read_may_be_empty(status) &&
           (subject->options->sink.lists_records
                ? lists_no_record(subject, names)
                : status == SIM_READ_ABSENT || sim_state_reads_empty_folder(subject, names));
}

/* `must_exist`: without a sign that the sink is empty, a failure of `state` is an error in it. */
static bool read_state(const struct sim_subject *subject, struct sim_run_names names,
                       bool must_exist, struct sim_reference *reference) {
    char why[400];
    enum sim_read_status status = sim_sink_read(subject, names, &reference->state, why, sizeof why);
    if (status == SIM_READ_OK) {
        return true;
    }
    reference->is_absent = sim_read_may_be_empty(status);
    reference->is_misconfigured = must_exist && !may_have_stored_nothing(subject, names, status);
    reference->has_failed = !reference->is_misconfigured;
    snprintf(reference->problem, sizeof reference->problem, "%s%s",
             reference->is_misconfigured ? "sink.state must succeed after a fault-free run, but "
                                         : SIM_REFERENCE_FAILED,
             why);
    return false;
}

static void read_contents(const struct sim_subject *subject, struct sim_run_names names,
                          struct sim_reference *reference) {
    struct sim_contents_options contents = contents_of(subject, names);
    char why[400];
    enum sim_read_status status;
    contents.status = &status;
    if (subject->options->sink.lists_records &&
        !sim_contents_read(&contents, &reference->stored, &reference->stored_count, why,
                           sizeof why)) {
        reference->has_failed = true;
        reference->is_absent = sim_read_may_be_empty(status);
        snprintf(reference->problem, sizeof reference->problem, SIM_REFERENCE_FAILED "%s", why);
    }
}

static void perform(const struct sim_subject *subject, struct sim_run_names names,
                    const struct request *request, struct sim_reference *reference) {
    const struct sim_rowset *after_run = request->after_run;
    struct sim_rowset empty = {0};
    char why[sizeof reference->problem];
    bool is_emptied = subject->options->clear != NULL || subject->options->sink.has_rows;
    if (!sim_sink_empty(subject, names, after_run, &empty, why, sizeof why)) {
        reference->is_misconfigured = is_emptied;
        snprintf(reference->problem, sizeof reference->problem, "%s",
                 is_emptied ? why : SIM_NEEDS_EMPTY_SINK);
    } else {
        if (!sim_sink_prepares_folder(subject)) { /* a listing command may have created a file */
            cli_remove_folder(names.folder);
            mkdir(names.folder, 0700);
        }
        if (export_all(subject, names, request, reference) &&
            export_again(subject, names, *request, reference) && request->steps == NULL &&
            (request->stream == NULL || request->stream->reads_state)) {
            names.documents = text_all(request->documents);
            bool has_worked = after_run != NULL && after_run->count > 0;
            bool must_exist = request->delivery == 0 && request->feed->count > 0 && !has_worked;
            if (read_state(subject, names, must_exist, reference) &&
                (request->delivery < SIM_SHIFTED || (request->delivery & SIM_AGED) != 0) &&
                subject->needs_listings) {
                read_contents(subject, names, reference);
            }
            reference->state_changed = !sim_rows_equal(&empty, &reference->state);
        }
    }
    sim_rows_free(&empty);
}

/* Such as 12:34:56, or a ten-digit number. */
static bool may_be_seconds(text_view rest) {
    bool is_found = false;
    for (text_view digits; !is_found && (digits = sim_next_digits(&rest)).len > 0;) {
        is_found = digits.len == 10 || (digits.len == 2 && rest.len > 1 && rest.ptr[0] == ':' &&
                                        isdigit((unsigned char)rest.ptr[1]));
    }
    return is_found;
}

/* A column with the real time in seconds must not look the same in both fault-free runs. */
static void let_real_clock_tick(const struct request *request) {
    bool has_time = request->after_run == NULL && (request->steps || request->stream);
    if ((request->delivery & (SIM_OTHER_CLOCK | SIM_LATER)) == 0) {
        return;
    }
    for (size_t i = 0; request->after_run != NULL && i < request->after_run->count; i++) {
        SIM_FOR_CELLS(cell, request->after_run->items[i]) {
            has_time = has_time || may_be_seconds(cell->value);
        }
    }
    sim_work_sleep_until(has_time ? last_ended_ns + WG_SECOND : 0);
}

static void replace(const struct sim_subject *subject, const struct request *request,
                    struct sim_reference *reference) {
    sim_rows_free(&reference->state);
    free(reference->stored);
    *reference = (struct sim_reference){0};
    char id[SIM_RUN_ID_BYTES], *folder = cli_scratch_folder();
    if (folder == NULL && (errno == ENOSPC || errno == EDQUOT)) {
        sim_stop_for_full_disk(sim_scratch_root());
    }
    if (folder == NULL) {
        snprintf(reference->problem, sizeof reference->problem,
                 "cannot create a folder for the reference run in %s (TMPDIR)", sim_scratch_root());
        reference->is_misconfigured = true;
        return;
    }
    sim_run_id_make(id);
    struct text documents = {0};
    struct request listed = *request;
    listed.documents = &documents;
    sim_work_begin(SIM_FOR_REFERENCES);
    let_real_clock_tick(request);
    int64_t began_ns = cli_monotonic_ns();
    perform(subject, (struct sim_run_names){.folder = folder, .id = id}, &listed, reference);
    sim_work_end();
    if ((request->delivery & ~(uint32_t)(SIM_RESTART | SIM_AGAIN)) == 0) {
        /* The runs of the sample log are compared step by step, so only their starts count. */
        last_ended_ns = request->steps != NULL ? began_ns + WG_SECOND / 10 : cli_monotonic_ns();
    }
    text_free(&documents);
    if (reference->problem[0] != '\0') {
        sim_stop_if_disk_full(folder);
    }
    cli_remove_folder(folder);
    free(folder);
}

/* Starting a JVM costs more than the reference run. The other variants explain a difference, so
 * they need a process without globals. */
static bool may_reuse(const struct sim_subject *subject, const struct sim_trial *trial) {
    bool should_agree = (trial->delivery & ~(uint32_t)(SIM_SINGLE_RECORDS | SIM_REVERSED)) == 0 ||
                        (trial->delivery & SIM_APART) != 0;
    return (sim_program_pool_is_clean(subject->hosted) ||
            (should_agree && trial->after_run != NULL && globals != GLOBALS_MATTER)) &&
           subject->hosted->program_json != NULL && sim_program_pool_is_enabled() &&
           !subject->needs_new_processes && trial->stream == NULL &&
           !wg_debugger_is_enabled(); /* or its JVM would wait for a debugger too */
}

/* A reused process keeps its globals, which might be the cause of any other result. */
static bool confirms_run(const struct sim_reference *reference, const struct request *request) {
    return reference->problem[0] == '\0' && reference->state_changed &&
           ((request->delivery & SIM_APART) != 0
                ? reference->state.count == request->after_run->count
                : sim_rows_equal(&reference->state, request->after_run));
}

static void repeat_in_new_process(const struct sim_subject *subject, struct request request,
                                  struct sim_reference *reference) {
    struct sim_rowset reused = reference->state;
    reference->state = (struct sim_rowset){0};
    request.reuses_program = false;
    replace(subject, &request, reference);
    if (reference->problem[0] == '\0' && reference->state_changed) {
        globals = sim_rows_equal(&reused, &reference->state) ? GLOBALS_HARMLESS : GLOBALS_MATTER;
    }
    sim_rows_free(&reused);
}

/* Globals can make the run and its reference run omit the same rows. So their agreement counts only
 * after a process that has had the records before has stored the same as a new one. */
static void obtain(const struct sim_subject *subject, const struct request *request,
                   struct sim_reference *reference) {
    bool is_clean = sim_program_pool_is_clean(subject->hosted);
    replace(subject, request, reference);
    bool is_inconclusive = reference->problem[0] != '\0' && !reference->is_blamed;
    if (request->reuses_program && is_clean && is_inconclusive) { /* failures get confirmed */
        struct request again = *request;
        again.reuses_program = false;
        replace(subject, &again, reference);
    }
    if (!request->reuses_program || is_clean) {
        return;
    }
    if (globals == GLOBALS_UNKNOWN) {
        replace(subject, request, reference);
    }
    if (globals == GLOBALS_UNKNOWN || !confirms_run(reference, request)) {
        repeat_in_new_process(subject, *request, reference);
    }
}

static void run(const struct sim_subject *subject, const struct sim_trial *trial,
                struct sim_reference *result) {
    struct request request = {trial->feed, trial->delivery, trial->until_ms, trial->after_run,
                              may_reuse(subject, trial), trial->steps, trial->stream, NULL};
    (trial->steps != NULL ? replace : obtain)(subject, &request, result);
}

static bool scan_database(const struct sim_subject *subject, struct sim_run_names names,
                          const struct sim_db_reader *reader, char *message, size_t size) {
    struct text error = {0};
    sim_database_set_run(subject->hosted->database, names.folder, names.id);
    struct sim_db_reader recorded = sim_record_scan(reader);
    recorded.tables = reader->tables;
    bool good = sim_database_read_new(subject->hosted->database, &recorded, &error);
    if (!good) {
        snprintf(message, size, "cannot read the sink: %s", text_terminate(&error));
        sim_secrets_mask_text(subject->scenario->secrets, message);
    }
    text_free(&error);
    return good;
}

const struct sim_lab sim_real_lab = {run, scan_database};
