/* Who hears whom (see links.h). */
#include "sim/judges/models/links.h"

#include "sim/base/memory.h"
#include "sim/judges/models/models.h"

#include <stdlib.h>

#define LONGEST_SILENCE (2 * WG_SECOND) /* heartbeats come every 250 ms */

void judge_links_init(struct sim_judges *b) {
    size_t replicas = (size_t)b->setup->brokers * b->setup->partition_count;
    b->links = sim_must_zeros(replicas * WG_MAX_REPLICAS * sizeof *b->links);
}

void judge_links_free(struct sim_judges *b) { free(b->links); }

/* What `to` hears from `from`; NULL = one of them is no member. */
static struct judge_link *link_of(const struct sim_judges *b, wg_partition_id p, wg_node_id to,
                                  wg_node_id from) {
    if (!judge_knows(b, to, p)) {
        return NULL;
    }
    uint32_t member = judge_member(b, p, from);
    return member >= WG_MAX_REPLICAS
               ? NULL
               : &b->links[(size_t)judge_replica_number(b, to, p) * WG_MAX_REPLICAS + member];
}

void judge_links_fact(struct sim_judges *b, const struct sim_fact *fact) {
    bool lost = fact->kind == SIM_FACT_MESSAGE_LOST;
    wg_node_id other = (wg_node_id)fact->a;
    struct judge_link *link = lost ? link_of(b, fact->partition, other, fact->node)
                                   : link_of(b, fact->partition, fact->node, other);
    if (link == NULL) {
        return;
    }
    if (lost) {
        link->last = 0;
        return;
    }
    if (link->last == 0 || b->now - link->last > LONGEST_SILENCE) {
        link->since = b->now;
    }
    link->last = b->now;
}

static wg_time heard_since(const struct sim_judges *b, wg_partition_id p, wg_node_id to,
                           wg_node_id from) {
    const struct judge_link *link = link_of(b, p, to, from);
    const struct judge_calm_broker *calm = &b->calm.brokers[to];
    if (link == NULL || link->last == 0 || b->now - link->last > LONGEST_SILENCE ||
        calm->held_up > 0) {
        return WG_TIME_NEVER;
    }
    return link->since > calm->held_up_since ? link->since : calm->held_up_since;
}

wg_time judge_in_touch_since(const struct sim_judges *b, wg_partition_id p, wg_node_id one,
                             wg_node_id other) {
    wg_time there = heard_since(b, p, other, one), back = heard_since(b, p, one, other);
    return judge_later(judge_later(there, back), judge_had_bad_link(b, p, one, other));
}
