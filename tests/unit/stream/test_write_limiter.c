/* The write limiter by itself, against the rules and the worked example of the documentation. */
#include "lib/test_env.h"
#include "seams/write_limiter.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

struct fixture {
    struct wg_env *env;
    struct wg_write_limit_options options;
    struct wg_write_limiter *limiter;
    struct wg_write_progress progress;
};

static int set_up(void **state) {
    static struct fixture f;
    f = (struct fixture){.env = test_env_new(),
                         .options = {.enabled = 1,
                                     .limit = 1000,
                                     .acceptable_backlog = 100000,
                                     .minimum = 100,
                                     .resolution = 15 * WG_SECOND}};
    *state = &f;
    return 0;
}

static int tear_down(void **state) {
    struct fixture *f = *state;
    wg_write_limiter_free(f->limiter);
    test_env_free(f->env);
    return 0;
}

static void start(struct fixture *f) {
    wg_write_limiter_free(f->limiter);
    f->limiter = wg_write_limiter_new(f->env, &f->options, f->progress);
}

static bool try_write(struct fixture *f, uint32_t records, bool from_client) {
    bool admitted = wg_write_limiter_admits(f->limiter, f->progress, from_client);
    if (admitted) {
        wg_write_limiter_charge(f->limiter, records);
        f->progress.written += records;
    }
    return admitted;
}

/* Writes as much as is admitted, while exporters handle that many records a second. */
static int64_t saturate(struct fixture *f, int64_t seconds, int64_t export_rate) {
    wg_position before = f->progress.written;
    for (int64_t step = 0; step < seconds * 100; step++) {
        f->env->now += 10 * WG_MS;
        wg_position exported = f->progress.exported + export_rate / 100;
        f->progress.exported = exported < f->progress.written ? exported : f->progress.written;
        while (try_write(f, 1, false)) {
        }
    }
    return f->progress.written - before;
}

static uint32_t rate_after(struct fixture *f, int64_t seconds, int64_t records, int64_t backlog) {
    f->env->now += seconds * WG_SECOND;
    f->progress.exported += records;
    f->progress.written = f->progress.exported + backlog;
    (void)wg_write_limiter_admits(f->limiter, f->progress, false);
    return wg_write_limiter_rate(f->limiter);
}

static void a_disabled_write_limit_has_no_limiter(void **state) {
    struct fixture *f = *state;
    f->options.enabled = 0;
    start(f);
    assert_null(f->limiter);
}

static void the_write_limit_saves_one_second_at_most(void **state) {
    struct fixture *f = *state;
    start(f);
    f->env->now += 60 * WG_MINUTE;
    assert_in_range(saturate(f, 10, 0), 10990, 11000);
    assert_int_equal(saturate(f, 10, 0), 10000);
}

static void a_large_batch_is_a_debt(void **state) {
    struct fixture *f = *state;
    start(f);
    assert_true(try_write(f, 4000, false));
    assert_int_equal(saturate(f, 3, 0), 0);
    assert_int_equal(saturate(f, 1, 0), 1000);
}

static void clients_leave_allowance_for_processing(void **state) {
    struct fixture *f = *state;
    start(f);
    assert_true(try_write(f, 500, true));
    assert_false(try_write(f, 1, true));
    assert_true(try_write(f, 500, false));
    assert_false(try_write(f, 1, false));
}

static void the_write_limit_ramps_up(void **state) {
    struct fixture *f = *state;
    f->options.ramp_up = 10 * WG_SECOND;
    start(f);
    assert_in_range(saturate(f, 5, 0), 1245, 1255);
    assert_in_range(saturate(f, 5, 0), 3745, 3755);
    assert_int_equal(saturate(f, 5, 0), 5000);
}

static void throttling_gives_the_documented_rates(void **state) {
    static const int64_t backlogs[] = {50000, 80000, 100000, 200000, 800000};
    static const uint32_t rates[] = {1000, 500, 400, 200, 100};
    struct fixture *f = *state;
    f->options.throttled = 1;
    for (size_t i = 0; i < sizeof rates / sizeof rates[0]; i++) {
        start(f);
        assert_int_equal(rate_after(f, 60, 24000, backlogs[i]), rates[i]);
    }
}

static void throttling_decides_once_per_resolution(void **state) {
    struct fixture *f = *state;
    f->options.throttled = 1;
    start(f);
    assert_int_equal(rate_after(f, 14, 5600, 200000), 1000);
    assert_int_equal(rate_after(f, 1, 400, 200000), 200);
    assert_int_equal(rate_after(f, 14, 5600, 0), 200);
    assert_int_equal(rate_after(f, 1, 400, 0), 1000);
}

static void the_export_rate_is_that_of_five_minutes(void **state) {
    struct fixture *f = *state;
    f->options.throttled = 1;
    start(f);
    assert_int_equal(rate_after(f, 3600, 0, 0), 1000);
    for (int i = 0; i < 19; i++) {
        (void)rate_after(f, 15, 9000, 100000);
    }
    assert_int_equal(rate_after(f, 15, 9000, 100000), 600);
    for (int i = 0; i < 9; i++) {
        (void)rate_after(f, 15, 3000, 100000);
    }
    assert_int_equal(rate_after(f, 15, 3000, 100000), 400);
}

static void the_backlog_settles_near_the_acceptable_one(void **state) {
    struct fixture *f = *state;
    f->options.throttled = 1;
    start(f);
    (void)saturate(f, 1800, 400);
    assert_in_range(f->progress.written - f->progress.exported, 97000, 103000);
}

static void without_exporters_there_is_no_backlog(void **state) {
    struct fixture *f = *state;
    f->options.throttled = 1;
    f->progress = (struct wg_write_progress){5000000, WG_POSITION_MAX};
    start(f);
    f->env->now += WG_MINUTE;
    assert_true(try_write(f, 1, true));
    assert_int_equal(wg_write_limiter_rate(f->limiter), 1000);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_disabled_write_limit_has_no_limiter, set_up, tear_down),
        cmocka_unit_test_setup_teardown(the_write_limit_saves_one_second_at_most, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(a_large_batch_is_a_debt, set_up, tear_down),
        cmocka_unit_test_setup_teardown(clients_leave_allowance_for_processing, set_up, tear_down),
        cmocka_unit_test_setup_teardown(the_write_limit_ramps_up, set_up, tear_down),
        cmocka_unit_test_setup_teardown(throttling_gives_the_documented_rates, set_up, tear_down),
        cmocka_unit_test_setup_teardown(throttling_decides_once_per_resolution, set_up, tear_down),
        cmocka_unit_test_setup_teardown(the_export_rate_is_that_of_five_minutes, set_up, tear_down),
        cmocka_unit_test_setup_teardown(the_backlog_settles_near_the_acceptable_one, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(without_exporters_there_is_no_backlog, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
