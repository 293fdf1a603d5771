/* The routes that drive a run are for loopback only. This test binds no address. */
#include "sim/cli/live/live.h"

#include <arpa/inet.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

static bool is_loopback(const char *text) {
    struct sockaddr_in v4 = {.sin_family = AF_INET};
    struct sockaddr_in6 v6 = {.sin6_family = AF_INET6};
    if (inet_pton(AF_INET, text, &v4.sin_addr) == 1) {
        return live_is_loopback((struct sockaddr *)&v4);
    }
    assert_int_equal(inet_pton(AF_INET6, text, &v6.sin6_addr), 1);
    return live_is_loopback((struct sockaddr *)&v6);
}

static void only_loopback_addresses_count(void **state) {
    (void)state;
    assert_true(is_loopback("127.0.0.1"));
    assert_true(is_loopback("127.8.0.2"));
    assert_true(is_loopback("::1"));
    assert_false(is_loopback("0.0.0.0"));
    assert_false(is_loopback("192.0.2.127"));
    assert_false(is_loopback("::"));
    assert_false(is_loopback("2001:db8::1"));
}

static void a_channel_that_is_not_local_gets_403(void **state) {
    (void)state;
    struct http_request requests[] = {{.method = "GET", .uri = "/waggle/replay", .body = ""},
                                      {.method = "POST", .uri = "/waggle/run-for", .body = "1s"},
                                      {.method = "POST", .uri = "/waggle/finish", .body = ""}};
    struct live *live = test_calloc(1, sizeof *live);
    int ends[2];
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
    assert_null(live_channel_open(&live->channel, ends[0]));
    live->channel.is_local = false;
    for (size_t i = 0; i < sizeof requests / sizeof requests[0]; i++) {
        char response[200] = "";
        assert_false(live_drive(live, &requests[i], requests[i].uri + strlen(LIVE_PREFIX)));
        assert_true(recv(ends[1], response, sizeof response, MSG_DONTWAIT) > 0);
        assert_memory_equal(response, "403 ", 4);
        assert_false(live->is_driven || live->owes_verdict);
    }
    live_channel_close(&live->channel);
    close(ends[1]);
    test_free(live);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(only_loopback_addresses_count),
                                       cmocka_unit_test(a_channel_that_is_not_local_gets_403)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
