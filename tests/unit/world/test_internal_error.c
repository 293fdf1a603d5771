/* What remains of a process that ends at a bug of Waggle. */
#include "sim/base/fatal.h"
#include "sim/world/kernel/assert.h"

#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#define TRACE "the end of a trace, still in the buffer"

enum { TEXT_BYTES = 400 };

static void fail_fatally(void) { sim_fatal("%d connections are left", 2); }

static void fail_assertion(void) { sim_assertion_failed("sim/a.c", 1, "a < b", WG_NODE_NONE); }

static void assert_aborts_after_its_output(void (*end)(void)) {
    char printed[TEXT_BYTES] = "";
    int ends[2], status;
    assert_int_equal(pipe(ends), 0);
    fflush(stdout);
    pid_t child = fork();
    if (child == 0) {
        dup2(ends[1], STDOUT_FILENO);
        fputs(TRACE, stdout);
        end();
    }
    close(ends[1]);
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
    assert_int_equal(read(ends[0], printed, sizeof printed - 1), strlen(TRACE));
    assert_string_equal(printed, TRACE);
    close(ends[0]);
}

static void an_internal_error_leaves_its_output_and_message(void **state) {
    (void)state;
    char *text = mmap(NULL, TEXT_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    assert_true(text != MAP_FAILED);
    sim_fatal_report_to(text, TEXT_BYTES);
    assert_aborts_after_its_output(fail_fatally);
    sim_fatal_report_to(NULL, 0);
    assert_string_equal(text, "2 connections are left");
    munmap(text, TEXT_BYTES);
}

static void a_failed_assertion_leaves_its_output(void **state) {
    (void)state;
    assert_aborts_after_its_output(fail_assertion);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_internal_error_leaves_its_output_and_message),
        cmocka_unit_test(a_failed_assertion_leaves_its_output)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
