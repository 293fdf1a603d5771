/* Measures whether a partition keeps up with its load, and records the causes COMMIT_LAG, BACKLOG,
 * LOG_FULL, THROTTLED and BEHIND. One command at a time is watched, from its processing until its
 * results are committed.
 *
 * Memory: about 600 bytes per partition. */
#ifndef SIM_JUDGES_MODELS_COMMIT_LAG_H
#define SIM_JUDGES_MODELS_COMMIT_LAG_H

#include "waggle/trace.h"

#include <stdbool.h>

struct sim_judges;
struct judge_entry;

#define JUDGE_PACE_COMMITS 64U

struct judge_pace {
    wg_position followed; /* highest command with committed follow-ups */
    wg_position watched;  /* command whose follow-ups are waited for; 0 = none */
    wg_time watched_since;
    wg_position latest; /* the last command that was processed; it is watched next */
    wg_time latest_since;
    wg_position queued;  /* a client's committed command that is watched until it has results */
    wg_time queued_since;
    wg_time full_at; /* the last LOG_FULL; 0 = never */
    wg_time next_look;
    wg_index looked_at;                       /* the commit index at the last look */
    wg_time committed_at[JUDGE_PACE_COMMITS]; /* of the last entries, by index */
    wg_time last_commit;   /* 0 = none */
    wg_time last_followup; /* of results of a command, 0 = none */
};

#define JUDGE_PACE_LATE (5 * WG_SECOND)

void judge_pace_init(struct sim_judges *b);
void judge_pace_free(struct sim_judges *b);
/* Whether entries wait, and none was committed in the last JUDGE_PACE_LATE. */
bool judge_pace_is_stuck(const struct sim_judges *b, wg_partition_id p);
/* Whether a write limit is configured, or an operator has changed that broker's. */
bool judge_limits_writes(const struct sim_judges *b, wg_node_id node);
/* Whether, in addition, a fault or a pause may let the exporters' backlog grow. */
bool judge_is_throttled(const struct sim_judges *b, wg_node_id node, wg_partition_id p);

/* Handlers. */
void judge_pace_look(struct sim_judges *b, wg_partition_id p);
void judge_pace_written(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                        const struct judge_entry *entry);
void judge_pace_processed(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);
void judge_pace_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry);

#endif
