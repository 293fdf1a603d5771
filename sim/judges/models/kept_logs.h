/* Up to where a replica's log may not be cut because it is kept for a backup: by the broker's own
 * claims. Judge backup-reserved sees to it that they are kept; judges of what should have gone ask
 * here.
 *
 * Memory: 136 bytes per replica. */
#ifndef SIM_JUDGES_MODELS_KEPT_LOGS_H
#define SIM_JUDGES_MODELS_KEPT_LOGS_H

#include "sim/base/facts.h"
#include "waggle/trace.h"

struct sim_judges;

#define JUDGE_KEPT_PERIODS 8U

struct judge_kept {
    uint32_t count; /* backups that something is kept for now */
    struct {
        wg_index lowest;           /* entries up to here could go all the while */
        wg_time until;             /* 0 = unused */
    } periods[JUDGE_KEPT_PERIODS]; /* newest first; the last one includes all older ones */
};

void judge_kept_init(struct sim_judges *b);
/* The last entry that might have been cut at any time from `since` on; UINT64_MAX = any. */
wg_index judge_kept_from(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                         wg_time since);

/* Handlers. */
void judge_kept_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);
void judge_kept_end(struct sim_judges *b, const struct sim_fact *fact);

#endif
