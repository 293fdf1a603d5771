/* Whether a forced removal of brokers can lose committed records. */
#ifndef SIM_SPEC_FORCED_REMOVAL_H
#define SIM_SPEC_FORCED_REMOVAL_H

#include "waggle/cluster_change.h"

#define SIM_FORCED_LOSS "can lose committed records"

struct sim_removal_risk {
    char text[240]; /* "partitions 3 and 4 keep 1 of 4 replicas"; empty if the change is safe */
};

/* `state` has the members before the change. */
struct sim_removal_risk sim_removal_risk_of(const struct wg_cluster_state *state,
                                            const struct wg_cluster_goal *goal);

#endif
