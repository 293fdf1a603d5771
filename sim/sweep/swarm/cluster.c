/* Draws the cluster. Most are small, because every replica costs time even while it is idle. */
#include "sim/sweep/swarm/parts.h"

#include "waggle/zeebe_version.h"

#include <string.h>

#define DEPLOYMENT_ROOM 4096u /* bytes of a deployment's record besides its resource */

static const struct swarm_option general[] = {
    {"snapshotPeriod", 10, "70s|90s"},
    {"distributionInterval", 70, "1s|2s|5s|5s|60s"},
    {"costs", 15, "none|production"},
    {"clockSkew", 25, "10ms|500ms|10s"},
    {"skipRecords", 5, "[5, 40, 41]|[1, 150]|[90, 300]"},
    {0},
};

static const struct swarm_option network[] = {
    {"latency", 50,
     "50us|2ms|10ms|{ base: 300us, jitter: 2ms }|{ base: 2ms, jitter: 20ms }|"
     "{ base: 50ms, jitter: 50ms }|{ base: 20ms, jitter: 200ms }"},
    {"loss", 12, "0.1%|1%|5%"},
    {"duplicate", 12, "1%|5%|10%"},
    {"reorder", 12, "1%|5%|10%"},
    {0},
};

static const struct swarm_option slow_network[] = {
    {"latency", 100,
     "{ base: 5ms, jitter: 50ms }|{ base: 20ms, jitter: 200ms }|{ base: 50ms, jitter: 300ms }"},
    {"loss", 30, "1%|5%"},
    {"duplicate", 30, "5%|10%"},
    {"reorder", 30, "5%|10%"},
    {0},
};

static const struct swarm_option disk[] = {
    {"writePerKiB", 10, "0us|20us"},
    {"freeSpace", 20,
     "{ processing: 0B, replication: 0B }|{ processing: 1MiB, replication: 512KiB }|"
     "{ processing: 2MiB, replication: 0B }"},
    {0},
};

static const struct swarm_option limits[] = {
    {"request", 70,
     "{ algorithm: fixed, fixed: { limit: 1 } }|{ algorithm: fixed, fixed: { limit: 3 } }|"
     "{ algorithm: fixed, fixed: { limit: 10 } }|{ algorithm: fixed, fixed: { limit: 50 } }|"
     "{ algorithm: aimd, aimd: { requestTimeout: 20ms, initialLimit: 10 } }|"
     "{ algorithm: aimd, useWindowed: false, aimd: { initialLimit: 2, maxLimit: 20 } }|"
     "{ enabled: false }"},
    {"append", 35, "{ fixed: { limit: 2 } }|{ fixed: { limit: 20 } }|{ enabled: false }"},
    {"write", 35,
     "{ enabled: true, limit: 200 }|{ enabled: true, limit: 500, rampUp: 10s }|"
     "{ enabled: true, limit: 400, throttling: { enabled: true, acceptableBacklog: 200, "
     "minimumLimit: 100, resolution: 5s } }|"
     "{ enabled: true, limit: 300, throttling: { enabled: true, acceptableBacklog: 1000, "
     "minimumLimit: 100, resolution: 1s } }"},
    {0},
};

static const struct swarm_option store[] = {
    {"latency", 30, "1ms|200ms|{ base: 100ms, jitter: 1s }"},
    {"bandwidth", 35, "32KiB|128KiB|1MiB"},
    {"pageSize", 30, "2|3|10"},
    {"answers", 20, "documented|zeebe-8.6"},
    {0},
};

static void draw_replicas(struct swarm_draw *d) {
    struct swarm_writer *w = &d->w;
    d->brokers = swarm_number(w, "1|2|3|3|3|3|3|3|3|3|3|3|4|5|5|7");
    d->partitions = swarm_number(w, "1|1|1|1|1|1|2|2|2|2|2|3|3|5");
    d->replication = swarm_number(w, "1|2|3|3|3|3|3|3|3|3|4|5|5|5|7");
    if (swarm_favour(d, SWARM_ELECTIONS, 80, 0)) {
        d->brokers = d->replication = swarm_number(w, "3|3|4|5|5");
        d->partitions = 1;
    } else if (d->focus == SWARM_MESSAGES || swarm_favour(d, SWARM_BACKUPS, 50, 0)) {
        d->partitions = swarm_between(w, 2, 3);
    }
    d->replication = d->replication < d->brokers ? d->replication : d->brokers;
    uint32_t most = swarm_chance(w, 5) ? 25 : 9;
    while (d->partitions > 1 && d->partitions * d->replication > most) {
        d->partitions--;
    }
    if (d->needs.brokers > 0) {
        d->brokers = d->replication = d->needs.brokers;
        d->partitions = d->needs.partitions;
    }
    swarm_put(w, "brokers", "%u", d->brokers);
    swarm_put(w, "partitions", "%u", d->partitions);
    swarm_put(w, "replicationFactor", "%u", d->replication);
}

/* Unless the user has chosen one. A given exporter was written for its scenario's version. */
static void draw_version(struct swarm_draw *d) {
    if (d->given == NULL && !d->has_version && (swarm_chance(&d->w, 80) || d->needs.version > 0)) {
        d->has_version = true;
        d->version = swarm_below(&d->w, WG_ZEEBE_VERSION_COUNT);
        if (swarm_favour(d, SWARM_EXPORTING, 40, 0)) {
            d->version = WG_ZEEBE_NEWEST;
        }
        d->version = d->version > d->needs.version ? d->version : d->needs.version;
    }
    if (d->has_version) {
        swarm_put(&d->w, "version", "\"%s\"", wg_zeebe_version_names[d->version]);
    } else {
        swarm_put(&d->w, "version", "generic");
    }
}

/* A deployment holds a BPMN file and its compiled form in hex up to three times, in half a
 * segment. */
static void make_room_for_given_files(struct swarm_draw *d) {
    for (uint32_t i = 0; d->given != NULL && i < d->given->process_count; i++) {
        const struct sim_process *process = &d->given->processes[i];
        size_t bytes = strlen(process->text) + 2 * (size_t)process->form_len + DEPLOYMENT_ROOM;
        while (process->general && 3 * bytes > (size_t)d->segment_kib * 512) {
            d->segment_kib *= 2;
        }
    }
}

static void draw_disk(struct swarm_draw *d) {
    struct swarm_writer *w = &d->w;
    uint32_t replicas = (d->partitions * d->replication + d->brokers - 1) / d->brokers;
    d->segment_kib =
        swarm_number(w, d->draws_bpmn ? "128|256|256" : "64|64|64|64|128|128|256|1024");
    d->disk_mib = swarm_number(w, d->focus == SWARM_DISKS ? "4|4|8|16" : "16|32|64|1024");
    if (d->needs.has_many_segments) {
        d->segment_kib = 64;
        d->disk_mib = 1024;
    } else if (d->needs.has_large_batches) {
        d->segment_kib = 256;
    }
    make_room_for_given_files(d);
    while (d->disk_mib * 1024 < 8 * replicas * d->segment_kib) {
        d->disk_mib *= 2;
    }
    swarm_put(w, "logSegmentSize", "%uKiB", d->segment_kib);
    swarm_open_mapping(w, "disk");
    swarm_put(w, "size", "%uMiB", d->disk_mib);
    /* A single replica syncs each entry separately. On a slow disk, the commits after a burst would
     * take longer than clients wait, and their retries would keep it that way. */
    const char *syncs = d->replication == 1 ? "0ms|100us|1ms|2ms" : "0ms|100us|5ms|10ms";
    swarm_options(w, (struct swarm_option[]){{"sync", 50, syncs}, {0}});
    swarm_options(w, disk);
    swarm_close(w);
}

static void draw_network(struct swarm_draw *d) {
    size_t before = d->w.out.len;
    swarm_mapping(&d->w, "network",
                  swarm_favour(d, SWARM_ELECTIONS, 60, 2) ? slow_network : network);
    const char *drawn = text_terminate(&d->w.out) + before;
    d->has_slow_network = strstr(drawn, "200ms") != NULL || strstr(drawn, "300ms") != NULL;
    d->has_slow_transfers = d->has_slow_network || strstr(drawn, "jitter: 50ms") != NULL;
}

/* Each chunk takes a round trip, and a transfer restarts with every new snapshot. */
static void put_chunk_size(struct swarm_draw *d, uint32_t kib) {
    if (kib > 0) {
        d->chunk_kib = d->has_slow_network && kib < 4 ? 4 : kib;
        swarm_put(&d->w, "snapshotChunkSize", "%uKiB", d->chunk_kib);
    }
}

static void draw_store(struct swarm_draw *d) {
    struct swarm_writer *w = &d->w;
    if (d->needs.has_plain_store) {
        swarm_put(w, "backup", "{ store: simulated }");
        return;
    }
    if (d->needs.has_backup_range) {
        d->is_continuous = true;
        swarm_put(w, "backup", "{ store: simulated, continuous: true, every: %us }",
                  swarm_between(w, 4, 9));
        return;
    }
    d->is_continuous = d->version >= WG_ZEEBE_8_9 && swarm_chance(w, 40);
    swarm_open_mapping(w, "backup");
    swarm_put(w, "store", "simulated");
    size_t before = w->out.len;
    swarm_options(w, store);
    d->has_slow_store = strstr(text_terminate(&w->out) + before, "KiB") != nullptr;
    if (d->is_continuous) {
        swarm_put(w, "continuous", "true");
    }
    if (swarm_chance(w, d->is_continuous ? 70 : 30)) {
        swarm_pick(w, "every", "8s|15s|25s");
        swarm_options(w, (struct swarm_option[]){{"keep", 70, "1s|20s|45s"}, {0}});
    }
    swarm_close(w);
}

void swarm_draw_cluster(struct swarm_draw *d) {
    struct swarm_writer *w = &d->w;
    d->has_store = swarm_favour(d, SWARM_BACKUPS, 100, 25) || d->needs.has_plain_store ||
                   d->needs.has_backup_range;
    d->distributes = swarm_favour(d, SWARM_MESSAGES, 80, 40) || d->needs.distributes;
    swarm_put(w, "anyMoment", "off"); /* the times of its faults are drawn */
    swarm_open_mapping(w, "cluster");
    swarm_put(w, "preset", "small");
    if (d->given != NULL && d->given->cluster.job_completed_variables != 0) {
        swarm_put(w, "includeVariablesInJobCompletedEvent", "true");
    }
    draw_replicas(d);
    draw_version(d);
    draw_disk(d);
    uint32_t chunk_kib = 0;
    if (d->needs.has_small_chunks || swarm_chance(w, 50)) {
        chunk_kib = swarm_number(w, d->needs.has_small_chunks ? "1" : "1|4|16|1024");
    }
    size_t before = w->out.len;
    swarm_options(w, general);
    if (d->needs.has_rare_snapshots &&
        strstr(text_terminate(&w->out) + before, "snapshotPeriod:") == NULL) {
        swarm_put(w, "snapshotPeriod", "3m");
    }
    if (strstr(text_terminate(&w->out) + before, "costs:") == NULL) {
        swarm_put(w, "costs", "fast");
    }
    if (swarm_chance(w, d->draws_bpmn ? 50 : 15)) {
        swarm_pick(w, "maxCommandsInBatch", "1|1|2|3|5|10");
    }
    draw_network(d);
    put_chunk_size(d, chunk_kib);
    if (swarm_favour(d, SWARM_LIMITS, 80, 12)) {
        swarm_mapping(w, "flowControl", limits);
    }
    if (d->has_store) {
        draw_store(d);
    }
    if (d->distributes) {
        swarm_put(w, "deployments", "distributed");
    }
    swarm_close(w);
}
