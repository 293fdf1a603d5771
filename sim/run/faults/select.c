/* Whom a fault hits, decided at the moment it begins: roles move, so a target like "the leader of
 * partition 1" means who leads then. Draws are from the fault's own stream. */
#include "sim/run/faults/plan_internal.h"

#define SITE_NODE 1u

struct sim_node_set fault_all_brokers(const struct sim_fault_plan *plan) {
    return sim_nodes_first(plan->scenario->cluster.brokers);
}

struct sim_node_set fault_alive(const struct sim_fault_plan *plan) {
    struct sim_node_set alive = sim_nodes_none();
    for (wg_node_id node = 0; node < plan->scenario->cluster.brokers; node++) {
        if (plan->held_down[node] == 0 && plan->ports->broker_up(plan->ports->ctx, node)) {
            sim_nodes_add(&alive, node);
        }
    }
    return alive;
}

wg_node_id fault_draw_node(struct sim_stream *stream, struct sim_node_set nodes) {
    uint32_t skip = sim_choose(stream, SITE_NODE, sim_nodes_count(&nodes));
    uint32_t node = sim_nodes_next(&nodes, 0);
    for (; skip > 0; skip--) {
        node = sim_nodes_next(&nodes, node + 1);
    }
    return node;
}

static struct sim_node_set one_of(struct sim_stream *stream, struct sim_node_set nodes) {
    return sim_nodes_empty(&nodes) ? nodes : sim_nodes_one(fault_draw_node(stream, nodes));
}

static struct sim_node_set node_set(wg_node_id node) {
    return node == WG_NODE_NONE ? sim_nodes_none() : sim_nodes_one(node);
}

static struct sim_node_set followers_of(const struct sim_fault_plan *plan, wg_partition_id p) {
    const struct sim_fault_ports *ports = plan->ports;
    struct sim_node_set leader = node_set(ports->leader_of(ports->ctx, p));
    return sim_nodes_and(sim_nodes_without(ports->replicas_of(ports->ctx, p), leader),
                         fault_alive(plan));
}

/* An experiment (without.h) may have other leaders. A fault that hit one must do so again, or its
 * smaller effect would be put down to what the experiment left out. */
static wg_node_id named_node(const struct sim_fault_plan *plan,
                             const struct sim_fault_options *fault) {
    const struct sim_fault_ports *ports = plan->ports;
    bool follows_leader = plan->scenario->nemesis.is_replaced && fault->led_partition != 0;
    wg_node_id leader =
        follows_leader ? ports->leader_of(ports->ctx, fault->led_partition) : WG_NODE_NONE;
    return leader != WG_NODE_NONE ? leader : fault->target;
}

struct sim_node_set fault_nodes(const struct sim_fault_plan *plan,
                                const struct sim_fault_options *fault, struct sim_stream *stream,
                                struct fault_moment moment) {
    const struct sim_fault_ports *ports = plan->ports;
    switch ((enum sim_target_kind)fault->target_kind) {
    case SIM_TARGET_NONE:
        return node_set(moment.event_node);
    case SIM_TARGET_NODE:
        return node_set(named_node(plan, fault));
    case SIM_TARGET_LEADER_OF:
        return node_set(ports->leader_of(ports->ctx, fault->target));
    case SIM_TARGET_FOLLOWER_OF:
        return one_of(stream, followers_of(plan, fault->target));
    case SIM_TARGET_ALL:
        return fault_all_brokers(plan);
    case SIM_TARGET_RANDOM:
        return one_of(stream, fault_alive(plan));
    }
    return sim_nodes_none();
}

static void add_links(struct sim_fault_action *action, struct sim_node_set from,
                      struct sim_node_set to) {
    if (!sim_nodes_empty(&from) && !sim_nodes_empty(&to)) {
        action->links[action->link_count++] = (struct sim_fault_links){from, to};
    }
}

static void add_directed(struct sim_fault_action *action, uint32_t direction,
                         struct sim_node_set first, struct sim_node_set second) {
    if (direction != SIM_FROM_SECOND_TO_FIRST) {
        add_links(action, first, second);
    }
    if (direction != SIM_FROM_FIRST_TO_SECOND) {
        add_links(action, second, first);
    }
}

static struct sim_node_set in_neither(struct sim_node_set nodes,
                                      const struct sim_node_set groups[2]) {
    return sim_nodes_without(sim_nodes_without(nodes, groups[0]), groups[1]);
}

/* Who can take that role. A follower is one that no group has yet, if possible. */
static struct sim_node_set candidates(const struct sim_fault_plan *plan, struct sim_group_role role,
                                      const struct sim_node_set groups[2],
                                      const struct sim_node_set by_role[2]) {
    struct sim_node_set holders =
        role.kind == SIM_TARGET_LEADER_OF
            ? node_set(plan->ports->leader_of(plan->ports->ctx, role.partition))
            : followers_of(plan, role.partition);
    struct sim_node_set unnamed = in_neither(holders, groups);
    return sim_nodes_empty(&unnamed) ? sim_nodes_without(holders, by_role[!role.group]) : unnamed;
}

/* Adds the holders of the roles, leaders first, and removes each from the other group. False if a
 * role has no holder, or only one that has a role in the other group. */
static bool resolve_roles(const struct sim_fault_plan *plan, const struct sim_fault_options *fault,
                          struct sim_stream *stream, struct sim_node_set groups[2]) {
    struct sim_node_set by_role[2] = {sim_nodes_none(), sim_nodes_none()};
    for (uint32_t kind = SIM_TARGET_LEADER_OF; kind <= SIM_TARGET_FOLLOWER_OF; kind++) {
        for (uint32_t i = 0; i < fault->role_count; i++) {
            struct sim_group_role role = fault->roles[i];
            if (role.kind != kind) {
                continue;
            }
            struct sim_node_set nodes = candidates(plan, role, groups, by_role);
            if (sim_nodes_empty(&nodes)) {
                return false;
            }
            wg_node_id node = fault_draw_node(stream, nodes);
            sim_nodes_add(&by_role[role.group], node);
            sim_nodes_add(&groups[role.group], node);
            groups[!role.group] = sim_nodes_without(groups[!role.group], sim_nodes_one(node));
        }
    }
    return true;
}

bool fault_links(const struct sim_fault_plan *plan, const struct sim_fault_options *fault,
                 struct sim_stream *stream, struct fault_moment moment,
                 struct sim_fault_action *action) {
    struct sim_node_set all = fault_all_brokers(plan);
    struct sim_node_set groups[2] = {fault->group_a, fault->group_b};
    if (!resolve_roles(plan, fault, stream, groups)) {
        return false;
    }
    if (!sim_nodes_empty(&groups[0]) || !sim_nodes_empty(&groups[1])) {
        add_directed(action, fault->direction, groups[0], groups[1]);
        return action->link_count > 0;
    }
    if (fault->target_kind == SIM_TARGET_NONE && !sim_fault_row(fault->kind)->stops_traffic) {
        add_links(action, all, all);
        return true;
    }
    struct sim_node_set nodes = fault_nodes(plan, fault, stream, moment);
    if (sim_nodes_empty(&nodes)) {
        return false;
    }
    if (sim_nodes_equal(&nodes, &all)) {
        add_links(action, all, all);
    } else {
        add_directed(action, fault->direction, nodes, sim_nodes_without(all, nodes));
    }
    action->node = sim_nodes_count(&nodes) == 1 ? sim_nodes_next(&nodes, 0) : WG_NODE_NONE;
    return true;
}
