/* Extrapolates measured rates to disk sizes and times. Sizes are bytes on the broker with most
 * replicas, and times are seconds. docs/reference/capacity.md explains the model. */
#ifndef SIM_CAPACITY_FORECAST_H
#define SIM_CAPACITY_FORECAST_H

#include "sim/sweep/capacity/rates.h"

/* Values that are not quantities; all real ones are 0 or more. */
#define CAPACITY_UNKNOWN (-1.0)
#define CAPACITY_NEVER (-2.0) /* it does not happen, or it has no bound */

struct capacity_forecast {
    double outage;       /* that was asked about; 0 if there is no exporter */
    double sized_at;     /* how long the load has run before; matters only if the state grows */
    double steady, steady_at_most; /* without an outage: in the exact run, and with any seed */
    double snapshots;    /* of `steady` */
    double longest_outage; /* until commands are rejected */
    double safe_outage;  /* after which a snapshot frees space before that happens */
    double full_without_outage; /* when a log that exporters cannot keep up with fills the disk */
    bool fills_disk;     /* the outage is longer than `longest_outage` */
    double catch_up;     /* with the scenario's disks */
    double catch_up_with_room; /* with disks of `disk_needed` */
    double peak, disk_needed;  /* without and with the space that must stay free */
    double outage_at, load_until; /* in the exact run */
};

struct capacity_duplicates {
    double typical, most; /* the least is 0 */
};

struct capacity_forecast capacity_forecast_of(const struct sim_scenario *scenario,
                                              const struct capacity_rates *rates, double outage);
/* Records that an exporter receives again after the broker that leads most partitions is killed. */
struct capacity_duplicates capacity_duplicates_of(const struct sim_scenario *scenario,
                                                  const struct capacity_rates *rates,
                                                  uint32_t exporter);

#endif
