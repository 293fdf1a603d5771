/* The exception that a report quotes from what an exporter has printed. */
#include "sim/exporter_host/isolation/stack_trace.h"

#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <cmocka.h>

static void expect(const char *output, const char *exception) {
    assert_true(text_is(sim_exception_in(output), exception));
}

static void python_names_it_after_the_frames(void **state) {
    (void)state;
    expect("Exception in thread Thread-1 (work):\nTraceback (most recent call last):\n"
           "  File \"a.py\", line 1, in work\n    read()\nIncompleteRead: 2 more\nstill here\n",
           "IncompleteRead: 2 more");
}

static void java_names_the_root_cause_last(void **state) {
    (void)state;
    expect("starting\nException in thread \"t\" java.lang.IllegalStateException: failed\n"
           "\tat a.B.run(B.java:1)\nCaused by: java.sql.SQLException: too long\nDetail: none\n"
           "\tat a.C.put(C.java:2)\n\t... 1 more\nstill here\n",
           "Caused by: java.sql.SQLException: too long");
}

static void node_and_go_name_it_before_the_frames(void **state) {
    (void)state;
    expect("/a.js:1\nthrow e\n^\n\nTypeError: no text\r\n    at f (/a.js:1:1)\r\n\nNode.js v20\n",
           "TypeError: no text");
    expect("panic: closed channel\n\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:1 +0x1\n",
           "panic: closed channel");
}

static void other_output_is_no_exception(void **state) {
    (void)state;
    expect("", "");
    expect("Error: will retry\nsettings:\n  batch: 5\n", "");
    expect("Traceback (most recent call last):\n  File \"a.py\"", "");
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(python_names_it_after_the_frames),
                                       cmocka_unit_test(java_names_the_root_cause_last),
                                       cmocka_unit_test(node_and_go_name_it_before_the_frames),
                                       cmocka_unit_test(other_output_is_no_exception)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
