/* Reading an output folder's list of checksums. */
#include "sim/os/own_list.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { LINES = 12 };

static const char *const names[] = {"a", "runs/a/1/storage/my file", " x", "..a", "-", ".b/c.."};
static const char *const damaged[] = {"\n",
                                      "---------------- \n",
                                      "---------------- ..\n",
                                      "---------------- a/../../b\n",
                                      "---------------- /a\n",
                                      "---------------- .\n",
                                      "-a note of the user\n",
                                      "0123456789abcdeg a\n",
                                      "0123456789abcdef0 a\n"};

static uint64_t draw(uint64_t *random) {
    *random = *random * 6364136223846793005u + 1442695040888963407u;
    return *random ^ (*random >> 32);
}

static void whole_lines_are_read_wherever_a_damaged_list_ends(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= 50; seed++) {
        struct sim_own_line lines[LINES], line;
        size_t ends[LINES];
        struct text list = {0};
        uint64_t random = seed;
        for (int i = 0; i < LINES; i++) {
            bool is_unfinished = draw(&random) % 3 == 0;
            text_view name = text_of(names[draw(&random) % (sizeof names / sizeof *names)]);
            uint64_t sum = is_unfinished ? 0 : draw(&random) >> (i * 5);
            text_add(&list, damaged[draw(&random) % (sizeof damaged / sizeof *damaged)]);
            lines[i] = (struct sim_own_line){name, sum, is_unfinished};
            sim_own_list_add(&list, lines[i]);
            ends[i] = list.len;
        }
        for (size_t len = 0; len <= list.len; len++) {
            text_view rest = {list.ptr, len};
            for (int i = 0; i < LINES && ends[i] <= len; i++) {
                assert_true(sim_own_list_next(&rest, &line));
                assert_true(text_equal(line.name, lines[i].name));
                assert_int_equal(line.sum, lines[i].sum);
                assert_int_equal(line.is_unfinished, lines[i].is_unfinished);
            }
            assert_false(sim_own_list_next(&rest, &line));
        }
        text_free(&list);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(whole_lines_are_read_wherever_a_damaged_list_ends)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
