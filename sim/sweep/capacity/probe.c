/* Runs a variant in a worker process, from a scratch folder and within the time limit. */
#include "reports/verdict/warnings.h"
#include "reports/verdict/doubts.h"
#include "sim/sweep/capacity/probe.h"

#include "reports/findings/failure.h"
#include "sim/base/exit_codes.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/selection.h"
#include "sim/sweep/sweep.h"

#include <errno.h>
#include <jansson.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

/* A violation ends a run. One that is found after the load has not spoilt the measurement. */
static bool accept_result(struct capacity_bench *bench, const struct cli_job *job,
                          double load_time) {
    struct capacity_rates *rates = bench->rates;
    if (!job->done) {
        rates->problem = wg_phrase("the short runs did not finish in %s; --time-budget allows more",
                                   wg_span(bench->budget).text);
        return false;
    }
    const struct wg_warning *loop =
        wg_warning_find(&job->result.warnings, DOUBT_ENDLESS_LOOP, "workload");
    if (loop != NULL) {
        rates->endless_loop = wg_phrase("%s", loop->message);
    }
    const struct wg_result_violation *cause = wg_failure_cause(&job->result);
    if (cause != NULL) {
        rates->problem = wg_phrase("a short run violated %s: %s", cause->invariant, cause->message);
        return job->result.usage != NULL && (double)cause->at_ns / 1e9 >= load_time;
    }
    if (job->result.usage == NULL || job->result.verdict == WG_ERROR) {
        rates->problem = wg_phrase("a short run ended in an error: %s",
                                   job->result.error != NULL ? job->result.error : "no result");
        return false;
    }
    return true;
}

static bool run_loaded(struct capacity_bench *bench, const struct sim_scenario *scenario,
                       struct capacity_probe *probe) {
    struct cli_job job = {.scenario = scenario,
                          .seed = probe->seed,
                          .foreign = cli_is_foreign(scenario)};
    struct cli_sweep sweep = {
        .jobs = &job,
        .job_count = 1,
        .workers = 1,
        .time_budget_ns = bench->deadline - cli_monotonic_ns(),
        .has_no_grace = true,
        .run_timeout_ns = bench->budget,
        .quiet = true,
        .worker = {.silent = true,
                   .until = probe->until,
                   .run_dir = probe->has_timeline ? bench->folder : NULL,
                   .timelines = probe->has_timeline}};
    if (sweep.time_budget_ns > 0 && bench->status == CLI_OK) {
        cli_sweep_run(&sweep);
    }
    if (sweep.interrupted != 0 || sweep.broken) {
        bench->status = sweep.broken                  ? CLI_INTERNAL
                          : sweep.interrupted == SIGINT ? CLI_INTERRUPTED
                                                        : CLI_TERMINATED;
    }
    if (bench->status != CLI_OK || !accept_result(bench, &job, probe->load_time)) {
        cli_jobs_done(&job, 1);
        return false;
    }
    probe->result = job.result;
    return true;
}

bool capacity_never_acknowledges(const struct sim_exporter_options *exporter) {
    if (exporter->type == nullptr || strcmp(exporter->type, "faulty") != 0) {
        return false;
    }
    json_t *args = json_loads(exporter->args_json, 0, nullptr);
    const char *mode = json_string_value(json_object_get(args, "mode"));
    bool never = mode != nullptr && strcmp(mode, "never-acks") == 0 && json_object_size(args) == 1;
    json_decref(args);
    return never;
}

/* The argument with which it delays acknowledgements, or NULL. The model accounts for those. */
static const char *delaying_argument(const struct sim_exporter_options *exporter) {
    if (capacity_is_rdbms(exporter)) {
        return "asyncReplication";
    }
    return capacity_never_acknowledges(exporter) ? "mode" : nullptr;
}

static char *args_without_waiting(const struct sim_exporter_options *exporter) {
    json_t *args = sim_must(json_loads(exporter->args_json, 0, NULL));
    json_object_del(args, delaying_argument(exporter));
    char *text = sim_must(json_dumps(args, JSON_COMPACT));
    json_decref(args);
    return text;
}

static bool write_unlimited(const struct capacity_variant *variant, const char *path) {
    struct capacity_variant copy = {.scenario = variant->scenario};
    struct sim_cluster_options *cluster = &copy.scenario.cluster;
    uint32_t count = copy.scenario.exporter_count;
    struct sim_exporter_options *exporters = sim_must_zeros((count + 1) * sizeof *exporters);
    cluster->disk_bytes = SIM_DISK_BYTES_MAX;
    cluster->min_free_processing = cluster->min_free_replication = 0;
    cluster->free_share_processing = cluster->free_share_replication = 0;
    cluster->store.every = cluster->store.keep = cluster->write_limit.ramp_up = 0;
    cluster->store.continuous = cluster->write_limit.throttled = 0;
    for (uint32_t e = 0; e < count; e++) {
        exporters[e] = variant->scenario.exporters[e];
        if (delaying_argument(&exporters[e]) != nullptr) {
            exporters[e].args_json = args_without_waiting(&exporters[e]);
        }
    }
    struct sim_service_options services[SIM_SERVICES_MAX];
    for (uint32_t i = 0; i < copy.scenario.service_count; i++) {
        services[i] = copy.scenario.services[i];
        services[i].disk_bytes = 0;
    }
    copy.scenario.exporters = exporters;
    copy.scenario.services = services;
    bool written = capacity_variant_write(&copy, "", path);
    for (uint32_t e = 0; e < count; e++) {
        bool is_copy = exporters[e].args_json != variant->scenario.exporters[e].args_json;
        free(is_copy ? exporters[e].args_json : NULL);
    }
    free(exporters);
    return written;
}

bool capacity_probe_run(struct capacity_bench *bench, const struct capacity_variant *variant,
                        struct capacity_probe *probe) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *loaded = NULL;
    char *path = cli_text("%s/%s.yaml", bench->folder, variant->scenario.name);
    bool ran = false;
    probe->rate = capacity_variant_rate(variant);
    if (!write_unlimited(variant, path)) {
        bench->rates->problem = wg_phrase("cannot write %s: %s", path, strerror(errno));
    } else if (sim_scenario_load(path, &loaded, &diagnostics) != 0) {
        bench->rates->problem = wg_phrase("the scenario is invalid under a constant load");
    } else {
        ran = run_loaded(bench, loaded, probe);
    }
    bench->rates->runs += ran;
    bench->rates->load_time += ran ? probe->load_time : 0;
    sim_scenario_free(loaded);
    sim_diagnostics_done(&diagnostics);
    free(path);
    return ran;
}

double capacity_counter(const struct capacity_probe *probe, const char *name) {
    for (uint32_t i = 0; i < probe->result.counter_count; i++) {
        if (strcmp(probe->result.counters[i].name, name) == 0) {
            return (double)probe->result.counters[i].value;
        }
    }
    return 0;
}
