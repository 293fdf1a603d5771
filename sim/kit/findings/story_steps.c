/* Chooses the few steps that explain a violation: the fault that caused it, the handler that ran,
 * and the acknowledgement. An index of `count` means that there is no such step. */
#include "sim/kit/findings/steps.h"

#include "reports/findings/traits.h"
#include "sim/exporter_host/sequence.h"

#include <string.h>

#define FAULT_BEGINS "Fault: " /* these texts are those of sim/run/story/sentences.c */
#define FAULT_ENDS "Healed: "
#define BROKER_STARTS " started"

static size_t first_of(const struct kit_steps *steps, char kind, size_t from, size_t end) {
    for (size_t i = from; i < end && i < steps->count; i++) {
        if (steps->items[i].kind == kind) {
            return i;
        }
    }
    return steps->count;
}

static size_t last_of(const struct kit_steps *steps, char kind, size_t end) {
    for (size_t i = end; i-- > 0;) {
        if (steps->items[i].kind == kind) {
            return i;
        }
    }
    return steps->count;
}

static size_t first_reaching(const struct kit_steps *steps, char kind, size_t from,
                             int64_t position) {
    size_t at = first_of(steps, kind, from, steps->count);
    while (at < steps->count && steps->items[at].last_position < position) {
        at = first_of(steps, kind, at + 1, steps->count);
    }
    return at;
}

static void include(struct kit_steps *steps, size_t index) {
    if (index < steps->count) {
        steps->items[index].is_in_story = steps->items[index].is_shown = true;
    }
}

static bool begins_with(const char *text, const char *start) {
    return strncmp(text, start, strlen(start)) == 0;
}

/* The one that the evidence blames. If it explains nothing, the nearest one to the record. */
static size_t find_hit(const struct kit_steps *steps, size_t record, size_t acknowledgement,
                       const struct wg_evidence *evidence) {
    size_t none = steps->count, hit = first_of(steps, SIM_SEQUENCE_HIT, 0, none);
    if (evidence->began_at_ns != 0 ||
        (evidence->fate != WG_FATE_UNKNOWN && evidence->stall == WG_STALL_NONE)) {
        while (hit < none && steps->items[hit].at_ns != evidence->began_at_ns) {
            hit = first_of(steps, SIM_SEQUENCE_HIT, hit + 1, none);
        }
        return hit;
    }
    if (record == none) {
        return hit;
    }
    hit = first_of(steps, SIM_SEQUENCE_HIT, record, acknowledgement);
    hit = hit < none ? hit : last_of(steps, SIM_SEQUENCE_HIT, record);
    return hit < none ? hit : first_of(steps, SIM_SEQUENCE_HIT, record, none);
}

static bool is_fault(const char *event) { return begins_with(event, FAULT_BEGINS); }

/* Such as the end of a broker, or an operator's request. */
static bool is_disruption(const char *event) {
    return !is_fault(event) && !begins_with(event, FAULT_ENDS) &&
           strstr(event, BROKER_STARTS) == NULL;
}

/* The first such event from `from` to `end`, or else the last one before. */
static size_t find_event(const struct kit_steps *steps, bool (*is_wanted)(const char *event),
                         size_t from, size_t end) {
    size_t found = steps->count;
    for (size_t i = 0; i < end && (found == steps->count || found < from); i++) {
        if (steps->items[i].kind == SIM_SEQUENCE_CLUSTER && is_wanted(steps->items[i].text)) {
            found = i;
        }
    }
    return found;
}

/* The fault that was active at that step, or else the next one before `end`. */
static size_t find_fault(const struct kit_steps *steps, size_t step, size_t end) {
    size_t event = last_of(steps, SIM_SEQUENCE_CLUSTER, step);
    bool is_active = event < steps->count && is_fault(steps->items[event].text);
    return is_active ? event : find_event(steps, is_fault, step, end);
}

static void include_redelivery(struct kit_steps *steps, size_t disruption) {
    size_t before = last_of(steps, SIM_SEQUENCE_RECORD, disruption);
    for (size_t i = disruption; before < steps->count && i < steps->count; i++) {
        struct kit_step *step = &steps->items[i];
        if (step->kind == SIM_SEQUENCE_RECORD &&
            step->partition == steps->items[before].partition) {
            step->is_delivered_again = step->position <= steps->items[before].last_position;
            include(steps, step->is_delivered_again ? i : steps->count);
            return;
        }
    }
}

/* The call in which the exporter crashed or hung. */
static void include_last_call(struct kit_steps *steps) {
    size_t record = last_of(steps, SIM_SEQUENCE_RECORD, steps->count);
    size_t call = last_of(steps, SIM_SEQUENCE_CALL, steps->count);
    bool is_call = record == steps->count || (call < steps->count && call > record);
    include(steps, is_call ? call : record);
}

/* By a time that a reader can see. */
static bool precedes(const struct kit_step *one, const struct kit_step *other) {
    return other->at_ns - one->at_ns >= WG_SECOND / 1000;
}

void kit_steps_choose_story(struct kit_steps *steps, const struct wg_result_violation *violation,
                            const struct wg_evidence *evidence) {
    size_t none = steps->count;
    int64_t position = violation->position;
    size_t record = position > 0 ? first_reaching(steps, SIM_SEQUENCE_RECORD, 0, position) : none;
    size_t acknowledgement = first_reaching(steps, SIM_SEQUENCE_ACKNOWLEDGEMENT, record, position);
    size_t hit = find_hit(steps, record, acknowledgement, evidence);
    size_t start = hit < none ? hit : record < none ? record : 0;
    if (record == none) {
        acknowledgement = first_of(steps, SIM_SEQUENCE_ACKNOWLEDGEMENT, hit, none);
    }
    size_t end = wg_may_be_acknowledged_early(violation) && hit < none ? acknowledgement : none;
    size_t disruption = find_event(steps, is_disruption, start, end);
    size_t fault = find_fault(steps, start, hit < none ? hit : end);
    if (wg_lies_in_record(evidence)) {
        hit = disruption = fault = none;
    }
    if (hit == none || (fault < none && precedes(&steps->items[fault], &steps->items[hit]))) {
        include(steps, fault);
    }
    include(steps, hit);
    include(steps, hit < none ? none : record);
    include(steps, disruption);
    include(steps, kit_steps_new_handler(steps, start, acknowledgement));
    if (wg_may_be_acknowledged_early(violation) && evidence->fate != WG_FATE_FORMER_LEADER &&
        evidence->fate != WG_FATE_REPEATED) {
        include(steps, first_of(steps, SIM_SEQUENCE_FAILED_CALL, record, acknowledgement));
        include(steps, acknowledgement);
    } else if (wg_violates(violation, INVARIANT_PLUGIN_CRASH) ||
               wg_violates(violation, INVARIANT_PLUGIN_HANG)) {
        include_last_call(steps);
    } else {
        size_t last = evidence->fate != WG_FATE_UNKNOWN ? acknowledgement : none;
        include(steps, first_of(steps, SIM_SEQUENCE_FAILED_CALL, start, last));
        include_redelivery(steps, disruption == none ? 0 : disruption);
    }
}
