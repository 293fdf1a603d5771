/* Decides from the observations what a stuck exporter is doing (observer.h). */
#include "sim/exporter_host/evidence/observations.h"

#include "sim/os/files.h"
#include "sim/os/secrets/secrets.h"

#include <sys/param.h>

enum { LEAST_REPETITIONS = 3 };

struct stall {
    const struct sim_observer *observer;
    const struct sim_observed_stream *stream; /* NULL = it owes nothing */
    wg_time now, calm_since;                  /* no acknowledgement or fault came after that */
};

/* An error that has kept occurring. All-zero: there is none. */
struct repetition {
    const struct sim_observed_event *first, *last;
    uint32_t count;
};

static struct stall stall_of(const struct sim_observer *observer, wg_partition_id partition) {
    struct stall stall = {.observer = observer, .now = *observer->options.now};
    for (uint32_t i = 0; i < observer->options.partitions; i++) {
        const struct sim_observed_stream *each = &observer->streams[i];
        bool owes = each->record_count > 0 || each->fails_to_open || each->rejects_record;
        if (owes && (partition == 0 || partition == each->partition) &&
            (stall.stream == NULL || each->since < stall.stream->since)) {
            stall.stream = each;
            stall.calm_since = MAX(each->since, observer->last_fault_at);
        }
    }
    return stall;
}

/* Even with an exponential back-off, an attempt falls into the last three quarters. */
static wg_time recently(const struct stall *stall) {
    return stall->calm_since + (stall->now - stall->calm_since) / 4;
}

/* Of several errors in one attempt, the later ones are consequences. */
static struct repetition repetition_of(const struct stall *stall, uint32_t kind) {
    const struct sim_observed_event *events = stall->observer->events;
    const struct sim_observed_event *last = sim_events_last(stall->observer, kind, recently(stall));
    struct repetition found = {.last = last};
    uint64_t counted_call = 0;
    wg_time counted_at = 0;
    for (size_t i = last != NULL ? (size_t)(last - events) + 1 : 0;
         i-- > 0 && events[i].at >= stall->calm_since;) {
        const struct sim_observed_event *each = &events[i];
        if (each->kind != kind || each->is_usual) {
            continue;
        }
        found.last = each->call == last->call && each->at == last->at ? each : found.last;
        if (each->signature == found.last->signature) {
            found.first = each;
            found.count += each->call != counted_call || each->at != counted_at;
            counted_call = each->call;
            counted_at = each->at;
        }
    }
    return found.count >= LEAST_REPETITIONS ? found : (struct repetition){0};
}

/* While earlier records wait, a failed export may only be a consequence: the buffer is full. */
static struct repetition own_error_of(const struct stall *stall) {
    struct repetition in_export = repetition_of(stall, SIM_SAW_EXPORT_ERROR);
    if (in_export.count > 0 && sim_pending_accepted(stall->stream) == 0) {
        return in_export;
    }
    struct repetition reported = repetition_of(stall, SIM_SAW_ERROR);
    return reported.count > 0 && reported.last->call_kind == WG_PLUGIN_EXPORT &&
                   !stall->stream->rejects_record
               ? (struct repetition){0} /* remarks on records */
               : reported;
}

struct sim_standstill sim_observer_standstill(const struct sim_observer *observer) {
    struct stall stall = observer != NULL ? stall_of(observer, 0) : (struct stall){0};
    if (stall.stream == NULL) {
        return (struct sim_standstill){0};
    }
    return (struct sim_standstill){.duration = stall.now - stall.calm_since,
                                   .longest_delay = observer->longest_delay,
                                   .errors = own_error_of(&stall).count,
                                   .rejections = repetition_of(&stall, SIM_SAW_REJECTION).count,
                                   .is_sending = observer->last_write_at > recently(&stall),
                                   .had_fault = observer->last_fault_at != 0};
}

/* The first error or rejection of the latest call, or NULL. */
static const struct sim_observed_event *failure_of_call(const struct sim_observer *observer) {
    const struct sim_observed_event *events = observer->events, *failure = NULL;
    for (size_t i = observer->event_count; i-- > 0 && events[i].call == observer->calls;) {
        bool has_failed = (events[i].kind & (SIM_SAW_ERROR | SIM_SAW_REJECTION)) != 0;
        failure = has_failed ? &events[i] : failure;
    }
    return failure;
}

static bool has_call_used_sink(const struct sim_observer *observer) {
    const struct sim_observed_event *events = observer->events;
    bool has_used = false;
    for (size_t i = observer->event_count; i-- > 0 && events[i].call == observer->calls;) {
        has_used |= (events[i].kind & (SIM_SAW_ANY_REQUEST | SIM_SAW_REJECTION)) != 0;
    }
    return has_used;
}

/* A timer of one second gets all its attempts within the five minutes that a run waits. So does one
 * that leaves the sink alone, because a circuit breaker may measure its pause in timer calls. A
 * late timer adds at most a tenth to the time that the exporter has been failing. */
wg_time sim_observer_back_off(struct sim_observer *observer) {
    enum { PUNCTUAL_ATTEMPTS = 300, SHARE = 10 };
    const wg_time longest = 10 * WG_SECOND; /* like the broker's pause before a retry */
    const struct sim_observed_event *failure = failure_of_call(observer);
    struct sim_observed_stream *stream = observer->current;
    struct sim_failing_timers *failing = &stream->failing;
    if (failure == NULL || stream->record_count == 0) {
        return 0;
    }
    if (failing->signature != failure->signature || stream->since > failing->since ||
        observer->last_fault_tick > failing->first_tick) {
        *failing = (struct sim_failing_timers){failure->signature, failure->tick, failure->at, 0};
    }
    wg_time duration = *observer->options.now - failing->since;
    bool is_attempt = duration >= PUNCTUAL_ATTEMPTS * WG_SECOND || has_call_used_sink(observer);
    return ++failing->count > PUNCTUAL_ATTEMPTS && is_attempt ? MIN(duration / SHARE, longest) : 0;
}

/* --- stalls with an error --------------------------------------------------------------------- */

/* The first error of these kinds after the fault with which the stall began, or NULL. */
static const struct sim_observed_event *reaction_to_fault(const struct stall *stall,
                                                          uint32_t kinds) {
    const struct sim_observed_event *fault =
        sim_events_first(stall->observer, SIM_SAW_FAULT | SIM_SAW_REJECTION, stall->stream->since);
    return fault != NULL ? sim_events_first(stall->observer, kinds, fault->at) : NULL;
}

/* The events before `cause` in its partition, back to the last sign that the exporter worked: an
 * acknowledgement, or a call that wrote without any trouble. */
static struct sim_episode trouble_before(const struct sim_observer *observer,
                                         const struct sim_observed_event *cause) {
    const struct sim_observed_event *events = observer->events;
    struct sim_episode all = sim_episode_around(observer, cause), call = all;
    all.end = (size_t)(cause - events);
    for (call.end = all.end; call.end > all.start; call.end = call.start) {
        uint64_t number = events[call.end - 1].call;
        call.start = call.end - 1;
        while (call.start > all.start && events[call.start - 1].call == number) {
            call.start--;
        }
        if (number != cause->call && sim_episode_first(call, SIM_SAW_WRITE | SIM_SAW_COMMIT) &&
            !sim_episode_first(call, SIM_SAW_FAULT | SIM_SAW_REJECTION | SIM_SAW_ANY_ERROR)) {
            all.start = call.end;
        }
    }
    return all;
}

static void add_first_error(const struct stall *stall, const struct sim_observed_event *cause,
                            struct wg_evidence *evidence) {
    struct sim_episode trouble = trouble_before(stall->observer, cause);
    const struct sim_observed_event *fault =
        sim_episode_first(trouble, SIM_SAW_FAULT | SIM_SAW_REJECTION);
    if (fault == NULL) {
        return;
    }
    trouble.start = (size_t)(fault - stall->observer->events);
    struct wg_evidence *earlier = sim_must_zeros(sizeof *earlier);
    sim_events_quote(stall->observer,
                     sim_episode_error(trouble, SIM_SAW_ERROR | SIM_SAW_EXPORT_ERROR), earlier);
    if (earlier->error != NULL &&
        (evidence->error == NULL || strcmp(wg_error_signature(earlier->error).text,
                                           wg_error_signature(evidence->error).text) != 0)) {
        evidence->first_error = earlier->place != NULL
                                    ? cli_text("%s (%s)", earlier->error, earlier->place)
                                    : sim_must_copy(earlier->error);
    }
    wg_evidence_free(earlier);
}

static void blame_error(const struct stall *stall, enum wg_stall kind, struct repetition cause,
                        struct wg_evidence *evidence) {
    evidence->stall = kind;
    evidence->attempts = cause.count;
    evidence->signature = sim_must_copy(wg_error_signature(cause.last->text).text);
    sim_events_quote(stall->observer, cause.last, evidence);
    add_first_error(stall, cause.first, evidence);
    if (stall->observer->last_fault_at == 0) {
        bool is_own = cause.first->partition == stall->stream->partition;
        evidence->last_suspect = is_own ? cause.first->position : stall->stream->offered;
        sim_pending_find_suspect(stall->stream, evidence);
    }
}

/* The exporter's reaction to a rejection. */
static const struct sim_observed_event *error_after(const struct sim_observer *observer,
                                                    const struct sim_observed_event *rejection) {
    const struct sim_observed_event *end = observer->events + observer->event_count;
    for (const struct sim_observed_event *each = rejection; each < end; each++) {
        if ((each->kind & SIM_SAW_ANY_ERROR) != 0 && !each->is_usual) {
            return each;
        }
    }
    return NULL;
}

static bool explain_by_error(const struct stall *stall, struct wg_evidence *evidence) {
    const struct sim_observer *observer = stall->observer;
    struct repetition rejection = repetition_of(stall, SIM_SAW_REJECTION);
    struct repetition error = own_error_of(stall);
    const struct sim_observed_event *death =
        sim_events_last(observer, SIM_SAW_THREAD_DEATH, stall->stream->opened_at);
    struct repetition demotion = repetition_of(stall, SIM_SAW_DEMOTION);
    if (demotion.count > 0) {
        rejection = demotion;
        evidence->fate = WG_FATE_DEMOTED_PRIMARY;
        evidence->observed = sim_must_copy("the fault has ended, but this connection stays with "
                                           "the former primary, which is read-only");
    }
    if (rejection.count > 0) {
        sim_events_quote(observer, error_after(observer, rejection.first), evidence);
        blame_error(stall, WG_STALL_REQUEST_REJECTED, rejection, evidence);
    } else if (death != NULL) {
        evidence->thread = sim_must_copy(death->subject);
        blame_error(stall, WG_STALL_THREAD_DIED, (struct repetition){death, death, 0}, evidence);
    } else if (error.count > 0) {
        evidence->call = stall->stream->fails_to_open               ? sim_must_copy("open")
                         : error.last->kind == SIM_SAW_EXPORT_ERROR ? sim_must_copy("export")
                                                                    : NULL;
        blame_error(stall, WG_STALL_KEEPS_FAILING, error, evidence);
    }
    return evidence->stall != WG_STALL_NONE;
}

/* --- stalls without one ----------------------------------------------------------------------- */

static struct wg_phrase time_of(const struct stall *stall, wg_time at) {
    return wg_span(MAX(at - *stall->observer->options.t0, 0));
}

static char *describe_tasks(const struct stall *stall) {
    const struct sim_observed_stream *stream = stall->stream;
    wg_time due = INT64_MAX;
    for (size_t i = 0; i < stream->timer_count; i++) {
        due = MIN(due, stream->timers[i].due);
    }
    if (stream->timer_count > 0) {
        return due - stall->now < WG_MINUTE
                   ? sim_must_copy("its timer is still running")
                   : cli_text("the next one is due only in %s", wg_span(due - stall->now).text);
    }
    if (stream->last_timer_at == 0) {
        return sim_must_copy("none has run since open, and none is scheduled");
    }
    const struct sim_observed_event *trouble = sim_events_first(
        stall->observer, SIM_SAW_ANY_ERROR | SIM_SAW_REJECTION, stream->last_timer_at);
    bool has_failed = trouble != NULL && trouble->call_kind == WG_PLUGIN_TIMER;
    return cli_text("none has been scheduled since the one that %s at %s",
                    has_failed ? "failed" : "ran", time_of(stall, stream->last_timer_at).text);
}

/* It has acknowledged only other kinds, and sent nothing for these although nothing went wrong. */
static bool ignores_records(const struct stall *stall) {
    const struct sim_observer *observer = stall->observer;
    const struct sim_observed_stream *stream = stall->stream;
    bool ignores = stream->has_acknowledged && !stream->rejects_record && !observer->has_trouble &&
                   stream->record_count > 0 && observer->last_write_at != 0 &&
                   stream->records[stream->record_count - 1].at > observer->last_write_at;
    for (size_t i = 0; ignores && i < stream->record_count; i++) {
        const struct wg_record *record = &stream->records[i].record;
        uint64_t acknowledged = observer->acknowledged_intents[record->value_type];
        ignores = (acknowledged & sim_intent_bit(record)) == 0;
    }
    return ignores;
}

/* Its last write came after all pending records, succeeded, and led to an acknowledgement. */
static bool acknowledged_a_part(const struct stall *stall, wg_time last_record) {
    const struct sim_observer *observer = stall->observer;
    const struct sim_observed_stream *stream = stall->stream;
    return stream->has_acknowledged && !observer->has_trouble && stream->since > last_record &&
           observer->last_write_at > last_record && stream->written == stream->acknowledged;
}

static enum wg_stall kind_of_silence(const struct stall *stall) {
    const struct sim_observed_stream *stream = stall->stream;
    bool has_waiter = stall->observer->waiting != NULL;
    bool has_task = stream->timer_count > 0 || stream->is_in_call;
    wg_time last_record = stream->record_count ? stream->records[stream->record_count - 1].at : 0;
    if (stall->observer->last_write_at > MAX(recently(stall), (last_record + stall->now) / 2)) {
        return WG_STALL_KEEPS_SENDING;
    }
    if ((has_task || has_waiter || stream->last_timer_at == 0) && ignores_records(stall)) {
        return WG_STALL_IGNORES_RECORDS;
    }
    if (has_waiter) {
        return WG_STALL_THREAD_WAITS;
    }
    if (acknowledged_a_part(stall, last_record)) {
        return WG_STALL_PARTIAL_ACK;
    }
    bool has_worked = stream->has_acknowledged || stream->last_timer_at != 0;
    return has_worked && !has_task ? WG_STALL_NO_TASK : WG_STALL_IDLE;
}

/* The last sign of trouble before the exporter fell silent. */
static void add_last_error(const struct stall *stall, struct wg_evidence *evidence) {
    const struct sim_observer *observer = stall->observer;
    const struct sim_observed_stream *stream = stall->stream;
    bool follows_task = evidence->stall == WG_STALL_NO_TASK && stream->last_timer_at != 0;
    wg_time since = follows_task ? stream->last_timer_at : stream->since;
    const struct sim_observed_event *error = follows_task
                                                 ? sim_events_first(observer, SIM_SAW_ERROR, since)
                                                 : sim_events_last(observer, SIM_SAW_ERROR, since);
    error = error != NULL ? error : reaction_to_fault(stall, SIM_SAW_ANY_ERROR);
    for (size_t i = 0; error == NULL && i < observer->event_count; i++) { /* a swallowed one */
        const struct sim_observed_event *each = &observer->events[i];
        bool fails_export = i + 1 < observer->event_count && each[1].kind == SIM_SAW_EXPORT_ERROR;
        bool is_swallowed = each->kind == SIM_SAW_CAUGHT && !each->is_usual && !fails_export;
        error = is_swallowed && each->at >= since ? each : NULL;
    }
    sim_events_quote(observer, error, evidence);
    sim_events_quote(observer, sim_events_last(observer, SIM_SAW_REJECTION, since), evidence);
}

static void explain_silence(const struct stall *stall, struct wg_evidence *evidence) {
    const struct sim_observer *observer = stall->observer;
    struct repetition in_export = repetition_of(stall, SIM_SAW_EXPORT_ERROR);
    struct wg_phrase pending = sim_pending_describe(stall->stream);
    evidence->stall = kind_of_silence(stall);
    if (in_export.count > 0 && observer->waiting == NULL && stall->stream->last_timer_at == 0) {
        evidence->call = sim_must_copy("export"); /* nothing else could empty its buffer */
        blame_error(stall, WG_STALL_KEEPS_FAILING, in_export, evidence);
        return;
    }
    add_last_error(stall, evidence);
    if (evidence->stall != WG_STALL_KEEPS_SENDING && observer->last_write_at != 0) {
        wg_phrase_add(&pending, "; its last write was at %s",
                      time_of(stall, observer->last_write_at).text);
    }
    if (stall->stream->rejects_record) {
        wg_phrase_add(&pending, "; export rejects further records%s%.100s",
                      in_export.count > 0 ? " with " : "",
                      in_export.count > 0 ? in_export.last->text : "");
    }
    evidence->unacknowledged = sim_must_copy(pending.text);
    if (evidence->stall == WG_STALL_THREAD_WAITS) {
        evidence->thread = sim_must_copy(observer->waiting);
    }
    if (observer->waiting == NULL || stall->stream->last_timer_at != 0) {
        evidence->tasks = describe_tasks(stall);
    }
}

/* --- the whole -------------------------------------------------------------------------------- */

static void explain_stall(const struct stall *stall, struct wg_evidence *evidence) {
    const struct sim_observer *observer = stall->observer;
    const struct sim_observed_stream *stream = stall->stream;
    if (!explain_by_error(stall, evidence) && sim_pending_accepted(stream) == 0) {
        return; /* a call fails without a word, which the violation says best */
    }
    if (evidence->stall == WG_STALL_NONE) {
        explain_silence(stall, evidence);
    }
    if (evidence->signature == NULL || observer->last_fault_at != 0) {
        evidence->operations = sim_operations_before_stall(observer, stream);
    }
    if (stream->record_count > 0) {
        evidence->partition = stream->partition;
        evidence->position = stream->records->record.position;
    }
    evidence->growth = observer->growth != NULL ? sim_must_copy(observer->growth) : NULL;
    evidence->stacks = observer->stacks != NULL ? sim_must_copy(observer->stacks) : NULL;
    evidence->last_record = observer->options.is_probe ? sim_pending_last_json(stream) : NULL;
}

static void mask(const void *secrets, char *text) {
    sim_secrets_mask_text(secrets, text);
}

struct wg_evidence *sim_observer_evidence(struct sim_observer *observer,
                                          const struct wg_result_violation *violation) {
    struct wg_evidence *evidence = sim_must_zeros(sizeof *evidence);
    struct stall stall = stall_of(observer, violation != NULL ? violation->partition : 0);
    if (violation != NULL && !wg_is_stall(violation)) {
        sim_explain_damage(observer, violation, evidence);
    } else if (stall.stream != NULL) {
        sim_contrast_mark(observer, SIM_PASSED_UNTIL_STALL, evidence);
        explain_stall(&stall, evidence);
    }
    sim_contrast_clear(observer);
    wg_evidence_edit(evidence, mask, observer->options.secrets);
    evidence->exporter = sim_must_copy(observer->options.exporter);
    return evidence;
}

/* The run has given up before any error could repeat often enough. */
static void explain_by_last_error(const struct stall *stall, struct wg_evidence *evidence) {
    const struct sim_observer *observer = stall->observer;
    wg_time since = stall->calm_since;
    const struct sim_observed_event *cause = sim_events_last(observer, SIM_SAW_REJECTION, since);
    if (cause != NULL) {
        sim_events_quote(observer, error_after(observer, cause), evidence);
    }
    cause = cause != NULL ? cause : sim_events_last(observer, SIM_SAW_ERROR, since);
    cause = cause != NULL ? cause : sim_events_last(observer, SIM_SAW_EXPORT_ERROR, since);
    if (cause != NULL) {
        blame_error(stall, WG_STALL_NONE, (struct repetition){cause, cause, 0}, evidence);
    }
}

struct wg_evidence *sim_observer_last_failure(const struct sim_observer *observer) {
    struct wg_evidence *evidence = sim_must_zeros(sizeof *evidence);
    const struct sim_observed_event *last =
        sim_events_last(observer, SIM_SAW_REJECTION | SIM_SAW_ERROR | SIM_SAW_EXPORT_ERROR, 0);
    struct stall stall = stall_of(observer, last != NULL ? last->partition : 0);
    stall = stall.stream != NULL ? stall : stall_of(observer, 0); /* a thread has reported it */
    if (stall.stream != NULL && !explain_by_error(&stall, evidence)) {
        explain_by_last_error(&stall, evidence);
    }
    /* No probe can look for these positions: they are not those of the scenario's log. */
    evidence->first_suspect = evidence->last_suspect = evidence->likely_suspect = 0;
    wg_evidence_edit(evidence, mask, observer->options.secrets);
    evidence->exporter = sim_must_copy(observer->options.exporter);
    return evidence;
}
