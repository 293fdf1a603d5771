/* What one run needed and what it could not do: disk space, rejected requests and backlogs.
 * This is `usage` in results; docs/reference/results.md describes the fields. */
#ifndef WG_REPORTS_USAGE_H
#define WG_REPORTS_USAGE_H

#include "reports/figures/growth.h"
#include "reports/figures/service_levels.h"

#include <stdint.h>

struct json_t;

struct wg_bytes_used {
    uint64_t peak, final;
};

/* The periods in which a disk was full. The times mean nothing while `periods` is 0. */
struct wg_full_time {
    uint64_t periods;
    int64_t from_ns, until_ns; /* the start of the first period and the end of the last */
    int64_t total_ns;
    bool at_end; /* the last period lasted until the run ended */
};

struct wg_broker_usage {
    struct wg_bytes_used disk;      /* all of the broker's files */
    struct wg_bytes_used log;       /* whole segments of all its replicas */
    struct wg_bytes_used snapshots; /* files */
    struct wg_bytes_used state;     /* keys and values, which simulated brokers keep in memory */
    int64_t peak_at_ns;             /* of `disk` */
    struct wg_full_time full;
};

enum wg_rejection {
    WG_REJECTED_DISK_FULL,
    WG_REJECTED_REQUEST_LIMIT,
    WG_REJECTED_WRITE_LIMIT,
    WG_REJECTED_APPEND_LIMIT,
    WG_REJECTED_NOT_LEADER, /* this reason and the next are not a lack of capacity */
    WG_REJECTED_OTHER,
    WG_REJECTION_KINDS
};

struct wg_request_usage {
    uint64_t sent, timed_out;
    uint64_t rejected[WG_REJECTION_KINDS];
    uint64_t rejected_creations; /* of the rejected requests, those for a new process instance */
};

/* The longest time for which an exporter was behind. */
struct wg_backlog {
    char *exporter;
    char *waited_for;    /* another exporter that held it up, or NULL */
    int64_t from_ns;     /* the commit of the first record that was late */
    int64_t recovery_ns; /* the end of the fault or pause, or else the peak of the backlog */
    int64_t until_ns;    /* when it had caught up, or else the end of the run */
    bool after_outage;   /* `recovery_ns` is the end of a fault or pause */
    bool after_pause;    /* it is the latter */
    bool caught_up;
    uint64_t records;     /* the most in one partition */
    uint32_t partition;   /* that one; 0 in older results */
    uint64_t export_rate; /* records per second of the slowest partition; 0 = not measured */
};

/* What the process instances of a run kept in the state of one replica of each partition. Called
 * instances count too, and times include jumps of the clocks. All-zero in older results. */
struct wg_instance_usage {
    uint64_t started;
    uint64_t endless;        /* of these: open at the end, banned, or cancelled by Waggle */
    uint64_t open_ms;        /* the sum of their lifetimes */
    uint64_t longest_ms;     /* from the last start to the last end */
    uint64_t bytes_each;     /* while it was open */
    uint64_t empty_bytes;    /* without any open instance */
    uint64_t leftover_bytes; /* of these, what the load has added, such as messages and versions */
};

struct wg_usage {
    uint64_t disk_bytes;    /* the capacity of each disk */
    uint64_t reserve_bytes; /* a disk with less free space is full */
    bool optimistic_costs;  /* exporting is much faster than in production */
    struct wg_broker_usage *brokers; /* by id */
    uint32_t broker_count;
    struct wg_full_time full; /* of any broker */
    struct wg_request_usage requests;
    struct wg_backlog *backlogs; /* of the exporters that had one */
    uint32_t backlog_count;
    struct wg_growth *sinks; /* by exporter; none in older results */
    uint32_t sink_count;
    struct wg_instance_usage instances;
    struct wg_service_levels service_levels;
};

/* "disk_full" */
const char *wg_rejection_name(enum wg_rejection kind);
uint64_t wg_rejected_total(const struct wg_request_usage *requests);

/* New references. */
struct json_t *wg_full_time_to_json(const struct wg_full_time *full);
struct json_t *wg_broker_usage_to_json(const struct wg_broker_usage *broker, uint32_t id);
struct json_t *wg_request_usage_to_json(const struct wg_request_usage *requests);
struct json_t *wg_backlog_to_json(const struct wg_backlog *backlog);
struct json_t *wg_sinks_to_json(const struct wg_growth *sinks, uint32_t count);
/* NULL is allowed. */
void wg_usage_free(struct wg_usage *usage);

#endif
