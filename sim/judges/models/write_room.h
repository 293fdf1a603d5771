/* Whether a partition's log had room for commands from other partitions. Flow control drops those
 * that it refuses, and their sender repeats them only much later. A checker that waits for such
 * commands keeps this in its state.
 *
 * Memory: 520 bytes per partition. */
#ifndef SIM_JUDGES_MODELS_WRITE_ROOM_H
#define SIM_JUDGES_MODELS_WRITE_ROOM_H

#include "waggle/ids.h"

#include <stdbool.h>

struct sim_judges;
struct judge_entry;

#define JUDGE_ROOM_COMMITS 64u

struct judge_write_room {
    wg_time full_at; /* when the log last had no room for another batch; 0 = never */
    wg_time committed_at[JUDGE_ROOM_COMMITS]; /* of its last entries, by index */
};

void judge_write_room_committed(const struct sim_judges *b, struct judge_write_room *room,
                                const struct judge_entry *entry);
void judge_write_room_written(const struct sim_judges *b, struct judge_write_room *room,
                              wg_node_id node, wg_partition_id p, const struct judge_entry *entry);
static inline bool judge_had_write_room(const struct judge_write_room *room, wg_time since) {
    return room->full_at == 0 || room->full_at <= since;
}

/* Whether a write limit is configured, or an operator has changed that broker's. */
bool judge_limits_writes(const struct sim_judges *b, wg_node_id node);
/* Whether its change of role waits for an exporter call, or for a thread that other calls keep. */
bool judge_role_waits_for_exporter(const struct sim_judges *b, wg_node_id node, wg_partition_id p);
/* Whether the partition has a leader that neither an operator nor a full disk stops. */
bool judge_is_processing(const struct sim_judges *b, wg_partition_id p);
/* Whether it also has no write limit, and has kept up with its load since then. */
bool judge_is_unhurried(const struct sim_judges *b, wg_partition_id p, wg_time since);

#endif
