/* Properties of sim/sinks/wire for MySQL, on conversations that are drawn from seeds.
 * mysql_errors_suite.py checks what a real server makes of the rewritten requests. */
#include "sim/sinks/wire/mysql_state.h"
#include "waggle/base/hash.h"

#include <setjmp.h>
#include <stdlib.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof(array)[0])
#define BYTES(literal) ((text_view){literal, sizeof(literal) - 1})
#define OK BYTES("\0\0\0\2\0\0\0")
#define OK_AND_MORE BYTES("\0\0\0\x0a\0\0\0")
#define DEADLOCK                                                                                   \
    BYTES("\xff\xbd\x04#40001Deadlock found when trying to get lock; try restarting transaction")
#define ROLLBACK "ROLLBACK AND NO CHAIN NO RELEASE"

enum { SEEDS = 300, STATEMENTS = 12 };

/* Each with its operation: the first letter of the request, and the name. */
static const struct {
    const char *sql, *operation;
} statements[] = {{"insert into t values ('a;''; \\'; DELETE', \"\\\";\")", "wINSERT "},
                  {"/* ; /* SELECT; */ -- ;\n # ;\n UPDATE `a;\\` SET b = 1--1", "wUPDATE "},
                  {"/*!40101 REPLACE INTO t VALUES ($a$) */", "wREPLACE "},
                  {"SET STATEMENT max_statement_time=1 FOR DELETE FROM t", "wDELETE "},
                  {"WITH a AS (SELECT 1) DELETE FROM t", "wDELETE "},
                  {"WITH a AS (SELECT 1) SELECT * FROM a FOR UPDATE", "rSELECT "},
                  {"(SELECT 'INSERT')", "rSELECT "},
                  {"CREATE TABLE t (event int, `begin` int)", "wCREATE "},
                  {"CREATE TEMPORARY TABLE t (a int)", ""},
                  {"SET password = 'INSERT'", ""},
                  {"DO 1", ""},
                  {"COMMIT", ""}, /* outside a transaction */
                  {"", ""}};

static uint64_t draw(uint64_t *seed, uint64_t bound) {
    *seed = wg_hash_mix(*seed, 1);
    return *seed % bound;
}

static void deliver(struct sim_wire_session *session, text_view payload, uint8_t sequence,
                    void (*side)(struct sim_wire_session *, text_view)) {
    struct text packets = {0};
    sim_mysql_put_packets(&packets, payload, sequence);
    side(session, text_all(&packets));
    text_free(&packets);
}

static void request(struct sim_wire_session *session, text_view payload,
                    enum sim_wire_fault fault) {
    deliver(session, payload, 0, sim_wire_from_client);
    while (session->has_operation) {
        sim_wire_decide(session, fault);
    }
}

/* Removes the first message of `out`, and compares it. */
static void expect(struct text *out, text_view payload, uint8_t sequence) {
    struct text packets = {0};
    sim_mysql_put_packets(&packets, payload, sequence);
    assert_true(out->len >= packets.len);
    assert_memory_equal(out->ptr, packets.ptr, packets.len);
    out->len -= packets.len;
    memmove(out->ptr, out->ptr + packets.len, out->len);
    text_free(&packets);
}

#define GREETING(low, high) BYTES("\n8.4.0\0id..challeng\0" low "\x21\2\0" high "\0")

static void send_login(struct sim_wire_session *session, uint32_t capabilities) {
    char login[40] = {[32] = 'u'};
    for (int i = 0; i < 4; i++) {
        login[i] = (char)((capabilities | SIM_MYSQL_PROTOCOL_41) >> 8 * i);
    }
    deliver(session, GREETING("\xff\xff", "\xff\xff"), 0, sim_wire_from_server);
    deliver(session, (text_view){login, sizeof login}, 1, sim_wire_from_client);
}

static void log_in(struct sim_wire_session *session, uint32_t capabilities) {
    send_login(session, capabilities);
    assert_true(session->has_operation && session->operation.request == SIM_WIRE_CONNECT);
    sim_wire_decide(session, SIM_WIRE_NO_FAULT);
    deliver(session, OK, 2, sim_wire_from_server);
    session->to_server.len = session->to_client.len = 0;
}

/* --- drawn conversations ---------------------------------------------------------------------- */

/* One query, single ones, or MariaDB's pairs of a prepare and an execute. */
static void draw_requests(uint64_t *seed, bool has_attributes, struct text *out,
                          struct text *operations) {
    /* A string with a semicolon, a NULL and an integer. */
    text_view attributes = BYTES("\3\1\2\1\xfe\0\1a\3\0\1b\3\0\1c\7;DELETE;'\"`");
    struct text payload = {0};
    uint64_t style = draw(seed, 3);
    for (int i = 0; i < STATEMENTS; i++) {
        size_t which = draw(seed, COUNT(statements));
        text_add(operations, statements[which].operation);
        if (payload.len == 0) {
            text_add(&payload, style == 2 ? "\x16" : "\3");
            text_put(&payload, has_attributes && style != 2 ? attributes : TEXT_NONE);
        }
        text_format(&payload, "%s;", statements[which].sql);
        if (style != 0 || i + 1 == STATEMENTS) {
            sim_mysql_put_packets(out, text_all(&payload), 0);
            payload.len = 0;
        }
        if (style == 2) {
            sim_mysql_put_packets(out, BYTES("\x17\xff\xff\xff\xff\0\1\0\0\0"), 0);
        }
    }
    text_free(&payload);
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
                        session -> operation.name);
            sim_wire_decide(session, is_write ? fault : SIM_WIRE_NO_FAULT);
            fault = is_write ? SIM_WIRE_NO_FAULT : fault;
        }
    }
}

/* A second session reads what the first one sends to the server. */
static void check_conversation(uint64_t seed, enum sim_wire_fault fault) {
    struct sim_wire_session session = {0}, server = {0};
    struct text requests = {0}, all = {0}, ignored = {0}, arrived = {0};
    uint32_t capabilities = draw(&seed, 2) ? SIM_MYSQL_QUERY_ATTRIBUTES : 0;
    draw_requests(&seed, capabilities != 0, &requests, &all);
    log_in(&session, capabilities);
    log_in(&server, capabilities);
    send_all(&session, text_all(&requests), &seed, fault, &ignored);
    send_all(&server, text_all(&session.to_server), &seed, SIM_WIRE_NO_FAULT, &arrived);
    char *write = strchr(text_terminate(&all), 'w');
    if (write != NULL && fault != SIM_WIRE_NO_FAULT) { /* an error also ends a query */
        bool is_one_query = sim_mysql_message_length(text_all(&requests)) == requests.len;
        const char *rest = is_one_query ? "" : strchr(write, ' ') + 1;
        memmove(write, rest, strlen(rest) + 1);
    } else {
        assert_true(text_equal(text_all(&session.to_server), text_all(&requests)));
    }
    assert_string_equal(text_terminate(&arrived), all.ptr);
    sim_wire_free(&session);
    sim_wire_free(&server);
    text_free(&requests);
    text_free(&all);
    text_free(&ignored);
    text_free(&arrived);
}

static void operations_are_found_however_the_bytes_arrive(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        check_conversation(seed, SIM_WIRE_NO_FAULT);
    }
}

static void a_rejected_write_never_reaches_the_server(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        check_conversation(seed, SIM_WIRE_DEADLOCK);
    }
}

static void put_results(struct text *out, uint64_t *seed, bool has_eof) {
    const text_view rows[] = {BYTES("\0\0\0\0\0\0\0"), BYTES("\xfb"), BYTES("\1a")};
    uint8_t sequence = 1;
    for (uint64_t left = 1 + draw(seed, 3); left-- > 0;) {
        text_view end = has_eof    ? (left > 0 ? BYTES("\xfe\0\0\x0a\0") : BYTES("\xfe\0\0\2\0"))
                        : left > 0 ? BYTES("\xfe\0\0\x0a\0\0\0")
                                   : BYTES("\xfe\0\0\2\0\0\0");
        if (draw(seed, 2)) {
            sim_mysql_put_packets(out, left > 0 ? OK_AND_MORE : OK, sequence++);
            continue;
        }
        sim_mysql_put_packets(out, BYTES("\1"), sequence++);
        sim_mysql_put_packets(out, BYTES("\3def"), sequence++);
        if (has_eof) {
            sim_mysql_put_packets(out, end, sequence++);
        }
        for (uint64_t count = draw(seed, 4); count > 0; count--) {
            sim_mysql_put_packets(out, rows[draw(seed, COUNT(rows))], sequence++);
        }
        sim_mysql_put_packets(out, left == 0 && draw(seed, 4) == 0 ? DEADLOCK : end, sequence++);
    }
}

static void in_a_pipeline_the_error_replaces_the_right_response(void **state) {
    (void)state;
    for (uint64_t first = 1, seed = 1; first <= SEEDS; seed = ++first) {
        struct sim_wire_session session = {0};
        struct text responses = {0}, expected = {0};
        bool has_eof = draw(&seed, 2);
        log_in(&session, has_eof ? 0 : SIM_MYSQL_DEPRECATE_EOF);
        for (int i = 0; i < STATEMENTS; i++) {
            bool is_rejected = draw(&seed, 3) == 0;
            uint64_t same_seed = seed;
            request(&session, BYTES("\3CALL p"),
                    is_rejected ? SIM_WIRE_DEADLOCK : SIM_WIRE_NO_FAULT);
            if (is_rejected) {
                sim_mysql_put_packets(&responses, OK, 1);
                sim_mysql_put_packets(&expected, DEADLOCK, 1);
            } else {
                put_results(&responses, &seed, has_eof);
                put_results(&expected, &same_seed, has_eof);
            }
        }
        for (size_t at = 0; at < responses.len; at++) {
            sim_wire_from_server(&session, (text_view){responses.ptr + at, 1});
        }
        assert_true(text_equal(text_all(&session.to_client), text_all(&expected)));
        sim_wire_free(&session);
        text_free(&responses);
        text_free(&expected);
    }
}

/* --- single cases ----------------------------------------------------------------------------- */

static void a_real_error_of_an_earlier_statement_wins(void **state) {
    struct sim_wire_session session = {0};
    (void)state;
    log_in(&session, 0);
    request(&session, BYTES("\3DO x; DELETE FROM t; DO 1"), SIM_WIRE_DEADLOCK);
    expect(&session.to_server, BYTES("\3DO x;" ROLLBACK), 0);
    deliver(&session, BYTES("\xff\x1e\4#42S22"), 1, sim_wire_from_server);
    expect(&session.to_client, BYTES("\xff\x1e\4#42S22"), 1);
    sim_wire_free(&session);
}

static void the_error_for_a_long_request_continues_its_sequence(void **state) {
    struct sim_wire_session session = {0};
    struct text query = {0};
    (void)state;
    text_format(&query, "\3%*s", SIM_MYSQL_FULL_PACKET + 2, "DELETE"); /* across two packets */
    log_in(&session, 0);
    request(&session, text_all(&query), SIM_WIRE_DEADLOCK);
    expect(&session.to_server, BYTES("\3" ROLLBACK), 0);
    deliver(&session, OK, 1, sim_wire_from_server);
    expect(&session.to_client, DEADLOCK, 2);
    sim_wire_free(&session);
    text_free(&query);
}

static void the_types_of_a_rejected_execution_are_sent_with_the_next(void **state) {
    const struct {
        uint32_t capabilities;
        text_view first, next, sent;
    } cases[] = {{0, BYTES("\x17\7\0\0\0\0\1\0\0\0\0\1\1\0a"), BYTES("\x17\7\0\0\0\0\1\0\0\0\0\0b"),
                  BYTES("\x17\7\0\0\0\0\1\0\0\0\0\1\1\0b")},
                 {0, BYTES("\xfa\xff\xff\xff\xff\x80\0\1\0\0a"), BYTES("\xfa\7\0\0\0\0\0\0b"),
                  BYTES("\xfa\7\0\0\0\x80\0\1\0\0b")},
                 {SIM_MYSQL_QUERY_ATTRIBUTES, BYTES("\x17\7\0\0\0\x08\1\0\0\0\1\0\1\1\0\1na"),
                  BYTES("\x17\7\0\0\0\x08\1\0\0\0\1\0\0b"),
                  BYTES("\x17\7\0\0\0\x08\1\0\0\0\1\0\1\1\0\1nb")}};
    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct sim_wire_session session = {0};
        log_in(&session, cases[i].capabilities | SIM_MYSQL_DEPRECATE_EOF);
        request(&session, BYTES("\x16INSERT INTO t VALUES (?)"), SIM_WIRE_NO_FAULT);
        deliver(&session, BYTES("\0\7\0\0\0\0\0\1\0\0\0\0"), 1, sim_wire_from_server);
        deliver(&session, BYTES("\3def"), 2, sim_wire_from_server);
        request(&session, cases[i].first, SIM_WIRE_DEADLOCK);
        request(&session, cases[i].next, SIM_WIRE_DEADLOCK);
        session.to_server.len = 0;
        request(&session, cases[i].next, SIM_WIRE_NO_FAULT);
        request(&session, cases[i].next, SIM_WIRE_NO_FAULT);
        expect(&session.to_server, cases[i].sent, 0);
        expect(&session.to_server, cases[i].next, 0);
        sim_wire_free(&session);
    }
}

static void an_execution_with_a_truncated_id_passes_unchanged(void **state) {
    (void)state;
    for (text_view execution = BYTES("\x17\7\0\0"); execution.len > 0; execution.len--) {
        struct sim_wire_session session = {0};
        log_in(&session, SIM_MYSQL_DEPRECATE_EOF);
        request(&session, BYTES("\x16INSERT INTO t VALUES (1)"), SIM_WIRE_NO_FAULT);
        deliver(&session, BYTES("\0\7\0\0\0\0\0\0\0\0\0\0"), 1, sim_wire_from_server);
        session.to_server.len = 0;
        request(&session, execution, SIM_WIRE_DEADLOCK);
        expect(&session.to_server, execution, 0);
        assert_int_equal(session.to_server.len, 0);
        sim_wire_free(&session);
    }
}

static void tls_and_compression_are_declined_only_on_request(void **state) {
    struct sim_wire_session declining = {.declines_tls = true}, encrypted = {0}, compressed = {0};
    (void)state;
    send_login(&declining, 0);
    expect(&declining.to_client, GREETING("\xdf\xf7", "\xff\xfb"), 0);
    assert_true(declining.awaits_login_without_tls);
    sim_wire_decide(&declining, SIM_WIRE_NO_FAULT);
    deliver(&declining, OK, 2, sim_wire_from_server);
    assert_false(declining.awaits_login_without_tls);
    send_login(&encrypted, SIM_MYSQL_TLS);
    expect(&encrypted.to_client, GREETING("\xff\xff", "\xff\xff"), 0);
    assert_int_equal(encrypted.view, SIM_WIRE_ENCRYPTED);
    send_login(&compressed, SIM_MYSQL_COMPRESSION);
    assert_int_equal(compressed.view, SIM_WIRE_UNKNOWN);
    sim_wire_free(&declining);
    sim_wire_free(&encrypted);
    sim_wire_free(&compressed);
}

static void other_servers_that_speak_first_pass_at_once(void **state) {
    const text_view firsts[] = {BYTES("220 ready\r\n"), BYTES("\1\0\0\0\n"), BYTES("\0\0\0\0")};
    (void)state;
    for (size_t i = 0; i < COUNT(firsts); i++) {
        struct sim_wire_session session = {0};
        sim_wire_from_server(&session, firsts[i]);
        assert_int_equal(session.view, SIM_WIRE_UNKNOWN);
        assert_true(text_equal(text_all(&session.to_client), firsts[i]));
        sim_wire_free(&session);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(operations_are_found_however_the_bytes_arrive),
        cmocka_unit_test(a_rejected_write_never_reaches_the_server),
        cmocka_unit_test(in_a_pipeline_the_error_replaces_the_right_response),
        cmocka_unit_test(a_real_error_of_an_earlier_statement_wins),
        cmocka_unit_test(the_error_for_a_long_request_continues_its_sequence),
        cmocka_unit_test(the_types_of_a_rejected_execution_are_sent_with_the_next),
        cmocka_unit_test(an_execution_with_a_truncated_id_passes_unchanged),
        cmocka_unit_test(tls_and_compression_are_declined_only_on_request),
        cmocka_unit_test(other_servers_that_speak_first_pass_at_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
