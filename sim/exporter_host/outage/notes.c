/* Records what the outage checks observe in real time, and repeats it in a replay (outage.h). */
#include "sim/exporter_host/outage/outage.h"

#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"

#include <string.h>

#define LONGEST_DELAY (60 * WG_MINUTE) /* a recording with more is damaged */

bool sim_outage_checks(const struct wg_exporter_ctx *ctx, enum sim_outage_check check) {
    return ctx->port->options.outage_check == check && ctx->exporter == 0 && ctx->call != NULL &&
           (ctx->phase & SIM_IN_RUNNING) != 0 && !ctx->wait.is_cut_off;
}

static void apply(struct wg_exporter_ctx *ctx, const struct sim_outage_note *note) {
    ctx->port->outage.counters.counted += note->counted;
    ctx->port->outage.counters.with_copies += note->with_copies;
    ctx->port->outage.counters.was_retried |= note->was_retried != 0;
    ctx->port->outage.counters.is_readable |= note->is_readable != 0;
    ctx->port->outage.counters.was_too_slow |= note->was_too_slow != 0;
    if (note->breach == SIM_BREACH_STACK_GROWS || note->breach == SIM_BREACH_RETRY_GROWS) {
        sim_plugin_breach(ctx, note->breach, 0, "%s", note->text);
    }
    if (note->delay > 0 && note->delay <= LONGEST_DELAY) {
        ctx->retries = (struct sim_retries){0}; /* this delay replaces theirs */
        sim_sink_pause(ctx, note->delay);
    }
}

void sim_outage_apply(struct wg_exporter_ctx *ctx, const struct sim_outage_note *note) {
    sim_plugin_tape_put(ctx->port->options.tape, SIM_TAPE_OUTAGE, note,
                        offsetof(struct sim_outage_note, text) + strlen(note->text));
    apply(ctx, note);
}

bool sim_outage_replay_next(struct wg_exporter_ctx *ctx) {
    struct sim_outage_note note = {0};
    text_view entry = sim_observe(ctx->port->options.tape, SIM_TAPE_OUTAGE, nullptr, nullptr);
    if (!sim_entry_to_prefix(entry, &note, sizeof note)) {
        return false;
    }
    apply(ctx, &note);
    return true;
}
