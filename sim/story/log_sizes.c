/* Keeps of each replica the moment at which its log was largest: by segments, then by entries.
 *
 * A log goes on growing from when an exporter lets go of it to the next snapshot. So a peak is put
 * down to the largest hold since the log was cut last, not to that of its own moment. */
#include "sim/story/log_sizes.h"

#include "sim/cluster/cluster.h"
#include "sim/judges/gauges.h"
#include "sim/story/delays.h"

#include <stdlib.h>
#include <string.h>

#define TICKS_KEPT 4u /* this one and three before */

struct hold {
    uint64_t bytes;
    int32_t exporter;
    bool paused;
};

struct peak {
    wg_time at;
    uint64_t allocated, used;
    struct hold hold;
    bool backup;
};

struct replica {
    uint64_t allocated;
    wg_index first_index, last_index; /* when it was looked at last */
    struct hold hold;                 /* the largest since it was cut */
    struct peak peak;
};

struct sim_log_sizes {
    const struct sim_cluster *c;
    struct replica *replicas;
    wg_position (*committed)[TICKS_KEPT]; /* by partition - 1, at the last ticks */
    uint64_t ticks, peak;
};

struct sim_log_sizes *sim_log_sizes_new(const struct sim_cluster *c) {
    struct sim_log_sizes *sizes = sim_must_zeros(sizeof *sizes);
    sizes->c = c;
    sizes->replicas =
        sim_must_zeros((size_t)c->broker_count * c->partition_count * sizeof *sizes->replicas);
    sizes->committed = sim_must_zeros(c->partition_count * sizeof *sizes->committed);
    return sizes;
}

void sim_log_sizes_free(struct sim_log_sizes *sizes) {
    free(sizes->replicas);
    free(sizes->committed);
    free(sizes);
}

static struct replica *replica_of(const struct sim_log_sizes *sizes, wg_node_id node,
                                  wg_partition_id p) {
    return &sizes->replicas[(size_t)node * sizes->c->partition_count + p - 1];
}

static wg_position position_of(const struct sim_cluster *c, wg_partition_id p, uint32_t e) {
    return sim_judges_owes(c->judges, p, e) ? sim_gauge_export(c->judges, p, e).position
                                            : WG_POSITION_MAX;
}

/* Exporters of a partition take turns, so all fall behind with one that fails or is slow. Of those
 * that are about as far behind as the last, that one is the holder. */
static int32_t holder_of(const struct sim_cluster *c, wg_partition_id p, wg_position lowest) {
    wg_position up_to = lowest + (sim_judges_last_position(c->judges, p) - lowest) / 4;
    int32_t refuser = sim_judges_refuser(c->judges, p), holder = -1;
    wg_time most = -1;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        wg_time busy = (int32_t)e == refuser ? WG_TIME_NEVER : sim_delays_busy(c->delays, p, e);
        if (position_of(c, p, e) <= up_to && busy > most) {
            holder = (int32_t)e;
            most = busy;
        }
    }
    return holder;
}

/* The position behind which exporters hold the partition's log; WG_POSITION_MAX = none does. */
static wg_position held_behind(const struct sim_log_sizes *sizes, wg_partition_id p) {
    const struct sim_cluster *c = sizes->c;
    wg_position lowest = WG_POSITION_MAX;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        wg_position position = position_of(c, p, e);
        lowest = position < lowest ? position : lowest;
    }
    bool late = lowest < sizes->committed[p - 1][(sizes->ticks + 1) % TICKS_KEPT] &&
                lowest < sim_judges_last_position(c->judges, p);
    return late ? lowest : WG_POSITION_MAX;
}

static bool is_paused(const struct sim_cluster *c, wg_partition_id p, uint32_t exporter) {
    const struct wg_node *leader = c->brokers[sim_gauge_export(c->judges, p, exporter).node]->node;
    const struct wg_exporter_metrics *metrics =
        leader == NULL ? NULL : wg_node_exporter_metrics(leader, p);
    return metrics != NULL && metrics->state != WG_EXPORTING;
}

struct sim_log_size sim_log_size(const struct sim_log_sizes *sizes, wg_node_id node,
                                 wg_partition_id p) {
    const struct sim_cluster *c = sizes->c;
    struct sim_log_size size = {.allocated = replica_of(sizes, node, p)->allocated,
                                .used = sim_gauge_log_used(c->judges, node, p),
                                .holder = -1};
    wg_position lowest = held_behind(sizes, p);
    if (lowest != WG_POSITION_MAX) {
        size.held = sim_gauge_log_behind(c->judges, node, p, lowest);
        size.holder = holder_of(c, p, lowest);
        if (is_paused(c, p, (uint32_t)size.holder)) {
            size.holder = (int32_t)c->scenario->exporter_count;
        }
    }
    return size;
}

static void note_hold(struct sim_log_sizes *sizes, wg_node_id node, wg_partition_id p,
                      wg_position lowest) {
    struct replica *replica = replica_of(sizes, node, p);
    uint64_t bytes = sim_gauge_log_behind(sizes->c->judges, node, p, lowest);
    if (bytes > replica->hold.bytes) {
        int32_t holder = holder_of(sizes->c, p, lowest);
        replica->hold = (struct hold){bytes, holder, is_paused(sizes->c, p, (uint32_t)holder)};
    }
}

static void note_peak(struct sim_log_sizes *sizes, wg_node_id node, wg_partition_id p) {
    const struct sim_cluster *c = sizes->c;
    struct replica *replica = replica_of(sizes, node, p);
    uint64_t used = sim_gauge_log_used(c->judges, node, p);
    if (replica->allocated > replica->peak.allocated || used > replica->peak.used) {
        replica->peak = (struct peak){c->now, replica->allocated, used, replica->hold,
                                      sim_gauge_backup_holds(c->judges, node, p)};
        sizes->peak = replica->allocated > sizes->peak ? replica->allocated : sizes->peak;
    }
}

static void look_at(struct sim_log_sizes *sizes, wg_node_id node, wg_partition_id p,
                    wg_position lowest) {
    const struct wg_node *broker = sizes->c->brokers[node]->node;
    struct replica *replica = replica_of(sizes, node, p);
    struct wg_partition_view view;
    if (broker == NULL || wg_node_glance(broker, p, &view) != WG_OK || view.log_bytes == 0) {
        return;
    }
    if (view.first_index != replica->first_index) {
        replica->hold = (struct hold){0};
    }
    if (lowest != WG_POSITION_MAX) {
        note_hold(sizes, node, p, lowest);
    }
    bool changed = view.log_bytes != replica->allocated || view.last_index != replica->last_index;
    replica->allocated = view.log_bytes;
    replica->first_index = view.first_index;
    replica->last_index = view.last_index;
    if (changed && replica->allocated >= replica->peak.allocated) {
        note_peak(sizes, node, p);
    }
}

void sim_log_sizes_tick(struct sim_log_sizes *sizes) {
    const struct sim_cluster *c = sizes->c;
    sizes->ticks++;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        sizes->committed[p - 1][sizes->ticks % TICKS_KEPT] = sim_judges_last_position(c->judges, p);
        wg_position lowest = held_behind(sizes, p);
        for (uint32_t i = 0; i < c->partitions[p - 1].member_count; i++) {
            look_at(sizes, c->partitions[p - 1].members[i], p, lowest);
        }
    }
}

uint64_t sim_log_sizes_peak(const struct sim_log_sizes *sizes) {
    return sizes->peak;
}

void sim_log_sizes_fill(const struct sim_log_sizes *sizes, struct wg_result_retention *entry) {
    const struct sim_cluster *c = sizes->c;
    const struct peak *peak = &replica_of(sizes, entry->broker, entry->partition)->peak;
    entry->log_bytes_peak = peak->allocated;
    entry->used_bytes_final = sim_gauge_log_used(c->judges, entry->broker, entry->partition);
    entry->peak = (struct wg_result_peak){
        .known = true,
        .at_ns = peak->at - c->t0,
        .used_bytes = peak->used,
        .held_bytes = peak->hold.bytes < peak->used ? peak->hold.bytes : peak->used,
        .held_by = peak->hold.bytes == 0 ? NULL : strdup(c->exporters[peak->hold.exporter].id),
        .paused = peak->hold.paused,
        .backup = peak->backup};
}
