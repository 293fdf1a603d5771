/* Properties of sim/sinks/wire for Kafka, in all versions of its messages.
 * kafka_errors_suite.py checks what a real server and real clients make of them. */
#include "sim/sinks/wire/wire.h"
#include "tests/tcp/kafka_messages.h"
#include "waggle/base/hash.h"

#include <setjmp.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof(array)[0])
#define BYTES(literal) ((text_view){literal, sizeof(literal) - 1})

enum { SEEDS = 2000, PROXY_PORT = 40000, LIMIT = 5000, UNKNOWN_PARTITION = 3, OUT_OF_ORDER = 45 };

static const struct node advertised = {1, "a-host-that-only-the-server-knows.example", 9092};
static const struct node proxy = {1, "127.0.0.1", PROXY_PORT};
static const struct {
    enum sim_wire_fault fault;
    int code;
    bool appends, needs_all_replicas;
} errors[] = {{SIM_WIRE_READ_ONLY, 6, false, false},  {SIM_WIRE_PARTIAL_BATCH, 6, false, false},
              {SIM_WIRE_DISK_FULL, 56, false, false}, {SIM_WIRE_NO_REPLICAS, 19, false, true},
              {SIM_WIRE_TIMEOUT, 7, true, true},      {SIM_WIRE_UNCONFIRMED, 20, true, true},
              {SIM_WIRE_DEADLOCK, 0, true, false}};

static uint64_t seed = 1;

static int draw(int bound) {
    seed = wg_hash_mix(seed, 1);
    return (int)(seed % (uint64_t)bound);
}

/* Sends the bytes in pieces, and removes them. */
static void deliver(struct sim_wire_session *session, struct text *bytes, bool is_request,
                    enum sim_wire_fault fault) {
    for (size_t at = 0, len; at < bytes->len; at += len) {
        len = 1 + (size_t)draw(bytes->len - at < 90 ? (int)(bytes->len - at) : 90);
        (is_request ? sim_wire_from_client : sim_wire_from_server)(
            session, (text_view){bytes->ptr + at, len});
        while (session->has_operation) {
            sim_wire_decide(session, fault);
        }
    }
    text_free(bytes);
}

/* Removes both. */
static void assert_same(struct text *got, struct text *expected) {
    assert_true(text_equal(text_all(got), text_all(expected)));
    text_free(got);
    text_free(expected);
}

static struct sim_wire_session connected(void) {
    struct sim_wire_session session = {.proxy_port = PROXY_PORT, .repeat_limit = LIMIT};
    sim_wire_from_client(&session, BYTES("\0\0\0\x0a\0\x12\0\0\0\0\0\0\xff\xff"));
    assert_true(session.has_operation && session.operation.request == SIM_WIRE_CONNECT);
    sim_wire_decide(&session, SIM_WIRE_NO_FAULT);
    session.to_server.len = 0;
    return session;
}

/* --- Produce ---------------------------------------------------------------------------------- */

static struct produce new_produce(int acks, int topics, int partitions) {
    struct produce p = {acks, topics, partitions, .time = 1, .size = (size_t)draw(200)};
    for (int i = 0; i < topics * partitions; i++) {
        p.numbers[i / partitions][i % partitions] = (uint32_t)(i * 1000);
    }
    return p;
}

/* What the server gets: only the numbers of partitions may differ from the client's request. */
static struct produce as_received(struct text *request, int version, int id, struct produce p) {
    struct text expected = {0}, probe = {0};
    for (int i = 0; i < p.topics * p.partitions; i++) {
        uint32_t *number = &p.numbers[i / p.partitions][i % p.partitions];
        size_t at = 0;
        expected.len = probe.len = 0;
        put_produce(&expected, version, id, &p);
        *number |= UINT32_C(1) << 24;
        put_produce(&probe, version, id, &p);
        while (expected.ptr[at] == probe.ptr[at]) {
            at++;
        }
        *number = (*number & 0xffffff) | (uint32_t)(uint8_t)request->ptr[at] << 24;
    }
    expected.len = 0;
    put_produce(&expected, version, id, &p);
    assert_same(request, &expected);
    text_free(&probe);
    return p;
}

/* The server responds to existing partitions with `own`. The client must get `code` for the batches
 * that were not appended, and `if_appended` for the others. Returns the number of the former. */
static int exchange(struct sim_wire_session *session, int version, struct produce sent,
                    enum sim_wire_fault fault, int own, int code, int if_appended) {
    struct text bytes = {0};
    int id = draw(1000), missing = 0;
    put_produce(&bytes, version, id, &sent);
    deliver(session, &bytes, true, fault);
    struct produce received = as_received(&session->to_server, version, id, sent);
    for (int i = 0; i < sent.topics * sent.partitions; i++) {
        int t = i / sent.partitions, p = i % sent.partitions;
        bool exists = received.numbers[t][p] == sent.numbers[t][p];
        assert_true(exists || (int32_t)received.numbers[t][p] > 1000000);
        missing += !exists;
        received.errors[t][p] = exists ? own : UNKNOWN_PARTITION;
        sent.errors[t][p] = exists ? if_appended : code;
    }
    if (sent.acks != 0) {
        put_results(&bytes, version, id, &received);
        deliver(session, &bytes, false, SIM_WIRE_NO_FAULT);
        put_results(&bytes, version, id, &sent);
        assert_same(&session->to_client, &bytes);
    }
    return missing;
}

static void a_batch_is_appended_only_if_its_error_says_so(void **state) {
    (void)state;
    for (uint64_t first = 1; first <= SEEDS; first++) {
        struct sim_wire_session session = connected();
        seed = first;
        for (uint64_t time = 1; time <= 3; time++) {
            int version = draw(14), which = draw(COUNT(errors)), own = draw(2) * OUT_OF_ORDER;
            struct produce p = new_produce(draw(3) - 1, 1 + draw(3), 1 + draw(3));
            enum sim_wire_fault fault = errors[which].fault;
            int all = p.topics * p.partitions, code = errors[which].code;
            bool is_partial = fault == SIM_WIRE_PARTIAL_BATCH, appends = errors[which].appends;
            bool hits = (p.acks == -1 || !errors[which].needs_all_replicas) &&
                        (!is_partial || all > 1) && (fault != SIM_WIRE_DISK_FULL || version >= 4);
            p.time = time;
            int missing = exchange(&session, version, p, fault, own, code,
                                   hits && appends && own == 0 ? code : own);
            assert_int_equal(missing, !hits || appends ? 0 : is_partial ? 1 : all);
        }
        assert_int_equal(session.notes.len, 0);
        sim_wire_free(&session);
    }
}

static void the_retries_of_a_failed_batch_fail_up_to_the_limit(void **state) {
    struct sim_wire_session session = connected();
    struct produce p = new_produce(-1, 1, 2), other = p;
    (void)state;
    other.time++;
    assert_int_equal(exchange(&session, 11, p, SIM_WIRE_UNCONFIRMED, 0, 0, 20), 0);
    session.now = LIMIT - 1;
    p.size++;
    assert_int_equal(exchange(&session, 11, p, SIM_WIRE_NO_FAULT, 0, 19, 0), 2);
    assert_int_equal(exchange(&session, 11, other, SIM_WIRE_NO_FAULT, 0, 0, 0), 0);
    assert_false(session.was_outlasted);
    session.now = LIMIT;
    assert_int_equal(exchange(&session, 11, p, SIM_WIRE_NO_FAULT, 0, 0, 0), 0);
    assert_true(session.was_outlasted);
    sim_wire_free(&session);
}

static void a_change_of_leader_does_not_stay_on_the_connection(void **state) {
    struct sim_wire_session session = connected();
    struct produce p = new_produce(1, 1, 1);
    (void)state;
    assert_int_equal(exchange(&session, 7, p, SIM_WIRE_READ_ONLY, 0, 6, 0), 1);
    assert_int_equal(exchange(&session, 7, p, SIM_WIRE_NO_FAULT, 0, 0, 0), 0);
    sim_wire_free(&session);
}

/* --- EndTxn ----------------------------------------------------------------------------------- */

static void put_end(struct text *out, int version, int64_t producer, bool commits) {
    struct writer w = begin(out, END_TXN, version, 1, true);
    put_string(&w, "transaction");
    put_int(&w, 8, producer);
    put_int(&w, 3, commits);
    put_tags(&w);
    finish(&w);
}

static void put_ended(struct text *out, int version, int error) {
    struct writer w = begin(out, END_TXN, version, 1, false);
    put_int(&w, 6, error);
    put_tags(&w);
    finish(&w);
}

static void a_commit_is_rejected_and_an_abort_is_not(void **state) {
    (void)state;
    for (int i = 0; i < 6 * 4; i++) {
        struct sim_wire_session session = connected();
        struct text bytes = {0};
        bool commits = i % 2 == 1, has_moved = i % 4 >= 2;
        put_end(&bytes, i / 4, 7, commits);
        deliver(&session, &bytes, true, has_moved ? SIM_WIRE_READ_ONLY : SIM_WIRE_NO_REPLICAS);
        put_end(&bytes, i / 4, commits ? 7 + (INT64_C(1) << 62) : 7, commits);
        assert_same(&session.to_server, &bytes);
        put_ended(&bytes, i / 4, commits ? 49 : 0);
        deliver(&session, &bytes, false, SIM_WIRE_NO_FAULT);
        put_ended(&bytes, i / 4, commits ? 15 + has_moved : 0);
        assert_same(&session.to_client, &bytes);
        sim_wire_free(&session);
    }
}

/* --- addresses -------------------------------------------------------------------------------- */

static void expect_address(struct sim_wire_session *session, int api, int version, int brokers,
                           struct node expected) {
    struct text bytes = {0};
    if (api == PRODUCE) {
        put_produce(&bytes, version, 1, &(struct produce){.acks = 1});
    } else {
        struct writer w = begin(&bytes, api, version, 1, true);
        finish(&w);
    }
    deliver(session, &bytes, true, SIM_WIRE_NO_FAULT);
    put_addresses(&bytes, api, version, advertised, brokers);
    deliver(session, &bytes, false, SIM_WIRE_NO_FAULT);
    put_addresses(&bytes, api, version, expected, brokers);
    assert_same(&session->to_client, &bytes);
}

static void a_single_broker_gets_the_address_of_the_proxy(void **state) {
    static const int versions[][3] = {
        {METADATA, 0, 13}, {FIND_COORDINATOR, 0, 6}, {CLUSTER, 0, 2}, {FETCH, 16, 18},
        {PRODUCE, 10, 13}};
    struct sim_wire_session session = connected();
    (void)state;
    for (size_t i = 0; i < COUNT(versions); i++) {
        for (int version = versions[i][1]; version <= versions[i][2]; version++) {
            expect_address(&session, versions[i][0], version, 1, proxy);
        }
    }
    assert_false(session.has_several_servers);
    expect_address(&session, METADATA, 12, 2, advertised);
    expect_address(&session, FIND_COORDINATOR, 4, 1, advertised);
    assert_true(session.has_several_servers);
    sim_wire_free(&session);
}

/* --- logins ----------------------------------------------------------------------------------- */

static void credentials_without_a_header_pass_and_are_marked(void **state) {
    struct sim_wire_session session = connected();
    struct text bytes = {0};
    (void)state;
    sim_wire_from_client(&session, BYTES("\0\0\0\x11\0\x11\0\0\0\0\0\1\xff\xff\0\5PLAIN"));
    assert_true(session.awaits_credentials);
    session.to_server.len = 0;
    sim_wire_from_client(&session, BYTES("\0\0\0\x0e\0me\0a password"));
    assert_true(text_equal(text_all(&session.to_server), BYTES("\0\0\0\x0e\0me\0a password")));
    text_put(&bytes, BYTES("\0\0\0\0"));
    sim_wire_from_server(&session, text_all(&bytes));
    assert_same(&session.to_client, &bytes);
    assert_true(session.awaits_credentials);
    expect_address(&session, METADATA, 1, 1, proxy);
    assert_false(session.awaits_credentials);
    sim_wire_free(&session);
}

static const char *protocol_of(text_view first) {
    struct sim_wire_session session = {0};
    sim_wire_from_client(&session, first);
    const char *name = session.state == NULL ? "" : sim_wire_protocols[session.protocol]->name;
    sim_wire_free(&session);
    return name;
}

static void kafka_is_told_from_postgresql(void **state) {
    struct text bytes = {0};
    struct produce p = new_produce(1, 1, 1);
    (void)state;
    assert_string_equal(protocol_of(BYTES("\0\0\0\x12\0\3\0\1\0\0\0\1\0\4user\0\0\0\0")), "kafka");
    assert_string_equal(protocol_of(BYTES("\0\0\0\x11\0\3\0\0user\0me\0\0")), "postgresql");
    assert_string_equal(protocol_of(BYTES("\0\0\0\x10some other text.")), "");
    put_produce(&bytes, 7, 1, &p);
    assert_string_equal(protocol_of((text_view){bytes.ptr, 40}), "kafka");
    text_free(&bytes);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_batch_is_appended_only_if_its_error_says_so),
        cmocka_unit_test(the_retries_of_a_failed_batch_fail_up_to_the_limit),
        cmocka_unit_test(a_change_of_leader_does_not_stay_on_the_connection),
        cmocka_unit_test(a_commit_is_rejected_and_an_abort_is_not),
        cmocka_unit_test(a_single_broker_gets_the_address_of_the_proxy),
        cmocka_unit_test(credentials_without_a_header_pass_and_are_marked),
        cmocka_unit_test(kafka_is_told_from_postgresql),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
