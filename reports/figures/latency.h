/* A histogram of durations that can be added up over runs. Each doubling has 16 buckets, so that a
 * quantile is off by 1/32 at most; the maximum is exact. */
#ifndef WG_REPORTS_LATENCY_H
#define WG_REPORTS_LATENCY_H

#include "reports/result.h"

#define WG_LATENCY_BUCKETS 640u /* of microseconds: up to a hundred days */

/* Zeroed is empty. */
struct wg_latency {
    uint64_t buckets[WG_LATENCY_BUCKETS];
    uint64_t count;
    int64_t max_ns;
};

void wg_latency_add(struct wg_latency *latency, int64_t ns, uint64_t times);
/* The nth shortest, from 1. */
int64_t wg_latency_at_rank(const struct wg_latency *latency, uint64_t rank);
/* What that share of all took at most; 0 if there are none. */
int64_t wg_latency_quantile(const struct wg_latency *latency, uint32_t percent);
/* Fills in the figures of a result, and its histogram: "FIRST BUCKET: COUNT COUNT ...". */
void wg_latency_store(const struct wg_latency *latency, struct wg_result_latency *result);
void wg_latency_merge(struct wg_latency *latency, const struct wg_result_latency *result);

#endif
