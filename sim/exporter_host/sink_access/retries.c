/* Lets virtual time pass between the attempts of one call (retries.h). */
#include "sim/exporter_host/sink_access/retries.h"

#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"

#define FIRST_DELAY (100 * WG_MS)

enum {
    FREE_FAILURES = 4, /* one failed flush may consist of several failed operations */
    /* The delay stays at 6.4 s for a minute, so that the call meets each of several short faults.
     * It then doubles again, because the exporter may sleep in real time before each attempt. */
    SHORT_DOUBLINGS = 6,
    SHORT_RETRIES = 16,
    LONG_DOUBLINGS = 4
};

static uint32_t at_most(uint32_t value, uint32_t most) { return value < most ? value : most; }

wg_time sim_retry_delay(uint32_t earlier) {
    if (earlier == 0) {
        return 0;
    }
    uint32_t late = earlier > SHORT_RETRIES ? earlier - SHORT_RETRIES : 0;
    return FIRST_DELAY << (at_most(earlier - 1, SHORT_DOUBLINGS) + at_most(late, LONG_DOUBLINGS));
}

bool sim_retry_is_possible(const struct wg_exporter_ctx *ctx) {
    const struct sim_plugin_port_options *port = &ctx->port->options;
    return port->hooks != NULL &&
           (port->exporters[ctx->exporter].has_files || sim_sink_is_down(ctx->session.sink));
}

void sim_retry_note_failure(struct wg_exporter_ctx *ctx) {
    sim_jumps_note_fault(ctx);
    ctx->retries.failures++;
    ctx->retries.has_just_failed = true;
}

void sim_retry_note_pause(struct wg_exporter_ctx *ctx) {
    if (ctx->retries.failures > 0) {
        sim_plugin_tape_put(sim_tape_of(ctx), SIM_TAPE_RETRY_PAUSE, "", 0);
    }
    ctx->retries = (struct sim_retries){};
    ctx->proxy_call.hits = 0;
}

bool sim_retry_replay_next(struct wg_exporter_ctx *ctx) {
    bool is_next = sim_observe_mark(ctx->port->options.tape, SIM_TAPE_RETRY_PAUSE, false);
    if (is_next) {
        ctx->retries = (struct sim_retries){};
    }
    return is_next;
}

void sim_retry_await(struct wg_exporter_ctx *ctx) {
    struct sim_retries *retries = &ctx->retries;
    if (retries->has_just_failed && retries->failures > FREE_FAILURES) {
        sim_sink_pause(ctx, sim_close_limit_retry_delay(ctx, retries->failures - FREE_FAILURES));
    }
    retries->has_just_failed = false;
}

void sim_retry_await_default_sink(struct wg_exporter_ctx *ctx, wg_position position) {
    struct sim_retries *retries = &ctx->retries;
    if ((ctx->phase & SIM_IN_RUNNING) == 0) {
        return;
    }
    ctx->flush_timer.has_used_sink = true;
    ctx->flush_timer.has_failed |= sim_sink_is_down(ctx->session.sink);
    sim_wait_ask_in_vain(ctx);
    sim_pace_note_operation(ctx);
    if (sim_sink_is_down(ctx->session.sink) &&
        (retries->failures == 0 || position == retries->first_refused)) {
        retries->first_refused = position;
        sim_retry_await(ctx);
        sim_pace_note_operation(ctx);
        sim_retry_note_failure(ctx);
        sim_pace_note_failure(ctx);
    }
}
