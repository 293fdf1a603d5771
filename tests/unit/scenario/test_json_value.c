/* The quick reader of JSON values (sim/tools/formats/json_value.c) against the library that it
 * spares: each text gives the same tree, in the same order, or the same complaint. */
#include "sim/tools/formats/json_value.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static uint32_t accepted;

static void compare(const char *text, size_t len) {
    json_error_t ours = {0}, theirs = {0};
    json_t *value = cli_json_value(text, len, &ours);
    json_t *expected = json_loadb(text, len, JSON_ALLOW_NUL, &theirs);
    char *dump = value == NULL ? NULL : json_dumps(value, 0);
    char *expected_dump = expected == NULL ? NULL : json_dumps(expected, 0);
    if ((dump == NULL) != (expected_dump == NULL) ||
        (dump != NULL && strcmp(dump, expected_dump) != 0) ||
        (dump == NULL && (strcmp(ours.text, theirs.text) != 0 || ours.line != theirs.line))) {
        fail_msg("%.*s\ngives %s (%s)\nnot %s (%s)", (int)len, text, dump == NULL ? "" : dump,
                 ours.text, expected_dump == NULL ? "" : expected_dump, theirs.text);
    }
    accepted += value != NULL;
    free(dump);
    free(expected_dump);
    json_decref(value);
    json_decref(expected);
}

static const char *const texts[] = {
    "{\"key\" : 2251799813685249, \"a\":[1,-2,0,-0,3.5,1e3,-1E-2],\"b\":{\"c\":null,\"d\":true}}",
    "{\"value\":\"\\\"a\\\"\",\"u\":\"\\u00e4\\ud83d\\ude00\",\"z\":\"\\u0000\",\"n\":\"\\n\\\\\"}",
    "{\"\xc3\xa4\":\"\xe2\x82\xac\",\"\\u0061\":1,\"twice\":1,\"x\":false,\"twice\":{}}",
    "[{\"most\":9223372036854775807,\"least\":-9223372036854775808},\n 99999999999999999, []]",
    "[12345678901234567890]",
    "[01]",
    "[-]",
    "[1,]",
    "{\"a\":1,}",
    "{\"a\" 1}",
    "[\"\xff\"]",
    "{\"\xff\":1}",
    "[\"a\nb\"]",
    "[1] x",
    "[nul]",
    "\"a\"",
    "",
};

static void texts_give_what_the_library_gives(void **state) {
    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        compare(texts[i], strlen(texts[i]));
    }
}

/* Any one byte replaced, or the end cut off. */
static void so_do_damaged_texts(void **state) {
    (void)state;
    static const char bytes[] = "{}[]\",:\\ \n0195-+.eEtfnu/x\x01\x7f\xc3\xa4";
    accepted = 0;
    for (size_t i = 0; i < 4; i++) {
        size_t len = strlen(texts[i]);
        char *text = malloc(len);
        assert_non_null(text);
        for (size_t at = 0; at < len; at++) {
            memcpy(text, texts[i], len);
            for (size_t b = 0; b < sizeof bytes; b++) { /* its last one is 0 */
                text[at] = bytes[b];
                compare(text, len);
            }
            memcpy(text, texts[i], len);
            compare(text, at);
        }
        free(text);
    }
    assert_true(accepted > 1000);
}

static void so_do_deep_ones(void **state) {
    (void)state;
    for (size_t depth = 199; depth < 5000; depth = 2 * depth - 197) {
        char *text = malloc(2 * depth);
        assert_non_null(text);
        memset(text, '[', depth);
        memset(text + depth, ']', depth);
        compare(text, 2 * depth);
        free(text);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(texts_give_what_the_library_gives),
        cmocka_unit_test(so_do_damaged_texts),
        cmocka_unit_test(so_do_deep_ones),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
