/* Tells a growing buffer from sums and counts, which take any number of records (outage.h). The
 * memory is sampled each time that the backlog doubles on its way to `maxBacklog`. */
#include "sim/exporter_host/outage/outage.h"

#include "sim/exporter_host/plugin_internal.h"

enum {
    DOUBLINGS = 4,
    FEWEST_RECORDS = 4000, /* between two samples; fewer would vanish in the noise */
    FLAT_BYTES = 2         /* for each record, of which a projection may keep one in thirty */
};

bool sim_outage_wants_memory(const struct wg_exporter_ctx *ctx) {
    if (!sim_outage_checks(ctx, SIM_OUTAGE_MEMORY) || ctx->partition != 1) {
        return false;
    }
    bool is_due = false;
    for (int i = 0; i <= DOUBLINGS; i++) {
        is_due |= ctx->backlog == ctx->port->options.max_backlog >> i;
    }
    return is_due && ctx->backlog >= FEWEST_RECORDS;
}

void sim_outage_note_memory(struct wg_exporter_ctx *ctx, int64_t bytes) {
    struct sim_outage *outage = &ctx->port->outage;
    outage->counters.is_memory_flat =
        bytes > 0 && outage->backlog_bytes > 0 &&
        bytes - outage->backlog_bytes < (int64_t)ctx->backlog / 2 * FLAT_BYTES;
    outage->backlog_bytes = bytes;
}
