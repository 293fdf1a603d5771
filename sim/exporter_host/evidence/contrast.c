/* Finds the part of a failed run that has passed: the batches before the first fault, without a
 * damaged record. An error that occurs there too is usual, and explains nothing (observations.h).
 */
#include "sim/exporter_host/evidence/observations.h"

enum { MOST_ERRORS = 16 };
#define MAY_BE_USUAL (SIM_SAW_REJECTION | SIM_SAW_CAUGHT | SIM_SAW_ERROR)

/* With different signatures. */
struct errors {
    const struct sim_observed_event *items[MOST_ERRORS];
    size_t count;
};

static bool is_listed(const struct errors *errors, const struct sim_observed_event *error) {
    bool is_found = false;
    for (size_t i = 0; i < errors->count; i++) {
        is_found |= errors->items[i]->signature == error->signature;
    }
    return is_found;
}

static void add(struct errors *errors, const struct sim_observed_event *error) {
    if (errors->count < MOST_ERRORS && !is_listed(errors, error)) {
        errors->items[errors->count++] = error;
    }
}

/* Among the records of the trail from index *next up to that position, which it moves past. */
static bool has_damage(const struct sim_observed_stream *stream, size_t *next, wg_position last) {
    bool is_damaged = false;
    for (; *next < stream->trail_count && stream->trail[*next].position <= last; ++*next) {
        is_damaged |= stream->trail[*next].damage != SIM_UNDAMAGED;
    }
    return is_damaged;
}

static void add_all(struct errors *usual, const struct errors *of_batch) {
    for (size_t i = 0; i < of_batch->count; i++) {
        add(usual, of_batch->items[i]);
    }
}

/* Up to its first fault, a run is like one without faults. A program may report the errors of a
 * call after its acknowledgement, so those of a damaged batch's last call count for no batch. */
static void collect(const struct sim_observer *observer, const struct sim_observed_stream *stream,
                    bool trusts_batches, struct errors *usual) {
    struct errors of_batch = {0};
    size_t next_record = 0;
    uint64_t failed_call = 0;
    for (size_t i = 0; i < observer->event_count; i++) {
        const struct sim_observed_event *each = &observer->events[i];
        if (each->kind == SIM_SAW_FAULT) {
            add_all(usual, &of_batch);
            return;
        }
        if (each->partition != stream->partition) {
            continue;
        }
        if ((each->kind & MAY_BE_USUAL) != 0 && each->call != failed_call) {
            bool has_opened = each->call_kind <= WG_PLUGIN_OPEN && stream->has_acknowledged;
            add(has_opened ? usual : &of_batch, each);
        } else if (each->kind == SIM_SAW_ACKNOWLEDGEMENT) {
            if (has_damage(stream, &next_record, each->position)) {
                failed_call = each->call;
            } else if (trusts_batches) {
                add_all(usual, &of_batch);
            }
            of_batch.count = 0;
        }
    }
}

/* A stuck exporter may be unable to get past an error that it has overcome before. */
static bool ends_attempt(const struct sim_observer *observer, size_t index) {
    const struct sim_observed_event *events = observer->events;
    for (size_t i = index + 1; i < observer->event_count && events[i].call == events[index].call;
         i++) {
        if ((events[i].kind & (SIM_SAW_WRITE | SIM_SAW_COMMIT)) != 0) {
            return false;
        }
    }
    return events[index].call_kind > WG_PLUGIN_OPEN ||
           observer->streams[events[index].partition - 1].fails_to_open;
}

void sim_contrast_mark(struct sim_observer *observer, enum sim_passing_part part,
                       struct wg_evidence *evidence) {
    struct errors usual = {0};
    struct text lines = {0};
    for (uint32_t i = 0; i < observer->options.partitions; i++) {
        collect(observer, &observer->streams[i], part != SIM_ONLY_OPEN_PASSED, &usual);
    }
    for (size_t i = 0; i < observer->event_count; i++) {
        struct sim_observed_event *each = &observer->events[i];
        each->is_usual = (each->kind & MAY_BE_USUAL) != 0 && is_listed(&usual, each) &&
                         !(part == SIM_PASSED_UNTIL_STALL && each->kind != SIM_SAW_CAUGHT &&
                           ends_attempt(observer, i));
    }
    for (size_t i = 0; i < usual.count; i++) {
        text_format(&lines, "%s%s", i > 0 ? "\n" : "", usual.items[i]->text);
    }
    evidence->usual_errors = lines.len > 0 ? text_terminate(&lines) : NULL;
}

void sim_contrast_mark_clean_ups(struct sim_observer *observer, struct wg_evidence *evidence) {
    const char *response = NULL; /* the exporter may repeat it in its log */
    for (size_t i = 0; i < observer->event_count; i++) {
        struct sim_observed_event *each = &observer->events[i];
        if (each->kind == SIM_SAW_REJECTION) {
            bool is_injected = i > 0 && each[-1].kind == SIM_SAW_FAULT;
            each->is_usual |=
                each->subject != NULL && sim_only_removes(each->subject) && !is_injected;
            response = each->is_usual ? each->text + strcspn(each->text, " ") : NULL;
        } else if ((each->kind & SIM_SAW_ANY_ERROR) != 0 && response != NULL && *response != '\0' &&
                   strstr(each->text, response + 1) != NULL) {
            each->is_usual = true;
            wg_evidence_add_usual(evidence, each->text);
        }
    }
}

void sim_contrast_clear(struct sim_observer *observer) {
    for (size_t i = 0; i < observer->event_count; i++) {
        observer->events[i].is_usual = false;
    }
}
