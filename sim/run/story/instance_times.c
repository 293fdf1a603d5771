/* See instance_times.h. An instance that a client cancels has no duration. One that stays open, is
 * discarded by a restore or has to be cancelled by Waggle is unfinished. */
#include "sim/run/story/instance_times.h"

#include "reports/figures/latency.h"
#include "sim/judges/lookup.h"
#include "sim/judges/rules/process/client_model.h"
#include "sim/judges/wire.h"
#include "sim/run/cluster/cluster.h"
#include "waggle/codec/values.h"
#include "waggle/intents.h"

#include <stdlib.h>

struct sim_instance_times {
    const struct sim_cluster *c;
    struct judge_map starts; /* of the open instances, by key */
    uint64_t replaced;       /* by an instance that got the same key after a restore */
    struct wg_latency durations;
};

/* Only general processes call others, and only their records keep their values. */
static bool is_called(const struct sim_cluster *c, const struct judge_record *event) {
    struct wg_value_process_instance value;
    return c->judge_inputs.setup.element_count > 0 &&
           wg_value_decode(WG_VT_PROCESS_INSTANCE, event->value, &value) == WG_OK &&
           value.parent_process_instance_key > 0;
}

static void note_event(void *ctx, const struct judge_record *event) {
    struct sim_instance_times *times = ctx;
    const struct sim_cluster *c = times->c;
    wg_time now = c->now + c->skipped;
    uint64_t key = (uint64_t)event->key, start;
    if (event->intent == WG_PI_ELEMENT_ACTIVATING) {
        times->replaced += judge_map_remove(&times->starts, key);
        if (!is_called(c, event)) {
            judge_map_put(&times->starts, key, (uint64_t)now);
        }
    } else if (event->intent == WG_PI_ELEMENT_TERMINATED) {
        judge_map_remove(&times->starts, key);
    } else if (event->intent == WG_PI_ELEMENT_COMPLETED &&
               judge_map_get(&times->starts, key, &start)) {
        wg_latency_add(&times->durations, now - (wg_time)start, 1);
        judge_map_remove(&times->starts, key);
    }
}

struct sim_instance_times *sim_instance_times_new(const struct sim_cluster *c) {
    struct sim_instance_times *times = sim_must_zeros(sizeof *times);
    times->c = c;
    sim_judges_watch_instances(c->judges, note_event, times);
    return times;
}

void sim_instance_times_free(struct sim_instance_times *times) {
    judge_map_free(&times->starts);
    free(times);
}

struct wg_percentiles sim_instance_durations(const struct sim_instance_times *times) {
    struct sim_instance_counts general = {};
    (void)sim_workload_instances(times->c->workload, &general);
    uint64_t endless = general.looping + general.waiting;
    return wg_percentiles_of(&times->durations, times->starts.count + times->replaced + endless);
}
