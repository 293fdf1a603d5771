/* Properties of sim/sinks/wire for PostgreSQL, on conversations that are drawn from seeds.
 * postgres_errors_suite.py checks what a real server makes of the rewritten requests. */
#include "sim/sinks/wire/wire.h"
#include "waggle/base/hash.h"

#include <setjmp.h>
#include <stdlib.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof(array)[0])
#define BYTES(literal) ((text_view){literal, sizeof(literal) - 1})
#define LOGIN BYTES("\0\0\0\x10\0\3\0\0user\0u\0\0")
#define OFFER_OF_TLS BYTES("\0\0\0\x08\x04\xd2\x16/")

enum { SEEDS = 300, STATEMENTS = 12 };

/* Each with its operation: the first letter of the request, and the name. */
static const struct {
    const char *sql, *operation;
} statements[] = {
    {"insert into t values ('a;''; DELETE')", "wINSERT "},
    {"/* ; /* SELECT; */ */ -- ;\n UPDATE t SET \"a;\" = E'''\\';' || $1", "wUPDATE "},
    {"WITH gone AS (DELETE FROM t RETURNING *) SELECT 1", "wDELETE "},
    {"WITH a AS (SELECT 'INSERT', last_update) SELECT a$b$", "rWITH "},
    {"(SELECT '\\')", "rSELECT "},
    {"DO $x1$ BEGIN; $$; COMMIT; $x1$", "wDO "},
    {"CREATE RULE r AS ON INSERT TO t DO (DELETE FROM a; DELETE FROM b)", "wCREATE "},
    {"COPY t FROM STDIN", "wCOPY "},
    {"COPY t TO STDOUT", "rCOPY "},
    {"SET password = 'INSERT'", ""},
    {"COMMIT", ""}, /* outside a transaction */
    {"", ""}};

static uint64_t draw(uint64_t *seed, uint64_t bound) {
    *seed = wg_hash_mix(*seed, 1);
    return *seed % bound;
}

static void put_message(struct text *out, char type, struct text *body) {
    size_t len = body->len + 4;
    text_format(out, "%c%c%c%c%c", type, 0, 0, (int)(len >> 8), (int)(len & 0xff));
    text_put(out, text_all(body));
    text_free(body);
}

static void put_execution(struct text *out, const char *sql, uint64_t *seed) {
    const char *statement = draw(seed, 2) ? "S_1" : "", *portal = draw(seed, 2) ? "C_1" : "";
    struct text body = {0};
    text_format(&body, "%s%c%s%c%c%c", statement, 0, sql, 0, 0, 0);
    put_message(out, 'P', &body);
    text_format(&body, "%s%c%s%c%c%c%c%c%c%c", portal, 0, statement, 0, 0, 0, 0, 0, 0, 0);
    put_message(out, 'B', &body);
    text_format(&body, "%s%c%c%c%c%c", portal, 0, 0, 0, 0, 0);
    put_message(out, 'E', &body);
}

static void draw_requests(uint64_t *seed, struct text *out, struct text *operations) {
    struct text query = {0};
    bool is_simple = draw(seed, 2);
    for (int i = 0; i < STATEMENTS; i++) {
        size_t which = draw(seed, COUNT(statements));
        text_add(operations, statements[which].operation);
        if (is_simple) {
            text_format(&query, "%s%c", statements[which].sql, i + 1 < STATEMENTS ? ';' : 0);
        } else {
            put_execution(out, statements[which].sql, seed);
        }
    }
    put_message(out, is_simple ? 'Q' : 'S', &query);
}

static void log_in(struct sim_wire_session *session) {
    sim_wire_from_client(session, LOGIN);
    assert_true(session->has_operation && session->operation.request == SIM_WIRE_CONNECT);
    sim_wire_decide(session, SIM_WIRE_NO_FAULT);
    sim_wire_from_server(session, BYTES("Z\0\0\0\5I"));
    session->to_server.len = session->to_client.len = 0;
}

/* In pieces of any size. The first write meets `fault`. */
static void send_all(struct sim_wire_session *session, text_view bytes, uint64_t *seed,
                     enum sim_wire_fault fault, struct text *operations) {
    for (size_t at = 0, len; at < bytes.len; at += len) {
        len = 1 + draw(seed, bytes.len - at < 90 ? bytes.len - at : 90);
        sim_wire_from_client(session, (text_view){bytes.ptr + at, len});
        while (session->has_operation) {
            bool is_write = session->operation.request == SIM_WIRE_WRITE;
            text_format(operations, "%c%s ", "lrwc"[session->operation.request],
                        session->operation.name);
            sim_wire_decide(session, is_write ? fault : SIM_WIRE_NO_FAULT);
            fault = is_write ? SIM_WIRE_NO_FAULT : fault;
        }
    }
}

static void operations_are_found_however_the_bytes_arrive(void **state) {
    (void)state;
    for (uint64_t first = 1; first <= SEEDS; first++) {
        struct sim_wire_session session = {0};
        struct text requests = {0}, expected = {0}, found = {0};
        uint64_t seed = first;
        draw_requests(&seed, &requests, &expected);
        log_in(&session);
        send_all(&session, text_all(&requests), &seed, SIM_WIRE_NO_FAULT, &found);
        assert_string_equal(text_terminate(&found), text_terminate(&expected));
        assert_true(text_equal(text_all(&session.to_server), text_all(&requests)));
        sim_wire_free(&session);
        text_free(&requests);
        text_free(&expected);
        text_free(&found);
    }
}

/* A second session reads what the first one sends to the server. */
static void a_rejected_write_never_reaches_the_server(void **state) {
    (void)state;
    for (uint64_t first = 1; first <= SEEDS; first++) {
        struct sim_wire_session session = {0}, server = {0};
        struct text requests = {0}, all = {0}, ignored = {0}, arrived = {0};
        uint64_t seed = first;
        draw_requests(&seed, &requests, &all);
        log_in(&session);
        log_in(&server);
        send_all(&session, text_all(&requests), &seed, SIM_WIRE_DEADLOCK, &ignored);
        send_all(&server, text_all(&session.to_server), &seed, SIM_WIRE_NO_FAULT, &arrived);
        char *write = strchr(text_terminate(&all), 'w');
        if (write != NULL) { /* after an Execute, the server itself skips the rest */
            const char *rest = requests.ptr[0] == 'Q' ? "" : strchr(write, ' ') + 1;
            memmove(write, rest, strlen(rest) + 1);
        }
        assert_string_equal(text_terminate(&arrived), all.ptr);
        assert_int_equal(server.to_server.len, session.to_server.len);
        sim_wire_free(&session);
        sim_wire_free(&server);
        text_free(&requests);
        text_free(&all);
        text_free(&ignored);
        text_free(&arrived);
    }
}

static void tls_is_declined_only_on_request(void **state) {
    struct sim_wire_session declining = {.declines_tls = true}, passing = {0};
    (void)state;
    sim_wire_from_client(&declining, OFFER_OF_TLS);
    assert_true(text_is(text_all(&declining.to_client), "N") && declining.to_server.len == 0);
    assert_true(declining.awaits_login_without_tls);
    log_in(&declining);
    assert_false(declining.awaits_login_without_tls);
    sim_wire_from_client(&passing, OFFER_OF_TLS);
    sim_wire_from_server(&passing, BYTES("S"));
    assert_true(text_equal(text_all(&passing.to_server), OFFER_OF_TLS));
    assert_int_equal(passing.view, SIM_WIRE_ENCRYPTED);
    sim_wire_free(&declining);
    sim_wire_free(&passing);
}

static void other_protocols_pass_at_once(void **state) {
    /* The second starts like a login, but names no user. */
    const text_view firsts[] = {BYTES("\0\0"), BYTES("\0\0\0\x0e\0\3\0\0\0\0\0\1\0\0"),
                                BYTES("GET / HTTP/1.1\r\n")};
    (void)state;
    for (size_t i = 0; i < COUNT(firsts); i++) {
        struct sim_wire_session session = {0};
        sim_wire_from_client(&session, firsts[i]);
        assert_int_equal(session.view, SIM_WIRE_UNKNOWN);
        assert_true(text_equal(text_all(&session.to_server), firsts[i]));
        sim_wire_free(&session);
    }
}

static void ignore_request(void *, enum sim_wire_request, const char *) {}

static void ignore_payload(void *, text_view) {}

static void keep_request(void *names, const char *, const char *request, text_view) {
    text_format(names, "%s; ", request);
}

/* The server rejects the messages in `requests`, which this frees. */
static void reject_all(struct sim_wire_session *session, struct text *requests) {
    struct text body = {0}, response = {0}, operations = {0};
    put_message(requests, 'S', &body);
    send_all(session, text_all(requests), &(uint64_t){1}, SIM_WIRE_NO_FAULT, &operations);
    text_put(&body, BYTES("C26000\0Mno\0\0"));
    put_message(&response, 'E', &body);
    text_put(&response, BYTES("Z\0\0\0\5I"));
    sim_wire_from_server(session, text_all(&response));
    text_free(&response);
    text_free(&operations);
    text_free(requests);
}

static void an_error_names_the_message_that_has_failed(void **state) {
    (void)state;
    struct text names = {0}, requests = {0}, body = {0};
    struct sim_wire_listener listener = {
        .ctx = &names, .request = ignore_request, .error = keep_request, .payload = ignore_payload};
    struct sim_wire_session session = {.listener = &listener};
    log_in(&session);
    text_put(&body, BYTES("\0lost\0\0\0\0\0\0\0"));
    put_message(&requests, 'B', &body);
    reject_all(&session, &requests);
    text_put(&body, BYTES("s\0INSERT INTO a VALUES ($1)\0\0\0"));
    put_message(&requests, 'P', &body);
    reject_all(&session, &requests);
    put_execution(&requests, "BEGIN", &(uint64_t){1});
    put_execution(&requests, "DELETE FROM b", &(uint64_t){1});
    reject_all(&session, &requests);
    assert_string_equal(text_terminate(&names), "Bind; INSERT INTO a; DELETE FROM b; ");
    sim_wire_free(&session);
    text_free(&names);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(operations_are_found_however_the_bytes_arrive),
        cmocka_unit_test(an_error_names_the_message_that_has_failed),
        cmocka_unit_test(a_rejected_write_never_reaches_the_server),
        cmocka_unit_test(tls_is_declined_only_on_request),
        cmocka_unit_test(other_protocols_pass_at_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
