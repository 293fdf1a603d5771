/* A run's usage to its JSON object and back. */
#include "reports/figures/usage.h"

#include "reports/result.h"
#include "reports/stored/members.h"
#include "sim/base/memory.h"

static const char *const rejection_names[WG_REJECTION_KINDS] = {
    "disk_full", "request_limit", "write_limit", "append_limit", "not_leader", "other"};

const char *wg_rejection_name(enum wg_rejection kind) {
    return rejection_names[kind];
}

uint64_t wg_rejected_total(const struct wg_request_usage *requests) {
    uint64_t total = 0;
    for (uint32_t kind = 0; kind < WG_REJECTION_KINDS; kind++) {
        total += requests->rejected[kind];
    }
    return total;
}

void wg_usage_free(struct wg_usage *usage) {
    wg_run_result_done(&(struct wg_run_result){.usage = usage});
}

/* --- JSON ------------------------------------------------------------------------------------- */

#define OWNER struct wg_bytes_used
static const struct wg_shape bytes_shape = SHAPE({FIELD(peak)}, {FIELD(final)});
#undef OWNER

#define OWNER struct wg_full_time
static const struct wg_shape full_shape = SHAPE(
    {FIELD(periods)},
    {FIELD(from_ns)},
    {FIELD(until_ns)},
    {FIELD(total_ns)},
    {FIELD(at_end)});
#undef OWNER

json_t *wg_full_time_to_json(const struct wg_full_time *full) {
    return full->periods == 0 ? json_null() : wg_shape_write(&full_shape, full);
}

#define OWNER struct wg_broker_usage
static const struct wg_shape broker_shape = SHAPE(
    {STRUCT("used_bytes", disk, bytes_shape)},
    {FIELD(peak_at_ns)},
    {STRUCT("log_bytes", log, bytes_shape)},
    {STRUCT("snapshot_bytes", snapshots, bytes_shape)},
    {STRUCT("state_bytes", state, bytes_shape)},
    {STRUCT("full", full, full_shape), WITH(full.periods), OR_NULL});
#undef OWNER

json_t *wg_broker_usage_to_json(const struct wg_broker_usage *broker, uint32_t id) {
    json_t *object = sim_must(json_pack("{s:I}", "broker", (json_int_t)id));
    wg_shape_add(&broker_shape, broker, object);
    return object;
}

static json_t *rejected_total(const void *requests) {
    return json_integer((json_int_t)wg_rejected_total(requests));
}

#define OWNER struct wg_request_usage
static const struct wg_shape requests_shape = SHAPE(
    {FIELD(sent)},
    {FIELD(timed_out)},
    {DERIVED("rejected", rejected_total)},
    {FIELD(rejected_creations)},
    {TALLY("reasons", rejected), NAMES(rejection_names)});
#undef OWNER

json_t *wg_request_usage_to_json(const struct wg_request_usage *requests) {
    return wg_shape_write(&requests_shape, requests);
}

static json_t *catch_up_time(const void *owner) {
    const struct wg_backlog *backlog = owner;
    return json_integer(backlog->until_ns - backlog->recovery_ns);
}

#define OWNER struct wg_backlog
static const struct wg_shape backlog_shape = SHAPE(
    {FIELD(exporter), OR_EMPTY},
    {FIELD(records)},
    {FIELD(from_ns)},
    {FIELD(recovery_ns)},
    {FIELD(after_outage)},
    {FIELD(until_ns)},
    {FIELD(caught_up)},
    {DERIVED("catch_up_ns", catch_up_time), WITH(caught_up), OR_NULL},
    {FIELD(export_rate), OR_NULL},
    {FIELD(waited_for), OPTIONAL},
    {FIELD(partition), OPTIONAL},
    {FIELD(after_pause), OPTIONAL});
#undef OWNER

json_t *wg_backlog_to_json(const struct wg_backlog *backlog) {
    return wg_shape_write(&backlog_shape, backlog);
}

json_t *wg_sinks_to_json(const struct wg_growth *sinks, uint32_t count) {
    return wg_shape_write_all(&wg_growth_shape, sinks, count);
}

#define OWNER struct wg_instance_usage
static const struct wg_shape instances_shape = SHAPE(
    {FIELD(started)},
    {FIELD(endless)},
    {FIELD(open_ms)},
    {FIELD(longest_ms)},
    {FIELD(bytes_each)},
    {FIELD(empty_bytes)},
    {FIELD(leftover_bytes)});
#undef OWNER

static json_t *numbered_brokers(const void *owner) {
    const struct wg_usage *usage = owner;
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < usage->broker_count; i++) {
        json_array_append_new(list, wg_broker_usage_to_json(&usage->brokers[i], i));
    }
    return list;
}

static bool has_service_levels(const void *owner) {
    const struct wg_service_levels *levels = &((const struct wg_usage *)owner)->service_levels;
    return levels->requests.count + levels->instances.count + levels->backups.requested > 0;
}

#define OWNER struct wg_usage
const struct wg_shape wg_usage_shape = SHAPE(
    {FIELD(disk_bytes)},
    {FIELD(reserve_bytes)},
    {LIST("brokers", brokers, broker_count, broker_shape), OR_EMPTY, .value = numbered_brokers},
    {STRUCT("full", full, full_shape), WITH(full.periods), OR_NULL},
    {STRUCT("requests", requests, requests_shape)},
    {LIST("backlogs", backlogs, backlog_count, backlog_shape), OR_EMPTY},
    {FIELD(optimistic_costs)},
    {LIST("sinks", sinks, sink_count, wg_growth_shape), OR_EMPTY},
    {STRUCT("instances", instances, instances_shape), WITH(instances.started)},
    {STRUCT("service_levels", service_levels, wg_service_levels_shape), WHEN(has_service_levels)});
#undef OWNER
