/* See service_levels.h. */
#include "reports/figures/service_levels.h"

#include "reports/figures/latency.h"
#include "reports/stored/members.h"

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

#define OWNER struct wg_percentiles
static const struct wg_shape percentiles_shape = SHAPE(
    {FIELD(count)},
    {FIELD(unfinished)},
    {FIELD(median_ns), NULL_IF_NEGATIVE},
    {FIELD(p99_ns), NULL_IF_NEGATIVE});
#undef OWNER

#define OWNER struct wg_service_levels
const struct wg_shape wg_service_levels_shape = SHAPE(
    {STRUCT("requests", requests, percentiles_shape), WITH(requests.count)},
    {STRUCT("instances", instances, percentiles_shape), WITH(instances.count)},
    {GROUP("backups"), WITH(backups.requested), ROWS(
        {NAMED("requested", backups.requested)},
        {NAMED("failed", backups.failed)},
        {NAMED("greatest_age_ns", backups.greatest_age_ns), NATURAL})});
#undef OWNER
