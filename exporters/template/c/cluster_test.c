/* Tests that drive a simulated cluster in which the exporter runs.
 * The variable WAGGLE_SEEDS=100 runs more seeds. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <waggle/harness.h> /* after cmocka.h */

#ifndef PLUGIN /* CMakeLists.txt defines both, and chooses the build with sanitizers */
#define SCENARIO "orders.yaml"
#define PLUGIN "./libmine.so"
#endif

static struct wg_harness *start(uint64_t seed) {
    return wg_harness_start_with(SCENARIO, seed, "--set exporters.mine.path=" PLUGIN);
}

static void survives_a_failover(uint64_t seed) {
    struct wg_harness *h = start(seed);
    wg_harness_run_until(h, "{ record: JOB.COMPLETED, nth: 20 }");
    int64_t before = wg_harness_acknowledged(h, "mine", 1);
    wg_harness_inject(h, "{ fault: broker.kill, target: { leaderOf: 1 }, for: 10s }");
    wg_harness_run_for(h, "30s");
    assert_true(wg_harness_acknowledged(h, "mine", 1) > before);
    assert_true(wg_harness_figure(h, "storedTwice", "mine") < 500);
    assert_waggle_passes(h); /* heals, and runs every checker */
}

int main(void) {
    const struct CMUnitTest tests[] = {waggle_unit_test(survives_a_failover)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
