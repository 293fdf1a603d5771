/* See flush_phase.h. */
#include "sim/exporter_host/clock/flush_phase.h"

#include "sim/exporter_host/plugin_internal.h"

#include <sys/param.h>

constexpr wg_time NEGLIGIBLE_PERIOD = WG_SECOND;
/* Idling costs real time for each call, and takes the clocks closer to those of real servers. */
constexpr wg_time LONGEST_IDLE = 10 * WG_MINUTE;

/* Whole milliseconds. */
static wg_time part_of(wg_time period, uint32_t phase) {
    return period / WG_MS * phase / SIM_FLUSH_PHASES * WG_MS;
}

void sim_flush_phase_set(struct sim_plugin_port *port, uint32_t phase) {
    port->flush_phase = phase;
}

wg_time sim_flush_phase_schedule(struct wg_exporter_ctx *ctx, wg_time delay) {
    if (delay <= NEGLIGIBLE_PERIOD) {
        return delay;
    }
    struct sim_flush_habits *habits = &ctx->port->exporters[ctx->exporter].flushes;
    if (ctx->port->options.exporters[ctx->exporter].path != nullptr) {
        if (ctx->phase == SIM_IN_OPEN && delay <= LONGEST_IDLE) {
            habits->delay_in_open = MAX(habits->delay_in_open, delay);
        }
        habits->record_starts_timer |= ctx->phase == SIM_IN_EXPORT && delay > SIM_RARE_FLUSH;
        return delay;
    }
    /* Apart from retries, a built-in exporter schedules only its flush while it takes a record. */
    if (ctx->phase != SIM_IN_EXPORT || ctx->error[0] != '\0' || delay > SIM_LONGEST_FLUSH) {
        return delay;
    }
    habits->longest_delay = MAX(habits->longest_delay, delay > SIM_RARE_FLUSH ? delay : 0);
    uint32_t phase = ctx->flush_timer.phase;
    ctx->flush_timer.phase = 0;
    return delay - part_of(delay, phase);
}

wg_time sim_flush_phase_idle_time(const struct sim_plugin_port *port) {
    wg_time longest = 0;
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        longest = MAX(longest, port->exporters[i].flushes.delay_in_open);
    }
    return part_of(longest, port->flush_phase);
}

wg_time sim_flush_phase_fixed_interval(const struct sim_plugin_port *port, uint32_t exporter) {
    const struct sim_flush_habits *habits = &port->exporters[exporter].flushes;
    bool is_fixed = habits->record_starts_timer || habits->own_interval > habits->delay_in_open;
    return is_fixed ? habits->own_interval : 0;
}
