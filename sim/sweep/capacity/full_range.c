/* The time until the disks are full becomes a range if chance in the load (three standard
 * deviations), the timing of snapshots or a small error in the export rate moves it by more than an
 * estimate may err. */
#include "sim/sweep/capacity/forecast.h"

#define TOLERANCE 0.15   /* of a figure that has no range */
#define SPEED_ERROR 0.03 /* of the measured export rate over the load */
#define BACKPRESSURE_ERROR 0.1
#define HORIZON (36500 * 86400.0)
#define SNAPSHOT_TIMINGS 10 /* that are tried at most */

/* Under backpressure, the load that is accepted changes as unfinished instances accumulate. */
static double speed_error(const struct capacity_model *m) {
    return SPEED_ERROR + least(m->rates->rejected, BACKPRESSURE_ERROR);
}

static double first_full_with(const struct capacity_model *m, double load_factor, double speed) {
    struct capacity_rates rates = *m->rates;
    struct capacity_model other = *m;
    rates.log_bytes *= load_factor;
    other.rates = &rates;
    other.speed = speed / load_factor;
    return capacity_first_full(&other, 0, HORIZON);
}

/* Whose arrivals fill the disks: those that are still in the logs, or all if a backlog grows. */
static double deciding_time(const struct capacity_model *m, const struct capacity_forecast *f) {
    double full = f->full_without_outage;
    double logs = m->room - capacity_snapshots_at(m, full - m->period / 2);
    return f->is_overloaded ? full : least(full, logs / m->rates->replicas / m->rates->log_bytes);
}

static void widen(const struct capacity_model *m, struct capacity_forecast *f) {
    double chance = 1 + 3 / square_root(most(1, deciding_time(m, f) * m->rates->instances));
    double rounding = 1 / m->rates->records; /* the export rate is in whole records */
    double slow = m->speed * (1 - speed_error(m));
    double fast = m->speed * (1 + speed_error(m)) + rounding;
    f->full_earliest = least(f->full_earliest, first_full_with(m, chance, slow));
    f->full_latest = most(f->full_latest, first_full_with(m, 1 / chance, fast));
}

/* With another seed, replicas take their first snapshots at other whole minutes of a period. */
static void widen_for_other_seeds(const struct capacity_model *m, struct capacity_forecast *f) {
    struct capacity_replica replicas[2];
    struct capacity_model other = *m;
    int64_t minutes = (m->cluster->snapshot_period - 1) / WG_MINUTE;
    int64_t count = minutes < SNAPSHOT_TIMINGS ? minutes : SNAPSHOT_TIMINGS;
    other.replicas = replicas;
    for (int64_t i = 0; count > 1 && i < count; i++) {
        int64_t minute = 1 + i * (minutes - 1) / (count - 1);
        capacity_align_snapshots(&other, in_seconds(minute * WG_MINUTE));
        widen(&other, f);
    }
}

void capacity_forecast_full_range(const struct capacity_model *m, struct capacity_forecast *f) {
    double full = f->full_without_outage, segment_time = 1 / capacity_segments_in(m, 1);
    double tolerance = most(TOLERANCE * full, most(CAPACITY_RETRY, segment_time));
    f->full_earliest = f->full_latest = full;
    widen(m, f);
    widen_for_other_seeds(m, f);
    f->is_borderline = most(full - f->full_earliest, f->full_latest - full) > tolerance;
    if (f->is_borderline) {
        /* A snapshot can also free one segment more or less. */
        f->full_earliest -= least(segment_time, TOLERANCE * f->full_earliest);
        f->full_latest += least(segment_time, TOLERANCE * f->full_latest);
    }
    f->full_latest = f->full_latest < HORIZON ? f->full_latest : CAPACITY_NEVER;
}
