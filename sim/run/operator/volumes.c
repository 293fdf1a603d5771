/* Volumes that are deleted beyond the fault budget.
 *
 * If all replicas of all partitions go at once, the cluster starts again from nothing, as after a
 * purge that spared the sinks. If a partition loses committed records in any other way, the
 * checkers have no log left to compare with, so the run ends with that one finding. */
#include "sim/run/operator/parts.h"

#include "reports/scenario_line.h"
#include "sim/run/faults/active.h"

static uint32_t members_in(const struct wg_partition_options *partition, struct sim_node_set set) {
    return sim_set_size(sim_members_among(partition, set));
}

/* That action's broker, and those that are down and will return without their data. */
static struct sim_node_set being_wiped(const struct sim_cluster *c,
                                       const struct sim_fault_action *action) {
    struct sim_node_set set = sim_nodes_one(action->node);
    for (uint32_t i = 0; i < c->active_count; i++) {
        const struct sim_fault_action *other = &c->active[i].action;
        if (other->kind == action->kind && sim_fault_ignores_budget(c, other)) {
            sim_nodes_add(&set, other->node);
        }
    }
    return set;
}

static bool has_all_replicas(const struct sim_cluster *c, struct sim_node_set set) {
    bool all = true;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        all = all && members_in(&c->partitions[i], set) == c->partitions[i].member_count;
    }
    return all;
}

static struct wg_phrase fault_phrase(uint32_t line) {
    return line == 0 ? wg_phrase("the nemesis's broker.wipe")
                     : wg_phrase("the broker.wipe in %s", wg_line_phrase(line).text);
}

static void note_total_loss(struct sim_cluster *c, uint32_t line) {
    uint64_t records = 0;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        records += (uint64_t)sim_judges_last_position(c->judges, p);
    }
    sim_mistake_begin(c, line,
                      wg_phrase("%s deleted all replicas, with %s,", fault_phrase(line).text,
                                wg_counted(records, "committed record").text));
    if (records > 0) {
        sim_mistake_harms(c, SIM_ALL_DELETED);
    }
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
            wg_position last = sim_judges_last_position(c->judges, p);
            sim_mistake_leaves_stale(c, (struct sim_stretch){e, p, 0, last});
        }
    }
}

static void start_from_nothing(struct sim_cluster *c) {
    sim_schedule_breaks_off(c);
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        if (c->brokers[node]->node != NULL) { /* it has no replica */
            sim_cluster_push(c, c->now, SIM_ITEM_BROKER_START, node, 0, NULL);
        }
        sim_broker_kill_older(c->brokers[node], SIM_END_KILL);
        sim_broker_kill(c->brokers[node], SIM_END_KILL);
    }
    sim_cluster_empty_disks(c, "");
    sim_dump_restored(c, NULL);
    sim_mistake_check_databases(c);
    c->operator->volumes = (struct sim_volumes){.all_deleted_at = c->now};
}

/* Unless a majority keeps its data, committed records may be lost. */
static void note_lost_majority(struct sim_cluster *c, uint32_t line) {
    struct sim_volumes *volumes = &c->operator->volumes;
    for (uint32_t i = 0; i < sim_cluster_partitions(c) && !volumes->has_lost_records; i++) {
        const struct wg_partition_options *partition = &c->partitions[i];
        uint32_t empty = members_in(partition, volumes->empty);
        if (empty == 0 || sim_is_quorum(partition, ~sim_members_among(partition, volumes->empty))) {
            continue;
        }
        if (volumes->action.text[0] == '\0') {
            volumes->violations_seen = sim_judges_violation_count(c->judges);
        }
        volumes->has_lost_records =
            empty == partition->member_count && sim_judges_last_position(c->judges, i + 1) > 0;
        volumes->line = line;
        volumes->action =
            wg_phrase("%s deleted %u of %s of partition %u,", fault_phrase(line).text, empty,
                      wg_counted(partition->member_count, "replica").text, i + 1);
    }
}

void sim_operator_volume_deleted(struct sim_cluster *c, const struct sim_fault_action *action) {
    struct sim_volumes *volumes = &c->operator->volumes;
    if (c->restoring || action->begin < volumes->all_deleted_at) {
        return; /* the disk has nothing to lose */
    }
    if (has_all_replicas(c, being_wiped(c, action))) {
        note_total_loss(c, action->line);
        start_from_nothing(c);
    } else {
        sim_nodes_add(&volumes->empty, action->node);
        volumes->is_watched = true;
        note_lost_majority(c, action->line);
    }
}

static bool is_engine_blamed_since(const struct sim_cluster *c, uint32_t first) {
    bool found = false;
    for (uint32_t i = first; i < sim_judges_violation_count(c->judges); i++) {
        found = found || sim_judges_violation(c->judges, i)->blame == SIM_BLAME_ENGINE;
    }
    return found;
}

static void forget_recovered_brokers(struct sim_cluster *c) {
    struct sim_volumes *volumes = &c->operator->volumes;
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        if (sim_nodes_has(&volumes->empty, node) && sim_broker_intact(c->brokers[node])) {
            volumes->empty = sim_nodes_without(volumes->empty, sim_nodes_one(node));
        }
    }
    if (sim_nodes_empty(&volumes->empty)) {
        *volumes = (struct sim_volumes){.all_deleted_at = volumes->all_deleted_at};
    }
}

bool sim_operator_has_lost_log(struct sim_cluster *c) {
    struct sim_volumes *volumes = &c->operator->volumes;
    if (sim_judges_log_is_lost(c->judges)) {
        return true;
    }
    if (!volumes->is_watched) {
        return volumes->has_lost_records;
    }
    volumes->has_lost_records |=
        volumes->action.text[0] != '\0' && is_engine_blamed_since(c, volumes->violations_seen);
    if (!volumes->has_lost_records) {
        volumes->violations_seen = sim_judges_violation_count(c->judges);
        forget_recovered_brokers(c);
        return false;
    }
    volumes->is_watched = false;
    sim_judges_withdraw_from(c->judges, volumes->violations_seen);
    sim_mistake_begin(c, volumes->line, volumes->action);
    sim_mistake_harms(c, SIM_REPLICAS_DELETED);
    sim_judges_not_checked_because(
        c->judges, SIM_UNCHECKED_ENDED_BY_LOSS, -1, "the run ended when the replicas were deleted",
        1);
    return true;
}
