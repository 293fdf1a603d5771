/* See kafka_produce.h. */
#include "sim/sinks/wire/kafka_produce.h"

#include "waggle/base/hash.h"

#define BIT(fault) SIM_WIRE_BIT(SIM_WIRE_##fault)
#define REDIRECTED UINT32_C(0x40000000) /* in the number of a partition */
#define PARTITION_MASK UINT32_C(0xffffff)

enum { FAULT_SHIFT = 24, ALL_REPLICAS = 0xffff, UNKNOWN_TOPIC_OR_PARTITION = 3 };
enum { WITH_TRANSACTIONS = 3, WITH_STORAGE_ERROR = 4, WITH_RECORD_ERRORS = 8, WITH_TOPIC_IDS = 13 };

static const uint16_t codes[SIM_WIRE_NO_FAULT] = {
    [SIM_WIRE_READ_ONLY] = 6,     /* NOT_LEADER_OR_FOLLOWER */
    [SIM_WIRE_PARTIAL_BATCH] = 6, /* the same */
    [SIM_WIRE_TIMEOUT] = 7,       /* REQUEST_TIMED_OUT */
    [SIM_WIRE_NO_REPLICAS] = 19,  /* NOT_ENOUGH_REPLICAS */
    [SIM_WIRE_UNCONFIRMED] = 20,  /* NOT_ENOUGH_REPLICAS_AFTER_APPEND */
    [SIM_WIRE_DISK_FULL] = 56};   /* KAFKA_STORAGE_ERROR */

static bool takes_effect(enum sim_wire_fault fault) {
    return fault == SIM_WIRE_NO_FAULT || fault == SIM_WIRE_TIMEOUT || fault == SIM_WIRE_UNCONFIRMED;
}

/* --- the list of topics and their partitions, in requests and responses ----------------------- */

struct walk {
    struct kafka_reader in;
    uint32_t topics, partitions; /* that remain */
    bool is_in_topic;
    text_view topic; /* its name or ID */
    uint32_t partition;
    size_t partition_at;
};

static struct walk begin_walk(struct kafka_reader in) {
    uint32_t topics = kafka_count(&in);
    return (struct walk){.in = in, .topics = topics};
}

/* Reads up to the number of the next partition. The caller reads its other fields. */
static bool next_partition(struct walk *walk) {
    struct kafka_reader *in = &walk->in;
    while (walk->partitions == 0) {
        if (walk->is_in_topic) {
            kafka_skip_tags(in);
        }
        if (walk->topics == 0) {
            return false;
        }
        walk->topics--;
        walk->is_in_topic = true;
        walk->topic = in->version >= WITH_TOPIC_IDS ? kafka_take(in, KAFKA_TOPIC_ID_BYTES)
                                                    : kafka_string(in);
        walk->partitions = kafka_count(in);
    }
    walk->partitions--;
    walk->partition_at = in->at;
    walk->partition = (uint32_t)kafka_number(in, 4);
    return !in->has_failed;
}

/* --- requests --------------------------------------------------------------------------------- */

static struct walk begin_batches(struct kafka_reader body, uint64_t *ret_acks) {
    if (body.version >= WITH_TRANSACTIONS) {
        kafka_string(&body);
    }
    *ret_acks = kafka_number(&body, 2);
    kafka_take(&body, 4); /* the timeout */
    return begin_walk(body);
}

static text_view take_batch(struct walk *walk) {
    text_view batch = kafka_bytes(&walk->in);
    kafka_skip_tags(&walk->in);
    return batch;
}

bool kafka_produce_inspect(struct kafka_reader body, struct kafka_produce *ret_produce) {
    uint64_t acks;
    struct walk walk = begin_batches(body, &acks);
    uint32_t batches = 0, faults = BIT(READ_ONLY);
    bool can_redirect = true;
    for (; next_partition(&walk); batches++) {
        take_batch(&walk);
        can_redirect = can_redirect && walk.partition <= PARTITION_MASK;
    }
    kafka_skip_tags(&walk.in);
    faults |= body.version >= WITH_STORAGE_ERROR ? BIT(DISK_FULL) : 0;
    faults |= acks == ALL_REPLICAS ? BIT(NO_REPLICAS) | BIT(TIMEOUT) | BIT(UNCONFIRMED) : 0;
    faults |= batches > 1 ? BIT(PARTIAL_BATCH) : 0;
    faults = (batches > 0 && can_redirect ? faults : 0) | BIT(SHUTDOWN);
    *ret_produce = (struct kafka_produce){acks != 0, batches, faults};
    return kafka_has_ended(&walk.in);
}

/* What a retry keeps, even if the producer adds records to it: the time of the first record, and
 * the producer's ID, epoch and sequence number. An exporter that sends the records again after a
 * failure changes at least one of these, or the connection. */
static uint64_t identity_of(const struct walk *walk, text_view batch) {
    enum { FIRST_TIME_AT = 27, PRODUCER_AT = 43, PRODUCER_BYTES = 8 + 2 + 4 };
    uint64_t hash = wg_hash_bytes(walk->topic.ptr, walk->topic.len, (uint64_t)walk->partition);
    if (walk->in.version < WITH_TRANSACTIONS || batch.len < PRODUCER_AT + PRODUCER_BYTES) {
        return wg_hash_bytes(batch.ptr, batch.len, hash); /* an older format */
    }
    hash = wg_hash_bytes(batch.ptr + FIRST_TIME_AT, 8, hash);
    return wg_hash_bytes(batch.ptr + PRODUCER_AT, PRODUCER_BYTES, hash);
}

static enum sim_wire_fault fault_of_retry(struct sim_wire_session *session,
                                          const struct kafka_failed_batches *failed,
                                          uint64_t identity) {
    for (uint32_t i = 0; i < failed->total && i < KAFKA_REMEMBERED_BATCHES; i++) {
        const struct kafka_failed_batch *batch = &failed->items[i];
        if (batch->identity == identity && !session->was_outlasted) {
            session->was_outlasted = session->now - batch->since >= session->repeat_limit;
            return session->was_outlasted ? SIM_WIRE_NO_FAULT : batch->fault;
        }
    }
    return SIM_WIRE_NO_FAULT;
}

/* A change of leader is brief, and the producer is meant to hide it. Once too few replicas are
 * left, the server no longer appends. */
static void remember(struct kafka_failed_batches *failed, uint64_t identity, int64_t now,
                     enum sim_wire_fault fault) {
    if (fault != SIM_WIRE_NO_FAULT && fault != SIM_WIRE_READ_ONLY) {
        failed->items[failed->total++ % KAFKA_REMEMBERED_BATCHES] = (struct kafka_failed_batch){
            identity, now, fault == SIM_WIRE_UNCONFIRMED ? SIM_WIRE_NO_REPLICAS : fault};
    }
}

bool kafka_produce_send(struct sim_wire_session *session, struct kafka_failed_batches *failed,
                        struct kafka_reader body, enum sim_wire_fault fault, uint32_t choice) {
    uint64_t acks;
    struct walk walk = begin_batches(body, &acks);
    size_t start = session->to_server.len;
    bool has_redirected = false;
    text_put(&session->to_server, body.message);
    for (uint32_t i = 0; next_partition(&walk); i++) {
        uint64_t identity = identity_of(&walk, take_batch(&walk));
        enum sim_wire_fault own = fault_of_retry(session, failed, identity);
        if (own == SIM_WIRE_NO_FAULT) {
            own = fault == SIM_WIRE_PARTIAL_BATCH && i != choice ? SIM_WIRE_NO_FAULT : fault;
            if (acks != 0 && session->repeat_limit > 0) {
                remember(failed, identity, session->now, own);
            }
            if (takes_effect(own)) {
                continue;
            }
        }
        kafka_set_number(session->to_server.ptr + start + walk.partition_at, 4,
                         REDIRECTED | (uint32_t)own << FAULT_SHIFT | walk.partition);
        has_redirected = true;
    }
    return has_redirected;
}

/* --- responses -------------------------------------------------------------------------------- */

/* Returns the error. */
static uint64_t take_result(struct kafka_reader *in) {
    uint64_t error = kafka_number(in, 2);
    kafka_take(in, in->version >= 5 ? 24 : in->version >= 2 ? 16 : 8); /* offsets and a time */
    if (in->version >= WITH_RECORD_ERRORS) {
        for (uint32_t count = kafka_count(in); count > 0; count--) {
            kafka_take(in, 4);
            kafka_string(in);
            kafka_skip_tags(in);
        }
        kafka_string(in); /* a message */
    }
    kafka_skip_tags(in);
    return error;
}

void kafka_produce_skip_results(struct kafka_reader *body) {
    struct walk walk = begin_walk(*body);
    while (next_partition(&walk)) {
        take_result(&walk.in);
    }
    *body = walk.in;
}

/* The server's own errors stay, such as a missing permission or a gap in the sequence numbers. */
void kafka_produce_set_errors(struct kafka_reader body, enum sim_wire_fault fault, char *copy) {
    for (struct walk walk = begin_walk(body); next_partition(&walk);) {
        uint64_t error = take_result(&walk.in);
        uint32_t own = (walk.partition ^ REDIRECTED) >> FAULT_SHIFT;
        if (walk.in.has_failed) {
            return;
        }
        if (own < SIM_WIRE_NO_FAULT && codes[own] != 0) {
            kafka_set_number(copy + walk.partition_at, 4, walk.partition & PARTITION_MASK);
            error = error == UNKNOWN_TOPIC_OR_PARTITION ? codes[own] : error;
        } else if (error == 0 && fault != SIM_WIRE_NO_FAULT && takes_effect(fault)) {
            error = codes[fault];
        }
        kafka_set_number(copy + walk.partition_at + 4, 2, error);
    }
}
