/* What stands in the way of a replica's compaction: what it knew to be committed when, since when
 * its services run, and whether its disk had room for the snapshots that it tried to take. For
 * disk_room.c, which says what a full disk is due to.
 *
 * Memory: 16 bytes per second of the retention bound, at most 1024 of them, and 48 bytes per
 * replica. */
#ifndef SIM_JUDGES_MODELS_DISK_ROOM_H
#define SIM_JUDGES_MODELS_DISK_ROOM_H

#include "sim/base/facts.h"
#include "sim/base/grow.h"
#include "waggle/trace.h"

struct sim_judges;

struct judge_room {
    struct judge_deque known; /* struct judge_room_sample: of each second in which it was told */
    wg_time next_look;
    wg_time refused;   /* when there was no room for a file of the snapshot that it took last */
    bool was_refused;
};

struct judge_room_sample {
    wg_time until; /* the second that it stands for */
    wg_index commit; /* the last one in it */
};

void judge_room_init(struct sim_judges *b);
void judge_room_free(struct sim_judges *b);
struct judge_canon;
/* The highest command whose results are in the log up to `index`, which a replay that far has
 * processed. WG_POSITION_NONE = none, or forgotten because no disk holds an entry that low. */
wg_position judge_processed_by(const struct judge_canon *canon, wg_index index);

/* Handlers: DISK_REFUSED; COMMIT, SNAPSHOT and SNAPSHOT_RECEIVED. */
void judge_room_fact(struct sim_judges *b, const struct sim_fact *fact);
void judge_room_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);

#endif
