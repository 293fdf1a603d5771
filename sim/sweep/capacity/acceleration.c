/* Finds out whether the log grows faster and faster, so that no rate can be extrapolated. That
 * happens if work stays open and keeps writing records. A load that lasts twice as long then writes
 * more for each instance. */
#include "sim/sweep/capacity/numbers.h"
#include "sim/sweep/capacity/probe.h"

#define SECONDS 300.0
#define INSTANCES 100.0     /* in that time; with fewer, the polls of idle workers would dominate */
#define NOTABLE_FACTOR 1.25 /* it is 2 if the open work writes everything, and 1 without any */

struct sample {
    double bytes, lost_jobs; /* for each instance */
};

/* Without exporters, which may be slow and have no part in this. */
static struct sample sample_of(struct capacity_bench *bench, double seconds) {
    struct capacity_probe probe = {
        .seed = 1, .load_time = seconds, .until = "event:processing.paused"};
    struct capacity_variant variant;
    struct sample sample = {0, 0};
    capacity_variant_init(&variant, bench->scenario, "growth");
    double rate = capacity_variant_rate(&variant);
    variant.scenario.exporter_count = 0;
    variant.scenario.cluster.snapshot_period = 24 * (60 * WG_MINUTE);
    capacity_variant_load(&variant, (wg_time)seconds * WG_SECOND, INSTANCES / SECONDS / rate);
    capacity_variant_step(&variant, (wg_time)seconds * WG_SECOND, WG_ADMIN_PAUSE_PROCESSING);
    if (capacity_probe_run(bench, &variant, &probe)) {
        double instances = most(1, capacity_counter(&probe, "client.instancesCreated"));
        for (uint32_t i = 0; i < probe.result.retention_count; i++) {
            sample.bytes += (double)probe.result.retention[i].peak.used_bytes / instances;
        }
        sample.lost_jobs = capacity_counter(&probe, "client.jobsLost") / instances;
    }
    wg_run_result_done(&probe.result);
    capacity_variant_done(&variant);
    return sample;
}

void capacity_measure_acceleration(struct capacity_bench *bench,
                                   const struct capacity_probe *first) {
    struct capacity_rates *rates = bench->rates;
    bool may_stay_open = rates->snapshot_growth > 0 || rates->keeps_waiting ||
                         capacity_counter(first, "client.jobsLost") > 0;
    if (!may_stay_open || first->rate == 0) {
        return;
    }
    struct sample once = sample_of(bench, SECONDS), twice = sample_of(bench, 2 * SECONDS);
    if (once.bytes > 0 && twice.bytes > NOTABLE_FACTOR * once.bytes) {
        rates->accelerates =
            twice.lost_jobs > NOTABLE_FACTOR * once.lost_jobs
                ? "open jobs accumulate, and are activated again after each timeout"
                : "open instances accumulate, and keep writing records";
    }
}
