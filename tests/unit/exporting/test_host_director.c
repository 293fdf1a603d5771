/* The director that drives an exporter without a cluster. */
#include "fixtures/scripted.h"
#include "port_harness.h"

#include "sim/base/epoch.h"
#include "sim/exporter_host/director.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static struct port_harness harness;
static struct sim_director director;
static int announced_calls;

static void count_call(void *ctx) {
    (void)ctx;
    announced_calls++;
}

static bool start(const char *path) {
    port_harness_init(&harness, 1, NULL);
    harness.exporters[0].type = NULL;
    harness.exporters[0].path = path;
    harness.options.partition_count = 2;
    harness.port = sim_plugin_port_new(&harness.options);
    director = (struct sim_director){
        .port = harness.port, .partition_count = 2, .before_call = count_call};
    announced_calls = 0;
    return sim_director_start(&director);
}

static int open_both(void **state) {
    (void)state;
    assert_true(start(FIXTURE_DIR "/libfixture_scripted.so"));
    assert_true(sim_director_open(&director, 1));
    assert_true(sim_director_open(&director, 2));
    return 0;
}

static int finish(void **state) {
    (void)state;
    port_harness_done(&harness);
    sim_director_done(&director);
    return 0;
}

static enum wg_plugin_result export(wg_partition_id p, wg_position position, enum script script) {
    static const uint8_t empty_map[] = {0x80};
    struct wg_record record = {.position = position,
                               .source_position = WG_POSITION_NONE,
                               .key = script,
                               .record_version = 1,
                               .value = {empty_map, 1}};
    return sim_director_export(&director, p, &record);
}

static void a_broken_exporter_does_not_start(void **state) {
    (void)state;
    assert_false(start(FIXTURE_DIR "/libfixture_configure_fails.so"));
}

static void calls_are_announced_and_advance_the_clock(void **state) {
    (void)state;
    assert_int_equal(announced_calls, 5); /* the start, and two calls for each partition */
    assert_int_equal(director.now, 4 * harness.options.call_cost);
    director.wall_offset_ms = 7;
    sim_director_pause(&director, WG_SECOND);
    assert_int_equal(sim_director_wall_ms(&director), SIM_EPOCH_MS + 1007);
}

static void partitions_have_their_own_timers_and_positions(void **state) {
    (void)state;
    export(2, 20, SCRIPT_ACKNOWLEDGE_LATER);
    export(1, 10, SCRIPT_ACKNOWLEDGE_LATER);
    assert_false(sim_director_fire_timer(&director, 999 * WG_MS));
    sim_director_await(&director, 2, 20);
    assert_int_equal(sim_director_acknowledged(&director, 2), 20);
    assert_int_equal(sim_director_acknowledged(&director, 1), WG_POSITION_NONE);
    sim_director_pause(&director, WG_MS);
    assert_int_equal(sim_director_acknowledged(&director, 1), 10);
}

static void timers_fire_by_time_and_then_in_the_order_they_were_set(void **state) {
    (void)state;
    struct wg_plugin_call waiting = {.partition = 1};
    export(1, 1, SCRIPT_REPEAT_TIMER);
    sim_director_wake(&director, &waiting, &(uint32_t){1});
    sim_director_wake(&director, &waiting, &(uint32_t){4});
    sim_director_pause(&director, 90 * WG_SECOND);
    assert_string_equal(harness.logs, "export 1\ntimer 1\ntimer 4\ntimer 4\n");
}

static void a_timer_can_be_replaced_and_cancelled(void **state) {
    (void)state;
    export(1, 1, SCRIPT_ACKNOWLEDGE_LATER);
    sim_director_pause(&director, 600 * WG_MS);
    export(1, 2, SCRIPT_ACKNOWLEDGE_LATER);
    sim_director_pause(&director, 600 * WG_MS);
    export(1, 3, SCRIPT_CANCEL);
    assert_false(sim_director_fire_timer(&director, WG_TIME_NEVER));
    assert_string_equal(harness.logs, "export 1\nexport 2\nexport 3\n");
}

static void an_export_waits_for_its_pending_result(void **state) {
    (void)state;
    assert_int_equal(export(1, 1, SCRIPT_COMPLETE_LATER), WG_PLUGIN_OK);
    assert_int_equal(export(1, 2, SCRIPT_NEVER_COMPLETE), WG_PLUGIN_FAILED);
    assert_string_equal(harness.logs, "export 1\ntimer 2\nexport 2\n");
}

static void a_failed_export_is_retried_a_limited_number_of_times(void **state) {
    (void)state;
    assert_int_equal(export(1, 1, SCRIPT_FAIL_TWICE), WG_PLUGIN_OK);
    assert_string_equal(harness.logs, "export 1\nexport 1\nexport 1\n");
    assert_int_equal(director.now / WG_SECOND, 4);
    announced_calls = 0;
    assert_int_equal(export(1, 2, SCRIPT_FAIL_ALWAYS), WG_PLUGIN_FAILED);
    assert_int_equal(announced_calls, 8);
}

static void nothing_runs_after_a_failed_timer(void **state) {
    (void)state;
    export(1, 1, SCRIPT_ACKNOWLEDGE_LATER);
    export(1, 2, SCRIPT_FAIL_IN_TIMER);
    sim_director_pause(&director, WG_MINUTE);
    assert_true(director.has_failed);
    assert_int_equal(export(1, 3, SCRIPT_CANCEL), WG_PLUGIN_FAILED);
    assert_string_equal(harness.logs, "export 1\nexport 2\ntimer 3\n");
}

static void the_wait_for_an_acknowledgement_ends(void **state) {
    (void)state;
    export(1, 1, SCRIPT_REPEAT_TIMER);
    sim_director_await(&director, 1, 1);
    assert_int_equal(sim_director_acknowledged(&director, 1), WG_POSITION_NONE);
    assert_int_equal(director.now / WG_MINUTE, 30);
}

#define OPENED(test) cmocka_unit_test_setup_teardown(test, open_both, finish)

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(a_broken_exporter_does_not_start, finish),
        OPENED(calls_are_announced_and_advance_the_clock),
        OPENED(partitions_have_their_own_timers_and_positions),
        OPENED(timers_fire_by_time_and_then_in_the_order_they_were_set),
        OPENED(a_timer_can_be_replaced_and_cancelled),
        OPENED(an_export_waits_for_its_pending_result),
        OPENED(a_failed_export_is_retried_a_limited_number_of_times),
        OPENED(nothing_runs_after_a_failed_timer),
        OPENED(the_wait_for_an_acknowledgement_ends),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
