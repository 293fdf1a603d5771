/* Encoding, decoding, counting and cutting UTF-8. */
#include "sim/base/safe_text.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

/* One character of each length. */
static const char mixed[] = "a\u00e9\u20ac\U0001f41d";

static void every_code_point_is_read_back(void **) {
    for (uint32_t code = 0; code <= 0x10ffff; code++) {
        char bytes[4];
        size_t n = wg_utf8_encode(code, bytes);
        bool is_surrogate = code >= 0xd800 && code < 0xe000;
        assert_int_equal(wg_utf8_length(bytes, n), is_surrogate ? 0 : n);
        assert_int_equal(wg_utf8_decode(bytes, n), code);
    }
    assert_int_equal(wg_utf8_decode(mixed + 6, 4), 0x1f41d);
    assert_int_equal(wg_utf8_decode("\xff", 1), 0xff);
}

static void a_prefix_splits_no_character(void **) {
    static const size_t kept[] = {0, 1, 1, 3, 3, 3, 6, 6, 6, 6, 10, 10};
    for (size_t most = 0; most < sizeof kept / sizeof *kept; most++) {
        assert_int_equal(wg_utf8_cut(mixed, strlen(mixed), most), kept[most]);
    }
    assert_int_equal(wg_utf8_cut("\x80\x80\x80\x80\x80\x80", 6, 5), 2);
    assert_int_equal(wg_utf8_cut("\x80\x80", 2, 1), 0);
}

static void characters_are_counted(void **) {
    assert_int_equal(wg_utf8_count(mixed, strlen(mixed)), 4);
    assert_int_equal(wg_utf8_count(nullptr, 0), 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(every_code_point_is_read_back),
                                       cmocka_unit_test(a_prefix_splits_no_character),
                                       cmocka_unit_test(characters_are_counted)};
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
