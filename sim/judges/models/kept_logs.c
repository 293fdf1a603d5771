/* See kept_logs.h. */
#include "sim/base/memory.h"
#include "sim/judges/models/models.h"

#include <string.h>

void judge_kept_init(struct sim_judges *b) {
    b->kept = sim_must_zeros(b->setup->brokers * b->setup->partition_count * sizeof *b->kept);
}

wg_index judge_kept_from(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                         wg_time since) {
    const struct judge_kept *kept = &b->kept[judge_replica_number(b, node, p)];
    wg_index lowest = kept->count > 0 ? kept->periods[0].lowest : UINT64_MAX;
    for (uint32_t i = 0; i < JUDGE_KEPT_PERIODS; i++) {
        if (kept->periods[i].until > judge_later(since, 0) && kept->periods[i].lowest < lowest) {
            lowest = kept->periods[i].lowest;
        }
    }
    return lowest;
}

static void begin_period(struct judge_kept *kept, wg_index lowest) {
    const uint32_t last = JUDGE_KEPT_PERIODS - 1;
    if (kept->periods[last].until != 0 &&
        kept->periods[last].lowest < kept->periods[last - 1].lowest) {
        kept->periods[last - 1].lowest = kept->periods[last].lowest;
    }
    memmove(kept->periods + 1, kept->periods, last * sizeof *kept->periods);
    kept->periods[0].lowest = lowest;
}

void judge_kept_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct judge_kept *kept = &b->kept[judge_replica_number(b, node, claim->partition)];
    if (claim->b != 0) {
        if (kept->count == 0 ? claim->c != kept->periods[0].lowest
                             : claim->c < kept->periods[0].lowest) {
            begin_period(kept, claim->c);
        }
        kept->count++;
    } else if (kept->count > 0) {
        kept->count--;
        kept->periods[0].until = b->now;
    }
}

void judge_kept_end(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; fact->node < b->setup->brokers && p <= b->setup->partition_count;
         p++) {
        struct judge_kept *kept = &b->kept[judge_replica_number(b, fact->node, p)];
        kept->periods[0].until = kept->count > 0 ? b->now : kept->periods[0].until;
        kept->count = 0;
    }
}
