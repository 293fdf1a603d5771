/* See steady_state.h. The run gives the cost of an instance, and the scenario gives the rate. */
#include "sim/run/steady_state.h"

#include "reports/verdict/actions.h"
#include "reports/verdict/doubts.h"
#include "reports/verdict/limits.h"
#include "reports/verdict/warnings.h"
#include "sim/run/cluster/costs.h"
#include "sim/run/growth/model.h"
#include "sim/run/operator/operator.h"
#include "sim/run/scenario_end.h"
#include "sim/run/story/footprint.h"
#include "sim/run/story/usage.h"

#include <stdlib.h>

constexpr uint64_t FEW_STRANDED = 3;       /* instances, which a fault may leave open */
constexpr uint64_t ENOUGH_INSTANCES = 10;  /* for an average of their log */
constexpr double NOTABLE_LIFETIME = 3600;

static const char *const on_replica_log[] = {"log peak", "log size at the peak", nullptr};
static const char *const on_final_log[] = {"log at end", "log size at the end", nullptr};
static const char *const on_broker_logs[] = {"broker log peak", nullptr};
static const char *const on_state[] = {"snapshot peak", "state peak", nullptr};
static const char *const on_disk[] = {"disk peak", nullptr};
static const char *const on_full_disk[] = {"disk full time", nullptr};
static const char *const on_requests[] = {"failed request",  "rejected ",         "timed out",
                                          "request latency", "instance duration", nullptr};

static bool is_disturbed(const struct sim_scenario *scenario) {
    return scenario->fault_count > 0 || scenario->step_count > 0 || scenario->nemesis.on;
}

/* --- the inputs ------------------------------------------------------------------------------- */

static double load_time_of(const struct sim_cluster *c) {
    return most(1, in_seconds(c->chaos_ended_at - c->t0));
}

/* What clients ask for, unless they wait for responses or backpressure rejects a part. */
static double rate_of(const struct sim_cluster *c, const struct wg_run_result *result) {
    const struct sim_scenario *scenario = c->scenario;
    const struct wg_request_usage *requests = &result->usage->requests;
    const struct wg_action *load = wg_action_find(result, WG_ACTION_WORKLOAD);
    double seconds = load != nullptr ? most(1, in_seconds(load->for_ns)) : load_time_of(c);
    double measured = (double)c->scenario_end->created / seconds;
    double asked = 0;
    bool is_closed = false;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        asked += capacity_lasting_rate(scenario, &scenario->workloads[i]);
        is_closed |= scenario->workloads[i].clients > 0;
    }
    if (is_closed || asked == 0) {
        return most(asked, measured);
    }
    bool is_throttled = !is_disturbed(scenario) && requests->rejected_creations > 0 &&
                        requests->rejected[WG_REJECTED_DISK_FULL] == 0;
    return is_throttled ? least(asked, measured) : asked;
}

static struct capacity_state state_of(const struct sim_cluster *c,
                                      const struct wg_run_result *result) {
    struct wg_instance_usage instances = result->usage->instances;
    if (is_disturbed(c->scenario) && instances.endless <= FEW_STRANDED) {
        instances.endless = 0;
    }
    return capacity_state_of(c->scenario, &instances,
                             (struct capacity_load){.rate = rate_of(c, result),
                                                    .created = (double)c->scenario_end->created,
                                                    .replicas = capacity_most_replicas(result)});
}

/* Per second and partition. Without enough instances, most of it is the workers' polls. */
static double log_rate_of(const struct sim_cluster *c, const struct wg_run_result *result,
                          double rate) {
    struct sim_written_log log = sim_footprint_log(sim_usage_footprint(c->usage));
    double started = most(1, (double)result->usage->instances.started);
    double created = (double)log.instances * least(1, (double)c->scenario_end->created / started);
    double seconds = log.instances >= ENOUGH_INSTANCES && rate > 0 && created > 0 ? created / rate
                                                                                  : load_time_of(c);
    return capacity_with_segment_ends(c->scenario,
                                      (double)log.bytes / seconds / sim_cluster_partitions(c));
}

/* The caller frees `exporters`. A slow exporter has a gap of its own. */
static struct capacity_rates rates_of(const struct sim_cluster *c,
                                      const struct wg_run_result *result) {
    const struct sim_scenario *scenario = c->scenario;
    struct capacity_rates rates = {
        .known = true,
        .instances = rate_of(c, result),
        .replicas = capacity_most_replicas(result),
        .state = state_of(c, result),
        .stays_paused = scenario->exporter_count > 0 && sim_operator_left_exporting_paused(c),
        .exporters = sim_must_zeros((scenario->exporter_count + 1) * sizeof *rates.exporters)};
    rates.log_bytes = log_rate_of(c, result, rates.instances);
    capacity_read_waits(scenario, &rates);
    if (!is_disturbed(scenario)) {
        capacity_read_lags(result, &rates);
    }
    return rates;
}

void sim_steady_state_fill(const struct sim_cluster *c, struct wg_run_result *result) {
    double lifetime = state_of(c, result).lifetime;
    for (uint32_t i = 0; lifetime >= NOTABLE_LIFETIME && i < result->usage->sink_count; i++) {
        struct wg_growth *sink = &result->usage->sinks[i];
        if (sink->retention == WG_STEADY_BOUNDED && sink->task.kind != WG_TASK_NONE) {
            sink->kept_ms += (int64_t)((lifetime / NOTABLE_LIFETIME) + 0.5) * 3'600'000;
        }
    }
}

/* --- the limits ------------------------------------------------------------------------------- */

/* Peaks in bytes, or CAPACITY_NEVER. */
struct sizes {
    double broker_logs; /* 0 if the run has measured its steady size */
    double state, disk;
    double disk_at_most; /* with the worst timing, as `waggle capacity` has it */
};

static double largest_logs(const struct wg_usage *usage) {
    double bytes = 0;
    for (uint32_t i = 0; i < usage->broker_count; i++) {
        bytes = most(bytes, (double)usage->brokers[i].log.peak);
    }
    return bytes;
}

static struct sizes sizes_of(const struct capacity_model *m, const struct wg_run_result *result) {
    const struct wg_action *load = wg_action_find(result, WG_ACTION_WORKLOAD);
    double load_time = in_seconds(load->for_ns);
    double cycle = m->period + m->wait + (m->continuous ? m->backup_every : 0);
    bool has_settled = load_time >= most(cycle, m->rates->state.settles_after) - 1 &&
                       capacity_segments_in(m, load_time) >= 1;
    double logs = capacity_logs_at_most(m, 0);
    double snapshots = capacity_snapshots_peak(m, capacity_sized_at(m));
    struct sizes sizes = {.broker_logs = has_settled ? 0 : logs,
                          .state = capacity_snapshots_at(m, capacity_sized_at(m)),
                          .disk = (has_settled ? largest_logs(result->usage) : logs) + snapshots,
                          .disk_at_most = logs + snapshots};
    if (capacity_log_is_unbounded(m)) {
        sizes.broker_logs = sizes.disk = sizes.disk_at_most = CAPACITY_NEVER;
    }
    if (m->rates->state.growth > 0) {
        sizes.state = sizes.disk = sizes.disk_at_most = CAPACITY_NEVER;
    }
    return sizes;
}

/* What the figure of that limit grows to; 0 if the model does not apply. */
static double steady_value(const struct capacity_model *m, const struct sizes *sizes,
                           const struct wg_limit *limit) {
    if (wg_limit_is_one_of(limit, on_replica_log)) {
        return sizes->broker_logs < 0 ? CAPACITY_NEVER : sizes->broker_logs / m->rates->replicas;
    }
    if (wg_limit_is_one_of(limit, on_final_log)) {
        return m->rates->stays_paused ? CAPACITY_NEVER : 0;
    }
    if (wg_limit_is_one_of(limit, on_broker_logs)) {
        return sizes->broker_logs;
    }
    if (wg_limit_is_one_of(limit, on_state)) {
        return sizes->state;
    }
    return wg_limit_is_one_of(limit, on_disk) ? sizes->disk : 0;
}

static struct wg_phrase span_of(double seconds) {
    return seconds >= 3 * 86400 ? wg_phrase("%.0f days", seconds / 86400)
                                : wg_span((int64_t)(seconds + 0.5) * WG_SECOND);
}

static struct wg_phrase cause_of(const struct capacity_model *m, bool of_state) {
    const struct capacity_state *state = &m->rates->state;
    if (of_state) {
        return state->growth > 0 ? capacity_growth_cause(state)
                                 : wg_phrase("%s instances stay open for %s each",
                                             wg_count((uint64_t)state->open).text,
                                             span_of(state->lifetime).text);
    }
    if (m->rates->stays_paused) {
        return wg_phrase("no step resumes exporting");
    }
    if (!m->continuous) {
        return wg_phrase("a log grows for a snapshot period of %s", span_of(m->period).text);
    }
    return m->backup_every > 0 ? wg_phrase("continuous backups hold the log for %s",
                                           span_of(m->backup_every).text)
                               : wg_phrase("continuous backups have no schedule");
}

/* What happens if the load goes on; empty if the limit still holds. */
static struct wg_phrase outcome_of(const struct capacity_model *m, const struct sizes *sizes,
                                   const struct wg_limit *limit) {
    if (wg_limit_is_one_of(limit, on_full_disk) &&
        (sizes->disk_at_most < 0 || sizes->disk_at_most > m->room)) {
        double full = capacity_first_full(m, 0, CAPACITY_HORIZON);
        return full < CAPACITY_HORIZON
                   ? wg_phrase("the disks are full after %s", span_of(full).text)
                   : wg_phrase("the disks can fill up");
    }
    double value = steady_value(m, sizes, limit);
    if (value < 0) {
        return wg_phrase("\"%s\" grows without limit", limit->name);
    }
    return value > (double)limit->max
               ? wg_phrase("\"%s\" reaches about %s", limit->name, wg_size((uint64_t)value).text)
               : (struct wg_phrase){""};
}

static bool is_due_to_state(const struct capacity_model *m, const struct wg_limit *limit) {
    const struct capacity_state *state = &m->rates->state;
    if (!wg_limit_is_one_of(limit, on_disk) && !wg_limit_is_one_of(limit, on_full_disk)) {
        return wg_limit_is_one_of(limit, on_state);
    }
    return !capacity_log_is_unbounded(m) &&
           (state->growth > 0 || state->steady > capacity_logs_at_most(m, 0));
}

static void check_limit(const struct capacity_model *m, const struct sizes *sizes,
                        const struct wg_limit *limit, struct wg_warnings *warnings) {
    struct wg_phrase outcome = outcome_of(m, sizes, limit);
    if (outcome.text[0] != '\0') {
        bool of_state = is_due_to_state(m, limit);
        struct wg_phrase text = wg_phrase("if the load goes on, %s, because %s", outcome.text,
                                          cause_of(m, of_state).text);
        enum wg_doubt of_log = m->rates->stays_paused ? DOUBT_LIMIT_ON_PAUSE : DOUBT_GROWING_LOG;
        wg_warnings_add(warnings, of_state ? DOUBT_GROWING_STATE : of_log,
                        of_state ? "state" : "log", text.text);
    }
    if (wg_limit_is_one_of(limit, on_requests) && m->cluster->production_costs &&
        sim_exceeds_published_rate(m->cluster, m->rates->instances)) {
        wg_warnings_add(warnings, DOUBT_FAST_CLUSTER, "workload",
                        sim_published_rate_phrase(m->cluster).text);
    }
}

void sim_steady_state_check(const struct sim_cluster *c, struct wg_run_result *result) {
    const struct wg_action *load = wg_action_find(result, WG_ACTION_WORKLOAD);
    if (load == nullptr || !load->acted || result->usage == nullptr) {
        return;
    }
    struct capacity_rates rates = rates_of(c, result);
    struct capacity_model m = capacity_model_of(c->scenario, &rates);
    struct sizes sizes = sizes_of(&m, result);
    for (uint32_t i = 0; i < result->limit_count; i++) {
        if (wg_limit_is_met_maximum(&result->limits[i])) {
            check_limit(&m, &sizes, &result->limits[i], &result->warnings);
        }
    }
    if (rates.stays_paused &&
        wg_warning_find(&result->warnings, DOUBT_LIMIT_ON_PAUSE, "log") == nullptr) {
        wg_warnings_add(&result->warnings, DOUBT_LASTING_PAUSE, "log",
                        "no step resumes exporting, so a real log would grow without limit");
    }
    capacity_model_done(&m);
    free(rates.exporters);
}
