/* A minimal director for one partition (screening.h). */
#include "sim/kit/screening.h"

#include "sim/base/epoch.h"
#include "sim/exporter_host/plugin_port.h"
#include "sim/kit/hostile.h"
#include "sim/scenario/load_records.h"

#include <stdlib.h>

#define TIMERS_MAX 16u
#define TIMER_CALLS_MAX 64u /* for the last acknowledgement */

_Static_assert(KIT_RECORDS_MAX <= 64, "a bit for each record");

struct screen {
    struct sim_plugin_port *port;
    wg_time now;
    struct {
        wg_time at;
        uint32_t number;
    } timers[TIMERS_MAX];
    uint32_t timer_count;
    uint64_t put, settled; /* bit per position - 1: given to the sink; durable or skipped */
    const struct sim_cluster_options *cluster;
    wg_position acknowledged;
    bool is_suspect;
};

bool kit_can_screen(const struct kit_target *target) {
    const struct sim_exporter_options *exporter = target->exporter;
    uint32_t filters = WG_EXPORTER_CAN_ACCEPT_INTENT | WG_EXPORTER_CAN_ACCEPT_RECORD;
    return kit_target_is_in_process(target) && exporter->service == 0 && exporter->url == NULL &&
           (target->traits.capabilities & filters) == 0 &&
           strstr(exporter->args_json, "${") == NULL;
}

static uint64_t bit_of(uint64_t position) {
    return position - 1 < KIT_RECORDS_MAX ? UINT64_C(1) << (position - 1) : 0;
}

static void take_fact(void *ctx, const struct sim_fact *fact) {
    struct screen *screen = ctx;
    if (fact->kind == SIM_FACT_SINK_PUT) {
        screen->put |= bit_of(fact->b);
    } else if (fact->kind == SIM_FACT_SINK_DURABLE) {
        screen->settled |= bit_of(fact->b);
    } else if (fact->kind == SIM_FACT_PLUGIN_SKIP) {
        screen->settled |= bit_of(fact->c);
    } else if (fact->kind == SIM_FACT_PLUGIN_ACK) {
        uint64_t due = bit_of(fact->c) | (bit_of(fact->c) - 1);
        screen->is_suspect |= screen->put != 0 && (due & ~screen->settled) != 0;
        screen->acknowledged = (wg_position)fact->c;
    } else if (fact->kind == SIM_FACT_PLUGIN_BREACH) {
        screen->is_suspect = true;
    }
}

static void cancel_timer(struct screen *screen, uint32_t number) {
    for (uint32_t i = screen->timer_count; i-- > 0;) {
        if (screen->timers[i].number == number) {
            screen->timers[i] = screen->timers[--screen->timer_count];
        }
    }
}

static void apply(struct screen *screen, const struct wg_plugin_action *action) {
    if (action->kind == WG_PLUGIN_SCHEDULE || action->kind == WG_PLUGIN_CANCEL_TIMER) {
        cancel_timer(screen, action->timer);
    }
    if (action->kind == WG_PLUGIN_SCHEDULE && screen->timer_count < TIMERS_MAX &&
        action->delay < 60 * WG_MINUTE) {
        screen->timers[screen->timer_count].at = screen->now + action->delay;
        screen->timers[screen->timer_count++].number = action->timer;
    }
}

static void call(struct screen *screen, struct wg_plugin_call request) {
    struct sim_plugin_outcome outcome;
    request.instance = request.partition = 1;
    request.last_position = screen->acknowledged;
    sim_plugin_port_call(screen->port, 0, &request, screen->now, SIM_EPOCH_MS + screen->now / WG_MS,
                         &outcome);
    screen->is_suspect |= outcome.returned.result != WG_PLUGIN_OK || outcome.spent == WG_TIME_NEVER;
    for (uint32_t i = 0; i < outcome.returned.action_count; i++) {
        apply(screen, &outcome.returned.actions[i]);
    }
}

static void fire_first_timer(struct screen *screen) {
    uint32_t first = 0;
    for (uint32_t i = 1; i < screen->timer_count; i++) {
        first = screen->timers[i].at < screen->timers[first].at ? i : first;
    }
    uint32_t number = screen->timers[first].number;
    screen->now = screen->timers[first].at;
    cancel_timer(screen, number);
    call(screen, (struct wg_plugin_call){.kind = WG_PLUGIN_TIMER, .timer = number});
}

static void export_one(struct screen *screen, json_t *json, wg_position position) {
    struct sim_stand_in made = {0};
    char why[WG_IMPORT_WHY_BYTES];
    if (!sim_stand_in_import(json, screen->cluster, &made, why)) {
        screen->is_suspect = true;
        return;
    }
    made.record.position = position;
    made.record.key = made.has_key ? made.record.key : (INT64_C(1) << 51) + position;
    made.record.timestamp_ms = made.has_timestamp ? made.record.timestamp_ms : SIM_EPOCH_MS;
    call(screen, (struct wg_plugin_call){.kind = WG_PLUGIN_EXPORT, .record = &made.record});
    free(made.memory);
}

static void play(struct screen *screen, json_t *records) {
    wg_position count = (wg_position)json_array_size(records);
    call(screen, (struct wg_plugin_call){.kind = WG_PLUGIN_CONFIGURE});
    if (!screen->is_suspect) {
        call(screen, (struct wg_plugin_call){.kind = WG_PLUGIN_OPEN});
    }
    for (wg_position i = 0; i < count && !screen->is_suspect; i++) {
        export_one(screen, json_array_get(records, (size_t)i), i + 1);
    }
    for (uint32_t i = 0; i < TIMER_CALLS_MAX && screen->acknowledged < count &&
                         screen->timer_count > 0 && !screen->is_suspect;
         i++) {
        fire_first_timer(screen);
    }
    screen->is_suspect |= count > 0 && screen->acknowledged != count;
    if (!screen->is_suspect) {
        call(screen, (struct wg_plugin_call){.kind = WG_PLUGIN_CLOSE});
    }
}

bool kit_passes_screening(const struct kit_target *target, const struct kit_plan *plan) {
    const struct sim_exporter_options *options = target->exporter;
    struct sim_plugin_exporter exporter = {
        .id = options->id, .path = options->path, .args_json = options->args_json};
    struct screen screen = {.cluster = &target->source->cluster, .acknowledged = WG_POSITION_NONE};
    struct sim_plugin_port_options port;
    char message[512];
    sim_plugin_port_options_init(&port);
    port.exporters = &exporter;
    port.exporter_count = port.partition_count = 1;
    port.choices = sim_choices_new(plan->seed);
    port.zeebe_version = target->source->cluster.version;
    port.fact = take_fact;
    port.ctx = &screen;
    screen.port = sim_plugin_port_new(&port);
    screen.is_suspect = sim_plugin_port_start_broker(screen.port, 0, 1, SIM_EPOCH_MS, message,
                                                     sizeof message) != WG_LOADER_OK;
    if (!screen.is_suspect) {
        play(&screen, plan->records);
    }
    sim_plugin_port_free(screen.port);
    sim_choices_free(port.choices);
    return !screen.is_suspect;
}
