/* See segment_ends.h. */
#include "sim/run/segment_ends.h"

#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"
#include "waggle/management.h"

#include <stdlib.h>

constexpr uint32_t ROOM_STREAM = 0x5e9e0000;
constexpr uint32_t SCALES = 8;
/* A compaction keeps 100 entries before the snapshot, which is a few entries behind the log. */
constexpr wg_index ENTRIES_NEEDED = 110;

enum room_site { ROOM_SCALE, ROOM_TIME };

struct sim_segment_ends {
    struct sim_cluster *c;
    wg_time *full_after; /* by partition - 1: since t0; NULL = the log starts empty */
    wg_index *firsts;    /* by replica: where its log began at the demand; 0 = none was made */
};

/* The room is measured in the time that the load takes to fill it. It is independent of the load
 * and the faults, so that it stays when a scenario is shrunk. Most loads are much shorter than a
 * snapshot period, so short times are the most likely. */
static wg_time *choose_rooms(struct sim_cluster *c) {
    wg_time *rooms = sim_must_alloc(c->partition_count * sizeof *rooms);
    struct sim_stream stream;
    sim_stream_init(&stream, c->choices, SIM_CONCERN_SCHEDULE, ROOM_STREAM);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        int64_t most = c->scenario->cluster.snapshot_period / WG_SECOND >>
                       sim_choose(&stream, ROOM_SCALE, SCALES);
        rooms[i] = (most - sim_between(&stream, ROOM_TIME, 0, most)) * WG_SECOND;
    }
    return rooms;
}

struct sim_segment_ends *sim_segment_ends_new(struct sim_cluster *c) {
    const struct sim_scenario *scenario = c->scenario;
    if (scenario->old.whole_segments) {
        return nullptr;
    }
    bool is_partly_used = scenario->has_any_phase && !sim_has_small_segments(&scenario->cluster);
    struct sim_segment_ends *ends = sim_must_alloc(sizeof *ends);
    *ends = (struct sim_segment_ends){
        .c = c,
        .full_after = is_partly_used ? choose_rooms(c) : nullptr,
        .firsts = sim_must_zeros((size_t)c->broker_count * c->partition_count * sizeof(wg_index))};
    return ends;
}

void sim_segment_ends_free(struct sim_segment_ends *ends) {
    if (ends != nullptr) {
        free(ends->full_after);
        free(ends->firsts);
        free(ends);
    }
}

static wg_index *first_of(const struct sim_segment_ends *ends, wg_node_id node, wg_partition_id p) {
    return &ends->firsts[((size_t)node * ends->c->partition_count) + p - 1];
}

static void end_only_segment(const struct sim_cluster *c, wg_node_id node, wg_partition_id p) {
    if (c->brokers[node]->node != nullptr &&
        sim_gauge_log_extent(c->judges, node, p).second_segment == 0) {
        wg_node_end_segment(c->brokers[node]->node, p);
    }
}

/* A broker that was down at that time follows when it is back. */
void sim_segment_ends_tick(struct sim_segment_ends *ends) {
    if (ends == nullptr || ends->full_after == nullptr) {
        return;
    }
    const struct sim_cluster *c = ends->c;
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        const struct wg_partition_options *o = &c->partitions[p - 1];
        for (uint32_t m = 0; m < o->member_count && c->now - c->t0 >= ends->full_after[p - 1];
             m++) {
            if (sim_gauge_log_extent(c->judges, o->members[m], p).first == 1) {
                end_only_segment(c, o->members[m], p);
            }
        }
    }
}

static bool backups_never_release(const struct sim_store_options *store) {
    return store->continuous != 0 && store->every == 0;
}

/* With continuous backups it takes another backup, so an earlier compaction must do. */
bool sim_segment_ends_demand_compaction(struct sim_segment_ends *ends) {
    if (ends == nullptr) {
        return false;
    }
    const struct sim_cluster *c = ends->c;
    const struct sim_store_options *store = &c->scenario->cluster.store;
    if (c->scenario->workload_count == 0 || backups_never_release(store) ||
        (store->continuous != 0 && sim_has_compacted(c))) {
        return false;
    }
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        const struct wg_partition_options *o = &c->partitions[p - 1];
        for (uint32_t m = 0; m < o->member_count; m++) {
            wg_node_id node = o->members[m];
            *first_of(ends, node, p) = sim_gauge_log_extent(c->judges, node, p).first;
            end_only_segment(c, node, p);
        }
    }
    return true;
}

/* Whether a replica has not compacted since the demand, and has fewer entries than that after its
 * first segment. */
static bool has_uncompacted_log(const struct sim_segment_ends *ends, wg_index entries) {
    const struct sim_cluster *c = ends->c;
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        const struct wg_partition_options *o = &c->partitions[p - 1];
        for (uint32_t m = 0; m < o->member_count; m++) {
            struct sim_log_extent log = sim_gauge_log_extent(c->judges, o->members[m], p);
            if (log.first != 0 && log.first == *first_of(ends, o->members[m], p) &&
                c->brokers[o->members[m]]->node != nullptr &&
                (log.second_segment == 0 || log.last - log.second_segment < entries)) {
                return true;
            }
        }
    }
    return false;
}

bool sim_segment_ends_lack_entries(const struct sim_segment_ends *ends) {
    return ends != nullptr && has_uncompacted_log(ends, ENTRIES_NEEDED);
}

bool sim_segment_ends_await_compaction(const struct sim_segment_ends *ends) {
    return ends != nullptr && has_uncompacted_log(ends, UINT64_MAX);
}

bool sim_has_compacted(const struct sim_cluster *c) {
    return sim_judges_evaluations(c->judges, "compaction") > 0;
}

/* NULL if the scenario allows a compaction. */
static const char *why_compaction_is_off(const struct sim_cluster *c) {
    const struct sim_scenario *scenario = c->scenario;
    if (c->run->brief || scenario->verify == SIM_VERIFY_BRIEF) {
        return "no log was compacted, because `verify` is `brief`";
    }
    if (scenario->old.whole_segments) {
        return "no log was compacted in the recorded run";
    }
    return backups_never_release(&scenario->cluster.store)
               ? "the log waited for a continuous backup; set `cluster.backup.every`"
               : nullptr;
}

void sim_note_missing_compaction(const struct sim_cluster *c) {
    if (sim_has_compacted(c) || sim_workload_counters(c->workload).instances_created == 0 ||
        sim_judges_violation_count(c->judges) > 0) {
        return;
    }
    const char *reason = why_compaction_is_off(c);
    if (reason == nullptr) {
        sim_judges_not_checked_because(c->judges, SIM_UNCHECKED_NOT_COMPACTED, -1,
                                       "no log was compacted", 1);
    } else if (c->scenario->cluster.preset != SIM_PRESET_SMALL) { /* not a card's short cases */
        sim_judges_not_checked_because(c->judges, SIM_UNCHECKED_COMPACTION_OFF, -1, reason, 1);
    }
}
