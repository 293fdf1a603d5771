/* Finds when the replicas of the exact run take their snapshots.
 *
 * Each takes its first after a random number of whole minutes, and a disk is fullest if all choose
 * the same. They choose before the load begins, so an idle run with the same seed shows it. It also
 * shows whether a snapshot falls into a scheduled backup. */
#include "sim/sweep/capacity/probe.h"

#include "reports/fields.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/run_dir.h"

#include <stdlib.h>

#define REPLICA_SECONDS 60000 /* that the idle run may take */

static void note_snapshot(const struct sim_cluster_options *cluster, const json_t *event,
                          double *times) {
    int64_t partition = wg_int_field(event, "partition") - 1;
    if (!wg_field_is(event, "kind", "snapshot.taken") || partition < 0 ||
        partition >= cluster->partitions) {
        return;
    }
    for (uint32_t i = 0; i < cluster->replication_factor; i++) {
        double *time = &times[partition * cluster->replication_factor + i];
        if (capacity_broker_of(cluster, (uint32_t)partition, i) == wg_int_field(event, "broker") &&
            *time == 0) {
            *time = (double)wg_int_field(event, "at_ns") / 1e9;
        }
    }
}

/* NULL unless the timeline has a snapshot of every replica. */
static double *read_times(const struct sim_cluster_options *cluster, const char *folder) {
    uint32_t replicas = cluster->partitions * cluster->replication_factor;
    double *times = sim_must_zeros(replicas * sizeof *times);
    char *path = cli_text("%s/timeline.ndjson", folder);
    FILE *in = fopen(path, "r");
    json_t *event;
    while (in != NULL && (event = json_loadf(in, JSON_DISABLE_EOF_CHECK, NULL)) != NULL) {
        note_snapshot(cluster, event, times);
        json_decref(event);
    }
    if (in != NULL) {
        fclose(in);
    }
    free(path);
    for (uint32_t i = 0; i < replicas; i++) {
        if (times[i] == 0) {
            free(times);
            return NULL;
        }
    }
    return times;
}

void capacity_find_snapshot_times(struct capacity_bench *bench) {
    const struct sim_cluster_options *cluster = &bench->scenario->cluster;
    int64_t replicas = (int64_t)cluster->partitions * cluster->replication_factor;
    if ((cluster->snapshot_period <= 2 * WG_MINUTE && cluster->store.every == 0) ||
        cluster->snapshot_period / WG_SECOND * replicas > REPLICA_SECONDS) {
        return;
    }
    struct capacity_variant variant;
    capacity_variant_init(&variant, bench->scenario, CAPACITY_EXACT);
    struct capacity_probe probe = {.seed = sim_scenario_seed(variant.scenario.name, 0),
                                   .has_timeline = true};
    variant.scenario.workload_count = 1;
    variant.scenario.workloads[0].rate_per_hour = 1; /* its workers' polls keep the logs moving */
    variant.scenario.workloads[0].clients = 0;
    capacity_variant_load(&variant, cluster->snapshot_period + WG_SECOND, 1);
    if (capacity_probe_run(bench, &variant, &probe)) {
        char *folder = cli_run_dir_of_run(bench->folder, &probe.result);
        bench->rates->first_snapshots = read_times(cluster, folder);
        free(folder);
    }
    wg_run_result_done(&probe.result);
    capacity_variant_done(&variant);
}
