/* Tells which records of a partition are committed, also behind an open transaction.
 *
 * A killed exporter leaves its transaction open until that times out. Meanwhile, a consumer gets
 * either nothing that follows, or also what is not committed, and librdkafka does not say which
 * transaction a record belongs to. So the headers of the batches are fetched without it. */
#ifndef SIM_DATABASE_KAFKA_TRANSACTIONS_H
#define SIM_DATABASE_KAFKA_TRANSACTIONS_H

#include "sim/base/text.h"
#include "sim/sinks/tcp_proxy/address.h"

struct kafka_range {
    const char *topic;
    int32_t partition;
    int64_t from, to; /* offsets; `to` is excluded */
};

/* The transactional batches that are not committed, in the order of their offsets. */
struct kafka_uncommitted {
    struct kafka_batch {
        int64_t first, last;
        uint64_t producer;
        bool is_open; /* otherwise aborted */
    } *items;
    size_t count, capacity;
};

/* Waits until the commits that the broker has confirmed are visible in their partitions. */
bool kafka_await_commits(const struct sim_tcp_address *broker, struct text *error);
/* The caller frees the items, also after a failure. */
bool kafka_find_uncommitted(const struct sim_tcp_address *broker, struct kafka_range range,
                            struct kafka_uncommitted *ret_found, struct text *error);
bool kafka_is_uncommitted(const struct kafka_uncommitted *found, int64_t offset);

#endif
