/* Percent decoding reverses encoding, and leaves invalid escapes as they are. */
#include "sim/base/percent.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

static void decoding_reverses_encoding(void **) {
    unsigned seed = 7;
    for (int round = 0; round < 2000; round++) {
        struct text plain = {}, encoded = {}, decoded = {};
        for (int left = rand_r(&seed) % 20; left > 0; left--) {
            char byte = (char)rand_r(&seed);
            text_put(&plain, (text_view){&byte, 1});
            if (byte != '%' && rand_r(&seed) % 2 == 0) {
                text_put(&encoded, (text_view){&byte, 1});
            } else {
                text_format(&encoded, left % 2 == 0 ? "%%%02x" : "%%%02X", (unsigned char)byte);
            }
        }
        assert_true(sim_percent_decode(&decoded, text_all(&encoded), true));
        assert_true(text_equal(text_all(&decoded), text_all(&plain)));
        text_free(&plain);
        text_free(&encoded);
        text_free(&decoded);
    }
}

static void expect_invalid(text_view encoded, const char *expected) {
    struct text decoded = {};
    assert_false(sim_percent_decode(&decoded, encoded, false));
    assert_string_equal(text_terminate(&decoded), expected);
    text_free(&decoded);
}

static void invalid_escapes_stay(void **) {
    expect_invalid(text_of("%"), "%");
    expect_invalid(text_of("%4g%g4%+4"), "%4g%g4%+4");
    expect_invalid(text_of("%%41%2541"), "%A%41");
    expect_invalid(text_of("a%00%20b"), "a%00 b");
    expect_invalid((text_view){"%41", 2}, "%4");
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(decoding_reverses_encoding),
                                       cmocka_unit_test(invalid_escapes_stay)};
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
