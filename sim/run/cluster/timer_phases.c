/* See timer_phases.h. A phase is the fractional part of the seed times an irrational number. It
 * uses no random stream, and consecutive seeds cover the period evenly. */
#include "sim/run/cluster/timer_phases.h"

#include "sim/run/cluster/cluster.h"

/* Fractional parts, times 2^64, of the square roots of 17, 19 and 23. Ranges in `at` use others. */
#define DISTRIBUTION UINT64_C(0x1f83d9abfb41bd6b)
#define SNAPSHOTS UINT64_C(0x5be0cd19137e2179)
#define BACKUPS UINT64_C(0xcbbb9d5dc1059ed8)

/* Whole milliseconds, from 0 to below `period`. */
static wg_time head_start(const struct sim_scenario *scenario, uint64_t seed, uint64_t factor,
                          wg_time period) {
    uint64_t fraction = scenario->has_any_phase ? (seed * factor) >> 40 : 0;
    return (wg_time)(((uint64_t)(period / WG_MS) * fraction) >> 24) * WG_MS;
}

static void set_head_starts(struct sim_cluster *c, wg_time distribution, wg_time snapshots) {
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        c->brokers[id]->options.distribution_head_start = distribution;
        c->brokers[id]->options.snapshot_head_start = snapshots;
    }
}

void sim_timer_phases_begin(struct sim_cluster *c) {
    const struct sim_scenario *scenario = c->scenario;
    uint64_t seed = c->run->seed;
    set_head_starts(c,
                    head_start(scenario, seed, DISTRIBUTION,
                               scenario->cluster.distribution_interval),
                    head_start(scenario, seed, SNAPSHOTS, scenario->cluster.snapshot_period));
}

void sim_timer_phases_end(struct sim_cluster *c) { set_head_starts(c, 0, 0); }

wg_time sim_first_backup_at(const struct sim_scenario *scenario, uint64_t seed) {
    wg_time every = scenario->cluster.store.every;
    return every - head_start(scenario, seed, BACKUPS, every);
}
