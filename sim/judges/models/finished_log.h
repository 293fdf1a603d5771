/* How far the log of each partition is done with, over time: processed, and acknowledged by every
 * exporter. From that follows what a replica may cut by now: everything is due one bound later,
 * after a snapshot period, a distribution interval and 15 s.
 *
 * Memory: twice 16 bytes per second of the bound, at most 1024 of each, per partition. */
#ifndef SIM_JUDGES_MODELS_FINISHED_LOG_H
#define SIM_JUDGES_MODELS_FINISHED_LOG_H

#include "sim/base/grow.h"
#include "waggle/trace.h"

struct judge_entry;
struct sim_judges;

struct judge_finished_sample {
    wg_time at;
    wg_index index; /* a snapshot taken then stands for at least that entry; 0 = none */
};

struct judge_finished {
    struct judge_deque samples; /* struct judge_finished_sample: of moments with a commit */
    struct judge_deque moves;   /* same, of moments in which a stored position moved */
    wg_time busy_since;         /* commits have gone on since */
    wg_time last_commit, next_look, next_move, last_move;
    wg_position followed;       /* highest command with committed follow-ups */
    wg_position backed_up;      /* continuous backups: highest confirmed checkpoint, 0 = none */
};

void judge_finished_init(struct sim_judges *b);
void judge_finished_free(struct sim_judges *b);
/* What was so then has had its effect by now. */
wg_time judge_finished_bound_ago(const struct sim_judges *b);
/* The latest sample; NULL = none yet. */
const struct judge_finished_sample *judge_finished_latest(const struct sim_judges *b,
                                                          wg_partition_id p);
/* The latest sample that is as old as the bound; NULL = none. */
const struct judge_finished_sample *judge_finished_due(const struct sim_judges *b,
                                                       wg_partition_id p);
/* The entry that a snapshot taken one bound ago stood for, commits or not; 0 = none. */
wg_index judge_finished_due_index(const struct sim_judges *b, wg_partition_id p);
/* The entry before the one that holds `position`; 0 = none, or forgotten: then all disks are far
 * beyond it. */
wg_index judge_finished_entry_before(const struct sim_judges *b, wg_partition_id p,
                                     wg_position position);

/* Handlers. */
void judge_finished_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry);
void judge_finished_stored(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);

#endif
