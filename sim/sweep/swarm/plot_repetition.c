/* A plot in which one fault hits one replica twice, under one leader and before its next snapshot.
 * The leader then still remembers what it has done about the first time. */
#include "sim/sweep/swarm/plots.h"

#define SNAPSHOT_S 12U
#define FIRST_S 16U
#define END_S 120U /* a checker gives a follower a minute to make progress */

static const char *const faults[] = {"broker.wipe, budget: keep",
                                     "broker.wipe, budget: keep",
                                     "broker.wipe, budget: keep",
                                     "broker.kill, budget: keep",
                                     "broker.powerLoss, budget: keep",
                                     "broker.pause",
                                     "network.partition"};

static void outline(struct swarm_draw *d) {
    d->faults_end = END_S;
    d->needs.brokers = swarm_number(&d->w, "3|3|3|5");
    d->needs.partitions = 1;
    d->needs.has_many_segments = d->needs.has_rare_snapshots = d->needs.is_light = true;
    d->needs.has_no_nemesis = swarm_chance(&d->w, 70);
}

/* Enough before the snapshot for a compaction, and then enough to show a follower that stalls. */
static void load(struct swarm_draw *d) {
    swarm_open_load(d, 0, SNAPSHOT_S - 2, 40);
    swarm_close(&d->w);
    swarm_open_load(d, SNAPSHOT_S, END_S - SNAPSHOT_S, swarm_number(&d->w, "30|100"));
    swarm_close(&d->w);
}

static void take_snapshot(struct swarm_draw *d) {
    swarm_put_step(d, SNAPSHOT_S * 1000, "takeSnapshot");
}

/* Broker 0 usually leads. */
static void hit_twice(struct swarm_draw *d) {
    const char *fault = faults[swarm_below(&d->w, sizeof faults / sizeof *faults)];
    wg_node_id broker = swarm_between(&d->w, 1, d->brokers - 1);
    uint32_t for_ms = swarm_number(&d->w, "1000|3000|6000");
    uint32_t between_ms = swarm_number(&d->w, "500|3000|10000|15000");
    swarm_put_fault(d, FIRST_S * 1000, for_ms, broker, fault);
    swarm_put_fault(d, FIRST_S * 1000 + for_ms + between_ms, for_ms, broker, fault);
}

const struct swarm_plot swarm_repetition_plots[] = {
    {30, outline, load, take_snapshot, hit_twice, true}, {0}};
