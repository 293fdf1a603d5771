/* How long exporters need for the backlog of an outage, also one that has filled the disks. */
#include "sim/sweep/capacity/forecast.h"

#include "sim/base/memory.h"
#include "sim/base/quorum.h"
#include "sim/run/story/backlogs.h"

#include <float.h>
#include <stdlib.h>

#define FILL_STEPS 400u

double capacity_catch_up(const struct capacity_model *m, double backlog, double idle) {
    double written = m->rates->records, exported = m->rates->exported, wait = CAPACITY_RETRY / 2;
    double buffered = most(0, m->rates->buffered - m->lag / 2);
    double records = written * most(0, backlog - buffered + most(0, wait - idle));
    double without_load = most(0, idle - wait);
    if (records <= exported * without_load) {
        return wait + records / exported;
    }
    records -= exported * without_load + written * most(0, SIM_LATE_SECONDS - m->lag);
    double last_bulk = most(0, m->lag - SIM_LATE_SECONDS) / 2;
    return wait + without_load + last_bulk + most(0, records) / (exported - written);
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
static enum progress progress_of(const struct capacity_model *m, uint32_t partition,
                                 const double *used, double full, double no_segment) {
    uint32_t factor = m->cluster->replication_factor, with_room = 0;
    for (uint32_t i = 0; i < factor; i++) {
        with_room += used[capacity_broker_of(m->cluster, partition, i)] < no_segment;
    }
    if (used[capacity_broker_of(m->cluster, partition, 0)] >= full) {
        return REJECTS;
    }
    return with_room >= sim_majority_of(factor) ? WRITES : STALLS;
}

static double fill_step(double first_full) {
    return most(0.1, first_full / FILL_STEPS);
}

/* Partitions that a broker with fewer replicas leads go on after `first_full`. */
static void fill_disks(const struct capacity_model *m, double first_full, double outage,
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
        double step = writes ? least(left, fill_step(first_full)) : left;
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
static double time_to_room(const struct capacity_model *m, uint32_t broker, double outage_end) {
    double first = CAPACITY_NEVER;
    for (uint32_t i = 0; i < m->replica_count; i++) {
        const struct capacity_replica *replica = &m->replicas[i];
        if (replica->broker == broker || m->rates->first_snapshots == NULL) {
            double time = capacity_release_after(m, replica, outage_end) - outage_end;
            first = first < 0 ? time : least(first, time);
        }
    }
    return first;
}

/* From the end of the outage until the partition takes load again. */
static double time_to_resume(const struct capacity_model *m, uint32_t partition,
                             enum progress progress, double outage_end) {
    if (progress == REJECTS || (progress == STALLS && m->cluster->replication_factor == 1)) {
        return time_to_room(m, capacity_broker_of(m->cluster, partition, 0), outage_end);
    }
    double first = progress == STALLS ? DBL_MAX : 0;
    for (uint32_t i = 1; i < m->cluster->replication_factor; i++) {
        uint32_t follower = capacity_broker_of(m->cluster, partition, i);
        first = least(first, time_to_room(m, follower, outage_end));
    }
    return first;
}

/* The seconds of load that a stalled leader queues. Clients that get no response try the replicas
 * in turn, and backpressure limits what the leader accepts. */
static double queued_load(const struct capacity_model *m, double stalling) {
    const struct wg_limit_options *requests = &m->cluster->request_limit;
    double limit = sim_append_limit(m->cluster);
    if (requests->enabled != 0) {
        bool is_fixed = requests->algorithm == WG_LIMIT_FIXED;
        limit = least(limit, is_fixed ? requests->fixed : requests->initial);
    }
    double instances = m->rates->instances / m->cluster->partitions;
    return instances > 0 ? least(stalling / m->cluster->replication_factor, limit / instances) : 0;
}

double capacity_catch_up_from_full(const struct capacity_model *m, double first_full) {
    struct filling *partitions = sim_must_zeros(m->cluster->partitions * sizeof *partitions);
    double longest = 0;
    /* If the disks fill up only after the outage, the load until then adds to the backlog. */
    double filling = most(m->outage_end - m->outage_at, first_full + 2 * fill_step(first_full));
    fill_disks(m, first_full, filling, partitions);
    for (uint32_t p = 0; p < m->cluster->partitions; p++) {
        const struct filling *own = &partitions[p];
        double idle = time_to_resume(m, p, own->progress, m->outage_end);
        double queued = queued_load(m, own->stalling + (own->progress == STALLS ? idle : 0));
        longest = most(longest, capacity_catch_up(m, own->writing + queued, idle));
    }
    free(partitions);
    return longest;
}
