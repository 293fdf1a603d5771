/* Snapshots that are whole on a disk, but of which the replica has not told: the process was killed
 * before the end of the job that persisted them, or the last step failed and so did the removal. The
 * next process finds such a snapshot and starts with it, so judges count it from then on.
 *
 * A replica may also tell of one too late: its snapshot director is at it on a slow disk while raft
 * receives and installs a newer one. Judges take the newer one for the latest then.
 *
 * Memory: six snapshot ids per replica (in struct judge_replica). */
#ifndef SIM_JUDGES_MODELS_UNANNOUNCED_SNAPSHOTS_H
#define SIM_JUDGES_MODELS_UNANNOUNCED_SNAPSHOTS_H

#include "sim/base/facts.h"
#include "waggle/trace.h"

#include <stdbool.h>

struct judge_path;
struct judge_replica;
struct sim_judges;

/* Handlers of DISK_RENAMED, DISK_REMOVED, BROKER_START. */
void judge_unclaimed_renamed(struct sim_judges *b, const struct sim_fact *fact);
void judge_unclaimed_removed(struct sim_judges *b, const struct sim_fact *fact);
void judge_unclaimed_started(struct sim_judges *b, const struct sim_fact *fact);
/* The replica has reported `snapshot`. A newer one that it is installing stays unreported. */
void judge_unclaimed_reported(struct judge_replica *replica);
/* DISK_DAMAGED of a file that is no segment: a snapshot that rots while its broker is down is none for
 * the process that starts on it, although its files lie there. */
void judge_unclaimed_damaged(struct sim_judges *b, const struct sim_fact *fact);
/* Whether that file's snapshot is among the corrupted ones; with NULL, whether any is. */
bool judge_is_damaged_snapshot(const struct judge_replica *replica, const struct judge_path *path);
/* After a power loss: the newest whole one on the disk, also if it had been removed again and only the
 * removal was lost. */
void judge_unclaimed_recheck(struct sim_judges *b, wg_node_id node, wg_partition_id p);
/* Whether the claim tells of a snapshot that was whole on the disk before the latest one was, which
 * was claimed first. */
bool judge_is_overtaken(const struct sim_judges *b, wg_node_id node,
                        const struct wg_claim *claim);

#endif
