/* See kafka_transactions.h. */
#include "sim/sinks/database/drivers/kafka_transactions.h"

#include "sim/sinks/database/driver.h"
#include "sim/sinks/tcp_proxy/sockets.h"
#include "sim/sinks/wire/kafka_fields.h"

#include <poll.h>
#include <stdlib.h>

#define TIMEOUT (1000 * SIM_TCP_MS * SIM_DB_TIMEOUT_S)

enum { FETCH_VERSION = 4, FETCH_BYTES = 1 << 20, READ_BYTES = 64 << 10, POLL_MS = 5 };
enum { FORMAT = 2, TRANSACTIONAL = 0x10, CONTROL = 0x20, COMMIT_MARKER = 1 };

/* --- requests --------------------------------------------------------------------------------- */

static bool give_up(struct text *error) {
    text_add(error, "an open transaction hides records; to read behind it, Waggle needs a single "
                    "broker of version 3.0 or later without SASL");
    return false;
}

static int open_connection(const struct sim_tcp_address *broker) {
    struct sim_tcp_endpoint endpoint;
    char cause[128];
    return sim_tcp_resolve(broker, &endpoint, cause, sizeof cause) ? sim_tcp_connect(&endpoint)
                                                                   : -1;
}

static void begin_request(struct text *message, struct kafka_header header) {
    message->len = 0;
    kafka_put_number(message, KAFKA_LENGTH_BYTES, 0);
    kafka_put_number(message, 2, header.api);
    kafka_put_number(message, 2, header.version);
    kafka_put_number(message, 4, header.correlation);
    kafka_put_number(message, 2, 0); /* the client's ID */
}

static bool is_complete(const struct text *message) {
    struct kafka_reader reader = {.message = text_all(message)};
    kafka_take(&reader, kafka_number(&reader, KAFKA_LENGTH_BYTES));
    return !reader.has_failed;
}

/* Replaces the request with its response. The reader has failed if there is none. */
static struct kafka_reader exchange(int fd, struct text *message, struct kafka_header header) {
    int64_t deadline = cli_monotonic_ns() + TIMEOUT;
    kafka_set_number(message->ptr, KAFKA_LENGTH_BYTES, message->len - KAFKA_LENGTH_BYTES);
    bool is_intact = send(fd, message->ptr, message->len, MSG_NOSIGNAL) == (ssize_t)message->len;
    message->len = 0;
    while (is_intact && !is_complete(message)) {
        ssize_t got = sim_tcp_wait(fd, POLLIN, deadline)
                          ? recv(fd, text_room(message, READ_BYTES), READ_BYTES, 0)
                          : 0;
        is_intact = got > 0;
        message->len = is_intact ? message->len + (size_t)got : 0;
    }
    return kafka_read_response(text_all(message), header);
}

/* --- commits that are on their way ------------------------------------------------------------ */

/* -1 after a failure. */
static int64_t count_commits(int fd, struct text *message) {
    static const char state[] = "PrepareCommit";
    const struct kafka_header header = {.api = KAFKA_LIST_TRANSACTIONS};
    begin_request(message, header);
    kafka_put_varint(message, 0);     /* no tags */
    kafka_put_varint(message, 1 + 1); /* one state */
    kafka_put_varint(message, sizeof state);
    text_add(message, state);
    kafka_put_varint(message, 0 + 1); /* any producer */
    kafka_put_varint(message, 0);
    struct kafka_reader in = exchange(fd, message, header);
    kafka_take(&in, 4); /* the throttle time */
    bool is_good = kafka_number(&in, 2) == 0 && kafka_count(&in) == 0; /* of unknown states */
    int64_t count = kafka_count(&in);
    return is_good && !in.has_failed ? count : -1;
}

bool kafka_await_commits(const struct sim_tcp_address *broker, struct text *error) {
    int64_t deadline = cli_monotonic_ns() + TIMEOUT, count;
    struct text message = {0};
    int fd = open_connection(broker);
    while ((count = count_commits(fd, &message)) > 0 && cli_monotonic_ns() < deadline) {
        poll(NULL, 0, POLL_MS);
    }
    sim_tcp_close(&fd, false);
    text_free(&message);
    return count == 0 || give_up(error);
}

/* --- batches ---------------------------------------------------------------------------------- */

/* Empty after a failure. The last batch may be incomplete. */
static text_view fetch(int fd, struct text *message, struct kafka_range range) {
    const struct kafka_header header = {.api = KAFKA_FETCH, .version = FETCH_VERSION};
    begin_request(message, header);
    kafka_put_number(message, 4, UINT32_MAX); /* this is no replica */
    kafka_put_number(message, 8, 0);          /* no waiting, and no minimum */
    kafka_put_number(message, 4, FETCH_BYTES);
    kafka_put_number(message, 1, 0); /* also what is not committed */
    kafka_put_number(message, 4, 1);
    kafka_put_number(message, 2, strlen(range.topic));
    text_add(message, range.topic);
    kafka_put_number(message, 4, 1);
    kafka_put_number(message, 4, (uint64_t)range.partition);
    kafka_put_number(message, 8, (uint64_t)range.from);
    kafka_put_number(message, 4, FETCH_BYTES);
    struct kafka_reader in = exchange(fd, message, header);
    kafka_take(&in, 4 + 4); /* the throttle time, and the number of topics */
    kafka_string(&in);
    kafka_take(&in, 4 + 4 + 2 + 8 + 8); /* of partitions; the index, an error and two offsets */
    kafka_take(&in, (size_t)kafka_count(&in) * (8 + 8)); /* aborted transactions */
    return kafka_bytes(&in);
}

static void end_transaction(struct kafka_uncommitted *found, uint64_t producer, bool commits) {
    size_t kept = 0;
    for (size_t i = 0; i < found->count; i++) {
        struct kafka_batch batch = found->items[i];
        bool belongs = batch.is_open && batch.producer == producer;
        batch.is_open = batch.is_open && !belongs;
        if (!belongs || !commits) {
            found->items[kept++] = batch;
        }
    }
    found->count = kept;
}

/* The type of a marker is in the key of the batch's only record. */
static bool is_commit_marker(struct kafka_reader *in) {
    kafka_varint(in);  /* the record's length */
    kafka_take(in, 1); /* its attributes */
    for (int i = 0; i < 3; i++) {
        kafka_varint(in); /* its time, its offset, and the length of its key */
    }
    kafka_take(in, 2); /* the key's version */
    return kafka_number(in, 2) == COMMIT_MARKER;
}

/* `bytes`: what follows the batch's offset and length. Returns its last offset. */
static int64_t note_batch(struct kafka_uncommitted *found, int64_t first, text_view bytes) {
    struct kafka_reader in = {.message = bytes};
    kafka_take(&in, 4); /* the leader's epoch */
    if (kafka_number(&in, 1) != FORMAT) {
        return first; /* older formats have no transactions */
    }
    kafka_take(&in, 4); /* a checksum */
    uint64_t attributes = kafka_number(&in, 2);
    int64_t last = (int64_t)((uint64_t)first + kafka_number(&in, 4));
    kafka_take(&in, 8 + 8); /* times */
    uint64_t producer = kafka_number(&in, 8);
    kafka_take(&in, 2 + 4 + 4); /* its epoch and sequence number, and the number of records */
    if ((attributes & CONTROL) != 0) {
        end_transaction(found, producer, is_commit_marker(&in));
    } else if ((attributes & TRANSACTIONAL) != 0) {
        found->items =
            sim_must_grow(found->items, &found->capacity, found->count + 1, sizeof *found->items);
        found->items[found->count++] = (struct kafka_batch){first, last, producer, true};
    }
    return last;
}

bool kafka_find_uncommitted(const struct sim_tcp_address *broker, struct kafka_range range,
                            struct kafka_uncommitted *ret_found, struct text *error) {
    struct text message = {0};
    int fd = open_connection(broker);
    for (int64_t before = -1; before < range.from && range.from < range.to;) {
        struct kafka_reader in = {.message = fetch(fd, &message, range)};
        before = range.from;
        while (range.from < range.to) {
            int64_t first = (int64_t)kafka_number(&in, 8);
            text_view batch = kafka_bytes(&in);
            if (in.has_failed) {
                break;
            }
            range.from = note_batch(ret_found, first, batch) + 1;
        }
    }
    sim_tcp_close(&fd, false);
    text_free(&message);
    return range.from >= range.to || give_up(error);
}

static int compare_with_batch(const void *offset, const void *item) {
    const struct kafka_batch *batch = item;
    return (*(const int64_t *)offset > batch->last) - (*(const int64_t *)offset < batch->first);
}

bool kafka_is_uncommitted(const struct kafka_uncommitted *found, int64_t offset) {
    return found->count > 0 && bsearch(&offset, found->items, found->count, sizeof *found->items,
                                       compare_with_batch) != NULL;
}
