/* What the cluster gave its clients and operators: quick responses, quick instances and recent
 * backups. This is `usage.service_levels` in results (docs/reference/availability.md). */
#ifndef WG_REPORTS_SERVICE_LEVELS_H
#define WG_REPORTS_SERVICE_LEVELS_H

#include <stdint.h>

struct wg_latency;

/* What did not finish is slower than everything that did. A percentile that falls among those is
 * negative. */
struct wg_percentiles {
    uint64_t count, unfinished; /* the first includes the second */
    int64_t median_ns, p99_ns;
};

struct wg_backup_levels {
    uint64_t requested, failed; /* the first includes the second */
    int64_t greatest_age_ns;    /* a lower bound if none completed */
};

/* All-zero in older results. */
struct wg_service_levels {
    struct wg_percentiles requests, instances;
    struct wg_backup_levels backups;
};

struct wg_percentiles wg_percentiles_of(const struct wg_latency *finished, uint64_t unfinished);

#endif
