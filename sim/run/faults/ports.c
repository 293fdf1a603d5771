/* What the fault plan wants to know of the cluster and asks of it. */
#include "reports/scenario_line.h"
#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"
#include "sim/world/spec/load_end.h"

static void set_timer(void *ctx, uint32_t id, wg_time at) {
    sim_cluster_push(ctx, at, SIM_ITEM_FAULT_TIMER, id, 0, NULL);
}

static wg_node_id leader_of(void *ctx, wg_partition_id partition) {
    return sim_cluster_leader(ctx, partition);
}

static bool broker_up(void *ctx, wg_node_id node) {
    const struct sim_cluster *c = ctx;
    const struct sim_broker *broker = c->brokers[node];
    return broker->node != NULL && !broker->stopping && !broker->paused;
}

static bool broker_intact(void *ctx, wg_node_id node) {
    struct sim_cluster *c = ctx;
    return sim_broker_intact(c->brokers[node]);
}

static struct sim_node_set replicas_of(void *ctx, wg_partition_id partition) {
    const struct sim_cluster *c = ctx;
    const struct wg_partition_options *p = &c->partitions[partition - 1];
    struct sim_node_set set = sim_nodes_none();
    for (uint32_t m = 0; m < p->member_count; m++) {
        if ((sim_voters(p) >> m & 1) != 0) {
            sim_nodes_add(&set, p->members[m]);
        }
    }
    return set;
}

static wg_position committed(void *ctx, wg_partition_id partition) {
    return sim_judges_last_position(((const struct sim_cluster *)ctx)->judges, partition);
}

static wg_position acknowledged(void *ctx, wg_partition_id partition, int32_t exporter) {
    const struct sim_cluster *c = ctx;
    wg_position least = INT64_MAX;
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        wg_position own = sim_gauge_export(c->judges, partition, i).position;
        least = (exporter < 0 || (uint32_t)exporter == i) && own < least ? own : least;
    }
    return least;
}

static bool has_roles(const struct sim_scenario *scenario, uint32_t line) {
    bool found = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        found = found || (scenario->faults[i].line == line && scenario->faults[i].role_count > 0);
    }
    return found;
}

static void selector_failed(void *ctx, uint32_t line, wg_time now) {
    struct sim_cluster *c = ctx;
    struct sim_violation violation = {.invariant = "fault-target",
                                      .blame = SIM_BLAME_CONFIGURATION,
                                      .at = now,
                                      .exporter = -1};
    snprintf(violation.message, sizeof violation.message,
             "the fault in %.130s%s found no target at its moment%s", wg_line_phrase(line).text,
             wg_line_base_file(line) == NULL ? " of the scenario" : "",
             has_roles(c->scenario, line)
                 ? ": no broker had one of its roles, or the same broker was in both groups"
                 : "");
    sim_judges_report(c->judges, (struct sim_reason){.id = "no-target", .line = line}, &violation);
}

/* At once: the process may not live to the end of the run. */
static void drawn(void *ctx, const struct sim_fault_options *fault) {
    const struct sim_cluster *c = ctx;
    if (c->run->drawn != NULL) {
        fwrite(fault, sizeof *fault, 1, c->run->drawn);
        fflush(c->run->drawn);
    }
}

/* The faults that disable or remove an exporter act through requests and restarts, which the
 * checkers see for themselves. */
static bool is_sink_fault(uint32_t kind) {
    uint32_t targets = sim_fault_row(kind)->targets;
    return targets == SIM_TARGETS_EXPORTER || targets == SIM_TARGETS_SERVICE;
}

static bool may_wipe_all_replicas(const struct sim_scenario *scenario) {
    uint32_t wipe = (uint32_t)sim_fault_find("broker.wipe"), brokers = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct sim_fault_options *fault = &scenario->faults[i];
        if (fault->kind == wipe && (fault->keeps_budget == 0 || scenario->budget_exceed)) {
            brokers += fault->target_kind == SIM_TARGET_ALL ? scenario->cluster.brokers
                                                            : sim_fault_starts(fault);
        }
    }
    return brokers >= (scenario->cluster.can_change ? 1 : scenario->cluster.replication_factor) ||
           (scenario->budget_exceed && scenario->nemesis.weights[wipe] > 0);
}

/* It leaves what brokers have written as it is, however many of them it hits. */
static bool spares_disks(uint32_t kind) {
    enum sim_fault_targets targets = sim_fault_row(kind)->targets;
    return kind == SIM_FAULT_BROKER_KILL || kind == SIM_FAULT_BROKER_STOP ||
           kind == SIM_FAULT_BROKER_PAUSE || targets == SIM_TARGETS_LINKS ||
           targets == SIM_TARGETS_EXPORTER || targets == SIM_TARGETS_SERVICE;
}

/* Without a fault budget. A session can inject any fault, and a change can remove any replica. */
static bool may_lose_stored_data(const struct sim_cluster *c) {
    const struct sim_scenario *scenario = c->scenario;
    bool may_lose = c->run->session != NULL || scenario->cluster.can_change;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        may_lose |= !spares_disks(scenario->faults[i].kind);
    }
    for (uint32_t kind = 0; scenario->nemesis.on && kind < sim_fault_count(); kind++) {
        may_lose |= scenario->nemesis.weights[kind] > 0 && !spares_disks(kind);
    }
    return may_lose;
}

struct sim_fault_ports sim_cluster_fault_ports(struct sim_cluster *c) {
    c->judge_inputs.setup.is_sink_fault = is_sink_fault;
    c->judge_inputs.setup.restores = may_wipe_all_replicas(c->scenario);
    c->judge_inputs.setup.budget_exceeded = c->scenario->budget_exceed && may_lose_stored_data(c);
    return (struct sim_fault_ports){.ctx = c,
                                    .apply = sim_fault_apply,
                                    .heal = sim_fault_heal,
                                    .prolong = sim_fault_prolong,
                                    .awaits_hit = sim_fault_awaits_hit,
                                    .set_timer = set_timer,
                                    .leader_of = leader_of,
                                    .broker_up = broker_up,
                                    .replicas_of = replicas_of,
                                    .broker_intact = broker_intact,
                                    .committed = committed,
                                    .acknowledged = acknowledged,
                                    .drawn = drawn,
                                    .selector_failed = selector_failed};
}
