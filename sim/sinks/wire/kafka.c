/* Kafka's protocol (wire.h). Every message starts with its length. Responses come in the order of
 * the requests, and cannot be read without the header of theirs. */
#include "sim/sinks/wire/kafka_addresses.h"
#include "sim/sinks/wire/kafka_produce.h"
#include "sim/sinks/wire/kafka_route.h"

#define BIT(fault) SIM_WIRE_BIT(SIM_WIRE_##fault)
#define OF_COMMIT (BIT(NO_REPLICAS) | BIT(READ_ONLY) | BIT(SHUTDOWN))
#define OF_PRODUCE                                                                                 \
    (OF_COMMIT | BIT(DISK_FULL) | BIT(TIMEOUT) | BIT(UNCONFIRMED) | BIT(PARTIAL_BATCH))
#define MESSAGE_MAX (UINT32_C(1) << 30)

enum { COORDINATOR_NOT_AVAILABLE = 15, NOT_COORDINATOR = 16, INVALID_PRODUCER_ID_MAPPING = 49 };
enum { FOREIGN_PRODUCER = 0x40 }; /* in the first byte of a producer's ID */

struct state {
    bool has_begun;
    struct kafka_failed_batches failed;
};

/* The session's `notes` are a queue of these: the requests whose responses may have to change. */
struct awaited {
    struct kafka_header request;
    enum sim_wire_fault fault;
    bool has_errors;
};

/* --- framing ---------------------------------------------------------------------------------- */

static size_t message_length(const struct sim_wire_session *session, text_view bytes) {
    uint64_t len = kafka_number(&(struct kafka_reader){.message = bytes}, KAFKA_LENGTH_BYTES);
    (void)session;
    if (len > MESSAGE_MAX) {
        return SIM_WIRE_MALFORMED;
    }
    return bytes.len < KAFKA_LENGTH_BYTES + len ? SIM_WIRE_INCOMPLETE : KAFKA_LENGTH_BYTES + len;
}

/* Only a batch is too large to arrive in one piece. The start of PostgreSQL's protocol resembles a
 * Metadata request, but its length includes itself. */
static bool recognises(text_view first) {
    struct kafka_header header;
    size_t len = message_length(NULL, first);
    if (len == SIM_WIRE_MALFORMED) {
        return false;
    }
    first.len = len == SIM_WIRE_INCOMPLETE ? first.len : len;
    return !kafka_read_request(first, &header).has_failed &&
           (len != SIM_WIRE_INCOMPLETE || (header.api == KAFKA_PRODUCE && header.version >= 2));
}

/* --- requests --------------------------------------------------------------------------------- */

/* Reads an EndTxn request. Returns where the producer's ID is, or 0 unless it commits. */
static size_t producer_of_commit(struct kafka_reader body) {
    kafka_string(&body); /* the transaction's ID */
    size_t at = body.at;
    kafka_take(&body, 8 + 2); /* the producer's ID and epoch */
    return kafka_number(&body, 1) != 0 ? at : 0;
}

/* The first request also stands for the login: only then is the protocol known. */
static bool next_operation(struct sim_wire_session *session, text_view message,
                           struct sim_wire_operation *ret_operation) {
    struct state *state = session->state;
    struct kafka_header header;
    struct kafka_reader body = kafka_read_request(message, &header);
    struct kafka_produce produce;
    if (!state->has_begun) {
        state->has_begun = true;
        *ret_operation = (struct sim_wire_operation){
            .request = SIM_WIRE_CONNECT, .name = "login", .faults = UINT32_MAX};
        return true;
    }
    if (session->cursor++ > 0 || body.has_failed) {
        return false;
    }
    if (header.api == KAFKA_PRODUCE && kafka_produce_inspect(body, &produce)) {
        *ret_operation = (struct sim_wire_operation){
            .request = SIM_WIRE_WRITE, .name = "Produce", .faults = produce.faults};
        return true;
    }
    *ret_operation = (struct sim_wire_operation){
        .request = SIM_WIRE_COMMIT, .name = "EndTxn", .faults = OF_COMMIT};
    return header.api == KAFKA_END_TXN && producer_of_commit(body) != 0;
}

static void await(struct sim_wire_session *session, struct awaited awaited) {
    if (awaited.has_errors || kafka_advertises(awaited.request)) {
        text_put(&session->notes, (text_view){(const char *)&awaited, sizeof awaited});
    }
}

static void send_batches(struct sim_wire_session *session, struct kafka_header header,
                         struct kafka_reader body, enum sim_wire_fault fault) {
    struct state *state = session->state;
    struct kafka_produce produce;
    if (!kafka_produce_inspect(body, &produce)) { /* a future version */
        session->view = SIM_WIRE_UNKNOWN;
        text_put(&session->to_server, session->route == NULL ? body.message : TEXT_NONE);
        return;
    }
    uint32_t choice = produce.batches == 0 ? 0 : header.correlation % produce.batches;
    bool has_redirected = kafka_produce_send(session, &state->failed, body, fault, choice);
    session->has_repeated |= has_redirected;
    if (produce.has_response) {
        await(session,
              (struct awaited){header, fault, has_redirected || fault != SIM_WIRE_NO_FAULT});
    }
}

/* A commit is rejected by naming another producer, which leaves the transaction open. After the
 * first version of SaslHandshake, the credentials come without a header. */
static void send_request(struct sim_wire_session *session, text_view message,
                         enum sim_wire_fault fault) {
    struct kafka_header header;
    struct kafka_reader body = kafka_read_request(message, &header);
    size_t start = session->to_server.len;
    bool is_credential = body.has_failed && session->awaits_credentials;
    if (session->route != NULL && !is_credential && !kafka_route_request(session, message)) {
        return;
    }
    if (body.has_failed) {
        text_put(&session->to_server, message);
        return;
    }
    session->awaits_credentials =
        header.api == KAFKA_SASL_HANDSHAKE || header.api == KAFKA_SASL_AUTHENTICATE;
    if (header.api == KAFKA_PRODUCE) {
        send_batches(session, header, body, fault);
        return;
    }
    text_put(&session->to_server, message);
    if (fault != SIM_WIRE_NO_FAULT) {
        session->to_server.ptr[start + producer_of_commit(body)] ^= FOREIGN_PRODUCER;
    }
    await(session, (struct awaited){header, fault, fault != SIM_WIRE_NO_FAULT});
}

static void forward(struct sim_wire_session *session, text_view message) {
    send_request(session, message, SIM_WIRE_NO_FAULT);
}

static void reject(struct sim_wire_session *session, text_view message, enum sim_wire_fault fault) {
    /* A client keeps its connection to a broker that has lost a partition, and rightly so. */
    session->is_read_only = false;
    if (fault == SIM_WIRE_SHUTDOWN || fault == SIM_WIRE_OVERLOADED) {
        session->is_closing = true;
    } else {
        send_request(session, message, fault);
    }
}

/* --- responses -------------------------------------------------------------------------------- */

static bool take_awaited(struct text *notes, text_view response, struct awaited *ret_awaited) {
    if (notes->len == 0) {
        return false;
    }
    memcpy(ret_awaited, notes->ptr, sizeof *ret_awaited);
    if (kafka_read_response(response, ret_awaited->request).has_failed) {
        return false;
    }
    notes->len -= sizeof *ret_awaited;
    memmove(notes->ptr, notes->ptr + sizeof *ret_awaited, notes->len);
    return true;
}

static void set_error_of_commit(struct kafka_reader body, enum sim_wire_fault fault, char *copy) {
    kafka_take(&body, 4); /* the throttle time */
    if (kafka_number(&body, 2) == INVALID_PRODUCER_ID_MAPPING) {
        kafka_set_number(copy + body.at - 2, 2,
                         fault == SIM_WIRE_READ_ONLY ? NOT_COORDINATOR : COORDINATOR_NOT_AVAILABLE);
    }
}

static void respond(struct sim_wire_session *session, text_view message) {
    struct awaited awaited;
    size_t start = session->to_client.len;
    if (!take_awaited(&session->notes, message, &awaited)) {
        text_put(&session->to_client, message);
        return;
    }
    if (session->route != NULL) {
        kafka_route_response(session->route, awaited.request, message);
    }
    kafka_pass_with_own_address(session, awaited.request, message);
    char *copy = session->to_client.ptr + start;
    struct kafka_reader body =
        kafka_read_response((text_view){copy, session->to_client.len - start}, awaited.request);
    if (awaited.has_errors && awaited.request.api == KAFKA_PRODUCE) {
        kafka_produce_set_errors(body, awaited.fault, copy);
    } else if (awaited.has_errors) {
        set_error_of_commit(body, awaited.fault, copy);
    }
}

const struct sim_wire_protocol sim_wire_kafka = {
    .name = "kafka",
    .read_only_error = "NOT_LEADER_OR_FOLLOWER",
    .faults = {[SIM_WIRE_CONNECT] = BIT(SHUTDOWN) | BIT(OVERLOADED),
               [SIM_WIRE_WRITE] = OF_PRODUCE,
               [SIM_WIRE_COMMIT] = OF_COMMIT},
    .state_size = sizeof(struct state),
    .recognises = recognises,
    .request_length = message_length,
    .response_length = message_length,
    .next_operation = next_operation,
    .forward = forward,
    .reject = reject,
    .respond = respond};
