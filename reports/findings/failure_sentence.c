/* Describes a violation without the names of invariants (failure_sentence.h). */
#include "reports/findings/failure_sentence.h"

#include "reports/figures/availability.h"
#include "reports/findings/evidence.h"
#include "reports/figures/figures.h"
#include "reports/findings/state_difference.h"
#include "reports/figures/step_times.h"
#include "reports/findings/traits.h"
#include "reports/wording.h"

#include <string.h>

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
        return wg_violates(violation, INVARIANT_EXPECTATION) && violation->line > 0 &&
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
    const char *deed =
        sim_reason_row(sim_reason_named(violation->invariant, violation->reason))->deed;
    deed = deed != NULL ? deed : sim_invariant_row(sim_invariant_named(violation->invariant))->deed;
    if (deed != NULL) {
        return wg_phrase("%s %s", who.text, deed);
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

/* An exporter reports its misconfiguration in its own words, which the rule would hide. */
static struct wg_phrase damage_of(const struct wg_result_violation *violation) {
    static const char mark[] = "configuration error: ";
    if (!wg_has_reason(violation, REASON_MISCONFIGURED) || violation->message == NULL) {
        return wg_rule_phrase(violation->invariant);
    }
    const char *error = strstr(violation->message, mark);
    return wg_error_excerpt(error != NULL ? error + strlen(mark) : violation->message);
}

static struct wg_phrase blame_other(const struct wg_run_result *run,
                                    const struct wg_result_violation *violation) {
    struct wg_phrase what = damage_of(violation);
    const char *who = wg_blames(violation, WG_BLAME_ENGINE)    ? "Waggle's simulated broker"
                      : wg_blames(violation, WG_BLAME_HARNESS) ? "Waggle itself"
                      : wg_blames(violation, WG_BLAME_SINK)    ? "The sink"
                                                               : "The scenario's configuration";
    if (violation->defect_of != NULL) {
        return wg_phrase("A known defect of %s was reproduced (%s): %s", violation->defect_of,
                         violation->cause, what.text);
    }
    if (wg_has_reason(violation, REASON_INDICES_OF_TWO_VERSIONS) ||
        (wg_has_reason(violation, REASON_INDEX_ROLLED_OVER) && has_rolled_over_in_upgrade(run))) {
        return wg_phrase("After the upgrade, repeated records are in the indices of two versions");
    }
    if (wg_has_reason(violation, REASON_INDEX_ROLLED_OVER)) {
        return wg_phrase("After a rollover, repeated records are in two indices");
    }
    if (wg_has_reason(violation, REASON_WORK_LIMIT)) {
        return wg_phrase("The run did not finish within its limit on work");
    }
    if (wg_violates(violation, INVARIANT_EXPECTATION)) {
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
    bool is_exporter =
        wg_blames(violation, WG_BLAME_PLUGIN) && !wg_violates(violation, INVARIANT_EXPECTATION);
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
