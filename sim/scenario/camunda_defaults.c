/* See camunda_defaults.h. A source is a page of Camunda's documentation. When a value changes, add
 * the earlier one to old_settings.c, so that stored scenarios keep their meaning. */
#include "sim/scenario/camunda_defaults.h"

#include "reports/phrase.h"
#include "sim/base/fatal.h"
#include "sim/base/text.h"
#include "sim/scenario/loader.h"

#include <jansson.h>
#include <stdlib.h>

#define V8_8 [WG_ZEEBE_8_8]
#define V8_9 [WG_ZEEBE_8_9]
#define V8_10 [WG_ZEEBE_8_10]
#define DATA "Properties: data"
#define STORAGE "Properties: primary storage"
#define RAFT "Properties: cluster"
#define PROCESSING "Properties: processing"
#define RECORDS "Elasticsearch exporter"
#define ENTITIES "Camunda exporter"
#define RDBMS "RDBMS configuration"
#define REQUEST "flowControl.request."
#define WRITE "flowControl.write."

/* clang-format off */
const struct sim_camunda_default sim_camunda_defaults[] = {
    {"cluster", "logSegmentSize", {"128MiB"}, STORAGE},
    {"cluster", "disk.freeSpace.processing", {"2GiB"}, STORAGE},
    {"cluster", "disk.freeSpace.replication", {"1GiB"}, STORAGE},
    {"cluster", "snapshotPeriod", {"5m"}, DATA},
    {"cluster", "distributionInterval", {"15s"}, DATA},
    {"cluster", "electionTimeout", {"2500ms"}, RAFT},
    {"cluster", "snapshotChunkSize", {"1GiB", V8_10 = "8MiB"}, RAFT},
    {"cluster", "maxCommandsInBatch", {"100"}, PROCESSING},
    /* Earlier versions lack the setting, and always include them. */
    {"cluster", "includeVariablesInJobCompletedEvent", {"false"}, PROCESSING},
    {"cluster", REQUEST "enabled", {"true"}, PROCESSING},
    {"cluster", REQUEST "algorithm", {"aimd"}, PROCESSING},
    {"cluster", REQUEST "useWindowed", {"true"}, PROCESSING},
    {"cluster", REQUEST "aimd.requestTimeout", {"200ms"}, PROCESSING},
    {"cluster", REQUEST "aimd.initialLimit", {"100"}, PROCESSING},
    {"cluster", REQUEST "aimd.minLimit", {"1"}, PROCESSING},
    {"cluster", REQUEST "aimd.maxLimit", {"1000"}, PROCESSING},
    {"cluster", REQUEST "aimd.backoffRatio", {"90%"}, PROCESSING},
    {"cluster", REQUEST "fixed.limit", {"20"}, PROCESSING},
    {"cluster", WRITE "enabled", {"false"}, PROCESSING},
    {"cluster", WRITE "limit", {"1000"},
     "Broker configuration of 8.7. Later pages have 0, which is no usable limit"},
    {"cluster", WRITE "rampUp", {"0s"}, PROCESSING},
    {"cluster", WRITE "throttling.enabled", {"false"}, PROCESSING},
    {"cluster", WRITE "throttling.acceptableBacklog", {"100000"}, PROCESSING},
    {"cluster", WRITE "throttling.minimumLimit", {"100"}, PROCESSING},
    {"cluster", WRITE "throttling.resolution", {"15s", V8_9 = "100s"},
     PROCESSING ". The guide to flow control still has 15s"},

    {"elasticsearch", "includeEnabledRecords", {"true", V8_8 = "false"}, RECORDS},
    {"elasticsearch", "index.optimizeModeEnabled", {"false", V8_10 = "true"}, RECORDS},
    {"elasticsearch", "index.job", {"true", V8_10 = "false"}, RECORDS},
    {"elasticsearch", "index.numberOfReplicas", {"0", V8_10 = "1"}, RECORDS},
    {"elasticsearch", "index.prefix", {"zeebe-record"}, RECORDS},
    {"elasticsearch", "index.createTemplate", {"true"}, RECORDS},
    {"elasticsearch", "index.indexSuffixDatePattern", {"yyyy-MM-dd"}, RECORDS},
    {"elasticsearch", "requestTimeoutMs", {"30000"}, RECORDS},
    {"elasticsearch", "bulk.size", {"1000"}, RECORDS},
    {"elasticsearch", "bulk.delay", {"5s"}, RECORDS},
    {"elasticsearch", "bulk.memoryLimit", {"10MiB"}, RECORDS},

    {"camunda", "createSchema", {"true"}, ENTITIES},
    {"camunda", "index.numberOfShards", {"1"}, ENTITIES},
    {"camunda", "index.numberOfReplicas", {"0", V8_9 = "1"}, ENTITIES},
    {"camunda", "index.variableSizeThreshold", {"8191"}, ENTITIES},
    {"camunda", "bulk.size", {"1000"}, ENTITIES},
    {"camunda", "bulk.delay", {"1s", V8_8 = "5s", V8_9 = "1s"}, ENTITIES},
    {"camunda", "history.rolloverInterval", {"1d"}, ENTITIES},
    {"camunda", "history.rolloverBatchSize", {"100", V8_9 = "500"},
     ENTITIES ". The Helm chart sets 100"},
    {"camunda", "history.waitPeriodBeforeArchiving", {"1h"}, ENTITIES},
    {"camunda", "history.delayBetweenRuns", {"2000"}, ENTITIES},
    {"camunda", "history.maxDelayBetweenRuns", {"60000"}, ENTITIES},
    {"camunda", "history.retention.enabled", {"false"}, ENTITIES},
    {"camunda", "history.retention.minimumAge", {"30d"}, ENTITIES},
    {"camunda", "history.retention.policyName", {"camunda-retention-policy"}, ENTITIES},

    {"rdbms", "flushInterval", {"500ms"}, RDBMS},
    {"rdbms", "queueSize", {"1000"}, RDBMS},
    {"rdbms", "queueMemoryLimit", {"20"}, RDBMS},
    {"rdbms", "history.defaultHistoryTTL", {"30d"}, RDBMS},
    {"rdbms", "history.historyCleanupBatchSize", {"10000"}, RDBMS},
    {"rdbms", "history.historyCleanupProcessInstanceBatchSize", {"500"}, RDBMS},
    {"rdbms", "history.minHistoryCleanupInterval", {"1m"}, RDBMS},
    {"rdbms", "history.maxHistoryCleanupInterval", {"60m"}, RDBMS},
    {"rdbms", "asyncReplication.enabled", {"false"}, RDBMS},
    {"rdbms", "asyncReplication.pollingInterval", {"15s"}, RDBMS},
};
/* clang-format on */
const uint32_t sim_camunda_default_count = SIM_COUNT_OF(sim_camunda_defaults);

const char *sim_camunda_default_value(const struct sim_camunda_default *row, uint32_t version) {
    while (row->values[version] == nullptr) {
        version--;
    }
    return row->values[version];
}

static const struct sim_field *cluster_field(const char *key) {
    static const struct sim_field cluster = {.table = &sim_cluster_keys};
    const struct sim_field *field = &cluster;
    for (text_view rest = text_of(key); rest.len > 0;) {
        text_view part = text_cut(&rest, '.');
        for (field = field->table->fields; !text_is(part, field->key);) {
            field++;
        }
    }
    return field;
}

void sim_set_camunda_defaults(struct sim_cluster_options *cluster) {
    struct sim_loader loader = {.diagnostics = sim_must_zeros(sizeof *loader.diagnostics)};
    for (uint32_t i = 0; i < sim_camunda_default_count; i++) {
        const struct sim_camunda_default *row = &sim_camunda_defaults[i];
        if (strcmp(row->owner, "cluster") == 0) {
            const struct sim_field *field = cluster_field(row->key);
            struct wg_phrase value =
                wg_phrase("%s", sim_camunda_default_value(row, cluster->version));
            struct sim_yaml_node node = {.kind = SIM_YAML_SCALAR,
                                         .plain = true,
                                         .text = value.text,
                                         .len = strlen(value.text)};
            field->read(&loader, &node, field, cluster);
        }
    }
    if (loader.diagnostics->errors > 0) {
        sim_fatal("a default of the cluster is not valid");
    }
    free(loader.diagnostics);
}

/* An exporter rejects a section that is no mapping, so that gets nothing. */
void sim_add_missing_arg(json_t *args, const char *key, const char *value) {
    for (text_view rest = text_of(key); json_is_object(args);) {
        text_view part = text_cut(&rest, '.');
        if (json_object_getn(args, part.ptr, part.len) == nullptr) {
            json_t *member =
                rest.len > 0 ? json_object() : json_loads(value, JSON_DECODE_ANY, nullptr);
            json_object_setn_new(args, part.ptr, part.len,
                                 member != nullptr ? member : json_string(value));
        }
        args = rest.len > 0 ? json_object_getn(args, part.ptr, part.len) : nullptr;
    }
}

void sim_add_camunda_defaults(const char *type, uint32_t version, json_t *args) {
    for (uint32_t i = 0; i < sim_camunda_default_count; i++) {
        const struct sim_camunda_default *row = &sim_camunda_defaults[i];
        const char *value = sim_camunda_default_value(row, version);
        if (strcmp(row->owner, type) == 0 && strcmp(value, row->values[0]) != 0) {
            sim_add_missing_arg(args, row->key, value);
        }
    }
}
