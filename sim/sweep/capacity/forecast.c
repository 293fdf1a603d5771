/* Derives the figures from the model, and plans the exact run that confirms them. */
#include "sim/sweep/capacity/forecast.h"

#include "sim/run/cluster/costs.h"

#define MIB 1048576.0
#define DAY 86400.0
#define LONGEST_RUN (30 * DAY) /* that a scenario can describe */
#define LONGEST_OUTAGE CAPACITY_HORIZON
#define AFTER_SNAPSHOT 5.0 /* at which the outage of the exact run ends */
#define MOST_CYCLES 12.0
#define PREDICTABLE_SEGMENTS 7.0 /* after more, it is unknown when a segment ends */

static struct capacity_model with_outage(const struct capacity_model *m, double at, double outage) {
    struct capacity_model copy = *m;
    copy.outage_at = at;
    copy.outage_end = at + outage;
    return copy;
}

/* For which logs can keep growing after an outage. */
static double aftermath_of(const struct capacity_model *m, double outage) {
    double periods = 1 + round_up(capacity_upload_time(m, outage) / m->period);
    return CAPACITY_RETRY + m->wait + m->distribution + periods * m->period;
}

/* --- the exact run ---------------------------------------------------------------------------- */

/* In which disk use rises and falls once. */
static double cycle_of(const struct capacity_model *m) {
    return most(most(m->period, m->distribution), m->continuous ? m->backup_every : 0);
}

/* Long enough for the steady peak to occur. Where a log has few segments, that needs a cycle in
 * which it crosses one more segment boundary than it usually does. */
static double warm_up_time(const struct capacity_model *m) {
    double cycle = cycle_of(m), span = capacity_segments_in(m, cycle);
    double first = cycle + aftermath_of(m, 0) + m->period / 2;
    double cycles = span >= 10 ? 0 : least(MOST_CYCLES, (span >= 1 ? 20 : 2) / span);
    double time = most(first + cycles * cycle, 1.1 * cycle / span + m->period);
    return most(first, least(time, 7 * DAY));
}

static double logs_after(const struct capacity_model *m, double at, double outage) {
    struct capacity_model hit = with_outage(m, at, outage);
    return capacity_logs_between(&hit, at + outage, at + outage + aftermath_of(m, outage), 0);
}

/* The outage ends just after a snapshot, which could not delete anything. If possible it also
 * begins so late in a segment that the log needs as many of them as it can. */
static double worst_outage_start(const struct capacity_model *m, double earliest, double outage) {
    struct capacity_model smooth = *m;
    double lead = outage - AFTER_SNAPSHOT, first = earliest, highest = 0, at = earliest;
    smooth.segment = 1;
    while (at < earliest + m->period) {
        at = capacity_next_peak(m, at + lead) - lead;
        double logs = logs_after(&smooth, at, outage);
        first = logs > 1.0001 * highest ? at : first;
        highest = most(highest, logs);
    }
    double span = highest / m->rates->replicas / m->segment;
    double tries = span >= 30 ? 0 : most(8, 1 / capacity_segments_in(m, m->period));
    for (uint32_t i = 0; i < tries && first + i * m->period < 8 * DAY; i++) {
        at = first + i * m->period;
        double offset = fraction(capacity_segments_in(m, at - m->lag / 2 - m->wait));
        if (offset < 0.95 && offset + fraction(span) > 1.05) {
            return round_down(at);
        }
    }
    return round_down(first);
}

/* --- the figures ------------------------------------------------------------------------------ */

static double kept_free(uint64_t bytes, uint32_t share, double used) {
    return share == 0 ? (double)bytes : used * share / (1e6 - share);
}

/* A watermark grows with the disk if it is a percentage, or is left to its default. A scenario must
 * have room for four segments of each replica. */
double capacity_disk_for(const struct sim_cluster_options *cluster, uint32_t replicas,
                         double peak) {
    double segment = cluster->segment_bytes;
    double reserve =
        most(kept_free(cluster->min_free_processing, cluster->free_share_processing, peak),
             kept_free(cluster->min_free_replication, cluster->free_share_replication, peak));
    if (cluster->scales_free_space && cluster->min_free_processing == cluster->disk_bytes / 8) {
        reserve = most(reserve, least(2048 * MIB, peak / 7));
    }
    if (cluster->scales_free_space && cluster->min_free_replication == cluster->disk_bytes / 16) {
        reserve = most(reserve, least(1024 * MIB, peak / 15));
    }
    return round_up(most(peak + most(reserve, segment), 4 * segment * replicas) / MIB) * MIB;
}

static double peak_at_most(const struct capacity_model *m, double at, double outage) {
    double end = outage > 0 ? at + outage + aftermath_of(m, outage) : at;
    return capacity_logs_at_most(m, outage) + capacity_snapshots_peak(m, end);
}

static double safe_outage(const struct capacity_model *m, const struct capacity_forecast *f) {
    double low = 0, high = f->longest_outage;
    while (high - low > 1) {
        double outage = (low + high) / 2;
        *(peak_at_most(m, f->outage_at, outage) > m->room ? &high : &low) = outage;
    }
    return low;
}

static bool has_slow_backups(const struct capacity_model *m) {
    return capacity_upload_time(m, 0) > m->backup_every / 2;
}

/* The longest of the usual schedules with which the disks last; 0 if there is none. */
static double fitting_backup_interval(const struct capacity_model *m,
                                      const struct capacity_forecast *f) {
    static const double minutes[] = {1440, 720, 480, 360, 240, 180, 120, 60, 30, 15, 10, 5};
    struct capacity_model other = *m;
    for (size_t i = 0; i < sizeof minutes / sizeof minutes[0]; i++) {
        other.backup_every = 60 * minutes[i];
        if (!has_slow_backups(&other) && peak_at_most(&other, f->sized_at, f->outage) <= m->room) {
            return other.backup_every;
        }
    }
    return 0;
}

static double steady_logs(const struct capacity_model *m, double warm_up, double outage_at) {
    if (capacity_segments_in(m, outage_at) <= PREDICTABLE_SEGMENTS) {
        return capacity_logs_between(m, 0, outage_at, CAPACITY_EVEN_LOAD);
    }
    /* The busiest of several cycles lies between an average one and an unusually busy one. */
    double average = capacity_logs_between(m, 0, outage_at, 0);
    double busy = capacity_logs_between(m, 0, outage_at, warm_up > 4 * cycle_of(m) ? 2 : 1);
    return (average + busy) / 2;
}

static void forecast_steady(const struct capacity_model *m, struct capacity_forecast *f) {
    double warm_up = warm_up_time(m);
    f->outage_at = worst_outage_start(m, most(warm_up, f->sized_at), f->outage);
    f->steady = steady_logs(m, warm_up, f->outage_at) + capacity_snapshots_peak(m, f->sized_at);
    f->steady_at_most = most(f->steady, peak_at_most(m, f->sized_at, 0));
    double until = f->outage_at + (f->sized_at > m->period ? 2 * m->period : 0);
    double full = capacity_first_full(m, 0, until);
    if (f->steady > m->room && full < until) {
        f->full_without_outage = full;
    }
}

static void forecast_outage(const struct capacity_model *m, struct capacity_forecast *f) {
    struct capacity_model endless = with_outage(m, f->outage_at, LONGEST_OUTAGE);
    struct capacity_model hit = with_outage(m, f->outage_at, f->outage);
    bool fits = f->full_without_outage < 0;
    double logs = logs_after(m, f->outage_at, f->outage) - m->rates->replicas * m->segment / 2;
    if (capacity_segments_in(m, hit.outage_end) <= PREDICTABLE_SEGMENTS) {
        double end = hit.outage_end + aftermath_of(m, f->outage);
        logs = capacity_logs_between(&hit, hit.outage_end, end, CAPACITY_EVEN_LOAD);
    }
    double snapshots = capacity_snapshots_peak(m, hit.outage_end + m->period);
    f->exact_peak = most(f->steady, logs + snapshots);
    f->peak = most(f->exact_peak, peak_at_most(m, f->outage_at, f->outage));
    f->disk_needed = capacity_disk_for(m->cluster, m->rates->replicas, f->peak);
    f->longest_outage =
        fits ? capacity_first_full(&endless, f->outage_at, endless.outage_end) - f->outage_at : 0;
    f->safe_outage = safe_outage(m, f);
    f->fills_disk = f->outage > f->longest_outage;
    if (m->rates->exported == 0) {
        return;
    }
    f->catch_up = f->catch_up_with_room = capacity_catch_up(m, f->outage, 0);
    if (f->fills_disk && f->is_unguarded) {
        f->catch_up = CAPACITY_NEVER;
    } else if (f->fills_disk) {
        f->catch_up =
            fits ? capacity_catch_up_from_full(&hit, f->longest_outage) : CAPACITY_UNKNOWN;
    } else if (!f->is_unguarded && f->longest_outage < f->outage + f->catch_up) {
        f->catch_up = least(f->catch_up, capacity_catch_up_from_full(&hit, f->longest_outage));
    }
}

/* No disk is large enough. The exact run fills its disks before the outage. */
static void forecast_unbounded(const struct capacity_model *m, struct capacity_forecast *f) {
    f->steady = f->steady_at_most = f->peak = f->exact_peak = f->disk_needed = CAPACITY_NEVER;
    f->catch_up = f->catch_up_with_room = f->is_overloaded ? CAPACITY_NEVER : CAPACITY_UNKNOWN;
    f->full_without_outage = capacity_first_full(m, 0, LONGEST_OUTAGE);
    f->outage_at = round_up(1.25 * f->full_without_outage + m->period);
}

static void forecast_holders(const struct capacity_model *m, struct capacity_forecast *f) {
    double blocked = round_up(capacity_upload_time(m, 0) / m->period); /* snapshots, by a backup */
    f->held[CAPACITY_SNAPSHOTS] = (1 + blocked) * m->period;
    f->held[CAPACITY_EXPORTERS] = f->is_overloaded || capacity_log_is_held(m->rates)
                                      ? CAPACITY_NEVER
                                      : round_up(m->lag + m->wait + m->distribution);
    if (m->continuous) {
        double gap = capacity_backup_gap(m);
        f->held[CAPACITY_BACKUPS] = gap > 0 ? gap + capacity_upload_time(m, 0) : CAPACITY_NEVER;
        f->backup_every = fitting_backup_interval(m, f);
    }
}

static void forecast(const struct capacity_model *m, struct capacity_forecast *f) {
    const struct wg_write_limit_options *limit = &m->cluster->write_limit;
    bool throttles = limit->enabled != 0 && limit->throttled != 0;
    f->snapshots = capacity_snapshots_at(m, f->sized_at);
    f->rejects_from_start = capacity_use_between(m, 0, 0) > m->room;
    f->is_overloaded = m->speed <= 1;
    f->is_unguarded = m->cluster->min_free_processing < m->cluster->segment_bytes;
    forecast_holders(m, f);
    double state_fills = m->rates->state.growth > 0 ? capacity_first_full(m, 0, LONGEST_OUTAGE) : 0;
    f->full_in_years = state_fills >= CAPACITY_YEAR ? state_fills : 0;
    if ((f->is_overloaded && !throttles) || capacity_log_is_unbounded(m) ||
        (m->rates->state.growth > 0 && f->full_in_years == 0)) {
        forecast_unbounded(m, f);
        return;
    }
    f->has_slow_backups = has_slow_backups(m);
    if (f->has_slow_backups || f->is_overloaded) {
        f->held[f->is_overloaded ? CAPACITY_EXPORTERS : CAPACITY_BACKUPS] = CAPACITY_UNKNOWN;
        f->outage_at = round_up(MOST_CYCLES * most(m->period, m->backup_every));
        return;
    }
    forecast_steady(m, f);
    if (f->outage == 0) {
        f->peak = f->steady_at_most;
        f->disk_needed = capacity_disk_for(m->cluster, m->rates->replicas, f->peak);
    } else if (!throttles) {
        forecast_outage(m, f);
    }
}

struct capacity_forecast capacity_forecast_of(const struct sim_scenario *scenario,
                                              const struct capacity_rates *rates, double outage) {
    const double unknown = CAPACITY_UNKNOWN;
    double aftermath = in_seconds(scenario->cluster.snapshot_period);
    bool exports = scenario->exporter_count > 0;
    struct capacity_forecast f = {
        .outage = exports ? outage : 0, .steady = unknown, .steady_at_most = unknown,
        .snapshots = unknown, .longest_outage = unknown, .safe_outage = unknown,
        .full_without_outage = unknown, .catch_up = unknown, .catch_up_with_room = unknown,
        .peak = unknown, .exact_peak = unknown, .disk_needed = unknown, .outage_at = 2 * aftermath};
    if (capacity_is_linear(rates)) {
        struct capacity_model m = capacity_model_of(scenario, rates);
        f.sized_at = capacity_sized_at(&m);
        forecast(&m, &f);
        if (f.full_without_outage > 0 && !f.rejects_from_start) {
            capacity_forecast_full_range(&m, &f);
        }
        capacity_forecast_ranges(&m, &f);
        aftermath = aftermath_of(&m, f.outage);
        capacity_model_done(&m);
    }
    f.is_shortened = f.outage_at > LONGEST_RUN / 2;
    f.outage_at = least(f.outage_at, LONGEST_RUN / 2);
    double after = 1.3 * most(0, f.catch_up_with_room) + aftermath + CAPACITY_RETRY;
    f.load_until = least(LONGEST_RUN, round_up(f.outage_at + (exports ? f.outage + after : 0)));
    return f;
}

/* The records of that time. Arrivals are random, so it allows for three standard deviations. */
static double at_most(const struct capacity_rates *rates, double time, double records) {
    return round_down(time * records * (1 + 3 / square_root(most(1, time * rates->instances))));
}

/* A follower that takes over starts at the position that was distributed last. With fewer than
 * three replicas, all the broker's partitions lose their leaders, and resume from a snapshot.
 * Either position was itself behind the records that the exporter had received. */
struct capacity_duplicates capacity_duplicates_of(const struct sim_scenario *scenario,
                                                  const struct capacity_rates *rates,
                                                  uint32_t exporter) {
    const struct sim_cluster_options *cluster = &scenario->cluster;
    const struct capacity_exporter_rates *own = &rates->exporters[exporter];
    bool needs_restart = cluster->replication_factor < 3;
    if (!rates->known || (rates->exported > 0 && rates->exported <= rates->records)) {
        return (struct capacity_duplicates){CAPACITY_UNKNOWN, CAPACITY_UNKNOWN, CAPACITY_UNKNOWN,
                                            needs_restart};
    }
    double age =
        in_seconds(needs_restart ? cluster->snapshot_period : cluster->distribution_interval);
    double records = own->records * (needs_restart ? rates->replicas : sim_partitions_led(cluster));
    double longest = age + own->lag + own->wait;
    double typical = longest - (age + own->lag + own->poll) / 2;
    /* After a full restart, the leader may be a follower whose snapshot has an old position. */
    wg_time distribution = cluster->replication_factor > 1 ? cluster->distribution_interval : 0;
    double oldest = in_seconds(cluster->snapshot_period + distribution) + own->lag + own->wait;
    return (struct capacity_duplicates){
        round_down(typical * records), at_most(rates, longest, records),
        at_most(rates, oldest, own->records * cluster->partitions), needs_restart};
}
