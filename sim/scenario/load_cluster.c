/* The parts of a scenario that describe what runs: cluster, exporters (load_workload.c: workload).
 */
#include "sim/base/memory.h"
#include "sim/base/share.h"
#include "sim/scenario/camunda_defaults.h"
#include "sim/scenario/disk_room.h"
#include "sim/scenario/exporter_table.h"
#include "sim/scenario/load_database.h"
#include "sim/scenario/load_date.h"
#include "sim/scenario/load_program.h"
#include "sim/scenario/load_scaling.h"
#include "sim/scenario/load_storage.h"
#include "sim/scenario/load_proxy.h"
#include "sim/scenario/load_services.h"
#include "sim/scenario/loader.h"
#include "sim/scenario/paths.h"
#include "sim/scenario/scenario_load.h"
#include "sim/world/spec/storage.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define KIB UINT64_C(1024)
#define MIB (1024 * KIB)
#define GIB (1024 * MIB)
#define PIB SIM_DISK_BYTES_MAX
#define NS(time) ((uint64_t)(time))
#define HOUR (60 * WG_MINUTE)
#define DAY (24 * HOUR)
#define SKIP_RECORDS_MAX 1000
#define SMALL_SEGMENT MIB
#define ZEEBE_SEGMENT (128 * MIB)

static uint64_t watermark(const struct sim_cluster_options *cluster, uint64_t upstream,
                          uint64_t share) {
    uint64_t scaled = cluster->disk_bytes / share;
    return cluster->scales_free_space && scaled < upstream ? scaled : upstream;
}

static bool is_scale_model(const struct sim_cluster_options *cluster) {
    return cluster->preset == SIM_PRESET_SMALL ||
           (cluster->segment_bytes < ZEEBE_SEGMENT && cluster->disk_bytes <= 2 * GIB);
}

/* Zeebe's 2 GiB and 1 GiB. A scale model keeps an eighth and a sixteenth of a small disk. */
static void scale_watermarks(struct sim_cluster_options *cluster, bool is_scaled) {
    cluster->scales_free_space = is_scaled;
    cluster->min_free_processing = watermark(cluster, 2 * GIB, 8);
    cluster->min_free_replication = watermark(cluster, GIB, 16);
    if (cluster->free_share_processing != 0) {
        cluster->min_free_processing =
            sim_share_of(cluster->disk_bytes, cluster->free_share_processing);
    }
    if (cluster->free_share_replication != 0) {
        cluster->min_free_replication =
            sim_share_of(cluster->disk_bytes, cluster->free_share_replication);
    }
}

static void apply_small_preset(struct sim_cluster_options *cluster) {
    cluster->segment_bytes = SMALL_SEGMENT;
    cluster->snapshot_chunk_bytes = 64 * KIB;
    cluster->disk_bytes = 64 * MIB;
    cluster->snapshot_period = WG_MINUTE;
    cluster->request_limit.algorithm = WG_LIMIT_FIXED;
    cluster->request_limit.fixed = 1000;
}

void sim_cluster_defaults(struct sim_cluster_options *cluster, enum sim_preset preset,
                          uint32_t version) {
    struct wg_node_options node;
    wg_node_options_init(&node);
    *cluster = (struct sim_cluster_options){
        .preset = preset,
        .brokers = 3,
        .partitions = 1,
        .replication_factor = 3,
        .version = version,
        .has_version = true,
        .is_version_default = true,
        .behaviour = WG_BEHAVIOUR_DOCUMENTED,
        .append_limited = 1,
        .append_limit = node.append_limit,
        .network = {.base = 300 * WG_US, .jitter = 200 * WG_US},
        .disk_bytes = 100 * GIB,
        .disk_sync = WG_MS,
        .disk_write_per_kib = WG_US,
        .production_costs = true,
        .store = {.latency = {.base = 20 * WG_MS, .jitter = 10 * WG_MS},
                  .bytes_per_second = 100 * MIB,
                  .answers = UINT32_MAX},
    };
    sim_set_camunda_defaults(cluster);
    if (preset == SIM_PRESET_SMALL) {
        apply_small_preset(cluster);
    }
    scale_watermarks(cluster, is_scale_model(cluster));
}

/* --- cluster ---------------------------------------------------------------------------------- */

static const char *const preset_names[] = {"zeebe", "small"};
static const struct sim_words presets = {preset_names, SIM_COUNT_OF(preset_names)};
static const char *const behaviour_names[] = {"documented", "zeebe-8.6", "reported"};
static const struct sim_words behaviours = {behaviour_names, SIM_COUNT_OF(behaviour_names)};
static const struct sim_words backup_answers = {behaviour_names, WG_BEHAVIOUR_REPORTED};
static const char *const version_names[] = {"8.6", "8.7", "8.8", "8.9", "8.10", "generic"};
_Static_assert(SIM_COUNT_OF(version_names) == WG_ZEEBE_VERSION_COUNT + 1, "each, and `generic`");
static const struct sim_words versions = {version_names, SIM_COUNT_OF(version_names)};
static const char *const deployment_names[] = {"eachPartition", "distributed"};
static const struct sim_words deployments = {deployment_names, SIM_COUNT_OF(deployment_names)};
static const char *const cost_names[] = {"fast", "none", "production"};
static const struct sim_words costs = {cost_names, SIM_COUNT_OF(cost_names)};

#define CLUSTER(member) offsetof(struct sim_cluster_options, member)

static const struct sim_field network_rows[] = {
    {"latency", sim_read_latency, CLUSTER(network), 0, 0, false, NULL,
     "Message latency: a minimum (`base`) plus a random delay with mean `jitter`.",
     "{ base: 300us, jitter: 200us }", NULL, 0},
    {"loss", sim_read_percent, CLUSTER(network_loss), 0, 500000, false, NULL,
     "Percentage of messages that are lost, even without a fault.", "0%", NULL, 0},
    {"duplicate", sim_read_percent, CLUSTER(network_duplicate), 0, 500000, false, NULL,
     "Percentage of messages that are duplicated.", "0%", NULL, 0},
    {"reorder", sim_read_percent, CLUSTER(network_reorder), 0, 500000, false, NULL,
     "Percentage of messages that are reordered.", "0%", NULL, 0},
};
static SIM_TABLE(network_keys, network_rows);

static void read_free_space(struct sim_loader *loader, const struct sim_yaml_node *node,
                            const struct sim_field *field, void *target) {
    if (node->kind != SIM_YAML_SCALAR || strchr(node->text, '%') == NULL) {
        sim_read_size(loader, node, field, target);
        return;
    }
    struct sim_field share = {.key = field->key, .min = 1, .max = 999999};
    share.offset = field->offset == CLUSTER(min_free_processing) ? CLUSTER(free_share_processing)
                                                                 : CLUSTER(free_share_replication);
    sim_read_percent(loader, node, &share, target);
}

static const struct sim_field free_space_rows[] = {
    {"processing", read_free_space, CLUSTER(min_free_processing), 0, PIB, false, NULL,
     "Below this much free space, commands are rejected and processing pauses; 0B means no limit.",
     "2GiB; in a scale model, at most an eighth of the disk", NULL, SIM_SHAPE_DISK_PART},
    {"replication", read_free_space, CLUSTER(min_free_replication), 0, PIB, false, NULL,
     "Below this much free space, no new log segment is created.",
     "1GiB; in a scale model, at most a sixteenth of the disk", NULL, SIM_SHAPE_DISK_PART},
};
static SIM_TABLE(free_space_keys, free_space_rows);

static const struct sim_field disk_rows[] = {
    {"size", sim_read_size, CLUSTER(disk_bytes), MIB, PIB, false, NULL,
     "Capacity of each broker's disk.", "100GiB (small: 64MiB)", NULL, 0},
    {"freeSpace", sim_read_mapping, 0, 0, 0, false, NULL,
     "Free space thresholds, as in Zeebe's data.disk.freeSpace. A scale model has `preset: small`, "
     "or smaller segments than Zeebe on a disk of up to 2GiB.",
     NULL, &free_space_keys, 0},
    {"sync", sim_read_duration, CLUSTER(disk_sync), 0, NS(10 * WG_SECOND), false, NULL,
     "Latency of a flush.", "1ms", NULL, 0},
    {"writePerKiB", sim_read_duration, CLUSTER(disk_write_per_kib), 0, NS(WG_SECOND), false, NULL,
     "Time to write 1 KiB.", "1us", NULL, 0},
};
static SIM_TABLE(disk_keys, disk_rows);

static const char *const switch_names[] = {"false", "true"};
static const struct sim_words switches = {switch_names, SIM_COUNT_OF(switch_names)};
static const char *const store_names[] = {"none", "simulated"};
static const struct sim_words stores = {store_names, SIM_COUNT_OF(store_names)};

static const struct sim_field backup_rows[] = {
    {"store", sim_read_word, CLUSTER(store.on), 0, 0, false, &stores,
     "Whether the cluster has an object store for backups.", "none", NULL, 0},
    {"latency", sim_read_latency, CLUSTER(store.latency), 0, 0, false, NULL,
     "Latency of a store call, regardless of size: a minimum (`base`) plus a random delay with "
     "mean `jitter`.",
     "{ base: 20ms, jitter: 10ms }", NULL, 0},
    {"bandwidth", sim_read_size, CLUSTER(store.bytes_per_second), KIB, 1024 * GIB, false, NULL,
     "Data that each broker can upload or download per second.", "100MiB", NULL, 0},
    {"pageSize", sim_read_count, CLUSTER(store.page_size), 1, 1000, false, NULL,
     "Number of names in one page of a listing.", "1000", NULL, 0},
    {"answers", sim_read_word, CLUSTER(store.answers), 0, 0, false, &backup_answers,
     "Which responses the backup API gives: those in Zeebe's documentation, or those of Zeebe 8.6.",
     "as version, or else as behaviour", NULL, 0},
    {"every", sim_read_duration, CLUSTER(store.every), NS(WG_SECOND), NS(366 * DAY), false,
     NULL,
     "Interval at which the operator takes a backup with the next free ID, retrying while a "
     "partition has no leader. If unset, only `steps` take backups.",
     NULL, NULL, 0},
    {"keep", sim_read_duration, CLUSTER(store.keep), NS(WG_SECOND), NS(366 * DAY), false,
     NULL,
     "When a newer backup completes, backups older than this are deleted, except the newest "
     "restorable one. If unset, all are kept.",
     NULL, NULL, 0},
    {"continuous", sim_read_word, CLUSTER(store.continuous), 0, 0, false, &switches,
     "Whether the log is kept until a completed backup contains it (from version 8.9).", "false",
     NULL, 0},
};
static SIM_TABLE(backup_keys, backup_rows);

static void read_costs(struct sim_loader *loader, const struct sim_yaml_node *node,
                       const struct sim_field *field, void *target) {
    uint32_t choice = 0;
    struct sim_field word = {.key = field->key, .words = field->words};
    sim_read_word(loader, node, &word, &choice);
    ((struct sim_cluster_options *)target)->zero_costs = choice == 1;
    ((struct sim_cluster_options *)target)->production_costs = choice == 2;
}

static void read_version(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_field *field, void *target) {
    struct sim_cluster_options *cluster = target;
    sim_read_word(loader, node, field, cluster);
    cluster->is_version_default = false;
    cluster->has_version = cluster->version < WG_ZEEBE_VERSION_COUNT;
    cluster->version = cluster->has_version ? cluster->version : WG_ZEEBE_8_6;
}

const char *sim_version_word(const struct sim_cluster_options *cluster) {
    return version_names[cluster->has_version ? cluster->version : WG_ZEEBE_VERSION_COUNT];
}

static void read_deployments(struct sim_loader *loader, const struct sim_yaml_node *node,
                             const struct sim_field *field, void *target) {
    struct sim_cluster_options *cluster = target;
    uint32_t choice = 0;
    struct sim_field word = {.key = field->key, .words = field->words};
    sim_read_word(loader, node, &word, &choice);
    cluster->distribute_deployments = choice == 1;
    cluster->peers = choice == 1;
}

static const char *const quirk_names[] = {
#define QUIRK_NAME(id, text, what) text,
    WG_QUIRK_MAP(QUIRK_NAME)
#undef QUIRK_NAME
};
static const struct sim_words quirk_words = {quirk_names, SIM_COUNT_OF(quirk_names)};

static void read_quirks(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target) {
    (void)field;
    if (!sim_need_kind(loader, node, SIM_YAML_SEQUENCE)) {
        return;
    }
    for (uint32_t i = 0; i < node->item_count; i++) {
        size_t length = sim_path_push_index(loader, i);
        const char *text = sim_scalar_text(loader, node->items[i]);
        int quirk = text == NULL ? -1 : wg_quirk_find(text);
        if (quirk >= 0) {
            ((struct sim_cluster_options *)target)->quirks |= wg_quirk_bit((enum wg_quirk)quirk);
        } else if (text != NULL) {
            struct sim_diagnostic *entry = sim_load_error(
                loader, node->items[i], SIM_WG_UNKNOWN_VALUE, "unknown quirk `%.60s`", text);
            sim_help_nearest(entry, text, quirk_names, SIM_COUNT_OF(quirk_names));
        }
        sim_path_pop(loader, length);
    }
}

/* --- flow control ----------------------------------------------------------------------------- */

#define LIMIT(member) offsetof(struct sim_cluster_options, request_limit.member)

static const char *const algorithm_names[] = {"fixed", "aimd"};
static const struct sim_words algorithms = {algorithm_names, SIM_COUNT_OF(algorithm_names)};

static const struct sim_field aimd_rows[] = {
    {"requestTimeout", sim_read_duration, LIMIT(expected_rtt), NS(WG_MS), NS(10 * WG_MINUTE), false,
     NULL, "A request that takes longer than this lowers the limit.", "200ms", NULL, 0},
    {"initialLimit", sim_read_count, LIMIT(initial), 1, 1000000, false, NULL,
     "The limit that a new leader starts with.", "100", NULL, 0},
    {"minLimit", sim_read_count, LIMIT(least), 1, 1000000, false, NULL, "The lowest limit.", "1",
     NULL, 0},
    {"maxLimit", sim_read_count, LIMIT(most), 1, 1000000, false, NULL, "The highest limit.", "1000",
     NULL, 0},
    {"backoffRatio", sim_read_percent, LIMIT(backoff_per_million), 500000, 999999, false, NULL,
     "Factor by which the limit is multiplied when it is lowered.", "90%", NULL, 0},
};
static SIM_TABLE(aimd_keys, aimd_rows);

static const struct sim_field fixed_rows[] = {
    {"limit", sim_read_count, LIMIT(fixed), 1, 1000000, false, NULL, "The limit.",
     "20 (small: 1000)", NULL, 0},
};
static SIM_TABLE(fixed_keys, fixed_rows);

static const struct sim_field append_fixed_rows[] = {
    {"limit", sim_read_count, CLUSTER(append_limit), 1, WG_APPEND_LIMIT_MAX, false, NULL,
     "The limit.", "1024", NULL, 0},
};
static SIM_TABLE(append_fixed_keys, append_fixed_rows);

static const struct sim_field request_rows[] = {
    {"enabled", sim_read_word, LIMIT(enabled), 0, 0, false, &switches,
     "Whether the limit is enforced.", "true", NULL, 0},
    {"algorithm", sim_read_word, LIMIT(algorithm), 0, 0, false, &algorithms,
     "A fixed limit, or one that adapts to request latency (`aimd`).",
     "aimd; fixed with `fixed` alone or `preset: small`", NULL, 0},
    {"useWindowed", sim_read_word, LIMIT(windowed), 0, 0, false, &switches,
     "Whether `aimd` uses one-second averages instead of individual requests.", "true", NULL, 0},
    {"aimd", sim_read_mapping, 0, 0, 0, false, NULL, "Settings of the `aimd` algorithm.", NULL,
     &aimd_keys, 0},
    {"fixed", sim_read_mapping, 0, 0, 0, false, NULL, "Settings of the `fixed` algorithm.", NULL,
     &fixed_keys, 0},
};
static SIM_TABLE(request_keys, request_rows);

static const struct sim_field append_rows[] = {
    {"enabled", sim_read_word, CLUSTER(append_limited), 0, 0, false, &switches,
     "Whether the limit is enforced.", "true", NULL, 0},
    {"fixed", sim_read_mapping, 0, 0, 0, false, NULL, "The limit does not adapt.", NULL,
     &append_fixed_keys, 0},
};
static SIM_TABLE(append_keys, append_rows);

#define WRITE(member) offsetof(struct sim_cluster_options, write_limit.member)

static const struct sim_field throttling_rows[] = {
    {"enabled", sim_read_word, WRITE(throttled), 0, 0, false, &switches,
     "Whether the limit is lowered while exporters lag.", "false", NULL, 0},
    {"acceptableBacklog", sim_read_count, WRITE(acceptable_backlog), 1, 1000000000, false, NULL,
     "Number of unexported records above which the limit is lowered.", "100000",
     NULL, 0},
    {"minimumLimit", sim_read_count, WRITE(minimum), 1, 1000000, false, NULL,
     "The lowest limit, in records per second.", "100", NULL, 0},
    {"resolution", sim_read_duration, WRITE(resolution), NS(WG_MS), NS(HOUR), false, NULL,
     "How often the limit is adjusted.", "100s (before 8.9: 15s)", NULL, 0},
};
static SIM_TABLE(throttling_keys, throttling_rows);

static const struct sim_field write_rows[] = {
    {"enabled", sim_read_word, WRITE(enabled), 0, 0, false, &switches,
     "Whether the limit is enforced.", "false", NULL, 0},
    {"limit", sim_read_count, WRITE(limit), 1, 1000000, false, NULL, "Records per second.", "1000",
     NULL, 0},
    {"rampUp", sim_read_duration, WRITE(ramp_up), 0, NS(30 * WG_MINUTE), false, NULL,
     "Time over which a new leader's limit rises linearly to the full limit.", "0s", NULL, 0},
    {"throttling", sim_read_mapping, 0, 0, 0, false, NULL, "Adapts the limit to the export rate.",
     NULL, &throttling_keys, 0},
};
static SIM_TABLE(write_keys, write_rows);

static const struct sim_field flow_rows[] = {
    {"request", sim_read_mapping, 0, 0, 0, false, NULL,
     "Limits the client commands per partition that are written but not yet processed.", NULL,
     &request_keys, 0},
    {"append", sim_read_mapping, 0, 0, 0, false, NULL,
     "Limits the batches per partition that are written but not yet committed.", NULL, &append_keys,
     0},
    {"write", sim_read_mapping, 0, 0, 0, false, NULL,
     "Limits the records written per second to each partition.", NULL, &write_keys, 0},
};
static SIM_TABLE(flow_keys, flow_rows);

static void read_flow_control(struct sim_loader *loader, const struct sim_yaml_node *node,
                              const struct sim_field *field, void *target) {
    sim_read_mapping(loader, node, field, target);
    struct wg_limit_options *limit = &((struct sim_cluster_options *)target)->request_limit;
    const struct sim_yaml_node *request = sim_key_in(node, "request");
    if (sim_key_in(request, "fixed") != NULL && sim_key_in(request, "algorithm") == NULL &&
        sim_key_in(request, "aimd") == NULL) {
        limit->algorithm = WG_LIMIT_FIXED;
    }
    if (limit->least > limit->most || limit->initial < limit->least ||
        limit->initial > limit->most) {
        sim_load_error(loader, node, SIM_WG_RANGE,
                       "`minLimit`, `initialLimit` and `maxLimit` must be in ascending order");
    }
    const struct wg_write_limit_options *writes =
        &((struct sim_cluster_options *)target)->write_limit;
    if (writes->throttled != 0 && writes->minimum > writes->limit) {
        sim_load_error(loader, node, SIM_WG_RANGE, "`minimumLimit` is above `limit`");
    }
}

/* Ascending, each once: the engine searches them. */
static void read_skip_record(struct sim_loader *loader, const struct sim_yaml_node *node,
                             const struct sim_field *field, void *target) {
    static const struct sim_field one = {"", sim_read_count64, 0, 1, INT64_MAX, false, NULL};
    (void)field;
    sim_read_count64(loader, node, &one, target);
}

static void read_skip_records(struct sim_loader *loader, const struct sim_yaml_node *node,
                              const struct sim_field *field, void *target) {
    struct sim_cluster_options *cluster = target;
    (void)field;
    wg_position *list = sim_load_list(loader, node, sizeof *list, SKIP_RECORDS_MAX,
                                      read_skip_record, &cluster->skip_record_count);
    for (uint32_t i = 1; i < cluster->skip_record_count; i++) {
        wg_position one = list[i];
        uint32_t at = i;
        for (; at > 0 && list[at - 1] > one; at--) {
            list[at] = list[at - 1];
        }
        list[at] = one;
    }
    cluster->skip_records = list;
}

static const struct sim_field cluster_rows[] = {
    {"preset", sim_read_word, CLUSTER(preset), 0, 0, false, &presets,
     "Sets the defaults of the other keys: Zeebe's own (docs/reference/defaults.md), or `small` "
     "ones, with which a short run fills many log segments.",
     "zeebe", NULL, 0}, /* sim_set_defaults has applied it */
    {"brokers", sim_read_count, CLUSTER(brokers), 1, SIM_BROKERS_MAX, false, NULL,
     "Number of brokers.", "3", NULL, 0},
    {"partitions", sim_read_count, CLUSTER(partitions), 1, 1000, false, NULL,
     "Number of partitions.", "1", NULL, 0},
    {"replicationFactor", sim_read_count, CLUSTER(replication_factor), 1, WG_MAX_REPLICAS, false,
     NULL, "Replicas of each partition.", "3", NULL, 0},
    {"spareBrokers", sim_read_count, CLUSTER(spare_brokers), 0, SIM_BROKERS_MAX, false, NULL,
     "Further brokers, which are idle until a request adds them; at least as many as `steps` need. "
     "`waggle live-api` needs this key to change the cluster (docs/reference/cluster-changes.md).",
     NULL, NULL, 0},
    {"sparePartitions", sim_read_count, CLUSTER(spare_partitions), 0, 1000, false, NULL,
     "How many partitions requests may add; at least as many as `steps` need. With any, "
     "`deployments` is `distributed`.",
     NULL, NULL, 0},
    {"version", read_version, CLUSTER(version), 0, 0, false, &versions,
     "The version of Camunda to simulate: its records, exporter contract and management API. "
     "`generic` is 8.6 with the management API as documented. Without this key, a cluster that is "
     "upgraded starts one version below its first upgrade.",
     "\"8.10\"", NULL, 0},
    {"behaviour", sim_read_word, CLUSTER(behaviour), 0, 0, false, &behaviours,
     "Which quirks are on: none, all (only with 8.6), or those that are reported for `version` "
     "(`waggle list --quirks`).",
     "documented", NULL, 0},
    {"quirks", read_quirks, 0, 0, 0, false, &quirk_words,
     "Individual quirks to enable in addition; docs/reference/quirks.md describes them.",
     "[]", NULL, SIM_SHAPE_NAMES},
    {"logSegmentSize", sim_read_size32, CLUSTER(segment_bytes), 64 * KIB, GIB, false, NULL,
     "Size of a segment file of the log.", "128MiB (small: 1MiB)", NULL, 0},
    {"maxCommandsInBatch", sim_read_count, CLUSTER(max_commands_in_batch), 1, 10000, false, NULL,
     "Number of commands, including follow-up commands, that are processed in one batch. The rest "
     "wait in the log, where commands of clients can come between them.",
     "100", NULL, 0},
    {"includeVariablesInJobCompletedEvent", sim_read_word, CLUSTER(job_completed_variables), 0, 0,
     false, &switches,
     "From 8.10: whether JOB COMPLETED has the worker's variables, as it always has before. The "
     "command and PROCESS_EVENT TRIGGERING have them in any case.",
     "false", NULL, 0},
    {"snapshotChunkSize", sim_read_size32, CLUSTER(snapshot_chunk_bytes), KIB, GIB, false, NULL,
     "Size of the chunks in which a snapshot is sent.",
     "8MiB (before 8.10: 1GiB; small: 64KiB)", NULL, 0},
    {"snapshotPeriod", sim_read_duration, CLUSTER(snapshot_period), NS(WG_MINUTE), NS(DAY), false,
     NULL, "Time between two snapshots of a replica.", "5m (small: 1m)", NULL, 0},
    {"distributionInterval", sim_read_duration, CLUSTER(distribution_interval), NS(WG_SECOND),
     NS(HOUR), false, NULL, "How often a leader distributes exporter positions to its followers.",
     "15s", NULL, 0},
    {"electionTimeout", sim_read_duration, CLUSTER(election_timeout), NS(WG_SECOND),
     NS(15 * WG_SECOND), false, NULL,
     "How long a follower waits for its leader before it may start an election.", "2500ms", NULL,
     0},
    {"network", sim_read_mapping, 0, 0, 0, false, NULL, "The network between all nodes.", NULL,
     &network_keys, 0},
    {"disk", sim_read_mapping, 0, 0, 0, false, NULL, "The disk of each broker.", NULL, &disk_keys,
     0},
    {"backup", sim_read_mapping, 0, 0, 0, false, NULL, "The backup store and schedule.", NULL,
     &backup_keys, 0},
    {"flowControl", read_flow_control, 0, 0, 0, false, NULL,
     "Backpressure: when a leader rejects commands. Names follow Zeebe's broker.flowControl.", NULL,
     &flow_keys, 0},
    {"skipRecords", read_skip_records, 0, 0, 0, false, NULL,
     "Positions that no exporter receives, in any partition (Zeebe: exporting.skipRecords).", "[]",
     NULL, SIM_SHAPE_NUMBERS},
    {"costs", read_costs, 0, 0, 0, false, &costs,
     "Virtual time that the broker's work takes. `production` is calibrated against published "
     "measurements of Zeebe; `fast` exports and replays much faster.",
     "production", NULL, 0},
    {"exportRate", sim_read_record_rate, CLUSTER(export_per_hour), 3600, 3600 * UINT64_C(1000000),
     false, NULL,
     "Records that each partition exports while it catches up, as measured on your cluster, such "
     "as `4000/s`. It replaces the export costs of `costs`; waiting for a sink adds to it.",
     NULL, NULL, 0},
    {"deployments", read_deployments, 0, 0, 0, false, &deployments,
     "Whether clients deploy to each partition, or to partition 1, which distributes the "
     "deployment.",
     "eachPartition", NULL, 0},
    {"clockSkew", sim_read_duration, CLUSTER(clock_skew), 0, NS(DAY), false, NULL,
     "Maximum offset of each broker's wall clock, in either direction.", "0s", NULL, 0},
    {"date", sim_read_date, CLUSTER(date_ms), 0, 0, false, NULL,
     "When the run takes place: `today`, a date such as `2027-03-01T12:00:00Z`, or `fixed` for a "
     "start on 14 November 2023 (docs/reference/sinks.md).",
     "today if your exporter has a real server, otherwise fixed", NULL, SIM_SHAPE_TEXT},
};
SIM_TABLE(sim_cluster_keys, cluster_rows);

/* For most quirks, it is unknown whether later versions have them. */
static void check_version(struct sim_loader *loader, const struct sim_yaml_node *node,
                          struct sim_cluster_options *cluster) {
    const struct sim_yaml_node *version = sim_find_key(node, "version");
    if (cluster->version != WG_ZEEBE_8_6 && cluster->behaviour == WG_BEHAVIOUR_ZEEBE_8_6) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, version, SIM_WG_CONFLICT,
                           "`behaviour: zeebe-8.6` cannot be combined with version %s",
                           wg_zeebe_version_names[cluster->version]);
        sim_diagnostic_help(entry, "`behaviour: reported` enables the quirks of that version");
    }
}

/* A scenario that only states a tiny disk describes no real cluster, and must still load. */
static void fit_segments(struct sim_loader *loader, const struct sim_yaml_node *node,
                         struct sim_cluster_options *cluster) {
    const struct sim_yaml_node *size = sim_key_in(sim_find_key(node, "disk"), "size");
    struct sim_disk_shortage shortage;
    if (loader->diagnostics->errors == 0 && size != NULL && sim_find_key(node, "preset") == NULL &&
        sim_find_key(node, "logSegmentSize") == NULL &&
        sim_disk_is_too_small(cluster, sim_most_initial_replicas(cluster), &shortage)) {
        cluster->segment_bytes = SMALL_SEGMENT;
        struct sim_diagnostic *entry = sim_load_error(
            loader, size, SIM_WG_SMALL_DISK,
            "this disk is too small for Zeebe's log segments of 128MiB, so they have 1MiB");
        sim_diagnostic_help(entry, "state `preset: small` or `logSegmentSize`");
        sim_diagnostics_only_warn(loader->diagnostics, entry);
    }
}

static void keep_given_watermarks(struct sim_cluster_options *cluster, uint64_t processing,
                                  uint64_t replication) {
    if (processing != UINT64_MAX) {
        cluster->min_free_processing = processing;
    }
    if (replication != UINT64_MAX) {
        cluster->min_free_replication = replication;
    }
}

void sim_read_cluster(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    (void)field;
    if (!sim_need_kind(loader, node, SIM_YAML_MAPPING)) {
        return;
    }
    struct sim_cluster_options *cluster = &((struct sim_scenario *)target)->cluster;
    cluster->min_free_processing = cluster->min_free_replication = UINT64_MAX;
    sim_load_fields(loader, node, cluster_rows, SIM_COUNT_OF(cluster_rows), cluster);
    check_version(loader, node, cluster);
    sim_reserve_spares(loader);
    if (cluster->zero_costs && cluster->export_per_hour > 0) {
        sim_load_error(loader, sim_find_key(node, "exportRate"), SIM_WG_CONFLICT,
                       "`exportRate` cannot be combined with `costs: none`");
    }
    uint64_t processing = cluster->min_free_processing;
    uint64_t replication = cluster->min_free_replication;
    scale_watermarks(cluster, true); /* as for a scale model, which it may become */
    keep_given_watermarks(cluster, processing, replication);
    fit_segments(loader, node, cluster);
    scale_watermarks(cluster, is_scale_model(cluster));
    keep_given_watermarks(cluster, processing, replication);
}

/* --- exporters -------------------------------------------------------------------------------- */

#define EXPORTER(member) offsetof(struct sim_exporter_options, member)

static void read_type(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    const char *text = sim_scalar_text(loader, node);
    if (text == NULL) {
        return;
    }
    if (sim_exporter_type(text) != NULL || strcmp(text, SIM_PROGRAM_TYPE) == 0) {
        *(char **)((char *)target + field->offset) = sim_must_copy(text);
        return;
    }
    const char *names[SIM_EXPORTER_TYPES_MAX];
    for (uint32_t i = 0; i < sim_exporter_type_count; i++) {
        names[i] = sim_exporter_types[i].name;
    }
    struct sim_diagnostic *entry = sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE,
                                                  "unknown built-in exporter type `%.60s`", text);
    sim_help_nearest(entry, text, names, sim_exporter_type_count);
}

/* Relative to the folder of the scenario file, and absolute, because workers and the dynamic
 * loader have other ideas of "here". */
static void read_path(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    const char *text = sim_scalar_text(loader, node);
    if (text == NULL) {
        return;
    }
    while (strncmp(text, "./", 2) == 0) {
        text += 2; /* only noise in messages */
    }
    char joined[PATH_MAX];
    const char *file = loader->scenario->path;
    const char *slash = strrchr(file, '/');
    int folder = text[0] == '/' || slash == NULL ? 0 : (int)(slash - file) + 1;
    int n = snprintf(joined, sizeof joined, "%.*s%s", folder, file, text);
    if (n < 0 || (size_t)n >= sizeof joined) {
        sim_load_error(loader, node, SIM_WG_RANGE, "the path is too long");
        return;
    }
    char *absolute = realpath(joined, NULL);
    if (absolute == NULL && joined[0] != '/') {
        char here[PATH_MAX];
        char full[2 * PATH_MAX];
        snprintf(full, sizeof full, "%s/%s", realpath(".", here) == NULL ? "." : here, joined);
        absolute = sim_must_copy(full);
    }
    *(char **)((char *)target + field->offset) =
        absolute != NULL ? absolute : sim_must_copy(joined);
}

static const char *const state_match_names[] = {"equal", "atLeast"};
static const struct sim_words state_matches = {state_match_names, SIM_COUNT_OF(state_match_names)};

static const char *const order_names[] = {"withoutFaults", "any", "strict"};
static const struct sim_words orders = {order_names, SIM_COUNT_OF(order_names)};

static const char *const power_loss_names[] = {"any", "drop", "tear", "keep"};
static const struct sim_words power_losses = {power_loss_names, SIM_COUNT_OF(power_loss_names)};
static const char *const tracing_names[] = {"on", "off"};
static const struct sim_words tracings = {tracing_names, SIM_COUNT_OF(tracing_names)};
static const char *const flag_names[] = {"false", "true"};
static const struct sim_words flags = {flag_names, SIM_COUNT_OF(flag_names)};

static const struct sim_field sink_rows[] = {
    {"service", sim_read_service, EXPORTER(service), 0, 0, false, NULL,
     "The id of the simulated service that receives the exporter's requests and documents.", NULL,
     NULL, SIM_SHAPE_TEXT},
    {"url", sim_read_url, EXPORTER(url), 0, 0, false, NULL,
     "The URL of a real server that receives the exporter's requests; `${env.NAME}` is read from "
     "the environment.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"database", sim_read_database, EXPORTER(database), 0, 0, false, NULL,
     "The exporter's database: `sqlite` for a file; `postgresql`, `redis`, `mysql`, `mariadb` or "
     "`mongodb` for a private server; or the URL of your own. Waggle reads it, injects faults, and "
     "gives each run an empty sink (docs/reference/sinks.md).",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"schema", sim_read_sink_path, EXPORTER(schema), 0, 0, false, NULL,
     "A file of SQL, a dump or a folder of Flyway's migrations that prepares a private database.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"disposable", sim_read_word, EXPORTER(disposable), 0, 0, false, &flags,
     "`true`: all runs use `database` itself, and Waggle deletes its data before each of them.",
     "false", NULL, 0},
    {"proxy", sim_read_proxy, EXPORTER(proxy), 0, 0, false, NULL,
     "`HOST:PORT` of the exporter's TCP server, which it reaches through a proxy at `${sink.host}` "
     "and `${sink.port}` (docs/reference/tcp-faults.md). Such an exporter is isolated.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"proxyPort", sim_read_count, EXPORTER(proxy_port), 1, 65535, false, NULL,
     "A fixed port for the proxy, if the exporter's port cannot be configured or the server "
     "advertises it. Without it, a free port is used.",
     NULL, NULL, 0},
    {"connectsTo", sim_read_addresses, EXPORTER(connects_to), 0, 0, false, NULL,
     "Further servers to which the exporter may connect: `HOST:PORT`, `*:PORT` or the path of a "
     "Unix socket (docs/reference/sinks.md).",
     NULL, NULL, SIM_SHAPE_NESTED},
    {"writesTo", sim_read_sink_paths, EXPORTER(writes_to), 0, 0, false, NULL,
     "Existing files, or folders with them, that the exporter may change "
     "(docs/reference/sinks.md).",
     NULL, NULL, SIM_SHAPE_NESTED},
    {"stallLimit", sim_read_duration, EXPORTER(stall_limit), NS(WG_MS), NS(HOUR), false, NULL,
     "With `proxy`, `service` or `url`: the real time within which the exporter's own client must "
     "time out on a silent connection. With clock jumps, a limit of 30 s or more is extended to "
     "10 minutes.",
     "30s", NULL, 0},
    {"reconnectLimit", sim_read_duration, EXPORTER(reconnect_limit), 0, NS(HOUR), false, NULL,
     "The time without progress, by the exporter's own clock, after which it counts as stuck. It "
     "applies with `proxy`, and to threads whose clock Waggle cannot move.",
     "10s", NULL, 0},
    {"poolSize", sim_read_count, EXPORTER(pool_size), 1, 100000, false, NULL,
     "The most threads or connections in a pool of one instance. If errors of the sink add more, "
     "that is a leak (docs/reference/outages.md).",
     "50", NULL, 0},
    {"latency", sim_read_latency, EXPORTER(sink_latency), 0, NS(HOUR), false, NULL,
     "Flush latency: a minimum (`base`) plus a random delay with mean `jitter`.", "100us", NULL, 0},
    {"contents", sim_read_sink_command, EXPORTER(contents), 0, 0, false, NULL,
     "For an exporter with external storage: a command, run in `directory`, that prints `partition "
     "position` for each record in that storage. Such an exporter is isolated.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"state", sim_read_sink_command, EXPORTER(state), 0, 0, false, NULL,
     "A command that prints the state of the sink, in any line order. The output is compared with "
     "that of a fault-free reference run (docs/reference/sink-checks.md).",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"rows", sim_read_sink_command, EXPORTER(rows), 0, 0, false, NULL,
     "A command that prints the sink's rows as JSON. It stands for `database` with any other "
     "server, or with an embedded database (docs/reference/sinks.md).",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"stateMatch", sim_read_word, EXPORTER(state_match), 0, 0, false, &state_matches,
     "`atLeast` allows lines besides those of the reference run, as in a queue.",
     "equal, except in the queues of a database", NULL, 0},
    {"order", sim_read_word, EXPORTER(order), 0, 0, false, &orders,
     "When the records in a stream, list or topic must be in order. With `any`, order does not "
     "matter; `strict` requires it after faults too (docs/reference/sink-checks.md).",
     "withoutFaults", NULL, 0},
    {"stateIgnore", sim_read_patterns, EXPORTER(state_ignore), 0, 0, false, NULL,
     "Regular expressions for generated values in the state; matching text is not compared.", NULL,
     NULL, SIM_SHAPE_NESTED},
    {"contentIgnore", sim_read_patterns, EXPORTER(content_ignore), 0, 0, false, NULL,
     "Regular expressions for properties that the exporter changes on purpose, such as "
     "`value.variables`; they are not compared with the record.",
     NULL, NULL, SIM_SHAPE_NESTED},
    {"selectsBy", sim_read_patterns, EXPORTER(selects_by), 0, 0, false, NULL,
     "Fields by which the exporter omits records on purpose, such as `VARIABLE.name` or "
     "`processInstanceKey` (docs/reference/sink-checks.md).",
     NULL, NULL, SIM_SHAPE_NESTED},
    {"roles", sim_read_roles, EXPORTER(roles), 0, 0, false, NULL,
     "Declarations such as `failed_events=dead-letters`, for tables whose role Waggle gets wrong. "
     "The other roles are `archive`, `projection` and `housekeeping` "
     "(docs/reference/sink-checks.md).",
     NULL, NULL, SIM_SHAPE_NESTED},
    {"keepTables", sim_read_patterns, EXPORTER(keep_tables), 0, 0, false, NULL,
     "Tables that keep their rows in a run's copy of `database`.", NULL, NULL, SIM_SHAPE_NESTED},
    {"emptyTables", sim_read_patterns, EXPORTER(empty_tables), 0, 0, false, NULL,
     "Tables that start empty in a run's copy of `database`.", NULL, NULL, SIM_SHAPE_NESTED},
    {"clear", sim_read_sink_command, EXPORTER(clear), 0, 0, false, NULL,
     "A command that empties the sink. It runs before each run and each reference run.", NULL, NULL,
     SIM_SHAPE_TEXT},
    {"assert", sim_read_sink_command, EXPORTER(assertion), 0, 0, false, NULL,
     "A command that checks the sink against the run's records (docs/reference/sink-checks.md).",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"approved", sim_read_sink_path, EXPORTER(approved), 0, 0, false, NULL,
     "A folder with a history and the state that it must give, relative to this file "
     "(docs/reference/sink-checks.md).",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"history", sim_read_sink_path, EXPORTER(history), 0, 0, false, NULL,
     "A file of records that must not block the exporter, relative to this file: NDJSON, sorted by "
     "partition and position.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"directory", sim_read_sink_directory, 0, 0, 0, false, NULL,
     "Working directory of these commands, relative to this file.", ".", NULL, SIM_SHAPE_TEXT},
    {"powerLoss", sim_read_word, EXPORTER(power_loss), 0, 0, false, &power_losses,
     "What a power loss does to unsynced data under `${run.folder}`; `any` drops or tears it "
     "(docs/reference/file-faults.md).",
     "any", NULL, 0},
    {"fileTracing", sim_read_word, EXPORTER(untraced), 0, 0, false, &tracings,
     "`\"off\"` lets a debugger attach to exporters. File faults are then not tested.", "on", NULL,
     0},
};
static SIM_TABLE(sink_keys, sink_rows);

static const char *const isolation_names[] = {"none", "process"};
static const struct sim_words isolations = {isolation_names, SIM_COUNT_OF(isolation_names)};

/* `type` has been read before. */
static SIM_READER(read_exporter_args) {
    loader->in_builtin_args = ((struct sim_exporter_options *)target)->type != NULL;
    sim_read_args(loader, node, field, target);
    loader->in_builtin_args = false;
}

static const struct sim_field exporter_rows[] = {
    {"id", sim_read_name, EXPORTER(id), 0, 0, true, NULL,
     "The exporter's name; unique in the scenario.", NULL, NULL, 0},
    {"type", read_type, EXPORTER(type), 0, 0, false, NULL,
     "A built-in exporter, or `stdio` for a program (docs/reference/programs.md).", NULL, NULL,
     SIM_SHAPE_TEXT},
    {"path", read_path, EXPORTER(path), 0, 0, false, NULL,
     "A shared object, relative to this file; one of `type`, `path` and `jarPath` is required.",
     NULL, NULL, SIM_SHAPE_TEXT},
    /* These six are read by sim_load_program. */
    {"command", sim_read_nothing, 0, 0, 0, false, NULL,
     "For `type: stdio`: the program and its arguments.", NULL, NULL, SIM_SHAPE_NESTED},
    {"jarPath", sim_read_nothing, 0, 0, 0, false, NULL,
     "The JAR of a Java exporter, relative to this file (docs/reference/java.md).", NULL, NULL,
     SIM_SHAPE_TEXT},
    {"className", sim_read_nothing, 0, 0, 0, false, NULL, "The exporter's class in that JAR.", NULL,
     NULL, SIM_SHAPE_TEXT},
    {"classPath", sim_read_nothing, 0, 0, 0, false, NULL,
     "Further JARs, folders of classes, or `FOLDER/*` for all JARs in a folder, relative to this "
     "file. With it, `jarPath` is optional.",
     NULL, NULL, SIM_SHAPE_NESTED},
    {"directory", sim_read_nothing, 0, 0, 0, false, NULL,
     "Working directory of a program or a JAR, relative to this file.", ".", NULL, SIM_SHAPE_TEXT},
    {"environment", sim_read_nothing, 0, 0, 0, false, NULL,
     "Environment variables of a program or a JAR.", "{}", NULL, SIM_SHAPE_ARGS},
    {"args", read_exporter_args, EXPORTER(args_json), 0, 0, false, NULL,
     "Arguments, passed to the exporter as JSON.", "{}", NULL, SIM_SHAPE_ARGS},
    {"sink", sim_read_mapping, 0, 0, 0, false, NULL, "The system that the exporter writes to.",
     NULL, &sink_keys, 0},
    {"isolate", sim_read_word, EXPORTER(isolated), 0, 0, false, &isolations,
     "`process`: run the exporter in a separate process for each broker, which is killed with that "
     "broker. This is the default for a shared object whose `args` have `${sink.url}`, or that is "
     "written in Go or built with ThreadSanitizer.",
     "none", NULL, 0},
};
SIM_TABLE(sim_exporter_keys, exporter_rows);

void sim_exporter_defaults(struct sim_exporter_options *exporter) {
    *exporter = (struct sim_exporter_options){.args_json = sim_must_copy("{}"),
                                              .stall_limit = SIM_STALL_LIMIT,
                                              .reconnect_limit = SIM_RECONNECT_LIMIT,
                                              .pool_size = SIM_POOL_SIZE,
                                              .sink_latency.base = 100 * WG_US};
}

void sim_read_exporter_entry(struct sim_loader *loader, const struct sim_yaml_node *node,
                             const struct sim_field *field, void *target) {
    (void)field;
    struct sim_exporter_options *exporter = target;
    sim_exporter_defaults(exporter);
    if (!sim_load_fields(loader, node, exporter_rows, SIM_COUNT_OF(exporter_rows), exporter)) {
        return;
    }
    sim_load_sink(loader, node, exporter);
    sim_check_run_names(loader, sim_find_key(node, "args"), exporter->args_json);
    bool is_program = sim_load_program(loader, node, exporter);
    sim_check_sink_commands(loader, sim_find_key(node, "sink"), exporter);
    sim_complete_database(loader, node, exporter);
    sim_check_proxy(loader, node, exporter);
    sim_check_user_checks(loader, sim_find_key(node, "sink"), exporter);
    if (is_program) {
        sim_check_run_names(loader, node, exporter->program_json);
        return;
    }
    bool has_type = sim_find_key(node, "type") != NULL;
    bool has_path = sim_find_key(node, "path") != NULL;
    if (sim_find_key(node, "isolate") == NULL && sim_is_isolated_by_default(exporter)) {
        exporter->isolated = 1;
    }
    bool only_asserts = has_type && exporter->assertion != NULL && exporter->clear == NULL &&
                        !exporter->sink.is_readable && !exporter->sink.is_remote &&
                        sim_find_key(node, "isolate") == NULL;
    if (has_type && has_path) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`type` and `path` are mutually exclusive");
    } else if (!has_type && !has_path) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_MISSING, "the key `type` or `path` is missing");
        sim_diagnostic_help(entry, "`type` names a built-in exporter, `path` a shared object");
    } else if (only_asserts && exporter->type != NULL && strcmp(exporter->type, "ndjson") == 0) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`assert` cannot read the files of `ndjson`");
    } else if (only_asserts) {
        exporter->isolated = 0;
    } else if (has_type && exporter->isolated != 0) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "built-in exporters do not support `sink.%s` or `isolate`",
                       exporter->rows != NULL     ? "rows"
                       : exporter->database != NULL ? "database"
                       : exporter->proxy != NULL  ? "proxy"
                       : exporter->state != NULL  ? "state"
                       : exporter->clear != NULL  ? "clear"
                       : exporter->assertion != NULL ? "assert"
                                                  : "contents");
    } else if (exporter->place != NULL && exporter->isolated == 0) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "an exporter with `%s` is always isolated",
                       exporter->contents != NULL ? "contents"
                       : exporter->state != NULL  ? "state"
                       : exporter->clear != NULL  ? "clear"
                                                  : "assert");
    }
}

void sim_read_exporters(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target) {
    (void)field;
    struct sim_scenario *scenario = target;
    scenario->exporters =
        sim_load_list(loader, node, sizeof *scenario->exporters, SIM_EXPORTERS_MAX,
                      sim_read_exporter_entry, &scenario->exporter_count);
}
