/* The quick reader of JSON values (sim/zeebe/formats/json_value.c) against the library that it
 * spares: each text gives the same tree, in the same order, or both reject it. */
#include "sim/zeebe/formats/json_value.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static uint32_t accepted;

struct pieces {
    text_view rest;
    size_t most;
};

static size_t read_piece(void *ctx, char *out, size_t most) {
    struct pieces *pieces = ctx;
    size_t len = pieces->rest.len < pieces->most ? pieces->rest.len : pieces->most;
    len = len < most ? len : most;
    memcpy(out, pieces->rest.ptr, len);
    pieces->rest = (text_view){pieces->rest.ptr + len, pieces->rest.len - len};
    return len;
}

/* NULL unless the text is exactly one value. */
static json_t *parse(const char *text, size_t len) {
    struct pieces pieces = {{text, len}, 1 + len % 97};
    struct wg_cursor cursor = wg_cursor_of_source((struct wg_byte_source){read_piece, &pieces});
    struct text scratch = {0};
    json_t *value = cli_json_value(&cursor, &scratch);
    assert_true(value != NULL || cursor.error != NULL);
    if (value != NULL && wg_cursor_next(&cursor) != WG_CURSOR_END) {
        json_decref(value);
        value = NULL;
    }
    free(cursor.window);
    text_free(&scratch);
    return value;
}

static void compare(const char *text, size_t len) {
    json_t *value = parse(text, len);
    /* A NUL byte is never valid, but jansson overlooks one that follows a number or a literal. */
    json_t *expected = memchr(text, '\0', len) != NULL
                           ? NULL
                           : json_loadb(text, len, JSON_ALLOW_NUL | JSON_DECODE_ANY, NULL);
    char *dump = json_dumps(value, JSON_ENCODE_ANY);
    char *expected_dump = json_dumps(expected, JSON_ENCODE_ANY);
    if ((value == NULL) != (expected == NULL) ||
        (dump != NULL && strcmp(dump, expected_dump) != 0)) {
        fail_msg("%.*s\ngives %s\nnot %s", (int)len, text, dump == NULL ? "" : dump,
                 expected_dump == NULL ? "" : expected_dump);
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
    "{\"\\u0000\":1}",
    "[\"\\ud83d\"]",
    "[\"\\ude00\\ud83d\\u0041\"]",
    "[\"\\u007f\\u0080\\u07ff\\u0800\\uffff\\udbff\\udfff\"]",
    "[1e999]",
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
    for (size_t depth = JSON_PARSER_MAX_DEPTH - 2; depth < JSON_PARSER_MAX_DEPTH + 3; depth++) {
        char *text = malloc(2 * depth);
        assert_non_null(text);
        memset(text, '[', depth);
        memset(text + depth, ']', depth);
        compare(text, 2 * depth);
        free(text);
    }
}

/* The cursor refills its window at every offset of these tokens, and within long ones. */
static void so_do_long_texts(void **state) {
    (void)state;
    for (int shift = 0; shift < 200; shift++) {
        struct text text = {0};
        text_format(&text, "[%*s0.%0900d,{\"%0900d\":\"", shift, "", 1, 2);
        for (int i = 0; i < 60; i++) {
            text_add(&text, "\\ud83d\\ude00\\\"\xc3\xa4");
        }
        text_add(&text, "\"}");
        for (size_t i = 0; i < 20; i++) {
            text_format(&text, ",%s", texts[i % 4]);
        }
        text_add(&text, "]");
        accepted = 0;
        compare(text.ptr, text.len);
        assert_int_equal(accepted, 1);
        text_free(&text);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(texts_give_what_the_library_gives),
        cmocka_unit_test(so_do_damaged_texts),
        cmocka_unit_test(so_do_deep_ones),
        cmocka_unit_test(so_do_long_texts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
