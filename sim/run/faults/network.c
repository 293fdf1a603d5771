/* Faults of the links between brokers and to clients. Those that overlap combine in
 * sim/world/sim_net.c, which keeps the effect of each fault under its number. */
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"

#define MILLION 1000000

static void disturb(struct sim_cluster *c, const struct sim_active_fault *fault,
                    struct sim_net_effect effect) {
    const struct sim_fault_action *action = &fault->action;
    for (uint32_t i = 0; i < action->link_count; i++) {
        sim_net_add(c->net, action->number, action->links[i].from, action->links[i].to, &effect);
    }
    if (sim_net_any_clog(c->net)) {
        sim_hold_begins(c);
    }
}

static void mend(struct sim_cluster *c, const struct sim_active_fault *fault) {
    sim_net_remove(c->net, fault->action.number);
}

static void cut(struct sim_cluster *c, struct sim_active_fault *fault) {
    disturb(c, fault, (struct sim_net_effect){.cut = SIM_CUT_PARTITION});
}

static void lose(struct sim_cluster *c, struct sim_active_fault *fault) {
    disturb(c, fault, (struct sim_net_effect){.loss = (uint32_t)fault->action.params[0]});
}

static void duplicate(struct sim_cluster *c, struct sim_active_fault *fault) {
    disturb(c, fault, (struct sim_net_effect){.duplicate = (uint32_t)fault->action.params[0]});
}

static void reorder(struct sim_cluster *c, struct sim_active_fault *fault) {
    disturb(c, fault,
            (struct sim_net_effect){.reorder = (uint32_t)fault->action.params[0],
                                    .reorder_delay = (wg_time)fault->action.params[1]});
}

static void slow_down(struct sim_cluster *c, struct sim_active_fault *fault) {
    disturb(c, fault, (struct sim_net_effect){.latency = (wg_time)fault->action.params[0]});
}

/* --- clogged links ---------------------------------------------------------------------------- */

static void clog_links(struct sim_cluster *c, struct sim_active_fault *fault) {
    disturb(c, fault, (struct sim_net_effect){.clog = true});
}

static void unclog_links(struct sim_cluster *c, const struct sim_active_fault *fault) {
    mend(c, fault);
    sim_hold_release(c);
}

/* --- flapping links: cut for their share of the period, then whole for the rest of it --------- */

/* `kept`: whether they are cut now. */
static void flap(struct sim_cluster *c, struct sim_active_fault *fault) {
    wg_time period = (wg_time)fault->action.params[0], share = (wg_time)fault->action.params[1];
    wg_time cut_time = period / MILLION * share + period % MILLION * share / MILLION;
    fault->kept = !fault->kept;
    if (fault->kept) {
        disturb(c, fault, (struct sim_net_effect){.cut = SIM_CUT_FLAP});
    } else {
        mend(c, fault);
    }
    sim_fault_tick_at(c, fault, c->now + (fault->kept ? cut_time : period - cut_time));
}

/* --- loss of one sort of messages ------------------------------------------------------------- */

/* In order of what hangs on them: exporter positions for followers; who leads what, and settings of
 * exporters; between partitions; chunks of snapshots; polls and votes; entries and heartbeats. */
static const char *const message_classes[] = {"exporterState", "gossip", "commands",
                                              "installs",      "votes",  "appends"};
static const uint32_t message_kinds[] = {
    1u << WG_MSG_EXPORTER_STATE,
    1u << WG_MSG_TOPOLOGY | 1u << WG_MSG_SETTINGS,
    1u << WG_MSG_COMMAND,
    1u << WG_MSG_INSTALL_REQUEST | 1u << WG_MSG_INSTALL_RESPONSE,
    1u << WG_MSG_POLL_REQUEST | 1u << WG_MSG_POLL_RESPONSE | 1u << WG_MSG_VOTE_REQUEST |
        1u << WG_MSG_VOTE_RESPONSE,
    1u << WG_MSG_APPEND_REQUEST | 1u << WG_MSG_APPEND_RESPONSE};

static void lose_messages(struct sim_cluster *c, struct sim_active_fault *fault) {
    disturb(c, fault,
            (struct sim_net_effect){.kinds = message_kinds[fault->action.params[0]],
                                    .kind_loss = (uint32_t)fault->action.params[1]});
}

/* --- effects ---------------------------------------------------------------------------------- */

static struct sim_net_counters counted(const struct sim_cluster *c) {
    return sim_net_counters(c->net);
}

static uint64_t felt_cut(const struct sim_cluster *c) { return counted(c).lost_partition; }
static uint64_t felt_loss(const struct sim_cluster *c) { return counted(c).lost_random; }
static uint64_t felt_duplicate(const struct sim_cluster *c) { return counted(c).duplicated; }
static uint64_t felt_reorder(const struct sim_cluster *c) { return counted(c).reordered; }
static uint64_t felt_latency(const struct sim_cluster *c) { return counted(c).slowed; }
static uint64_t felt_clog(const struct sim_cluster *c) { return counted(c).held; }
static uint64_t felt_flap(const struct sim_cluster *c) { return counted(c).lost_flap; }
static uint64_t felt_message_loss(const struct sim_cluster *c) { return counted(c).lost_kind; }

const struct sim_fault_row sim_faults_of_network[] = {
    {.kind = SIM_FAULT_NETWORK_PARTITION,
     .name = "network.partition",
     .effect =
         "Messages between two groups of brokers, or between the target and the rest, are lost.",
     .healing = "The links work again; lost messages are not resent.",
     .targets = SIM_TARGETS_LINKS,
     .stops_traffic = true,
     .begin = cut,
     .end = mend,
     .felt = felt_cut},
    {.kind = SIM_FAULT_NETWORK_LOSS,
     .name = "network.loss",
     .effect = "Individual messages on the target's links, or on all links, are lost.",
     .healing = "Message loss returns to normal; lost messages are not resent.",
     .targets = SIM_TARGETS_LINKS,
     .params = {SIM_PARAM_PROBABILITY(5, 50)},
     .begin = lose,
     .end = mend,
     .felt = felt_loss},
    {.kind = SIM_FAULT_NETWORK_DUPLICATE,
     .name = "network.duplicate",
     .effect = "Individual messages on the target's links, or on all links, are delivered a second "
               "time later.",
     .healing = "Message duplication returns to normal.",
     .targets = SIM_TARGETS_LINKS,
     .params = {SIM_PARAM_PROBABILITY(5, 50)},
     .begin = duplicate,
     .end = mend,
     .felt = felt_duplicate},
    {.kind = SIM_FAULT_NETWORK_REORDER,
     .name = "network.reorder",
     .effect = "Individual messages on the target's links, or on all links, are delayed and arrive "
               "out of order.",
     .healing = "Message order returns to normal.",
     .targets = SIM_TARGETS_LINKS,
     .params = {SIM_PARAM_PROBABILITY(10, 100),
                SIM_PARAM_DURATION("delay", WG_US, WG_MINUTE, 20 * WG_MS, WG_MS, 5 * WG_SECOND)},
     .begin = reorder,
     .end = mend,
     .felt = felt_reorder},
    {.kind = SIM_FAULT_NETWORK_LATENCY,
     .name = "network.latency",
     .effect = "Every message on the target's links, or on all links, is delayed.",
     .healing = "Network latency returns to normal.",
     .targets = SIM_TARGETS_LINKS,
     .params = {SIM_PARAM_DURATION("latency", WG_US, WG_MINUTE, 100 * WG_MS, WG_MS, 5 * WG_SECOND)},
     .begin = slow_down,
     .end = mend,
     .felt = felt_latency},
    {.kind = SIM_FAULT_NETWORK_CLOG,
     .name = "network.clog",
     .effect = "The target's links, or those between two groups, hold back all messages without "
               "losing any.",
     .healing = "All held messages arrive at once and in order.",
     .targets = SIM_TARGETS_LINKS,
     .stops_traffic = true,
     .begin = clog_links,
     .end = unclog_links,
     .felt = felt_clog},
    {.kind = SIM_FAULT_NETWORK_FLAP,
     .name = "network.flap",
     .effect =
         "The target's links, or those between two groups, repeatedly go down and come back up.",
     .healing = "The links work again; lost messages are not resent.",
     .targets = SIM_TARGETS_LINKS,
     .params = {SIM_PARAM_DURATION("period", 10 * WG_MS, 60 * WG_MINUTE, 2 * WG_SECOND, 100 * WG_MS,
                                   20 * WG_SECOND),
                {"cut", SIM_UNIT_PROBABILITY, 10000, 990000, 500000, NULL, false, 50000, 950000}},
     .stops_traffic = true,
     .begin = flap,
     .end = mend,
     .tick = flap,
     .felt = felt_flap},
    {.kind = SIM_FAULT_NETWORK_MESSAGE_LOSS,
     .name = "network.messageLoss",
     .effect = "One kind of message between brokers is lost on the target's links, or on all "
               "links; other kinds are delivered.",
     .healing = "Messages of that kind arrive again; lost ones are not resent.",
     .targets = SIM_TARGETS_LINKS,
     .params = {SIM_PARAM_WORD("messages", message_classes), SIM_PARAM_PROBABILITY(100, 100)},
     .by_name = true,
     .begin = lose_messages,
     .end = mend,
     .felt = felt_message_loss},
    {.name = NULL}};
