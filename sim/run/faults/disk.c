/* Faults of a broker's disk while they last: slow, full, failing, tearing more than usual. What
 * they do to a call is in sim/world/disk_faults.c; lasting damage is in damage.c. */
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"

#define MILLION 1000000

static const uint32_t read_calls = 1u << SIM_CALL_READ | 1u << SIM_CALL_OPEN;
static const uint32_t write_calls =
    1u << SIM_CALL_WRITE | 1u << SIM_CALL_RESIZE | 1u << SIM_CALL_NAME;
static const uint32_t sync_calls = 1u << SIM_CALL_SYNC;

struct sim_disk_counters sim_disks_counted(const struct sim_cluster *c) {
    struct sim_disk_counters sum = {0};
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        struct sim_disk_counters disk = sim_disk_counters(c->brokers[id]->disk);
        for (uint32_t call = 0; call < SIM_CALL_COUNT; call++) {
            sum.errors[call] += disk.errors[call];
        }
        sum.slowed += disk.slowed;
        sum.refused += disk.refused;
        sum.crossings += disk.crossings;
        sum.lost_writes += disk.lost_writes;
        sum.torn_writes += disk.torn_writes;
        sum.rotten_bits += disk.rotten_bits;
        sum.misdirected += disk.misdirected;
        sum.wiped_files += disk.wiped_files;
    }
    return sum;
}

/* --- slow: latencies add up ------------------------------------------------------------------- */

static const char *const operations[] = {"all", "sync", "write", "read"};

static void add_slowness(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    const uint32_t calls[] = {~0u, sync_calls, write_calls, read_calls}; /* as `operations` */
    for (uint32_t call = 0; call < SIM_CALL_COUNT; call++) {
        if ((calls[fault->action.params[1]] >> call & 1) != 0) {
            sum->disk.latency[call] += (wg_time)fault->action.params[0];
        }
    }
    wg_time end = fault->action.end;
    sum->disk.slow_until = end > sum->disk.slow_until ? end : sum->disk.slow_until;
}

void sim_disk_slow_by_clock(struct sim_disk_faults *faults, const struct sim_broker *broker) {
    if (faults->slow_until != WG_TIME_NEVER) {
        faults->slow_until += sim_broker_now(broker) - broker->cluster->now;
    }
}

static uint64_t felt_slowness(const struct sim_cluster *c) { return sim_disks_counted(c).slowed; }

/* --- full: each fault takes what was free beyond its limit when it began ---------------------- */

static void take_space(struct sim_cluster *c, struct sim_active_fault *fault) {
    uint64_t free_bytes = sim_disk_free_bytes(c->brokers[fault->action.node]->disk);
    uint64_t left = fault->action.params[0];
    fault->kept = free_bytes > left ? free_bytes - left : 0;
}

static void add_taken(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    sum->disk.taken += fault->kept;
}

static uint64_t felt_full(const struct sim_cluster *c) {
    struct sim_disk_counters disks = sim_disks_counted(c);
    return disks.refused + disks.crossings;
}

/* --- errors: each fault is one more reason for a call to fail, independent of the others ------ */

static void fail_calls(struct sim_conditions *sum, uint64_t probability, uint32_t calls) {
    for (uint32_t call = 0; call < SIM_CALL_COUNT; call++) {
        if ((calls >> call & 1) != 0) {
            uint64_t p = sum->disk.error[call];
            sum->disk.error[call] = (uint32_t)(p + probability - p * probability / MILLION);
        }
    }
}

static uint64_t failed(const struct sim_cluster *c, uint32_t calls) {
    struct sim_disk_counters disks = sim_disks_counted(c);
    uint64_t count = 0;
    for (uint32_t call = 0; call < SIM_CALL_COUNT; call++) {
        count += (calls >> call & 1) != 0 ? disks.errors[call] : 0;
    }
    return count;
}

static void add_write_errors(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    fail_calls(sum, fault->action.params[0], write_calls);
}

static void add_sync_errors(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    fail_calls(sum, fault->action.params[0], sync_calls);
}

static void add_read_errors(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    fail_calls(sum, fault->action.params[0], read_calls);
}

static uint64_t felt_write_errors(const struct sim_cluster *c) { return failed(c, write_calls); }
static uint64_t felt_sync_errors(const struct sim_cluster *c) { return failed(c, sync_calls); }
static uint64_t felt_read_errors(const struct sim_cluster *c) { return failed(c, read_calls); }

/* --- torn writes: the strongest counts, until the last has ended ------------------------------ */

static void add_tearing(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    uint32_t per_mille = (uint32_t)(fault->action.params[0] / 1000);
    sum->tearing = per_mille > sum->tearing ? per_mille : sum->tearing;
    sum->tearing_faults++;
}

void sim_broker_set_tearing(struct sim_broker *broker, const struct sim_conditions *sum) {
    if (sum->tearing_faults == 0) {
        broker->tearing = 0;
    } else if (sum->tearing > broker->tearing) {
        broker->tearing = sum->tearing;
    }
    sim_disk_set_tearing(broker->disk, broker->tearing);
}

static uint64_t felt_tearing(const struct sim_cluster *c) {
    return sim_disks_counted(c).torn_writes;
}

const struct sim_fault_row sim_faults_of_disk[] = {
    {.kind = SIM_FAULT_DISK_TORN_WRITES,
     .name = "disk.tornWrites",
     .effect = "A power loss during this fault more often keeps only individual sectors or pages "
               "of unsynced writes.",
     .healing = "After a power loss, unsynced writes are again equally likely to be lost, kept, "
                "truncated or torn.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_PROBABILITY(75, 100)},
     .add = add_tearing,
     .felt = felt_tearing},
    {.kind = SIM_FAULT_DISK_SLOW,
     .name = "disk.slow",
     .effect = "Each operation of the selected kind on the broker's disk takes longer.",
     .healing = "Disk latency returns to normal.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_DURATION("latency", WG_US, WG_MINUTE, 10 * WG_MS, WG_MS, 5 * WG_SECOND),
                SIM_PARAM_WORD("operations", operations)},
     .holds_up = true,
     .uses_end = true,
     .add = add_slowness,
     .felt = felt_slowness},
    {.kind = SIM_FAULT_DISK_FULL,
     .name = "disk.full",
     .effect = "Another process fills the broker's disk until only the given space is free.",
     .healing = "The space is freed.",
     .targets = SIM_TARGETS_BROKER,
     .params = {{"free", SIM_UNIT_SIZE, 0, SIM_DISK_BYTES_MAX, 0, NULL, false, 0, 1u << 24}},
     .begin = take_space,
     .add = add_taken,
     .felt = felt_full},
    {.kind = SIM_FAULT_DISK_WRITE_ERROR,
     .name = "disk.writeError",
     .effect = "Writes, resizes, renames and removals of files fail with an I/O error.",
     .healing = "Writes work again.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_PROBABILITY(10, 100)},
     .add = add_write_errors,
     .felt = felt_write_errors},
    {.kind = SIM_FAULT_DISK_SYNC_ERROR,
     .name = "disk.syncError",
     .effect = "Syncs fail with an I/O error, and the data that they should have made durable may "
               "be lost.",
     .healing = "Syncs work again; lost data stays lost.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_PROBABILITY(10, 100)},
     .add = add_sync_errors,
     .felt = felt_sync_errors},
    {.kind = SIM_FAULT_DISK_READ_ERROR,
     .name = "disk.readError",
     .effect = "Opening and reading files fails with an I/O error.",
     .healing = "Reads work again.",
     .targets = SIM_TARGETS_BROKER,
     .params = {SIM_PARAM_PROBABILITY(10, 100)},
     .add = add_read_errors,
     .felt = felt_read_errors},
    {.name = NULL}};
