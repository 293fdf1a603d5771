/* usage: cmocka_tests TEST [OPTION]. Tests of orders.yaml, many of which fail on purpose. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "waggle/harness.h"

#define KILL "{ fault: broker.kill, target: { leaderOf: 1 }, for: 3s }"
#define OUTAGE "{ fault: sink.down, for: 3s }"

static struct wg_harness *disturb(struct wg_harness *h, const char *fault) {
    wg_harness_run_for(h, "2s");
    wg_harness_inject(h, fault);
    return h;
}

static void restore_wrong_backup(struct wg_harness *h) {
    wg_harness_run_for(h, "2s");
    wg_harness_step(h, "{ do: restoreBackup, backup: 9 }");
    assert_waggle_passes(h);
}

static void plain_failover(void **state) {
    assert_waggle_passes(disturb(wg_harness_start("orders.yaml", UINT64_MAX), KILL));
}

static void plain_outage(void **state) {
    assert_waggle_passes(disturb(wg_harness_start("orders.yaml", 1), OUTAGE));
}

static void plain_ignored_step(void **state) {
    restore_wrong_backup(wg_harness_start("orders.yaml", 1));
}

static void plain_typo(void **state) {
    struct wg_harness *h = wg_harness_start("orders.yaml", 1);
    const char *fault = "{ fault: sink.dwn ]]> \x01\xff ##[error]\xc2\x9b ##vso[ \xe2\x80\xae }";
    wg_harness_inject(h, fault); /* the typo */
}

static void plain_late_assertion(void **state) {
    struct wg_harness *h = disturb(wg_harness_start("orders.yaml", 1), KILL);
    assert_waggle_passes(h);
    assert_true(wg_harness_figure(h, "timeWithoutLeader", NULL) < 1000);
}

static const char *option = "--step 1s";

static struct wg_harness *start(uint64_t seed) {
    printf("seed %d\n", (int)seed);
    return wg_harness_start_with("orders.yaml", seed, option); /* the start */
}

static void failover(uint64_t seed) {
    assert_waggle_passes(disturb(start(seed), KILL));
}

static void outage(uint64_t seed) {
    assert_waggle_passes(disturb(start(seed), OUTAGE)); /* the verdict */
}

static void expects_a_loss(uint64_t seed) {
    struct wg_harness *h = disturb(start(seed), OUTAGE);
    assert_false(wg_harness_check(h));
    assert_false(wg_harness_finish(h));
    assert_true(wg_harness_figure(h, "committed", NULL) > 0);
}

static void long_outage(uint64_t seed) {
    assert_waggle_passes(disturb(start(seed), "{ fault: sink.down, for: 50s }"));
}

static void ignored_step(uint64_t seed) {
    restore_wrong_backup(start(seed));
}

static void forgets_to_finish(uint64_t seed) {
    disturb(start(seed), OUTAGE);
}

static void starts_nothing(uint64_t seed) {}

static void fails_with_seed_2(uint64_t seed) {
    struct wg_harness *h = start(seed);
    assert_waggle_passes(h);
    assert_true(seed != 2 && wg_harness_committed(h, 1) > 0); /* the assertion */
}

static void hits_with_seed_2(uint64_t seed) {
    struct wg_harness *h = start(seed);
    int away = wg_harness_inject(h, "{ fault: store.away }");
    if (seed == 2) {
        wg_harness_step(h, "{ do: backupStatus, backup: 1 }");
    }
    wg_harness_heal(h, away);
    assert_waggle_passes(h);
}

static void seed_chooses_a_fault(uint64_t seed) {
    assert_waggle_passes(disturb(start(seed), seed == 1 ? "{ fault: store.away }" : KILL));
}

static void runs_twice(uint64_t seed) {
    struct wg_harness *first = start(seed);
    assert_waggle_passes(first);
    struct wg_harness *second = start(seed);
    assert_waggle_passes(second);
    assert_int_equal(wg_harness_figure(first, "committed", NULL),
                     wg_harness_figure(second, "committed", NULL));
    assert_true(wg_harness_figure(first, "requestLatencyP99", NULL) > 0);
}

/* For the library, this is the same as stop() of cmocka 2. */
static void skips_after_start(uint64_t seed) {
    start(seed);
    skip();
}

static void skips_at_once(uint64_t seed) {
    skip();
}

static void plain_nothing(void **state) {}

static int run_in_teardown(void **state) {
    plain_outage(state);
    return 0;
}

static int give_a_state(void **state) {
    *state = state;
    return 0;
}

int main(int count, char **words) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(plain_failover),     cmocka_unit_test(plain_outage),
        cmocka_unit_test(plain_ignored_step), cmocka_unit_test(plain_typo),
        cmocka_unit_test(plain_late_assertion), cmocka_unit_test(plain_nothing),
        waggle_unit_test(failover),           waggle_unit_test(outage),
        waggle_unit_test(ignored_step),       waggle_unit_test(forgets_to_finish),
        waggle_unit_test(starts_nothing),     waggle_unit_test_seeds(fails_with_seed_2, 3),
        waggle_unit_test(hits_with_seed_2),   waggle_unit_test(runs_twice),
        waggle_unit_test(long_outage),        waggle_unit_test(expects_a_loss),
        waggle_unit_test(skips_after_start),  waggle_unit_test(skips_at_once),
        waggle_unit_test_seeds(seed_chooses_a_fault, 2),
    };
    option = count > 2 ? words[2] : option;
    cmocka_set_test_filter(words[1]);
    int is_in_teardown = strcmp(words[1], "plain_nothing") == 0;
    return cmocka_run_group_tests(tests, give_a_state, is_in_teardown ? run_in_teardown : NULL);
}
