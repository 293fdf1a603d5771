/* Reads the inputs of the model that a run and `waggle capacity` get in the same way. */
#include "sim/run/growth/rates.h"

#include "exporters/rdbms/options.h"
#include "sim/run/growth/numbers.h"

#include <string.h>

bool capacity_is_rdbms(const struct sim_exporter_options *exporter) {
    return exporter->type != nullptr && strcmp(exporter->type, "rdbms") == 0;
}

void capacity_read_waits(const struct sim_scenario *scenario, struct capacity_rates *rates) {
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[e];
        struct capacity_exporter_rates *own = &rates->exporters[e];
        if (!capacity_is_rdbms(exporter)) {
            continue;
        }
        struct rdbms_options options = rdbms_options_parse(exporter->args_json);
        if (options.wait == RDBMS_WAIT_REPLICAS) {
            wg_time lag = scenario->services[exporter->service - 1].replication_lag;
            own->poll = in_seconds(options.polling_interval);
            own->wait = in_seconds(lag) + own->poll;
        } else if (options.wait == RDBMS_WAIT_DELAY) {
            own->wait = in_seconds(options.delay);
        }
    }
}

/* Records wait for their bulk for anything up to twice the median. The longest wait of the run may
 * be that of its last bulk, which no load filled. */
void capacity_read_lags(const struct wg_run_result *result, struct capacity_rates *rates) {
    for (uint32_t e = 0; e < result->latency_count; e++) {
        const struct wg_result_latency *latency = &result->latencies[e];
        if (latency->records > 0) {
            rates->exporters[e].lag =
                least(2.0 * (double)latency->median_ns, (double)latency->max_ns) / 1e9;
        }
    }
}

uint32_t capacity_most_replicas(const struct wg_run_result *result) {
    uint32_t counts[SIM_BROKERS_MAX] = {};
    uint32_t highest = 1;
    for (uint32_t i = 0; i < result->retention_count; i++) {
        uint32_t count = ++counts[result->retention[i].broker % SIM_BROKERS_MAX];
        highest = count > highest ? count : highest;
    }
    return highest;
}

double capacity_largest_payload(const struct sim_scenario *scenario) {
    double payload = 1;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        payload = most(payload, scenario->workloads[i].variable_bytes);
    }
    return payload;
}

double capacity_with_segment_ends(const struct sim_scenario *scenario, double bytes) {
    return bytes * (1 + (capacity_largest_payload(scenario) / scenario->cluster.segment_bytes));
}
