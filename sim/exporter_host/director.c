/* Calls, timers and retries for one exporter without a cluster (director.h). */
#include "sim/exporter_host/director.h"

#include "sim/base/epoch.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/sinks/services/services.h"

#include <stdlib.h>
#include <string.h>

enum { ATTEMPTS = 8 };
#define BACK_OFF (2 * WG_SECOND)
#define ROUND (30 * WG_SECOND)
#define PATIENCE (30 * WG_MINUTE)
#define FLUSH_MARGIN (5 * WG_MINUTE) /* after a rare flush is due */

struct sim_director_timer {
    wg_time at;
    wg_partition_id partition; /* 0 = of the services */
    uint32_t number;
    uint64_t which; /* of the services */
};

struct sim_director_instance {
    wg_position acknowledged;
    struct text metadata;
    enum wg_plugin_result result; /* of the current export call */
    struct wg_record_filter filter;
    uint64_t rejected_intents[UINT8_MAX + 1]; /* by value type */
};

static void before_call(const struct sim_director *d) {
    if (d->before_call != NULL) {
        d->before_call(d->ctx);
    }
}

bool sim_director_start(struct sim_director *d) {
    char message[512];
    d->instances = sim_must_zeros((d->partition_count + 1) * sizeof *d->instances);
    for (wg_partition_id p = 1; p <= d->partition_count; p++) {
        d->instances[p].acknowledged = WG_POSITION_NONE;
        memset(&d->instances[p].filter, 0xFF, sizeof d->instances[p].filter);
    }
    before_call(d);
    return sim_plugin_port_start_broker(d->port, 0, 1, sim_director_wall_ms(d), message,
                                        sizeof message) == WG_LOADER_OK;
}

void sim_director_done(struct sim_director *d) {
    for (wg_partition_id p = 1; d->instances != NULL && p <= d->partition_count; p++) {
        text_free(&d->instances[p].metadata);
    }
    free(d->instances);
    free(d->timers);
}

int64_t sim_director_wall_ms(const struct sim_director *d) {
    return SIM_EPOCH_MS + d->now / WG_MS + d->wall_offset_ms;
}

wg_time sim_director_longest_delay(const struct sim_director *d) {
    return d->port->exporters[0].flushes.longest_delay;
}

wg_position sim_director_acknowledged(const struct sim_director *d, wg_partition_id partition) {
    return d->instances[partition].acknowledged;
}

bool sim_director_accepts(const struct sim_director *d, wg_partition_id partition,
                          const struct wg_record *record) {
    const struct sim_director_instance *instance = &d->instances[partition];
    uint8_t type = record->value_type;
    return wg_intent_passes(~instance->filter.record_types, record->record_type) &&
           wg_intent_passes(~instance->filter.value_types[type / 64], type % 64) &&
           wg_intent_passes(instance->rejected_intents[type], record->intent);
}

/* --- timers ----------------------------------------------------------------------------------- */

static void add_timer(struct sim_director *d, struct sim_director_timer timer) {
    d->timers = sim_must_grow(d->timers, &d->timer_capacity, d->timer_count + 1, sizeof timer);
    d->timers[d->timer_count++] = timer;
}

static void remove_timer(struct sim_director *d, size_t i) {
    memmove(d->timers + i, d->timers + i + 1, (--d->timer_count - i) * sizeof *d->timers);
}

static void cancel_timer(struct sim_director *d, wg_partition_id partition, uint32_t number) {
    for (size_t i = d->timer_count; i > 0; i--) {
        if (d->timers[i - 1].partition == partition && d->timers[i - 1].number == number) {
            remove_timer(d, i - 1);
        }
    }
}

/* Takes the first timer that is due by `limit` and moves the clock to it. */
static bool take_timer(struct sim_director *d, wg_time limit, bool only_services,
                       struct sim_director_timer *ret) {
    size_t first = d->timer_count;
    for (size_t i = 0; i < d->timer_count; i++) {
        if (d->timers[i].at <= limit && (!only_services || d->timers[i].partition == 0) &&
            (first == d->timer_count || d->timers[i].at < d->timers[first].at)) {
            first = i;
        }
    }
    if (first == d->timer_count) {
        return false;
    }
    *ret = d->timers[first];
    remove_timer(d, first);
    d->now = ret->at > d->now ? ret->at : d->now;
    return true;
}

void sim_director_set_service_timer(struct sim_director *d, wg_time at, uint32_t what,
                                    uint64_t which) {
    add_timer(d, (struct sim_director_timer){at, 0, what, which});
}

void sim_director_wake(struct sim_director *d, const struct wg_plugin_call *waiting,
                       const uint32_t *timer) {
    if (timer == NULL) {
        d->is_woken = true;
    } else {
        add_timer(d, (struct sim_director_timer){d->now, waiting->partition, *timer, 0});
    }
}

/* --- calls ------------------------------------------------------------------------------------ */

static void apply(struct sim_director *d, wg_partition_id p,
                  const struct wg_plugin_action *action) {
    struct sim_director_instance *instance = &d->instances[p];
    if (action->kind == WG_PLUGIN_ACK && action->position > instance->acknowledged) {
        instance->acknowledged = action->position;
        if (action->has_metadata) {
            instance->metadata.len = 0;
            text_put(&instance->metadata,
                     (text_view){(const char *)action->metadata.ptr, action->metadata.len});
        }
    } else if (action->kind == WG_PLUGIN_SET_FILTER) {
        instance->filter = action->filter;
    } else if (action->kind == WG_PLUGIN_REJECT_INTENTS) {
        instance->rejected_intents[action->value_type] = action->intents;
    } else if (action->kind == WG_PLUGIN_REOPEN) {
        d->must_reopen = true;
    } else if (action->kind == WG_PLUGIN_REPLAY) {
        d->replay_after = action->position;
    } else if (action->kind == WG_PLUGIN_COMPLETE) {
        instance->result = action->result;
    } else if (action->kind == WG_PLUGIN_SCHEDULE || action->kind == WG_PLUGIN_CANCEL_TIMER) {
        cancel_timer(d, p, action->timer);
        if (action->kind == WG_PLUGIN_SCHEDULE && action->delay < WG_TIME_NEVER - d->now) {
            add_timer(d, (struct sim_director_timer){d->now + action->delay, p, action->timer, 0});
        }
    }
}

enum wg_plugin_result sim_director_call(struct sim_director *d, struct wg_plugin_call request) {
    const struct sim_director_instance *instance = &d->instances[request.partition];
    struct sim_plugin_outcome outcome;
    struct sim_director_timer timer;
    request.call_id = ++d->calls;
    request.instance = request.partition;
    request.last_position = instance->acknowledged;
    request.metadata = (struct wg_bytes){(const uint8_t *)instance->metadata.ptr,
                                         (uint32_t)instance->metadata.len};
    before_call(d);
    d->is_woken = d->must_reopen = false;
    d->replay_after = WG_POSITION_NONE;
    sim_plugin_port_call(d->port, 0, &request, d->now, sim_director_wall_ms(d), &outcome);
    while (outcome.waits) { /* for an HTTP response */
        if (d->is_woken) {
            d->is_woken = false;
            sim_plugin_port_resume(d->port, 0, request.instance, d->now, sim_director_wall_ms(d),
                                   &outcome);
        } else if (take_timer(d, WG_TIME_NEVER, true, &timer)) {
            sim_services_due(d->services, timer.number, timer.which);
        } else {
            break;
        }
    }
    if (outcome.waits || outcome.spent == WG_TIME_NEVER) {
        d->has_failed = true;
        return WG_PLUGIN_FAILED;
    }
    d->now += outcome.spent;
    bool is_void = request.kind == WG_PLUGIN_OPEN && outcome.returned.result != WG_PLUGIN_OK;
    for (uint32_t i = 0; i < outcome.returned.action_count && !is_void; i++) {
        apply(d, request.partition, &outcome.returned.actions[i]);
    }
    return outcome.returned.result;
}

bool sim_director_fire_timer(struct sim_director *d, wg_time limit) {
    struct sim_director_timer timer;
    if (d->has_failed || !take_timer(d, limit, false, &timer)) {
        return false;
    }
    struct wg_plugin_call request = {
        .kind = WG_PLUGIN_TIMER, .partition = timer.partition, .timer = timer.number};
    if (timer.partition == 0) {
        sim_services_due(d->services, timer.number, timer.which);
    } else if (sim_director_call(d, request) != WG_PLUGIN_OK) {
        d->has_failed = true;
    }
    return true;
}

wg_time sim_director_next_delay(const struct sim_director *d, wg_time most) {
    for (size_t i = 0; i < d->timer_count; i++) {
        wg_time left = d->timers[i].at - d->now;
        most = left > 0 && left < most ? left : most;
    }
    return most;
}

enum wg_plugin_result sim_director_try_export(struct sim_director *d, wg_partition_id partition,
                                              const struct wg_record *record) {
    struct sim_director_instance *instance = &d->instances[partition];
    struct wg_plugin_call request = {
        .kind = WG_PLUGIN_EXPORT, .partition = partition, .record = record};
    instance->result = sim_director_call(d, request);
    wg_time limit = d->now + PATIENCE;
    while (instance->result == WG_PLUGIN_PENDING && sim_director_fire_timer(d, limit)) {
    }
    d->has_failed |= instance->result == WG_PLUGIN_PENDING; /* no other record may follow */
    return instance->result == WG_PLUGIN_PENDING ? WG_PLUGIN_FAILED : instance->result;
}

void sim_director_note_close(struct sim_director *d, wg_partition_id partition) {
    for (size_t i = d->timer_count; i > 0; i--) {
        if (d->timers[i - 1].partition == partition) {
            remove_timer(d, i - 1);
        }
    }
    d->has_failed = false;
}

void sim_director_forget_position(struct sim_director *d, wg_partition_id partition) {
    d->instances[partition].acknowledged = WG_POSITION_NONE;
    d->instances[partition].metadata.len = 0;
}

/* --- sequences -------------------------------------------------------------------------------- */

void sim_director_pause(struct sim_director *d, wg_time duration) {
    wg_time until = d->now + duration;
    while (sim_director_fire_timer(d, until)) {
    }
    d->now = until > d->now ? until : d->now;
}

/* Whether acknowledgements have come closer to `goal` since they were at `*seen`. */
static bool has_advanced(struct sim_director *d, wg_partition_id partition, wg_position goal,
                         wg_position *seen) {
    wg_position acknowledged = d->instances[partition].acknowledged;
    if (*seen >= goal || acknowledged <= *seen) {
        return false;
    }
    *seen = acknowledged;
    sim_proxies_note_progress(d->port);
    return true;
}

enum wg_plugin_result sim_director_export(struct sim_director *d, wg_partition_id partition,
                                          const struct wg_record *record) {
    struct sim_director_instance *instance = &d->instances[partition];
    wg_position seen = instance->acknowledged;
    for (int attempt = 0; attempt < ATTEMPTS && !d->has_failed; attempt++) {
        enum wg_plugin_result result = sim_director_try_export(d, partition, record);
        if (instance->result != WG_PLUGIN_FAILED) {
            return result;
        }
        sim_proxies_grant_time(d->port);
        /* Perhaps only a slow timer empties its full buffer. */
        wg_time flush = attempt == ATTEMPTS / 2 ? sim_director_longest_delay(d) : 0;
        sim_director_pause(d, BACK_OFF + flush);
        attempt = has_advanced(d, partition, record->position, &seen) ? 0 : attempt;
    }
    return WG_PLUGIN_FAILED;
}

/* An exporter whose timer flushes rarely needs only virtual time until that timer is due. */
static void await_flush(struct sim_director *d, wg_partition_id partition, wg_position position) {
    const struct sim_flush_habits *habits = &d->port->exporters[0].flushes;
    wg_time due = d->now + habits->own_interval + WG_SECOND;
    while (habits->own_interval != 0 && d->instances[partition].acknowledged < position &&
           sim_director_fire_timer(d, due)) {
    }
}

/* A client library may complete its writes in the background, which takes real time. */
void sim_director_await(struct sim_director *d, wg_partition_id partition, wg_position position) {
    const struct sim_director_instance *instance = &d->instances[partition];
    await_flush(d, partition, position);
    wg_time start = d->now;
    wg_position seen = instance->acknowledged;
    for (wg_time until = start + ROUND; instance->acknowledged < position; until += ROUND) {
        while (instance->acknowledged < position && sim_director_fire_timer(d, until)) {
        }
        start = has_advanced(d, partition, position, &seen) ? until : start;
        if (instance->acknowledged >= position || d->has_failed ||
            (!sim_proxies_grant_time(d->port) && until - start > PATIENCE &&
             !sim_flush_is_awaited(d->port, d->now, until - start - FLUSH_MARGIN))) {
            return;
        }
    }
}

bool sim_director_open(struct sim_director *d, wg_partition_id partition) {
    struct wg_plugin_call request = {.kind = WG_PLUGIN_CONFIGURE, .partition = partition};
    if (sim_director_call(d, request) != WG_PLUGIN_OK) {
        return false;
    }
    request.kind = WG_PLUGIN_OPEN;
    for (int attempt = 0; attempt < ATTEMPTS && !d->has_failed; attempt++) {
        if (sim_director_call(d, request) == WG_PLUGIN_OK) {
            return true;
        }
        sim_director_pause(d, BACK_OFF);
    }
    return false;
}
