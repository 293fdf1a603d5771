/* What a deployment stores besides the brokers' logs: its search engines and its backups. Sizes
 * are bytes and times are seconds, or one of the values of numbers.h. */
#ifndef SIM_SWEEP_CAPACITY_STORES_H
#define SIM_SWEEP_CAPACITY_STORES_H

#include "sim/sweep/capacity/forecast.h"

struct capacity_volume {
    const struct sim_service_options *service; /* that has a `diskSize` */
    double needed;     /* by all its exporters, once their retention has begun */
    double full_after; /* since it was empty */
    bool has_replicas; /* of indices, which both figures include */
};

struct capacity_backups {
    double each;      /* of all partitions, on average */
    double kept, all; /* the highest number, and their size */
    double discarded; /* the most work that a restore from the newest one discards */
};

struct capacity_stores {
    struct capacity_volume volumes[SIM_SERVICES_MAX]; /* the one that is full first comes first */
    uint32_t volume_count;
    bool has_backups; /* on a schedule */
    struct capacity_backups backups;
};

struct capacity_stores capacity_stores_of(const struct sim_scenario *scenario,
                                          const struct capacity_rates *rates);
/* Any volume without retention is full some day. After a year, that is no reason to enlarge it. */
bool capacity_is_too_small(const struct capacity_volume *volume);

#endif
