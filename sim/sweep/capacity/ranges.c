/* A figure gets a range if chance in the load (three standard deviations), the ends of segments,
 * the timing of snapshots or a small error in the export rate move it by more than an estimate may
 * err. */
#include "sim/sweep/capacity/forecast.h"

#define TOLERANCE 0.15   /* of a figure that has no range */
#define SPEED_ERROR 0.03 /* of the measured export rate over the load */
#define BACKPRESSURE_ERROR 0.1
#define HORIZON CAPACITY_HORIZON
#define SNAPSHOT_TIMINGS 10 /* that are tried at most */

/* Under backpressure, the load that is accepted changes as unfinished instances accumulate. */
static double speed_error(const struct capacity_model *m) {
    return SPEED_ERROR + least(m->rates->rejected, BACKPRESSURE_ERROR);
}

/* By which share the load in that time can differ from its average. */
static double chance_in(const struct capacity_model *m, double time) {
    return 3 / square_root(most(1, time * m->rates->instances));
}

/* --- full disks without an outage ------------------------------------------------------------- */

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
    double logs = m->room - capacity_snapshots_peak(m, full - m->period / 2);
    return f->is_overloaded ? full : least(full, logs / m->rates->replicas / m->rates->log_bytes);
}

static void widen(const struct capacity_model *m, struct capacity_forecast *f) {
    double chance = 1 + chance_in(m, deciding_time(m, f));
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

/* --- the other figures ------------------------------------------------------------------------ */

/* A difference of less than `unit` does not matter. A range is never narrower than the tolerance of
 * a figure without one. */
static struct capacity_range range_of(double value, double low, double high, double unit) {
    double tolerance = most(TOLERANCE * value, unit);
    if (value == CAPACITY_NEVER) {
        return (struct capacity_range){true, low, CAPACITY_NEVER};
    }
    return (struct capacity_range){most(value - low, high - value) > tolerance,
                                   most(0, least(low, value - tolerance)),
                                   high < HORIZON ? most(high, value + tolerance) : CAPACITY_NEVER};
}

/* By how much logs of that size can differ: each by one segment, and all by chance. */
static double spread_of(const struct capacity_model *m, double bytes) {
    double replicas = m->rates->replicas, held = most(0, bytes / replicas - 2 * m->segment);
    return replicas * (m->segment + held * least(1, chance_in(m, held / m->rates->log_bytes)));
}

/* The model takes the longest wait for an acknowledgement, which a run need not meet. */
static struct capacity_range size_range(const struct capacity_model *m, double snapshots,
                                        double size, double worst) {
    double empty = 2 * m->segment * m->rates->replicas;
    double waiting = (m->lag + m->wait) * m->rates->log_bytes * m->rates->replicas;
    struct capacity_range range =
        range_of(size, size - waiting - spread_of(m, size - snapshots), worst, m->segment);
    range.low = least(size, most(range.low, empty));
    range.high = worst;
    return range;
}

/* With a high load and slow exporters if `sign` is 1, and the opposite if it is -1. */
static double catch_up_with(const struct capacity_model *m, double sign, double backlog,
                            double idle) {
    struct capacity_rates rates = *m->rates;
    struct capacity_model other = *m;
    double chance = 1 + chance_in(m, backlog), load = sign > 0 ? chance : 1 / chance;
    rates.records *= load;
    rates.buffered /= load;
    rates.exported *= 1 - sign * speed_error(m);
    other.rates = &rates;
    if (rates.exported <= rates.records) {
        return HORIZON;
    }
    return most(0, capacity_catch_up(&other, backlog, idle) + sign * CAPACITY_RETRY / 2);
}

/* Full disks end the backlog early, and may keep the load away while exporters catch up. If some
 * brokers fill up later, the estimate is higher, and is as uncertain as that for large disks. */
static void add_catch_up_ranges(const struct capacity_model *m, struct capacity_forecast *f) {
    double low = catch_up_with(m, -1, f->outage, 0), high = catch_up_with(m, 1, f->outage, 0);
    f->ranges[CAPACITY_CATCH_UP_WITH_ROOM] =
        range_of(f->catch_up_with_room, low, high, CAPACITY_RETRY);
    if (f->peak > m->room) {
        struct capacity_range lasts = f->ranges[CAPACITY_LONGEST_OUTAGE];
        double backlog = least(f->outage, lasts.high);
        low = catch_up_with(m, -1, least(f->outage, lasts.low), HORIZON);
        high = f->is_unguarded ? HORIZON
                               : most(catch_up_with(m, 1, backlog, 0),
                                      least(high, f->catch_up * high / f->catch_up_with_room));
    }
    if (f->catch_up != CAPACITY_UNKNOWN) {
        f->ranges[CAPACITY_CATCH_UP] = range_of(f->catch_up, low, high, CAPACITY_RETRY);
    }
}

void capacity_forecast_ranges(const struct capacity_model *m, struct capacity_forecast *f) {
    if (f->steady >= 0) {
        f->ranges[CAPACITY_STEADY] = size_range(m, f->snapshots, f->steady, f->steady_at_most);
    }
    if (f->exact_peak >= 0) {
        f->ranges[CAPACITY_EXACT_PEAK] = size_range(m, f->snapshots, f->exact_peak, f->peak);
    }
    if (f->longest_outage > 0) {
        double growth = m->rates->replicas * m->rates->log_bytes, longest = f->longest_outage;
        double spread = spread_of(m, m->room - f->snapshots) / growth;
        double low = f->steady_at_most > m->room ? 0 : longest - spread;
        f->ranges[CAPACITY_LONGEST_OUTAGE] =
            range_of(longest, low, longest + spread, CAPACITY_RETRY);
    }
    if (f->catch_up_with_room >= 0) {
        add_catch_up_ranges(m, f);
    }
}
