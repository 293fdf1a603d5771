/* Fits the scenarios of test cases to what `steady` has shown of the exporter: the records that its
 * filter accepts, and how rarely it flushes. */
#ifndef SIM_KIT_FITTING_H
#define SIM_KIT_FITTING_H

#include "sim/kit/target/target.h"

/* Whether the exporter got almost no record in `steady`, and the next `load` may have more. */
bool kit_needs_other_load(const struct kit_target *target, const struct wg_run_result *steady);
/* Whether its filter accepts user tasks, timers or messages, but hardly anything of `one-task`. */
bool kit_needs_waiting_process(const struct kit_target *target);
/* Replaces `one-task` with the process of the target's `load`. */
void kit_fit_load(json_t *scenario, const struct kit_target *target);

/* Cases are written for an exporter that flushes every few seconds. For any other, all their times
 * are multiplied by this factor, so that faults meet flushes while the records stay the same.
 * A fault of the sink that has still met none lasts until it has. */
uint64_t kit_time_factor(const struct kit_target *target);
void kit_fit_times(json_t *scenario, const struct kit_target *target);


#define KIT_QUIET_MS 120000u /* well over the usual minute of idle timeouts and deadlines */

/* Divides the bursts of a plan's `keys` into so many periods of `active_ms`, with quiet ones
 * between them. An exporter that flushes rarely has long pauses anyway, and gets none. */
void kit_add_quiet_periods(json_t *keys, const struct kit_target *target, uint32_t periods,
                           uint32_t active_ms);

#endif
