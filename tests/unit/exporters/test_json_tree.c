/* wg_json_tree gives what Jansson gives, for valid texts and for every small change to them. */
#include "exporters/stdio/json_tree.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static const char *const texts[] = {
    "{\"call\":3,\"actions\":[{\"do\":\"put\",\"document\":\"{\\\"a\\\": 1}\"},{}],\"x\":[]}",
    " {\"a\\u0062\" : \"\\u00e9\\ud83d\\ude00\\n\\/\", \"ac\":[true,false,null], \"\":\"\"} ",
    "{\"\\u0001\":\"\\u0001\",\"b\":{\"c\":0,\"d\":-0}}",
    "[9223372036854775807,-9223372036854775808,101,\"\xc3\xa9\xe0\xa0\x80\xed\x9f\xbf\"]",
    "[\"\xf4\x8f\xbf\xbf\xf0\x90\x80\x80\"]",
    "\"1\""};

static void expect_same(const char *text, size_t len, size_t flags) {
    json_error_t wanted_error, error;
    json_t *wanted = json_loadb(text, len, flags, &wanted_error);
    json_t *value = wg_json_tree(text, len, flags, &error);
    if (wanted == nullptr) {
        assert_null(value);
        assert_string_equal(error.text, wanted_error.text);
        return;
    }
    char *wanted_dump = json_dumps(wanted, JSON_ENCODE_ANY);
    char *dump = json_dumps(value, JSON_ENCODE_ANY);
    assert_non_null(dump);
    assert_string_equal(dump, wanted_dump);
    free(dump);
    free(wanted_dump);
    json_decref(value);
    json_decref(wanted);
}

static void expect_same_with_any_flags(const char *text, size_t len) {
    expect_same(text, len, 0);
    expect_same(text, len, JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL | JSON_DECODE_ANY);
}

static void agrees_if_any_byte_is_changed(void **) {
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        size_t len = strlen(texts[i]);
        char *text = strdup(texts[i]);
        for (size_t at = 0; at < len; at++) {
            for (int byte = 0; byte <= UINT8_MAX; byte++) {
                text[at] = (char)byte;
                expect_same_with_any_flags(text, len);
            }
            text[at] = texts[i][at];
            expect_same_with_any_flags(text, at);
        }
        expect_same(text, len, JSON_DECODE_INT_AS_REAL);
        free(text);
    }
}

static void agrees_at_any_depth(void **) {
    char text[2 * 100];
    for (size_t depth = 1; depth <= sizeof text / 2; depth++) {
        memset(text, '[', depth);
        memset(text + depth, ']', depth);
        expect_same_with_any_flags(text, 2 * depth);
    }
}

int main() {
    const struct CMUnitTest tests[] = {cmocka_unit_test(agrees_if_any_byte_is_changed),
                                       cmocka_unit_test(agrees_at_any_depth)};
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
