/* The progress line of a long run. */
#include "sim/sweep/progress.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define MINUTE INT64_C(60000000000)

/* What is shown after 100 real minutes of the first of two runs. */
static void expect_line(int64_t virtual_ns, double share, const char *wanted) {
    char line[200] = "";
    struct cli_progress progress;
    FILE *capture = tmpfile();
    int saved = dup(STDERR_FILENO);
    dup2(fileno(capture), STDERR_FILENO);
    cli_progress_start(&progress, 2, false);
    progress.started_ns = progress.shown_ns = progress.started_ns - 100 * MINUTE;
    cli_progress_update(&progress, 0, 0,
                        (struct cli_running){share, progress.started_ns, virtual_ns, 600 * MINUTE});
    dup2(saved, STDERR_FILENO);
    close(saved);
    rewind(capture);
    assert_non_null(fgets(line, sizeof line, capture));
    fclose(capture);
    assert_non_null(strstr(line, wanted));
}

static void shows_virtual_time_and_time_left(void **state) {
    (void)state;
    expect_line(300 * MINUTE, 0.5, "at 5:00:00 of 10:00:00, about 5:0");
    expect_line(610 * MINUTE, 1, "at 10:10:00, verifying, about 1:4");
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(shows_virtual_time_and_time_left)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
