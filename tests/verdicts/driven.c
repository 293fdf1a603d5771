/* A cmocka test that runs the scenario of its first argument to its end. With a second argument,
 * it is a waggle_unit_test. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <waggle/harness.h>

static const char *scenario;

static void with_seed(uint64_t seed) {
    struct wg_harness *h = wg_harness_start(scenario, seed);
    wg_harness_run_for(h, "1s");
    assert_waggle_passes(h);
}

static void as_usual(void **state) {
    (void)state;
    with_seed(1);
}

int main(int argc, char **argv) {
    const struct CMUnitTest usual[] = {cmocka_unit_test(as_usual)};
    const struct CMUnitTest seeded[] = {waggle_unit_test(with_seed)};
    scenario = argc > 1 ? argv[1] : "";
    return argc > 2 ? cmocka_run_group_tests(seeded, NULL, NULL)
                    : cmocka_run_group_tests(usual, NULL, NULL);
}
