/* Why an exporter instance delivers records again: the event that lost the exporter's position.
 *
 * A follower that takes over has the position that the leader distributed last: a failover. A
 * process that started after the last instance ended has only the position in its snapshot, on
 * whichever broker it runs: a restart or a power loss. An instance that is replaced before it has
 * caught up passes its cause on for the records that it did not reach. */
#ifndef SIM_JUDGES_MODELS_REPEAT_CAUSES_H
#define SIM_JUDGES_MODELS_REPEAT_CAUSES_H

#include "sim/judges/judge.h"

struct judge_ledger;

/* Of one instance. Causes are enum sim_duplicate_cause. */
struct judge_repeats {
    uint32_t cause;           /* UNEXPLAINED for the first instance */
    wg_position up_to;        /* the highest position that had been delivered when it opened */
    uint32_t inherited_cause; /* of positions in (inherited_from, inherited_to] */
    wg_position inherited_from, inherited_to;
};

/* Of one exporter and partition. */
struct judge_repeat_history {
    struct judge_repeats last; /* of the instance that opened last */
    bool ended, lost_power;    /* its process has, and how */
    wg_time ended_at;
    bool restored;             /* the cluster was, since it opened */
    wg_position delivered;     /* the highest position so far */
};

/* An instance opens on that broker; call before the ledger notes it. */
struct judge_repeats judge_repeats_open(const struct sim_judges *b, wg_node_id node,
                                        wg_partition_id p, struct judge_ledger *ledger);
uint32_t judge_repeats_cause(const struct judge_repeats *repeats, wg_position position);
/* Handler of BROKER_END. */
void judge_repeats_end(struct sim_judges *b, const struct sim_fact *fact);

#endif
