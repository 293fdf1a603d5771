/* A cmocka program for `sink.assert`. Two of its tests fail if the sink holds anything. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

static int first_byte(void) {
    const char *path = getenv("WAGGLE_DOCUMENTS");
    FILE *in = path == NULL ? NULL : fopen(path, "r");
    if (in == NULL) {
        abort();
    }
    int byte = fgetc(in);
    fclose(in);
    return byte;
}

static void is_json(void **state) {
    (void)state;
    assert_int_equal(first_byte(), '{');
}

static void is_empty(void **state) {
    (void)state;
    assert_true(first_byte() == EOF);
}

static void has_a_message(void **state) {
    (void)state;
    if (first_byte() != EOF) {
        fail_msg("the sink has documents");
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(is_json), cmocka_unit_test(is_empty),
                                       cmocka_unit_test(has_a_message)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
