/* Faults that hit single disk calls. The nth visit of a site (sim/world/disk_sites.c) is hit with
 * probability / n^2, so a call that is made once is nearly as likely to be hit as all the appends
 * to a log together. */
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"
#include "sim/run/faults/plan_internal.h"

enum { SITE_HIT = 0x6463 };

static const char *const crashes[] = {"kill", "powerLoss"};

/* A crash before a read leaves the same disk as one before the next change. */
static bool can_crash(const struct sim_broker *broker, enum sim_disk_call call) {
    return broker->running != NULL && sim_broker_older(broker) == NULL && call != SIM_CALL_READ &&
           call != SIM_CALL_OPEN;
}

static bool hits(struct sim_cluster *c, const struct sim_active_fault *fault,
                 enum sim_disk_call call, uint32_t visit) {
    bool applies = fault->action.kind == SIM_FAULT_DISK_CALL_ERROR ||
                   (fault->action.kind == SIM_FAULT_BROKER_CRASH_AT_CALL &&
                    can_crash(c->brokers[fault->action.node], call));
    return applies && sim_chance(&c->faults->nemesis_draw, SITE_HIT,
                                 (uint32_t)(fault->action.params[0] / visit / visit));
}

/* A process cannot end inside a step. It finishes the step without effect, and `crash` follows at
 * the same time. `kept`: this fault has a crash pending. */
static enum sim_call_fate decide(void *ctx, wg_node_id node, enum sim_disk_call call,
                                 uint32_t visit) {
    struct sim_cluster *c = ctx;
    struct sim_broker *broker = c->brokers[node];
    for (uint32_t i = 0; i < c->active_count && !broker->crashing; i++) {
        struct sim_active_fault *fault = &c->active[i];
        if (fault->action.node != node || !hits(c, fault, call, visit)) {
            continue;
        }
        sim_fault_felt(c, fault);
        if (fault->action.kind == SIM_FAULT_DISK_CALL_ERROR) {
            return SIM_CALL_FAILS;
        }
        broker->crashing = true;
        fault->kept = true;
        sim_fault_tick_at(c, fault, c->now);
    }
    return broker->crashing ? SIM_CALL_NEVER_MADE : SIM_CALL_PROCEEDS;
}

static void add_decision(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    (void)fault;
    sum->disk.decide = decide;
    sum->disk.ctx = sum->process->cluster;
}

/* Whoever asked a broker to stop also starts it again. */
static void crash(struct sim_cluster *c, const struct sim_active_fault *fault) {
    struct sim_broker *broker = c->brokers[fault->action.node];
    if (!fault->kept || !broker->crashing) {
        return;
    }
    bool was_stopping = broker->stopping;
    sim_broker_kill(broker, fault->action.params[1] == 0 ? SIM_END_KILL : SIM_END_POWER_LOSS);
    if (!was_stopping) {
        sim_cluster_push(c, c->now, SIM_ITEM_BROKER_START, broker->id, 0, NULL);
    }
}

static void crash_is_due(struct sim_cluster *c, struct sim_active_fault *fault) {
    crash(c, fault);
    fault->kept = false;
}

const struct sim_fault_row sim_faults_of_disk_calls[] = {
    {.kind = SIM_FAULT_DISK_CALL_ERROR,
     .name = "disk.callError",
     .effect = "Single disk calls fail with an I/O error, rare ones about as often as frequent "
               "ones.",
     .healing = "Disk calls work again.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_PROBABILITY(10, 50)},
     .by_name = true,
     .longest = 60 * WG_SECOND,
     .add = add_decision},
    {.kind = SIM_FAULT_BROKER_CRASH_AT_CALL,
     .name = "broker.crashAtCall",
     .effect = "The broker crashes between two disk calls, at rare ones about as often as at "
               "frequent ones, and restarts at once.",
     .healing = "The broker stops crashing.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_PROBABILITY(5, 25), SIM_PARAM_WORD("by", crashes)},
     .by_name = true,
     .longest = 60 * WG_SECOND,
     .end = crash,
     .tick = crash_is_due,
     .add = add_decision},
    {.name = NULL}};
