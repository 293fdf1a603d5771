/* Finds out whether the log grows faster and faster, so that no rate can be extrapolated. That
 * happens if work stays open and keeps writing records. A load that lasts twice as long then writes
 * more for each instance. So does a short load whose instances wait before they do their work, so
 * a longer pair of samples must confirm it. */
#include "sim/run/growth/numbers.h"
#include "sim/sweep/capacity/probe.h"

#define SHORTEST 300.0
#define LONGEST 3600.0
#define ENOUGH_INSTANCES 100.0
#define MOST_INSTANCES 500.0
#define NOTABLE_FACTOR 1.4 /* it is 2 if the open work writes everything, and 1 without any */
#define LONGER 4.0         /* the second pair of samples, with as many instances as the first */

struct sample {
    double bytes, instances, lost_jobs;
};

/* Without exporters, which may be slow and have no part in this. The load is never raised, because
 * workers that keep up with the real one might then fall behind. */
static struct sample sample_of(struct capacity_bench *bench, double seconds, double factor) {
    struct capacity_probe probe = {
        .seed = 1, .load_time = seconds, .until = "event:processing.paused"};
    struct capacity_variant variant;
    struct sample sample = {0, 0, 0};
    capacity_variant_init(&variant, bench->scenario, "growth");
    variant.scenario.exporter_count = 0;
    variant.scenario.cluster.snapshot_period = 24 * (60 * WG_MINUTE);
    capacity_variant_load(&variant, (wg_time)seconds * WG_SECOND, factor);
    capacity_variant_step(&variant, (wg_time)seconds * WG_SECOND, WG_ADMIN_PAUSE_PROCESSING);
    if (capacity_probe_run(bench, &variant, &probe)) {
        sample.instances = most(1, capacity_counter(&probe, "client.instancesCreated"));
        for (uint32_t i = 0; i < probe.result.retention_count; i++) {
            sample.bytes += (double)probe.result.retention[i].peak.used_bytes;
        }
        sample.lost_jobs = capacity_counter(&probe, "client.jobsLost");
    }
    wg_run_result_done(&probe.result);
    capacity_variant_done(&variant);
    return sample;
}

/* Why the log grows faster and faster in a pair of samples, or NULL. `fallback` is the answer if
 * they could not be taken. */
static const char *cause_in(struct capacity_bench *bench, double seconds, double factor,
                            const char *fallback) {
    struct sample once = sample_of(bench, seconds, factor);
    struct sample twice = sample_of(bench, 2 * seconds, factor);
    double notable = NOTABLE_FACTOR * most(2, twice.instances / most(1, once.instances));
    if (once.bytes == 0 || twice.bytes == 0) {
        return fallback;
    }
    if (twice.bytes <= notable * once.bytes) {
        return NULL;
    }
    return twice.lost_jobs > notable * once.lost_jobs
               ? "open jobs accumulate, and are activated again after each timeout"
               : "open instances accumulate, and keep writing records";
}

void capacity_measure_acceleration(struct capacity_bench *bench,
                                   const struct capacity_probe *first) {
    struct capacity_rates *rates = bench->rates;
    bool may_stay_open = rates->state.growth > 0 || rates->state.settles_after > LONGEST ||
                         capacity_counter(first, "client.jobsLost") > 0;
    if (!may_stay_open || first->rate == 0) {
        return;
    }
    double seconds = round_up(most(SHORTEST, least(LONGEST, ENOUGH_INSTANCES / first->rate)));
    double factor = least(1, MOST_INSTANCES / (first->rate * seconds));
    const char *cause = cause_in(bench, seconds, factor, NULL);
    if (cause != NULL) {
        rates->accelerates = cause_in(bench, LONGER * seconds, factor / LONGER, cause);
    }
}
