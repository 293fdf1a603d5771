/* Tests that drive a simulated cluster in which the exporter runs.
 * The variable WAGGLE_SEEDS=100 runs more seeds. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <sqlite3.h>

#include <waggle/harness.h> /* after cmocka.h */

#ifndef PLUGIN /* CMakeLists.txt defines both, and chooses the build with sanitizers */
#define SCENARIO "orders.yaml"
#define PLUGIN "./libmine.so"
#endif

static struct wg_harness *start(uint64_t seed) {
    return wg_harness_start_with(SCENARIO, seed, "--set exporters.mine.path=" PLUGIN);
}

/* It reads a copy of the database, so the run does not notice. */
static int64_t count_events(struct wg_harness *h) {
    sqlite3 *database = NULL;
    sqlite3_stmt *select = NULL;
    assert_int_equal(sqlite3_open(wg_harness_database(h, "mine"), &database), SQLITE_OK);
    sqlite3_prepare_v2(database, "SELECT count(*) FROM events", -1, &select, NULL);
    assert_int_equal(sqlite3_step(select), SQLITE_ROW);
    int64_t count = sqlite3_column_int64(select, 0);
    sqlite3_finalize(select);
    sqlite3_close(database);
    return count;
}

static void survives_a_full_disk_and_a_power_loss(uint64_t seed) {
    struct wg_harness *h = start(seed);
    wg_harness_run_for(h, "5s");
    int full_disk = wg_harness_inject(h, "{ fault: file.error, errno: ENOSPC }");
    wg_harness_run_until(h, "{ event: sink.fault, nth: 3 }");
    int64_t before = count_events(h);
    wg_harness_heal(h, full_disk);
    wg_harness_inject(h, "{ fault: cluster.powerLoss, for: 2s }");
    assert_waggle_passes(h); /* heals, and runs every checker */
    assert_true(count_events(h) > before);
}

int main(void) {
    const struct CMUnitTest tests[] = {waggle_unit_test(survives_a_full_disk_and_a_power_loss)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
