/* How often a user's exporter tries while its sink fails, and how long it pauses in between
 * (docs/reference/outages.md).
 *
 * A series of attempts begins with a failed one, and ends with the next acknowledgement. Virtual
 * time does not show the pauses within a call, so these are read from the exporter's own clock. */
#ifndef SIM_EXPORTER_HOST_RETRY_PACE_H
#define SIM_EXPORTER_HOST_RETRY_PACE_H

#include "sim/exporter_host/plugin_port.h"

struct sim_retry_moment {
    const struct wg_exporter_ctx *instance; /* only compared */
    uint64_t call;
    wg_time virtual_time, own_time, real_time;
};

/* All zero if there is none. */
struct sim_retry_series {
    uint32_t attempts;
    wg_time began;
    struct sim_retry_moment latest, latest_failure; /* of operations on the sink */
    wg_time longest_pause;
    wg_time added; /* virtual time that the exporter's clock has not seen; may be negative */
    bool is_restless; /* see sim_pace_note_catch_up */
    struct {
        uint32_t attempts;
        wg_time lasted;
    } burst;
};

/* Of one exporter; all zero at the start of a run. */
struct sim_retry_pace {
    struct sim_retry_series series;
    struct sim_retry_figures ended, reported; /* without and with the current series */
    bool has_failed_in_call, has_breach;
    uint32_t breach; /* enum sim_breach, if `finding` has a text that is not reported yet */
    char finding[160];
};

/* An operation on the sink begins in the instance's current call; or it has failed. */
void sim_pace_note_operation(struct wg_exporter_ctx *ctx);
void sim_pace_note_failure(struct wg_exporter_ctx *ctx);
/* After its clock's catch-up (follow.h). `is_restless`: a thread kept failing without sleep. */
void sim_pace_note_catch_up(struct wg_exporter_ctx *ctx, bool is_restless);
/* When a call returns, before flush_timers.h learns that. It records what a replay cannot see. */
void sim_pace_note_return(struct wg_exporter_ctx *ctx);

#endif
