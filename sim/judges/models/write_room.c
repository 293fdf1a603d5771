/* Whether a log had room for commands from other partitions (see write_room.h). */
#include "sim/judges/models/write_room.h"

#include "sim/judges/models/models.h"

void judge_write_room_committed(const struct sim_judges *b, struct judge_write_room *room,
                                const struct judge_entry *entry) {
    room->committed_at[entry->index % JUDGE_ROOM_COMMITS] = b->now;
}

/* A batch reaches the disk when Raft has time for it, and those before it may be committed by then,
 * always where there is one replica. Its timestamp tells when it was admitted. */
static bool took_last_place(const struct sim_judges *b, wg_node_id node,
                            const struct judge_write_room *room, const struct judge_entry *entry) {
    uint32_t limit = b->setup->append_limit;
    return entry->count > 0 && limit <= JUDGE_ROOM_COMMITS &&
           room->committed_at[(entry->index + 1 - limit) % JUDGE_ROOM_COMMITS] >
               judge_dated(b, node, entry->records[0].timestamp_ms);
}

void judge_write_room_written(const struct sim_judges *b, struct judge_write_room *room,
                              wg_node_id node, wg_partition_id p, const struct judge_entry *entry) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    if (replica->role == WG_ROLE_LEADER &&
        (entry->index >= replica->commit + b->setup->append_limit ||
         took_last_place(b, node, room, entry))) {
        room->full_at = b->now;
    }
}

bool judge_limits_writes(const struct sim_judges *b, wg_node_id node) {
    return b->setup->write_limit.enabled != 0 || b->brokers[node].write_limit.since_ms != 0;
}

bool judge_role_waits_for_exporter(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return judge_has_probe(b) && !judge_services_fit(b, node, p) &&
           b->setup->probe.waits_for_exporter(b->setup->probe.ctx, node, p);
}

bool judge_is_processing(const struct sim_judges *b, wg_partition_id p) {
    wg_node_id leader = judge_leader(b, p);
    return leader != WG_NODE_NONE &&
           !b->calm.processing_paused[judge_replica_number(b, leader, p)] &&
           (b->calm.brokers[leader].space & SIM_SPACE_NO_PROCESSING) == 0;
}

/* Nothing is committed while the followers' disks are full. */
static bool is_committing(const struct sim_judges *b, wg_partition_id p) {
    return judge_canon(b, p)->candidates.count == 0 ||
           b->paces[p - 1].last_commit > b->now - JUDGE_PACE_LATE;
}

bool judge_is_unhurried(const struct sim_judges *b, wg_partition_id p, wg_time since) {
    return judge_is_processing(b, p) && !judge_limits_writes(b, judge_leader(b, p)) &&
           is_committing(b, p) && judge_pace_kept_up(b, p, since);
}
