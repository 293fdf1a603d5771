/* Follows MySQL's responses, and puts the injected errors into them (mysql_state.h). A response
 * does not say which request it belongs to, so each request notes what it expects. */
#include "sim/sinks/wire/mysql_state.h"

enum { PROTOCOL_VERSION = 10, OK = 0x00, FILE_REQUEST = 0xfb, END = 0xfe, ERROR = 0xff };
enum { PROGRESS_REPORT = 0xffff }; /* MariaDB sends it like an error, with this code */
enum {
    IN_TRANSACTION = 1 << 0,
    AUTOCOMMIT = 1 << 1,
    MORE_RESULTS = 1 << 3,
    HAS_CURSOR = 1 << 6,
    NO_BACKSLASH_ESCAPES = 1 << 9
};

/* --- errors ----------------------------------------------------------------------------------- */

#define DEADLOCK "40001Deadlock found when trying to get lock; try restarting transaction"
#define READ_ONLY(server)                                                                          \
    "HY000The " server " server is running with the --read-only option so it cannot execute this " \
    "statement"

static const struct error {
    uint16_t code;
    const char *state_and_text;
} errors[SIM_WIRE_NO_FAULT] = {
    [SIM_WIRE_OUT_OF_MEMORY] = {1041, "HY000Out of memory."},
    [SIM_WIRE_DISK_FULL] = {1114, "HY000The table '" SIM_WIRE_MARKER "' is full"},
    [SIM_WIRE_DEADLOCK] = {1213, DEADLOCK},
    [SIM_WIRE_CONFLICT] = {1213, DEADLOCK}, /* as in a Galera cluster */
    [SIM_WIRE_TIMEOUT] = {1317, "70100Query execution was interrupted"},
    [SIM_WIRE_LOCK_TIMEOUT] = {1205, "HY000Lock wait timeout exceeded; try restarting transaction"},
    [SIM_WIRE_READ_ONLY] = {1290, READ_ONLY("MySQL")},
    [SIM_WIRE_OVERLOADED] = {1040, "08004Too many connections"}};

static const struct error mariadb_errors[SIM_WIRE_NO_FAULT] = {
    [SIM_WIRE_TIMEOUT] = {1969,
                          "70100Query execution was interrupted (max_statement_time exceeded)"},
    [SIM_WIRE_READ_ONLY] = {1290, READ_ONLY("MariaDB")}};

static void put_error(const struct sim_mysql_state *state, struct text *out,
                      enum sim_wire_fault fault, uint8_t sequence) {
    bool is_special = state->is_mariadb && mariadb_errors[fault].code != 0;
    struct error error = is_special ? mariadb_errors[fault] : errors[fault];
    struct text payload = {0};
    text_format(&payload, "%c%c%c#%s", ERROR, error.code & 0xff, error.code >> 8,
                error.state_and_text);
    sim_mysql_put_packets(out, text_all(&payload), sequence);
    text_free(&payload);
}

void sim_mysql_quit(struct sim_wire_session *session) {
    if (!session->is_closing) {
        sim_mysql_put_packets(&session->to_server, (text_view){(char[]){SIM_MYSQL_QUIT}, 1}, 0);
    }
    session->is_closing = true;
}

/* --- the greeting ----------------------------------------------------------------------------- */

/* Where the lower half of the capabilities is; the upper half starts five bytes later. */
static size_t capabilities_offset(text_view greeting) {
    text_view rest = greeting;
    text_cut(&rest, '\0');        /* the versions */
    sim_mysql_take(&rest, 4 + 9); /* the connection's ID, and the start of the challenge */
    return rest.len >= 7 ? greeting.len - rest.len : 0;
}

/* A server that is overloaded can send an error instead. */
bool sim_mysql_is_greeting(text_view first) {
    size_t len = sim_mysql_message_length(first);
    if (len != first.len || len <= SIM_MYSQL_HEADER || sim_mysql_sequence(first) != 0) {
        return false;
    }
    text_view greeting = sim_mysql_head(first);
    return (uint8_t)greeting.ptr[0] == ERROR ||
           (greeting.ptr[0] == PROTOCOL_VERSION && capabilities_offset(greeting) > 0);
}

static void greet(struct sim_wire_session *session, text_view message) {
    struct sim_mysql_state *state = session->state;
    text_view greeting = sim_mysql_head(message);
    text_put(&session->to_client, message);
    state->was_greeted = true;
    if (greeting.ptr[0] != PROTOCOL_VERSION) {
        return;
    }
    sim_mysql_route_greeting(session, greeting);
    uint8_t *bits = (uint8_t *)session->to_client.ptr + session->to_client.len - message.len +
                    SIM_MYSQL_HEADER + capabilities_offset(greeting);
    uint32_t offered = (uint32_t)(bits[0] | bits[1] << 8 | bits[5] << 16) | (uint32_t)bits[6] << 24;
    uint32_t declined = session->declines_tls ? SIM_MYSQL_TLS | SIM_MYSQL_COMPRESSION : 0;
    session->awaits_login_without_tls = (offered & declined & SIM_MYSQL_TLS) != 0;
    state->capabilities = offered & ~declined;
    for (int i = 0; i < 4; i++) {
        bits[i < 2 ? i : i + 3] = (uint8_t)(state->capabilities >> 8 * i);
    }
    text_view version = text_cut(&greeting, '\0');
    state->is_mariadb = memmem(version.ptr, version.len, "MariaDB", strlen("MariaDB")) != NULL;
}

/* --- what is expected ------------------------------------------------------------------------- */

static struct sim_mysql_expected *expected_at(struct sim_mysql_state *state, size_t index) {
    return &state->expected[(state->first_expected + index) % SIM_MYSQL_EXPECTED_MAX];
}

void sim_mysql_expect(struct sim_wire_session *session, struct sim_mysql_expected expected) {
    struct sim_mysql_state *state = session->state;
    struct sim_mysql_expected *last = expected_at(state, state->expected_count - 1);
    if (state->expected_count > 0 && last->response == expected.response &&
        last->fault == expected.fault && last->verb == expected.verb &&
        last->shape == expected.shape && last->shift == expected.shift) {
        last->count++;
    } else if (state->expected_count < SIM_MYSQL_EXPECTED_MAX) {
        expected.count = 1;
        *expected_at(state, state->expected_count++) = expected;
    } else { /* going on would show the client an OK for a statement that was rejected */
        sim_mysql_quit(session);
    }
}

static void end_response(struct sim_mysql_state *state) {
    state->ends_left = state->packets_left = 0;
    state->answered_prepares += expected_at(state, 0)->response == SIM_MYSQL_PREPARED;
    if (--expected_at(state, 0)->count == 0) {
        state->first_expected++;
        state->expected_count--;
    }
}

/* --- packets: each function returns whether the response has ended ---------------------------- */

static bool is_end(text_view head) {
    return head.len > 0 && (uint8_t)head.ptr[0] == END && head.len < SIM_MYSQL_FULL_PACKET;
}

/* Of an OK or EOF packet. */
static uint64_t status_of(const struct sim_mysql_state *state, text_view head) {
    if (sim_mysql_take_number(&head, 1) == END &&
        (state->capabilities & SIM_MYSQL_DEPRECATE_EOF) == 0) {
        sim_mysql_take(&head, 2);
    } else {
        sim_mysql_take_encoded_number(&head);
        sim_mysql_take_encoded_number(&head);
    }
    return sim_mysql_take_number(&head, 2);
}

static bool ends_results(struct sim_mysql_state *state, text_view head) {
    uint64_t status = status_of(state, head);
    state->lacks_autocommit = (status & AUTOCOMMIT) == 0;
    state->dialect =
        (status & NO_BACKSLASH_ESCAPES) != 0 ? SIM_SQL_MYSQL_WITHOUT_ESCAPES : SIM_SQL_MYSQL;
    state->transaction.is_open = (status & IN_TRANSACTION) != 0;
    state->transaction.has_written &= state->transaction.is_open;
    return (status & MORE_RESULTS) == 0;
}

/* A column's description never starts like an EOF packet, so only those need to be counted. */
static bool follow_results(struct sim_mysql_state *state, text_view head) {
    if (state->ends_left > 0) {
        if (!is_end(head) ||
            (--state->ends_left > 0 && (status_of(state, head) & HAS_CURSOR) == 0)) {
            return false;
        }
        state->ends_left = 0;
        return ends_results(state, head);
    }
    if (head.ptr[0] == OK || is_end(head)) {
        return ends_results(state, head);
    }
    if ((uint8_t)head.ptr[0] == FILE_REQUEST) {
        state->is_sending_file = true;
    } else {
        state->ends_left = (state->capabilities & SIM_MYSQL_DEPRECATE_EOF) != 0 ? 1 : 2;
    }
    return false;
}

static bool follow_prepared(struct sim_mysql_state *state, text_view head) {
    if (state->packets_left > 0) {
        return --state->packets_left == 0;
    }
    struct sim_mysql_statement statement = {.serial = state->answered_prepares + 1,
                                            .verb = expected_at(state, 0)->verb,
                                            .shape = expected_at(state, 0)->shape};
    statement.id = (uint32_t)(sim_mysql_take_number(&head, 5) >> 8);
    uint32_t columns = (uint32_t)sim_mysql_take_number(&head, 2);
    statement.parameters = (uint16_t)sim_mysql_take_number(&head, 2);
    sim_mysql_note_prepared(state, statement);
    sim_mysql_take(&head, 3);
    if ((state->capabilities & SIM_MYSQL_OPTIONAL_METADATA) == 0 ||
        sim_mysql_take_number(&head, 1) != 0) {
        state->packets_left = columns + statement.parameters;
    }
    if ((state->capabilities & SIM_MYSQL_DEPRECATE_EOF) == 0) {
        state->packets_left += (uint32_t)(columns > 0) + (statement.parameters > 0);
    }
    return state->packets_left == 0;
}

static bool follow(struct sim_mysql_state *state, text_view head) {
    text_view rest = head;
    if (sim_mysql_take_number(&rest, 1) == ERROR || head.len == 0) {
        return head.len > 0 && sim_mysql_take_number(&rest, 2) != PROGRESS_REPORT;
    }
    switch (expected_at(state, 0)->response) {
    case SIM_MYSQL_RESULTS:
        return follow_results(state, head);
    case SIM_MYSQL_ROWS:
        return is_end(head);
    case SIM_MYSQL_PREPARED:
        return follow_prepared(state, head);
    case SIM_MYSQL_LOGIN_RESULT:
        return head.ptr[0] == OK && ends_results(state, head);
    default:
        return true;
    }
}

void sim_mysql_respond(struct sim_wire_session *session, text_view message) {
    struct sim_mysql_state *state = session->state;
    if (!state->was_greeted) {
        greet(session, message);
        return;
    }
    if (state->expected_count == 0) { /* such as an error before the server disconnects */
        text_put(&session->to_client, message);
        return;
    }
    struct sim_mysql_expected expected = *expected_at(state, 0);
    struct sim_mysql_transaction predicted = state->transaction;
    text_view head = sim_mysql_head(message);
    bool has_ended = follow(state, head), is_ok = has_ended && head.ptr[0] == OK;
    bool is_login = expected.response == SIM_MYSQL_LOGIN_RESULT;
    if (has_ended && (uint8_t)head.ptr[0] == ERROR) {
        sim_mysql_route_error(session, head);
    }
    if (has_ended) {
        end_response(state);
    }
    if (state->expected_count > 0 || session->has_operation) {
        state->transaction = predicted; /* the server's status is already out of date */
    }
    session->awaits_login_without_tls &= !(is_ok && is_login);
    if (is_ok && expected.fault != SIM_WIRE_NO_FAULT) {
        if (expected.fault != SIM_WIRE_SHUTDOWN) { /* which has no message */
            put_error(state, &session->to_client, expected.fault,
                      (uint8_t)(sim_mysql_sequence(message) + expected.shift));
        }
        if (is_login) {
            sim_mysql_quit(session);
        }
    } else if (expected.response != SIM_MYSQL_HIDDEN) {
        sim_mysql_put_shifted(&session->to_client, message, expected.shift);
    }
}
