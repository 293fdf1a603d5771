/* Follows the brokers' wall clocks and monotonic clocks. */
#include "sim/base/epoch.h"
#include "sim/judges/models/models.h"

#define NOTICEABLE_MS 100 /* a smaller step back does not count for `put_back` */

int64_t judge_wall_ms(const struct sim_judges *b, wg_node_id node) {
    const struct judge_broker *broker = &b->brokers[node];
    int64_t drifted = (b->now - broker->clock_since) / WG_MS * broker->drift_ppm / 1000000;
    return SIM_EPOCH_MS + b->setup->epoch_offset_ms + b->now / WG_MS + broker->offset_ms + drifted;
}

wg_time judge_dated(const struct sim_judges *b, wg_node_id node, int64_t wall_ms) {
    return b->now - (judge_wall_ms(b, node) - wall_ms) * WG_MS;
}

static wg_time gained(const struct judge_broker *broker, wg_time now) {
    return broker->gained + (now - broker->clock_since) / 1000 * broker->drift_ppm / 1000;
}

wg_time judge_own_time(const struct sim_judges *b, wg_node_id node) {
    return b->now + gained(&b->brokers[node], b->now);
}

void judge_clock_set(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_broker *broker = &b->brokers[fact->node];
    int64_t before = judge_wall_ms(b, fact->node);
    broker->gained = gained(broker, b->now);
    broker->offset_ms = (int64_t)fact->a;
    broker->drift_ppm = (int64_t)fact->b;
    broker->clock_since = b->now;
    if (before - judge_wall_ms(b, fact->node) > NOTICEABLE_MS) {
        broker->put_back = b->now;
    }
    sim_judges_hit(b, fact->node, 0, SIM_CAUSE_CLOCK, b->now);
}
