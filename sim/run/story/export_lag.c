/* Keeps the last samples of each partition's export lag (see export_lag.h). */
#include "sim/run/story/export_lag.h"

#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/story/delays.h"

#include <stdlib.h>

#define LATE_TICKS 3u
#define OUTDATED_TICKS 30u
#define TICKS_KEPT 64u
#define CLEARLY_BUSIER 2 /* times */

struct tick {
    struct sim_lag_sample sample;
    wg_position committed;
    uint32_t instances; /* of all exporters, opened so far */
};

struct sim_export_lag {
    const struct sim_cluster *c;
    struct tick (*ticks)[TICKS_KEPT]; /* a ring for each partition */
    uint64_t count;
};

struct sim_export_lag *sim_export_lag_new(const struct sim_cluster *c) {
    struct sim_export_lag *lag = sim_must_zeros(sizeof *lag);
    lag->c = c;
    lag->ticks = sim_must_zeros(c->partition_count * sizeof *lag->ticks);
    for (uint32_t i = 0; i < c->partition_count * TICKS_KEPT; i++) {
        lag->ticks[i / TICKS_KEPT][i % TICKS_KEPT].sample.exporter = -1;
    }
    return lag;
}

void sim_export_lag_free(struct sim_export_lag *lag) {
    free(lag->ticks);
    free(lag);
}

static struct tick *tick_of(const struct sim_export_lag *lag, wg_partition_id p, uint32_t ago) {
    return &lag->ticks[p - 1][(lag->count + TICKS_KEPT - ago) % TICKS_KEPT];
}

static wg_position position_of(const struct sim_cluster *c, wg_partition_id p, uint32_t e) {
    return sim_judges_owes(c->judges, p, e) ? sim_gauge_export(c->judges, p, e).position
                                            : WG_POSITION_MAX;
}

/* Exporters of a partition take turns, so all fall behind with one that fails or is slow. Of those
 * that are about as far behind as the last, that one is the cause. While they catch up together,
 * the `previous` cause remains it, unless another exporter is clearly busier. */
static int32_t cause_of(const struct sim_cluster *c, wg_partition_id p, wg_position lowest,
                        int32_t previous) {
    wg_position up_to = lowest + (sim_judges_last_position(c->judges, p) - lowest) / 4;
    int32_t refuser = sim_judges_refuser(c->judges, p), cause = -1;
    wg_time most = -1;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        wg_time busy = (int32_t)e == refuser ? WG_TIME_NEVER : sim_delays_busy(c->delays, p, e);
        busy = (int32_t)e == previous && previous != refuser ? CLEARLY_BUSIER * busy + 1 : busy;
        if (position_of(c, p, e) <= up_to && busy > most) {
            cause = (int32_t)e;
            most = busy;
        }
    }
    return cause;
}

/* The exporter at that position that is not in the configuration; -1 = none. */
static int32_t removed_holder(const struct sim_cluster *c, wg_partition_id p, wg_position lowest) {
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        if (position_of(c, p, e) == lowest && sim_judges_is_held_for(c->judges, p, e)) {
            return (int32_t)e;
        }
    }
    return -1;
}

/* Of the director on the broker where the exporter was opened last; NULL if that is down. */
static const struct wg_exporter_metrics *director_of(const struct sim_cluster *c, wg_partition_id p,
                                                     uint32_t exporter) {
    const struct wg_node *leader = c->brokers[sim_gauge_export(c->judges, p, exporter).node]->node;
    return leader == NULL ? NULL : wg_node_exporter_metrics(leader, p);
}

static struct tick measure(const struct sim_cluster *c, wg_partition_id p) {
    struct tick tick = {.sample = {.lowest = WG_POSITION_MAX, .exporter = -1},
                        .committed = sim_judges_last_position(c->judges, p)};
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        wg_position position = position_of(c, p, e);
        tick.sample.lowest = position < tick.sample.lowest ? position : tick.sample.lowest;
        tick.instances += sim_gauge_export(c->judges, p, e).instances;
    }
    return tick;
}

static void sample_partition(struct sim_export_lag *lag, wg_partition_id p) {
    const struct tick *before = tick_of(lag, p, 1), *earlier = tick_of(lag, p, LATE_TICKS);
    struct tick *now = tick_of(lag, p, 0);
    *now = measure(lag->c, p);
    if (now->sample.lowest >= earlier->committed || now->sample.lowest >= now->committed) {
        return;
    }
    int32_t exporter = removed_holder(lag->c, p, now->sample.lowest);
    if (exporter >= 0) {
        now->sample.exporter = exporter;
        now->sample.removed = true;
        return;
    }
    exporter = cause_of(lag->c, p, now->sample.lowest, before->sample.exporter);
    const struct wg_exporter_metrics *director = director_of(lag->c, p, (uint32_t)exporter);
    bool changes_leader = director == NULL || now->instances != earlier->instances;
    bool refuses = sim_judges_refuser(lag->c->judges, p) == exporter;
    if (changes_leader && !refuses) {
        now->sample.exporter = before->sample.exporter;
        now->sample.paused = before->sample.paused;
        now->sample.removed = before->sample.removed;
    } else {
        now->sample.exporter = exporter;
        now->sample.paused = director != NULL && director->state != WG_EXPORTING;
    }
}

void sim_export_lag_tick(struct sim_export_lag *lag) {
    lag->count++;
    for (wg_partition_id p = 1; p <= lag->c->partition_count; p++) {
        sample_partition(lag, p);
    }
}

struct sim_lag_sample sim_export_lag_now(const struct sim_export_lag *lag, wg_partition_id p) {
    return tick_of(lag, p, 0)->sample;
}

struct sim_lag_sample sim_export_lag_at(const struct sim_export_lag *lag, wg_partition_id p,
                                        wg_position position) {
    uint32_t ago = 0;
    while (ago + 1 < TICKS_KEPT && tick_of(lag, p, ago)->sample.lowest > position) {
        ago++;
    }
    return tick_of(lag, p, ago)->sample;
}

bool sim_export_lag_is_outdated(const struct sim_export_lag *lag, wg_partition_id p,
                                wg_position position) {
    return tick_of(lag, p, 0)->sample.exporter < 0 &&
           tick_of(lag, p, OUTDATED_TICKS)->sample.lowest > position;
}
