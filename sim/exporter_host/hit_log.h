/* The operations on exporters' sinks that faults have hit. Bounded and without pointers, because it
 * lies in the black box. */
#ifndef SIM_EXPORTER_HOST_HIT_LOG_H
#define SIM_EXPORTER_HOST_HIT_LOG_H

#include <stdint.h>

#define SIM_HITS_SHOWN 4u
#define SIM_HITS_RECENT 48u

struct sim_scenario;
struct wg_run_result;

struct sim_logged_hit {
    int64_t at;           /* virtual ns since the cluster was started */
    int64_t acknowledged; /* the exporter's position in the partition at that time */
    uint32_t exporter, partition;
    char fault[32], call[48], operation[400];
};

struct sim_hit_log {
    uint32_t first_count, recent_count;
    struct sim_logged_hit first[SIM_HITS_SHOWN];
    /* Oldest first, without repeats of one outcome at one acknowledged position. */
    struct sim_logged_hit recent[SIM_HITS_RECENT];
};

void sim_hit_log_add(struct sim_hit_log *log, const struct sim_logged_hit *hit);
/* Call it when the result has its verdict. A failed run gets the last hits before the damage, if
 * there are any; other runs get the first hits. A plugin may have overwritten `log`.
 * `t0`: the end of warm-up. */
void sim_hit_log_fill(const struct sim_hit_log *log, int64_t t0,
                      const struct sim_scenario *scenario, struct wg_run_result *result);

#endif
