/* JSON read in place and dates, against jansson and the C library on seeded input. */
#include "exporters/common/dates.h"
#include "exporters/common/json_scan.h"
#include "waggle/base/hash.h"

#include <jansson.h>
#include <time.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

static uint64_t draw(uint64_t bound) {
    static uint64_t drawn;
    return wg_hash_mix(wg_hash_mix(drawn++, 1), 2) % bound;
}

static void put_object(struct text *out, uint32_t depth) {
    static const char *const values[] = {
        "0",    "-12.5e+1", "true",         "null",
        "\"\"", "[ ]",      "[1, [false]]", "\"a longer text, \\\"quoted\\\" \\u0141\\\\\""};
    text_add(out, "{");
    for (int name = 'a'; name < 'f'; name += 1 + (int)draw(3)) {
        text_comma(out);
        text_format(out, draw(2) == 0 ? "\"%c\":" : " \"%c\" :\n", name);
        if (depth > 0 && draw(3) == 0) {
            put_object(out, depth - 1);
        } else {
            text_add(out, values[draw(8)]);
        }
    }
    text_add(out, "}");
}

static json_t *tree_of(const struct text *text) {
    return json_loadb(text->ptr, text->len, JSON_DECODE_ANY, NULL);
}

static void damaged_json_is_told_from_sound(void **unused) {
    (void)unused;
    static const char marks[] = "{}[]\",:\\ 0-.u\n";
    uint32_t sound = 0;
    for (uint32_t i = 0; i < 10000; i++) {
        struct text text = {.ptr = NULL};
        put_object(&text, 2);
        size_t at = draw(text.len);
        text.ptr[at] = marks[draw(sizeof marks - 1)];
        text.len = i % 8 == 0 ? at : text.len;
        json_t *tree = tree_of(&text);
        assert_int_equal(scan_whole(text_all(&text)).len > 0, tree != NULL);
        sound += tree != NULL;
        json_decref(tree);
        text_free(&text);
    }
    assert_in_range(sound, 1000, 9000);
}

static void long_strings_end_at_the_right_place(void **unused) {
    (void)unused;
    for (size_t at = 1; at < 298; at++) {
        char chars[300];
        const char *end = chars + sizeof chars;
        memset(chars, at % 2 == 0 ? 'x' : '\xc3', sizeof chars);
        chars[0] = chars[at] = chars[sizeof chars - 1] = '"';
        assert_ptr_equal(scan_string(chars, end), chars + at + 1);
        memcpy(chars + at, (char[]){'\\', '"'}, 2);
        assert_ptr_equal(scan_string(chars, end), end);
        assert_null(scan_string(chars, end - 1));
        chars[at] = '\n';
        assert_null(scan_string(chars, end));
    }
}

static void numbers_end_at_the_first_other_character(void **unused) {
    (void)unused;
    for (size_t i = 0; i < 4 * 60; i++) {
        char chars[60];
        for (size_t at = 0; at < sizeof chars; at++) {
            chars[at] = (char)('0' + (at + 1) % 10);
        }
        chars[i / 4] = ",/:\xb1"[i % 4];
        assert_ptr_equal(scan_value(chars, chars + sizeof chars), i < 4 ? NULL : chars + i / 4);
    }
}

static void objects_are_merged_in_depth(void **unused) {
    (void)unused;
    for (uint32_t i = 0; i < 2000; i++) {
        struct text texts[3] = {{.ptr = NULL}};
        put_object(&texts[0], 3);
        put_object(&texts[1], 3);
        scan_merge(&texts[2], text_all(&texts[0]), text_all(&texts[1]));
        json_t *trees[3] = {tree_of(&texts[0]), tree_of(&texts[1]), tree_of(&texts[2])};
        json_object_update_recursive(trees[0], trees[1]);
        assert_true(json_equal(trees[0], trees[2]));
        for (int j = 0; j < 3; j++) {
            json_decref(trees[j]);
            text_free(&texts[j]);
        }
    }
}

static void inner_members_are_those_of_the_found_object(void **unused) {
    (void)unused;
    for (uint32_t i = 0; i < 500; i++) {
        struct text text = {.ptr = NULL};
        put_object(&text, 2);
        struct scan wanted = scan_members(scan_get(text_all(&text), "c"));
        struct scan found = scan_members_within(text_all(&text), "c");
        while (scan_next(&wanted)) {
            assert_true(scan_next(&found));
            assert_ptr_equal(found.value.ptr, wanted.value.ptr);
        }
        assert_false(scan_next(&found));
        text_free(&text);
    }
}

static void dates_are_written_and_read(void **unused) {
    (void)unused;
    struct text text = {.ptr = NULL};
    for (uint32_t i = 0; i < 20000; i++, text.len = 0) {
        int64_t ms = (int64_t)draw(UINT64_C(1) << 44), read = 0;
        time_t seconds = ms / 1000;
        char wanted[64];
        strftime(wanted, sizeof wanted, "%F %T %y %G-w%V", gmtime(&seconds));
        assert_true(date_format(&text, "yyyy-MM-dd HH:mm:ss yy YYYY-'w'ww", ms));
        assert_true(text_is(text_all(&text), wanted));
        text.len = 0;
        date_format(&text, DATE_ISO, ms);
        assert_true(date_parse(text_all(&text), &read));
        assert_int_equal(read, ms);
    }
    text_free(&text);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(damaged_json_is_told_from_sound),
        cmocka_unit_test(long_strings_end_at_the_right_place),
        cmocka_unit_test(numbers_end_at_the_first_other_character),
        cmocka_unit_test(objects_are_merged_in_depth),
        cmocka_unit_test(inner_members_are_those_of_the_found_object),
        cmocka_unit_test(dates_are_written_and_read),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
