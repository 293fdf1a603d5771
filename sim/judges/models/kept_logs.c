/* See kept_logs.h. */
#include "sim/base/memory.h"
#include "sim/judges/models/models.h"

void judge_kept_init(struct sim_judges *b) {
    b->kept = sim_must_zeros(b->setup->brokers * b->setup->partition_count * sizeof *b->kept);
}

wg_index judge_kept_from(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                         wg_time since) {
    const struct judge_kept *kept = &b->kept[judge_replica_number(b, node, p)];
    bool was_kept = kept->count > 0 || (kept->until != 0 && kept->until > since);
    return was_kept ? kept->lowest : UINT64_MAX;
}

void judge_kept_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct judge_kept *kept = &b->kept[judge_replica_number(b, node, claim->partition)];
    if (claim->b != 0) {
        kept->lowest = kept->count == 0 || claim->c < kept->lowest ? claim->c : kept->lowest;
        kept->count++;
    } else if (kept->count > 0) {
        kept->count--;
        kept->until = b->now;
    }
}

void judge_kept_end(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; fact->node < b->setup->brokers && p <= b->setup->partition_count;
         p++) {
        struct judge_kept *kept = &b->kept[judge_replica_number(b, fact->node, p)];
        kept->until = kept->count > 0 ? b->now : kept->until;
        kept->count = 0;
    }
}
