/* The model of a broker's disk.
 *
 * Every log grows at the same constant rate. A snapshot deletes the whole segments before the
 * exported position that its replica knows. A log has the segment that it writes to, and an empty
 * one in reserve. */
#include "sim/capacity/forecast.h"

#include "sim/capacity/numbers.h"
#include "sim/capacity/variant.h"
#include "sim/cluster/costs.h"
#include "sim/kernel/choice.h"
#include "sim/story/backlogs.h"

#define MIB 1048576.0
#define DAY 86400.0
#define LONGEST_RUN (30 * DAY)   /* that a scenario can describe */
#define LONGEST_OUTAGE (36500 * DAY)
#define RETRY_INTERVAL 10.0      /* at which the director repeats a failing export */
#define FIRST_SNAPSHOT 57.5      /* a minute after the brokers start, which is before time 0 */
#define SAMPLED_REPLICAS 12u
#define SAMPLED_BROKERS 8u
#define SAMPLES 64u

struct model {
    const struct sim_cluster_options *cluster;
    const struct capacity_rates *rates;
    double segment, period, room; /* `room`: what a broker can use before its disk is full */
    double leader_lag, follower_lag; /* of the exported position that a replica knows */
    double leaders;                  /* among the broker's replicas */
    double sized_at;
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

/* A replica takes its first snapshot after a random number of whole minutes. */
static uint32_t snapshot_phases(const struct model *m) {
    return m->period > 60 ? (uint32_t)round_up(m->period / 60) - 1 : 1;
}

/* The logs of one broker are largest just before one of its replicas takes a snapshot. */
static double logs_peak(const struct model *m, const double *phases, uint32_t count) {
    double peak = 0, leaders = round_down(m->leaders * count / m->rates->replicas + 0.5);
    for (uint32_t due = 0; due < count; due++) {
        double sum = 0;
        for (uint32_t i = 0; i < count; i++) {
            double age = phases[due] - phases[i];
            age = age > 0 ? age : age + m->period;
            sum += log_at_most(m, age + (i < leaders ? m->leader_lag : m->follower_lag));
        }
        peak = most(peak, sum);
    }
    return peak * m->rates->replicas / count;
}

/* The mean, over random snapshot times, of the peak on the fullest broker. */
static double typical_logs(const struct model *m) {
    uint32_t replicas = m->rates->replicas;
    uint32_t count = replicas < SAMPLED_REPLICAS ? replicas : SAMPLED_REPLICAS;
    uint32_t all = m->cluster->partitions * m->cluster->replication_factor;
    uint32_t brokers = all / replicas < SAMPLED_BROKERS ? all / replicas : SAMPLED_BROKERS;
    struct sim_choices *choices = sim_choices_new(1);
    struct sim_stream stream;
    sim_stream_init(&stream, choices, SIM_CONCERN_ENGINE, 0);
    double phases[SAMPLED_REPLICAS], total = 0;
    for (uint32_t sample = 0; sample < SAMPLES; sample++) {
        double peak = 0;
        for (uint32_t broker = 0; broker == 0 || broker < brokers; broker++) {
            for (uint32_t i = 0; i < count; i++) {
                phases[i] = 60.0 * sim_choose(&stream, 0, snapshot_phases(m));
            }
            peak = most(peak, logs_peak(m, phases, count));
        }
        total += peak;
    }
    sim_choices_free(choices);
    return total / SAMPLES;
}

/* With all replicas holding the log for that long, on top of what they know to be exported. */
static double logs_at_most(const struct model *m, double time) {
    return m->leaders * log_at_most(m, time + m->leader_lag) +
           (m->rates->replicas - m->leaders) * log_at_most(m, time + m->follower_lag);
}

/* --- the exact run ---------------------------------------------------------------------------- */

/* Long enough for the steady peak to occur. Where a log has few segments, that needs a snapshot
 * period in which it crosses one more segment boundary than it usually does. */
static double warm_up_time(const struct model *m) {
    double span = segments_in(m, m->period + m->follower_lag);
    double periods = span >= 10 ? 1 : least(12, 2 / most(0.01, fraction(span)));
    double time = 60.0 * snapshot_phases(m) + m->period * most(periods, 1.5);
    return most(least(most(time, 1.1 / segments_in(m, 1) + m->period), 7 * DAY), m->sized_at);
}

/* The outage ends just before a snapshot, which cannot delete anything yet. If possible it also
 * begins so late in a segment that the log needs as many of them as it can. */
static double worst_outage_start(const struct model *m, double outage) {
    double first = FIRST_SNAPSHOT - 4 - outage;
    first += m->period * round_up((warm_up_time(m) - first) / m->period);
    double span = segments_in(m, outage + m->period + 4);
    double tries = span >= 30 ? 0 : most(8, 1 / segments_in(m, m->period));
    for (double at = first; at < first + tries * m->period && at < 8 * DAY; at += m->period) {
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
    f->peak = logs_at_most(m, f->outage + aftermath) +
              snapshots_peak(m, f->outage_at + f->outage + aftermath);
    f->disk_needed = disk_for(m, f->peak);
    f->longest_outage = fits ? time_to_fill(m, f->outage_at, 1) : 0;
    f->safe_outage = most(0, f->longest_outage - aftermath - m->follower_lag - 1 / segments_in(m, 1));
    f->fills_disk = f->outage > f->longest_outage;
    if (m->rates->exported == 0) {
        return;
    }
    f->catch_up = f->catch_up_with_room = time_to_catch_up(m, f->outage, 0);
    if (f->fills_disk) {
        double idle = snapshot_phases(m) == 1 ? m->period : m->period / 2;
        f->catch_up = fits ? time_to_catch_up(m, f->longest_outage, idle) : CAPACITY_UNKNOWN;
    }
}

static void forecast_overload(const struct model *m, struct capacity_forecast *f) {
    double kept_share = 1 - m->rates->exported / m->rates->records;
    f->steady = f->steady_at_most = f->peak = f->disk_needed = CAPACITY_NEVER;
    f->catch_up = f->catch_up_with_room = CAPACITY_NEVER;
    /* Between snapshots, the disk also holds what was exported since the last one. */
    double exported = (1 - kept_share) * (m->period + m->follower_lag);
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
        f.steady = typical_logs(&m) + snapshots_peak(&m, m.sized_at);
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
