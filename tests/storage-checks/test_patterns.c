/* The regular expressions of `stateIgnore` and `contentIgnore`. */
#include "sim/world/spec/storage.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void a_digit_escape_works_inside_and_outside_brackets(void **state) {
    static const char *const cases[][3] = {/* pattern, a match, no match */
                                           {"^\\d+$", "42", "d"},
                                           {"^[a\\d]+$", "a4", "d"},
                                           {"^[[:upper:]\\d]+$", "A4", "4]"},
                                           {"^[[:upper:]]\\d$", "A4", "A-"},
                                           {"^\\[\\d]$", "[4]", "4"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        regex_t compiled;
        assert_int_equal(sim_pattern_compile(cases[i][0], &compiled), 0);
        assert_int_equal(regexec(&compiled, cases[i][1], 0, NULL, 0), 0);
        assert_int_equal(regexec(&compiled, cases[i][2], 0, NULL, 0), REG_NOMATCH);
        regfree(&compiled);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_digit_escape_works_inside_and_outside_brackets)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
