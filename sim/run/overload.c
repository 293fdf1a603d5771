/* Whether load and disks fit together (see fit.h). What the engine could have cut is the judges'
 * reckoning, not the engine's. */
#include "sim/run/overload.h"

#include "sim/judges/gauges.h"

#include <string.h>

static bool has_replica(const struct sim_broker *broker, wg_partition_id p) {
    return sim_member_bit(&broker->cluster->partitions[p - 1], broker->id) != 0;
}

static wg_partition_id withheld_on(const struct sim_cluster *c, const struct sim_broker *broker) {
    for (uint32_t i = 0; i < broker->partition_count; i++) {
        wg_partition_id p = broker->partitions[i].id;
        if (has_replica(broker, p) && sim_judges_export_stands_still(c->judges, p)) {
            return p;
        }
    }
    return 0;
}

static bool is_full(const struct sim_cluster *c, const struct sim_broker *broker) {
    const struct sim_cluster_options *options = &c->scenario->cluster;
    uint64_t free_bytes = sim_disk_free_bytes(broker->disk);
    return free_bytes < options->segment_bytes || free_bytes < options->min_free_replication;
}

static bool has_failed(const struct sim_broker *broker, wg_partition_id p) {
    struct wg_partition_view view;
    return broker->node != NULL && wg_node_glance(broker->node, p, &view) == WG_OK && view.failed;
}

/* Whether nothing can be committed in the partition for want of room, whoever is to blame for
 * that. */
static bool lacks_a_majority(const struct sim_cluster *c, wg_partition_id p) {
    const struct wg_partition_options *o = &c->partitions[p - 1];
    uint32_t able = 0;
    for (uint32_t m = 0; m < o->member_count; m++) {
        const struct sim_broker *broker = c->brokers[o->members[m]];
        able |= (uint32_t)(!is_full(c, broker) && !has_failed(broker, p)) << m;
    }
    return !sim_is_quorum(o, able);
}

/* The partition whose log the broker could have cut; 0 = none. A leader cannot while what it has
 * written waits for others who have no room: then it is their logs that count. Nobody can for whose
 * snapshots there was no room: the disk itself has seen them try. */
static wg_partition_id cuttable_on(const struct sim_cluster *c, const struct sim_broker *broker) {
    for (uint32_t i = 0; i < broker->partition_count; i++) {
        wg_partition_id p = broker->partitions[i].id;
        bool waits = sim_judges_waits_for_commit(c->judges, broker->id, p) && lacks_a_majority(c, p);
        if (!waits && sim_judges_cuttable(c->judges, broker->id, p) > 0 &&
            !sim_judges_had_no_room(c->judges, broker->id, p)) {
            return p;
        }
    }
    return 0;
}

struct waste {
    const struct sim_judges *judges;
    wg_node_id node;
    uint64_t bytes;
};

static void add_waste(void *ctx, const char *path, uint64_t size) {
    struct waste *waste = ctx;
    waste->bytes += sim_judges_is_waste(waste->judges, waste->node, path) ? size : 0;
}

/* Bytes that should have left the broker's disk. Less than a segment makes no difference. */
static uint64_t waste_on(const struct sim_cluster *c, const struct sim_broker *broker) {
    struct waste waste = {c->judges, broker->id, 0};
    sim_disk_cached_list(broker->disk, add_waste, &waste);
    return waste.bytes < c->scenario->cluster.segment_bytes ? 0 : waste.bytes;
}

/* Whether the broker's disk is full through no fault of the engine; if it is through one, `story`
 * says which. */
static bool is_kept_full(const struct sim_cluster *c, const struct sim_broker *broker, char *story,
                         size_t size) {
    wg_partition_id withheld = withheld_on(c, broker);
    wg_partition_id cuttable = withheld != 0 ? 0 : cuttable_on(c, broker);
    uint64_t waste = waste_on(c, broker);
    if (waste > 0) {
        snprintf(story, size, "the disk of broker %u is full, but %llu bytes of it are in files "
                              "that should have been deleted",
                 broker->id, (unsigned long long)waste);
    } else if (withheld != 0) {
        snprintf(story, size, "the disk of broker %u is full, but partition %u is not exporting",
                 broker->id, withheld);
    } else if (cuttable != 0) {
        snprintf(story, size,
                 "the disk of broker %u is full, but %u segments of partition %u could have been "
                 "deleted",
                 broker->id, sim_judges_cuttable(c->judges, broker->id, cuttable), cuttable);
    }
    return waste == 0 && withheld == 0 && cuttable == 0;
}

/* Whether so few replicas of the partition have room for another log segment that nothing can be
 * committed. */
static bool has_no_room(const struct sim_cluster *c, wg_partition_id p, char *story, size_t size) {
    const struct wg_partition_options *o = &c->partitions[p - 1];
    uint32_t full = 0;
    for (uint32_t m = 0; m < o->member_count; m++) {
        const struct sim_broker *broker = c->brokers[o->members[m]];
        full |= (uint32_t)(is_full(c, broker) && is_kept_full(c, broker, story, size)) << m;
    }
    if (full == 0 || sim_is_quorum(o, ~full)) {
        return false;
    }
    snprintf(story, size,
             "the disks of %u of the %u replicas of partition %u have no space for another log "
             "segment",
             sim_set_size(full), o->member_count, p);
    return true;
}

/* Whether the disk is too small for what must be kept on it. */
static bool is_too_small(const struct sim_cluster *c, wg_node_id node, char *story, size_t size) {
    const struct sim_broker *broker = node == WG_NODE_NONE ? NULL : c->brokers[node];
    if (broker == NULL || broker->node == NULL ||
        sim_disk_free_bytes(broker->disk) >= c->scenario->cluster.min_free_processing ||
        !is_kept_full(c, broker, story, size)) {
        return false;
    }
    snprintf(story, size, "the disk of broker %u is too small for the data that its replicas must "
                          "keep",
             broker->id);
    return true;
}

bool sim_overload_is_stuck(const struct sim_cluster *c, const struct sim_broker *broker,
                           char *story, size_t size) {
    bool full = is_full(c, broker) || sim_judges_rejects_writes(c->judges, broker->id);
    if (!full || !is_kept_full(c, broker, story, size)) {
        return false;
    }
    snprintf(story, size, "the disk of broker %u has no space for the entries or the snapshot that "
                          "it needs",
             broker->id);
    return true;
}

bool sim_overload_stops_broker(const struct sim_cluster *c, const struct sim_broker *broker,
                               char *story, size_t size) {
    return sim_overload_is_stuck(c, broker, story, size) ||
           is_too_small(c, broker->id, story, size);
}

/* The operator wipes a failed replica only when a majority of the others is up to date, which those
 * without space cannot become. The checker giving-up demands a cause for the failure itself. */
static bool cannot_be_repaired(const struct sim_cluster *c, wg_partition_id p, char *story,
                               size_t size) {
    const struct wg_partition_options *o = &c->partitions[p - 1];
    uint32_t failed = 0, stuck = 0;
    for (uint32_t m = 0; m < o->member_count; m++) {
        failed |= (uint32_t)has_failed(c->brokers[o->members[m]], p) << m;
    }
    for (uint32_t m = 0; m < o->member_count && failed > 0; m++) {
        const struct sim_broker *broker = c->brokers[o->members[m]];
        bool is_stuck = !has_failed(broker, p) && sim_overload_is_stuck(c, broker, story, size);
        stuck |= (uint32_t)is_stuck << m;
    }
    return stuck > 0 && !sim_is_quorum(o, ~(failed | stuck));
}

/* The partition on the broker's disk whose log an exporter keeps; 0 = none. */
static wg_partition_id held_on(const struct sim_cluster *c, const struct sim_broker *broker,
                               struct sim_log_holder *ret_holder) {
    for (uint32_t i = 0; i < broker->partition_count; i++) {
        if (has_replica(broker, broker->partitions[i].id) &&
            sim_judges_log_holder(c->judges, broker->partitions[i].id, ret_holder)) {
            return broker->partitions[i].id;
        }
    }
    return 0;
}

static void tell_holder(const struct sim_cluster *c, wg_node_id node, wg_partition_id p,
                        const struct sim_log_holder *holder, char *story, size_t size) {
    if (holder->refuses) {
        snprintf(story, size,
                 "the disk of broker %u is full because exporter \"%s\" fails or does not return, "
                 "which blocks partition %u",
                 node, c->exporters[holder->exporter].id, p);
        return;
    }
    char acknowledged[40] = "none of them";
    if (holder->acknowledged > 0) {
        snprintf(acknowledged, sizeof acknowledged, "only those up to %lld",
                 (long long)holder->acknowledged);
    }
    snprintf(story, size,
             "the disk of broker %u is full because exporter \"%s\" received the records of "
             "partition %u up to %lld and acknowledged %s",
             node, c->exporters[holder->exporter].id, p, (long long)holder->had, acknowledged);
}

bool sim_overload_is_held(const struct sim_cluster *c, wg_partition_id p, char *story, size_t size,
                     struct sim_log_holder *ret_holder) {
    const struct wg_partition_options *o = &c->partitions[p - 1];
    for (uint32_t m = 0; m < o->member_count; m++) {
        const struct sim_broker *broker = c->brokers[o->members[m]];
        bool full = is_full(c, broker) ||
                    sim_disk_free_bytes(broker->disk) < c->scenario->cluster.min_free_processing;
        wg_partition_id held = full ? held_on(c, broker, ret_holder) : 0;
        if (held != 0) {
            tell_holder(c, broker->id, held, ret_holder, story, size);
            return true;
        }
    }
    return false;
}

bool sim_overload_is_full(const struct sim_cluster *c, wg_partition_id p, char *story,
                          size_t size) {
    bool full = has_no_room(c, p, story, size) ||
                is_too_small(c, sim_cluster_leader(c, p), story, size) ||
                cannot_be_repaired(c, p, story, size);
    if (full && c->scenario->cluster.store.continuous != 0) {
        size_t used = strlen(story);
        snprintf(story + used, size - used,
                 ", and continuous backups hold the log after record %lld",
                 (long long)sim_gauge_backed_up(c->judges, p));
    }
    return full;
}

bool sim_overload_is_slow(const struct sim_cluster *c, wg_partition_id p, char *story,
                          size_t size) {
    if (!sim_judges_commits_lag(c->judges, p)) {
        return false;
    }
    snprintf(story, size,
             "commits in partition %u take more than 5 s: its disks or network links are too slow "
             "for its load", p);
    return true;
}

static void keep_largest(void *largest, const char *path, uint64_t size) {
    (void)path;
    *(uint64_t *)largest = size > *(uint64_t *)largest ? size : *(uint64_t *)largest;
}

/* Each chunk takes a round trip. The largest file is a lower bound of a snapshot's size. */
bool sim_overload_restarts_transfers(const struct sim_cluster *c, wg_partition_id p, char *story,
                                     size_t size) {
    const struct sim_cluster_options *o = &c->scenario->cluster;
    wg_node_id leader = sim_cluster_leader(c, p);
    uint64_t bytes = 0;
    char prefix[48];
    snprintf(prefix, sizeof prefix, "partitions/%u/snapshots/", p);
    if (leader != WG_NODE_NONE) {
        sim_disk_durable_list(c->brokers[leader]->disk, prefix, keep_largest, &bytes);
    }
    wg_time round_trip = 2 * (o->network.base + o->network.jitter);
    wg_time transfer = (wg_time)(bytes / o->snapshot_chunk_bytes) * round_trip;
    bool is_sending = sim_gauge_transfer_advanced(c->judges, p) > c->now - o->snapshot_period;
    if (!is_sending || transfer <= o->snapshot_period) {
        return false;
    }
    snprintf(story, size,
             "sending a snapshot takes about %lld s, and restarts with each new one; raise "
             "snapshotChunkSize or snapshotPeriod", (long long)(transfer / WG_SECOND));
    return true;
}
