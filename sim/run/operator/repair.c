/* What an operator does after healing about replicas that have given up (an I/O error, damaged
 * files): starts the broker again, which helps when only the error was passing; and if that does
 * not, stops it, empties the directory of the partition and starts it, so that the replica gets
 * everything from the others. Nobody is wiped while the others do not hold what it has: then the
 * run does not converge, and says so. Clocks are put right at once.
 *
 * Every repair is counted in the summary. The checker giving-up demands a cause for each failure,
 * including one that recurs after a restart, so a repair cannot hide a bug. */
#include "sim/run/operator/parts.h"
#include "sim/run/faults/active.h"

#include <stdlib.h>

#define PATIENCE (10 * WG_SECOND) /* before the first and between two attempts at one broker */

/* Of one broker, since healing began. */
struct repair {
    bool restarted;
    wg_time at; /* when it was looked after last */
};

struct sim_repairs {
    struct repair *of; /* by broker */
};

struct sim_repairs *sim_repairs_new(struct sim_cluster *c) {
    struct sim_repairs *repairs = sim_must_alloc(sizeof *repairs);
    repairs->of = sim_must_zeros(c->broker_count * sizeof *repairs->of);
    return repairs;
}

void sim_repairs_free(struct sim_repairs *repairs) {
    free(repairs->of);
    free(repairs);
}

void sim_repairs_begin(struct sim_cluster *c) {
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        sim_broker_mend_clock(c->brokers[id]);
        c->operator->repairs->of[id] = (struct repair){false, c->now};
    }
}

static void restart(struct sim_cluster *c, struct sim_broker *broker) {
    c->operator->repairs->of[broker->id] = (struct repair){true, c->now};
    sim_cluster_push(c, c->now, SIM_ITEM_BROKER_START, broker->id, 0, NULL);
}

wg_partition_id sim_broker_failed_partition(const struct sim_broker *broker) {
    for (uint32_t i = 0; i < broker->partition_count; i++) {
        struct wg_partition_view view;
        if (wg_node_glance(broker->node, broker->partitions[i].id, &view) == WG_OK &&
            view.failed) {
            return broker->partitions[i].id;
        }
    }
    return 0;
}

static void wipe_partition(struct sim_broker *broker, wg_partition_id partition) {
    char prefix[32];
    snprintf(prefix, sizeof prefix, "partitions/%u/", partition);
    sim_disk_wipe(broker->disk, prefix, partition, broker->cluster->now);
}

/* Brokers whose configuration has changed are restarted, one at a time. */
static bool restart_outdated(struct sim_cluster *c, struct sim_broker *broker) {
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        const struct repair *repair = &c->operator->repairs->of[id];
        bool recent = repair->restarted && c->now < repair->at + PATIENCE;
        if (recent || c->brokers[id]->node == NULL) {
            return false;
        }
    }
    if (!sim_exporter_changes_miss(c, broker)) {
        return false;
    }
    sim_judges_excused(c->judges, "liveness",
                       "the operator restarted a broker whose exporter configuration was outdated",
                       1);
    sim_broker_kill(broker, SIM_END_KILL);
    restart(c, broker);
    return true;
}

static void look_after(struct sim_cluster *c, struct sim_broker *broker) {
    const struct repair *repair = &c->operator->repairs->of[broker->id];
    if (broker->node == NULL || c->now < repair->at + PATIENCE ||
        restart_outdated(c, broker)) {
        return;
    }
    wg_partition_id partition = sim_broker_failed_partition(broker);
    bool wipes = repair->restarted;
    if (partition == 0 || (wipes && !sim_broker_can_be_spared(broker, partition))) {
        return;
    }
    sim_broker_kill(broker, SIM_END_KILL);
    sim_judges_excused(c->judges, "liveness",
                       wipes ? "the operator wiped a replica that still failed after a restart"
                             : "the operator restarted a broker whose replica had failed",
                       1);
    if (wipes) {
        wipe_partition(broker, partition);
    }
    restart(c, broker);
}

void sim_operator_repair(struct sim_cluster *c) {
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        look_after(c, c->brokers[id]);
    }
}
