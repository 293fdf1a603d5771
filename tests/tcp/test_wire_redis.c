/* Properties of sim/sinks/wire for Redis, on conversations that are drawn from seeds.
 * redis_errors_suite.py checks what a real server makes of the rewritten requests. */
#include "sim/sinks/wire/wire.h"
#include "waggle/base/hash.h"

#include <setjmp.h>

#include <cmocka.h>

#define OOM "-OOM command not allowed when used memory > 'maxmemory'.\r\n"
#define UNKNOWN "-ERR unknown command '" SIM_WIRE_MARKER "-an'\r\n"

enum { SEEDS = 300, COMMANDS = 20 };

/* Arguments and values look like commands and errors. */
static const struct {
    const char *request, *reply;
    bool needs_memory;
} commands[] = {
    {"*3\r\n$3\r\nset\r\n$1\r\nk\r\n$13\r\n*1\r\n$3\r\nSET\r\n\r\n", "+OK\r\n", true},
    {"*2\r\n$4\r\nINCR\r\n$0\r\n\r\n", ":1\r\n", true},
    {"*2\r\n$3\r\nDEL\r\n$3\r\nSET\r\n", ":0\r\n", false},
    {"*2\r\n$3\r\nGET\r\n$1\r\nk\r\n", "$49\r\n" UNKNOWN "\r\n", false},
    {"*2\r\n$4\r\nMGET\r\n$1\r\nk\r\n", "*2\r\n$-1\r\n_\r\n", false},
    {"*1\r\n$4\r\nINFO\r\n", ">1\r\n+push\r\n=7\r\ntxt:\n-a\r\n", false},
    {"*1\r\n$4\r\nEXEC\r\n", "-ERR EXEC without MULTI\r\n", false},
    {"PING\r\n", "+PONG\r\n", false}};

struct conversation {
    struct text requests, forwarded, replies, delivered;
    uint64_t pattern; /* a bit for each command that needs memory: it is rejected */
};

static uint64_t draw(uint64_t *seed, uint64_t bound) {
    *seed = wg_hash_mix(*seed, 1);
    return *seed % bound;
}

static struct conversation draw_conversation(uint64_t *seed) {
    struct conversation c = {.pattern = draw(seed, UINT64_MAX)};
    uint64_t pattern = c.pattern;
    for (int i = 0; i < COMMANDS; i++) {
        size_t which = draw(seed, sizeof commands / sizeof commands[0]);
        bool is_rejected = commands[which].needs_memory && pattern % 2 == 1;
        pattern >>= commands[which].needs_memory;
        text_add(&c.requests, commands[which].request);
        text_add(&c.forwarded, is_rejected ? "*1\r\n$24\r\n" SIM_WIRE_MARKER "-an\r\n"
                                           : commands[which].request);
        text_add(&c.replies, is_rejected ? UNKNOWN : commands[which].reply);
        text_add(&c.delivered, is_rejected ? OOM : commands[which].reply);
    }
    return c;
}

static void decide_all(struct sim_wire_session *session, uint64_t *pattern) {
    while (session->has_operation) {
        bool can_fail = (session->operation.faults & SIM_WIRE_BIT(SIM_WIRE_OUT_OF_MEMORY)) != 0;
        bool fails = *pattern % 2 == 1;
        *pattern >>= can_fail;
        sim_wire_decide(session, fails ? SIM_WIRE_OUT_OF_MEMORY : SIM_WIRE_NO_FAULT);
    }
}

static text_view take_piece(text_view *rest, uint64_t *seed) {
    text_view piece = {rest->ptr, 1 + draw(seed, rest->len < 40 ? rest->len : 40)};
    *rest = (text_view){rest->ptr + piece.len, rest->len - piece.len};
    return piece;
}

static void only_rejected_commands_and_their_replies_change(void **state) {
    (void)state;
    for (uint64_t first = 1; first <= SEEDS; first++) {
        struct sim_wire_session session = {0};
        uint64_t seed = first;
        struct conversation c = draw_conversation(&seed);
        sim_wire_from_client(&session, text_of("*1\r\n$4\r\nPING\r\n"));
        assert_true(session.has_operation && session.operation.request == SIM_WIRE_CONNECT);
        decide_all(&session, &c.pattern);
        session.to_server.len = 0;
        for (text_view rest = text_all(&c.requests); rest.len > 0;) {
            sim_wire_from_client(&session, take_piece(&rest, &seed));
            decide_all(&session, &c.pattern);
        }
        for (text_view rest = text_all(&c.replies); rest.len > 0;) {
            sim_wire_from_server(&session, take_piece(&rest, &seed));
        }
        assert_int_equal(session.view, SIM_WIRE_FOLLOWED);
        assert_string_equal(text_terminate(&session.to_server), text_terminate(&c.forwarded));
        assert_string_equal(text_terminate(&session.to_client), text_terminate(&c.delivered));
        sim_wire_free(&session);
        text_free(&c.requests);
        text_free(&c.forwarded);
        text_free(&c.replies);
        text_free(&c.delivered);
    }
}

#define USE(digest)                                                                                \
    "*3\r\n$7\r\nevalsha\r\n$2\r\n" digest "\r\n$1\r\n0\r\n"                                       \
    "*4\r\n$6\r\nSCRIPT\r\n$6\r\nEXISTS\r\n$2\r\n" digest "\r\n$2\r\n" digest "\r\n"
#define LOAD "*3\r\n$6\r\nSCRIPT\r\n$4\r\nLOAD\r\n$1\r\nx\r\n"

static void scripts_are_unknown_from_a_shutdown_until_one_is_loaded(void **state) {
    struct sim_wire_session session = {.shutdowns = 1};
    uint64_t no_faults = 0;
    (void)state;
    sim_wire_from_client(&session, text_of(USE("ab") LOAD USE("ab")));
    decide_all(&session, &no_faults);
    assert_string_equal(text_terminate(&session.to_server), USE("00") LOAD USE("ab"));
    sim_wire_free(&session);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_rejected_commands_and_their_replies_change),
        cmocka_unit_test(scripts_are_unknown_from_a_shutdown_until_one_is_loaded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
