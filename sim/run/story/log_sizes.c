/* Keeps of each replica the moment at which its log was largest: by segments, then by entries.
 *
 * A peak comes just before a compaction, and its size depends on what the compaction before it had
 * to keep. So the hold of a snapshot counts from the compaction that follows it. */
#include "sim/run/story/log_sizes.h"

#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/story/export_lag.h"

#include <stdlib.h>
#include <string.h>

#define COMPACTED_WITHIN WG_SECOND /* of its snapshot, if there is anything to delete */

struct hold {
    uint64_t bytes;
    int32_t exporter; /* -1: the replica's exporter positions were outdated */
    bool paused, removed;
    bool continuous; /* not an exporter: no backup contained these bytes yet */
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
    struct hold hold;                 /* that the log's present size is due to */
    struct hold next_hold;            /* of the last snapshot */
    wg_time snapshot_at;
    struct peak peak;
};

struct sim_log_sizes {
    const struct sim_cluster *c;
    struct replica *replicas;
    struct sim_export_lag *lag;
    uint64_t peak;
};

struct sim_log_sizes *sim_log_sizes_new(const struct sim_cluster *c) {
    struct sim_log_sizes *sizes = sim_must_zeros(sizeof *sizes);
    sizes->c = c;
    sizes->replicas =
        sim_must_zeros((size_t)c->broker_count * c->partition_count * sizeof *sizes->replicas);
    sizes->lag = sim_export_lag_new(c);
    return sizes;
}

void sim_log_sizes_free(struct sim_log_sizes *sizes) {
    free(sizes->replicas);
    sim_export_lag_free(sizes->lag);
    free(sizes);
}

static struct replica *replica_of(const struct sim_log_sizes *sizes, wg_node_id node,
                                  wg_partition_id p) {
    return &sizes->replicas[(size_t)node * sizes->c->partition_count + p - 1];
}

struct sim_log_size sim_log_size(const struct sim_log_sizes *sizes, wg_node_id node,
                                 wg_partition_id p) {
    const struct sim_cluster *c = sizes->c;
    struct sim_log_size size = {.allocated = replica_of(sizes, node, p)->allocated,
                                .used = sim_gauge_log_used(c->judges, node, p),
                                .holder = -1};
    if (size.used == 0 && sim_member_bit(&c->partitions[p - 1], node) == 0) {
        size.allocated = 0; /* the replica has left */
    }
    struct sim_lag_sample lag = sim_export_lag_now(sizes->lag, p);
    if (lag.exporter >= 0) {
        size.held = sim_gauge_log_behind(c->judges, node, p, lag.lowest);
        size.holder = lag.paused ? (int32_t)c->scenario->exporter_count : lag.exporter;
    }
    return size;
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

static void look_at(struct sim_log_sizes *sizes, wg_node_id node, wg_partition_id p) {
    const struct wg_node *broker = sizes->c->brokers[node]->node;
    struct replica *replica = replica_of(sizes, node, p);
    struct wg_partition_view view;
    if (broker == NULL || wg_node_glance(broker, p, &view) != WG_OK || view.log_bytes == 0) {
        return;
    }
    bool compacted = view.first_index != replica->first_index;
    bool kept_all = replica->next_hold.bytes > replica->hold.bytes &&
                    sizes->c->now > replica->snapshot_at + COMPACTED_WITHIN;
    if (compacted || kept_all) {
        replica->hold = replica->next_hold;
    }
    bool changed = view.log_bytes != replica->allocated || view.last_index != replica->last_index;
    replica->allocated = view.log_bytes;
    replica->first_index = view.first_index;
    replica->last_index = view.last_index;
    if (changed && replica->allocated >= replica->peak.allocated &&
        sizes->c->scenario_end == NULL) {
        note_peak(sizes, node, p);
    }
}

void sim_log_sizes_measure(struct sim_log_sizes *sizes) {
    const struct sim_cluster *c = sizes->c;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        for (uint32_t i = 0; i < c->partitions[p - 1].member_count; i++) {
            look_at(sizes, c->partitions[p - 1].members[i], p);
        }
    }
}

void sim_log_sizes_tick(struct sim_log_sizes *sizes) {
    sim_export_lag_tick(sizes->lag);
    sim_log_sizes_measure(sizes);
}

/* A rename comes from inside the engine's step, where the log still counts the segment. */
void sim_log_sizes_fact(struct sim_log_sizes *sizes, const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_DISK_RENAMED) {
        wg_partition_id p = sim_gauge_segment_partition(fact->ptr);
        if (p >= 1 && p <= sizes->c->partition_count) {
            look_at(sizes, fact->node, p);
        }
        return;
    }
    for (wg_partition_id p = 1; p <= sizes->c->partition_count; p++) {
        look_at(sizes, fact->node, p);
    }
}

void sim_log_sizes_snapshot(struct sim_log_sizes *sizes, wg_node_id node,
                            const struct wg_claim *claim) {
    const struct sim_judges *judges = sizes->c->judges;
    wg_partition_id p = claim->partition;
    struct replica *replica = replica_of(sizes, node, p);
    wg_position processed = (wg_position)claim->c, exported = (wg_position)claim->d;
    exported = exported > 0 ? exported : 0;
    struct sim_lag_sample lag = sim_export_lag_at(sizes->lag, p, exported);
    bool outdated = sim_export_lag_is_outdated(sizes->lag, p, exported);
    if (outdated) {
        lag = (struct sim_lag_sample){.exporter = -1};
    }
    exported = lag.lowest > exported ? lag.lowest : exported;
    look_at(sizes, node, p);
    replica->snapshot_at = sizes->c->now;
    replica->next_hold = (struct hold){0};
    if (claim->kind == WG_CLAIM_SNAPSHOT && (lag.exporter >= 0 || outdated) &&
        exported < processed) {
        uint64_t bytes = sim_gauge_log_behind(judges, node, p, exported) -
                         sim_gauge_log_behind(judges, node, p, processed);
        replica->next_hold = (struct hold){bytes, lag.exporter, lag.paused, lag.removed, false};
    }
    wg_position backed_up = sim_gauge_backed_up(judges, p);
    if (sizes->c->scenario->cluster.store.continuous != 0 && backed_up < exported &&
        backed_up < processed) {
        uint64_t bytes = sim_gauge_log_behind(judges, node, p, backed_up) -
                         sim_gauge_log_behind(judges, node, p, processed);
        replica->next_hold = (struct hold){.bytes = bytes, .exporter = -1, .continuous = true};
    }
}

uint64_t sim_log_sizes_peak(const struct sim_log_sizes *sizes) {
    return sizes->peak;
}

void sim_log_sizes_fill(const struct sim_log_sizes *sizes, struct wg_result_retention *entry) {
    const struct sim_cluster *c = sizes->c;
    const struct peak *peak = &replica_of(sizes, entry->broker, entry->partition)->peak;
    uint64_t held = peak->hold.bytes < peak->used ? peak->hold.bytes : peak->used;
    bool by_exporter = held > 0 && peak->hold.exporter >= 0;
    entry->log_bytes_peak = peak->allocated;
    entry->used_bytes_final = sim_gauge_log_used(c->judges, entry->broker, entry->partition);
    entry->peak = (struct wg_result_peak){
        .known = true,
        .at_ns = peak->at - c->t0,
        .used_bytes = peak->used,
        .held_bytes = by_exporter ? held : 0,
        .held_by = by_exporter ? strdup(c->exporters[peak->hold.exporter].id) : NULL,
        .outdated_bytes = by_exporter || peak->hold.continuous ? 0 : held,
        .unsaved_bytes = peak->hold.continuous ? held : 0,
        .removed = by_exporter && peak->hold.removed,
        .paused = peak->hold.paused,
        .backup = peak->backup};
}
