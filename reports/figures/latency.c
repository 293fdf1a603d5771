/* Buckets are numbered as floating-point numbers are: an exponent, then four bits of mantissa. */
#include "reports/figures/latency.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/base/memory.h"

#define STEP_BITS 4u
#define STEPS (1u << STEP_BITS)

static uint32_t bucket_of(int64_t ns) {
    uint64_t us = ns > 0 ? (uint64_t)ns / 1000 : 0;
    uint32_t shift = us < STEPS ? 0 : 63 - (uint32_t)__builtin_clzll(us) - STEP_BITS;
    uint32_t bucket = shift * STEPS + (uint32_t)(us >> shift);
    return bucket < WG_LATENCY_BUCKETS ? bucket : WG_LATENCY_BUCKETS - 1;
}

static int64_t middle_of(uint32_t bucket) {
    uint32_t shift = bucket < STEPS ? 0 : bucket / STEPS - 1;
    return ((int64_t)(bucket - shift * STEPS) * 1000 + 500) << shift;
}

void wg_latency_add(struct wg_latency *latency, int64_t ns, uint64_t times) {
    latency->buckets[bucket_of(ns)] += times;
    latency->count += times;
    latency->max_ns = ns > latency->max_ns ? ns : latency->max_ns;
}

int64_t wg_latency_at_rank(const struct wg_latency *latency, uint64_t rank) {
    uint64_t seen = 0;
    uint32_t bucket = 0;
    while (bucket + 1 < WG_LATENCY_BUCKETS && seen + latency->buckets[bucket] < rank) {
        seen += latency->buckets[bucket++];
    }
    return middle_of(bucket) < latency->max_ns ? middle_of(bucket) : latency->max_ns;
}

int64_t wg_latency_quantile(const struct wg_latency *latency, uint32_t percent) {
    return wg_latency_at_rank(latency, (latency->count * percent + 99) / 100);
}

void wg_latency_store(const struct wg_latency *latency, struct wg_result_latency *result) {
    result->records = latency->count;
    result->median_ns = wg_latency_quantile(latency, 50);
    result->p99_ns = wg_latency_quantile(latency, 99);
    result->max_ns = latency->max_ns;
    uint32_t first = 0, last = bucket_of(latency->max_ns);
    while (first < last && latency->buckets[first] == 0) {
        first++;
    }
    size_t len;
    FILE *out = sim_must(open_memstream(&result->histogram, &len));
    fprintf(out, "%u:", first);
    for (uint32_t bucket = first; bucket <= last; bucket++) {
        fprintf(out, " %" PRIu64, latency->buckets[bucket]);
    }
    fclose(out);
}

void wg_latency_merge(struct wg_latency *latency, const struct wg_result_latency *result) {
    if (result->histogram == NULL) {
        return;
    }
    char *at;
    uint64_t bucket = strtoull(result->histogram, &at, 10);
    for (at += *at == ':'; *at == ' ' && bucket < WG_LATENCY_BUCKETS; bucket++) {
        uint64_t count = strtoull(at, &at, 10);
        latency->buckets[bucket] += count;
        latency->count += count;
    }
    latency->max_ns = result->max_ns > latency->max_ns ? result->max_ns : latency->max_ns;
}
