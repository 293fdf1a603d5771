/* Measures rates in short runs on unlimited disks.
 *
 * The first is undisturbed, and gives the exporters' lag and the size of the state. The second is
 * longer and has exporting paused; it gives the growth of the log and, once exporting resumes, the
 * export rate. A run lets all its instances end, however long their timers are.
 * Further runs give the growth of the sinks, and how much exporters buffer during an outage.
 *
 * The lengths of the runs follow from counts, not from wall time, so answers are reproducible. */
#include "sim/sweep/capacity/rates.h"

#include "reports/figures/usage.h"
#include "sim/base/exit_codes.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/run/cluster/costs.h"
#include "sim/run/growth/numbers.h"
#include "sim/sweep/capacity/probe.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/selection.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define FIRST_INSTANCES 500.0
#define FIRST_BYTES 40e6
#define SECOND_RECORDS 1e6
#define SECOND_BYTES 800e6
#define SHORTEST_LOAD 3.0
#define REPLICA_SECONDS 10800.0 /* of load in a run; idle replicas take time to simulate too */
#define DRAIN_SECONDS 5.0       /* the export rate is sampled in whole seconds */
#define LATE_SECONDS 15         /* a shorter pause would not count as a backlog */
#define ENOUGH_INSTANCES 100.0  /* to scale a run to the average rate of arrivals */
#define ENOUGH_SEGMENTS 15.0    /* to tell how much of a segment stays unused */
#define BUFFER_INSTANCES 1200.0 /* more than fit into the default bulk of any built-in exporter */
#define SINK_SECONDS 12.0       /* of load, from which a run reports the growth of its sinks */

/* --- the runs --------------------------------------------------------------------------------- */

/* Snapshots are as good as off, so that the log keeps all that was written. */
static bool run_variant(struct capacity_bench *bench, struct capacity_variant *variant,
                        struct capacity_probe *probe) {
    variant->scenario.cluster.snapshot_period = 24 * (60 * WG_MINUTE);
    probe->seed = 1;
    return capacity_probe_run(bench, variant, probe);
}

static double longest_load(const struct sim_cluster_options *cluster) {
    double replicas = most(9, (double)cluster->partitions * cluster->replication_factor);
    return round_up(most(SHORTEST_LOAD, REPLICA_SECONDS / replicas));
}

static bool run_undisturbed(struct capacity_bench *bench, struct capacity_probe *probe) {
    struct capacity_variant variant;
    capacity_variant_init(&variant, bench->scenario, "steady");
    double rate = capacity_variant_rate(&variant);
    double payload = capacity_largest_payload(&variant.scenario);
    double instances = least(FIRST_INSTANCES, FIRST_BYTES / (4 * payload));
    double seconds = rate > 0 ? most(SHORTEST_LOAD, instances / rate) : SHORTEST_LOAD;
    probe->load_time = round_up(least(seconds, longest_load(&variant.scenario.cluster)));
    wg_time until = (wg_time)probe->load_time * WG_SECOND;
    capacity_variant_load(&variant, until, 1);
    capacity_variant_step(&variant, until, WG_ADMIN_TAKE_SNAPSHOT);
    bool ran = run_variant(bench, &variant, probe);
    capacity_variant_done(&variant);
    return ran;
}

/* A low load would take too long to leave a backlog, and is raised: *ret_factor is then above 1. */
static bool run_paused(struct capacity_bench *bench, const struct capacity_probe *first,
                       struct capacity_probe *probe, double *ret_factor) {
    const struct capacity_rates *rates = bench->rates;
    struct capacity_variant variant;
    capacity_variant_init(&variant, bench->scenario, "backlog");
    const struct sim_cluster_options *cluster = &variant.scenario.cluster;
    double wanted = DRAIN_SECONDS * (double)sim_costs_export_limit(cluster) / rates->records;
    double affordable = least(SECOND_RECORDS / rates->records, SECOND_BYTES / rates->log_bytes) /
                        cluster->partitions;
    wanted = variant.scenario.exporter_count > 0 ? wanted : 0;
    /* A user's own exporter can be far slower to run than the simulator. */
    double seconds =
        cli_is_foreign(bench->scenario) ? 0.8 * wanted : most(wanted, 4 * first->load_time);
    seconds = least(seconds, affordable);
    seconds = most(seconds, 2 * first->load_time);
    probe->load_time = round_up(least(seconds, 2 * longest_load(cluster)));
    *ret_factor = most(1, seconds / probe->load_time);
    if (*ret_factor > 1) { /* a short burst is cheaper, and it measures the same */
        double instances = seconds * rates->instances;
        probe->load_time = round_up(least(probe->load_time, most(SHORTEST_LOAD, instances / 20)));
        *ret_factor = seconds / probe->load_time;
    }
    wg_time until = (wg_time)probe->load_time * WG_SECOND;
    capacity_variant_load(&variant, until, *ret_factor);
    if (variant.scenario.exporter_count > 0) {
        capacity_variant_step(&variant, 0, WG_ADMIN_PAUSE_EXPORTING);
        capacity_variant_step(&variant, until + LATE_SECONDS * WG_SECOND,
                              WG_ADMIN_RESUME_EXPORTING);
    }
    bool ran = run_variant(bench, &variant, probe);
    capacity_variant_done(&variant);
    return ran;
}

/* --- reading the results ---------------------------------------------------------------------- */

static double instances_of(const struct capacity_probe *probe) {
    return capacity_counter(probe, "client.instancesCreated");
}

static double rejected_share(const struct capacity_probe *probe) {
    double rejected = (double)probe->result.usage->requests.rejected_creations;
    return rejected / most(1, rejected + instances_of(probe));
}

/* Arrivals are random, so a run holds a little more or less than its time's worth of load. */
static double seconds_of_load(const struct capacity_probe *probe) {
    double instances = instances_of(probe);
    double asked = instances / most(0.001, 1 - rejected_share(probe));
    bool keeps_up = asked > 0.8 * probe->rate * probe->load_time;
    return probe->rate > 0 && instances >= ENOUGH_INSTANCES && keeps_up ? asked / probe->rate
                                                                        : probe->load_time;
}

/* Besides its full segments, a log has one that is half full on average, and an empty one. If there
 * are too few to count, about one payload is taken to be unused at the end of each. */
static double log_of_partition(const struct sim_scenario *scenario,
                               const struct capacity_probe *probe) {
    double used = 0, allocated = 0, segment = scenario->cluster.segment_bytes;
    for (uint32_t i = 0; i < probe->result.retention_count; i++) {
        used += (double)probe->result.retention[i].peak.used_bytes;
        allocated += (double)probe->result.retention[i].log_bytes_peak - 1.5 * segment;
    }
    double replicas = most(1, probe->result.retention_count);
    if (used / replicas >= ENOUGH_SEGMENTS * segment) {
        return most(used, allocated) / replicas;
    }
    return capacity_with_segment_ends(scenario, used / replicas);
}

static void read_load(const struct sim_scenario *scenario, const struct capacity_probe *probe,
                      struct capacity_rates *rates) {
    double seconds = seconds_of_load(probe), partitions = scenario->cluster.partitions;
    rates->rejected = rejected_share(probe);
    rates->is_sparse = probe->rate > 0 && instances_of(probe) < ENOUGH_INSTANCES;
    rates->instances =
        rates->is_sparse ? probe->rate * (1 - rates->rejected) : instances_of(probe) / seconds;
    rates->records = (double)probe->result.committed / partitions / seconds;
    rates->log_bytes = log_of_partition(scenario, probe) / seconds;
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        double accepted = 0;
        for (uint32_t i = 0; i < probe->result.export_count; i++) {
            const struct wg_result_export *export = &probe->result.exports[i];
            bool is_own = strcmp(export->exporter, scenario->exporters[e].id) == 0;
            accepted += is_own ? (double)export->accepted : 0;
        }
        rates->exporters[e].records = accepted / partitions / seconds;
    }
}

/* The longer run has more instances, so it shows rare paths better. `second` may be NULL. */
static void read_state(const struct sim_scenario *scenario, const struct capacity_probe *first,
                       const struct capacity_probe *second, struct capacity_rates *rates) {
    const struct capacity_probe *probe = second != NULL ? second : first;
    struct capacity_variant variant;
    capacity_variant_init(&variant, scenario, "state");
    capacity_variant_load(&variant, WG_MINUTE, 1);
    rates->state = capacity_state_of(
        &variant.scenario, &probe->result.usage->instances,
        (struct capacity_load){rates->instances, instances_of(probe), rates->replicas});
    capacity_variant_done(&variant);
}

static double export_rate_of(const struct wg_usage *usage) {
    double slowest = 0;
    for (uint32_t i = 0; i < usage->backlog_count; i++) {
        double rate = (double)usage->backlogs[i].export_rate;
        slowest = rate > 0 && (slowest == 0 || rate < slowest) ? rate : slowest;
    }
    return slowest;
}

/* The part of a single partition's log that was delivered but not stored. */
static double buffered_share(const struct wg_run_result *result) {
    double delivered = 0, accepted = 0, unstored = 0;
    for (uint32_t i = 0; i < result->export_count; i++) {
        delivered += (double)result->exports[i].delivered;
        accepted += (double)result->exports[i].accepted;
    }
    for (uint32_t i = 0; i < result->usage->backlog_count; i++) {
        unstored = most(unstored, (double)result->usage->backlogs[i].records);
    }
    double undelivered = 1 - delivered / most(1, accepted);
    return most(0, unstored / most(1, (double)result->committed) - undelivered);
}

bool capacity_receives_records(const struct sim_scenario *scenario,
                               const struct capacity_rates *rates, uint32_t exporter) {
    return rates->exporters[exporter].records * scenario->cluster.partitions >=
           rates->instances / 10;
}

bool capacity_has_known_service(const struct sim_scenario *scenario,
                                const struct capacity_rates *rates) {
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        const char *type = scenario->exporters[e].type;
        if (type != NULL && capacity_receives_records(scenario, rates, e) &&
            (strcmp(type, "elasticsearch") == 0 || strcmp(type, "camunda") == 0 ||
             strcmp(type, "rdbms") == 0)) {
            return true;
        }
    }
    return false;
}

/* With one partition, and a service that is down as soon as the exporters have set it up. */
static void measure_buffer(struct capacity_bench *bench) {
    struct capacity_rates *rates = bench->rates;
    struct capacity_variant variant;
    capacity_variant_init(&variant, bench->scenario, "outage");
    struct sim_cluster_options *cluster = &variant.scenario.cluster;
    double partitions = cluster->partitions;
    double seconds = least(BUFFER_INSTANCES * partitions / most(1e-3, rates->instances),
                           least(FIRST_BYTES / rates->log_bytes, 1e5 / rates->records));
    struct capacity_probe probe = {.load_time = 60, .until = "event:processing.paused"};
    cluster->brokers = cluster->partitions = cluster->replication_factor = 1;
    cluster->export_per_hour = cluster->write_limit.enabled = 0;
    capacity_variant_load(&variant, 60 * WG_SECOND, seconds / 60 / partitions);
    capacity_variant_outage(&variant, true, 2 * WG_SECOND, 70 * WG_SECOND);
    capacity_variant_step(&variant, 61 * WG_SECOND, WG_ADMIN_PAUSE_PROCESSING);
    if (capacity_variant_rate(&variant) > 0 && run_variant(bench, &variant, &probe)) {
        rates->buffered = seconds * buffered_share(&probe.result);
    }
    wg_run_result_done(&probe.result);
    capacity_variant_done(&variant);
}

static void read_sinks(struct capacity_bench *bench, const struct wg_usage *usage) {
    for (uint32_t e = 0; e < usage->sink_count; e++) {
        double measured = (double)usage->sinks[e].instances_per_day;
        struct wg_growth *sink = &bench->rates->exporters[e].sink;
        *sink = wg_growth_scaled(&usage->sinks[e],
                                 measured > 0 ? 86400 * bench->rates->instances / measured : 1);
        sink->exporter = bench->scenario->exporters[e].id;
    }
}

/* If the first run was too short, its instances are spread over a longer one. If it had too few,
 * the load is raised. */
static void measure_sinks(struct capacity_bench *bench, const struct capacity_probe *first) {
    read_sinks(bench, first->result.usage);
    double payload = capacity_largest_payload(bench->scenario);
    double wanted = least(ENOUGH_INSTANCES, FIRST_BYTES / (4 * payload));
    double seconds = most(first->load_time, first->rate > 0 ? wanted / first->rate : 0);
    bool suffices = first->load_time >= most(SINK_SECONDS, seconds);
    if (suffices || bench->scenario->exporter_count == 0) {
        return;
    }
    struct capacity_variant variant;
    struct capacity_probe probe = {.load_time = most(SINK_SECONDS, first->load_time)};
    capacity_variant_init(&variant, bench->scenario, "sinks");
    capacity_variant_load(&variant, (wg_time)probe.load_time * WG_SECOND,
                          seconds / probe.load_time);
    if (run_variant(bench, &variant, &probe)) {
        read_sinks(bench, probe.result.usage);
    }
    wg_run_result_done(&probe.result);
    capacity_variant_done(&variant);
}

static void measure_log(struct capacity_bench *bench, struct capacity_probe *first,
                        struct capacity_probe *second) {
    struct capacity_rates *rates = bench->rates;
    double factor = 1;
    if (!run_undisturbed(bench, first)) {
        return;
    }
    read_load(bench->scenario, first, rates);
    capacity_read_lags(&first->result, rates);
    rates->replicas = capacity_most_replicas(&first->result);
    rates->known = rates->records > 0 && rates->log_bytes > 0;
    if (!rates->known) {
        rates->problem = wg_phrase("the short run wrote no records");
        return;
    }
    bool ran = run_paused(bench, first, second, &factor);
    if (ran && factor == 1) {
        read_load(bench->scenario, second, rates);
    }
    rates->exported = ran ? export_rate_of(second->result.usage) : 0;
    read_state(bench->scenario, first, ran && factor == 1 ? second : NULL, rates);
}

static void measure_rest(struct capacity_bench *bench, const struct capacity_probe *first) {
    const struct capacity_rates *rates = bench->rates;
    capacity_measure_acceleration(bench, first);
    measure_sinks(bench, first);
    if (rates->exported > 0 && capacity_has_known_service(bench->scenario, rates)) {
        measure_buffer(bench);
    }
    if (bench->status == CLI_OK) {
        capacity_find_snapshot_times(bench);
        capacity_measure_copies(bench, &first->result);
    }
}

static int measure(const struct sim_scenario *scenario, int64_t budget_ns, bool is_whole,
                   struct capacity_rates *ret_rates) {
    struct capacity_bench bench = {.scenario = scenario,
                                   .folder = cli_scratch_folder(),
                                   .budget = budget_ns,
                                   .deadline = cli_monotonic_ns() + budget_ns,
                                   .status = CLI_OK,
                                   .rates = ret_rates};
    struct capacity_probe first = {0}, second = {0};
    *ret_rates = (struct capacity_rates){
        .exporters = sim_must_zeros((scenario->exporter_count + 1) * sizeof *ret_rates->exporters)};
    if (bench.folder == NULL) {
        fprintf(stderr, "waggle: cannot create a folder in %s: %s\n", sim_scratch_root(),
                strerror(errno));
        return CLI_INTERNAL;
    }
    capacity_read_waits(scenario, ret_rates);
    ret_rates->stays_paused = scenario->exporter_count > 0 && capacity_stays_paused(scenario);
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        if (capacity_never_acknowledges(&scenario->exporters[e])) {
            ret_rates->never_acknowledges = scenario->exporters[e].id;
        }
    }
    measure_log(&bench, &first, &second);
    if (ret_rates->known && is_whole) {
        measure_rest(&bench, &first);
    }
    wg_run_result_done(&first.result);
    wg_run_result_done(&second.result);
    cli_remove_folder(bench.folder);
    free(bench.folder);
    return bench.status;
}

int capacity_measure(const struct sim_scenario *scenario, int64_t budget_ns,
                     struct capacity_rates *ret_rates) {
    return measure(scenario, budget_ns, true, ret_rates);
}

int capacity_measure_log(const struct sim_scenario *scenario, int64_t budget_ns,
                         struct capacity_rates *ret_rates) {
    return measure(scenario, budget_ns, false, ret_rates);
}

void capacity_rates_done(struct capacity_rates *rates) {
    free(rates->exporters);
    free(rates->first_snapshots);
}
