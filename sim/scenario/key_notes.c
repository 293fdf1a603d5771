/* See key_notes.h. */
#include "sim/scenario/key_notes.h"

#include "sim/zeebe/deployment/cluster_settings.h"

#include <fnmatch.h>
#include <string.h>

#define CLUSTER "cluster."
#define EXPORTERS "exporters"

/* The first match applies. */
static const struct {
    const char *pattern, *cost;
} costs[] = {
    {CLUSTER "distributionInterval", "the load that more frequent messages put on real brokers"},
    {CLUSTER "electionTimeout",
     "needless elections after garbage collection or CPU throttling, if the timeout is short"},
    {CLUSTER "snapshotPeriod", "the I/O of frequent RocksDB flushes and checkpoints"},
    {CLUSTER "logSegmentSize", "the cost of creating and mapping many small files"},
    {CLUSTER "snapshotChunkSize", "the memory that large chunks need"},
    {CLUSTER "maxCommandsInBatch", "the memory that large batches need"},
    {CLUSTER "disk.size", "the price of the volumes, and the size of RocksDB's files"},
    {CLUSTER "disk.freeSpace.*", "the free space that RocksDB's compactions need"},
    {CLUSTER "brokers", "the price of more brokers"},
    {CLUSTER "partitions", "the memory that each replica needs"},
    {CLUSTER "replicationFactor", "the memory that each replica needs"},
    {CLUSTER "backup.*", "the price of storing and transferring backups"},
    {CLUSTER "flowControl.*", "the memory use of an overloaded broker"},
    {EXPORTERS "*.args[.[]*", "the CPU and memory use of the exporter and of a real sink"},
};

const char *sim_unmodelled_cost(const char *key) {
    for (size_t i = 0; i < sizeof costs / sizeof *costs; i++) {
        if (fnmatch(costs[i].pattern, key, 0) == 0) {
            return costs[i].cost;
        }
    }
    return NULL;
}

/* Waggle's test exporters have no counterpart. */
static bool exists_in_camunda(const struct sim_exporter_options *exporter) {
    const char *type = exporter->type != NULL ? exporter->type : "";
    return strcmp(type, "elasticsearch") == 0 || strcmp(type, "camunda") == 0 ||
           strcmp(type, "rdbms") == 0;
}

static struct wg_phrase exporter_setting(const struct sim_scenario *scenario, const char *path) {
    const char *args = strstr(path, ".args.");
    struct wg_phrase entry = wg_phrase("%.*s", (int)strcspn(path + 1, ".]"), path + 1);
    for (uint32_t i = 0; args != NULL && i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        bool is_meant = scenario->exporter_count == 1 || strcmp(entry.text, exporter->id) == 0 ||
                        strcmp(entry.text, wg_count(i).text) == 0;
        if (is_meant && exists_in_camunda(exporter)) {
            return wg_phrase("zeebe.broker.exporters.%s%s", exporter->id, args);
        }
    }
    return (struct wg_phrase){""};
}

struct wg_phrase sim_camunda_setting(const struct sim_scenario *scenario, const char *key) {
    if (fnmatch(EXPORTERS "?*", key, 0) == 0) {
        return exporter_setting(scenario, key + strlen(EXPORTERS));
    }
    const char *name = strncmp(key, CLUSTER, strlen(CLUSTER)) == 0
                           ? sim_deployment_setting_name(key + strlen(CLUSTER),
                                                         scenario->cluster.version)
                           : NULL;
    return wg_phrase("%s", name != NULL ? name : "");
}
