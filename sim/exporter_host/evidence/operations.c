/* Describes the operations around a fault in one line (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#include "reports/advice.h"

#include <inttypes.h>
#include <sys/param.h>

enum { BEFORE = 5, AFTER = 4, LAST = 5, MOST_EPISODES = 2, OPERATION_WIDTH = 60 };
#define LISTED (SIM_SAW_ANY_REQUEST | SIM_SAW_ACKNOWLEDGEMENT | SIM_SAW_FAULT | SIM_SAW_REJECTION)
#define REPORTED (SIM_SAW_ERROR | SIM_SAW_EXPORT_ERROR | SIM_SAW_THREAD_DEATH)

/* The events of one partition from a fault or an error to the next acknowledgement. */
struct episode {
    const struct sim_observer *observer;
    size_t start, end; /* `end` is the index after the last one */
};

static bool has(struct episode episode, size_t index, uint32_t kinds) {
    const struct sim_observed_event *events = episode.observer->events;
    return (events[index].kind & kinds) != 0 &&
           events[index].partition == events[episode.start].partition;
}

static const struct sim_observed_event *find(struct episode episode, uint32_t kinds) {
    for (size_t i = episode.start; i < episode.end; i++) {
        if (has(episode, i, kinds)) {
            return &episode.observer->events[i];
        }
    }
    return NULL;
}

static struct episode episode_at(const struct sim_observer *observer, size_t start) {
    struct episode episode = {observer, start, observer->event_count};
    const struct sim_observed_event *last = find(episode, SIM_SAW_ACKNOWLEDGEMENT);
    episode.end = last != NULL ? (size_t)(last - observer->events) + 1 : episode.end;
    return episode;
}

/* --- the line --------------------------------------------------------------------------------- */

static void put_event(const struct sim_observed_event *event, struct text *out) {
    if (event->kind == SIM_SAW_ACKNOWLEDGEMENT) {
        text_format(out, "acknowledges %" PRId64, event->position);
    } else if (event->kind == SIM_SAW_FAULT) {
        text_format(out, "[%s]", event->text);
    } else if (event->kind == SIM_SAW_REJECTION) {
        text_format(out, "response %.*s", (int)strcspn(event->text, " "), event->text);
    } else {
        text_format(out, "%.*s", OPERATION_WIDTH, event->text);
    }
    if (event->times > 1) {
        text_format(out, " (%u times)", event->times);
    }
}

/* The index of the `count`th listed event before `index`, or of an acknowledgement on the way. */
static size_t go_back(struct episode episode, size_t index, size_t count) {
    while (index > 0 && count > 0) {
        index--;
        count = has(episode, index, SIM_SAW_ACKNOWLEDGEMENT) ? 0
                                                             : count - has(episode, index, LISTED);
    }
    return index;
}

static void put_episode(struct episode episode, struct text *out) {
    bool has_end = find(episode, SIM_SAW_ACKNOWLEDGEMENT) != NULL;
    size_t tail = has_end ? go_back(episode, episode.end - 1, LAST - 1) : episode.end, after = 0;
    const char *separator = out->len > 0 ? "\n" : "";
    for (size_t i = go_back(episode, episode.start, BEFORE); i < episode.end; i++) {
        if (!has(episode, i, LISTED)) {
            continue;
        }
        after += i > episode.start;
        if (after <= AFTER || i >= tail) {
            text_add(out, separator);
            put_event(&episode.observer->events[i], out);
            separator = " > ";
        } else if (after == AFTER + 1) {
            text_add(out, " > ...");
        }
    }
}

char *sim_operations_before_stall(const struct sim_observer *observer,
                                  const struct sim_observed_stream *stream) {
    const struct sim_observed_event *start =
        sim_events_first(observer, SIM_SAW_FAULT, MIN(stream->since, observer->last_fault_at));
    struct text line = {0};
    for (size_t i = observer->event_count; start == NULL && i-- > 0;) {
        const struct sim_observed_event *each = &observer->events[i];
        start = (each->kind & LISTED) != 0 && each->partition == stream->partition ? each : NULL;
    }
    if (start != NULL) {
        put_episode(episode_at(observer, (size_t)(start - observer->events)), &line);
    }
    return line.len > 0 ? text_terminate(&line) : NULL;
}

/* --- what an episode shows -------------------------------------------------------------------- */

static bool is_restart(struct episode episode) {
    return strcmp(episode.observer->events[episode.start].text, SIM_RESTART) == 0;
}

static bool acknowledges_after_failure(struct episode episode) {
    bool has_failed = false;
    for (size_t i = episode.start; i < episode.end; i++) {
        has_failed = has(episode, i, SIM_SAW_REJECTION | SIM_SAW_ANY_ERROR) ||
                     (has_failed && !has(episode, i, SIM_SAW_WRITE));
    }
    return has_failed && !is_restart(episode) && episode.observer->last_write_at != 0 &&
           find(episode, SIM_SAW_ACKNOWLEDGEMENT) != NULL;
}

/* A commit succeeded, a later write before the acknowledgement failed, and all was sent again. */
static bool repeats_committed_write(struct episode episode) {
    const struct sim_observed_event *events = episode.observer->events;
    const char *written = NULL, *committed = NULL;
    for (size_t i = go_back(episode, episode.start, SIZE_MAX); i < episode.start; i++) {
        if (has(episode, i, SIM_SAW_WRITE)) {
            written = events[i].text;
        } else if (has(episode, i, SIM_SAW_COMMIT) && i + 1 < episode.start) {
            committed = written;
        }
    }
    bool is_repeated = false;
    for (size_t i = episode.start; committed != NULL && i < episode.end; i++) {
        is_repeated |= has(episode, i, SIM_SAW_WRITE) && strcmp(events[i].text, committed) == 0;
    }
    return is_repeated && written != committed;
}

/* --- choosing episodes ------------------------------------------------------------------------ */

/* Errors while an exporter sets up its sink, such as "exists already", are usually expected. */
static bool may_start_damage(const struct sim_observer *observer,
                             const struct sim_observed_event *event,
                             const struct wg_result_violation *violation) {
    bool is_trouble = observer->last_fault_at != 0
                          ? event->kind == SIM_SAW_FAULT
                          : (event->kind & (SIM_SAW_REJECTION | SIM_SAW_ERROR)) != 0 &&
                                event->call_kind > WG_PLUGIN_OPEN;
    return is_trouble && event->at <= *observer->options.t0 + violation->at_ns &&
           (violation->partition == 0 || violation->partition == event->partition);
}

static bool ends_before(struct episode episode, wg_position position) {
    const struct sim_observed_event *last = find(episode, SIM_SAW_ACKNOWLEDGEMENT);
    return last != NULL && last->position < position;
}

/* A program may acknowledge during a call, but report that call's errors only at its end. */
static struct episode with_rest_of_call(struct episode episode) {
    const struct sim_observed_event *events = episode.observer->events;
    while (episode.end < episode.observer->event_count &&
           events[episode.end].call == events[episode.end - 1].call) {
        episode.end++;
    }
    return episode;
}

static void quote_errors(struct episode episode, struct wg_evidence *evidence) {
    struct episode whole = with_rest_of_call(episode);
    const struct sim_observed_event *error = find(whole, REPORTED);
    const struct sim_observed_event *rejection = find(episode, SIM_SAW_REJECTION);
    if (evidence->error != NULL || evidence->response != NULL) {
        return;
    }
    error = error != NULL || is_restart(episode) ? error : find(whole, SIM_SAW_CAUGHT);
    sim_events_quote(episode.observer, error, evidence);
    if (rejection != NULL && (rejection->call_kind != WG_PLUGIN_OPEN || !is_restart(episode))) {
        sim_events_quote(episode.observer, rejection, evidence);
    }
}

/* A breach of the interface is reported in the call that commits it. */
static void explain_breach(const struct sim_observer *observer,
                           const struct wg_result_violation *violation,
                           struct wg_evidence *evidence) {
    const struct sim_observed_event *error = NULL;
    for (size_t i = 0; i < observer->event_count; i++) {
        const struct sim_observed_event *each = &observer->events[i];
        wg_time age = *observer->options.t0 + violation->at_ns - each->at;
        error = (each->kind & REPORTED) != 0 && age >= 0 && age < WG_SECOND ? each : error;
    }
    sim_events_quote(observer, error, evidence);
}

/* Without a fault or an error, a long gap is the only unusual thing that the exporter has met. */
static void put_gap(const struct sim_observer *observer, struct text *out) {
    enum { LONG_GAP = 64 }; /* the flushes at its two ends hide a part of it */
    for (uint32_t i = 0; i < observer->options.partitions && out->len == 0; i++) {
        const struct sim_observed_stream *stream = &observer->streams[i];
        if (stream->gap_end - stream->gap_from > LONG_GAP) {
            text_format(out,
                        "writes > a gap of at least %" PRId64 " positions, after %" PRId64
                        ", of which it stores nothing > writes",
                        stream->gap_end - stream->gap_from, stream->gap_from);
        }
    }
}

void sim_explain_damage(const struct sim_observer *observer,
                        const struct wg_result_violation *violation, struct wg_evidence *evidence) {
    if (strncmp(violation->invariant, "plugin-", strlen("plugin-")) == 0) {
        explain_breach(observer, violation, evidence);
        return;
    }
    bool may_follow_fault = violation->reason != NULL &&
                            (strcmp(violation->reason, "assertion") == 0 ||
                             strcmp(violation->reason, "acked-entity-lost") == 0 ||
                             strcmp(violation->invariant, "ack-soundness") == 0);
    if (wg_advice_stands_alone(violation) && !may_follow_fault) {
        return; /* it was found in other runs, or has nothing to do with faults */
    }
    size_t left = violation->position > 0 || observer->last_fault_at == 0 ? 1 : MOST_EPISODES;
    struct text lines = {0};
    const char *shown = ""; /* one fault may hit many times */
    for (size_t i = 0; i < observer->event_count && left > 0; i++) {
        if (!may_start_damage(observer, &observer->events[i], violation)) {
            continue;
        }
        struct episode episode = episode_at(observer, i);
        if (!ends_before(episode, violation->position) &&
            strcmp(observer->events[i].text, shown) != 0) {
            shown = observer->events[i].text;
            put_episode(episode, &lines);
            quote_errors(episode, evidence);
            evidence->acknowledged_after_failure |= acknowledges_after_failure(episode);
            evidence->repeated_committed_write |= repeats_committed_write(episode);
            left--;
        }
        i = episode.end - 1;
    }
    if (observer->last_fault_at == 0 && strcmp(violation->invariant, "sink-state") == 0) {
        put_gap(observer, &lines);
    }
    evidence->operations = lines.len > 0 ? text_terminate(&lines) : NULL;
}
