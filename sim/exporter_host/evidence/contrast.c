/* Finds the part of a failed run that has passed: the batches without a fault and without a damaged
 * record. An error that occurs there too is usual, and explains nothing (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#define MAY_BE_USUAL (SIM_SAW_REJECTION | SIM_SAW_CAUGHT | SIM_SAW_ERROR)

/* The events of one partition since its last acknowledgement. */
struct batch {
    const struct sim_observed_event *errors[SIM_USUAL_ERRORS];
    size_t error_count;
    size_t next_record; /* in the trail */
    bool has_fault;
};

static bool is_listed(const struct sim_observed_event *const *errors, size_t count,
                      const struct sim_observed_event *error) {
    bool is_found = false;
    for (size_t i = 0; i < count; i++) {
        is_found |= errors[i]->signature == error->signature;
    }
    return is_found;
}

static void add(const struct sim_observed_event **errors, size_t *count,
                const struct sim_observed_event *error) {
    if (*count < SIM_USUAL_ERRORS && !is_listed(errors, *count, error)) {
        errors[(*count)++] = error;
    }
}

static bool has_damage(const struct sim_observed_stream *stream, struct batch *batch,
                       wg_position last) {
    bool is_damaged = false;
    for (; batch->next_record < stream->trail_count &&
           stream->trail[batch->next_record].position <= last;
         batch->next_record++) {
        is_damaged |= stream->trail[batch->next_record].damage != SIM_UNDAMAGED;
    }
    return is_damaged;
}

/* A program may report the errors of a call after its acknowledgement. They count for no batch. */
static void collect(const struct sim_observer *observer, const struct sim_observed_stream *stream,
                    bool trusts_batches, struct batch *usual) {
    struct batch batch = {0};
    uint64_t failed_call = 0;
    for (size_t i = 0; i < observer->event_count; i++) {
        const struct sim_observed_event *each = &observer->events[i];
        usual->has_fault |= each->kind == SIM_SAW_FAULT;
        if (each->partition != stream->partition) {
            continue;
        }
        batch.has_fault |= each->kind == SIM_SAW_FAULT;
        if ((each->kind & MAY_BE_USUAL) != 0 && each->call_kind <= WG_PLUGIN_OPEN &&
            !usual->has_fault && stream->has_acknowledged) {
            add(usual->errors, &usual->error_count, each);
        } else if ((each->kind & MAY_BE_USUAL) != 0 && each->call != failed_call &&
                   !usual->has_fault) {
            add(batch.errors, &batch.error_count, each);
        } else if (each->kind == SIM_SAW_ACKNOWLEDGEMENT) {
            bool has_passed = !has_damage(stream, &batch, each->position) && !batch.has_fault;
            for (size_t k = 0; has_passed && trusts_batches && k < batch.error_count; k++) {
                add(usual->errors, &usual->error_count, batch.errors[k]);
            }
            failed_call = has_passed ? failed_call : each->call;
            batch = (struct batch){.next_record = batch.next_record};
        }
    }
}

/* A stuck exporter may be unable to get past an error that it has overcome before. */
static bool ends_attempt(const struct sim_observer *observer, size_t index) {
    const struct sim_observed_event *events = observer->events;
    for (size_t i = index + 1; i < observer->event_count && events[i].call == events[index].call;
         i++) {
        if ((events[i].kind & SIM_SAW_ANY_REQUEST) != 0) {
            return false;
        }
    }
    return events[index].call_kind > WG_PLUGIN_OPEN ||
           observer->streams[events[index].partition - 1].fails_to_open;
}

void sim_contrast_mark(struct sim_observer *observer, enum sim_passing_part part,
                       struct wg_evidence *evidence) {
    struct batch usual = {0};
    struct text lines = {0};
    for (uint32_t i = 0; i < observer->options.partitions; i++) {
        usual.has_fault = false;
        collect(observer, &observer->streams[i], part != SIM_ONLY_OPEN_PASSED, &usual);
    }
    for (size_t i = 0; i < observer->event_count; i++) {
        struct sim_observed_event *each = &observer->events[i];
        each->is_usual = (each->kind & MAY_BE_USUAL) != 0 &&
                         is_listed(usual.errors, usual.error_count, each) &&
                         !(part == SIM_PASSED_UNTIL_STALL && each->kind != SIM_SAW_CAUGHT &&
                           ends_attempt(observer, i));
    }
    for (size_t i = 0; i < usual.error_count; i++) {
        text_format(&lines, "%s%s", i > 0 ? "\n" : "", usual.errors[i]->text);
    }
    evidence->usual_errors = lines.len > 0 ? text_terminate(&lines) : NULL;
}

void sim_contrast_clear(struct sim_observer *observer) {
    for (size_t i = 0; i < observer->event_count; i++) {
        observer->events[i].is_usual = false;
    }
}
