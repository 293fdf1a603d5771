/* What each change of brokers, replicas or partitions has cost. This is `cluster_changes` in
 * results; docs/reference/cluster-changes.md has the definitions. */
#ifndef WG_REPORTS_CLUSTER_CHANGES_H
#define WG_REPORTS_CLUSTER_CHANGES_H

#include "reports/overview/overview.h"
#include "reports/phrase.h"
#include "reports/result.h"

#include <stdio.h>

enum wg_cost_kind {
    WG_COST_DURATION,
    WG_COST_DUPLICATES,
    WG_COST_WITHOUT_LEADER,
    WG_COST_FAILED_REQUESTS,
    WG_COST_BROKER_DISK,
    WG_COST_CLUSTER_DISK,
    WG_COST_KINDS
};

/* All 0 in results of earlier versions. */
struct wg_cluster_size {
    uint32_t brokers, partitions, replication_factor;
};

struct wg_change_cost {
    uint32_t step; /* from 1 */
    uint32_t operations;
    struct wg_cluster_size before, planned;
    int64_t at_ns;
    bool completed;
    bool moves_replicas; /* which takes much longer in a real cluster; false if it is forced */
    bool has_faults; /* whose effects are part of the figures */
    bool sinks_equal; /* of two regions, at the end; only the last change says so */
    uint64_t of[WG_COST_KINDS];
};

static inline void wg_change_cost_raise(struct wg_change_cost *cost, enum wg_cost_kind kind,
                                        uint64_t value) {
    cost->of[kind] = value > cost->of[kind] ? value : cost->of[kind];
}

/* "from 3 to 6 brokers"; empty if no size changes, or the sizes are unknown. */
struct wg_phrase wg_change_phrase(const struct wg_change_cost *cost);
/* To follow its duration: how far that is from published ones, or "". */
const char *wg_change_caveat(const struct wg_change_cost *cost);
/* The worst figures of the first step after `after`. Returns how many runs have that step. */
uint32_t wg_next_change_cost(const struct wg_run_result *runs, uint32_t count, uint32_t after,
                             struct wg_change_cost *worst);
/* Adds a detail for each step, with its worst figures in any of the runs. */
void wg_add_change_details(struct wg_overview *overview, const struct wg_run_result *runs,
                           uint32_t count);
bool wg_any_change_cost(const struct wg_run_result *runs, uint32_t count);

#endif
