/* Disk use as a function of time, on disks that are large enough. Sizes are bytes on the fullest
 * broker. Times are seconds since the load began; a position in the log is the time at which it
 * was written. */
#ifndef SIM_CAPACITY_MODEL_H
#define SIM_CAPACITY_MODEL_H

#include "sim/run/growth/numbers.h"
#include "sim/run/growth/rates.h"

#define CAPACITY_RETRY 10.0 /* the interval at which the director repeats a failing export */
#define CAPACITY_EVEN_LOAD (-1.0) /* as `deviations`: segments end where they do on average */

#define CAPACITY_YEAR (365 * 86400.0)
#define CAPACITY_HORIZON (100 * CAPACITY_YEAR)

struct capacity_replica {
    uint32_t broker;
    bool leads;
    double first_snapshot;
    double count; /* of replicas that this one stands for */
};

struct capacity_model {
    const struct sim_cluster_options *cluster;
    const struct capacity_rates *rates;
    struct capacity_replica *replicas; /* as in the exact run; a copy of the model borrows them */
    uint32_t replica_count;
    double segment, period;
    double room;         /* what a broker can use before its disk is full */
    double lag, wait;    /* from a commit to the sinks, and from there to the acknowledgement */
    double distribution; /* the interval at which followers learn the exporters' positions */
    double speed;        /* the export rate over the load */
    double backup_every; /* 0 = never */
    bool continuous;
    double outage_at, outage_end; /* equal if there is none */
};

/* Without an outage. The rates must be known. */
struct capacity_model capacity_model_of(const struct sim_scenario *scenario,
                                        const struct capacity_rates *rates);
void capacity_model_done(struct capacity_model *m);
/* Lets all replicas take their first snapshot at that time. Overwrites the first two `replicas`. */
void capacity_align_snapshots(struct capacity_model *m, double first);

/* Not rounded. */
double capacity_segments_in(const struct capacity_model *m, double time);
double capacity_snapshots_at(const struct capacity_model *m, double time);
/* A replica deletes its old snapshot only after it has written the new one. */
double capacity_snapshots_peak(const struct capacity_model *m, double time);
/* When the state has its steady size; after a year if it never does. */
double capacity_sized_at(const struct capacity_model *m);
/* Whether nothing ever releases the log, however fast exporters are. */
bool capacity_log_is_unbounded(const struct capacity_model *m);
/* Of a backup, while exporters are that far behind. */
double capacity_upload_time(const struct capacity_model *m, double behind);
/* The longest time between two backups that release the log. */
double capacity_backup_gap(const struct capacity_model *m);
/* The moment just before the next snapshot of any replica. */
double capacity_next_peak(const struct capacity_model *m, double time);
/* When the replica first deletes records that were exported after an outage. */
double capacity_release_after(const struct capacity_model *m,
                              const struct capacity_replica *replica, double outage_end);

/* The highest use in that time, if instances arrive evenly. */
double capacity_use_between(const struct capacity_model *m, double from, double to);
/* The logs' part of it, if each spans as many segments as it can, and holds `deviations` standard
 * deviations more than the average number of instances. */
double capacity_logs_between(const struct capacity_model *m, double from, double to,
                             double deviations);
/* The same for the worst timing of snapshots, backups and an outage of that length, or of none. */
double capacity_logs_at_most(const struct capacity_model *m, double outage);
/* The first time from `from` on at which a disk is full; `to` if none is before. */
double capacity_first_full(const struct capacity_model *m, double from, double to);

#endif
