/* What is left when the simulator catches itself in a mistake. */
#include "sim/world/kernel/assert.h"

#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <cmocka.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define WORDS 400

static void a_broken_condition_ends_the_process_and_names_the_run(void **state) {
    (void)state;
    char *words = mmap(NULL, WORDS, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    assert_true(words != MAP_FAILED);
    pid_t child = fork();
    if (child == 0) {
        wg_time now = 1500 * WG_MS;
        struct sim_asserted_run run = {7, &now, words, WORDS};
        sim_assert_in_run(&run);
        SIM_ASSERT_ON(3, now == 1500 * WG_MS);
        SIM_ASSERT_ON(3, now < WG_SECOND);
        _exit(0);
    }
    int status;
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
    assert_non_null(strstr(words, "test_assert.c:"));
    assert_non_null(strstr(words, "now < WG_SECOND does not hold on broker 3 "
                                  "(seed 7, 1.500000 s of virtual time)"));
    munmap(words, WORDS);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_broken_condition_ends_the_process_and_names_the_run)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
