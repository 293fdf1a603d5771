/* Jobs that put something in its place on the disk: a snapshot taken or received, a log cut at its
 * start. Their claims come at their end; here is their beginning: an event of its own, and the
 * moment for power to fail in the middle (broker.powerLossAtWork). What the disk then makes of the
 * syncs of a job under way is decided in sim/world/disk_crash.c. */
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"

enum work { SNAPSHOT, INSTALL, COMPACTION, WORK_COUNT };
static const char *const works[] = {"snapshot", "install", "compaction"};

/* Which work ends in the claim; WORK_COUNT = none. */
static enum work work_of(const struct wg_claim *claim) {
    switch (claim->kind) {
    case WG_CLAIM_SNAPSHOT:
        return SNAPSHOT;
    case WG_CLAIM_SNAPSHOT_RECEIVED:
        return INSTALL;
    case WG_CLAIM_COMPACT:
        return COMPACTION;
    default:
        return WORK_COUNT;
    }
}

static void cut_power(struct sim_cluster *c, struct sim_active_fault *fault) {
    sim_broker_kill(c->brokers[fault->action.node], SIM_END_POWER_LOSS);
}

/* Power fails now, while the job runs: as an item of its own, because this is inside of a step.
 * `kept`: it has struck. */
static void set_off(struct sim_cluster *c, wg_node_id node, enum work work) {
    for (uint32_t i = 0; i < c->active_count; i++) {
        struct sim_active_fault *fault = &c->active[i];
        if (fault->row == sim_faults_of_work && fault->action.node == node &&
            fault->action.params[0] == work && !fault->kept) {
            fault->kept = true;
            sim_fault_felt(c, fault);
            sim_fault_tick_at(c, fault, c->now);
        }
    }
}

void sim_work_begins(const struct sim_actor *actor) {
    static const uint32_t events[WORK_COUNT] = {[SNAPSHOT] = SIM_TRIGGER_SNAPSHOT_STORING,
                                                [INSTALL] = SIM_TRIGGER_SNAPSHOT_INSTALLING,
                                                [COMPACTION] = SIM_TRIGGER_LOG_COMPACTING};
    struct sim_cluster *c = actor->broker->cluster;
    const struct sim_outbox *outbox = actor->outbox;
    for (const struct wg_claim *claim = outbox->claims; claim < outbox->room.claim; claim++) {
        enum work work = work_of(claim);
        if (work != WORK_COUNT) {
            sim_cluster_trigger(c, events[work], -1, actor->broker->id, actor->partition);
            set_off(c, actor->broker->id, work);
        }
        if (claim->kind == WG_CLAIM_CHECKPOINT) {
            sim_cluster_trigger(c, SIM_TRIGGER_CHECKPOINT_CREATING, -1, actor->broker->id,
                                actor->partition);
        }
    }
}

const struct sim_fault_row sim_faults_of_work[] = {
    {.kind = SIM_FAULT_BROKER_POWER_LOSS_AT_WORK,
     .name = "broker.powerLossAtWork",
     .effect = "The broker's machine loses power in the middle of the next operation of the "
               "selected kind, if one starts during the fault.",
     .healing =
         "The machine powers on and the broker starts with the data that survived on its disk.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_WORD("job", works)},
     .by_name = true,
     .takes_down = true,
     .longest = 60 * WG_SECOND, /* snapshots are taken once a minute or less */
     .tick = cut_power},        /* when it has been set off */
    {.name = NULL}};
