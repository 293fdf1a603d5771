/* Extrapolates measured rates to disk sizes and times. Sizes are bytes on the broker with most
 * replicas, and times are seconds. docs/reference/capacity.md explains the model. */
#ifndef SIM_CAPACITY_FORECAST_H
#define SIM_CAPACITY_FORECAST_H

#include "sim/run/growth/model.h"
#include "sim/sweep/capacity/rates.h"

enum capacity_holder {
    CAPACITY_BACKUPS,   /* continuous ones */
    CAPACITY_EXPORTERS, /* until every replica knows that they have acknowledged a record */
    CAPACITY_SNAPSHOTS, /* after both of these */
    CAPACITY_HOLDERS
};

/* Figures other than `full_without_outage` that can become a range. */
enum capacity_ranged {
    CAPACITY_STEADY,
    CAPACITY_EXACT_PEAK,
    CAPACITY_LONGEST_OUTAGE,
    CAPACITY_CATCH_UP,
    CAPACITY_CATCH_UP_WITH_ROOM,
    CAPACITY_RANGES
};

struct capacity_range {
    bool is_wide;     /* otherwise the figure stands alone */
    double low, high; /* `high` may be CAPACITY_NEVER */
};

struct capacity_forecast {
    double outage;       /* that was asked about; 0 if there is no exporter */
    double sized_at;     /* how long the load has run before */
    double steady, steady_at_most; /* without an outage: in the exact run, and with any seed */
    double snapshots;    /* of `steady` */
    double longest_outage; /* until commands are rejected */
    double safe_outage;  /* after which a snapshot frees space before that happens */
    double full_without_outage; /* when that happens anyway */
    double full_in_years; /* the same if a growing state takes over a year for that; or 0 */
    bool rejects_from_start;    /* even empty logs leave too little free space */
    bool is_overloaded;         /* exporting is slower than the load */
    bool has_slow_backups;      /* each upload enlarges the next, which is not modelled */
    bool is_borderline;         /* chance moves `full_without_outage` far */
    double full_earliest, full_latest; /* the range of `full_without_outage` in that case */
    bool is_unguarded;          /* leaders run out of segments before they reject commands */
    double held[CAPACITY_HOLDERS]; /* the longest that each keeps a record, without an outage */
    double backup_every; /* the longest interval of continuous backups that fits the disks */
    bool fills_disk;     /* the outage is longer than `longest_outage` */
    double catch_up;     /* with the scenario's disks */
    double catch_up_with_room; /* with disks of `disk_needed` */
    double peak, disk_needed;  /* without and with the space that must stay free */
    double exact_peak;         /* in the exact run, with disks of `disk_needed` */
    double outage_at, load_until; /* in the exact run */
    bool is_shortened;            /* it would be longer than a scenario can be */
    struct capacity_range ranges[CAPACITY_RANGES];
};

struct capacity_duplicates {
    double typical, most; /* the least is 0 */
    double full_restart;  /* the most if all brokers restart */
    bool needs_restart;   /* there are too few replicas for a follower to take over */
};

struct capacity_forecast capacity_forecast_of(const struct sim_scenario *scenario,
                                              const struct capacity_rates *rates, double outage);
/* The smallest disk of which `peak` bytes can be used. */
double capacity_disk_for(const struct sim_cluster_options *cluster, uint32_t replicas, double peak);
/* catch_up.c. `backlog`: seconds of load; none is added for `idle` seconds after the outage. */
double capacity_catch_up(const struct capacity_model *m, double backlog, double idle);
/* For the slowest partition, if a disk is full `first_full` seconds after the outage began. */
double capacity_catch_up_from_full(const struct capacity_model *m, double first_full);
/* ranges.c: sets `is_borderline` and the range from `full_without_outage`. */
void capacity_forecast_full_range(const struct capacity_model *m, struct capacity_forecast *f);
/* Sets `ranges` from the figures. */
void capacity_forecast_ranges(const struct capacity_model *m, struct capacity_forecast *f);
/* Records that an exporter receives again after the broker that leads most partitions is killed. */
struct capacity_duplicates capacity_duplicates_of(const struct sim_scenario *scenario,
                                                  const struct capacity_rates *rates,
                                                  uint32_t exporter);

#endif
