/* Describes a violation without the names of invariants (failure_sentence.h). */
#include "reports/findings/failure_sentence.h"

#include "reports/figures/availability.h"
#include "reports/findings/evidence.h"
#include "reports/figures/figures.h"
#include "reports/findings/state_difference.h"
#include "reports/figures/step_times.h"
#include "reports/wording.h"

#include <string.h>

/* What an exporter did. The first matching row applies; a NULL reason matches all. */
static const struct deed {
    const char *invariant, *reason, *text;
} deeds[] = {
    {"ack-soundness", "stored-record-disappeared", "stored records that later disappeared"},
    {"ack-soundness", NULL, "acknowledged records that were not in its sink"},
    {"export-at-least-once", NULL, "did not store all records"},
    {"export-committed", NULL, "stored different contents for the same record"},
    {"exporter-filter", NULL, "accepted a record at one time and filtered it out at another"},
    {"exporter-purge", NULL, "did not delete all its records when it was purged"},
    {"liveness", WG_REASON_NO_TIMEOUT, "waited for a response without a timeout"},
    {"liveness", NULL, "got stuck, and did not catch up although no fault was active"},
    {"plugin-contract", "backlog-unbounded", "kept accepting records that it could not store"},
    {"plugin-contract", "retry-grows", "sent a larger request with each retry"},
    {"plugin-contract", "returned-fatal", "failed in a way that a broker does not retry"},
    {"plugin-contract", "database-forgotten", "wrote to another database after reconnecting"},
    {"plugin-contract", "stack-grows", "retried recursively, so its stack grew with each attempt"},
    {"plugin-contract", "close-blocks", "did not return from close in time"},
    {"plugin-contract", "memory-grows", "used more memory with every record"},
    {"plugin-contract", "resources-outlive-close", "left threads or files open after close"},
    {"plugin-contract", WG_REASON_NO_TIMEOUT, "waited for a response without a timeout"},
    {"plugin-contract", NULL, "broke a rule of the exporter interface"},
    {"plugin-crash", NULL, "crashed"},
    {"plugin-hang", NULL, "never returned from a call"},
    {"plugin-memory", NULL, "leaked or exhausted memory"},
    {"sink-content", NULL, "stored a record with the wrong content"},
    {"sink-duplicates", NULL, "stored records twice in a sink that must not have duplicates"},
    {"sink-loss", NULL, "caused stored records to disappear from its sink"},
    {"sink-state", "partitions-collide", "confused the records of different partitions"},
    {"sink-state", "batch-ends", "stored data that depends on where its batches end"},
    {"sink-state", "partition-order", "stored data that depends on which partition lags"},
    {"sink-state", "wrong-expiry", "deleted its data at once, as if it had expired"},
    {"sink-state", "timestamp-order", "lost data when timestamps repeated or went backwards"},
    {"sink-state", "incomplete", "stored only some of several equal records or entities"},
    {"sink-state", "swapped-columns", "stored two fields in each other's columns"},
    {"sink-state", "changed-by-command", "changed an entity for a rejected command"},
    {"sink-state", "wrong-copy", "stored another value than the record has"},
    {"sink-state", "missing-parent", "stored a foreign key without its parent"},
    {"sink-state", "left-open", "shows an entity as open although it has ended"},
    {"sink-state", "fails-without-faults", "failed although no fault was injected"},
    {"sink-state", "not-repeatable", "stored different rows when it got the same records again"},
    {"sink-state", "acked-entity-lost", "acknowledged records whose rows were not in its sink"},
    {"sink-state", "out-of-order", "stored records out of order"},
    {"sink-state", "split-instance", "spread an instance over several partitions of a topic"},
    {"sink-state", "retry-grows", "added a record to its batch again with each retry"},
    {"sink-state", "empty-messages", "stored empty messages in place of records"},
    {"sink-state", "shared-dead-letter", "lost one of two dead letters of an entity"},
    {"sink-state", "needless-dead-letter", "moved an ordinary record to its dead letters"},
    {"sink-state", "assertion", "failed an assertion about its sink"},
    {"sink-state", "differs-from-approved", "stored something other than the approved state"},
    {"sink-state", "not-approved", "has no approved state yet"},
    {"sink-state", "blocking-record", "could not export a record of the stored history"},
    {"sink-state", "lost-in-upgrade", "lost data when it was upgraded"},
    {"sink-state", "dropped-by-upgrade", "no longer stores what its previous build stored"},
    {"sink-state", NULL, "left wrong rows in its sink"},
};

static bool is(const char *text, const char *wanted) {
    return text != NULL && strcmp(text, wanted) == 0;
}

struct wg_phrase wg_bound_amount(const struct wg_result_bound *bound, uint64_t value) {
    if (is(bound->unit, "per_million")) {
        return wg_phrase("%.8g%%", (double)value / 1e4);
    }
    if (is(bound->unit, "ns")) {
        bool round_alike =
            is(wg_span((int64_t)bound->value).text, wg_span((int64_t)bound->limit).text);
        return round_alike ? wg_phrase("%.9g s", (double)value / 1e9) : wg_span((int64_t)value);
    }
    if (!is(bound->unit, "bytes")) {
        return wg_count(value);
    }
    bool round_alike = strcmp(wg_size(bound->value).text, wg_size(bound->limit).text) == 0;
    return round_alike ? wg_counted(value, "byte") : wg_size(value);
}

struct wg_phrase wg_violation_phrase(const struct wg_result_violation *violation, bool is_worst) {
    const struct wg_result_bound *bound = &violation->bound;
    if (bound->subject == NULL) {
        return is(violation->invariant, "expectation") && violation->line > 0 &&
                       violation->message != NULL
                   ? wg_phrase("%s", violation->message)
                   : wg_rule_phrase(violation->invariant);
    }
    bool is_above = bound->value > bound->limit;
    return wg_phrase("%s was %s%s, but should be at %s %s", bound->subject,
                     !is_worst  ? ""
                     : is_above ? "up to "
                                : "as low as ",
                     wg_bound_amount(bound, bound->value).text, is_above ? "most" : "least",
                     wg_bound_amount(bound, bound->limit).text);
}

static struct wg_phrase blame_exporter(const struct wg_result_violation *violation,
                                       const struct wg_evidence *evidence) {
    struct wg_phrase who = violation->exporter == NULL
                               ? wg_phrase("An exporter")
                               : wg_phrase("Exporter %s", violation->exporter);
    if (evidence->stall != WG_STALL_NONE) {
        return wg_phrase("%s is stuck: %s", who.text, wg_stall_phrase(evidence).text);
    }
    if (evidence->fate == WG_FATE_DELETED) {
        return wg_phrase("%s deleted a row too early", who.text);
    }
    if (evidence->fate == WG_FATE_LOST_IN_LARGE_BATCH) {
        return wg_phrase("%s lost rows that it stores in smaller batches", who.text);
    }
    struct wg_state_difference difference;
    if (wg_state_difference_of(violation, &difference)) {
        return wg_phrase(difference.is_missing ? "%s lost %s" : "%s stored %s too many", who.text,
                         wg_state_difference_rows(&difference).text);
    }
    for (const struct deed *deed = deeds; deed < deeds + sizeof deeds / sizeof *deeds; deed++) {
        if (is(violation->invariant, deed->invariant) &&
            (deed->reason == NULL || is(violation->reason, deed->reason))) {
            return wg_phrase("%s %s", who.text, deed->text);
        }
    }
    return wg_phrase("%s is at fault: %s", who.text, wg_rule_phrase(violation->invariant).text);
}

/* service.rollover is how a scenario gives an upgraded broker the indices of its version. */
static bool has_rolled_over_in_upgrade(const struct wg_run_result *run) {
    bool found = false;
    for (uint32_t f = 0; run->availability != NULL && f < run->availability->recovery_count; f++) {
        const struct wg_recovery *fault = &run->availability->recoveries[f];
        for (uint32_t s = 0; is(fault->fault, "service.rollover") && s < run->step_time_count;
             s++) {
            const struct wg_step_time *step = &run->step_times[s];
            found |= strncmp(step->label, "upgrade", strlen("upgrade")) == 0 &&
                     fault->at_ns >= step->at_ns && fault->at_ns - step->at_ns <= step->duration_ns;
        }
    }
    return found;
}

static struct wg_phrase blame_other(const struct wg_run_result *run,
                                    const struct wg_result_violation *violation) {
    struct wg_phrase what = wg_rule_phrase(violation->invariant);
    const char *who = is(violation->blame, "engine")    ? "Waggle's simulated broker"
                      : is(violation->blame, "harness") ? "Waggle itself"
                      : is(violation->blame, "sink")    ? "The sink"
                                                        : "The scenario's configuration";
    if (violation->defect_of != NULL) {
        return wg_phrase("A known defect of %s was reproduced (%s): %s", violation->defect_of,
                         violation->cause, what.text);
    }
    if (is(violation->reason, "indices-of-two-versions") ||
        (is(violation->reason, "index-rolled-over") && has_rolled_over_in_upgrade(run))) {
        return wg_phrase("After the upgrade, repeated records are in the indices of two versions");
    }
    if (is(violation->reason, "index-rolled-over")) {
        return wg_phrase("After a rollover, repeated records are in two indices");
    }
    if (is(violation->reason, "work-limit")) {
        return wg_phrase("The run did not finish within its limit on work");
    }
    if (is(violation->invariant, "expectation")) {
        if (violation->bound.subject != NULL) {
            wg_phrase_add(&what, ": %s", wg_violation_phrase(violation, false).text);
        }
        return wg_sentence(what.text);
    }
    if (violation->exporter == NULL) {
        return wg_phrase("%s is at fault: %s", who, what.text);
    }
    return wg_phrase("%s is at fault, not exporter %s: %s", who, violation->exporter, what.text);
}

struct wg_phrase wg_failure_sentence(const struct wg_run_result *run,
                                     const struct wg_result_violation *violation) {
    bool is_exporter = is(violation->blame, "plugin") && !is(violation->invariant, "expectation");
    struct wg_phrase sentence = is_exporter
                                    ? blame_exporter(violation, wg_evidence_of(run, violation))
                                    : blame_other(run, violation);
    struct wg_figure lost = violation->exporter == NULL
                                ? (struct wg_figure){0}
                                : wg_run_figures(run, violation->exporter).of[WG_FIGURE_LOST];
    if (lost.value > 0) {
        wg_phrase_add(&sentence, "; %s %s lost", wg_figure_phrase(lost).text,
                      lost.value == 1 ? "record was" : "records were");
    }
    wg_phrase_add(&sentence, ".");
    return sentence;
}
