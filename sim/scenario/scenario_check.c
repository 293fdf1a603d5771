/* Rules that join several parts of a scenario. They run only when each part is right by itself, so
 * that one mistake gives one message. */
#include "sim/run/faults/fault.h"
#include "sim/scenario/check_copies.h"
#include "sim/scenario/disk_room.h"
#include "sim/scenario/inert_settings.h"
#include "sim/scenario/load_scaling.h"
#include "sim/scenario/loader.h"
#include "sim/scenario/search_versions.h"
#include "sim/world/spec/cluster_request.h"
#include "sim/world/spec/load_end.h"
#include "sim/world/spec/step_table.h"

#include <inttypes.h>
#include <string.h>

#define MIB (UINT64_C(1) << 20)
/* Without load that long: hardly on purpose. */
#define SILENCE_MAX (10 * WG_MINUTE)

/* The place of a message: the node of `parent`.`key`, or the nearest that is there. */
static const struct sim_yaml_node *place(const struct sim_yaml_node *root, const char *parent,
                                         const char *key) {
    const struct sim_yaml_node *node = sim_find_key(root, parent);
    if (node == NULL || node->kind != SIM_YAML_MAPPING) {
        return root;
    }
    const struct sim_yaml_node *value = sim_find_key(node, key);
    return value == NULL ? node : value;
}

static void check_replication(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_cluster_options initial = sim_initial_cluster(&loader->scenario->cluster);
    const struct sim_cluster_options *cluster = &initial;
    if (cluster->replication_factor > cluster->brokers) {
        size_t length = sim_path_push_key(loader, "cluster.replicationFactor");
        const struct sim_yaml_node *at = place(root, "cluster", "replicationFactor");
        struct sim_diagnostic *entry = sim_load_error(
            loader, at, SIM_WG_RANGE,
            "%u replicas do not fit on %u %s", cluster->replication_factor, cluster->brokers,
            cluster->brokers == 1 ? "broker" : "brokers");
        sim_diagnostic_help(entry, "%slower it or add brokers",
                            at->kind == SIM_YAML_SCALAR ? "" : "replicationFactor defaults to 3; ");
        sim_path_pop(loader, length);
    }
}

static uint64_t replicas_per_broker(const struct sim_cluster_options *cluster) {
    struct sim_cluster_options initial = sim_initial_cluster(cluster);
    return ((uint64_t)initial.partitions * initial.replication_factor + initial.brokers - 1) /
           initial.brokers;
}

static uint64_t empty_log_bytes(const struct sim_cluster_options *cluster) {
    return sim_empty_log_bytes(cluster, replicas_per_broker(cluster));
}

static bool rejects_every_command(const struct sim_cluster_options *cluster) {
    return cluster->min_free_processing > 0 &&
           cluster->min_free_processing + empty_log_bytes(cluster) >= cluster->disk_bytes;
}

/* A scenario with `freeSpace` may describe real brokers whose disks are too small, and then gets a
 * warning instead of an error. */
static void check_disk(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_cluster_options *cluster = &loader->scenario->cluster;
    uint64_t replicas = replicas_per_broker(cluster);
    uint64_t least = sim_least_disk_bytes(cluster, replicas);
    bool has_free_space = sim_find_key(place(root, "cluster", "disk"), "freeSpace") != NULL;
    if (cluster->disk_bytes < least && !(has_free_space && rejects_every_command(cluster))) {
        size_t length = sim_path_push_key(loader, "cluster.disk.size");
        struct sim_diagnostic *entry =
            sim_load_error(loader, place(root, "cluster", "disk"), SIM_WG_RANGE,
                           "%" PRIu64 " replicas per broker need %" PRIu64
                           "MiB (four log segments each)",
                           replicas, (least + MIB - 1) / MIB);
        sim_diagnostic_help(entry, "raise disk.size or lower logSegmentSize");
        if (has_free_space && cluster->min_free_processing > 0) {
            sim_diagnostics_only_warn(loader->diagnostics, entry);
        }
        sim_path_pop(loader, length);
    }
}

static void check_watermarks(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_cluster_options *cluster = &loader->scenario->cluster;
    size_t length = sim_path_push_key(loader, "cluster.disk.freeSpace");
    uint64_t empty_logs = empty_log_bytes(cluster);
    if (loader->diagnostics->errors == 0 && rejects_every_command(cluster)) {
        struct sim_diagnostic *entry = sim_load_error(
            loader, place(root, "cluster", "disk"), SIM_WG_RANGE,
            "these brokers reject every command from the start: %" PRIu64 "MiB must stay free and "
            "the empty logs take %" PRIu64 "MiB, but the disk has only %" PRIu64 "MiB",
            cluster->min_free_processing / MIB, empty_logs / MIB, cluster->disk_bytes / MIB);
        sim_diagnostic_help(entry, "raise disk.size; `waggle capacity` estimates the size needed");
        sim_diagnostics_only_warn(loader->diagnostics, entry);
    }
    if (cluster->min_free_processing > 0 &&
        cluster->min_free_replication > cluster->min_free_processing) {
        sim_load_error(loader, place(root, "cluster", "disk"), SIM_WG_CONFLICT,
                       "`replication` must not be more than `processing`");
    }
    sim_path_pop(loader, length);
}

/* The checks above use the average broker. The cluster may still work if only some have too little
 * room, so this is a warning. */
static void check_fullest_disk(struct sim_loader *loader, const struct sim_yaml_node *root,
                               bool is_average_reported) {
    const struct sim_cluster_options *cluster = &loader->scenario->cluster;
    uint32_t most = sim_most_initial_replicas(cluster);
    struct sim_disk_shortage shortage;
    if ((!is_average_reported || most > replicas_per_broker(cluster)) &&
        sim_disk_is_too_small(cluster, most, &shortage)) {
        size_t length = sim_path_push_key(loader, "cluster.disk.size");
        struct sim_diagnostic *entry = sim_load_error(loader, place(root, "cluster", "disk"),
                                                      SIM_WG_RANGE, "%s", shortage.text);
        sim_diagnostics_only_warn(loader->diagnostics, entry);
        sim_path_pop(loader, length);
    }
}

static void check_exporter_ids(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_scenario *scenario = loader->scenario;
    const struct sim_yaml_node *list = sim_find_key(root, "exporters");
    for (uint32_t i = 1; i < scenario->exporter_count; i++) {
        for (uint32_t j = 0; j < i; j++) {
            if (strcmp(scenario->exporters[i].id, scenario->exporters[j].id) == 0) {
                size_t length = sim_path_push_key(loader, "exporters");
                sim_path_push_index(loader, i);
                sim_load_error(loader, list->items[i], SIM_WG_DUPLICATE_ID,
                               "duplicate exporter id `%s`", scenario->exporters[i].id);
                sim_path_pop(loader, length);
                break;
            }
        }
    }
}

static void check_something_happens(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_scenario *scenario = loader->scenario;
    if (scenario->workload_count == 0 && scenario->duration == 0 && scenario->fault_count == 0 &&
        !loader->is_target) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, root, SIM_WG_MISSING, "the scenario does nothing");
        sim_diagnostic_help(entry, "add a `workload` or at least a `duration`");
    }
}

/* When workload, nemesis and `duration` are over. */
static wg_time natural_end(const struct sim_scenario *scenario) {
    wg_time end = sim_load_end(scenario);
    end = scenario->duration > end ? scenario->duration : end;
    if (scenario->nemesis.on && scenario->nemesis.until > end) {
        end = scenario->nemesis.until;
    }
    return end;
}

/* The entry `index` of `list` happens long after everything else has ended. */
static void warn_late(struct sim_loader *loader, const struct sim_yaml_node *root,
                      const char *list, uint32_t index, wg_time at) {
    const struct sim_yaml_node *entries = sim_find_key(root, list);
    const struct sim_yaml_node *value =
        entries == NULL ? NULL : sim_find_key(entries->items[index], "at");
    wg_time end = natural_end(loader->scenario);
    if (value == NULL || end == 0 || at <= end + SILENCE_MAX) {
        return;
    }
    size_t length = sim_path_push_key(loader, list);
    sim_path_push_index(loader, index);
    sim_path_push_key(loader, "at");
    struct sim_diagnostic *entry = sim_load_error(
        loader, value, SIM_WG_LATE, "`%.40s` is more than 10m after the last workload, nemesis and `duration`",
        value->text);
    sim_diagnostic_help(
        entry, "the run continues without load until then; set `duration` if that is intended");
    sim_diagnostics_only_warn(loader->diagnostics, entry);
    sim_path_pop(loader, length);
}

/* `expect` may stand before or behind `steps`. */
static void check_answers(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_scenario *scenario = loader->scenario;
    const struct sim_yaml_node *list = sim_find_key(root, "expect");
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct sim_expect_options *expect = &scenario->expects[i];
        const struct sim_yaml_node *value =
            expect->kind == SIM_EXPECT_ANSWER ? sim_find_key(list->items[i], "step") : NULL;
        if (value == NULL || expect->step == 0) {
            continue;
        }
        size_t length = sim_path_push_key(loader, "expect");
        sim_path_push_index(loader, i);
        sim_path_push_key(loader, "step");
        if (expect->step > scenario->step_count) {
            sim_load_error(loader, value, SIM_WG_REFERENCE, "there is no step %u", expect->step);
        } else if (!sim_step_has_answer(&scenario->steps[expect->step - 1])) {
            sim_load_error(loader, value, SIM_WG_CONFLICT,
                           "the management API has no endpoint for step %u", expect->step);
        }
        sim_path_pop(loader, length);
    }
}

/* Bursts, a late start and a low rate leave the cluster idle at times, even if the load is
 * open-ended. Every rate that may be too low to count as load during a fault is low here. */
static bool is_never_idle(const struct sim_scenario *scenario) {
    enum { BUSY_RATE_PER_HOUR = 120 };
    bool is_busy = false;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_workload_options *load = &scenario->workloads[i];
        bool is_rare = load->rate_per_hour > 0 && load->rate_per_hour < BUSY_RATE_PER_HOUR;
        is_busy |= load->until == 0 && load->from == 0 && load->burst_size == 0 && !is_rare;
    }
    return is_busy;
}

static void check_idle_cluster(struct sim_loader *loader, const struct sim_yaml_node *root,
                               const char *list, uint32_t index) {
    const struct sim_yaml_node *entries = sim_find_key(root, list);
    const struct sim_yaml_node *value =
        entries == NULL ? NULL : sim_find_key(entries->items[index], "idleCluster");
    if (value == NULL || !is_never_idle(loader->scenario)) {
        return;
    }
    size_t length = sim_path_push_key(loader, list);
    sim_path_push_index(loader, index);
    sim_path_push_key(loader, "idleCluster");
    struct sim_diagnostic *entry = sim_load_error(
        loader, value, SIM_WG_CONFLICT, "the cluster is never idle, as a workload has no `until`");
    sim_diagnostic_help(entry, "give every workload an `until`");
    sim_path_pop(loader, length);
}

static void check_times(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_scenario *scenario = loader->scenario;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        if (scenario->faults[i].idle_cluster != 0) {
            check_idle_cluster(loader, root, "faults", i);
        } else if (scenario->faults[i].trigger == SIM_AT) {
            warn_late(loader, root, "faults", i,
                      scenario->faults[i].at + scenario->faults[i].at_range);
        }
    }
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        if (scenario->steps[i].idle_cluster != 0) {
            check_idle_cluster(loader, root, "steps", i);
        } else if (scenario->steps[i].action != SIM_STEP_REQUEST) { /* its sender took the time */
            warn_late(loader, root, "steps", i,
                      scenario->steps[i].at + scenario->steps[i].at_range);
        }
    }
}

/* A batch takes half a segment, and what creates an instance holds its variables twice. */
static void warn_large(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_scenario *scenario = loader->scenario;
    uint32_t most = scenario->cluster.segment_bytes / 4;
    const struct sim_yaml_node *list = sim_find_key(root, "workload");
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_yaml_node *value = sim_find_key(list->items[i], "variables");
        if (value == NULL || scenario->workloads[i].variable_bytes < most) {
            continue;
        }
        size_t length = sim_path_push_key(loader, "workload");
        sim_path_push_index(loader, i);
        sim_path_push_key(loader, "variables");
        struct sim_diagnostic *entry =
            sim_load_error(loader, value, SIM_WG_TOO_LARGE,
                           "instances with `%.40s` are rejected: variables must be smaller than %u "
                           "KiB, a quarter of a log segment",
                           value->text, most >> 10);
        sim_diagnostic_help(entry, "lower them or raise `logSegmentSize` under `cluster`");
        sim_diagnostics_only_warn(loader->diagnostics, entry);
        sim_path_pop(loader, length);
    }
}

static void found_message(void *ctx, const char *name, const char *key) {
    (void)name, (void)key;
    *(bool *)ctx = true;
}

static void find_message(void *ctx, const struct sim_process_step *step) {
    sim_step_messages(step, found_message, ctx);
}

/* Partitions need each other when there are messages. */
static void check_peers(struct sim_loader *loader, const struct sim_yaml_node *root) {
    struct sim_scenario *scenario = loader->scenario;
    for (uint32_t i = 0; i < scenario->process_count; i++) {
        sim_process_walk(&scenario->processes[i].steps, find_message, &scenario->cluster.peers);
        scenario->cluster.peers |= scenario->processes[i].messages;
    }
    const struct sim_yaml_node *workload = sim_find_key(root, "workload");
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        if (scenario->workloads[i].delete_after > 0 && scenario->workloads[i].redeploy == 0) {
            sim_load_error(
                loader, workload->items[i], SIM_WG_MISSING,
                "`deleteAfter` requires `redeploy`, because the first version is never deleted");
        }
        if (scenario->workloads[i].redeploy > 0 && !scenario->cluster.distribute_deployments) {
            struct sim_diagnostic *entry = sim_load_error(
                loader, workload->items[i], SIM_WG_CONFLICT,
                "`redeploy` requires a cluster that distributes deployments");
            sim_diagnostic_help(entry, "set `deployments: distributed` under `cluster`");
        }
    }
}

/* Faults of the store of backups need one; the nemesis would draw them in vain. */
static void check_store(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_scenario *scenario = loader->scenario;
    const struct sim_yaml_node *list = sim_find_key(root, "faults");
    for (uint32_t i = 0; scenario->cluster.store.on == 0 && i < scenario->fault_count; i++) {
        const struct sim_fault_row *row = sim_fault_row(scenario->faults[i].kind);
        if (row->targets == SIM_TARGETS_SHARED) {
            size_t length = sim_path_push_key(loader, "faults");
            sim_path_push_index(loader, i);
            sim_load_error(loader, list->items[i], SIM_WG_CONFLICT,
                           "`%s` needs `cluster.backup.store`", row->name);
            sim_path_pop(loader, length);
        }
    }
    for (uint32_t kind = 0; scenario->cluster.store.on == 0 && kind < sim_fault_count(); kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        if (row->targets == SIM_TARGETS_SHARED && scenario->nemesis.weights[kind] > 0) {
            size_t length = sim_path_push_key(loader, "nemesis.weights");
            sim_load_error(loader, place(root, "nemesis", "weights"), SIM_WG_CONFLICT,
                           "`%s` needs `cluster.backup.store`", row->name);
            sim_path_pop(loader, length);
        }
    }
}

/* Backups at intervals need somewhere to go, and only they make older ones superfluous. */
static void check_schedule(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_store_options *store = &loader->scenario->cluster.store;
    const char *key = store->every > 0 ? "every" : "keep";
    const char *needed = store->every > 0 ? "store" : "every";
    bool fits = (store->every == 0 && store->keep == 0) || (store->every > 0 && store->on != 0);
    if (!fits) {
        size_t length = sim_path_push_key(loader, "cluster.backup");
        sim_load_error(loader, place(sim_find_key(root, "cluster"), "backup", key),
                       SIM_WG_CONFLICT, "`%s` needs `%s`", key, needed);
        sim_path_pop(loader, length);
    }
}

static void check_continuous(struct sim_loader *loader, const struct sim_yaml_node *root) {
    const struct sim_cluster_options *cluster = &loader->scenario->cluster;
    if (cluster->store.continuous == 0) {
        return;
    }
    const struct sim_yaml_node *node = place(sim_find_key(root, "cluster"), "backup", "continuous");
    size_t length = sim_path_push_key(loader, "cluster.backup.continuous");
    if (!wg_zeebe_traits[cluster->version].continuous_backups) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_CONFLICT, "version %s has no continuous backups",
                           wg_zeebe_version_names[cluster->version]);
        sim_diagnostic_help(entry, "set `version: \"8.9\"` or later under `cluster`");
    } else if (cluster->store.on == 0) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`continuous` needs `store`");
    }
    sim_path_pop(loader, length);
}

void sim_check_scenario(struct sim_loader *loader, const struct sim_yaml_node *root) {
    size_t reported = loader->diagnostics->count;
    check_replication(loader, root);
    check_disk(loader, root);
    check_watermarks(loader, root);
    check_fullest_disk(loader, root, loader->diagnostics->count > reported);
    check_exporter_ids(loader, root);
    sim_adapt_search_args(loader, root);
    check_something_happens(loader, root);
    check_times(loader, root);
    warn_large(loader, root);
    check_answers(loader, root);
    check_peers(loader, root);
    sim_check_cluster_changes(loader);
    check_store(loader, root);
    check_schedule(loader, root);
    check_continuous(loader, root);
    sim_check_inert_settings(loader, root);
    const struct sim_yaml_node *cluster = sim_find_key(root, "cluster");
    loader->scenario->states_behaviour =
        cluster != NULL && sim_find_key(cluster, "behaviour") != NULL;
    sim_check_sink_copies(loader, root);
}
