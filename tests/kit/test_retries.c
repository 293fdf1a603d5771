/* What has grown during an outage, how delays are fitted, and when a slow run may be given up. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "sim/exporter_host/outage/outage.h"
#include "sim/kit/target/document.h"
#include "sim/kit/target/fitting.h"
#include "sim/sinks/services/request_contents.h"
#include "sim/sweep/time_limit.h"

#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define LATEST 18
#define KEY(digit) "225179981368525" #digit " "
#define KEYS KEY(1) KEY(2) KEY(3) KEY(4) KEY(5) KEY(6) KEY(7) KEY(8)
#define RECORD(position, id) "{\"position\":" #position ",\"id\":\"" #id "\"}"

static struct sim_request_contents contents(const char *body) {
    return sim_request_contents_of(
        &(struct sim_http_request){.body = (char *)(uintptr_t)body, .body_bytes = strlen(body)},
        LATEST);
}

static bool repeats(const char *before, const char *larger) {
    return sim_request_repeats(contents(before), contents(larger));
}

static void only_a_copy_makes_a_request_grow(void **state) {
    (void)state;
    assert_true(repeats(RECORD(1, a), RECORD(1, a) RECORD(1, b)));
    assert_true(repeats("job,17\njob,18\n", "job,17\njob,18\njob,18\n"));
    /* Other bulks that are in flight, also with two documents for each record. */
    assert_false(repeats(RECORD(1, a), RECORD(2, a) RECORD(3, a)));
    assert_false(repeats(RECORD(1, a) RECORD(1, b), RECORD(2, a) RECORD(2, b) RECORD(3, a)));
    assert_false(repeats("job,17\n", "job,18\njob,19\n"));
}

static void a_copy_may_have_its_own_id(void **state) {
    (void)state;
    assert_true(repeats("a,17 b,18", "a,17 b,18 c,18"));
    assert_true(repeats(KEYS "a", KEYS "a b " KEY(8)));
    assert_false(repeats(KEYS "a", KEYS "a b " KEY(9)));
    assert_false(repeats("a " KEY(1), "b " KEY(1) "c " KEY(1))); /* of their definition */
}

/* While the backlog doubles from `records`. */
static enum sim_backlog_memory memory(bool is_heap, int64_t records, const int64_t *kibibytes) {
    struct sim_backlog_sample samples[SIM_BACKLOG_STEPS + 1];
    for (int i = 0; i <= SIM_BACKLOG_STEPS; i++) {
        samples[i] = (struct sim_backlog_sample){records + records * i / SIM_BACKLOG_STEPS,
                                                 (9000 + kibibytes[i]) << 10, is_heap};
    }
    return sim_backlog_memory_of(samples);
}
#define HEAP(records, ...) memory(true, records, (int64_t[]){0, __VA_ARGS__})
#define RESIDENT(records, ...) memory(false, records, (int64_t[]){0, __VA_ARGS__})

static void memory_must_grow_steadily_or_above_the_noise(void **state) {
    (void)state;
    assert_int_equal(HEAP(12000, 1, 90, 91, 130), SIM_BACKLOG_FLAT);
    assert_int_equal(HEAP(12000, 15, 30, 45, 60), SIM_BACKLOG_GROWS);
    assert_int_equal(HEAP(12000, 0, 0, 1024, 1024), SIM_BACKLOG_GROWS); /* an array doubles */
    assert_int_equal(HEAP(2000, 0, 0, 0, 0), SIM_BACKLOG_UNKNOWN);
    assert_int_equal(HEAP(2000, 100, 200, 300, 400), SIM_BACKLOG_GROWS);
    assert_int_equal(RESIDENT(80000, 0, 0, 0, 0), SIM_BACKLOG_UNKNOWN);
    assert_int_equal(RESIDENT(80000, 0, 32000, 32000, 32000), SIM_BACKLOG_UNKNOWN);
    assert_int_equal(RESIDENT(80000, 8000, 16000, 24000, 32000), SIM_BACKLOG_GROWS);
}

static void long_delays_follow_the_flush_interval(void **state) {
    (void)state;
    json_t *keys = kit_parse("faults: [{ delay: 10s }, { after: { delay: 1200ms } }, "
                             "{ after: { delay: 100ms } }]");
    json_t *wanted = kit_parse("faults: [{ delay: 10m }, { after: { delay: 2m } }, "
                               "{ after: { delay: 100ms } }]");
    kit_fit_times(keys, &(struct kit_target){.flush_seconds = 300});
    assert_true(json_equal(json_object_get(keys, "faults"), json_object_get(wanted, "faults")));
    json_decref(keys);
    json_decref(wanted);
}

static void positions_are_counted_in_text_and_in_binary(void **state) {
    static const char bytes[] = "(258),(1258),(2580) \0\0\0\0\0\0\1\2 \0\0\0\0\0\0\1\2";
    struct sim_outage_copies all = {.marks = {258, -1, 0}, .current.retries = 15};
    (void)state;
    sim_outage_count_copies(&all, (text_view){bytes, sizeof bytes - 1});
    assert_int_equal(all.current.copies[SIM_MARK_POSITION], 3);
}

static bool follows(enum sim_retry_mark mark, uint32_t after_15, uint32_t after_55) {
    struct sim_retry_copies shorter = {.retries = 15}, longer = {.retries = 55};
    shorter.copies[mark] = after_15;
    longer.copies[mark] = after_55;
    return sim_copies_follow_retries(shorter, longer);
}

static void copies_must_follow_the_retries_of_both_outages(void **state) {
    (void)state;
    assert_true(follows(SIM_MARK_POSITION, 16, 56));
    assert_true(follows(SIM_MARK_KEY, 33, 112));
    assert_true(follows(SIM_MARK_EARLIER, 105, 535));
    assert_false(follows(SIM_MARK_POSITION, 16, 16)); /* the ID of a batch of 16 */
    assert_false(follows(SIM_MARK_POSITION, 40, 100));
    assert_false(follows(SIM_MARK_EARLIER, 100, 1)); /* a small position equals another number */
}

static void a_slow_run_is_given_up_only_after_a_new_acknowledgement(void **state) {
    static struct sim_black_box box = {.acknowledgements = 5};
    struct sim_scenario scenario = {0};
    struct cli_time_watch watch = {.used_ns = WG_MINUTE, .acknowledgements = 5};
    (void)state;
    for (box.stall_mark = 0; box.stall_mark < 3; box.stall_mark++) { /* it only stores, at most */
        cli_time_check(&watch, 5 * WG_MINUTE, WG_MINUTE, &scenario, &box);
        assert_false(cli_time_is_slow(&watch, WG_MINUTE, &box));
    }
    box.acknowledgements++;
    cli_time_check(&watch, 5 * WG_MINUTE, WG_MINUTE, &scenario, &box);
    assert_true(cli_time_is_slow(&watch, WG_MINUTE, &box));
}

/* Each error follows a second in which the worker was stopped, or in which it slept. */
static bool keeps_failing(int signal_number) {
    static struct sim_black_box box;
    struct sim_exporter_options exporter = {};
    struct sim_scenario scenario = {.exporters = &exporter, .exporter_count = 1};
    struct cli_time_watch watch = {.worker = fork()};
    while (watch.worker == 0) {
        pause();
    }
    kill(watch.worker, signal_number);
    for (box.errors = (struct sim_error_streak){.number = 1};
         box.errors.count < 20 && !watch.keeps_failing; box.errors.count++) {
        usleep(5000);
        watch.streak_time.sampled_ns -= WG_SECOND;
        cli_time_check(&watch, 0, 8 * WG_SECOND, &scenario, &box);
    }
    kill(watch.worker, SIGKILL);
    waitpid(watch.worker, nullptr, 0);
    return watch.keeps_failing;
}

static void a_streak_of_errors_counts_only_the_exporters_own_time(void **state) {
    (void)state;
    assert_false(keeps_failing(SIGSTOP));
    assert_true(keeps_failing(0));
}

static void a_request_that_is_not_simulated_excuses_a_stopped_run(void **state) {
    static char id[] = "mine";
    static struct sim_black_box box = {.not_simulated = "prefix", .not_simulated_for = "mine"};
    struct sim_scenario scenario = {.exporters = &(struct sim_exporter_options){.id = id},
                                    .exporter_count = 1};
    struct wg_run_result result = {0};
    (void)state;
    cli_time_explain(&(struct cli_time_watch){.keeps_failing = true}, CLI_STUCK, &scenario, &box,
                     &result);
    assert_int_equal(result.violation_count, 1);
    assert_string_equal(result.violations->blame, "configuration");
    assert_non_null(strstr(result.violations->message, SIM_NOT_SIMULATED_NOTE "prefix"));
    wg_run_result_done(&result);
}

static void either_rule_gives_an_exporter_that_keeps_failing_one_reason(void **state) {
    static char id[] = "mine";
    static struct sim_black_box box;
    struct sim_scenario scenario = {.exporters = &(struct sim_exporter_options){.id = id},
                                    .exporter_count = 1};
    static const struct cli_time_watch watches[] = {{.keeps_failing = true, .errors = 13},
                                                    {.is_idle = true, .errors = 13},
                                                    {.is_idle = true, .errors = 1}};
    static const char *const reasons[] = {"call-fails", "call-fails", "exporter-lags"};
    (void)state;
    for (size_t i = 0; i < sizeof watches / sizeof *watches; i++) {
        struct wg_run_result result = {0};
        cli_time_explain(&watches[i], CLI_STUCK, &scenario, &box, &result);
        assert_string_equal(result.violations->reason, reasons[i]);
        wg_run_result_done(&result);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_copy_makes_a_request_grow),
        cmocka_unit_test(a_copy_may_have_its_own_id),
        cmocka_unit_test(memory_must_grow_steadily_or_above_the_noise),
        cmocka_unit_test(long_delays_follow_the_flush_interval),
        cmocka_unit_test(positions_are_counted_in_text_and_in_binary),
        cmocka_unit_test(copies_must_follow_the_retries_of_both_outages),
        cmocka_unit_test(a_slow_run_is_given_up_only_after_a_new_acknowledgement),
        cmocka_unit_test(a_streak_of_errors_counts_only_the_exporters_own_time),
        cmocka_unit_test(a_request_that_is_not_simulated_excuses_a_stopped_run),
        cmocka_unit_test(either_rule_gives_an_exporter_that_keeps_failing_one_reason),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
