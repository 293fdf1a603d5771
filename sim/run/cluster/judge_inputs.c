/* What the judges of a run are told of its cluster, and their view of its disks. */
#include "sim/run/cluster/judge_inputs.h"

#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/session.h"
#include "sim/run/cluster/general_processes.h"
#include "sim/run/cluster/model_timers.h"
#include "sim/world/sim_store.h"
#include "sim/world/spec/step_table.h"
#include "sim/world/spec/upgrades.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OVERLOADED_MAILBOX 32u

static void disk_list(void *ctx, wg_node_id node, wg_partition_id partition,
                      void (*each)(void *, const char *path, uint64_t size), void *each_ctx) {
    const struct sim_cluster *c = ctx;
    char prefix[32];
    snprintf(prefix, sizeof prefix, "partitions/%u/", partition);
    sim_disk_durable_list(c->brokers[node]->disk, prefix, each, each_ctx);
}

static uint64_t disk_read(void *ctx, wg_node_id node, const char *path, uint64_t offset, void *out,
                          uint64_t len) {
    struct sim_cluster *c = ctx;
    return sim_disk_durable_read(c->brokers[node]->disk, path, offset, out, len);
}

static uint64_t probe_free_bytes(void *ctx, wg_node_id node) {
    return sim_disk_free_bytes(((const struct sim_cluster *)ctx)->brokers[node]->disk);
}

static void probe_list(void *ctx, wg_node_id node, void (*each)(void *, const char *, uint64_t),
                       void *each_ctx) {
    sim_disk_cached_list(((const struct sim_cluster *)ctx)->brokers[node]->disk, each, each_ctx);
}

static uint64_t probe_unnamed_bytes(void *ctx, wg_node_id node) {
    return sim_disk_unnamed_bytes(((const struct sim_cluster *)ctx)->brokers[node]->disk);
}

static bool probe_is_stopping(void *ctx, wg_node_id node) {
    return ((const struct sim_cluster *)ctx)->brokers[node]->stopping;
}

static bool probe_is_overloaded(void *ctx, wg_node_id node) {
    const struct sim_broker *broker = ((const struct sim_cluster *)ctx)->brokers[node];
    for (uint32_t i = 0; i < broker->partition_count * WG_ACTOR_COUNT; i++) {
        const struct sim_actor *actor = &broker->actors[i];
        if (actor->kind != WG_ACTOR_EXPORTER && actor->mail_count >= OVERLOADED_MAILBOX) {
            return true;
        }
    }
    return false;
}

static bool probe_waits_for_exporter(void *ctx, wg_node_id node, wg_partition_id partition) {
    const struct sim_actor *actor =
        sim_broker_actor(((struct sim_cluster *)ctx)->brokers[node], partition, WG_ACTOR_EXPORTER);
    return actor != NULL && (actor->waiting || (actor->busy && actor->outbox == NULL));
}

static struct wg_bytes probe_state_file(void *ctx, wg_node_id node, wg_partition_id partition) {
    const struct wg_node *process = ((const struct sim_cluster *)ctx)->brokers[node]->node;
    struct wg_buf *file = process == NULL ? NULL : wg_node_state_file(process, partition);
    if (file == NULL) {
        return (struct wg_bytes){NULL, 0};
    }
    struct wg_bytes copy = {memcpy(sim_must_alloc(file->len), file->bytes, file->len), file->len};
    wg_buf_unref(file);
    return copy;
}

static bool only_one_task(const struct sim_scenario *scenario) {
    bool only = true;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        only = only && scenario->workloads[i].process == SIM_PROCESS_ONE_TASK;
    }
    return only;
}

static bool poisons(const struct sim_scenario *scenario) {
    bool any = false;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        any = any || scenario->workloads[i].poison_per_million > 0;
    }
    return any;
}

/* To the checkers, a purge is a restore of an empty log. A session may ask for either. They need
 * the same history for a copy of a sink. */
static bool restores(const struct sim_scenario *scenario, bool visited) {
    bool any = visited;
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        const struct sim_step_options *step = &scenario->steps[i];
        any = any || step->action == SIM_STEP_RESTORE_BACKUP || step->action == SIM_STEP_PURGE ||
              step->action == SIM_STEP_COPY_SINK ||
              (step->request != NULL && strstr(step->request, "/cluster/purge") != NULL);
    }
    return any;
}

static bool keeps_backups(const struct sim_scenario *scenario) {
    bool deleted = false;
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        const struct sim_step_options *step = &scenario->steps[i];
        deleted = deleted || step->action == WG_ADMIN_DELETE_BACKUP ||
                  (step->request != NULL && strncmp(step->request, "DELETE ", 7) == 0);
    }
    return scenario->cluster.store.keep > 0 && !deleted;
}

void sim_driver_note_steps(struct sim_cluster *c) {
    struct sim_judge_setup *setup = &c->judge_inputs.setup;
    setup->keeps_backups = setup->keeps_backups && keeps_backups(c->scenario);
}

static uint32_t make_multis(const struct sim_scenario *scenario, struct sim_judge_inputs *inputs) {
    uint32_t count = sim_bodies(scenario->processes, scenario->process_count, &inputs->bodies);
    inputs->multis = count == 0 ? NULL : sim_must_alloc(count * sizeof *inputs->multis);
    for (uint32_t i = 0; i < count; i++) {
        const struct sim_body *body = &inputs->bodies[i];
        inputs->multis[i] = (struct sim_judge_multi){.process = body->process,
                                                     .element = body->element,
                                                     .collection = body->collection,
                                                     .item = body->item,
                                                     .output = body->output,
                                                     .result = body->result};
    }
    return count;
}

static void store_look(void *ctx, const char *prefix,
                       void (*each)(void *, const char *name, uint64_t size, bool damaged),
                       void *each_ctx) {
    sim_store_look(((const struct sim_cluster *)ctx)->store, prefix, each, each_ctx);
}

static bool store_has_long_upload(void *ctx, wg_node_id node) {
    const struct sim_cluster *c = ctx;
    return c->store != NULL && sim_store_has_long_upload(c->store, node, c->now);
}

static uint64_t store_read(void *ctx, const char *name, uint64_t offset, void *out, uint64_t len) {
    return sim_store_read(((const struct sim_cluster *)ctx)->store, name, offset, out, len);
}

static void add_upgrades(const struct sim_scenario *scenario, struct sim_judge_inputs *inputs) {
    uint32_t count = sim_upgrade_count(scenario);
    inputs->upgraded = sim_must_zeros((count + 1) * sizeof *inputs->upgraded);
    for (uint32_t i = 0; i < count; i++) {
        inputs->upgraded[i] = scenario->steps[sim_upgrade_step(scenario, i + 1)].exporter;
    }
    inputs->setup.versions = wg_zeebe_traits;
    inputs->setup.identity_setup = wg_zeebe_traits[scenario->cluster.version].identity_setup;
    if (scenario->cluster.job_completed_variables == 0) {
        inputs->setup.omits_job_variables =
            wg_zeebe_traits[scenario->cluster.version].job_completed_omits_variables;
        inputs->setup.may_omit_job_variables =
            wg_zeebe_traits[sim_version_after(scenario, count)].job_completed_omits_variables;
    }
    inputs->setup.upgrade_count = count;
    inputs->setup.upgraded = inputs->upgraded;
}

struct sim_judges *sim_judge_inputs_init(struct sim_cluster *c) {
    struct sim_judge_inputs *inputs = &c->judge_inputs;
    uint32_t count = c->scenario->exporter_count;
    uint32_t multi_count = make_multis(c->scenario, inputs);
    inputs->exporter_opaque = sim_must_zeros((count + 1) * sizeof(bool));
    inputs->exporter_told = sim_must_zeros((count + 1) * sizeof(bool));
    inputs->exporter_lies = sim_must_zeros((count + 1) * sizeof(bool));
    for (uint32_t i = 0; i < count; i++) {
        const char *type = c->scenario->exporters[i].type;
        inputs->exporter_lies[i] = type != NULL && strcmp(type, "faulty") == 0;
        inputs->exporter_opaque[i] = type == NULL || c->scenario->exporters[i].url != NULL;
        inputs->exporter_told[i] = c->scenario->exporters[i].sink.is_readable;
    }
    inputs->setup = (struct sim_judge_setup){
        .is_sink_fault = inputs->setup.is_sink_fault, /* set with the fault ports */
        .brokers = c->broker_count,
        .partition_count = c->partition_count,
        .partitions = c->partitions,
        .observed = c->scenario->cluster.can_change ? c->partitions : NULL,
        .spare_partitions = c->scenario->cluster.spare_partitions,
        .exporter_count = count,
        .exporters = c->exporters,
        .exporter_opaque = inputs->exporter_opaque,
        .exporter_told = inputs->exporter_told,
        .exporter_lies = inputs->exporter_lies,
        .skip_records = c->scenario->cluster.skip_records,
        .skip_record_count = c->scenario->cluster.skip_record_count,
        .quirks = sim_cluster_quirks(c),
        .segment_bytes = c->scenario->cluster.segment_bytes,
        .max_message_bytes = sim_max_message_bytes(&c->scenario->cluster),
        .snapshot_chunk_bytes = c->scenario->cluster.snapshot_chunk_bytes,
        .max_commands_in_batch = c->scenario->cluster.max_commands_in_batch,
        .min_free_replication = c->scenario->cluster.min_free_replication,
        .request_limit = c->scenario->cluster.request_limit,
        .write_limit = c->scenario->cluster.write_limit,
        .append_limit = sim_append_limit(&c->scenario->cluster),
        .snapshot_period = c->scenario->cluster.snapshot_period,
        .distribution_interval = c->scenario->cluster.distribution_interval,
        .election_timeout = c->scenario->cluster.election_timeout,
        .epoch_offset_ms = c->scenario->cluster.epoch_offset_ms,
        .has_process_model = c->scenario->workload_count > 0,
        .poisons = poisons(c->scenario),
        .only_one_task = only_one_task(c->scenario),
        .multis = inputs->multis,
        .multi_count = multi_count,
        .value_type_name = wg_value_type_name,
        .intent_name = wg_intent_name,
        .status_text = wg_status_text,
        .distributes = c->scenario->cluster.distribute_deployments,
        .continuous_backups = c->scenario->cluster.store.continuous != 0,
        .restores = inputs->setup.restores || restores(c->scenario, c->run->session != NULL),
        .keeps_backups = keeps_backups(c->scenario),
        .probe = {c, probe_free_bytes, probe_list, probe_is_stopping, probe_is_overloaded,
                  probe_waits_for_exporter, probe_state_file, probe_unnamed_bytes},
        .store = {c, c->scenario->cluster.store.on != 0 ? store_look : NULL, store_read,
                  c->scenario->cluster.store.latency.base +
                      c->scenario->cluster.store.latency.jitter,
                  store_has_long_upload},
        .budget_exceeded = inputs->setup.budget_exceeded};
    for (uint32_t i = 0; i < c->scenario->workload_count; i++) {
        inputs->setup.clients_retry |= c->scenario->workloads[i].retries > 0;
    }
    add_upgrades(c->scenario, inputs);
    sim_model_timers(c->scenario, &inputs->setup);
    sim_general_setup(c, &inputs->setup);
    struct sim_disk_reader disks = {c, disk_list, disk_read};
    return sim_judges_new(&inputs->setup, &disks);
}

void sim_judge_inputs_done(struct sim_judge_inputs *inputs) {
    free(inputs->exporter_opaque);
    free(inputs->exporter_told);
    free(inputs->exporter_lies);
    free(inputs->upgraded);
    free(inputs->bodies);
    free(inputs->multis);
    free(inputs->setup.timers);
    sim_general_setup_done(&inputs->setup);
}
