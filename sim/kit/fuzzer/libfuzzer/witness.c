/* See witness.h. */
#include "sim/kit/fuzzer/libfuzzer/witness.h"

#include "reports/findings/evidence.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/evidence/observer.h"

#include <stdio.h>
#include <stdlib.h>

#define INJECTED "failure"

/* A process plays one life at a time. */
static struct witness {
    struct kit_worker *worker;
    struct sim_observer *observer; /* NULL = none was asked for */
    const wg_time *clock;          /* NULL after the play */
    wg_time now, start;
    size_t offset;         /* in the journal */
    uint32_t hits;         /* that the observer knows of */
    bool has_default_sink; /* which reports its failures itself */
} witness;

enum sim_reason_code kit_reason_of(enum kit_ending ending) {
    static const enum sim_reason_code reasons[KIT_ENDED_BY_SETUP] = {
        [KIT_ENDED_IN_INPUT] = REASON_CRASH_IN_CALL,
        [KIT_ENDED_BY_LEAK] = REASON_LEAK,
        [KIT_ENDED_BY_MEMORY] = REASON_MEMORY_LIMIT_EXCEEDED,
        [KIT_ENDED_BY_RESOURCES] = REASON_RESOURCES_OUTLIVE_CLOSE,
        [KIT_ENDED_BY_BREACH] = REASON_HOST_MISUSED,
        [KIT_ENDED_BY_HANG] = REASON_TIMEOUT_IN_CALL,
        [KIT_ENDED_BY_EARLY_ACK] = REASON_ACK_BEFORE_DURABLE,
        [KIT_ENDED_BY_FUTURE_ACK] = REASON_ACK_BEFORE_DELIVERY,
        [KIT_ENDED_BY_LOSS] = REASON_ACKED_RECORD_LOST,
        [KIT_ENDED_BY_LOST_ROWS] = REASON_ACKED_ENTITY_LOST,
        [KIT_ENDED_BY_FAILING_OPEN] = REASON_CALL_FAILS,
        [KIT_ENDED_BY_REJECTION] = REASON_RECORD_REJECTED,
        [KIT_ENDED_BY_SILENCE] = REASON_NEVER_ACKNOWLEDGES};
    return reasons[ending];
}

/* --- observing -------------------------------------------------------------------------------- */

static const char *unless_empty(const char *text) { return text[0] != '\0' ? text : NULL; }

static void take_entry(const struct kit_entry *entry, text_view bytes) {
    struct sim_observer *observer = witness.observer;
    switch (entry->kind) {
    case KIT_ENTRY_PAYLOAD:
        sim_observe_payload(observer, bytes);
        break;
    case KIT_ENTRY_REQUEST:
        sim_observe_request(observer, (enum sim_request_kind)entry->number, entry->request);
        break;
    case KIT_ENTRY_FAILURE:
        witness.hits++;
        sim_observe_fault(observer, INJECTED);
        break;
    case KIT_ENTRY_REJECTION:
        sim_observe_rejection(observer, unless_empty(entry->protocol), unless_empty(entry->request),
                              bytes);
        break;
    default:
        sim_observe_http_response(observer, entry->request, entry->number, bytes);
    }
}

/* Failures of files, of memory and of `host->http` occur in this process. */
void kit_witness_note_failures(void) {
    if (witness.observer == NULL) {
        return;
    }
    const struct kit_worker *worker = witness.worker;
    bool reports_itself = witness.has_default_sink && worker->ledger.sees_sink;
    uint32_t hits = kit_failures_hit(worker);
    struct kit_entry entry;
    witness.now = witness.clock != NULL ? witness.start + *witness.clock : witness.now;
    for (text_view bytes; kit_journal_next(&worker->journal, &witness.offset, &entry, &bytes);) {
        take_entry(&entry, bytes);
    }
    if (hits > witness.hits && !reports_itself) {
        sim_observe_fault(witness.observer, INJECTED);
    }
    witness.hits = hits > witness.hits ? hits : witness.hits;
}

struct sim_observer *kit_witness_begin_play(const struct kit_target *target,
                                            struct kit_worker *worker, const wg_time *now) {
    const struct sim_exporter_options *exporter = target->exporter;
    if (!worker->journal.is_on) {
        return NULL;
    }
    sim_observer_free(witness.observer);
    kit_journal_clear(&worker->journal);
    /* To an observer, the time 0 means "never". */
    witness = (struct witness){.worker = worker,
                               .clock = now,
                               .now = WG_SECOND,
                               .start = WG_SECOND,
                               .hits = kit_failures_hit(worker),
                               .has_default_sink = exporter->service == 0 && exporter->url == NULL};
    witness.observer =
        sim_observer_new((struct sim_observer_options){.exporter = exporter->id,
                                                       .index = UINT32_MAX,
                                                       .database = exporter->database,
                                                       .partitions = 1,
                                                       .now = &witness.now,
                                                       .t0 = &witness.start,
                                                       .secrets = target->source->secrets,
                                                       .catch_up = kit_witness_note_failures});
    return witness.observer;
}

void kit_witness_end_play(void) {
    kit_witness_note_failures();
    witness.clock = NULL;
}

/* --- concluding ------------------------------------------------------------------------------- */

static void forget(char **text) {
    free(*text);
    *text = NULL;
}

static struct wg_evidence *evidence_of_damage(enum kit_ending ending, wg_position last) {
    const struct kit_worker *worker = witness.worker;
    enum sim_reason_code reason = kit_reason_of(ending);
    for (wg_position at = worker->damaged; at > 0 && at <= last && at <= worker->ledger.last;
         at++) {
        if ((worker->ledger.marks[at] & (KIT_EXCUSED | KIT_DURABLE)) == 0) {
            sim_observe_damage(witness.observer, (struct sim_damage){SIM_MISSING, 1, at, 0});
        }
    }
    char blame[] = "plugin";
    struct wg_result_violation violation = {
        .invariant = sim_must_copy(sim_invariant_name(sim_reason_row(reason)->invariant)),
        .reason = sim_reason_in_call(reason, ""),
        .blame = blame,
        .at_ns = witness.now};
    struct wg_evidence *evidence = sim_observer_evidence(witness.observer, &violation);
    free(violation.invariant);
    free(violation.reason);
    if (ending == KIT_ENDED_BY_LOSS && worker->reading.lost > 1) { /* the others are unknown */
        evidence->is_oversized = false;
        forget(&evidence->distinction);
    }
    /* The play has ended at that acknowledgement, so the record might have been stored later. */
    if (ending == KIT_ENDED_BY_EARLY_ACK && evidence->fate != WG_FATE_NOT_REPEATED &&
        evidence->fate != WG_FATE_SKIPPED_AFTER_RESTART) {
        evidence->fate = WG_FATE_UNKNOWN;
        forget(&evidence->observed);
    }
    return evidence;
}

/* Timers are late on purpose here, and the message has the last line of the log, so only what the
 * sink has seen adds to it. */
static struct wg_evidence *evidence_of_stall(void) {
    struct wg_evidence *evidence = sim_observer_evidence(witness.observer, NULL);
    if (evidence->stall != WG_STALL_REQUEST_REJECTED) {
        evidence->stall = WG_STALL_NONE;
        forget(&evidence->error);
        forget(&evidence->place);
        forget(&evidence->first_error);
        forget(&evidence->tasks);
        forget(&evidence->unacknowledged);
    }
    return evidence;
}

void kit_witness_conclude(enum kit_ending ending, wg_position last) {
    if (witness.observer == NULL) {
        return;
    }
    struct kit_worker *worker = witness.worker;
    kit_witness_note_failures();
    struct wg_evidence *evidence = ending >= KIT_ENDED_BY_FAILING_OPEN
                                       ? evidence_of_stall()
                                       : evidence_of_damage(ending, last);
    char *json = wg_evidence_to_text(evidence);
    snprintf(worker->evidence, sizeof worker->evidence, "%s",
             worker->journal.is_incomplete ? "" : json);
    free(json);
    wg_evidence_free(evidence);
}
