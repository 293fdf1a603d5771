/* PostgreSQL's protocol, version 3 (wire.h).
 *
 * To reject a statement, the server is asked to use a portal that does not exist. It then fails the
 * transaction and skips what follows by itself, and only its error has to be replaced. A real
 * COMMIT that fails also ends the transaction, so a ROLLBACK follows that the client does not see.
 */
#include "sim/sinks/wire/postgresql_route.h"
#include "sim/sinks/wire/sql.h"
#include "sim/sinks/wire/wire.h"
#include "waggle/base/hash.h"

#include <stdio.h>

#define BIT(fault) SIM_WIRE_BIT(SIM_WIRE_##fault)
#define FAILING_STATEMENT "CLOSE \"" SIM_WIRE_MARKER "\""

enum {
    HEADER = 5, /* the type and the length */
    FIRST_HEADER = 8,
    FIRST_MESSAGE_MAX = 10000,
    MESSAGE_MAX = 1 << 30,
    MAJOR_VERSION = 3,
    CANCEL_REQUEST = 80877102,
    SSL_REQUEST,
    GSS_REQUEST,
    STATEMENTS = 1024,
    PORTALS = 64
};

enum phase { BEFORE_STARTUP, ASKED_FOR_TLS, STARTED };

struct statement {
    const struct sim_sql_verb *verb; /* NULL = it is no operation */
    uint64_t shape;
};

/* A name replaces an older one with the same slot, whose executions are then no operations. */
struct named {
    uint64_t hash;
    struct statement statement;
};

struct state {
    enum phase phase;
    struct named statements[STATEMENTS], portals[PORTALS];
    size_t statement_at; /* in a simple query: where the latest operation starts */
    uint32_t unanswered; /* messages whose ReadyForQuery has not arrived */
    bool is_in_batch;    /* messages of the extended protocol were sent since the last of those */
    bool last_was_query;
    bool is_in_transaction, has_failed; /* predicted, and corrected whenever the server is idle */

    bool awaits_error; /* the provoked one */
    enum sim_wire_fault fault;
    const char *rejected; /* the verb */
    bool owes_rollback;
    uint32_t until_rollback; /* so many ReadyForQuery, of which the last precedes its responses */
    bool hides_rollback;
};

static const struct error {
    const char *code, *text;
} errors[] = {
    [SIM_WIRE_OUT_OF_MEMORY] = {"53200", "out of memory"},
    [SIM_WIRE_DISK_FULL] = {"53100", "could not extend file: No space left on device"},
    [SIM_WIRE_DEADLOCK] = {"40P01", "deadlock detected"},
    [SIM_WIRE_CONFLICT] = {"40001", "could not serialize access due to read/write dependencies "
                                    "among transactions"},
    [SIM_WIRE_TIMEOUT] = {"57014", "canceling statement due to statement timeout"},
    [SIM_WIRE_LOCK_TIMEOUT] = {"55P03", "canceling statement due to lock timeout"},
    [SIM_WIRE_SHUTDOWN] = {"57P01", "terminating connection due to administrator command"},
    [SIM_WIRE_OVERLOADED] = {"53300", "sorry, too many clients already"}};
static const struct error shutting_down = {"57P03", "the database system is shutting down"};

/* --- bytes ------------------------------------------------------------------------------------ */

static uint32_t number_at(text_view bytes, size_t at) {
    const uint8_t *p = (const uint8_t *)bytes.ptr + at;
    return (uint32_t)p[0] << 24 | (uint32_t)p[1] << 16 | (uint32_t)p[2] << 8 | p[3];
}

static text_view body_of(text_view message) {
    return (text_view){message.ptr + HEADER, message.len - HEADER};
}

static bool contains(text_view bytes, const char *chars, size_t len) {
    return memmem(bytes.ptr, bytes.len, chars, len) != NULL;
}

static void put_header(struct text *out, char type, size_t body_len) {
    size_t len = body_len + 4;
    char header[HEADER] = {type, (char)(len >> 24), (char)(len >> 16), (char)(len >> 8), (char)len};
    text_put(out, (text_view){header, HEADER});
}

static void put_query(struct text *out, text_view earlier, const char *statement) {
    put_header(out, 'Q', earlier.len + strlen(statement) + 1);
    text_put(out, earlier);
    text_put(out, (text_view){statement, strlen(statement) + 1});
}

static void put_error(struct text *out, const char *severity, struct error error) {
    char body[200];
    int len = snprintf(body, sizeof body, "S%s%cV%s%cC%s%cM%s%c", severity, 0, severity, 0,
                       error.code, 0, error.text, 0);
    put_header(out, 'E', (size_t)len + 1);
    text_put(out, (text_view){body, (size_t)len + 1});
}

/* --- framing ---------------------------------------------------------------------------------- */

static bool asks_for_tls(text_view message) {
    return message.len == FIRST_HEADER &&
           (number_at(message, 4) == SSL_REQUEST || number_at(message, 4) == GSS_REQUEST);
}

static bool is_startup(text_view message) {
    return number_at(message, 4) >> 16 == MAJOR_VERSION && message.ptr[message.len - 1] == '\0' &&
           contains(message, "user", sizeof "user");
}

static bool recognises(text_view first) {
    if (first.len < FIRST_HEADER || number_at(first, 0) < FIRST_HEADER ||
        number_at(first, 0) > first.len) {
        return false;
    }
    first.len = number_at(first, 0);
    return asks_for_tls(first) || is_startup(first) || number_at(first, 4) == CANCEL_REQUEST;
}

/* The length field at `at` counts itself and what follows it. */
static size_t length_of(text_view bytes, size_t at, size_t least, size_t most) {
    if (bytes.len < at + 4) {
        return SIM_WIRE_INCOMPLETE;
    }
    size_t len = at + number_at(bytes, at);
    return len < least || len > most ? SIM_WIRE_MALFORMED
           : len > bytes.len         ? SIM_WIRE_INCOMPLETE
                                     : len;
}

static size_t request_length(const struct sim_wire_session *session, text_view bytes) {
    const struct state *state = session->state;
    return state->phase == STARTED ? length_of(bytes, 1, HEADER, MESSAGE_MAX)
                                   : length_of(bytes, 0, FIRST_HEADER, FIRST_MESSAGE_MAX);
}

static size_t response_length(const struct sim_wire_session *session, text_view bytes) {
    const struct state *state = session->state;
    return state->phase == ASKED_FOR_TLS ? 1 : length_of(bytes, 1, HEADER, MESSAGE_MAX);
}

/* --- prepared statements ---------------------------------------------------------------------- */

static uint64_t hash_of(text_view name) {
    return wg_hash_bytes(name.ptr, name.len, 0);
}

static void remember(struct named *slots, size_t count, text_view name,
                     struct statement statement) {
    slots[hash_of(name) % count] = (struct named){hash_of(name), statement};
}

static struct statement recall(const struct named *slots, size_t count, text_view name) {
    const struct named *slot = &slots[hash_of(name) % count];
    return slot->hash == hash_of(name) ? slot->statement : (struct statement){0};
}

static struct statement next_statement(struct sim_wire_session *session, text_view sql,
                                       size_t *at) {
    if (sql.len == 0) { /* a truncated message has no text to point into */
        return (struct statement){0};
    }
    const char *start = sql.ptr + *at;
    const struct sim_sql_verb *verb = sim_sql_next_statement(sql, at);
    return (struct statement){verb, sim_wire_shape_of(session, text_between(start, sql.ptr + *at))};
}

static void note_names(struct sim_wire_session *session, text_view message) {
    struct state *state = session->state;
    text_view rest = body_of(message);
    text_view name = text_cut(&rest, '\0');
    text_view second = text_cut(&rest, '\0');
    struct statement statement = {0};
    size_t at = 0;
    if (message.ptr[0] == 'P') {
        statement = next_statement(session, second, &at);
        remember(state->statements, STATEMENTS, name, statement);
    } else if (message.ptr[0] == 'B') {
        statement = recall(state->statements, STATEMENTS, second);
        remember(state->portals, PORTALS, name, statement);
    } else if (message.ptr[0] != 'Q') {
        return;
    }
    if (message.ptr[0] == 'B' &&
        state->statements[hash_of(second) % STATEMENTS].hash != hash_of(second)) {
        sim_wire_name_message(session, "Bind", 0, false); /* of a statement that is not prepared */
    } else {
        sim_wire_name_message(session, statement.verb != NULL ? statement.verb->name : NULL,
                              statement.shape, true);
    }
}

/* --- requests --------------------------------------------------------------------------------- */

/* Whether the statement is an operation. In a failed transaction, the server has its own error.
 * That transaction may have ended within the same pipeline, so a write can still be doomed. */
static bool take_statement(const struct sim_wire_session *session, struct statement statement,
                           struct sim_wire_operation *ret_operation) {
    struct state *state = session->state;
    const struct sim_sql_verb *verb = statement.verb;
    if (verb == NULL) {
        return false;
    }
    bool is_on_data = verb->effect == SIM_SQL_READS || verb->effect == SIM_SQL_WRITES;
    bool commits = verb->effect == SIM_SQL_COMMITS && state->is_in_transaction;
    state->is_in_transaction =
        is_on_data ? state->is_in_transaction : verb->effect == SIM_SQL_BEGINS;
    *ret_operation = (struct sim_wire_operation){
        .request = commits                         ? SIM_WIRE_COMMIT
                   : verb->effect == SIM_SQL_READS ? SIM_WIRE_READ
                                                   : SIM_WIRE_WRITE,
        .name = verb->name,
        .shape = statement.shape,
        .faults = state->has_failed ? BIT(SHUTDOWN) : UINT32_MAX,
        .is_doomed = session->is_read_only && verb->effect == SIM_SQL_WRITES};
    return is_on_data || commits;
}

static bool next_operation(struct sim_wire_session *session, text_view message,
                           struct sim_wire_operation *ret_operation) {
    struct state *state = session->state;
    if (state->phase != STARTED) {
        *ret_operation = (struct sim_wire_operation){
            .request = SIM_WIRE_CONNECT, .name = "login", .faults = UINT32_MAX};
        return session->cursor++ == 0 && is_startup(message);
    }
    text_view body = body_of(message);
    if (session->route != NULL && session->cursor == 0 &&
        !sim_pg_route_allows(session, message.ptr[0], body)) {
        return false;
    }
    if (message.ptr[0] == 'E' && session->cursor++ == 0) {
        return take_statement(session, recall(state->portals, PORTALS, text_cut(&body, '\0')),
                              ret_operation);
    }
    while (message.ptr[0] == 'Q' && session->cursor < body.len) {
        state->statement_at = session->cursor;
        struct statement statement = next_statement(session, body, &session->cursor);
        if (take_statement(session, statement, ret_operation)) {
            return true;
        }
    }
    return false;
}

/* After a message of that type was put into `to_server`. */
static void note_sent(struct sim_wire_session *session, char type) {
    struct state *state = session->state;
    if (type == 'P' || type == 'B' || type == 'E') {
        state->is_in_batch = true;
    } else if (type == 'Q' || type == 'S' || type == 'F') {
        state->is_in_batch = false;
        state->last_was_query = type == 'Q';
        state->unanswered++;
        if (state->owes_rollback) {
            put_query(&session->to_server, TEXT_NONE, "ROLLBACK");
            state->until_rollback = state->unanswered++;
            state->owes_rollback = false;
        }
    }
}

static void forward(struct sim_wire_session *session, text_view message) {
    struct state *state = session->state;
    if (session->is_closing) { /* the route has refused it */
        return;
    }
    if (state->phase == STARTED) {
        text_put(&session->to_server, message);
        note_names(session, message);
        note_sent(session, message.ptr[0]);
    } else if (asks_for_tls(message) && session->declines_tls) {
        text_add(&session->to_client, "N");
        session->awaits_login_without_tls = true;
    } else {
        if (session->route != NULL && number_at(message, 4) >> 16 == MAJOR_VERSION) {
            sim_pg_route_startup(session, message);
        } else if (session->route == NULL || number_at(message, 4) == CANCEL_REQUEST) {
            text_put(&session->to_server, message);
        } else {
            sim_wire_refuse(session, "it does not use version 3 of the protocol without TLS");
        }
        state->phase = asks_for_tls(message) ? ASKED_FOR_TLS : STARTED;
        state->unanswered = 1;
        session->awaits_login_without_tls &= is_startup(message);
    }
}

/* The server still responds to what it has received, and then rolls back. */
static void close_with(struct sim_wire_session *session, struct error error) {
    const struct state *state = session->state;
    if (state->phase == STARTED) {
        put_header(&session->to_server, 'H', 0);
        put_header(&session->to_server, 'X', 0);
    }
    put_error(&session->farewell, "FATAL", error);
    session->is_closing = true;
}

static void reject(struct sim_wire_session *session, text_view message, enum sim_wire_fault fault) {
    static const char execute[sizeof SIM_WIRE_MARKER + 4] = SIM_WIRE_MARKER; /* no row limit */
    struct state *state = session->state;
    if (fault == SIM_WIRE_SHUTDOWN || fault == SIM_WIRE_OVERLOADED) {
        bool is_early = fault == SIM_WIRE_SHUTDOWN && state->phase != STARTED;
        close_with(session, is_early ? shutting_down : errors[fault]);
        return;
    }
    if (message.ptr[0] == 'Q') {
        put_query(&session->to_server, (text_view){message.ptr + HEADER, state->statement_at},
                  FAILING_STATEMENT);
    } else {
        put_header(&session->to_server, 'E', sizeof execute);
        text_put(&session->to_server, (text_view){execute, sizeof execute});
    }
    if (!state->awaits_error) { /* otherwise the server may skip this statement */
        state->fault = fault;
        state->rejected = session->operation.name;
    }
    state->awaits_error = state->has_failed = true;
    state->owes_rollback |= session->operation.request == SIM_WIRE_COMMIT;
    note_sent(session, message.ptr[0]);
}

/* --- responses -------------------------------------------------------------------------------- */

static void put_injected_error(const struct state *state, struct text *out) {
    char text[64];
    snprintf(text, sizeof text, "cannot execute %s in a read-only transaction", state->rejected);
    put_error(out, "ERROR",
              state->fault == SIM_WIRE_READ_ONLY ? (struct error){"25006", text}
                                                 : errors[state->fault]);
}

static void note_ready(struct state *state, char status) {
    state->hides_rollback = state->until_rollback > 0 && --state->until_rollback == 0;
    state->unanswered -= state->unanswered > 0;
    if (state->unanswered == 0 && !state->is_in_batch) {
        state->is_in_transaction = status != 'I';
        state->has_failed = status == 'E';
        state->awaits_error = false;
    }
}

static void respond(struct sim_wire_session *session, text_view message) {
    struct state *state = session->state;
    char type = message.ptr[0];
    if (state->phase == ASKED_FOR_TLS) {
        state->phase = BEFORE_STARTUP;
        session->view = type == 'N'                  ? SIM_WIRE_FOLLOWED
                        : type == 'S' || type == 'G' ? SIM_WIRE_ENCRYPTED
                                                     : SIM_WIRE_UNKNOWN;
    } else if (type == 'Z') {
        session->awaits_login_without_tls = false;
        note_ready(state, message.ptr[message.len - 1]);
    } else if (type == 'G') { /* during COPY, the server ignores the Sync that was already sent */
        state->unanswered = state->last_was_query;
        state->is_in_batch = !state->last_was_query;
    } else if (type == 'E' && state->awaits_error &&
               contains(message, SIM_WIRE_MARKER, strlen(SIM_WIRE_MARKER))) {
        put_injected_error(state, &session->to_client);
        return;
    } else if (type == 'E') {
        sim_pg_route_check_error(session, body_of(message));
    }
    if (!state->hides_rollback || (type != 'Z' && type != 'C' && type != 'N')) {
        text_put(&session->to_client, message);
    }
}

static bool owes_response(const struct sim_wire_session *session) {
    const struct state *state = session->state;
    return state->unanswered > 0 || state->is_in_batch;
}

const struct sim_wire_protocol sim_wire_postgresql = {
    .name = "postgresql",
    .read_only_error = "25006 cannot execute it in a read-only transaction",
    .clients_take_turns = true,
    .faults = {[SIM_WIRE_CONNECT] = BIT(SHUTDOWN) | BIT(OVERLOADED),
               [SIM_WIRE_READ] = BIT(OUT_OF_MEMORY) | BIT(TIMEOUT) | BIT(SHUTDOWN),
               [SIM_WIRE_WRITE] = BIT(OUT_OF_MEMORY) | BIT(DISK_FULL) | BIT(DEADLOCK) |
                                  BIT(CONFLICT) | BIT(TIMEOUT) | BIT(LOCK_TIMEOUT) |
                                  BIT(READ_ONLY) | BIT(SHUTDOWN),
               [SIM_WIRE_COMMIT] = BIT(CONFLICT) | BIT(SHUTDOWN)},
    .state_size = sizeof(struct state),
    .recognises = recognises,
    .request_length = request_length,
    .response_length = response_length,
    .next_operation = next_operation,
    .forward = forward,
    .reject = reject,
    .respond = respond,
    .owes_response = owes_response};
