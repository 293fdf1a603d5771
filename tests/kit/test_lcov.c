/* Reading LCOV tracefiles. */
#include "sim/kit/target/coverage/lcov.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { LINES = 300 };

static void what_was_written_is_read(void **state) {
    (void)state;
    for (uint32_t seed = 1; seed <= 100; seed++) {
        uint32_t expected[LINES] = {0}, random = seed;
        struct text tracefile = {0};
        struct kit_lcov lcov = {0};
        text_add(&tracefile, "TN:\nSF:other.c\nDA:1,0\nend_of_record\nSF:/a b/c:d.c\nFN:3,f\n");
        for (int i = 0; i < LINES; i++) {
            random = random * 1664525 + 1013904223;
            uint32_t line = (random >> 8) % (LINES - 1) + 1;
            bool ran = (random >> 28 & 1) != 0, is_branch = (random >> 29 & 1) != 0;
            const char *count = ran ? "18446744073709551616" : is_branch ? "-" : "0";
            text_format(&tracefile, is_branch ? "BRDA:%u,0,1,%s\n" : "DA:%u,%s,sum\n", line, count);
            if (!is_branch) {
                expected[line] |= KIT_LINE_HAS_CODE | (ran ? KIT_LINE_RAN : 0);
            } else if (!ran) {
                expected[line] |= KIT_LINE_MISSES_BRANCH;
            }
        }
        kit_lcov_read(&lcov, text_all(&tracefile));
        assert_int_equal(lcov.count, 2);
        assert_string_equal(lcov.files[1].path, "/a b/c:d.c");
        for (size_t line = 0; line < LINES; line++) {
            assert_int_equal(kit_lcov_line(&lcov.files[1], line), expected[line]);
        }
        kit_lcov_done(&lcov);
        text_free(&tracefile);
    }
}

static void impossible_lines_are_not_counted(void **state) {
    (void)state;
    struct kit_lcov lcov = {0};
    kit_lcov_read(&lcov, text_of("DA:1,1\nSF:a\nDA:0,1\nDA:x,1\nDA:99999999999,1\nDA:2,0\nDA:3,7"));
    struct kit_line_totals totals = kit_lcov_totals(lcov.files, lcov.count);
    assert_int_equal(totals.all, 2);
    assert_int_equal(totals.unreached, 1);
    kit_lcov_done(&lcov);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(what_was_written_is_read),
                                       cmocka_unit_test(impossible_lines_are_not_counted)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
