/* A ring that stops turning half a minute after the exporter's position has passed the record. */
#include "sim/run/story/close_up.h"

#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"

#include <jansson.h>

#define STEP (100 * WG_MS)
#define LOOKS_BEHIND 300u

void sim_close_up_look(struct sim_close_up *close_up, const struct sim_cluster *c,
                       const struct sim_focus *focus) {
    while (focus->is_loss && c->phase != SIM_PHASE_WARMUP && close_up->looks_since < LOOKS_BEHIND &&
           c->t0 + (wg_time)close_up->looks * STEP <= c->now) {
        struct sim_export_gauge gauge =
            sim_gauge_export(c->judges, focus->partition, (uint32_t)focus->exporter);
        close_up->positions[close_up->looks % SIM_CLOSE_UP_LOOKS] = gauge.position;
        close_up->stored[close_up->looks % SIM_CLOSE_UP_LOOKS] = gauge.sink_highest;
        close_up->looks++;
        close_up->looks_since = gauge.position < focus->position ? 0 : close_up->looks_since + 1;
    }
}

void sim_close_up_tell(const struct sim_close_up *close_up, const struct sim_cluster *c,
                       const struct sim_focus *focus, json_t *story) {
    if (close_up->looks_since == 0) {
        return;
    }
    uint64_t first =
        close_up->looks > SIM_CLOSE_UP_LOOKS ? close_up->looks - SIM_CLOSE_UP_LOOKS : 0;
    json_t *positions = json_array(), *stored = json_array();
    for (uint64_t i = first; i < close_up->looks; i++) {
        json_array_append_new(positions, json_integer(close_up->positions[i % SIM_CLOSE_UP_LOOKS]));
        json_array_append_new(stored, json_integer(close_up->stored[i % SIM_CLOSE_UP_LOOKS]));
    }
    struct sim_loss_gauge loss =
        sim_gauge_loss(c->judges, focus->partition, (uint32_t)focus->exporter);
    json_object_set_new(
        story, "close_up",
        json_pack("{s:I, s:I, s:I, s:I, s:o, s:o}", "from_ns", (json_int_t)first * STEP, "step_ns",
                  (json_int_t)STEP, "first_lost", (json_int_t)loss.first, "last_lost",
                  (json_int_t)loss.first_end, "position", positions, "stored", stored));
}
