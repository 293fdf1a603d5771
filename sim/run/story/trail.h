/* The way of the one record, or entry, that a violation names: written, committed, handed out,
 * stored, acknowledged, deleted. */
#ifndef SIM_STORY_TRAIL_H
#define SIM_STORY_TRAIL_H

#include "sim/base/facts.h"
#include "sim/run/story/moments.h"
#include "sim/world/spec/scenario.h"
#include "waggle/trace.h"

/* What has been told of one broker. */
struct sim_trail_broker {
    bool has_entry, in_snapshot;
    bool in_memory, acknowledged, passed; /* of the exporter there */
};

struct sim_trail {
    struct sim_moments *moments;
    wg_index index; /* of its entry; 0 = not written yet */
    bool committed, stored, started_behind;
    struct sim_trail_broker brokers[SIM_BROKERS_MAX];
};

/* Both say whether they have told of it. */
bool sim_trail_fact(struct sim_trail *trail, const struct sim_fact *fact);
bool sim_trail_claim(struct sim_trail *trail, wg_node_id node, const struct wg_claim *claim);

#endif
