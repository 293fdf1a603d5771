/* Feeds one input to one partition and watches for anything suspect (screening.h). */
#include "sim/kit/screening.h"

#include "sim/base/epoch.h"
#include "sim/exporter_host/director.h"
#include "sim/kit/hostile.h"
#include "sim/scenario/load_records.h"

#include <stdlib.h>

#define TIMER_DELAY_MAX (60 * WG_MINUTE)
#define TIMER_CALLS_MAX 64u /* for the last acknowledgement */

_Static_assert(KIT_RECORDS_MAX <= 64, "a bit for each record");

struct screen {
    struct sim_director director;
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

static void call(struct screen *screen, struct wg_plugin_call request) {
    request.partition = 1;
    screen->is_suspect |= sim_director_call(&screen->director, request) != WG_PLUGIN_OK;
}

static void await_acknowledgement(struct screen *screen, wg_position last) {
    struct sim_director *director = &screen->director;
    for (uint32_t i = 0; i < TIMER_CALLS_MAX && screen->acknowledged < last && !screen->is_suspect;
         i++) {
        if (!sim_director_fire_timer(director, director->now + TIMER_DELAY_MAX)) {
            return;
        }
        screen->is_suspect |= director->has_failed;
    }
}

static void export_one(struct screen *screen, json_t *json, wg_position position) {
    struct sim_stand_in made = {0};
    char why[WG_IMPORT_WHY_BYTES];
    struct sim_record_place place = {(uint32_t)position - 1, 1};
    if (!sim_generated_import(json, screen->cluster, place, &made, why)) {
        screen->is_suspect = true;
        return;
    }
    made.record.position = position;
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
    await_acknowledgement(screen, count);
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
    sim_plugin_port_options_init(&port);
    port.exporters = &exporter;
    port.exporter_count = port.partition_count = 1;
    port.choices = sim_choices_new(plan->seed);
    port.zeebe_version = target->source->cluster.version;
    port.fact = take_fact;
    port.ctx = &screen;
    screen.director =
        (struct sim_director){.port = sim_plugin_port_new(&port), .partition_count = 1};
    screen.is_suspect = !sim_director_start(&screen.director);
    if (!screen.is_suspect) {
        play(&screen, plan->records);
    }
    sim_plugin_port_free(screen.director.port);
    sim_director_done(&screen.director);
    sim_choices_free(port.choices);
    return !screen.is_suspect;
}
