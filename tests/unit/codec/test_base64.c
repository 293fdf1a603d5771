/* Base64: the vectors of RFC 4648, round trips in both forms, and invalid input. */
#include "waggle/codec/base64.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static void check(const char *bytes, const char *text, enum wg_base64_form form) {
    char encoded[16] = "";
    uint8_t decoded[16] = {0};
    assert_int_equal(wg_base64_encode(encoded, bytes, strlen(bytes), form), strlen(text));
    assert_string_equal(encoded, text);
    assert_int_equal(wg_base64_decode(decoded, text, strlen(text), form), strlen(bytes));
    assert_string_equal((const char *)decoded, bytes);
}

static void known_vectors(void **state) {
    (void)state;
    check("", "", WG_BASE64_STANDARD);
    check("f", "Zg==", WG_BASE64_STANDARD);
    check("fo", "Zm8=", WG_BASE64_STANDARD);
    check("foo", "Zm9v", WG_BASE64_STANDARD);
    check("foob", "Zm9vYg==", WG_BASE64_STANDARD);
    check("\xfb\xff", "+/8=", WG_BASE64_STANDARD);
    check("\xfb\xff", "-_8", WG_BASE64_URL);
    check("foob", "Zm9vYg", WG_BASE64_URL);
}

static void random_bytes_decode_in_place(void **state) {
    (void)state;
    uint8_t bytes[300], text[400];
    uint32_t random = 1;
    for (size_t len = 0; len < sizeof bytes; len++) {
        enum wg_base64_form form = len % 2 == 0 ? WG_BASE64_STANDARD : WG_BASE64_URL;
        random = random * 1664525 + 1013904223;
        bytes[len] = (uint8_t)(random >> 24);
        size_t encoded = wg_base64_encode((char *)text, bytes, len, form);
        assert_int_equal(encoded, wg_base64_length(len, form));
        assert_int_equal(wg_base64_decode(text, text, encoded, form), len);
        assert_memory_equal(text, bytes, len);
    }
}

static void invalid_text_is_rejected(void **state) {
    (void)state;
    static const char *const texts[] = {"Z", "Zg=", "Z===", "====", "Zg=a", "Zg==Zg==", "Zm v"};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        assert_true(wg_base64_decode(NULL, texts[i], strlen(texts[i]), WG_BASE64_STANDARD) < 0);
        assert_true(wg_base64_decode(NULL, texts[i], strlen(texts[i]), WG_BASE64_URL) < 0);
    }
    assert_true(wg_base64_decode(NULL, "-_8=", 4, WG_BASE64_STANDARD) < 0);
    assert_true(wg_base64_decode(NULL, "+/8", 3, WG_BASE64_URL) < 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(known_vectors),
                                       cmocka_unit_test(random_bytes_decode_in_place),
                                       cmocka_unit_test(invalid_text_is_rejected)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
