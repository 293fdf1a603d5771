/* Collects the calls, requests and errors of an exporter (observer.h). */
#include "sim/exporter_host/evidence/observations.h"

#include "sim/exporter_host/isolation/plugin_program.h"
#include "sim/exporter_host/isolation/stack_trace.h"
#include "sim/exporter_host/sequence.h"
#include "sim/sinks/database/private/private_servers.h"

#include <jansson.h>
#include <stdlib.h>
#include <sys/param.h>

/* Logs.java and waggle_hook.py have the same. The second is followed by the thread and a tab. */
#define CAUGHT_MARK "waggle-caught: "
#define DEATH_MARK "waggle-died: "

enum { LOG_ERROR, LOG_WARNING }; /* as in exporter.h */
enum { MOST_TIMERS = 256, BULK_HEAD_BYTES = 100 };

struct sim_observer *sim_observer_new(struct sim_observer_options options) {
    struct sim_observer *observer =
        sim_must_zeros(sizeof *observer + options.partitions * sizeof *observer->streams);
    observer->options = options;
    observer->current = observer->streams;
    for (uint32_t i = 0; i < options.partitions; i++) {
        observer->streams[i].partition = i + 1;
    }
    return observer;
}

void sim_observer_free(struct sim_observer *observer) {
    if (observer == NULL) {
        return;
    }
    for (uint32_t i = 0; i < observer->options.partitions; i++) {
        sim_pending_remove(&observer->streams[i], 0, observer->streams[i].record_count);
        free(observer->streams[i].records);
        free(observer->streams[i].timers);
        free(observer->streams[i].trail);
        free(observer->streams[i].mentions);
    }
    sim_events_remove(observer, 0, observer->event_count);
    sim_observe_threads(observer, NULL, NULL);
    free(observer->growth);
    free(observer->events);
    free(observer);
}

/* --- calls ------------------------------------------------------------------------------------ */

static void catch_up(const struct sim_observer *observer) {
    if (observer->options.catch_up != NULL) {
        observer->options.catch_up();
    }
}

static struct sim_observed_stream *enter(struct sim_observer *observer, wg_partition_id partition) {
    if (observer == NULL || partition < 1 || partition > observer->options.partitions) {
        return NULL;
    }
    catch_up(observer);
    observer->current = &observer->streams[partition - 1];
    return observer->current;
}

static void remove_timer(struct sim_observed_stream *stream, uint32_t id) {
    for (size_t i = stream->timer_count; i-- > 0;) {
        if (stream->timers[i].id == id) {
            stream->timers[i] = stream->timers[--stream->timer_count];
        }
    }
}

static void note_open(struct sim_observer *observer, const struct wg_plugin_call *call) {
    struct sim_observed_stream *stream = observer->current;
    if (!stream->fails_to_open) {
        if (stream->opened_at != 0 && !stream->rejects_record) { /* else it has asked to reopen */
            sim_observe_fault(observer,
                              observer->caller == stream->leader ? SIM_RESTART : SIM_NEW_LEADER);
        }
        stream->opened_tick = ++observer->ticks;
        stream->opened_at = *observer->options.now;
        stream->since = stream->rejects_record ? stream->since : stream->opened_at;
    }
    sim_pending_remove(stream, 0, stream->record_count);
    stream->offered = stream->acknowledged = MAX(call->last_position, 0);
    stream->leader = observer->caller;
    stream->has_leader_written = false;
    stream->timer_count = 0;
    stream->last_timer_at = 0;
}

void sim_observe_resumption(struct sim_observer *observer, wg_node_id broker,
                            const struct wg_plugin_call *call) {
    if (enter(observer, call->partition) != NULL) {
        observer->caller = broker;
        observer->call_kind = call->kind;
    }
}

void sim_observe_call(struct sim_observer *observer, wg_node_id broker,
                      const struct wg_plugin_call *call) {
    struct sim_observed_stream *stream = enter(observer, call->partition);
    if (stream == NULL) {
        return;
    }
    wg_time now = *observer->options.now;
    observer->calls++;
    observer->call_kind = call->kind;
    observer->caller = broker;
    stream->is_in_call = true;
    if (call->kind == WG_PLUGIN_EXPORT) {
        sim_trail_add(observer, call->record);
    }
    if (call->kind == WG_PLUGIN_OPEN) {
        note_open(observer, call);
    } else if (call->kind == WG_PLUGIN_EXPORT && call->record->position > stream->offered) {
        stream->since = stream->record_count == 0 && !stream->rejects_record ? now : stream->since;
        stream->offered = call->record->position;
        sim_pending_add(stream, call->record, now);
    } else if (call->kind == WG_PLUGIN_TIMER && call->timer != SIM_IDLE_TIMER) {
        remove_timer(stream, call->timer);
        stream->last_timer_at = now;
    }
}

static void note_timer(struct sim_observer *observer, const struct wg_plugin_action *action) {
    struct sim_observed_stream *stream = observer->current;
    remove_timer(stream, action->timer);
    if (action->kind == WG_PLUGIN_SCHEDULE && stream->timer_count < MOST_TIMERS) {
        wg_time delay = MIN(action->delay, INT64_MAX / 8);
        stream->timers = sim_must_grow(stream->timers, &stream->timer_capacity,
                                       stream->timer_count + 1, sizeof *stream->timers);
        stream->timers[stream->timer_count++] =
            (struct sim_pending_timer){action->timer, *observer->options.now + delay};
        observer->longest_delay = MAX(observer->longest_delay, delay);
    }
}

void sim_observe_return(struct sim_observer *observer, const struct wg_plugin_call *call,
                        const struct wg_plugin_return *returned) {
    struct sim_observed_stream *stream = enter(observer, call->partition);
    if (stream == NULL) {
        return;
    }
    size_t count = stream->record_count;
    stream->is_in_call = false;
    observer->had_trouble |= returned->result == WG_PLUGIN_FAILED;
    if (call->kind == WG_PLUGIN_OPEN) {
        stream->fails_to_open = returned->result == WG_PLUGIN_FAILED;
    } else if (call->kind == WG_PLUGIN_EXPORT) {
        struct sim_trail_record *record = returned->result == WG_PLUGIN_FILTERED
                                              ? sim_trail_find(stream, stream->offered)
                                              : NULL;
        if (record != NULL) {
            record->is_filtered = true;
        }
        stream->rejects_record = returned->result == WG_PLUGIN_FAILED;
    }
    if (returned->result == WG_PLUGIN_FILTERED && count > 0 &&
        stream->records[count - 1].record.position == stream->offered) {
        sim_pending_remove(stream, count - 1, count);
    }
    for (uint32_t i = 0; i < returned->action_count; i++) {
        const struct wg_plugin_action *action = &returned->actions[i];
        if ((action->kind == WG_PLUGIN_SCHEDULE || action->kind == WG_PLUGIN_CANCEL_TIMER) &&
            action->timer != SIM_IDLE_TIMER) {
            note_timer(observer, action);
        }
    }
}

static void note_gap(const struct sim_observer *observer, struct sim_observed_stream *stream,
                     wg_position position) {
    if (stream->writes == observer->writes) {
        return;
    }
    if (stream->written > 0 &&
        stream->acknowledged - stream->written > stream->gap_end - stream->gap_from) {
        stream->gap_from = stream->written;
        stream->gap_end = stream->acknowledged;
    }
    stream->writes = observer->writes;
    stream->written = position;
}

void sim_observe_acknowledgement(struct sim_observer *observer, wg_partition_id partition,
                                 wg_position position) {
    struct sim_observed_stream *stream = enter(observer, partition);
    size_t count = 0;
    if (stream == NULL || position <= stream->acknowledged) {
        return;
    }
    while (count < stream->record_count && stream->records[count].record.position <= position) {
        count++;
    }
    if (count > 0) {
        const struct wg_record *last = &stream->records[count - 1].record;
        observer->acknowledged_intents[last->value_type] |= sim_intent_bit(last);
    }
    sim_pending_remove(stream, 0, count);
    note_gap(observer, stream, position);
    stream->acknowledged = position;
    stream->has_acknowledged = true;
    stream->since = *observer->options.now;
    sim_events_add(observer, SIM_SAW_ACKNOWLEDGEMENT, text_of(""))->position = position;
    sim_trail_acknowledge(stream, position, observer->ticks);
}

/* --- errors ----------------------------------------------------------------------------------- */

static bool take_mark(text_view *line, const char *mark) {
    size_t len = strlen(mark);
    bool has_mark = line->len >= len && memcmp(line->ptr, mark, len) == 0;
    *line = has_mark ? (text_view){line->ptr + len, line->len - len} : *line;
    return has_mark;
}

bool sim_observe_log(struct sim_observer *observer, int32_t level, text_view line) {
    bool is_caught = take_mark(&line, CAUGHT_MARK), is_death = take_mark(&line, DEATH_MARK);
    if (observer == NULL || line.len == 0 || (!is_caught && !is_death && level > LOG_WARNING)) {
        return is_caught || is_death;
    }
    catch_up(observer);
    bool fails_export = level <= LOG_ERROR && observer->call_kind == WG_PLUGIN_EXPORT;
    text_view thread = is_death ? text_cut(&line, '\t') : TEXT_NONE;
    char *text = sim_must(strndup(line.len > 0 ? line.ptr : "", line.len)), *place;
    text_view cause = sim_split_error(text, &place);
    struct sim_observed_event *event = sim_events_add(observer,
                                                      is_caught      ? SIM_SAW_CAUGHT
                                                      : is_death     ? SIM_SAW_THREAD_DEATH
                                                      : fails_export ? SIM_SAW_EXPORT_ERROR
                                                                     : SIM_SAW_ERROR,
                                                      cause);
    event->place = place;
    event->subject = is_death ? sim_must(strndup(thread.ptr, thread.len)) : NULL;
    free(text);
    return is_caught || is_death;
}

void sim_observe_threads(struct sim_observer *observer, char *waiting, char *stacks) {
    free(observer->waiting);
    free(observer->stacks);
    observer->waiting = waiting;
    observer->stacks = stacks;
}

void sim_observe_growth(struct sim_observer *observer, char *growth) {
    free(observer->growth);
    observer->growth = growth;
}

/* --- the sink --------------------------------------------------------------------------------- */

/* Client libraries try optional commands when they connect, and then continue. */
static void forget_rejected_handshake(struct sim_observer *observer) {
    size_t from = observer->event_count;
    for (; from > 0; from--) {
        const struct sim_observed_event *each = &observer->events[from - 1];
        if (each->kind != SIM_SAW_REJECTION || each->subject == NULL ||
            strcmp(each->subject, "login") != 0) {
            break;
        }
    }
    if (from < observer->event_count) {
        sim_events_remove(observer, from, observer->event_count);
    }
}

void sim_observe_request(struct sim_observer *observer, enum sim_request_kind kind,
                         const char *request) {
    if (observer == NULL || (kind == SIM_REQUEST_BYTES &&
                             (observer->knows_protocol || observer->options.database != NULL))) {
        return;
    }
    observer->knows_protocol |= kind != SIM_REQUEST_BYTES;
    if (kind != SIM_REQUEST_OTHER) {
        forget_rejected_handshake(observer);
        sim_events_note_write(observer);
    }
    sim_events_add(observer,
                   kind == SIM_REQUEST_OTHER    ? SIM_SAW_REQUEST
                   : kind == SIM_REQUEST_COMMIT ? SIM_SAW_COMMIT
                                                : SIM_SAW_WRITE,
                   text_of(request));
}

static const char *server_of(const char *protocol, const char *database) {
    static const char *const names[] = {"MariaDB", "MySQL",   "PostgreSQL",
                                        "Redis",   "MongoDB", "Kafka"};
    const struct sim_recipe *recipe = sim_private_server_recipe(database);
    database = recipe != NULL ? recipe->title : database; /* MariaDB may stand in for MySQL */
    for (size_t i = 0; protocol != NULL && i < sizeof names / sizeof *names; i++) {
        if (strcasecmp(protocol, names[i]) == 0 ||
            (database != NULL && strncasecmp(database, names[i], strlen(names[i])) == 0)) {
            return names[i];
        }
    }
    return NULL;
}

void sim_observe_rejection(struct sim_observer *observer, const char *protocol, const char *request,
                           text_view response) {
    if (observer != NULL) {
        observer->server = server_of(protocol, observer->options.database);
        struct sim_observed_event *event = sim_events_add(observer, SIM_SAW_REJECTION, response);
        event->subject = request != NULL ? sim_must_copy(request) : NULL;
        sim_sequence_note(SIM_SEQUENCE_REJECTION, observer->options.index, event->partition, "%s",
                          event->text);
    }
}

void sim_observe_demotion(struct sim_observer *observer, const char *protocol, const char *request,
                          text_view response) {
    const struct sim_observed_event *last =
        sim_events_last(observer, SIM_SAW_DEMOTION, *observer->options.now);
    if (last == NULL || last->call != observer->calls) { /* one for each pipeline */
        observer->server = server_of(protocol, observer->options.database);
        sim_events_add(observer, SIM_SAW_DEMOTION, response)->subject = sim_must_copy(request);
    }
}

/* The first one in a response of Elasticsearch's bulk API. */
static void describe_failed_item(text_view body, struct text *out) {
    json_t *root = json_loadb(body.ptr, body.len, 0, NULL);
    const json_t *items = json_object_get(root, "items");
    for (size_t i = 0; i < json_array_size(items) && out->len == 0; i++) {
        json_t *item = json_object_iter_value(json_object_iter(json_array_get(items, i)));
        const char *type = "", *reason = "";
        int status = 0;
        if (json_unpack(item, "{s?i s{s?s s?s}}", "status", &status, "error", "type", &type,
                        "reason", &reason) == 0) {
            text_format(out, "%d for an item: %s: %s", status, type, reason);
        }
    }
    json_decref(root);
}

void sim_observe_http_response(struct sim_observer *observer, const char *request, uint32_t status,
                               text_view body) {
    static const char flag[] = "\"errors\":true";
    struct text response = {0};
    if (observer != NULL && status >= 300) {
        text_format(&response, "%u%s%.*s", status, body.len > 0 ? " " : "", TEXT_ARG(body));
    } else if (observer != NULL && body.len > 0 &&
               memmem(body.ptr, MIN(body.len, BULK_HEAD_BYTES), flag, strlen(flag)) != NULL) {
        describe_failed_item(body, &response);
    }
    if (response.len > 0) {
        sim_observe_rejection(observer, NULL, request, text_all(&response));
    }
    text_free(&response);
}

bool sim_observer_has_seen_trouble(const struct sim_observer *observer) {
    return observer->had_trouble;
}

bool sim_observer_has_seen_fault(const struct sim_observer *observer) {
    return observer != NULL && observer->last_fault_tick != 0;
}

void sim_observe_fault(struct sim_observer *observer, const char *fault) {
    if (observer != NULL) {
        observer->last_fault_at = *observer->options.now;
        sim_events_add(observer, SIM_SAW_FAULT, text_of(fault));
        observer->last_fault_tick = ++observer->ticks;
    }
}
