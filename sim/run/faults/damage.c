/* Faults that destroy what a broker has stored: its files are removed, bits flip, writes land
 * elsewhere. Usually the process dies first, and its files suffer when the fault ends, just before
 * it starts again. */
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"

/* --- what can be done without ----------------------------------------------------------------- */

static uint32_t slot_of(const struct sim_broker *broker, wg_partition_id partition) {
    return broker->partition_slot[partition];
}

/* What inspect shows of a replica in the middle of a job may not be on its disk yet. */
static bool holds(struct sim_broker *broker, wg_partition_id partition,
                  const struct wg_partition_view *view, wg_index index) {
    return !broker->damaged && view->commit_index >= index &&
           !sim_broker_actor(broker, partition, WG_ACTOR_RAFT)->busy;
}

static bool inspect(const struct sim_broker *broker, wg_partition_id partition,
                    struct wg_partition_view *ret_view) {
    return broker->node != NULL && wg_node_inspect(broker->node, partition, ret_view) == WG_OK &&
           !ret_view->failed;
}

bool sim_broker_can_be_spared(const struct sim_broker *broker, wg_partition_id partition) {
    const struct sim_cluster *c = broker->cluster;
    const struct wg_partition_options *p = &c->partitions[partition - 1];
    wg_index needed = broker->left_at[slot_of(broker, partition)];
    uint32_t holders = 0;
    for (uint32_t m = 0; m < p->member_count; m++) {
        struct sim_broker *other = c->brokers[p->members[m]];
        struct wg_partition_view view;
        bool has = other != broker && inspect(other, partition, &view) &&
                   holds(other, partition, &view, needed);
        holders |= (uint32_t)has << m;
    }
    return sim_is_quorum(p, holders);
}

/* The nemesis asks for more than an operator, who comes when all else is healed. What this replica
 * acknowledged counts towards a majority also if it was committed afterwards only; and who has
 * forgotten its vote must not meet an election of that term, or of one before, that is still open. */
static bool is_missed_by_nobody(const struct sim_broker *broker, wg_partition_id partition) {
    const struct sim_cluster *c = broker->cluster;
    const struct wg_partition_options *p = &c->partitions[partition - 1];
    const struct sim_promise *promised = &broker->promised[slot_of(broker, partition)];
    uint32_t holders = 0;
    for (uint32_t m = 0; m < p->member_count; m++) {
        struct sim_broker *other = c->brokers[p->members[m]];
        struct wg_partition_view view;
        if (other == broker || !inspect(other, partition, &view)) {
            continue;
        }
        if (view.role == WG_ROLE_CANDIDATE || view.term < promised->term) {
            return false;
        }
        holders |= (uint32_t)holds(other, partition, &view, promised->last_index) << m;
    }
    return sim_is_quorum(p, holders);
}

/* Faults of the scenario are always done, whatever they cost, unless they say otherwise. */
bool sim_fault_ignores_budget(const struct sim_cluster *c, const struct sim_fault_action *action) {
    return (action->line != 0 && !action->keeps_budget) || c->scenario->budget_exceed;
}

static bool is_member(const struct sim_broker *broker, wg_partition_id partition) {
    return sim_member_bit(&broker->cluster->partitions[partition - 1], broker->id) != 0;
}

/* A later change may make any two brokers the majority of a partition. */
static bool may_join_damaged_broker(const struct sim_broker *broker) {
    const struct sim_cluster *c = broker->cluster;
    bool any = false;
    for (wg_node_id id = 0; c->scenario->cluster.can_change && id < c->broker_count; id++) {
        any = any || (id != broker->id && c->brokers[id]->damaged);
    }
    return any;
}

static bool is_in_budget(const struct sim_broker *broker, const struct sim_active_fault *fault) {
    if (sim_fault_ignores_budget(broker->cluster, &fault->action)) {
        return true;
    }
    for (uint32_t i = 0; i < broker->partition_count; i++) {
        wg_partition_id id = broker->partitions[i].id;
        if (is_member(broker, id) &&
            (!sim_broker_can_be_spared(broker, id) || !is_missed_by_nobody(broker, id))) {
            return false;
        }
    }
    return !may_join_damaged_broker(broker);
}

static bool has_caught_up(const struct sim_broker *broker) {
    for (uint32_t i = 0; i < broker->partition_count; i++) {
        struct wg_partition_view view;
        if (!is_member(broker, broker->partitions[i].id)) {
            continue;
        }
        if (broker->node == NULL ||
            wg_node_inspect(broker->node, broker->partitions[i].id, &view) != WG_OK ||
            view.failed || view.commit_index < broker->rejoin_at[i]) {
            return false;
        }
    }
    return true;
}

bool sim_broker_intact(struct sim_broker *broker) {
    if (broker->rejoining && has_caught_up(broker)) {
        broker->rejoining = false;
    }
    return !broker->damaged && !broker->rejoining;
}

/* --- harm ------------------------------------------------------------------------------------- */

typedef void harm_fn(struct sim_broker *broker, const struct sim_active_fault *fault);

static void wipe(struct sim_broker *broker, const struct sim_active_fault *fault) {
    struct sim_cluster *c = broker->cluster;
    if (sim_fault_ignores_budget(c, &fault->action)) {
        c->hooks->volume_deleted(c, &fault->action);
    }
    sim_disk_wipe(broker->disk, "", 0, c->now);
    broker->damaged = false;
    broker->rejoining = true;
    for (uint32_t i = 0; i < broker->partition_count; i++) {
        broker->rejoin_at[i] = c->committed[broker->partitions[i].id - 1];
    }
}

static void rot(struct sim_broker *broker, const struct sim_active_fault *fault) {
    const uint64_t *params = fault->action.params;
    bool flushed = params[1] == 0;
    broker->damaged |= sim_disk_rot(broker->disk, (enum sim_disk_files)params[0], flushed,
                                    (uint32_t)params[2], broker->cluster->now) > 0;
}

static void misdirect(struct sim_broker *broker, const struct sim_active_fault *fault) {
    const uint64_t *params = fault->action.params;
    broker->damaged |= sim_disk_misdirect(broker->disk, (enum sim_disk_files)params[0],
                                          (uint32_t)params[1], broker->cluster->now) > 0;
}

static bool kills(const struct sim_active_fault *fault) {
    return sim_fault_takes_down(fault->row->kind, fault->action.params);
}

static void begin(struct sim_cluster *c, const struct sim_active_fault *fault, harm_fn *harm) {
    struct sim_broker *broker = c->brokers[fault->action.node];
    if (kills(fault)) {
        sim_broker_kill(broker, SIM_END_KILL);
    } else if (!sim_fault_ignores_budget(c, &fault->action) && may_join_damaged_broker(broker)) {
        sim_fault_plan_counters(c->faults)->skipped[fault->row->kind]++;
    } else {
        harm(broker, fault);
    }
}

/* The broker is down and about to start again: now its files may suffer. */
static void end(struct sim_cluster *c, const struct sim_active_fault *fault, harm_fn *harm) {
    struct sim_broker *broker = c->brokers[fault->action.node];
    if (!kills(fault)) {
        return;
    }
    if (!is_in_budget(broker, fault)) {
        sim_fault_plan_counters(c->faults)->skipped[fault->row->kind]++;
        return;
    }
    sim_broker_kill(broker, SIM_END_KILL); /* usually it is down already */
    sim_broker_kill_older(broker, SIM_END_KILL);
    harm(broker, fault);
}

/* --- rows ------------------------------------------------------------------------------------- */

/* In the order of enum sim_disk_files. */
static const char *const files[] = {"any", "segment", "snapshot", "meta"};
static const char *const where[] = {"flushed", "unflushed"};
static const char *const process[] = {"killed", "running"};

#define PROCESS                                                                                    \
    {.name = "process", .unit = SIM_UNIT_WORD, .max = 1, .words = process, .spares_process = true}

static void begin_wipe(struct sim_cluster *c, struct sim_active_fault *f) { begin(c, f, wipe); }
static void end_wipe(struct sim_cluster *c, const struct sim_active_fault *f) { end(c, f, wipe); }
static void begin_rot(struct sim_cluster *c, struct sim_active_fault *f) { begin(c, f, rot); }
static void end_rot(struct sim_cluster *c, const struct sim_active_fault *f) { end(c, f, rot); }
static void begin_misdirect(struct sim_cluster *c, struct sim_active_fault *f) {
    begin(c, f, misdirect);
}
static void end_misdirect(struct sim_cluster *c, const struct sim_active_fault *f) {
    end(c, f, misdirect);
}

static uint64_t felt_wipe(const struct sim_cluster *c) { return sim_disks_counted(c).wiped_files; }
static uint64_t felt_rot(const struct sim_cluster *c) { return sim_disks_counted(c).rotten_bits; }
static uint64_t felt_misdirect(const struct sim_cluster *c) {
    return sim_disks_counted(c).misdirected;
}

const struct sim_fault_row sim_faults_of_damage[] = {
    {.kind = SIM_FAULT_BROKER_WIPE,
     .name = "broker.wipe",
     .effect = "The broker's process is killed and its data directory is wiped.",
     .healing = "The broker restarts empty and replicates everything from the other brokers.",
     .targets = SIM_TARGETS_BROKER,
     .takes_down = true,
     .destroys = true,
     .begin = begin_wipe,
     .end = end_wipe,
     .felt = felt_wipe},
    {.kind = SIM_FAULT_DISK_BIT_ROT,
     .name = "disk.bitRot",
     .effect =
         "Bits flip in the broker's stored files, while the process is either down or running.",
     .healing =
         "None; at the end of the run an operator wipes any partition that has failed permanently.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_WORD("file", files),
                SIM_PARAM_WORD("where", where),
                {"bits", SIM_UNIT_COUNT, 1, 1000, 1, NULL, false, 1, 100},
                PROCESS},
     .takes_down = true,
     .destroys = true,
     .begin = begin_rot,
     .end = end_rot,
     .felt = felt_rot},
    {.kind = SIM_FAULT_DISK_MISDIRECTED_WRITE,
     .name = "disk.misdirectedWrite",
     .effect = "A write is misdirected to another offset in its file or to another file.",
     .healing =
         "None; at the end of the run an operator wipes any partition that has failed permanently.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_WORD("file", files),
                {"writes", SIM_UNIT_COUNT, 1, 1000, 1, NULL, false, 1, 100},
                PROCESS},
     .takes_down = true,
     .destroys = true,
     .begin = begin_misdirect,
     .end = end_misdirect,
     .felt = felt_misdirect},
    {.name = NULL}};
