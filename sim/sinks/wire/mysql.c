/* The protocol of MySQL and MariaDB (wire.h).
 *
 * The server does not get a statement that is rejected. It gets one that has the side effect of the
 * error instead, such as ROLLBACK for a deadlock, and the error replaces the OK for that one. So
 * the responses keep their order, and a real error of an earlier statement in the query still wins.
 *
 * The session's `scratch` holds the payload of the current request. */
#include "sim/sinks/wire/mysql_state.h"

#define BIT(fault) SIM_WIRE_BIT(SIM_WIRE_##fault)

static size_t message_length(const struct sim_wire_session *session, text_view bytes) {
    (void)session;
    return sim_mysql_message_length(bytes);
}

/* The other messages belong to a login or a file. */
static bool is_command(const struct sim_mysql_state *state, text_view message) {
    return state->has_sent_login && !state->is_sending_file && sim_mysql_sequence(message) == 0;
}

static uint64_t command_of(text_view payload) {
    return sim_mysql_take_number(&payload, 1);
}

static bool is_execution(text_view payload) {
    return command_of(payload) == SIM_MYSQL_EXECUTE ||
           command_of(payload) == SIM_MYSQL_BULK_EXECUTE;
}

/* --- operations ------------------------------------------------------------------------------- */

/* Whether the statement is an operation. A commit can only fail if there is something to commit. */
static bool take_statement(struct sim_mysql_state *state, const struct sim_sql_verb *verb,
                           uint64_t shape, struct sim_wire_operation *ret_operation) {
    if (verb == NULL) {
        return false;
    }
    struct sim_mysql_transaction *transaction = &state->transaction;
    bool writes = verb->effect == SIM_SQL_WRITES || verb->effect == SIM_SQL_DEFINES;
    bool commits = verb->effect == SIM_SQL_COMMITS && transaction->has_written;
    state->verb = verb;
    state->before_operation = *transaction;
    if (verb->effect == SIM_SQL_WRITES) {
        transaction->has_written = transaction->is_open || state->lacks_autocommit;
    } else if (verb->effect != SIM_SQL_READS) {
        *transaction = (struct sim_mysql_transaction){.is_open = verb->effect == SIM_SQL_BEGINS};
    }
    *ret_operation = (struct sim_wire_operation){.request = commits  ? SIM_WIRE_COMMIT
                                                            : writes ? SIM_WIRE_WRITE
                                                                     : SIM_WIRE_READ,
                                                 .name = verb->name,
                                                 .shape = shape,
                                                 .faults = UINT32_MAX};
    return writes || commits || verb->effect == SIM_SQL_READS;
}

/* The client's first message says whether the rest can be read. */
static bool take_login(struct sim_wire_session *session, struct sim_wire_operation *ret_operation) {
    struct sim_mysql_state *state = session->state;
    text_view payload = text_all(&session->scratch);
    uint32_t wanted = (uint32_t)sim_mysql_take_number(&payload, 4);
    state->capabilities &= wanted;
    if ((wanted & SIM_MYSQL_TLS) != 0) {
        session->view = SIM_WIRE_ENCRYPTED;
    } else if ((wanted & SIM_MYSQL_COMPRESSION) != 0 || /* some clients ignore the offer */
               (state->capabilities & SIM_MYSQL_PROTOCOL_41) == 0) {
        session->view = SIM_WIRE_UNKNOWN;
    }
    *ret_operation = (struct sim_wire_operation){
        .request = SIM_WIRE_CONNECT, .name = "login", .faults = UINT32_MAX};
    return session->view == SIM_WIRE_FOLLOWED;
}

static bool take_request(struct sim_wire_session *session, text_view message,
                         struct sim_wire_operation *ret_operation) {
    struct sim_mysql_state *state = session->state;
    session->scratch.len = 0;
    sim_mysql_put_payload(&session->scratch, message);
    session->cursor = SIZE_MAX;
    bool is_routed =
        session->route != NULL && (!state->has_sent_login || is_command(state, message));
    if (is_routed && !sim_mysql_route(session)) {
        return false;
    }
    if (!state->has_sent_login) {
        return take_login(session, ret_operation);
    }
    if (!is_command(state, message) || state->is_login_rejected) {
        return false;
    }
    text_view payload = text_all(&session->scratch);
    if (command_of(payload) == SIM_MYSQL_QUERY) {
        session->cursor = sim_mysql_sql_offset(state, payload);
    } else if (is_execution(payload)) {
        const struct sim_mysql_statement *statement = sim_mysql_statement_of(state, payload);
        sim_mysql_restore_types(session, &session->scratch);
        return statement != NULL &&
               take_statement(state, statement->verb, statement->shape, ret_operation);
    }
    return false;
}

static bool next_operation(struct sim_wire_session *session, text_view message,
                           struct sim_wire_operation *ret_operation) {
    struct sim_mysql_state *state = session->state;
    if (session->cursor == 0 && take_request(session, message, ret_operation)) {
        return true;
    }
    while (session->cursor < session->scratch.len) {
        state->statement_at = session->cursor;
        const struct sim_sql_verb *verb = sim_sql_next_mysql_statement(
            state->dialect, text_all(&session->scratch), &session->cursor);
        const char *sql = session->scratch.ptr;
        uint64_t shape = sim_wire_shape_of(
            session, text_between(sql + state->statement_at, sql + session->cursor));
        if (take_statement(state, verb, shape, ret_operation)) {
            return true;
        }
    }
    return false;
}

/* --- requests that pass ----------------------------------------------------------------------- */

/* Returns false if the command has no response. */
static bool note_command(struct sim_wire_session *session, text_view payload,
                         struct sim_mysql_expected *expected) {
    struct sim_mysql_state *state = session->state;
    size_t sql_at = 1;
    if (command_of(payload) == SIM_MYSQL_QUERY || is_execution(payload)) {
        sim_wire_name_message(session, NULL, 0, true);
    }
    switch (command_of(payload)) {
    case SIM_MYSQL_CLOSE:
        sim_mysql_note_closed(state, payload);
        return false;
    case SIM_MYSQL_QUIT:
    case SIM_MYSQL_SEND_LONG_DATA:
        return false;
    case SIM_MYSQL_PREPARE:
        expected->response = SIM_MYSQL_PREPARED;
        expected->verb = sim_sql_next_mysql_statement(state->dialect, payload, &sql_at);
        expected->shape =
            sim_wire_shape_of(session, text_between(payload.ptr + 1, payload.ptr + sql_at));
        state->latest = (struct sim_mysql_statement){
            .serial = state->latest.serial + 1, .verb = expected->verb, .shape = expected->shape};
        sim_wire_name_message(session, expected->verb != NULL ? expected->verb->name : NULL,
                              expected->shape, true);
        return true;
    case SIM_MYSQL_FETCH:
    case SIM_MYSQL_FIELD_LIST:
        expected->response = SIM_MYSQL_ROWS;
        return true;
    case SIM_MYSQL_STATISTICS:
        expected->response = SIM_MYSQL_ONE_PACKET;
        return true;
    case SIM_MYSQL_CHANGE_USER:
        expected->response = SIM_MYSQL_LOGIN_RESULT;
        state->statement_count = 0;
        return true;
    case SIM_MYSQL_RESET_CONNECTION:
        state->statement_count = 0;
        return true;
    default:
        return true;
    }
}

/* Sends the payload in `scratch` in place of the message. */
static void send_request(struct sim_wire_session *session, text_view message,
                         enum sim_wire_fault fault) {
    struct sim_mysql_state *state = session->state;
    text_view payload = text_all(&session->scratch);
    size_t packets = message.len / (SIM_MYSQL_HEADER + SIM_MYSQL_FULL_PACKET) + 1;
    struct sim_mysql_expected expected = {
        .response = state->has_sent_login ? SIM_MYSQL_RESULTS : SIM_MYSQL_LOGIN_RESULT,
        .fault = fault,
        .shift = (uint8_t)(packets - sim_mysql_packet_count(payload.len))};
    sim_mysql_put_packets(&session->to_server, payload, sim_mysql_sequence(message));
    if (!state->has_sent_login || note_command(session, payload, &expected)) {
        sim_mysql_expect(session, expected);
    }
    state->has_sent_login = true;
}

static void forward(struct sim_wire_session *session, text_view message) {
    struct sim_mysql_state *state = session->state;
    if (!state->has_sent_login || is_command(state, message)) {
        bool is_unreadable = session->route != NULL && session->view != SIM_WIRE_FOLLOWED;
        if (!state->is_login_rejected && !session->is_closing && !is_unreadable) {
            send_request(session, message, SIM_WIRE_NO_FAULT);
        }
        return;
    }
    uint8_t shift = state->expected[state->first_expected % SIM_MYSQL_EXPECTED_MAX].shift;
    sim_mysql_put_shifted(&session->to_server, message,
                          (uint8_t)(state->is_sending_file ? -shift : 0));
    state->is_sending_file &= message.len > SIM_MYSQL_HEADER;
}

/* --- requests that are rejected --------------------------------------------------------------- */

/* The statement that leaves the transaction as the real error does. */
static const char *take_side_effect(struct sim_mysql_state *state, enum sim_wire_fault fault) {
    enum sim_sql_effect effect = state->verb->effect;
    state->transaction = (struct sim_mysql_transaction){0};
    if (effect == SIM_SQL_DEFINES && fault != SIM_WIRE_READ_ONLY) {
        return "COMMIT AND NO CHAIN NO RELEASE";
    }
    if (effect == SIM_SQL_COMMITS || fault == SIM_WIRE_DEADLOCK) {
        return "ROLLBACK AND NO CHAIN NO RELEASE";
    }
    state->transaction = state->before_operation;
    return "DO 0";
}

/* An execution that fails also discards the parameters that were sent ahead in pieces. */
static void withhold_execution(struct sim_wire_session *session) {
    const struct sim_mysql_state *state = session->state;
    struct text *payload = &session->scratch;
    sim_mysql_keep_types(session, text_all(payload));
    payload->ptr[0] = SIM_MYSQL_RESET;
    sim_mysql_put_packets(&session->to_server, (text_view){payload->ptr, 5}, 0);
    sim_mysql_expect(session, (struct sim_mysql_expected){.response = SIM_MYSQL_HIDDEN,
                                                          .fault = SIM_WIRE_NO_FAULT});
    bool has_attributes = (state->capabilities & SIM_MYSQL_QUERY_ATTRIBUTES) != 0;
    payload->len = 0;
    text_put(payload, (text_view){(char[]){SIM_MYSQL_QUERY, 0, 1}, has_attributes ? 3 : 1});
}

/* A login is first completed: the server counts those that break off, and blocks their host. */
static void reject(struct sim_wire_session *session, text_view message, enum sim_wire_fault fault) {
    struct sim_mysql_state *state = session->state;
    if (!state->has_sent_login) {
        send_request(session, message, fault);
        state->is_login_rejected = true;
        return;
    }
    if (fault == SIM_WIRE_SHUTDOWN) {
        sim_mysql_quit(session);
        return;
    }
    if (is_execution(text_all(&session->scratch))) {
        withhold_execution(session);
    } else {
        session->scratch.len = state->statement_at;
    }
    text_add(&session->scratch, take_side_effect(state, fault));
    if (!session->is_closing) {
        send_request(session, message, fault);
    }
}

static bool owes_response(const struct sim_wire_session *session) {
    const struct sim_mysql_state *state = session->state;
    return state->expected_count > 0;
}

const struct sim_wire_protocol sim_wire_mysql = {
    .name = "mysql",
    .read_only_error = "1290 The server is running with the --read-only option",
    .faults = {[SIM_WIRE_CONNECT] = BIT(SHUTDOWN) | BIT(OVERLOADED),
               [SIM_WIRE_READ] = BIT(OUT_OF_MEMORY) | BIT(TIMEOUT) | BIT(SHUTDOWN),
               [SIM_WIRE_WRITE] = BIT(OUT_OF_MEMORY) | BIT(DISK_FULL) | BIT(DEADLOCK) |
                                  BIT(TIMEOUT) | BIT(LOCK_TIMEOUT) | BIT(READ_ONLY) | BIT(SHUTDOWN),
               [SIM_WIRE_COMMIT] =
                   BIT(CONFLICT) | BIT(LOCK_TIMEOUT) | BIT(READ_ONLY) | BIT(SHUTDOWN)},
    .state_size = sizeof(struct sim_mysql_state),
    .server_speaks_first = true,
    .recognises = sim_mysql_is_greeting,
    .request_length = message_length,
    .response_length = message_length,
    .next_operation = next_operation,
    .forward = forward,
    .reject = reject,
    .respond = sim_mysql_respond,
    .owes_response = owes_response};
