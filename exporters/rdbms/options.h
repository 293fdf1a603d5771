/* The args of `rdbms`. Durations are in nanoseconds. */
#ifndef WG_EXPORTERS_RDBMS_OPTIONS_H
#define WG_EXPORTERS_RDBMS_OPTIONS_H

#include "exporters/common/args.h"

/* What an acknowledgement waits for. */
enum rdbms_wait { RDBMS_WAIT_COMMIT, RDBMS_WAIT_REPLICAS, RDBMS_WAIT_DELAY };

struct rdbms_options {
    int64_t flush_interval, queue_size;
    int64_t queue_bytes; /* 0 = no limit */
    int64_t history_ttl, cleanup_batch, min_cleanup_interval, max_cleanup_interval;
    enum rdbms_wait wait;
    int64_t polling_interval, delay;
};

struct rdbms_options rdbms_options_read(struct exporter_args *args);
/* For args that `configure` accepts. */
struct rdbms_options rdbms_options_parse(const char *json);
/* Whether replicas with that lag have every position that is acknowledged. */
bool rdbms_waits_for_replicas(const struct rdbms_options *options, int64_t lag);

#endif
