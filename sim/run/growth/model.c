/* Every log grows at the same constant rate. A snapshot deletes the whole segments before the
 * exported position that its replica knows, and before the last continuous backup. A log has the
 * segment that it writes to, and an empty one in reserve. */
#include "sim/run/growth/model.h"

#include "sim/base/memory.h"
#include "sim/run/cluster/costs.h"

#include <stdlib.h>

#define ELECTION 2.5     /* for which followers have run at time 0, when the leaders start */
#define SNAPSHOT_TIME 0.0115 /* by which each snapshot delays the later ones */
#define BACKUP_CALLS 6       /* to the store, one after another */
#define SIMULTANEOUS 5.0 /* events that are closer together */
#define INSTANT 0.01
#define RATE_ERROR 0.02     /* of the measured rates */
#define RARE_DEVIATIONS 3.0 /* of the number of instances, which arrive at random */
#define UPLOAD_OVERHEAD 1.2 /* for reading the segments */
#define SCAN_PRECISION 2000 /* a long scan skips snapshots for one such part of its time so far */
#define AMPLE_SPEED 1e3     /* where the export rate is unknown */

/* The least that the broker with most replicas leads. */
static double leaders_of(const struct capacity_model *m) {
    return round_down((double)m->rates->replicas / m->cluster->replication_factor);
}

void capacity_align_snapshots(struct capacity_model *m, double first) {
    double leaders = leaders_of(m);
    m->replicas[0] = (struct capacity_replica){0, true, first, leaders};
    m->replicas[1] = (struct capacity_replica){0, false, first - ELECTION,
                                               m->rates->replicas - leaders};
    m->replica_count = 2;
}

/* Unless their times are known, all replicas of the fullest broker take snapshots at once. */
static void place_replicas(struct capacity_model *m) {
    uint32_t factor = m->cluster->replication_factor, count = m->cluster->partitions * factor;
    m->replicas = sim_must_zeros((count + 1) * sizeof *m->replicas);
    if (m->rates->first_snapshots != NULL) {
        for (uint32_t i = 0; i < count; i++) {
            m->replicas[m->replica_count++] =
                (struct capacity_replica){capacity_broker_of(m->cluster, i / factor, i % factor),
                                          i % factor == 0, m->rates->first_snapshots[i], 1};
        }
        return;
    }
    capacity_align_snapshots(m, least(60, m->period));
}

struct capacity_model capacity_model_of(const struct sim_scenario *scenario,
                                        const struct capacity_rates *rates) {
    const struct sim_cluster_options *cluster = &scenario->cluster;
    struct capacity_model m = {
        .cluster = cluster,
        .rates = rates,
        .segment = cluster->segment_bytes,
        .period = in_seconds(cluster->snapshot_period) + SNAPSHOT_TIME,
        .room = (double)cluster->disk_bytes - (double)sim_disk_reserve(cluster),
        .speed = rates->exported > 0 ? rates->exported / rates->records : AMPLE_SPEED,
        .backup_every = cluster->store.on != 0 ? in_seconds(cluster->store.every) : 0,
        .continuous = cluster->store.continuous != 0};
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        m.lag = m.speed > 1 ? most(m.lag, rates->exporters[e].lag) : 0;
        m.wait = most(m.wait, rates->exporters[e].wait);
    }
    if (scenario->exporter_count > 0 && cluster->replication_factor > 1) {
        m.distribution = in_seconds(cluster->distribution_interval);
    }
    place_replicas(&m);
    return m;
}

void capacity_model_done(struct capacity_model *m) {
    free(m->replicas);
}

double capacity_segments_in(const struct capacity_model *m, double time) {
    return time * m->rates->log_bytes / m->segment;
}

double capacity_snapshots_at(const struct capacity_model *m, double time) {
    const struct capacity_state *state = &m->rates->state;
    double ramp = state->open > 0 ? state->lifetime : 0;
    double settled = time >= ramp ? 1 : most(0, time) / most(ramp, INSTANT);
    return state->empty + (state->steady * settled) + (state->growth * most(0, time));
}

double capacity_snapshots_peak(const struct capacity_model *m, double time) {
    return capacity_snapshots_at(m, time) * (1 + (1.0 / m->rates->replicas));
}

double capacity_sized_at(const struct capacity_model *m) {
    const struct capacity_state *state = &m->rates->state;
    return state->growth > 0 ? most(CAPACITY_YEAR, state->settles_after) : state->settles_after;
}

bool capacity_log_is_unbounded(const struct capacity_model *m) {
    return capacity_log_is_held(m->rates) || (m->continuous && m->backup_every == 0);
}

/* --- what a replica keeps --------------------------------------------------------------------- */

static double last_tick(double first, double interval, double time) {
    return time < first ? first - interval
                        : first + interval * round_down((time - first) / interval);
}

static double acknowledged_at(const struct capacity_model *m, double time) {
    double usual = least(1, m->speed) * (time - m->lag - m->wait);
    double stopped = m->outage_at - m->lag / 2, resumed = m->outage_end + CAPACITY_RETRY / 2;
    if (m->outage_end == m->outage_at || time <= m->outage_at) {
        return usual;
    }
    double exporting = time - m->wait - resumed;
    double stored = exporting < 0 ? stopped : stopped + m->rates->buffered + exporting * m->speed;
    return least(usual, time < resumed ? stopped - m->wait : stored);
}

/* The time of the exporter positions that the replica has. */
static double known_at(const struct capacity_model *m, const struct capacity_replica *replica,
                       double time) {
    if (replica->leads || m->distribution == 0) {
        return time;
    }
    return last_tick(0, m->distribution, time);
}

double capacity_upload_time(const struct capacity_model *m, double behind) {
    if (m->backup_every == 0) {
        return 0;
    }
    double kept = most(behind + m->period, m->continuous ? m->backup_every : 0);
    const struct capacity_state *state = &m->rates->state;
    double bytes = kept * m->rates->log_bytes + (state->empty + state->steady) / m->rates->replicas;
    const struct sim_store_options *store = &m->cluster->store;
    bytes *= UPLOAD_OVERHEAD * sim_partitions_led(m->cluster);
    return bytes / (double)store->bytes_per_second +
           BACKUP_CALLS * in_seconds(store->latency.base + store->latency.jitter);
}

/* The position before which the replica has deleted its log. */
static double released_at(const struct capacity_model *m, const struct capacity_replica *replica,
                          double time) {
    double snapshot = last_tick(replica->first_snapshot, m->period, time), saved = 0;
    if (m->backup_every > 0 && snapshot > m->backup_every) {
        double backup = last_tick(0, m->backup_every, snapshot);
        double upload = capacity_upload_time(m, backup - acknowledged_at(m, backup));
        if (replica->leads && snapshot < backup + upload) { /* which keeps the previous snapshot */
            snapshot = last_tick(replica->first_snapshot, m->period, backup);
        }
        saved = last_tick(0, m->backup_every, snapshot - upload);
    }
    double exported = acknowledged_at(m, known_at(m, replica, snapshot));
    exported = capacity_log_is_held(m->rates) ? 0 : exported;
    return most(0, m->continuous ? least(exported, saved) : exported);
}

double capacity_release_after(const struct capacity_model *m,
                              const struct capacity_replica *replica, double outage_end) {
    double exporting = outage_end + CAPACITY_RETRY;
    double time = last_tick(replica->first_snapshot, m->period, exporting) + m->period;
    while (known_at(m, replica, time) < exporting) {
        time += m->period;
    }
    return time;
}

/* --- sizes ------------------------------------------------------------------------------------ */

/* The standard deviation of the load in that time, in seconds. */
static double deviation_in(const struct capacity_model *m, double time) {
    return time / square_root(most(1, time * m->rates->instances));
}

static double log_spanning(const struct capacity_model *m, double time) {
    return (round_up(capacity_segments_in(m, time)) + 2) * m->segment;
}

static double logs_at(const struct capacity_model *m, double time, double deviations) {
    double used[SIM_BROKERS_MAX] = {0}, highest = 0;
    for (uint32_t i = 0; i < m->replica_count; i++) {
        const struct capacity_replica *replica = &m->replicas[i];
        double released = released_at(m, replica, time), held = time - released;
        double closed = round_down(capacity_segments_in(m, time)) -
                        round_down(capacity_segments_in(m, released));
        double log = deviations < 0 ? (closed + 2) * m->segment
                                    : log_spanning(m, held + deviations * deviation_in(m, held));
        used[replica->broker] += replica->count * log;
        highest = most(highest, used[replica->broker]);
    }
    return highest;
}

static double use_at(const struct capacity_model *m, double time) {
    return logs_at(m, time, CAPACITY_EVEN_LOAD) + capacity_snapshots_peak(m, time - m->period / 2);
}

double capacity_next_peak(const struct capacity_model *m, double time) {
    double after = time + least(SIMULTANEOUS, m->period / 2), next = after + m->period;
    for (uint32_t i = 0; i < m->replica_count; i++) {
        next = least(next, last_tick(m->replicas[i].first_snapshot, m->period, after) + m->period);
    }
    return next - least(INSTANT, m->period / 4);
}

static double scan_step(const struct capacity_model *m, double from, double time, double to) {
    return least(to, capacity_next_peak(m, time + (time - from) / SCAN_PRECISION));
}

double capacity_logs_between(const struct capacity_model *m, double from, double to,
                             double deviations) {
    double highest = logs_at(m, from, deviations), time = from;
    while (time < to) {
        time = scan_step(m, from, time, to);
        highest = most(highest, logs_at(m, time, deviations));
    }
    return highest;
}

double capacity_use_between(const struct capacity_model *m, double from, double to) {
    return capacity_logs_between(m, from, to, CAPACITY_EVEN_LOAD) +
           capacity_snapshots_peak(m, to - m->period / 2);
}

double capacity_first_full(const struct capacity_model *m, double from, double to) {
    double low = from, high = from;
    while (high < to && use_at(m, high) <= m->room) {
        low = high;
        high = scan_step(m, from, high, to);
    }
    while (high - low > 0.1) {
        double time = (low + high) / 2;
        *(use_at(m, time) > m->room ? &high : &low) = time;
    }
    return high;
}

/* The write limit can reject the record that confirms a backup. */
double capacity_backup_gap(const struct capacity_model *m) {
    return (capacity_is_at_write_limit(m->cluster, m->rates) ? 2 : 1) * m->backup_every;
}

static double log_at_most(const struct capacity_model *m, double outage, bool leads) {
    double held = m->lag + m->wait + (outage > 0 ? outage + CAPACITY_RETRY : 0);
    double upload = capacity_upload_time(m, held);
    double blocked = leads ? m->period * round_up(upload / m->period) : 0; /* by a backup */
    double unsaved = capacity_backup_gap(m) + (m->backup_every < blocked ? blocked : upload);
    held = most(held + (leads ? blocked : m->distribution), m->continuous ? unsaved : 0);
    held += m->period;
    return log_spanning(m, held + most(RATE_ERROR * held, RARE_DEVIATIONS * deviation_in(m, held)));
}

double capacity_logs_at_most(const struct capacity_model *m, double outage) {
    double leader = log_at_most(m, outage, true), follower = log_at_most(m, outage, false);
    double leaders = leader > follower ? sim_partitions_led(m->cluster) : leaders_of(m);
    return leaders * leader + (m->rates->replicas - leaders) * follower;
}
