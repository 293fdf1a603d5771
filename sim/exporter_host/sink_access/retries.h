/* Calls that block and retry until their sink is back.
 *
 * Virtual time stands still during a call, so an outage would never end for them. Repeated failures
 * within one call therefore take more and more virtual time. */
#ifndef SIM_EXPORTER_HOST_RETRIES_H
#define SIM_EXPORTER_HOST_RETRIES_H

#include "waggle/exporter.h"
#include "waggle/ids.h"

/* Of the current call. */
struct sim_retries {
    uint32_t failures;
    bool has_just_failed;
    wg_position first_refused; /* by the default sink */
};

/* The virtual time between a failure and the next attempt, after so many earlier failures. */
wg_time sim_retry_delay(uint32_t earlier);
/* Whether a call that begins now may have to wait between attempts. */
bool sim_retry_is_possible(const struct wg_exporter_ctx *ctx);
void sim_retry_note_failure(struct wg_exporter_ctx *ctx);
/* All threads sleep before the call has begun, so it is not waiting for their next attempt. */
void sim_retry_note_pause(struct wg_exporter_ctx *ctx);
bool sim_retry_replay_next(struct wg_exporter_ctx *ctx);
/* Before each operation on files or a service. The broker may die meanwhile. */
void sim_retry_await(struct wg_exporter_ctx *ctx);
/* Both of these for the default sink, before a write of that position or, with WG_POSITION_NONE, a
 * flush. Only a repeated operation is a retry. */
void sim_retry_await_default_sink(struct wg_exporter_ctx *ctx, wg_position position);

#endif
