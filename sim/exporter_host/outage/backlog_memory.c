/* Tells a growing buffer from sums and counts, which take any number of records (outage.h). The
 * memory is sampled four times while the backlog doubles: a buffer grows in most of these steps,
 * whereas a runtime that loads or compiles code grows in few. */
#include "sim/exporter_host/outage/outage.h"

#include "sim/exporter_host/plugin_internal.h"

#include <string.h>

enum {
    FIRST_SAMPLE = 256,     /* records */
    FIRST_PART = 32,        /* of `maxBacklog`; earlier samples would not be used */
    HEAP_RECORDS = 4000,    /* fewer would vanish in the noise */
    HEAP_BYTES = 2,         /* for each record, of which a projection may keep one in thirty */
    HEAP_NOISE = 256 << 10, /* bytes */
    /* Resident memory includes garbage, and may stay the same while a buffer grows. */
    RESIDENT_RECORDS = 16000,
    RESIDENT_BYTES = 64,
    RESIDENT_NOISE = 16 << 20
};

static bool has_grown(const struct sim_backlog_sample *from, const struct sim_backlog_sample *to) {
    return to->bytes - from->bytes >=
           (to->records - from->records) * (to->is_heap ? HEAP_BYTES : RESIDENT_BYTES);
}

enum sim_backlog_memory
sim_backlog_memory_of(const struct sim_backlog_sample samples[static SIM_BACKLOG_STEPS + 1]) {
    const struct sim_backlog_sample *last = &samples[SIM_BACKLOG_STEPS];
    int growths = 0;
    for (const struct sim_backlog_sample *at = samples; at < last; at++) {
        if (at->bytes <= 0 || at[1].bytes <= 0 || at->is_heap != last->is_heap ||
            at->records >= at[1].records) {
            return SIM_BACKLOG_UNKNOWN;
        }
        growths += has_grown(at, at + 1);
    }
    int64_t records = last->records - samples->records, bytes = last->bytes - samples->bytes;
    bool is_steady = growths > SIM_BACKLOG_STEPS / 2;
    if (!last->is_heap) {
        bool is_clear = is_steady && records >= RESIDENT_RECORDS && bytes >= RESIDENT_NOISE;
        return is_clear ? SIM_BACKLOG_GROWS : SIM_BACKLOG_UNKNOWN;
    }
    if (records < HEAP_RECORDS) {
        return is_steady && bytes >= HEAP_NOISE ? SIM_BACKLOG_GROWS : SIM_BACKLOG_UNKNOWN;
    }
    return has_grown(samples, last) && (is_steady || bytes >= HEAP_NOISE) ? SIM_BACKLOG_GROWS
                                                                          : SIM_BACKLOG_FLAT;
}

static bool is_stalled(const struct sim_outage_stall *stall, wg_time now) {
    return stall->is_rejecting || now < stall->busy_until;
}

/* Earlier records come again after a reopen, and accepting them is no progress. */
static void note_export(struct sim_outage_stall *stall, const struct wg_exporter_ctx *ctx,
                        bool has_failed) {
    wg_position position = ctx->call->record->position;
    if (stall->is_rejecting && stall->partition == ctx->partition && position < stall->position) {
        return;
    }
    stall->is_rejecting = has_failed;
    stall->partition = ctx->partition;
    stall->position = position;
}

void sim_outage_note_call(struct wg_exporter_ctx *ctx, const struct sim_plugin_outcome *outcome) {
    struct sim_outage_stall *stall = &ctx->port->outage.stall;
    uint32_t kind = ctx->call->kind, result = outcome->returned.result;
    if (ctx->exporter != 0 || kind == WG_PLUGIN_CLOSE) {
        return;
    }
    stall->since = is_stalled(stall, ctx->now) ? stall->since : ctx->now;
    stall->busy_until = outcome->waits || ctx->hangs ? WG_TIME_NEVER : ctx->now + outcome->spent;
    bool has_failed = result != WG_PLUGIN_OK && result != WG_PLUGIN_FILTERED;
    if (!outcome->waits && kind == WG_PLUGIN_EXPORT) {
        note_export(stall, ctx, has_failed);
    }
    stall->is_rejecting |= !outcome->waits && kind == WG_PLUGIN_OPEN && has_failed;
}

void sim_outage_note_completion(struct wg_exporter_ctx *ctx) {
    ctx->port->outage.stall.is_rejecting &= ctx->exporter != 0;
}

wg_time sim_outage_time_not_accepting(const struct sim_outage *outage, wg_time now) {
    const struct sim_outage_stall *stall = &outage->stall;
    return is_stalled(stall, now) && now > stall->since ? now - stall->since : 0;
}

/* At 4, 5, 6 and 7 times a power of two. */
bool sim_outage_wants_memory(const struct wg_exporter_ctx *ctx) {
    uint64_t backlog = ctx->backlog;
    return sim_outage_checks(ctx, SIM_OUTAGE_MEMORY) && ctx->partition == 1 &&
           backlog >= FIRST_SAMPLE && backlog >= ctx->port->options.max_backlog / FIRST_PART &&
           backlog >> __builtin_ctzll(backlog) < 2 * SIM_BACKLOG_STEPS &&
           (int64_t)backlog != ctx->port->outage.samples[SIM_BACKLOG_STEPS].records;
}

void sim_outage_note_memory(struct wg_exporter_ctx *ctx, int64_t bytes, bool is_heap) {
    struct sim_backlog_sample *samples = ctx->port->outage.samples;
    memmove(samples, samples + 1, SIM_BACKLOG_STEPS * sizeof *samples);
    samples[SIM_BACKLOG_STEPS] = (struct sim_backlog_sample){(int64_t)ctx->backlog, bytes, is_heap};
    ctx->port->outage.counters.memory = sim_backlog_memory_of(samples);
}
