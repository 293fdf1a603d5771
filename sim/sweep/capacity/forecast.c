/* The model of a broker's disk.
 *
 * Every log grows at the same constant rate. A snapshot deletes the whole segments before the
 * exported position that its replica knows. A log has the segment that it writes to, and an empty
 * one in reserve. */
#include "sim/sweep/capacity/forecast.h"

#include "sim/base/memory.h"
#include "sim/run/cluster/costs.h"
#include "sim/run/story/backlogs.h"
#include "sim/sweep/capacity/numbers.h"
#include "sim/sweep/capacity/variant.h"

#include <stdlib.h>

#define MIB 1048576.0
#define DAY 86400.0
#define LONGEST_RUN (30 * DAY)   /* that a scenario can describe */
#define LONGEST_OUTAGE (36500 * DAY)
#define RETRY_INTERVAL 10.0      /* at which the director repeats a failing export */
#define FIRST_SNAPSHOT 57.5      /* a minute after the brokers start, which is before time 0 */
#define SIMULTANEOUS 5.0         /* snapshots that are closer together */
#define MARGIN 1.02              /* for the error of the measured rates, where that is unsafe */
#define FILL_STEPS 400u

/* The steady peak of the logs on the fullest broker. */
struct peak {
    double logs;
    double at;  /* it recurs once a snapshot period */
    double gap; /* for which no replica of that broker has taken a snapshot by then */
};

struct model {
    const struct sim_cluster_options *cluster;
    const struct capacity_rates *rates;
    double segment, period, room; /* `room`: what a broker can use before its disk is full */
    double leader_lag, follower_lag; /* of the exported position that a replica knows */
    double leaders;                  /* among the broker's replicas */
    double sized_at;
    struct peak peak;
};

static double seconds(wg_time time) {
    return (double)time / 1e9;
}

/* Not rounded. */
static double segments_in(const struct model *m, double time) {
    return time * m->rates->log_bytes / m->segment;
}

/* The most that a replica allocates for that much of the log. */
static double log_at_most(const struct model *m, double time) {
    return (round_up(segments_in(m, time)) + 2) * m->segment;
}

static double snapshots_at(const struct model *m, double time) {
    return m->rates->snapshot_bytes + m->rates->snapshot_growth * most(0, time);
}

/* A replica deletes its old snapshot only after it has written the new one. */
static double snapshots_peak(const struct model *m, double time) {
    return snapshots_at(m, time) * (1 + 1.0 / m->rates->replicas);
}

/* --- without an outage ------------------------------------------------------------------------ */

/* With all replicas holding the log for that long, on top of what they know to be exported. */
static double logs_at_most(const struct model *m, double time) {
    return m->leaders * log_at_most(m, time + m->leader_lag) +
           (m->rates->replicas - m->leaders) * log_at_most(m, time + m->follower_lag);
}

/* Seconds from the last snapshot of a replica that takes one at `first` until `at`; never 0. */
static double snapshot_age(const struct model *m, double first, double at) {
    double age = m->period * fraction((at - first) / m->period + 2);
    return age > SIMULTANEOUS ? age : age + m->period;
}

/* The logs of a broker are largest just before one of its replicas takes a snapshot. */
static struct peak peak_before(const struct model *m, uint32_t broker, double at) {
    uint32_t factor = m->cluster->replication_factor;
    struct peak peak = {.logs = 0, .at = at, .gap = m->period};
    for (uint32_t i = 0; i < m->cluster->partitions * factor; i++) {
        if (capacity_broker_of(m->cluster, i / factor, i % factor) == broker) {
            double age = snapshot_age(m, m->rates->first_snapshots[i], at);
            peak.logs += log_at_most(m, age + (i % factor == 0 ? m->leader_lag : m->follower_lag));
            peak.gap = least(peak.gap, age);
        }
    }
    return peak;
}

static struct peak steady_peak(const struct model *m) {
    if (m->rates->first_snapshots == NULL) {
        return (struct peak){logs_at_most(m, m->period), FIRST_SNAPSHOT, m->period};
    }
    uint32_t factor = m->cluster->replication_factor;
    struct peak highest = {0, 0, 0};
    for (uint32_t i = 0; i < m->cluster->partitions * factor; i++) {
        struct peak peak = peak_before(m, capacity_broker_of(m->cluster, i / factor, i % factor),
                                       m->rates->first_snapshots[i]);
        bool is_higher = peak.logs > highest.logs ||
                         (peak.logs == highest.logs && peak.gap > highest.gap);
        highest = is_higher ? peak : highest;
    }
    return highest;
}

/* --- the exact run ---------------------------------------------------------------------------- */

/* Long enough for the steady peak to occur. Where a log has few segments, that needs a snapshot
 * period in which it crosses one more segment boundary than it usually does. */
static double warm_up_time(const struct model *m) {
    double span = segments_in(m, m->period + m->follower_lag);
    double periods = span >= 10 ? 1 : least(12, 2 / most(0.01, fraction(span)));
    double time = m->period * (1 + most(periods, 1.5));
    return most(least(most(time, 1.1 / segments_in(m, 1) + m->period), 7 * DAY), m->sized_at);
}

/* The outage ends just before a snapshot, which cannot delete anything yet. If possible it also
 * begins so late in a segment that the log needs as many of them as it can. */
static double worst_outage_start(const struct model *m, double outage) {
    double first = m->peak.at - m->peak.gap - 4 - outage;
    first += m->period * round_up((warm_up_time(m) - first) / m->period);
    double span = segments_in(m, outage + m->peak.gap + 4);
    double tries = span >= 30 ? 0 : most(8, 1 / segments_in(m, m->period));
    for (uint32_t i = 0; i < tries && first + i * m->period < 8 * DAY; i++) {
        double at = first + i * m->period;
        double offset = fraction(segments_in(m, at - m->leader_lag / 2));
        if (offset < 0.95 && offset + fraction(span) > 1.05) {
            return round_down(at);
        }
    }
    return round_down(first);
}

/* --- with an outage --------------------------------------------------------------------------- */

/* The first time at which the disk is full if, from `start` on, that share of the log is kept. */
static double time_to_fill(const struct model *m, double start, double kept_share) {
    double offset = fraction(segments_in(m, start - m->leader_lag / 2));
    double low = 0, high = LONGEST_OUTAGE;
    while (high - low > 0.1) {
        double time = (low + high) / 2;
        double held = kept_share * time + m->leader_lag / 2;
        double logs = (round_down(offset + segments_in(m, held)) + 2) * m->segment;
        double used = logs * m->rates->replicas + snapshots_at(m, start + time - m->period / 2);
        *(used > m->room ? &high : &low) = time;
    }
    return low;
}

/* `backlog`: seconds of load. None is added for the first `idle` seconds after the outage. */
static double time_to_catch_up(const struct model *m, double backlog, double idle) {
    double written = m->rates->records, exported = m->rates->exported, wait = RETRY_INTERVAL / 2;
    double records = written * (backlog + most(0, wait - idle));
    double without_load = most(0, idle - wait);
    if (records <= exported * without_load) {
        return wait + records / exported;
    }
    records -= exported * without_load + written * most(0, SIM_LATE_SECONDS - m->leader_lag);
    return wait + without_load + most(0, records) / (exported - written);
}

/* --- with an outage that fills the disks ------------------------------------------------------ */

/* A partition rejects commands once its leader's disk is full. If instead a majority cannot add a
 * segment, it stalls: the leader accepts commands that it cannot commit. */
enum progress { WRITES, STALLS, REJECTS };

struct filling {
    enum progress progress;   /* at the end of the outage */
    double writing, stalling; /* for how much of it */
};

/* `used`, `full` and `no_segment` are in seconds of one replica's log. */
static enum progress progress_of(const struct model *m, uint32_t partition, const double *used,
                                 double full, double no_segment) {
    uint32_t factor = m->cluster->replication_factor, with_room = 0;
    for (uint32_t i = 0; i < factor; i++) {
        with_room += used[capacity_broker_of(m->cluster, partition, i)] < no_segment;
    }
    if (used[capacity_broker_of(m->cluster, partition, 0)] >= full) {
        return REJECTS;
    }
    return with_room > factor / 2 ? WRITES : STALLS;
}

/* Partitions that a broker with fewer replicas leads go on after `first_full`. */
static void fill_disks(const struct model *m, double first_full, double outage,
                       struct filling *partitions) {
    const struct sim_cluster_options *cluster = m->cluster;
    double for_segment = most((double)cluster->min_free_replication, m->segment);
    double full = first_full * m->rates->replicas;
    double no_segment =
        full + ((double)sim_disk_reserve(cluster) - for_segment) / m->rates->log_bytes;
    double used[SIM_BROKERS_MAX] = {0};
    for (double left = outage; left > 0;) {
        bool writes = false;
        for (uint32_t p = 0; p < cluster->partitions; p++) {
            partitions[p].progress = progress_of(m, p, used, full, no_segment);
            writes = writes || partitions[p].progress == WRITES;
        }
        double step = writes ? least(left, most(0.1, first_full / FILL_STEPS)) : left;
        for (uint32_t p = 0; p < cluster->partitions; p++) {
            double written = partitions[p].progress == WRITES ? step : 0;
            partitions[p].writing += written;
            partitions[p].stalling += partitions[p].progress == STALLS ? step : 0;
            for (uint32_t i = 0; i < cluster->replication_factor; i++) {
                used[capacity_broker_of(cluster, p, i)] += written;
            }
        }
        left -= step;
    }
}

/* From the end of the outage until a snapshot frees some space on that broker. */
static double time_to_room(const struct model *m, uint32_t broker, double outage_end) {
    uint32_t factor = m->cluster->replication_factor, replicas = m->cluster->partitions * factor;
    double first = m->period, exporting = outage_end + RETRY_INTERVAL;
    for (uint32_t i = 0; m->rates->first_snapshots != NULL && i < replicas; i++) {
        /* NOLINTNEXTLINE(clang-analyzer-core.DivideZero): `replicas` is 0 if `factor` is */
        if (capacity_broker_of(m->cluster, i / factor, i % factor) == broker) {
            double age = snapshot_age(m, m->rates->first_snapshots[i], exporting);
            first = least(first, RETRY_INTERVAL + most(0, m->period - age));
        }
    }
    return first;
}

/* From the end of the outage until the partition takes load again. */
static double time_to_resume(const struct model *m, uint32_t partition, enum progress progress,
                             double outage_end) {
    if (progress == REJECTS) {
        return time_to_room(m, capacity_broker_of(m->cluster, partition, 0), outage_end);
    }
    double first = progress == STALLS ? m->period : 0;
    for (uint32_t i = 1; i < m->cluster->replication_factor; i++) {
        uint32_t follower = capacity_broker_of(m->cluster, partition, i);
        first = least(first, time_to_room(m, follower, outage_end));
    }
    return first;
}

/* The seconds of load that a stalled leader queues. Clients that get no response try the replicas
 * in turn, and backpressure limits what the leader accepts. */
static double queued_load(const struct model *m, double stalling) {
    const struct wg_limit_options *requests = &m->cluster->request_limit;
    double limit = sim_append_limit(m->cluster);
    if (requests->enabled != 0) {
        bool is_fixed = requests->algorithm == WG_LIMIT_FIXED;
        limit = least(limit, is_fixed ? requests->fixed : requests->initial);
    }
    double instances = m->rates->instances / m->cluster->partitions;
    return instances > 0 ? least(stalling / m->cluster->replication_factor, limit / instances) : 0;
}

/* That of the slowest partition. */
static double catch_up_from_full(const struct model *m, const struct capacity_forecast *f) {
    struct filling *partitions = sim_must_zeros(m->cluster->partitions * sizeof *partitions);
    double longest = 0;
    fill_disks(m, f->longest_outage, f->outage, partitions);
    for (uint32_t p = 0; p < m->cluster->partitions; p++) {
        const struct filling *own = &partitions[p];
        double idle = time_to_resume(m, p, own->progress, f->outage_at + f->outage);
        double queued = queued_load(m, own->stalling + (own->progress == STALLS ? idle : 0));
        longest = most(longest, time_to_catch_up(m, own->writing + queued, idle));
    }
    free(partitions);
    return longest;
}

/* --- the forecast ----------------------------------------------------------------------------- */

/* A watermark that the scenario leaves to its default grows with the disk. */
static double disk_for(const struct model *m, double peak) {
    double reserve = (double)sim_disk_reserve(m->cluster);
    if (m->cluster->min_free_processing == m->cluster->disk_bytes / 8) {
        reserve = most(reserve, least(2048 * MIB, peak / 7));
    }
    return round_up((peak + reserve) / MIB) * MIB;
}

static void forecast_outage(const struct model *m, struct capacity_forecast *f) {
    /* Until the next attempt to export, and then until the next snapshot, the log keeps growing. */
    double aftermath = RETRY_INTERVAL + m->period;
    bool fits = f->steady <= m->room;
    f->peak = logs_at_most(m, MARGIN * f->outage + aftermath) +
              snapshots_peak(m, f->outage_at + f->outage + aftermath);
    f->disk_needed = disk_for(m, f->peak);
    f->longest_outage = fits ? time_to_fill(m, f->outage_at, 1) : 0;
    double segment_time = 1 / segments_in(m, 1);
    f->safe_outage =
        most(0, f->longest_outage / MARGIN - aftermath - m->follower_lag - segment_time);
    f->fills_disk = f->outage > f->longest_outage;
    if (m->rates->exported == 0) {
        return;
    }
    f->catch_up = f->catch_up_with_room = time_to_catch_up(m, f->outage, 0);
    if (f->fills_disk) {
        f->catch_up = fits ? catch_up_from_full(m, f) : CAPACITY_UNKNOWN;
    }
}

static void forecast_overload(const struct model *m, struct capacity_forecast *f) {
    double kept_share = 1 - m->rates->exported / m->rates->records;
    f->steady = f->steady_at_most = f->peak = f->disk_needed = CAPACITY_NEVER;
    f->catch_up = f->catch_up_with_room = CAPACITY_NEVER;
    /* Between snapshots, the disk also holds what was exported since the last one. */
    double exported = (1 - kept_share) * (m->period + m->follower_lag - m->leader_lag);
    struct model rest = *m;
    rest.room -= exported * m->rates->log_bytes * m->rates->replicas;
    rest.leader_lag = 0;
    f->full_without_outage = most(time_to_fill(&rest, 0, kept_share),
                                  least(m->period, time_to_fill(m, 0, 1)));
    f->outage_at = 60;
}

static struct model model_of(const struct sim_scenario *scenario,
                             const struct capacity_rates *rates) {
    const struct sim_cluster_options *cluster = &scenario->cluster;
    struct model m = {
        .cluster = cluster,
        .rates = rates,
        .segment = cluster->segment_bytes,
        .period = seconds(cluster->snapshot_period),
        .room = (double)cluster->disk_bytes - (double)sim_disk_reserve(cluster),
        .leaders = round_down((double)rates->replicas / cluster->replication_factor),
        .sized_at = rates->snapshot_growth > 0 ? seconds(capacity_load_end(scenario)) : 0};
    m.sized_at = most(m.sized_at, rates->keeps_waiting ? 0 : rates->lifetime);
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        m.leader_lag = most(m.leader_lag, rates->exporters[e].lag);
        m.follower_lag = m.leader_lag + seconds(cluster->distribution_interval);
    }
    m.peak = steady_peak(&m);
    return m;
}

struct capacity_forecast capacity_forecast_of(const struct sim_scenario *scenario,
                                              const struct capacity_rates *rates, double outage) {
    const double unknown = CAPACITY_UNKNOWN;
    bool exports = scenario->exporter_count > 0;
    struct capacity_forecast f = {
        .outage = exports ? outage : 0, .steady = unknown, .steady_at_most = unknown,
        .snapshots = unknown, .longest_outage = unknown, .safe_outage = unknown,
        .full_without_outage = unknown, .catch_up = unknown, .catch_up_with_room = unknown,
        .peak = unknown, .disk_needed = unknown,
        .outage_at = 2 * seconds(scenario->cluster.snapshot_period)};
    if (rates->known) {
        struct model m = model_of(scenario, rates);
        const struct wg_write_limit_options *limit = &scenario->cluster.write_limit;
        f.sized_at = m.sized_at;
        f.snapshots = snapshots_at(&m, m.sized_at);
        f.steady = m.peak.logs + snapshots_peak(&m, m.sized_at);
        f.steady_at_most = logs_at_most(&m, m.period) + snapshots_peak(&m, m.sized_at);
        f.steady_at_most = most(f.steady, f.steady_at_most);
        f.outage_at = worst_outage_start(&m, f.outage);
        if (!exports) {
            f.peak = f.steady_at_most;
            f.disk_needed = disk_for(&m, f.peak);
        } else if (rates->exported > 0 && rates->exported <= rates->records) {
            forecast_overload(&m, &f);
        } else if (limit->enabled == 0 || limit->throttled == 0) {
            forecast_outage(&m, &f);
        }
    }
    f.outage_at = least(f.outage_at, LONGEST_RUN / 2);
    double after = 1.3 * most(0, f.catch_up_with_room) +
                   seconds(scenario->cluster.snapshot_period) + 30;
    f.load_until = least(LONGEST_RUN, round_up(f.outage_at + (exports ? f.outage + after : 0)));
    return f;
}

/* The new leader starts at the position that was distributed last. That is up to one interval old,
 * and was itself behind the records that the exporter had received. */
struct capacity_duplicates capacity_duplicates_of(const struct sim_scenario *scenario,
                                                  const struct capacity_rates *rates,
                                                  uint32_t exporter) {
    if (!rates->known || (rates->exported > 0 && rates->exported <= rates->records)) {
        return (struct capacity_duplicates){CAPACITY_UNKNOWN, CAPACITY_UNKNOWN};
    }
    double led = sim_partitions_led(&scenario->cluster);
    double window = rates->exporters[exporter].lag;
    window += seconds(scenario->cluster.distribution_interval);
    double records = window * led * rates->exporters[exporter].records;
    double instances = most(1, window * rates->instances), deviation = 1;
    while ((deviation + 1) * (deviation + 1) <= instances) {
        deviation++;
    }
    /* Arrivals are random: allow for three standard deviations. */
    return (struct capacity_duplicates){round_up(records / 2),
                                        round_up(records * (1 + 3 / deviation))};
}
