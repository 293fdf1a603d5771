/* How fast an exporter's sink grows under a run's load, and how large it would become. This is
 * `usage.sinks` in results; docs/reference/results.md describes the fields. */
#ifndef WG_REPORTS_GROWTH_H
#define WG_REPORTS_GROWTH_H

#include "reports/phrase.h"

struct json_t;

#define WG_SINK_BYTES_NOTE                                                                         \
    "sink sizes count document bytes, without a server's indexes, replicas or compression"

enum wg_growth_state {
    WG_GROWTH_MEASURED,
    WG_GROWTH_NOT_SEEN,    /* the sink is not simulated, or is given no documents */
    WG_GROWTH_NO_LOAD,     /* or too short a load */
    WG_GROWTH_UNFINISHED,  /* the exporter did not get through the load */
    WG_GROWTH_INTERRUPTED, /* by a restore or purge */
    WG_GROWTH_STATES
};

enum wg_steady { WG_STEADY_UNKNOWN, WG_STEADY_BOUNDED, WG_STEADY_UNBOUNDED, WG_STEADY_KINDS };

enum wg_sink_task_kind { WG_TASK_NONE, WG_TASK_ARCHIVER, WG_TASK_HISTORY_CLEANUP, WG_TASK_KINDS };

/* History cleanup in root instances, added up over the partitions. */
struct wg_cleanup_pace {
    bool is_known; /* not for the archiver, nor in the results of older versions */
    bool is_limited_by_rows;
    uint64_t demand_per_day, limit_per_day;
    uint64_t reported_limit_per_day; /* by rdbms_with_reported_defaults, so never lower */
    uint64_t rows_per_thousand;      /* instances, in the table that has most */
};

/* The background task that removes finished instances. Its items are instances for the archiver
 * and rows for history cleanup, added up over the partitions. */
struct wg_sink_task {
    enum wg_sink_task_kind kind;
    uint64_t demand_per_day, limit_per_day;
    uint64_t largest_backlog; /* items that were due and not yet removed */
    int64_t longest_delay_ns; /* for which an item was due */
    struct wg_cleanup_pace instances;
};

/* How retention treats a sink's documents; expiry.h has the functions. All-zero is not at all. */
struct wg_expiry {
    int64_t minimum_age_ms;  /* of an index, from its creation; 0 = indices do not expire */
    int64_t index_period_ms; /* for which one index is written; 0 = unknown */
    uint64_t documents;      /* or rows, that were deleted in the run */
    uint64_t early;          /* of these, those that were younger than the minimum age */
    int64_t shortest_ns, longest_ns; /* for which they were kept */
    /* These two only serve to fill in a result, and are not stored. */
    int64_t oldest_ns;       /* the age of the first document when the run ended; 0 = unknown */
    uint64_t merged_records; /* that were merged into the deleted documents */
};

struct wg_growth {
    char *exporter;
    enum wg_growth_state state; /* the rates, also the task's demand, are 0 unless MEASURED */
    bool is_lower_bound;        /* of those rates: many instances never ended */
    uint64_t instances_per_day; /* the load at which they were measured */
    uint64_t bytes_per_day, documents_per_day; /* that are added, before any retention */
    enum wg_steady retention;                  /* if the task keeps up */
    int64_t kept_ms;                           /* BOUNDED: for how long a document is kept */
    struct wg_sink_task task;
    struct wg_expiry expiry;
};

/* Rounded, and no larger than a results file can hold. */
uint64_t wg_scaled_count(uint64_t count, double factor);
/* The same under `factor` times the load. It borrows the name. */
struct wg_growth wg_growth_scaled(const struct wg_growth *growth, double factor);
bool wg_growth_falls_behind(const struct wg_growth *growth);
/* Whether the task falls behind by one source for its defaults, and keeps up by the other. */
bool wg_growth_is_disputed(const struct wg_growth *growth);
enum wg_steady wg_growth_steady(const struct wg_growth *growth);
/* Only if wg_growth_steady is BOUNDED. */
uint64_t wg_growth_steady_bytes(const struct wg_growth *growth);

/* "1.85" */
struct wg_phrase wg_per_second_phrase(uint64_t per_day);
/* "1.2 GiB per day", "at least 1.2 GiB per day (REASON)" or "unknown (REASON)" */
struct wg_phrase wg_growth_phrase(const struct wg_growth *growth);
/* "36.0 GiB after 30 days", "unbounded (REASON)" or "unknown (REASON)". A warning follows the
 * first if documents expire early. */
struct wg_phrase wg_steady_phrase(const struct wg_growth *growth);
/* These three need a task. "the archiver" */
const char *wg_task_name(const struct wg_growth *growth);
/* "cannot keep up: 10 instances/s become due, and its limit is 1.9/s; raise ..." */
struct wg_phrase wg_task_pace_phrase(const struct wg_growth *growth);
/* "largest backlog 480 instances, longest delay 4.2 min" */
struct wg_phrase wg_task_backlog_phrase(const struct wg_growth *growth);

/* A new reference. */
struct json_t *wg_growth_to_json(const struct wg_growth *growth);

#endif
