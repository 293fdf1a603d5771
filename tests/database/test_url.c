/* The URLs of `sink.database`. */
#include "sim/sinks/database/url.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

static void parts_are_decoded_or_defaulted(void **state) {
    (void)state;
    static const char *const cases[][2] = {
        {"postgres://db/orders", "PostgreSQL|||db|5432|orders|"},
        {"POSTGRESQL://me:p%40s:s@db:1/a%20b?x=1", "PostgreSQL|me|p@s:s|db|1|a b|x=1"},
        {"postgresql://me:p@ss@[::1]/d", "PostgreSQL|me|p@ss|::1|5432|d|"},
        {"jdbc:mariadb://db/d?a=1&user=me@x&password=%26&b=2", "MySQL|me@x|&|db|3306|d|a=1&b=2"},
        {"redis://:secret@db", "Redis||secret|db|6379|0|"},
        {"kafka://db/one,two", "Kafka|||db|9092|one,two|"}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct sim_db_url url;
        char parts[512];
        assert_null(sim_db_url_parse(cases[i][0], &url));
        snprintf(parts, sizeof parts, "%s|%s|%s|%s|%u|%s|%s", url.server->name, url.user,
                 url.password, url.address.host, url.address.port, url.database, url.query);
        assert_string_equal(parts, cases[i][1]);
        sim_db_url_free(&url);
    }
}

static void mistakes_are_named(void **state) {
    (void)state;
    static const char *const cases[][2] = {{"localhost:5432", "must start with"},
                                           {"rediss://db", "must start with"},
                                           {"postgresql://db", "name of the database"},
                                           {"postgresql:///orders", "host is missing"},
                                           {"postgresql://db:0/d", "port must be"},
                                           {"mongodb://a,b/d", "single server"},
                                           {"postgresql://me:12/34@db/d", "%2F"},
                                           {"postgresql://me:a#b@db/d", "%23"},
                                           {"postgresql://me:100%@db/d", "hexadecimal"},
                                           {"postgresql://db/a%00", "hexadecimal"}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct sim_db_url url;
        const char *problem = sim_db_url_parse(cases[i][0], &url);
        assert_non_null(problem);
        assert_non_null(strstr(problem, cases[i][1]));
        sim_db_url_free(&url);
    }
}

static uint32_t draw(uint32_t *seed, uint32_t below) {
    *seed = *seed * 1664525 + 1013904223;
    return (*seed >> 8) % below;
}

static void draw_text(uint32_t *seed, char *text, uint32_t least) {
    uint32_t len = least + draw(seed, 12);
    for (uint32_t i = 0; i < len; i++) {
        text[i] =
            (char)(draw(seed, 2) == 0 ? ":/?#@%&=,"[draw(seed, 9)] : 1 + (int)draw(seed, 255));
    }
    text[len] = '\0';
}

static void any_bytes_survive_writing_and_parsing(void **state) {
    (void)state;
    uint32_t seed = 1;
    for (int i = 0; i < 5000; i++) {
        char user[16], password[16], database[16], query[] = "a=1&b=%20";
        const struct sim_db_server *server =
            &sim_db_servers[draw(&seed, (uint32_t)sim_db_server_count)];
        struct sim_db_url url = {server, server->schemes[0], {"::1", 1}, user, password, database,
                                 query},
                          again;
        struct text written = {0};
        url.address.port = (uint16_t)(1 + draw(&seed, UINT16_MAX));
        draw_text(&seed, user, 0);
        draw_text(&seed, password, 0);
        draw_text(&seed, database, 1);
        sim_db_url_write(&url, &url.address, database, &written);
        assert_null(sim_db_url_parse(text_terminate(&written), &again));
        assert_ptr_equal(again.server, server);
        assert_int_equal(again.address.port, url.address.port);
        assert_string_equal(again.address.host, "::1");
        assert_string_equal(again.user, user);
        assert_string_equal(again.password, password);
        assert_string_equal(again.database, database);
        assert_string_equal(again.query, query);
        sim_db_url_free(&again);
        text_free(&written);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(parts_are_decoded_or_defaulted),
                                       cmocka_unit_test(mistakes_are_named),
                                       cmocka_unit_test(any_bytes_survive_writing_and_parsing)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
