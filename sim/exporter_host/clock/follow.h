/* Keeps the clock of native code in step with virtual time (docs/contributing/clocks.md). */
#ifndef SIM_EXPORTER_HOST_FOLLOW_H
#define SIM_EXPORTER_HOST_FOLLOW_H

#include "sim/exporter_host/clock/program_clock.h"
#include "waggle/exporter.h"

struct sim_jumps;

/* At the start of each call, with the clock of the process that gets it; it may be NULL. What the
 * threads do to their sink meanwhile is a part of the call. */
void sim_follow_before_call(struct wg_exporter_ctx *ctx, struct sim_program_clock *clock);
/* Whether the run can still afford to wake threads at each of their deadlines. */
bool sim_follow_has_budget(const struct sim_jumps *jumps);
/* Whether threads work between calls, so that their clocks would fall behind with fewer calls. */
bool sim_follow_needs_calls(const struct sim_jumps *jumps);

#endif
