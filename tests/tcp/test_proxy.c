/* The proxy between a client and a server that are both sockets of this test. */
#include "sim/os/loopback.h"
#include "sim/sinks/tcp_proxy/proxy.h"
#include "sim/sinks/tcp_proxy/sockets.h"

#include <errno.h>
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#define PATIENCE (20000 * SIM_TCP_MS)

enum { OWNER = 3, OTHER = 4 };

struct fixture {
    struct sim_tcp_proxy *proxy;
    struct sim_tcp_endpoint entry;
    int listener, client, server;
};

/* Serves the proxy as another owner, which is given no operation, until `fd` is readable. */
static void serve_until_readable(struct fixture *f, int fd) {
    struct sim_tcp_operation operation;
    int64_t deadline = cli_monotonic_ns() + PATIENCE;
    while (!sim_tcp_wait(fd, POLLIN, 0)) {
        struct pollfd both[] = {{fd, POLLIN, 0}, {sim_tcp_proxy_fd(f->proxy), POLLIN, 0}};
        assert_true(poll(both, 2, (int)(PATIENCE / SIM_TCP_MS)) > 0 &&
                    cli_monotonic_ns() < deadline);
        assert_false(sim_tcp_proxy_next(f->proxy, OTHER, &operation));
    }
}

static struct sim_tcp_operation await(struct fixture *f, enum sim_tcp_operation_kind kind) {
    struct sim_tcp_operation operation;
    int64_t deadline = cli_monotonic_ns() + PATIENCE;
    while (!sim_tcp_proxy_next(f->proxy, OWNER, &operation)) {
        assert_true(sim_tcp_wait(sim_tcp_proxy_fd(f->proxy), POLLIN, deadline));
    }
    assert_int_equal(operation.kind, kind);
    return operation;
}

static void act(struct fixture *f, enum sim_tcp_operation_kind kind, enum sim_tcp_action action) {
    struct sim_tcp_operation next;
    sim_tcp_proxy_decide(f->proxy, await(f, kind).id, action);
    assert_false(sim_tcp_proxy_next(f->proxy, OWNER, &next));
}

static void put(int fd, const char *text) {
    assert_int_equal(send(fd, text, strlen(text), MSG_NOSIGNAL), strlen(text));
}

/* "" is the end of the stream, NULL a reset. */
static void expect(struct fixture *f, int fd, const char *text) {
    char got[64] = "";
    serve_until_readable(f, fd);
    ssize_t len = recv(fd, got, sizeof got - 1, 0);
    assert_int_equal(len < 0 ? errno : 0, text == NULL ? ECONNRESET : 0);
    assert_string_equal(got, text == NULL ? "" : text);
}

static int accept_next(const struct fixture *f) {
    assert_true(sim_tcp_wait(f->listener, POLLIN, cli_monotonic_ns() + PATIENCE));
    return sim_tcp_accept(f->listener);
}

static void connect_client(struct fixture *f) {
    f->client = sim_tcp_connect(&f->entry);
    act(f, SIM_TCP_CONNECT, SIM_TCP_PASS);
    f->server = accept_next(f);
}

static struct fixture open_with_limit(int64_t silence_limit) {
    struct sim_tcp_address address = {.host = "localhost"};
    char message[80];
    struct fixture f = {.listener = sim_loopback_listen(&address.port)};
    f.proxy = sim_tcp_proxy_new(&address, silence_limit, message, sizeof message);
    assert_non_null(f.proxy);
    close(accept_next(&f)); /* its check */
    address.port = sim_tcp_proxy_listen(f.proxy, OWNER, 0);
    assert_true(sim_tcp_resolve(&address, &f.entry, message, sizeof message));
    act(&f, SIM_TCP_CONNECT, SIM_TCP_RESET); /* ours */
    connect_client(&f);
    return f;
}

static struct fixture open_all(void) { return open_with_limit(10 * PATIENCE); }

static void close_all(struct fixture *f) {
    sim_tcp_proxy_free(f->proxy);
    close(f->listener);
    close(f->client);
    close(f->server);
}

static void request(struct fixture *f, const char *text) {
    put(f->client, text);
    act(f, SIM_TCP_REQUEST, SIM_TCP_PASS);
    expect(f, f->server, text);
}

static void pipelined_parts_are_one_turn(void **state) {
    (void)state;
    struct fixture f = open_all();
    request(&f, "one");
    put(f.server, "1");
    put(f.client, "two");
    struct sim_tcp_operation response = await(&f, SIM_TCP_RESPONSE);
    assert_memory_equal(response.head, "one", 3);
    assert_false(sim_tcp_wait(f.client, POLLIN, 0));
    sim_tcp_proxy_decide(f.proxy, response.id, SIM_TCP_PASS);
    expect(&f, f.server, "two");
    expect(&f, f.client, "1");
    request(&f, "without a response");
    sim_tcp_proxy_end_requests(f.proxy, OWNER);
    request(&f, "in the next call");
    close_all(&f);
}

static void another_owners_traffic_passes_with_its_end(void **state) {
    (void)state;
    struct fixture f = open_all();
    put(f.server, "greeting");
    expect(&f, f.client, "greeting");
    put(f.client, "last");
    shutdown(f.client, SHUT_WR);
    expect(&f, f.server, "last");
    expect(&f, f.server, "");
    put(f.server, "bye");
    shutdown(f.server, SHUT_WR);
    expect(&f, f.client, "bye");
    expect(&f, f.client, "");
    assert_int_equal(sim_tcp_proxy_open(f.proxy), 0);
    close_all(&f);
}

static void more_than_the_buffers_hold_arrives_intact(void **state) {
    (void)state;
    enum { SIZE = 12 << 20 };
    struct fixture f = open_all();
    uint8_t *sent = malloc(SIZE), *got = malloc(SIZE);
    size_t written = 0, received = 0;
    for (size_t i = 0; i < SIZE; i++) {
        sent[i] = (uint8_t)(i % 251);
    }
    while (received < SIZE) {
        ssize_t len = send(f.client, sent + written, SIZE - written, 0);
        written += len > 0 ? (size_t)len : 0;
        serve_until_readable(&f, f.server);
        len = recv(f.server, got + received, SIZE - received, 0);
        assert_true(len > 0);
        received += (size_t)len;
    }
    assert_true(memcmp(sent, got, SIZE) == 0);
    free(sent);
    free(got);
    close_all(&f);
}

static void a_reset_lets_nothing_or_half_through(void **state) {
    (void)state;
    for (int inside = 0; inside <= 1; inside++) {
        struct fixture f = open_all();
        put(f.client, "abcdef");
        act(&f, SIM_TCP_REQUEST, inside ? SIM_TCP_RESET_INSIDE : SIM_TCP_RESET);
        expect(&f, f.client, NULL);
        expect(&f, f.server, inside ? "abc" : NULL);
        close_all(&f);
    }
}

static void a_stall_ends_when_the_client_sends_again(void **state) {
    (void)state;
    struct fixture f = open_all();
    request(&f, "first");
    put(f.server, "stale");
    act(&f, SIM_TCP_RESPONSE, SIM_TCP_STALL);
    assert_false(sim_tcp_wait(f.client, POLLIN, cli_monotonic_ns() + 150 * SIM_TCP_MS));
    assert_true(sim_tcp_proxy_is_silent(f.proxy));
    request(&f, "retry");
    expect(&f, f.client, "stale");
    assert_false(sim_tcp_proxy_is_silent(f.proxy));
    close_all(&f);
}

static void a_half_open_connection_expires(void **state) {
    (void)state;
    struct sim_tcp_expiry expiry;
    struct fixture f = open_with_limit(50 * SIM_TCP_MS);
    put(f.client, "lost");
    act(&f, SIM_TCP_REQUEST, SIM_TCP_HALF_OPEN);
    expect(&f, f.server, NULL);
    for (uint32_t count = 1; count <= 2; count++) {
        struct sim_tcp_operation none;
        while (!sim_tcp_proxy_take_expiry(f.proxy, &expiry)) {
            poll(&(struct pollfd){.fd = sim_tcp_proxy_fd(f.proxy), .events = POLLIN}, 1, 10);
            assert_false(sim_tcp_proxy_next(f.proxy, OWNER, &none));
        }
        assert_true(expiry.owner == OWNER && !expiry.was_replaced && expiry.count == count);
        assert_true(sim_tcp_proxy_is_silent(f.proxy));
    }
    sim_tcp_proxy_reset(f.proxy, expiry.connection);
    expect(&f, f.client, NULL);
    assert_false(sim_tcp_proxy_take_expiry(f.proxy, &expiry));
    close_all(&f);
}

/* Returns the server's side of the connection whose request "COMMIT" is delayed. */
static int delay_commit_and_reconnect(struct fixture *f) {
    int old_server = f->server;
    put(f->client, "COMMIT");
    act(f, SIM_TCP_REQUEST, SIM_TCP_DELAY);
    expect(f, f->client, NULL);
    close(f->client);
    connect_client(f);
    assert_false(sim_tcp_wait(old_server, POLLIN, 0));
    return old_server;
}

static void a_delayed_request_arrives_when_its_retry_is_blocked(void **state) {
    (void)state;
    for (int responds_in_part = 0; responds_in_part <= 1; responds_in_part++) {
        struct fixture f = open_all();
        int old_server = delay_commit_and_reconnect(&f);
        request(&f, "BEGIN; INSERT");
        if (responds_in_part) {
            put(f.server, "begun");
            act(&f, SIM_TCP_RESPONSE, SIM_TCP_PASS);
        }
        expect(&f, old_server, "COMMIT");
        close(old_server);
        close_all(&f);
    }
}

static void a_known_protocol_shows_that_a_retry_lacks_part_of_its_response(void **state) {
    (void)state;
    struct fixture f = open_all();
    int old_server = delay_commit_and_reconnect(&f);
    const char *two_commands = "*2\r\n$3\r\nGET\r\n$1\r\na\r\n*2\r\n$3\r\nGET\r\n$1\r\nb\r\n";
    put(f.client, two_commands);
    expect(&f, f.server, two_commands);
    put(f.server, "$-1\r\n");
    expect(&f, f.client, "$-1\r\n");
    assert_int_not_equal(sim_tcp_proxy_sightings(f.proxy).protocols, 0);
    expect(&f, old_server, "COMMIT");
    close(old_server);
    close_all(&f);
}

static void unattended_traffic_does_not_postpone_a_delayed_request(void **state) {
    (void)state;
    struct fixture f = open_all();
    int old_server = delay_commit_and_reconnect(&f);
    int retry_client = f.client, retry_server = f.server;
    request(&f, "BEGIN; INSERT");
    put(f.server, "begun");
    act(&f, SIM_TCP_RESPONSE, SIM_TCP_PASS);
    connect_client(&f);
    int64_t deadline = cli_monotonic_ns() + PATIENCE;
    while (!sim_tcp_wait(old_server, POLLIN, 0)) {
        assert_true(cli_monotonic_ns() < deadline);
        put(f.client, "heartbeat");
        expect(&f, f.server, "heartbeat");
        put(f.server, "alive");
        expect(&f, f.client, "alive");
    }
    expect(&f, old_server, "COMMIT");
    close(old_server);
    close(retry_client);
    close(retry_server);
    close_all(&f);
}

static void a_dead_owner_loses_only_a_request_that_was_handed_out(void **state) {
    (void)state;
    for (int is_handed_out = 0; is_handed_out <= 1; is_handed_out++) {
        struct fixture f = open_all();
        put(f.client, "last");
        uint64_t id = is_handed_out ? await(&f, SIM_TCP_REQUEST).id : 0;
        sim_tcp_proxy_end_owner(f.proxy, OTHER);
        assert_int_equal(sim_tcp_proxy_open(f.proxy), 1);
        sim_tcp_proxy_end_owner(f.proxy, OWNER);
        assert_false(sim_tcp_proxy_is_pending(f.proxy, id));
        expect(&f, f.server, is_handed_out ? "" : "last");
        close_all(&f);
    }
}

static bool always(void *self) {
    (void)self;
    return true;
}

static void no_request_passes_an_outage(void **state) {
    (void)state;
    enum { WITHOUT_OWNER, OF_DEAD_OWNER, DELAYED, WAYS };
    for (int way = 0; way < WAYS; way++) {
        struct fixture f = open_all();
        put(f.client, "late");
        if (way == DELAYED) {
            act(&f, SIM_TCP_REQUEST, SIM_TCP_DELAY);
        }
        sim_tcp_proxy_set_outage(f.proxy, (struct sim_tcp_outage){.refuses = always});
        if (way == OF_DEAD_OWNER) {
            sim_tcp_proxy_end_owner(f.proxy, OWNER);
        } else if (way == DELAYED) {
            sim_tcp_proxy_deliver_delayed(f.proxy);
        }
        expect(&f, f.server, way == WITHOUT_OWNER ? NULL : "");
        assert_int_equal(sim_tcp_proxy_forwarded(f.proxy), 0);
        close_all(&f);
    }
}

static void a_server_that_is_gone_is_an_error(void **state) {
    (void)state;
    struct fixture f = open_all();
    sim_tcp_close(&f.listener, false);
    close(f.client);
    f.client = sim_tcp_connect(&f.entry);
    act(&f, SIM_TCP_CONNECT, SIM_TCP_PASS);
    expect(&f, f.client, NULL);
    assert_int_equal(sim_tcp_proxy_error(f.proxy), ECONNREFUSED);
    close_all(&f);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(pipelined_parts_are_one_turn),
        cmocka_unit_test(another_owners_traffic_passes_with_its_end),
        cmocka_unit_test(more_than_the_buffers_hold_arrives_intact),
        cmocka_unit_test(a_reset_lets_nothing_or_half_through),
        cmocka_unit_test(a_stall_ends_when_the_client_sends_again),
        cmocka_unit_test(a_half_open_connection_expires),
        cmocka_unit_test(a_delayed_request_arrives_when_its_retry_is_blocked),
        cmocka_unit_test(a_known_protocol_shows_that_a_retry_lacks_part_of_its_response),
        cmocka_unit_test(unattended_traffic_does_not_postpone_a_delayed_request),
        cmocka_unit_test(a_dead_owner_loses_only_a_request_that_was_handed_out),
        cmocka_unit_test(no_request_passes_an_outage),
        cmocka_unit_test(a_server_that_is_gone_is_an_error)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
