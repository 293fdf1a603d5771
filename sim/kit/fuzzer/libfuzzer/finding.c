/* See finding.h. Unless the machine has ended the plugin's process, its end is a failure, even if
 * it does not recur. */
#include "sim/kit/fuzzer/libfuzzer/finding.h"

#include "exporters/fuzz-hook/outage.h"
#include "reports/findings/evidence.h"
#include "reports/findings/failure.h"
#include "sim/base/limit.h"
#include "sim/base/memory.h"
#include "sim/base/reasons.h"
#include "sim/exporter_host/evidence/native_report.h"
#include "sim/exporter_host/plugin_port.h"
#include "sim/kit/cases/accept_known.h"
#include "sim/kit/fuzzer/libfuzzer/fields.h"
#include "sim/kit/fuzzer/libfuzzer/records.h"
#include "sim/kit/fuzzer/libfuzzer/witness.h"
#include "sim/kit/summary/output.h"
#include "sim/os/files.h"
#include "sim/os/full_disk.h"
#include "sim/os/own_files.h"
#include "sim/os/real_time.h"
#include "sim/run/run.h"
#include "sim/sweep/progress.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/wait.h>

enum { CONFIRMATIONS = 3, SHOWN_VALUE = 40, SHOWN_FIELDS = 3 };

/* What one process has shown. */
struct ending {
    enum kit_ending kind;
    struct wg_evidence *evidence;
    struct wg_evidence *observed; /* or NULL. Tries lack it, so it is no part of the signature */
    struct wg_phrase message;
    const char *call;
    char *output;
    bool restarts_at_end;
    wg_position damaged;
};

static void ending_done(struct ending *ending) {
    wg_evidence_free(ending->evidence);
    wg_evidence_free(ending->observed);
    free(ending->output);
}

static bool is_about_delivery(enum kit_ending kind) {
    return kind >= KIT_ENDED_BY_EARLY_ACK && kind < KIT_ENDED_BY_SETUP &&
           kind != KIT_ENDED_BY_FUTURE_ACK;
}

static struct wg_phrase message_of(const struct kit_keepers *keepers,
                                   const struct kit_worker *worker, const char *call) {
    int status = worker->wait_status;
    if (worker->ending == KIT_ENDED_BY_HANG) {
        return wg_phrase("its %s call did not return within %s", call,
                         wg_span(keepers->command->run_timeout_ns).text);
    }
    if (worker->ending == KIT_ENDED_BY_MEMORY) {
        return wg_phrase("its process grew beyond 2 GiB in its %s call", call);
    }
    if (worker->problem[0] != '\0') {
        struct wg_phrase problem = wg_phrase("%s", worker->problem);
        sim_secrets_mask_text(keepers->command->target.source->secrets, problem.text);
        return problem;
    }
    return WIFSIGNALED(status) ? wg_phrase("the process died of signal %d (%s) in its %s call",
                                           WTERMSIG(status), strsignal(WTERMSIG(status)), call)
                               : wg_phrase("the process ended with code %d in its %s call",
                                           WEXITSTATUS(status), call);
}

static struct ending ending_of(const struct kit_keepers *keepers, const struct kit_worker *worker) {
    const struct sim_exporter_options *exporter = keepers->command->target.exporter;
    struct ending ending = {worker->ending, sim_must_zeros(sizeof *ending.evidence),
                            .call = sim_plugin_call_name(worker->call_kind)};
    char *log = kit_keepers_log(keepers, worker);
    size_t len;
    ending.output = sim_read_file(log, SIZE_MAX, &len);
    ending.output = ending.output != NULL ? ending.output : sim_must_copy("");
    for (size_t i = 0; i < len; i++) {
        ending.output[i] = (char)(ending.output[i] != '\0' ? ending.output[i] : ' ');
    }
    ending.restarts_at_end = worker->restarts_at_end;
    ending.damaged = worker->problem[0] != '\0' ? worker->damaged : 0;
    ending.message = message_of(keepers, worker, ending.call);
    ending.evidence->exporter = sim_must_copy(exporter->id);
    bool has_report = sim_evidence_add_native(ending.evidence, ending.output,
                                              worker->task == KIT_TRY ? NULL : exporter->path);
    if (has_report && ending.kind == KIT_ENDED_OUTSIDE && worker->inputs > 0) {
        ending.kind = KIT_ENDED_IN_INPUT; /* a thread has outlived its instance */
    }
    if (ending.kind == KIT_ENDED_BY_HANG || ending.kind == KIT_ENDED_BY_MEMORY) {
        free(ending.evidence->error); /* it is only about the keeper's signal */
        ending.evidence->error = sim_must_copy(ending.message.text);
    }
    bool is_waiting = ending.kind == KIT_ENDED_BY_HANG || ending.kind == KIT_ENDED_BY_REJECTION ||
                      ending.kind == KIT_ENDED_BY_SILENCE;
    if (is_waiting && worker->threads.response[0] != '\0') {
        ending.evidence->thread = sim_must_copy(worker->threads.response);
    }
    if (is_about_delivery(ending.kind) && !has_report) {
        ending.observed = wg_evidence_from_text(worker->evidence,
                                                strnlen(worker->evidence, sizeof worker->evidence));
    }
    free(log);
    return ending;
}

static bool is_failure(enum kit_ending kind) {
    return kind != KIT_ENDED_OUTSIDE && kind < KIT_ENDED_BY_SETUP;
}

static struct wg_phrase signature_of(const struct ending *ending) {
    const char *error = ending->evidence->error;
    bool is_leak = ending->kind == KIT_ENDED_BY_LEAK; /* its size depends on the input */
    return wg_phrase("%d %s", (int)ending->kind,
                     is_leak || error == NULL ? "" : wg_error_signature(error).text);
}

/* In a new process. Returns its worker if that has not ended well. */
static const struct kit_worker *run_life(struct kit_keepers *keepers, const struct kit_life *life,
                                         enum kit_task task, uint32_t replays, bool is_observed) {
    struct text text = {0};
    kit_life_write_replayed(life, replays, &text);
    kit_keepers_assign_input(keepers, task, text_all(&text));
    keepers->board->workers->journal.is_on = is_observed;
    text_free(&text);
    return keepers->command->stopped == 0 ? kit_keepers_run(keepers, 1) : NULL;
}

/* Runs the life once. If it fails in the same way, that replaces `*known`, unless it has only been
 * tried. */
static bool recurs(struct kit_keepers *keepers, const struct kit_life *life, enum kit_task task,
                   struct ending *known) {
    const struct kit_worker *failed =
        run_life(keepers, life, task, 1, task == KIT_REPLAY && is_about_delivery(known->kind));
    if (failed == NULL) {
        return false;
    }
    struct ending ending = ending_of(keepers, failed);
    bool is_alike = strcmp(signature_of(&ending).text, signature_of(known).text) == 0;
    if (task == KIT_REPLAY &&
        is_failure(ending.kind)) { /* any failure confirms that there is one */
        ending_done(known);
        *known = ending;
        return true;
    }
    ending_done(&ending);
    return is_alike;
}

/* --- shrinking -------------------------------------------------------------------------------- */

struct shrinker {
    struct kit_keepers *keepers;
    struct kit_life *life;
    struct ending *ending;
    int64_t deadline_ns;
    uint32_t *runs_left;
};

enum { SHRINKING_RUNS = 1000, SHRINKING_HANGS = 4 }; /* without --shrink; a hang takes long */

static bool has_time(const struct shrinker *s) {
    return *s->runs_left > 0 && cli_monotonic_ns() < s->deadline_ns &&
           s->keepers->command->stopped == 0;
}

static bool adopts(const struct shrinker *s, const struct kit_life *smaller) {
    if (!has_time(s)) {
        return false;
    }
    --*s->runs_left;
    bool fails = recurs(s->keepers, smaller, KIT_TRY, s->ending);
    if (fails) {
        *s->life = *smaller;
    }
    return fails;
}

/* A log of unchanged records must have no gaps. */
static bool may_remove(const struct shrinker *s, uint32_t from, uint32_t end) {
    bool has_record = false, leaves_gap = false;
    for (uint32_t i = from; i < s->life->count; i++) {
        bool is_record = s->life->steps[i].verb == KIT_LIFE_RECORD;
        leaves_gap |= is_record && has_record && i >= end;
        has_record |= is_record && i < end;
    }
    return !leaves_gap || !s->keepers->command->target.log_only;
}

static void remove_steps(const struct shrinker *s) {
    for (uint32_t size = (s->life->count + 1) / 2; size > 0; size /= 2) {
        for (uint32_t end = s->life->count; end > 0;) {
            uint32_t from = end > size ? end - size : 0;
            struct kit_life smaller = *s->life;
            kit_life_remove(&smaller, from, end - from);
            if (may_remove(s, from, end)) {
                adopts(s, &smaller);
            }
            end = from;
        }
    }
}

/* By bisection, so that a repeat shows the size of a batch. */
static void lower_count(const struct shrinker *s, uint32_t index) {
    for (uint32_t least = 1, next = 1; least < s->life->steps[index].count && has_time(s);) {
        struct kit_life smaller = *s->life;
        smaller.steps[index].count = next;
        least = adopts(s, &smaller) ? least : next + 1;
        next = (least + s->life->steps[index].count) / 2;
    }
}

/* The step's text with that edited field reset, if the life still fails with it; else NULL. */
static char *failing_reset(const struct shrinker *s, uint32_t index, size_t field, bool is_small) {
    json_t *record = kit_life_json_in(&s->life->steps[index]);
    uint32_t protocol = kit_protocol_of(&s->keepers->command->target);
    if (!has_time(s) || !kit_reset_edited_field(record, protocol, field, is_small)) {
        json_decref(record);
        return NULL;
    }
    char *line = kit_life_line_of(record);
    struct kit_life changed = *s->life;
    changed.steps[index].json = text_of(line != NULL ? line : "");
    if (line != NULL && recurs(s->keepers, &changed, KIT_TRY, s->ending)) {
        return line;
    }
    free(line);
    return NULL;
}

/* One ordinary value may cause the failure too, so a field is irrelevant only if two do. Returns
 * the step's new text, or NULL. */
static char *reset_fields(const struct shrinker *s, uint32_t index) {
    char *kept = NULL;
    json_t *original = kit_life_json_in(&s->life->steps[index]);
    for (size_t i = json_array_size(json_object_get(original, KIT_EDITED)); i-- > 0;) {
        char *first = failing_reset(s, index, i, true);
        char *second = first != NULL ? failing_reset(s, index, i, false) : NULL;
        free(first);
        if (second != NULL) {
            s->life->steps[index].json = text_of(second);
            free(kept);
            kept = second;
        }
    }
    json_decref(original);
    return kept;
}

static bool shrink(struct kit_keepers *keepers, struct kit_life_finding *finding,
                   struct ending *ending) {
    struct kit_life *life = &finding->life;
    const struct kit_command *command = keepers->command;
    uint32_t runs_left = command->counts_shrinking ? SHRINKING_RUNS : UINT32_MAX;
    if (command->counts_shrinking && ending->kind == KIT_ENDED_BY_HANG) {
        runs_left = SHRINKING_HANGS;
    }
    struct shrinker s = {keepers, life, ending, cli_monotonic_ns() + command->shrink_ns,
                         &runs_left};
    struct kit_life original = *life;
    if (!has_time(&s)) {
        return false;
    }
    cli_progress_status("shrinking the input");
    remove_steps(&s);
    for (uint32_t i = 0; i < life->count; i++) {
        if (life->steps[i].verb == KIT_LIFE_REPEAT || life->steps[i].verb == KIT_LIFE_FAIL) {
            lower_count(&s, i);
        } else if (life->steps[i].verb == KIT_LIFE_RECORD) {
            finding->lines[i] = reset_fields(&s, i);
        }
    }
    bool is_complete = has_time(&s), is_confirmed = recurs(keepers, life, KIT_REPLAY, ending);
    *life = is_confirmed ? *life : original;
    cli_progress_clear();
    return is_complete && is_confirmed;
}

/* --- flaky failures --------------------------------------------------------------------------- */

#define TIME_TO_RECUR (20 * WG_SECOND)
enum { FLAKY_REPLAYS = 200, TRIED_REPLAYS = 2000, SAFETY_FACTOR = 30 };

struct time_limit {
    struct kit_worker *worker;
    int64_t deadline_ns;
};

static void stop_in_time(void *ctx) {
    const struct time_limit *limit = ctx;
    limit->worker->must_stop = cli_monotonic_ns() >= limit->deadline_ns;
}

/* Many times as many as the failure now takes to recur in one process. */
static uint32_t replays_to_recur(struct kit_keepers *keepers, const struct kit_life *life) {
    struct time_limit limit = {keepers->board->workers, cli_monotonic_ns() + TIME_TO_RECUR};
    keepers->tick = stop_in_time;
    keepers->ctx = &limit;
    limit.worker->replays = 0;
    bool has_recurred = run_life(keepers, life, KIT_TRY, TRIED_REPLAYS, false) != NULL;
    keepers->tick = NULL;
    uint32_t replays = (limit.worker->replays + has_recurred) * (has_recurred ? SAFETY_FACTOR : 1);
    return MIN(replays, KIT_MOST_REPLAYS);
}

/* With threads, a race may have confirmed the failure by chance. Another hang would take long. */
static void choose_replays(struct kit_keepers *keepers, struct kit_life_finding *finding,
                           const struct ending *ending) {
    bool is_new = finding->path == NULL, is_hang = ending->kind == KIT_ENDED_BY_HANG;
    bool is_flaky = wg_is_flaky(&finding->job.result);
    finding->replays = is_new ? 1 : kit_life_replays(text_all(&finding->text));
    if (is_new && (is_flaky || keepers->board->workers[0].had_threads)) {
        finding->replays = is_hang ? FLAKY_REPLAYS : replays_to_recur(keepers, &finding->life);
    }
    finding->replays = MAX(finding->replays, is_flaky ? FLAKY_REPLAYS : 1);
}

/* --- the result ------------------------------------------------------------------------------- */

static void set_violation(struct wg_run_result *result, struct ending *ending) {
    enum sim_reason_code reason = kit_reason_of(ending->kind);
    result->verdict = WG_FAILED;
    result->violation_count = 1;
    result->violations = sim_must_alloc(sizeof *result->violations);
    *result->violations = (struct wg_result_violation){
        .invariant = sim_must_copy(sim_invariant_name(sim_reason_row(reason)->invariant)),
        .reason = sim_reason_in_call(reason, ending->call),
        .blame = sim_must_copy("plugin"),
        .message = sim_must_copy(ending->message.text),
        .exporter = sim_must_copy(ending->evidence->exporter)};
    struct wg_evidence **evidence =
        ending->observed != NULL ? &ending->observed : &ending->evidence;
    if (ending->observed != NULL && ending->evidence->thread != NULL) {
        free(ending->observed->thread);
        ending->observed->thread = sim_must_copy(ending->evidence->thread);
    }
    result->evidence = *evidence;
    *evidence = NULL;
}

/* Confirming and shrinking a stall or a hang may take minutes. */
static void announce(const struct kit_keepers *keepers, const struct kit_worker *worker,
                     const char *scenario) {
    struct kit_naming naming = kit_naming_of(&keepers->command->given, &keepers->command->target);
    struct kit_case_result result = {.name = "fuzzing", .verdict = WG_FAILED};
    struct ending ending = ending_of(keepers, worker);
    set_violation(&result.job.result, &ending);
    if (!kit_is_known(&keepers->command->known, scenario, result.job.result.violations)) {
        kit_output_unconfirmed(&naming, &result);
    }
    wg_run_result_done(&result.job.result);
    ending_done(&ending);
}

static void confirm_and_shrink(struct kit_keepers *keepers, struct kit_life_finding *finding,
                               struct ending *ending) {
    struct wg_run_result *result = &finding->job.result;
    while (result->retries < CONFIRMATIONS && result->retries_alike == 0 &&
           keepers->command->stopped == 0) {
        result->retries_alike += recurs(keepers, &finding->life, KIT_REPLAY, ending);
        result->retries += keepers->command->stopped == 0;
    }
    finding->is_minimal = finding->path == NULL && result->retries == 1 &&
                          result->retries_alike == 1 && shrink(keepers, finding, ending);
}

/* Returns the path. After a failure, the command has stopped. */
static char *save(struct kit_command *command, const char *name, text_view bytes) {
    char *path = cli_text("%s/%s", command->folder, name);
    if (cli_replace_file(path, bytes.ptr, bytes.len)) {
        return path;
    }
    char why[SIM_LIMIT_MESSAGE_BYTES];
    bool is_full = errno == ENOSPC || errno == EDQUOT;
    snprintf(why, sizeof why, "%s", strerror(errno));
    if (is_full) {
        sim_describe_full_disk(command->folder, why, sizeof why);
    }
    fprintf(stderr, "waggle: cannot write %s: %s\n", path, why);
    command->stopped = CLI_INTERNAL;
    free(path);
    return NULL;
}

/* The input of a search may have taken hours to find, so it is printed if it cannot be saved. */
static void save_files(struct kit_command *command, struct kit_life_finding *finding,
                       const char *output) {
    if (finding->path == NULL) {
        struct text text = {0};
        kit_life_write_replayed(&finding->life, finding->replays, &text);
        finding->path = save(command, KIT_FINDING_FILE, text_all(&text));
        if (finding->path == NULL) {
            fprintf(stderr, "waggle: this is the input that failed:\n%s", text_terminate(&text));
        }
        text_free(&text);
    }
    const char *report = sim_native_report_in(output);
    if (output[0] == '\0') {
        sim_own_discard(KIT_FINDING_REPORT); /* of an earlier finding */
        return;
    }
    finding->log = save(command, KIT_FINDING_REPORT, text_of(report != NULL ? report : output));
}

static void take_input(const struct kit_target *target, const struct kit_worker *worker,
                       struct kit_life_finding *finding) {
    struct text converted = {0};
    char why[KIT_LIFE_WHY_BYTES];
    text_put(&finding->text, (text_view){worker->input, worker->input_len});
    kit_life_read(target, text_all(&finding->text), &finding->life, &converted, why);
    if (converted.len > 0) {
        text_free(&finding->text);
        finding->text = converted;
    }
    finding->path = worker->task != KIT_FUZZ ? sim_must_copy(worker->input_path) : NULL;
}

/* As in a scenario, the set-up is to blame. */
static void set_objection(struct kit_command *command, const struct kit_worker *worker,
                          struct kit_life_finding *finding, const struct ending *ending) {
    if (worker->inputs > 0) {
        take_input(&command->target, worker, finding);
        save_files(command, finding, ending->output);
    }
    finding->job.status = SIM_RUN_BAD_INPUT;
    finding->job.result.verdict = WG_ERROR;
    finding->job.result.error =
        cli_text("%s%s%s", worker->problem, finding->path != NULL ? ". The input is " : "",
                 finding->path != NULL ? finding->path : "");
    sim_secrets_mask_text(command->target.source->secrets, finding->job.result.error);
}

static void set_error(const struct kit_keepers *keepers, const struct kit_worker *worker,
                      struct wg_run_result *result, const struct ending *ending) {
    char *log = kit_keepers_log(keepers, worker);
    result->verdict = WG_ERROR;
    result->error = cli_text(
        "the fuzzer could not run: %s; see %s",
        ending->kind != KIT_ENDED_OUTSIDE ? ending->message.text : "its process has ended", log);
    free(log);
}

bool kit_examine_ending(struct kit_keepers *keepers, const struct kit_worker *worker,
                        struct kit_life_finding *ret_finding) {
    struct ending ending = ending_of(keepers, worker);
    struct wg_run_result *result = &ret_finding->job.result;
    bool is_found = true, had_reused_session = worker->reuses_sessions;
    *ret_finding = (struct kit_life_finding){.job.done = true};
    result->scenario = sim_must_copy("chaos");
    if (ending.kind == KIT_ENDED_BY_GUARD) {
        set_objection(keepers->command, worker, ret_finding, &ending);
    } else if (!is_failure(ending.kind)) {
        set_error(keepers, worker, result, &ending);
    } else {
        take_input(&keepers->command->target, worker, ret_finding);
        if (worker->task == KIT_FUZZ) {
            announce(keepers, worker, result->scenario);
        }
        confirm_and_shrink(keepers, ret_finding, &ending);
        is_found = !had_reused_session || result->retries_alike > 0 || result->retries == 0;
        if (is_found) {
            choose_replays(keepers, ret_finding, &ending);
            save_files(keepers->command, ret_finding, ending.output);
            ret_finding->restarts_at_end = ending.restarts_at_end;
            ret_finding->damaged = ending.damaged;
            set_violation(result, &ending);
        }
    }
    ending_done(&ending);
    return is_found;
}

void kit_life_finding_done(struct kit_life_finding *finding) {
    wg_run_result_done(&finding->job.result);
    text_free(&finding->text);
    for (size_t i = 0; i < KIT_LIFE_STEPS; i++) {
        free(finding->lines[i]);
    }
    free(finding->path);
    free(finding->log);
    *finding = (struct kit_life_finding){0};
}

/* --- words ------------------------------------------------------------------------------------ */

static void add_field(struct wg_phrase *phrase, const char *name, const json_t *value) {
    char *json = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT | JSON_ENSURE_ASCII);
    if (json != NULL) {
        wg_phrase_add(phrase, ", %s: %.*s", name, SHOWN_VALUE, json);
    }
    if (json != NULL && strlen(json) > SHOWN_VALUE) {
        wg_phrase_add(phrase, "... (%zu bytes)",
                      json_is_string(value) ? json_string_length(value) : strlen(json));
    }
    free(json);
}

static struct wg_phrase describe_record(const struct kit_life_step *step) {
    json_t *record = kit_life_json_in(step), *edited = json_object_get(record, KIT_EDITED);
    json_t *value = json_object_get(record, "value"), *member;
    const char *name;
    struct wg_phrase phrase =
        wg_phrase("record %s %s", kit_text_in(record, "valueType"), kit_text_in(record, "intent"));
    if (strcmp(kit_text_in(record, "recordType"), "COMMAND_REJECTION") == 0) {
        wg_phrase_add(&phrase, " (a rejection)");
    }
    for (size_t i = 0; i < json_array_size(edited) && i < SHOWN_FIELDS; i++) {
        name = json_string_value(json_array_get(edited, json_array_size(edited) - 1 - i));
        member = json_object_get(value, name);
        add_field(&phrase, name, member != NULL ? member : json_object_get(record, name));
    }
    if (edited == NULL && json_object_size(value) <= SHOWN_FIELDS) { /* written by hand */
        json_object_foreach(value, name, member) {
            add_field(&phrase, name, member);
        }
    }
    json_decref(record);
    return phrase;
}

struct wg_phrase kit_describe_life_step(const struct kit_life_step *step) {
    static const char *const failures[WG_OUTAGE_KINDS] = {
        "is down",
        "reports an error",
        "is busy",
        "is full",
        "fails to confirm (no response, or a failed sync)",
        "denies access",
        "misbehaves (a long error page, a shutdown, or a failed write)",
        "refuses connections",
        "does not respond",
        "stalls in the middle of a response"};
    struct wg_phrase after = step->spared > 0 ? wg_phrase(", after %u without error", step->spared)
                                              : (struct wg_phrase){""};
    switch (step->verb) {
    case KIT_LIFE_RECORD:
        return describe_record(step);
    case KIT_LIFE_REPEAT:
        return wg_phrase("%s like the last", wg_counted(step->count, "more record").text);
    case KIT_LIFE_WAIT:
        return wg_phrase("timers run for %s", wg_span(step->count * WG_MS).text);
    case KIT_LIFE_FAIL:
        if (step->failure == KIT_FAILS_MEMORY) {
            return wg_phrase("memory runs out for %s%s", wg_counted(step->count, "allocation").text,
                             after.text);
        }
        return wg_phrase("the sink %s for %s%s", failures[step->failure],
                         wg_counted(step->count, "operation").text, after.text);
    default:
        return wg_phrase("the exporter is closed, and a new instance gets %s",
                         step->verb == KIT_LIFE_RESTART ? "what was not acknowledged"
                                                        : "all records again");
    }
}
