/* When idle processors give the report card more workers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "sim/sweep/idle_processors.h"

#define TICK_NS INT64_C(100000000)

static int64_t now_ns = TICK_NS, idle_ns;

static int64_t read_idle(void) { return idle_ns; }
static int64_t fail_to_read(void) { return -1; }

/* Returns how many more workers there are afterwards. */
static uint32_t pass(struct cli_idle_watch *watch, int seconds, int idle_percent, bool is_full) {
    for (int tick = 0; tick < 10 * seconds; tick++) {
        now_ns += TICK_NS;
        idle_ns += TICK_NS * idle_percent / 100;
        cli_idle_check(watch, now_ns, is_full, read_idle);
    }
    return watch->more_workers;
}

static void workers_follow_the_idle_time_up_to_a_limit(void **state) {
    struct cli_idle_watch watch = {0};
    (void)state;
    assert_int_equal(pass(&watch, 10, 30, true), 0);
    assert_int_equal(pass(&watch, 3, 100, true), 1);
    assert_int_equal(pass(&watch, 60, 100, true), 2);
    assert_int_equal(pass(&watch, 10, 30, true), 2);
    assert_int_equal(pass(&watch, 60, 0, true), 0);
}

static void idle_time_without_runs_to_start_does_not_count(void **state) {
    struct cli_idle_watch watch = {0};
    (void)state;
    pass(&watch, 1, 0, true);
    assert_int_equal(pass(&watch, 10, 200, false), 0);
    assert_int_equal(pass(&watch, 3, 30, true), 0);
}

static void unknown_idle_time_changes_nothing(void **state) {
    struct cli_idle_watch watch = {0};
    (void)state;
    for (int64_t tick = 1; tick < 100; tick++) {
        cli_idle_check(&watch, tick * TICK_NS, true, fail_to_read);
    }
    assert_int_equal(watch.more_workers, 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(workers_follow_the_idle_time_up_to_a_limit),
        cmocka_unit_test(idle_time_without_runs_to_start_does_not_count),
        cmocka_unit_test(unknown_idle_time_changes_nothing)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
