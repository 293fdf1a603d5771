/* Episodes of one partition, and their operations in one line (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

enum { BEFORE = 5, AFTER = 4, LAST = 5, FAILURES = 4, OPERATION_WIDTH = 60 };
#define LISTED                                                                                     \
    (SIM_SAW_ANY_REQUEST | SIM_SAW_ACKNOWLEDGEMENT | SIM_SAW_FAULT | SIM_SAW_REJECTION |           \
     SIM_SAW_FORMER_LEADER)

bool sim_episode_has(struct sim_episode episode, size_t index, uint32_t kinds) {
    const struct sim_observed_event *event = &episode.observer->events[index];
    return (event->kind & kinds) != 0 && event->partition == episode.partition && !event->is_usual;
}

const struct sim_observed_event *sim_episode_first(struct sim_episode episode, uint32_t kinds) {
    for (size_t i = episode.start; i < episode.end; i++) {
        if (sim_episode_has(episode, i, kinds)) {
            return &episode.observer->events[i];
        }
    }
    return NULL;
}

const struct sim_observed_event *sim_episode_last(struct sim_episode episode, uint32_t kinds) {
    for (size_t i = episode.end; i-- > episode.start;) {
        if (sim_episode_has(episode, i, kinds)) {
            return &episode.observer->events[i];
        }
    }
    return NULL;
}

const struct sim_observed_event *sim_episode_error(struct sim_episode episode, uint32_t kinds) {
    const struct sim_observed_event *events = episode.observer->events;
    const struct sim_observed_event *first = sim_episode_first(episode, kinds);
    for (size_t i = episode.start; first != NULL && first->place == NULL && i < episode.end; i++) {
        if (sim_episode_has(episode, i, kinds | SIM_SAW_CAUGHT) && events[i].place != NULL &&
            events[i].call == first->call && &events[i] > first) {
            return &events[i];
        }
    }
    return first;
}

struct sim_episode sim_episode_from(const struct sim_observer *observer,
                                    const struct sim_observed_event *first) {
    struct sim_episode episode = {observer, first->partition, (size_t)(first - observer->events),
                                  observer->event_count};
    const struct sim_observed_event *last = sim_episode_first(episode, SIM_SAW_ACKNOWLEDGEMENT);
    episode.end = last != NULL ? (size_t)(last - observer->events) + 1 : episode.end;
    return episode;
}

struct sim_episode sim_episode_around(const struct sim_observer *observer,
                                      const struct sim_observed_event *event) {
    struct sim_episode episode = sim_episode_from(observer, event);
    struct sim_episode before = {observer, episode.partition, 0, episode.start};
    const struct sim_observed_event *first = sim_episode_last(before, SIM_SAW_ACKNOWLEDGEMENT);
    episode.start = first != NULL ? (size_t)(first - observer->events) : 0;
    return episode;
}

/* --- the line --------------------------------------------------------------------------------- */

/* Equal events in a row. */
struct item {
    const struct sim_observed_event *event, *last;
    uint32_t times;
};

static void put_item(struct item item, struct text *out) {
    const struct sim_observed_event *event = item.event;
    if (event->kind == SIM_SAW_ACKNOWLEDGEMENT) {
        text_format(out, "acknowledges %" PRId64, event->position);
        if (item.last != event) {
            text_format(out, " to %" PRId64, item.last->position);
        }
    } else if ((event->kind & (SIM_SAW_FAULT | SIM_SAW_FORMER_LEADER)) != 0) {
        text_format(out, "[%s]", event->text);
    } else if (event->kind == SIM_SAW_REJECTION) {
        text_format(out, "response %.*s", (int)strcspn(event->text, " "), event->text);
    } else {
        text_format(out, "%.*s", OPERATION_WIDTH, event->text);
    }
    if (item.times > 1 && event->kind != SIM_SAW_ACKNOWLEDGEMENT) {
        text_format(out, " (%u times)", item.times);
    }
}

/* Returns their number. *ret_focus is the last one that does not begin after `focus`. */
static size_t list_items(struct sim_episode episode, const struct sim_observed_event *focus,
                         struct item *items, size_t *ret_focus) {
    size_t count = 0;
    for (size_t i = episode.start; i < episode.end; i++) {
        const struct sim_observed_event *each = &episode.observer->events[i];
        if (!sim_episode_has(episode, i, LISTED)) {
            continue;
        }
        if (count == 0 || items[count - 1].event->kind != each->kind ||
            strcmp(items[count - 1].event->text, each->text) != 0) {
            items[count++] = (struct item){each, each, 0};
        }
        items[count - 1].last = each;
        items[count - 1].times += each->times;
        *ret_focus = each <= focus ? count - 1 : *ret_focus;
    }
    return count;
}

void sim_episode_put(struct sim_episode episode, const struct sim_observed_event *focus,
                     struct text *out) {
    struct item *items = sim_must_zeros((episode.end - episode.start + 1) * sizeof *items);
    size_t middle = 0, count = list_items(episode, focus, items, &middle);
    bool has_end = sim_episode_first(episode, SIM_SAW_ACKNOWLEDGEMENT) != NULL;
    bool was_shown = out->len > 0 && out->ptr[out->len - 1] != '\n', is_first = !was_shown;
    for (size_t i = 0, failures = 0; i < count; i++) {
        bool is_failure = (items[i].event->kind & (SIM_SAW_FAULT | SIM_SAW_REJECTION)) != 0;
        failures += is_failure;
        bool is_shown = (i + BEFORE >= middle && i <= middle + AFTER) ||
                        (has_end && i + LAST >= count) || (is_failure && failures <= FAILURES);
        if (is_shown) {
            text_add(out, is_first ? "" : " > ");
            put_item(items[i], out);
            is_first = false;
        } else if (was_shown) {
            text_add(out, " > ...");
        }
        was_shown = is_shown;
    }
    free(items);
}

char *sim_operations_before_stall(const struct sim_observer *observer,
                                  const struct sim_observed_stream *stream) {
    const struct sim_observed_event *start =
        sim_events_first(observer, SIM_SAW_FAULT, MIN(stream->since, observer->last_fault_at));
    struct sim_episode all = {observer, stream->partition, 0, observer->event_count};
    struct text line = {0};
    start = start != NULL && observer->last_fault_at != 0 ? start : sim_episode_last(all, LISTED);
    if (start != NULL) {
        struct sim_episode episode = sim_episode_around(observer, start);
        sim_episode_put(episode, start, &line);
    }
    return line.len > 0 ? text_terminate(&line) : NULL;
}
