/* A run's usage to its JSON object and back. */
#include "reports/figures/usage.h"

#include "reports/fields.h"
#include "reports/result_json.h"
#include "reports/result.h"
#include "sim/base/memory.h"

#include <stdlib.h>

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

/* --- writing ---------------------------------------------------------------------------------- */

static json_t *bytes_to_json(struct wg_bytes_used bytes) {
    return json_pack("{s:I, s:I}", "peak", (json_int_t)bytes.peak, "final",
                     (json_int_t)bytes.final);
}

json_t *wg_full_time_to_json(const struct wg_full_time *full) {
    if (full->periods == 0) {
        return json_null();
    }
    return sim_must(json_pack("{s:I, s:I, s:I, s:I, s:b}", "periods", (json_int_t)full->periods,
                              "from_ns", (json_int_t)full->from_ns, "until_ns",
                              (json_int_t)full->until_ns, "total_ns", (json_int_t)full->total_ns,
                              "at_end", full->at_end));
}

json_t *wg_broker_usage_to_json(const struct wg_broker_usage *broker, uint32_t id) {
    return sim_must(json_pack("{s:I, s:o, s:I, s:o, s:o, s:o, s:o}", "broker", (json_int_t)id,
                              "used_bytes", bytes_to_json(broker->disk), "peak_at_ns",
                              (json_int_t)broker->peak_at_ns, "log_bytes",
                              bytes_to_json(broker->log), "snapshot_bytes",
                              bytes_to_json(broker->snapshots), "state_bytes",
                              bytes_to_json(broker->state), "full",
                              wg_full_time_to_json(&broker->full)));
}

json_t *wg_request_usage_to_json(const struct wg_request_usage *requests) {
    json_t *reasons = sim_must(json_object());
    for (uint32_t kind = 0; kind < WG_REJECTION_KINDS; kind++) {
        json_object_set_new(reasons, rejection_names[kind],
                            json_integer((json_int_t)requests->rejected[kind]));
    }
    return sim_must(json_pack("{s:I, s:I, s:I, s:I, s:o}", "sent", (json_int_t)requests->sent,
                              "timed_out", (json_int_t)requests->timed_out, "rejected",
                              (json_int_t)wg_rejected_total(requests), "rejected_creations",
                              (json_int_t)requests->rejected_creations, "reasons", reasons));
}

json_t *wg_backlog_to_json(const struct wg_backlog *backlog) {
    int64_t catch_up = backlog->until_ns - backlog->recovery_ns;
    return sim_must(json_pack(
        "{s:o, s:I, s:I, s:I, s:b, s:I, s:b, s:o?, s:o?, s:o*, s:o*, s:o*}", "exporter",
        wg_json_text(backlog->exporter), "records", (json_int_t)backlog->records, "from_ns",
        (json_int_t)backlog->from_ns, "recovery_ns", (json_int_t)backlog->recovery_ns,
        "after_outage", backlog->after_outage, "until_ns", (json_int_t)backlog->until_ns,
        "caught_up", backlog->caught_up, "catch_up_ns",
        backlog->caught_up ? json_integer(catch_up) : NULL, "export_rate",
        backlog->export_rate > 0 ? json_integer((json_int_t)backlog->export_rate) : NULL,
        "waited_for", backlog->waited_for == NULL ? NULL : wg_json_text(backlog->waited_for),
        "partition", backlog->partition == 0 ? NULL : json_integer(backlog->partition),
        "after_pause", backlog->after_pause ? json_true() : NULL));
}

json_t *wg_sinks_to_json(const struct wg_growth *sinks, uint32_t count) {
    json_t *array = sim_must(json_array());
    for (uint32_t i = 0; i < count; i++) {
        json_array_append_new(array, wg_growth_to_json(&sinks[i]));
    }
    return array;
}

static json_t *instances_to_json(const struct wg_instance_usage *own) {
    return sim_must(json_pack(
        "{s:I, s:I, s:I, s:I, s:I, s:I, s:I}", "started", (json_int_t)own->started, "endless",
        (json_int_t)own->endless, "open_ms", (json_int_t)own->open_ms, "longest_ms",
        (json_int_t)own->longest_ms, "bytes_each", (json_int_t)own->bytes_each, "empty_bytes",
        (json_int_t)own->empty_bytes, "leftover_bytes", (json_int_t)own->leftover_bytes));
}

json_t *wg_usage_to_json(const struct wg_usage *usage) {
    json_t *brokers = sim_must(json_array()), *backlogs = sim_must(json_array());
    for (uint32_t i = 0; i < usage->broker_count; i++) {
        json_array_append_new(brokers, wg_broker_usage_to_json(&usage->brokers[i], i));
    }
    for (uint32_t i = 0; i < usage->backlog_count; i++) {
        json_array_append_new(backlogs, wg_backlog_to_json(&usage->backlogs[i]));
    }
    return sim_must(json_pack("{s:I, s:I, s:o, s:o, s:o, s:o, s:b, s:o, s:o*, s:o*}", "disk_bytes",
                              (json_int_t)usage->disk_bytes, "reserve_bytes",
                              (json_int_t)usage->reserve_bytes, "brokers", brokers, "full",
                              wg_full_time_to_json(&usage->full), "requests",
                              wg_request_usage_to_json(&usage->requests), "backlogs", backlogs,
                              "optimistic_costs", usage->optimistic_costs, "sinks",
                              wg_sinks_to_json(usage->sinks, usage->sink_count), "instances",
                              usage->instances.started > 0 ? instances_to_json(&usage->instances)
                                                           : NULL,
                              "service_levels", wg_service_levels_to_json(&usage->service_levels)));
}

/* --- reading ---------------------------------------------------------------------------------- */

static bool flag_of(const json_t *object, const char *key) {
    return json_is_true(json_object_get(object, key));
}

static struct wg_bytes_used bytes_of(const json_t *broker, const char *key) {
    const json_t *bytes = json_object_get(broker, key);
    return (struct wg_bytes_used){wg_count_field(bytes, "peak"), wg_count_field(bytes, "final")};
}

static struct wg_full_time full_time_of(const json_t *object) {
    const json_t *full = json_object_get(object, "full");
    return (struct wg_full_time){.periods = wg_count_field(full, "periods"),
                                 .from_ns = wg_int_field(full, "from_ns"),
                                 .until_ns = wg_int_field(full, "until_ns"),
                                 .total_ns = wg_int_field(full, "total_ns"),
                                 .at_end = flag_of(full, "at_end")};
}

static struct wg_broker_usage broker_of(const json_t *object) {
    return (struct wg_broker_usage){.disk = bytes_of(object, "used_bytes"),
                                    .log = bytes_of(object, "log_bytes"),
                                    .snapshots = bytes_of(object, "snapshot_bytes"),
                                    .state = bytes_of(object, "state_bytes"),
                                    .peak_at_ns = wg_int_field(object, "peak_at_ns"),
                                    .full = full_time_of(object)};
}

static struct wg_request_usage requests_of(const json_t *object) {
    struct wg_request_usage requests = {
        .sent = wg_count_field(object, "sent"),
        .timed_out = wg_count_field(object, "timed_out"),
        .rejected_creations = wg_count_field(object, "rejected_creations")};
    const json_t *reasons = json_object_get(object, "reasons");
    for (uint32_t kind = 0; kind < WG_REJECTION_KINDS; kind++) {
        requests.rejected[kind] = wg_count_field(reasons, rejection_names[kind]);
    }
    return requests;
}

static struct wg_backlog backlog_of(const json_t *object) {
    const char *other = json_string_value(json_object_get(object, "waited_for"));
    return (struct wg_backlog){.exporter = sim_must_copy(wg_text_field(object, "exporter")),
                               .waited_for = other == NULL ? NULL : sim_must_copy(other),
                               .from_ns = wg_int_field(object, "from_ns"),
                               .recovery_ns = wg_int_field(object, "recovery_ns"),
                               .until_ns = wg_int_field(object, "until_ns"),
                               .after_outage = flag_of(object, "after_outage"),
                               .after_pause = flag_of(object, "after_pause"),
                               .caught_up = flag_of(object, "caught_up"),
                               .records = wg_count_field(object, "records"),
                               .partition = (uint32_t)wg_count_field(object, "partition"),
                               .export_rate = wg_count_field(object, "export_rate")};
}

static struct wg_instance_usage instances_of(const json_t *object) {
    return (struct wg_instance_usage){.started = wg_count_field(object, "started"),
                                      .endless = wg_count_field(object, "endless"),
                                      .open_ms = wg_count_field(object, "open_ms"),
                                      .longest_ms = wg_count_field(object, "longest_ms"),
                                      .bytes_each = wg_count_field(object, "bytes_each"),
                                      .empty_bytes = wg_count_field(object, "empty_bytes"),
                                      .leftover_bytes = wg_count_field(object, "leftover_bytes")};
}

struct wg_usage *wg_usage_from_json(const json_t *object) {
    if (!json_is_object(object)) {
        return NULL;
    }
    const json_t *brokers = json_object_get(object, "brokers");
    const json_t *backlogs = json_object_get(object, "backlogs");
    struct wg_usage *usage = sim_must_alloc(sizeof *usage);
    *usage = (struct wg_usage){.disk_bytes = wg_count_field(object, "disk_bytes"),
                               .reserve_bytes = wg_count_field(object, "reserve_bytes"),
                               .optimistic_costs = flag_of(object, "optimistic_costs"),
                               .broker_count = (uint32_t)json_array_size(brokers),
                               .full = full_time_of(object),
                               .requests = requests_of(json_object_get(object, "requests")),
                               .backlog_count = (uint32_t)json_array_size(backlogs)};
    usage->instances = instances_of(json_object_get(object, "instances"));
    usage->service_levels = wg_service_levels_from_json(json_object_get(object, "service_levels"));
    usage->brokers = sim_must_zeros((usage->broker_count + 1) * sizeof *usage->brokers);
    usage->backlogs = sim_must_zeros((usage->backlog_count + 1) * sizeof *usage->backlogs);
    for (uint32_t i = 0; i < usage->broker_count; i++) {
        usage->brokers[i] = broker_of(json_array_get(brokers, i));
    }
    for (uint32_t i = 0; i < usage->backlog_count; i++) {
        usage->backlogs[i] = backlog_of(json_array_get(backlogs, i));
    }
    const json_t *sinks = json_object_get(object, "sinks");
    usage->sink_count = (uint32_t)json_array_size(sinks);
    usage->sinks = sim_must_zeros((usage->sink_count + 1) * sizeof *usage->sinks);
    for (uint32_t i = 0; i < usage->sink_count; i++) {
        usage->sinks[i] = wg_growth_from_json(json_array_get(sinks, i));
    }
    return usage;
}
