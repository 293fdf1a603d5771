/* Setting up the cluster of a run, and taking it down. What happens in between begins in loop.c. */
#include "sim/run/cluster/cluster.h"

#include "sim/base/epoch.h"
#include "sim/run/cluster/client_view.h"
#include "sim/run/cluster/command_failures.h"
#include "sim/run/cluster/general_processes.h"
#include "sim/run/cluster/service_line.h"
#include "sim/run/cluster/store_line.h"
#include "sim/run/cluster/transport.h"
#include "sim/world/cold_store.h"
#include "sim/world/shortcuts.h"
#include "sim/world/sim_store.h"
#include "sim/world/spec/payloads.h"
#include "sim/world/spec/quirk_releases.h"
#include "waggle/cluster_change.h"

#include <stdlib.h>

bool sim_cluster_has_version(const struct sim_cluster *c) {
    const struct sim_cluster_options *o = &c->scenario->cluster;
    return o->has_version || c->brokers[0]->options.zeebe_version != o->version;
}

bool sim_cluster_documents_backups(const struct sim_cluster *c) {
    const struct sim_cluster_options *o = &c->scenario->cluster;
    if (o->store.answers != UINT32_MAX) {
        return o->store.answers == WG_BEHAVIOUR_DOCUMENTED;
    }
    return !sim_cluster_has_version(c) && o->behaviour == WG_BEHAVIOUR_DOCUMENTED;
}

uint64_t sim_cluster_quirks(const struct sim_cluster *c) {
    const struct sim_cluster_options *o = &c->scenario->cluster;
    if (o->behaviour == WG_BEHAVIOUR_REPORTED) {
        return o->quirks | sim_quirks_of_version(o->version);
    }
    return o->behaviour == WG_BEHAVIOUR_ZEEBE_8_6 ? WG_ALL_QUIRKS : o->quirks;
}

int64_t sim_cluster_wall_ms(const struct sim_cluster *c) {
    return SIM_EPOCH_MS + c->scenario->cluster.epoch_offset_ms + c->now / WG_MS;
}

wg_node_id sim_cluster_leader(const struct sim_cluster *c, wg_partition_id partition) {
    SIM_ASSERT(partition > 0 && partition <= c->partition_count);
    const struct wg_partition_options *p = &c->partitions[partition - 1];
    wg_node_id leader = WG_NODE_NONE;
    wg_term highest = 0;
    for (uint32_t m = 0; m < p->member_count; m++) {
        const struct sim_broker *broker = c->brokers[p->members[m]];
        struct wg_partition_view view;
        if (broker->node != NULL && wg_node_glance(broker->node, partition, &view) == WG_OK &&
            view.role == WG_ROLE_LEADER && view.term >= highest) {
            highest = view.term;
            leader = broker->id;
        }
    }
    return leader;
}

/* --- set-up ----------------------------------------------------------------------------------- */

static void distribute_partitions(struct sim_cluster *c) {
    const struct sim_cluster_options *o = &c->scenario->cluster;
    wg_node_id ids[SIM_BROKERS_MAX];
    for (wg_node_id id = 0; id < SIM_BROKERS_MAX; id++) {
        ids[id] = id;
    }
    c->partitions = sim_must_alloc(c->partition_count * sizeof *c->partitions);
    c->initial_partitions = sim_must_alloc(c->partition_count * sizeof *c->partitions);
    for (uint32_t i = 0; i < o->partitions; i++) {
        c->partitions[i] = c->initial_partitions[i] =
            wg_round_robin(i + 1, ids, o->brokers - o->spare_brokers,
                           i < o->partitions - o->spare_partitions ? o->replication_factor : 0);
    }
}

static void name_exporters(struct sim_cluster *c) {
    uint32_t count = c->scenario->exporter_count;
    c->exporters = sim_must_zeros((count + 1) * sizeof *c->exporters);
    for (uint32_t i = 0; i < count; i++) {
        const struct sim_exporter_options *e = &c->scenario->exporters[i];
        c->exporters[i].id = e->id;
        c->exporters[i].type = e->type != NULL ? e->type : e->path;
    }
}

static void make_network(struct sim_cluster *c) {
    const struct sim_cluster_options *o = &c->scenario->cluster;
    struct sim_net_options net = {.latency = o->network.base,
                                  .jitter = o->network.jitter,
                                  .bytes_per_second = 1ull << 30,
                                  .loss = o->network_loss,
                                  .duplicate = o->network_duplicate,
                                  .reorder = o->network_reorder,
                                  .reorder_delay = 5 * o->network.base + 5 * WG_MS};
    c->net = sim_net_new(c->broker_count + 1, &net, c->choices, sim_cluster_net_fact, c);
}

static void set_workload_timer(void *ctx, uint32_t id, wg_time at) {
    sim_cluster_push(ctx, at, SIM_ITEM_WORKLOAD_TIMER, id, 0, NULL);
}

static void make_clients(struct sim_cluster *c) {
    struct sim_workload_ports ports = {.ctx = c,
                                       .send_request = sim_transport_request,
                                       .set_timer = set_workload_timer,
                                       .fact = sim_cluster_fact,
                                       .advance_clocks = sim_general_advance_clocks,
                                       .find_incident = sim_client_view_find_incident,
                                       .next_user_task = sim_client_view_next_user_task};
    c->client_view = sim_client_view_new(c->partition_count);
    c->command_failures = sim_command_failures_new(c);
    c->workload = sim_workload_new(c->scenario->workloads, c->scenario->workload_count,
                                   c->scenario->processes, c->scenario->process_count,
                                   &c->scenario->cluster, c->choices, &ports);
    if (!c->scenario->old.unpaced_ending) {
        sim_workload_pace_ending(c->workload);
    }
    if (c->scenario->old.far_guesses) {
        sim_workload_look_far_ahead(c->workload);
    }
    if (!sim_has_varied_payloads(c->scenario)) {
        sim_workload_use_uniform_payloads(c->workload);
    }
}

static void make_brokers(struct sim_cluster *c) {
    const struct sim_cluster_options *o = &c->scenario->cluster;
    sim_actors_init(&c->actors,
                    o->partitions * (o->can_change ? o->brokers : o->replication_factor));
    c->committed = sim_must_zeros(c->partition_count * sizeof *c->committed);
    c->brokers = sim_must_alloc(c->broker_count * sizeof *c->brokers);
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        c->brokers[id] = sim_must_alloc(sizeof **c->brokers);
        sim_broker_init(c->brokers[id], c, id);
    }
}

static void make_stories(struct sim_cluster *c) {
    c->history = c->run->history ? sim_history_new() : NULL;
    bool counts_records = c->run->coverage;
    for (uint32_t i = 0; i < c->scenario->expect_count; i++) {
        counts_records |= c->scenario->expects[i].kind == SIM_EXPECT_COVERAGE;
    }
    c->coverage = counts_records ? sim_coverage_new() : NULL;
    if (c->run->coverage) {
        c->exposure =
            sim_exposure_new(c->scenario->cluster.brokers, c->scenario->cluster.partitions);
    }
    sim_triggers_init(&c->triggers, c->scenario->exporter_count, c->partition_count);
}

static void make_kernel(struct sim_cluster *c) {
    struct sim_black_box *box = c->run->black_box;
    c->asserted = (struct sim_asserted_run){c->run->seed, &c->now, box->own_assertion,
                                            sizeof box->own_assertion};
    sim_assert_in_run(&c->asserted);
    c->pool = sim_pool_new();
    sim_pool_set_pattern(c->pool, c->run->perturb_memory ? 0xA5 : -1);
    c->cold = sim_cold_new(c->pool, c->partition_count, c->run->env_flags);
    c->queue = sim_queue_new();
    if ((c->run->env_flags & SIM_NO_NEAR_QUEUE) != 0) {
        sim_queue_use_wheel_only(c->queue);
    }
    c->choices = sim_choices_new(c->run->seed);
    sim_run_hash_init(&c->hash, 0);
    sim_run_hash_init(&c->claim_hash, 0);
    if (c->run->record_choices) {
        sim_choices_record(c->choices);
    }
}

struct sim_cluster *sim_cluster_new(const struct sim_run_options *run,
                                    const struct sim_cluster_hooks *hooks) {
    struct sim_cluster *c = sim_must_zeros(sizeof *c);
    c->run = run;
    c->hooks = hooks;
    c->scenario = run->scenario;
    c->broker_count = c->scenario->cluster.brokers;
    c->partition_count = c->scenario->cluster.partitions;
    c->zero_costs = c->scenario->cluster.zero_costs;
    sim_until_parse(run->until, &c->until);
    make_kernel(c);
    make_stories(c);
    distribute_partitions(c);
    name_exporters(c);
    hooks->open(c);
    c->situations = sim_situations_new(c->broker_count, c->partitions, c->partition_count,
                                       c->scenario->exporter_count);
    c->judges = sim_judge_inputs_init(c);
    make_network(c);
    sim_service_line_open(c);
    c->port = sim_plugins_init(c);
    make_clients(c);
    make_brokers(c);
    sim_store_line_open(c);
    sim_listeners_init(c);
    return c;
}

/* --- the end ---------------------------------------------------------------------------------- */

static void drop_items(struct sim_cluster *c) {
    struct sim_item item;
    while (sim_queue_pop(c->queue, &item)) {
        sim_cluster_drop(&item);
    }
    for (uint32_t i = 0; i < c->held.count; i++) {
        sim_cluster_drop(&c->held.items[i]);
    }
    free(c->held.items);
}

static void free_brokers(struct sim_cluster *c) {
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        sim_broker_done(c->brokers[id]);
    }
    sim_store_free(c->store); /* before those whose memory it holds */
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        sim_broker_free(c->brokers[id]);
    }
    free(c->brokers);
    free(c->committed);
    sim_actors_done(&c->actors);
}

void sim_cluster_free(struct sim_cluster *c) {
    sim_plugin_port_cut_off(c->port, WG_NODE_NONE);
    drop_items(c);
    c->hooks->stop(c);
    free_brokers(c);
    sim_workload_free(c->workload);
    sim_client_view_free(c->client_view);
    sim_command_failures_free(c);
    sim_plugin_port_free(c->port);
    sim_service_line_close(c);
    sim_plugins_done(c);
    sim_net_free(c->net);
    sim_judges_free(c->judges);
    sim_judge_inputs_done(&c->judge_inputs);
    sim_triggers_done(&c->triggers);
    sim_history_free(c->history);
    sim_coverage_free(c->coverage);
    sim_exposure_free(c->exposure);
    sim_situations_free(c->situations);
    c->hooks->close(c);
    free(c->exporters);
    free(c->partitions);
    free(c->initial_partitions);
    sim_choices_free(c->choices);
    sim_queue_free(c->queue);
    sim_cold_free(c->cold);
    sim_pool_free(c->pool);
    sim_assert_in_run(NULL);
    free(c);
}
