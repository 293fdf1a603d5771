/* How long each step took, and which brokers led afterwards. This is `step_times` in results;
 * docs/reference/availability.md has the definitions. */
#ifndef WG_REPORTS_STEP_TIMES_H
#define WG_REPORTS_STEP_TIMES_H

#include "reports/result.h"

#define WG_STEP_BROKERS_MAX 64u /* leaders are not counted in a larger cluster */

/* A step that was rejected has none. */
struct wg_step_time {
    uint32_t step; /* from 1 */
    char *label;   /* step_label.h */
    int64_t at_ns, duration_ns; /* the latter is WG_UNKNOWN_TIME if it did not finish */
    bool restarts_brokers;
    bool stops_majority;   /* so that a partition is down until they have started */
    uint32_t broker_count; /* 0 unless the step moves leaders */
    uint16_t leaders[WG_STEP_BROKERS_MAX];
};

#endif
