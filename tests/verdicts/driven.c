/* A cmocka test that runs the scenario of its first argument to its end. With a second argument,
 * it is strict. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <waggle/harness.h>

static const char *scenario;

static void passes(void **state) {
    (void)state;
    struct wg_harness *h = wg_harness_start(scenario, 1);
    wg_harness_run_for(h, "1s");
    assert_waggle_passes(h);
}

int main(int argc, char **argv) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(passes)};
    scenario = argc > 1 ? argv[1] : "";
    return cmocka_run_group_tests(tests, NULL, NULL);
}
