/* Measures the time from each restart of a broker until it has caught up. It only listens. A
 * process that ends before it has caught up does not count. */
#include "reports/figures/availability.h"
#include "sim/run/operator/parts.h"

struct sim_restart {
    wg_time caught_up; /* the start of the last process that has */
    wg_time slowest_at, slowest;
};

struct sim_restart *sim_restarts_new(const struct sim_cluster *c) {
    return sim_must_zeros(c->broker_count * sizeof(struct sim_restart));
}

static bool is_catching_up(const struct sim_cluster *c, wg_node_id id) {
    const struct sim_broker *broker = c->brokers[id];
    return broker->node != NULL && broker->started_at >= c->t0 &&
           broker->started_at > c->operator->restarts[id].caught_up;
}

void sim_restarts_tick(struct sim_cluster *c) {
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        struct sim_restart *own = &c->operator->restarts[id];
        if (is_catching_up(c, id) && sim_broker_is_back(c, c->brokers[id])) {
            own->caught_up = c->brokers[id]->started_at;
            if (c->now - own->caught_up >= own->slowest) {
                own->slowest_at = own->caught_up;
                own->slowest = c->now - own->caught_up;
            }
        }
    }
}

void sim_operator_fill_restarts(const struct sim_cluster *c, struct wg_availability *result) {
    result->restarts = sim_must_alloc(c->broker_count * sizeof *result->restarts);
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        const struct sim_restart *own = &c->operator->restarts[id];
        if (is_catching_up(c, id)) {
            result->restarts[result->restart_count++] =
                (struct wg_restart){id, c->brokers[id]->started_at - c->t0, WG_UNKNOWN_TIME};
        } else if (own->caught_up > 0) {
            result->restarts[result->restart_count++] =
                (struct wg_restart){id, own->slowest_at - c->t0, own->slowest};
        }
    }
}
