/* The list of an observer's events (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#include "sim/exporter_host/exporter_log.h"
#include "sim/os/secrets/secrets.h"
#include "waggle/base/hash.h"

#include <stdlib.h>

enum { MOST_EVENTS = 16384, ALWAYS_KEPT = 8192, RECENT_EVENTS = 32 };

void sim_events_remove(struct sim_observer *observer, size_t from, size_t end) {
    struct sim_observed_event *events = observer->events;
    for (size_t i = from; i < end; i++) {
        free(events[i].text);
        free(events[i].place);
        free(events[i].subject);
    }
    if (end > from) {
        memmove(events + from, events + end, (observer->event_count - end) * sizeof *events);
    }
    observer->event_count -= end - from;
    observer->kept = observer->kept < from ? observer->kept : from;
}

static void omit(struct sim_observer *observer, size_t from, size_t end) {
    sim_events_remove(observer, from, end);
    observer->events[from].follows_omission = true;
}

static void make_space(struct sim_observer *observer) {
    size_t kept = observer->kept > ALWAYS_KEPT ? observer->kept : ALWAYS_KEPT;
    if (!observer->has_trouble && observer->event_count > kept + 2 * RECENT_EVENTS) {
        omit(observer, kept, observer->event_count - RECENT_EVENTS);
    } else if (observer->event_count == MOST_EVENTS) {
        omit(observer, MOST_EVENTS / 8 * 5, MOST_EVENTS / 8 * 7);
    }
    observer->events = sim_must_grow(observer->events, &observer->event_capacity,
                                     observer->event_count + 1, sizeof *observer->events);
}

/* Secrets are masked before the text is truncated. */
static char *printable_copy(const struct sim_observer *observer, text_view text) {
    struct text masked = {0};
    struct sim_log_line line;
    text_put(&masked, text);
    sim_secrets_mask(observer->options.secrets, text_terminate(&masked), text.len);
    sim_log_line_set_text(&line, masked.ptr, text.len);
    text_free(&masked);
    return sim_must_copy(line.text);
}

/* The event that this one repeats, or NULL. */
static struct sim_observed_event *repeated_event(const struct sim_observer *observer,
                                                 enum sim_event_kind kind, text_view text) {
    if ((kind & (SIM_SAW_ANY_REQUEST | SIM_SAW_FAULT)) == 0 || observer->event_count == 0) {
        return NULL;
    }
    struct sim_observed_event *last = &observer->events[observer->event_count - 1];
    bool is_same = last->kind == kind && last->call == observer->calls &&
                   last->partition == observer->current->partition && text_is(text, last->text);
    return is_same ? last : NULL;
}

struct sim_observed_event *sim_events_add(struct sim_observer *observer, enum sim_event_kind kind,
                                          text_view text) {
    struct sim_observed_event *event = repeated_event(observer, kind, text);
    if (event != NULL) {
        event->times++;
        return event;
    }
    make_space(observer);
    event = &observer->events[observer->event_count++];
    *event = (struct sim_observed_event){.kind = kind,
                                         .times = 1,
                                         .at = *observer->options.now,
                                         .tick = ++observer->ticks,
                                         .call = observer->calls,
                                         .call_kind = observer->call_kind,
                                         .partition = observer->current->partition,
                                         .position = observer->current->offered,
                                         .text = printable_copy(observer, text)};
    if ((kind & (SIM_SAW_ANY_REQUEST | SIM_SAW_ACKNOWLEDGEMENT)) == 0) {
        struct wg_phrase signature = wg_error_signature(event->text);
        event->signature = wg_hash_bytes(signature.text, strlen(signature.text), 0);
        observer->has_trouble = observer->had_trouble = true;
    } else if (kind == SIM_SAW_ACKNOWLEDGEMENT && observer->has_trouble) {
        observer->has_trouble = false;
        observer->kept = observer->event_count + RECENT_EVENTS; /* for the other partitions */
    }
    return event;
}

void sim_events_note_write(struct sim_observer *observer) {
    struct sim_observed_stream *stream = observer->current;
    bool is_leader = observer->caller == stream->leader;
    if (!is_leader && stream->has_leader_written && !stream->is_former_leader_writing) {
        sim_events_add(observer, SIM_SAW_FORMER_LEADER, text_of("the former leader continues"));
    }
    stream->is_former_leader_writing = !is_leader && stream->has_leader_written;
    stream->has_leader_written |= is_leader;
    observer->last_write_at = *observer->options.now;
    observer->writes++;
}

static bool is_wanted(const struct sim_observed_event *event, uint32_t kinds) {
    return (event->kind & kinds) != 0 && !event->is_usual;
}

const struct sim_observed_event *sim_events_first(const struct sim_observer *observer,
                                                  uint32_t kinds, wg_time since) {
    for (size_t i = 0; i < observer->event_count; i++) {
        if (is_wanted(&observer->events[i], kinds) && observer->events[i].at >= since) {
            return &observer->events[i];
        }
    }
    return NULL;
}

const struct sim_observed_event *sim_events_last(const struct sim_observer *observer,
                                                 uint32_t kinds, wg_time since) {
    for (size_t i = observer->event_count; i-- > 0 && observer->events[i].at >= since;) {
        if (is_wanted(&observer->events[i], kinds)) {
            return &observer->events[i];
        }
    }
    return NULL;
}

static char *copy_or_null(const char *text) {
    return text != NULL ? sim_must_copy(text) : NULL;
}

/* The exception behind a reported error has its root cause and its function. The Java host notes
 * only the first exceptions of a run, so the search starts with the first equal error. An
 * exception that another error has reported does not explain this one. */
static const struct sim_observed_event *exception_behind(const struct sim_observer *observer,
                                                         const struct sim_observed_event *error) {
    const struct sim_observed_event *caught = NULL, *found = error;
    for (const struct sim_observed_event *each = observer->events; each <= error; each++) {
        bool is_cause = each->kind == SIM_SAW_CAUGHT && each->place != NULL && !each->is_usual;
        caught = is_cause ? each : caught;
        bool is_near = caught != NULL && each->at <= caught->at + WG_SECOND &&
                       (caught->call == each->call || caught + 1 == each);
        if (is_near && each->signature == error->signature &&
            (error->place == NULL || strstr(caught->place, error->place) != NULL)) {
            found = caught;
        } else if (each->kind == error->kind && each->kind != SIM_SAW_CAUGHT && !each->is_usual) {
            caught = NULL;
        }
    }
    return found;
}

void sim_events_quote(const struct sim_observer *observer, const struct sim_observed_event *event,
                      struct wg_evidence *evidence) {
    if (event != NULL && (event->kind & (SIM_SAW_REJECTION | SIM_SAW_DEMOTION)) != 0) {
        evidence->server = copy_or_null(observer->server);
        evidence->request = copy_or_null(event->subject);
        evidence->response = sim_must_copy(event->text);
    } else if (event != NULL) {
        event = exception_behind(observer, event);
        evidence->error = sim_must_copy(event->text);
        evidence->place = copy_or_null(event->place);
    }
}
