/* BSON, and properties of sim/sinks/wire for MongoDB on conversations that are drawn from seeds.
 * mongodb_errors_suite.py checks what a real server makes of the rewritten requests. */
#include "sim/sinks/wire/mongodb_message.h"
#include "sim/sinks/wire/wire.h"
#include "waggle/base/crc32c.h"
#include "waggle/base/hash.h"

#include <setjmp.h>

#include <cmocka.h>

#define BYTES(literal) ((text_view){literal, sizeof literal - 1})

enum { SEEDS = 300, REQUESTS = 10, OPCODE_AT = 12, FLAGS_AT = 16, BODY_AT = 21 };

static uint64_t draw(uint64_t *seed, uint64_t bound) {
    *seed = wg_hash_mix(*seed, 1);
    return *seed % bound;
}

/* Delivers the bytes in pieces, and frees them. */
static void feed(struct sim_wire_session *session, bool is_request, struct text *bytes,
                 uint64_t *seed) {
    for (text_view rest = text_all(bytes); rest.len > 0;) {
        text_view piece = {rest.ptr, session->state == NULL ? rest.len : 1 + draw(seed, rest.len)};
        (is_request ? sim_wire_from_client : sim_wire_from_server)(session, piece);
        rest = (text_view){rest.ptr + piece.len, rest.len - piece.len};
    }
    if (session->has_operation && session->operation.request == SIM_WIRE_CONNECT) {
        sim_wire_decide(session, SIM_WIRE_NO_FAULT);
    }
    text_free(bytes);
}

/* The only message in the buffer. It stays valid until the next one is written. */
static struct sim_mongodb_message take(struct text *buffer) {
    text_view whole = text_all(buffer);
    assert_int_equal(sim_mongodb_length(whole), whole.len);
    buffer->len = 0;
    return sim_mongodb_parse(whole);
}

static void add_checksum(struct text *message) {
    message->ptr[FLAGS_AT] |= 1;
    sim_bson_put_u32(message, 0);
    sim_bson_end_length(message, 0);
    message->len -= 4;
    sim_bson_put_u32(message, wg_crc32c(0, message->ptr, message->len));
}

/* --- BSON ------------------------------------------------------------------------------------- */

static void every_type_is_skipped_and_no_truncated_field_is_read(void **state) {
    const text_view fields[] = {BYTES("\1d\0\0\0\0\0\0\0\4@"),
                                BYTES("\2s\0\3\0\0\0ab\0"),
                                BYTES("\3o\0\5\0\0\0\0"),
                                BYTES("\4a\0\5\0\0\0\0"),
                                BYTES("\5b\0\2\0\0\0\4xy"),
                                BYTES("\6u\0"),
                                BYTES("\7i\0twelve bytes"),
                                BYTES("\10t\0\1"),
                                BYTES("\11w\0.8 bytes"),
                                BYTES("\12n\0"),
                                BYTES("\13r\0a+\0i\0"),
                                BYTES("\14p\0\1\0\0\0\0twelve bytes"),
                                BYTES("\15c\0\1\0\0\0\0"),
                                BYTES("\16y\0\1\0\0\0\0"),
                                BYTES("\17e\0\16\0\0\0\1\0\0\0\0\5\0\0\0\0"),
                                BYTES("\20j\0\377\377\377\377"),
                                BYTES("\21m\0.8 bytes"),
                                BYTES("\22l\0\0\0\0\0\1\0\0\0"),
                                BYTES("\23x\0...sixteen bytes"),
                                BYTES("\177h\0"),
                                BYTES("\377k\0")};
    struct text all = {0}, cut = {0};
    (void)state;
    sim_bson_begin(&all);
    for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
        text_put(&all, fields[i]);
        for (size_t len = 1; len <= fields[i].len; len++) {
            cut.len = 0;
            sim_bson_begin(&cut);
            text_put(&cut, (text_view){fields[i].ptr, len});
            sim_bson_end(&cut, 0);
            assert_int_equal(sim_bson_is_whole(text_all(&cut)), len == fields[i].len);
        }
    }
    sim_bson_end(&all, 0);
    assert_true(sim_bson_has(text_all(&all), "k") && !sim_bson_has(text_all(&all), "z"));
    assert_true(text_is(sim_bson_string(sim_bson_find(text_all(&all), "s")), "ab"));
    assert_true(sim_bson_number(sim_bson_find(text_all(&all), "d"), 0) == 2.5);
    assert_true(sim_bson_number(sim_bson_find(text_all(&all), "j"), 0) == -1);
    assert_true(sim_bson_number(sim_bson_find(text_all(&all), "l"), 0) == 4294967296.0);
    assert_true(sim_bson_number(sim_bson_find(text_all(&all), "s"), 7) == 7);
    text_free(&all);
    text_free(&cut);
}

/* --- the handshake ---------------------------------------------------------------------------- */

/* Turns an OP_MSG into a message with the same body behind `fields`. */
static void make_legacy(struct text *message, uint32_t opcode, text_view fields) {
    struct text legacy = {0};
    text_put(&legacy, (text_view){message->ptr, OPCODE_AT});
    sim_bson_put_u32(&legacy, opcode);
    text_put(&legacy, fields);
    text_put(&legacy, (text_view){message->ptr + BODY_AT, message->len - BODY_AT});
    sim_bson_end_length(&legacy, 0);
    text_free(message);
    *message = legacy;
}

static struct text hello_response(const char *own, bool is_real, bool more_to_come) {
    struct text out = {0};
    sim_mongodb_begin(&out, 2, 1, more_to_come);
    size_t hosts = sim_bson_begin_field(&out, SIM_BSON_ARRAY, "hosts");
    sim_bson_put_string(&out, "0", text_of(own));
    if (is_real) {
        sim_bson_put_string(&out, "1", text_of("other:27017"));
    }
    sim_bson_end(&out, hosts);
    sim_bson_put_string(&out, "setName", text_of("db:27017"));
    sim_bson_put_string(&out, "primary", text_of(own));
    sim_bson_put_string(&out, "me", text_of(own));
    if (is_real) {
        sim_bson_end(&out, sim_bson_begin_field(&out, SIM_BSON_ARRAY, "compression"));
    }
    sim_mongodb_end(&out, 0);
    return out;
}

static void every_hello_advertises_only_the_proxy_and_no_compression(void **state) {
    static const char reply_fields[20] = {[16] = 1};
    (void)state;
    for (uint64_t first = 1; first <= SEEDS; first++) {
        struct sim_wire_session session = {.proxy_port = 4000};
        uint64_t seed = first;
        bool is_legacy = draw(&seed, 2) == 0;
        struct text request = {0};
        sim_mongodb_begin(&request, 1, 0, false);
        sim_bson_put_int32(&request, is_legacy ? "isMaster" : "hello", 1);
        sim_mongodb_end(&request, 0);
        if (is_legacy) {
            make_legacy(&request, 2004, BYTES("\0\0\0\0admin.$cmd\0\0\0\0\0\377\377\377\377"));
        }
        assert_true(sim_wire_is_background(&session, text_all(&request)));
        assert_false(sim_wire_is_background(&session, (text_view){request.ptr, request.len - 1}));
        feed(&session, true, &request, &seed);
        for (uint64_t left = is_legacy ? 1 : 1 + draw(&seed, 3); left > 0; left--) {
            struct text real = hello_response("db:27017", true, left > 1);
            struct text wanted = hello_response("127.0.0.1:4000", false, left > 1);
            if (is_legacy) {
                make_legacy(&real, 1, (text_view){reply_fields, sizeof reply_fields});
                make_legacy(&wanted, 1, (text_view){reply_fields, sizeof reply_fields});
            } else if (draw(&seed, 2) == 0) {
                add_checksum(&real);
            }
            feed(&session, false, &real, &seed);
            assert_true(text_equal(take(&session.to_client).whole, text_all(&wanted)));
            text_free(&wanted);
        }
        sim_wire_free(&session);
    }
}

static void a_secondary_still_names_the_primary(void **state) {
    struct sim_wire_session session = {.proxy_port = 4000};
    struct text request = {0}, response = {0};
    (void)state;
    sim_mongodb_begin(&request, 1, 0, false);
    sim_bson_put_int32(&request, "hello", 1);
    sim_mongodb_end(&request, 0);
    feed(&session, true, &request, &(uint64_t){1});
    sim_mongodb_begin(&response, 2, 1, false);
    sim_bson_put_string(&response, "primary", text_of("other:27017"));
    sim_bson_put_string(&response, "me", text_of("db:27017"));
    sim_mongodb_end(&response, 0);
    sim_wire_from_server(&session, text_all(&response));
    assert_true(session.has_several_servers);
    assert_true(text_equal(text_all(&session.to_client), text_all(&response)));
    text_free(&response);
    sim_wire_free(&session);
}

/* --- writes ----------------------------------------------------------------------------------- */

struct insert {
    uint32_t id, count, invalid; /* `invalid`: the index of a document that has an array as ID */
    bool has_sequence, is_in_transaction, needs_no_response;
};

static void put_documents(struct text *out, struct insert insert) {
    for (uint32_t i = 0; i < insert.count; i++) {
        if (!insert.has_sequence) {
            sim_bson_put_name(out, SIM_BSON_DOCUMENT, (const char[]){(char)('0' + i), '\0'});
        }
        size_t start = sim_bson_begin(out);
        if (i == insert.invalid) {
            sim_bson_end(out, sim_bson_begin_field(out, SIM_BSON_ARRAY, "_id"));
        } else {
            sim_bson_put_string(out, "autocommit", text_of("hello"));
        }
        sim_bson_end(out, start);
    }
}

static struct text message_of(struct insert insert) {
    struct text out = {0};
    sim_mongodb_begin(&out, insert.id, 0, insert.needs_no_response);
    sim_bson_put_string(&out, "insert", text_of("records"));
    if (insert.is_in_transaction) {
        sim_bson_put_int32(&out, "lsid", 7);
        sim_bson_put_int32(&out, "txnNumber", (int32_t)insert.id);
        sim_bson_put_bool(&out, "autocommit", false);
    }
    if (!insert.has_sequence) {
        size_t array = sim_bson_begin_field(&out, SIM_BSON_ARRAY, "documents");
        put_documents(&out, insert);
        sim_bson_end(&out, array);
    }
    sim_mongodb_end(&out, 0);
    if (insert.has_sequence) {
        text_add(&out, "\1");
        size_t sequence = sim_bson_begin(&out);
        text_put(&out, BYTES("documents\0"));
        put_documents(&out, insert);
        sim_bson_end_length(&out, sequence);
        sim_bson_end_length(&out, 0);
    }
    return out;
}

static double number_in(text_view document, const char *name) {
    return sim_bson_number(sim_bson_find(document, name), -1);
}

static void check_request(struct sim_wire_session *session, struct insert insert,
                          enum sim_wire_fault fault, text_view sent) {
    struct sim_mongodb_message got = take(&session->to_server);
    assert_int_equal(got.id, insert.id);
    if (fault == SIM_WIRE_NO_FAULT || fault == SIM_WIRE_UNCONFIRMED) {
        assert_true(text_equal(got.whole, sent));
    } else if (fault == SIM_WIRE_PARTIAL_BATCH) {
        insert.invalid = insert.count / 2;
        struct text wanted = message_of(insert);
        assert_true(text_equal(got.whole, text_all(&wanted)));
        text_free(&wanted);
    } else {
        assert_string_equal(sim_bson_first(got.body).name.ptr,
                            insert.is_in_transaction ? "abortTransaction" : "ping");
        assert_true(!insert.is_in_transaction || number_in(got.body, "txnNumber") == insert.id);
    }
}

static void check_response(struct sim_wire_session *session, struct insert insert,
                           enum sim_wire_fault fault, uint64_t *seed) {
    struct text real = {0};
    sim_mongodb_begin(&real, 99, insert.id, false);
    size_t list = sim_bson_begin_field(&real, SIM_BSON_ARRAY, "writeErrors");
    size_t error = sim_bson_begin_field(&real, SIM_BSON_DOCUMENT, "0");
    sim_bson_put_int32(&real, "index", (int32_t)(insert.count / 2));
    sim_bson_put_int32(&real, "code", 53);
    sim_bson_end(&real, error);
    sim_bson_end(&real, list);
    sim_bson_put_double(&real, "ok", 1);
    sim_mongodb_end(&real, 0);
    feed(session, false, &real, seed);
    struct sim_mongodb_message got = take(&session->to_client);
    text_view items = sim_bson_document(sim_bson_find(got.body, "writeErrors"));
    bool fails = fault == SIM_WIRE_CONFLICT || fault == SIM_WIRE_READ_ONLY;
    double code = fault == SIM_WIRE_PARTIAL_BATCH ? 365 : fails ? -1 : 53;
    assert_int_equal(got.responds_to, insert.id);
    assert_true(number_in(got.body, "ok") == !fails);
    assert_true(number_in(sim_bson_document(sim_bson_first(items)), "code") == code);
    assert_int_equal(sim_bson_has(got.body, "writeConcernError"), fault == SIM_WIRE_UNCONFIRMED);
    assert_int_equal(sim_bson_has(got.body, "errorLabels"), fails && insert.is_in_transaction);
}

/* Returns the fault that has hit. */
static enum sim_wire_fault exchange(struct sim_wire_session *session, struct insert insert,
                                    uint64_t *seed) {
    static const enum sim_wire_fault faults[] = {SIM_WIRE_NO_FAULT, SIM_WIRE_CONFLICT,
                                                 SIM_WIRE_READ_ONLY, SIM_WIRE_PARTIAL_BATCH,
                                                 SIM_WIRE_UNCONFIRMED};
    uint64_t which = draw(seed, sizeof faults / sizeof faults[0]);
    bool fits = !insert.needs_no_response && (insert.is_in_transaction ? which <= 2 : which != 1);
    enum sim_wire_fault fault = fits ? faults[which] : SIM_WIRE_NO_FAULT;
    struct text sent = message_of(insert), copy = {0};
    if (draw(seed, 2) == 0) {
        add_checksum(&sent);
    }
    assert_false(sim_wire_is_background(session, text_all(&sent)));
    text_put(&copy, text_all(&sent));
    feed(session, true, &copy, seed);
    assert_true(session->has_operation && !session->operation.is_doomed);
    assert_int_equal(session->operation.request, SIM_WIRE_WRITE);
    sim_wire_decide(session, faults[which]);
    check_request(session, insert, fault, text_all(&sent));
    if (!insert.needs_no_response) {
        check_response(session, insert, fault, seed);
    }
    text_free(&sent);
    return fault;
}

static void only_rejected_writes_change_and_no_transaction_stays_open(void **state) {
    (void)state;
    for (uint64_t first = 1; first <= SEEDS; first++) {
        struct sim_wire_session session = {.proxy_port = 4000};
        uint64_t seed = first;
        uint32_t open = 0;
        for (uint32_t id = 1; id <= REQUESTS; id++) {
            uint64_t kind = draw(&seed, 5);
            struct insert insert = {id, 1 + (uint32_t)draw(&seed, 9), UINT32_MAX, id % 2 == 0,
                                    kind < 2, kind == 2};
            bool passes = exchange(&session, insert, &seed) == SIM_WIRE_NO_FAULT;
            open = !insert.is_in_transaction ? open : passes ? id : 0;
        }
        sim_wire_abandon(&session);
        if (open != 0) {
            struct sim_mongodb_message abort = take(&session.to_server);
            assert_true(abort.more_to_come && sim_bson_has(abort.body, "abortTransaction"));
            assert_true(number_in(abort.body, "txnNumber") == open);
        }
        sim_wire_abandon(&session);
        assert_int_equal(session.to_server.len, 0);
        sim_wire_free(&session);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_type_is_skipped_and_no_truncated_field_is_read),
        cmocka_unit_test(every_hello_advertises_only_the_proxy_and_no_compression),
        cmocka_unit_test(a_secondary_still_names_the_primary),
        cmocka_unit_test(only_rejected_writes_change_and_no_transaction_stays_open),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
