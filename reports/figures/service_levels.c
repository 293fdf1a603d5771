/* See service_levels.h. */
#include "reports/figures/service_levels.h"

#include "reports/fields.h"
#include "reports/figures/latency.h"
#include "sim/base/memory.h"

#include <jansson.h>

static int64_t percentile(const struct wg_latency *finished, uint64_t count, uint32_t percent) {
    uint64_t rank = (count * percent + 99) / 100;
    return rank > finished->count ? -1 : wg_latency_at_rank(finished, rank);
}

struct wg_percentiles wg_percentiles_of(const struct wg_latency *finished, uint64_t unfinished) {
    uint64_t count = finished->count + unfinished;
    return (struct wg_percentiles){.count = count,
                                   .unfinished = unfinished,
                                   .median_ns = percentile(finished, count, 50),
                                   .p99_ns = percentile(finished, count, 99)};
}

static json_t *time_to_json(int64_t ns) {
    return ns < 0 ? json_null() : json_integer(ns);
}

static json_t *percentiles_to_json(const struct wg_percentiles *own) {
    if (own->count == 0) {
        return nullptr;
    }
    return sim_must(json_pack("{s:I, s:I, s:o, s:o}", "count", (json_int_t)own->count, "unfinished",
                              (json_int_t)own->unfinished, "median_ns",
                              time_to_json(own->median_ns), "p99_ns", time_to_json(own->p99_ns)));
}

static json_t *backups_to_json(const struct wg_backup_levels *own) {
    if (own->requested == 0) {
        return nullptr;
    }
    return sim_must(json_pack("{s:I, s:I, s:I}", "requested", (json_int_t)own->requested, "failed",
                              (json_int_t)own->failed, "greatest_age_ns",
                              (json_int_t)own->greatest_age_ns));
}

json_t *wg_service_levels_to_json(const struct wg_service_levels *levels) {
    if (levels->requests.count + levels->instances.count + levels->backups.requested == 0) {
        return nullptr;
    }
    return sim_must(json_pack(
        "{s:o*, s:o*, s:o*}", "requests", percentiles_to_json(&levels->requests), "instances",
        percentiles_to_json(&levels->instances), "backups", backups_to_json(&levels->backups)));
}

static int64_t time_of(const json_t *object, const char *key) {
    return json_is_integer(json_object_get(object, key)) ? wg_int_field(object, key) : -1;
}

static struct wg_percentiles percentiles_from_json(const json_t *object) {
    return (struct wg_percentiles){.count = wg_count_field(object, "count"),
                                   .unfinished = wg_count_field(object, "unfinished"),
                                   .median_ns = time_of(object, "median_ns"),
                                   .p99_ns = time_of(object, "p99_ns")};
}

struct wg_service_levels wg_service_levels_from_json(const json_t *object) {
    const json_t *backups = json_object_get(object, "backups");
    return (struct wg_service_levels){
        .requests = percentiles_from_json(json_object_get(object, "requests")),
        .instances = percentiles_from_json(json_object_get(object, "instances")),
        .backups = {.requested = wg_count_field(backups, "requested"),
                    .failed = wg_count_field(backups, "failed"),
                    .greatest_age_ns = (int64_t)wg_count_field(backups, "greatest_age_ns")}};
}
