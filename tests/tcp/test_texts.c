/* Addresses as people write them, and descriptions of operations. */
#include "sim/sinks/tcp_proxy/describe.h"
#include "sim/sinks/tcp_proxy/destination.h"

#include <arpa/inet.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

static void valid_addresses_are_split(void **state) {
    (void)state;
    static const char *const hosts[] = {"localhost", "db-1.example_net", "127.0.0.1", "::1",
                                        "::ffff:127.0.0.1"};
    uint32_t seed = 1;
    for (int i = 0; i < 1000; i++) {
        struct sim_tcp_address address;
        char text[64];
        seed = seed * 1664525 + 1013904223;
        const char *host = hosts[i % 5];
        uint32_t port = i == 0 ? 65535 : (seed >> 8) % 65535 + 1;
        bool is_v6 = host[0] == ':';
        snprintf(text, sizeof text, "%s%s%s:%u", is_v6 ? "[" : "", host, is_v6 ? "]" : "", port);
        assert_null(sim_tcp_address_parse(text, &address));
        assert_string_equal(address.host, host);
        assert_int_equal(address.port, port);
    }
}

static bool names(const char *text, const char *host, uint32_t port) {
    struct sockaddr_storage address = {.ss_family = AF_INET};
    struct sockaddr_in *v4 = (struct sockaddr_in *)&address;
    v4->sin_port = htons((uint16_t)port);
    assert_int_equal(inet_pton(AF_INET, host, &v4->sin_addr), 1);
    return sim_destination_is_named(&address, text);
}

/* The hosts are numbers, so nothing is sent anywhere. */
static void a_text_names_exactly_its_addresses(void **state) {
    (void)state;
    static const char *const around[][2] = {{"", ""},
                                            {"{\"url\":\"http://me:pw@", "/a?b=c\"}"},
                                            {"[\"--servers=192.0.2.9:1,", "\"]"},
                                            {"jdbc:x://", ";a=b"}};
    uint32_t seed = 1;
    for (int i = 0; i < 1000; i++) {
        char text[128];
        seed = seed * 1664525 + 1013904223;
        uint32_t port = (seed >> 8) % 65533 + 2;
        snprintf(text, sizeof text, "%s192.0.2.1:%u%s", around[i % 4][0], port, around[i % 4][1]);
        assert_true(names(text, "192.0.2.1", port));
        assert_false(names(text, "192.0.2.1", port + 1));
        assert_false(names(text, "192.0.2.2", port));
    }
    assert_true(names("https://192.0.2.1/a", "192.0.2.1", 443));
    assert_false(names("https://192.0.2.1/a", "192.0.2.1", 80));
    assert_false(names("http://192.0.2.1/192.0.2.2", "192.0.2.2", 80));
    assert_true(names("*:443", "192.0.2.1", 443));
    assert_true(names("[::1]:80", "127.0.0.1", 80));
    assert_true(names("{\"registryPort\":81}", "127.0.0.1", 81));
    assert_false(names("{\"registryPort\":81}", "192.0.2.1", 81));
}

static void invalid_addresses_name_their_mistake(void **state) {
    (void)state;
    static const char *const cases[][2] = {
        {"", "port is missing"},     {"db", "port is missing"},   {":1", "host is missing"},
        {"[]:1", "host is missing"}, {"db:", "1 to 65535"},       {"db:0", "1 to 65535"},
        {"db:65536", "1 to 65535"},  {"db:1 ", "1 to 65535"},     {"db:-1", "1 to 65535"},
        {"::1:5432", "in brackets"}, {"[::1:5432", "end with"},   {"[::1]", "port is missing"},
        {"tcp://db:1", "scheme"},    {"me:secret@db:1", "a user"}, {"d b:1", "invalid character"}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct sim_tcp_address address;
        const char *problem = sim_tcp_address_parse(cases[i][0], &address);
        assert_true(problem != NULL && strstr(problem, cases[i][1]) != NULL);
    }
}

static void expect(const char *head, size_t len, const char *ending) {
    struct sim_tcp_operation operation = {
        .kind = SIM_TCP_REQUEST, .connection = 2, .bytes = 9, .head_len = len};
    char text[200], wanted[200];
    memcpy(operation.head, head, len);
    sim_tcp_describe(&operation, text, sizeof text);
    snprintf(wanted, sizeof wanted, "request of 9 bytes on connection 2%s", ending);
    assert_string_equal(text, wanted);
}

#define EXPECT(head, ending) expect(head, sizeof(head) - 1, ending)

static void references_to_the_sink_name_no_address(void **) {
    assert_true(sim_destination_any_is_named("{\"url\":\"https://login.example/token\"}"));
    assert_true(sim_destination_any_is_named("[\"${sink.url}\",\"vault.example:8200\"]"));
    assert_true(sim_destination_any_is_named("{\"registryPort\":81}"));
    assert_false(sim_destination_any_is_named("{\"url\":\"${sink.url}/a\",\"seconds\":14}"));
    assert_false(sim_destination_any_is_named("jdbc:postgresql://${sink.host}:${sink.port}/a"));
    assert_false(sim_destination_any_is_named("{\"port\":\"${sink.port}\"} http://"));
}

static void descriptions_show_text_but_no_credentials(void **state) {
    (void)state;
    EXPECT("Q\0\0\0\013COMMIT\0", ": \"COMMIT\"");
    EXPECT("\1\2\377", "");
    EXPECT("\027\3\3\0\4abcd", " (TLS)");
    EXPECT("p\0\0\0\013hunter\0", " (login)");
    EXPECT("\7\0\0\3hunter\0", " (login)");
    EXPECT("\7\0\0\0\021user\0x", " (login)");
    EXPECT("\7\0\0\0\3COMMIT", ": \"COMMIT\"");
    EXPECT("*2\r\n$4\r\nAUTH\r\n$3\r\nabc\r\n", ": \"AUTH\"");
    EXPECT("GET / HTTP/1.1\r\nAuthorization: Basic YTpi\r\n", ": \"GET / HTTP/1.1 Auth\"");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(valid_addresses_are_split),
        cmocka_unit_test(a_text_names_exactly_its_addresses),
        cmocka_unit_test(references_to_the_sink_name_no_address),
        cmocka_unit_test(invalid_addresses_name_their_mistake),
        cmocka_unit_test(descriptions_show_text_but_no_credentials)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
