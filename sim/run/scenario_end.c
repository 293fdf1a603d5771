/* Takes the figures of a run (scenario_end.h). */
#include "sim/run/scenario_end.h"

#include "sim/exporter_host/plugin_metrics.h"
#include "sim/judges/gauges.h"
#include "sim/judges/lookup.h"
#include "sim/run/operator/backup_levels.h"
#include "sim/run/operator/operator.h"
#include "sim/run/story/availability.h"
#include "sim/run/story/delays.h"
#include "sim/run/story/log_sizes.h"
#include "sim/run/story/usage.h"
#include "sim/sinks/services/services.h"

#include <stdlib.h>

static void note_incident(void *ctx, const char *cause) {
    struct sim_scenario_end *end = ctx;
    end->incident_causes[end->incident_count++] = sim_must_copy(cause);
}

static struct sim_deliveries *deliveries_of(const struct sim_cluster *c) {
    uint32_t count = c->scenario->exporter_count * c->partition_count;
    struct sim_deliveries *all = sim_must_alloc((count + 1) * sizeof *all);
    for (uint32_t i = 0; i < count; i++) {
        const struct sim_export_stats *stats =
            sim_gauge_counts(c->judges, i % c->partition_count + 1, i / c->partition_count);
        all[i] = (struct sim_deliveries){stats->delivered, stats->duplicates};
    }
    return all;
}

static void take_metrics(const struct sim_cluster *c, struct sim_scenario_end *end) {
    const struct sim_plugin_metric *metric;
    while (c->port != NULL && (metric = sim_plugin_metric(c->port, end->metric_count)) != NULL) {
        end->metrics = sim_must_realloc(end->metrics, (end->metric_count + 1) * sizeof(uint64_t));
        end->metrics[end->metric_count++] = metric->value;
    }
}

/* Each instance after the first one for the same original request is an extra one. */
static void count_instances(const struct sim_cluster *c, struct sim_scenario_end *end) {
    struct judge_map served = {0};
    const struct sim_retry *retry;
    for (uint32_t i = 0; (retry = sim_workload_retry(c->workload, i)) != NULL; i++) {
        uint64_t ignored;
        end->untraced_retries += retry->is_indirect;
        if (sim_gauge_has_created(c->judges, retry->partition, retry->request)) {
            end->created_twice +=
                judge_map_get(&served, retry->first_request, &ignored) ||
                sim_gauge_has_created(c->judges, retry->first_partition, retry->first_request);
            judge_map_put(&served, retry->first_request, 1);
        }
    }
    judge_map_free(&served);
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        end->banned += sim_gauge_banned_instances(c->judges, p);
    }
}

/* Without a general process, nothing calls another, so every instance counts. */
static void count_plain_instances(const struct sim_cluster *c, struct sim_instance_counts *counts) {
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        struct sim_instance_tally own = sim_gauge_instance_tally(c->judges, p);
        counts->completed += own.completed;
        counts->terminated += own.terminated;
        counts->open += own.started - own.completed - own.terminated;
        counts->open_incidents += own.incidents - own.resolved;
    }
}

void sim_end_scenario(struct sim_cluster *c) {
    if (c->scenario_end != NULL) {
        return;
    }
    struct sim_scenario_end *end = sim_must_zeros(sizeof *end);
    end->at = c->now;
    end->committed = sim_judges_committed(c->judges, 0);
    end->created = sim_workload_counters(c->workload).instances_created;
    end->deliveries = deliveries_of(c);
    take_metrics(c, end);
    count_instances(c, end);
    end->has_instances = sim_workload_instances(c->workload, &end->instances);
    if (end->has_instances) {
        end->incident_causes = sim_must_alloc((end->instances.open_incidents + 1) * sizeof(char *));
        sim_workload_open_incidents(c->workload, note_incident, end);
    } else {
        count_plain_instances(c, &end->instances);
    }
    sim_judges_end_scenario(c->judges);
    if (c->services != NULL && c->phase == SIM_PHASE_VERIFY) { /* else they are unknown */
        sim_services_end_scenario(c->services);
    }
    sim_delays_end_scenario(c->delays);
    sim_log_sizes_measure(c->log_sizes);
    end->usage = sim_usage_take(c->usage);
    if (c->t0 > 0) {
        end->availability = sim_availability_finish(c->availability);
        sim_operator_fill_restarts(c, end->availability);
        end->usage->service_levels.requests = sim_availability_latencies(c->availability);
        end->usage->service_levels.backups = sim_backup_levels(c);
    }
    c->scenario_end = end;
}

void sim_scenario_end_free(struct sim_scenario_end *end) {
    if (end == NULL) {
        return;
    }
    for (uint32_t i = 0; i < end->incident_count; i++) {
        free(end->incident_causes[i]);
    }
    free(end->incident_causes);
    free(end->deliveries);
    free(end->metrics);
    wg_usage_free(end->usage);
    wg_availability_free(end->availability);
    free(end);
}
