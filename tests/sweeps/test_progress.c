/* The progress line of a long run. */
#include "sim/sweep/progress.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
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

/* The number of columns that the same line takes on a terminal. */
static size_t width_on_terminal(unsigned short columns, char *line, size_t size) {
    int terminal = posix_openpt(O_RDWR | O_NOCTTY);
    assert_true(terminal >= 0 && grantpt(terminal) == 0 && unlockpt(terminal) == 0);
    int screen = open(ptsname(terminal), O_RDWR | O_NOCTTY), saved = dup(STDERR_FILENO);
    assert_int_equal(ioctl(screen, TIOCSWINSZ, &(struct winsize){.ws_col = columns}), 0);
    struct cli_progress progress;
    dup2(screen, STDERR_FILENO);
    cli_progress_start(&progress, 2, false);
    progress.started_ns = progress.shown_ns = progress.started_ns - 100 * MINUTE;
    cli_progress_update(&progress, 0, 0,
                        (struct cli_running){0.5, progress.started_ns, 300 * MINUTE, 600 * MINUTE});
    fputc('\n', stderr);
    dup2(saved, STDERR_FILENO);
    FILE *in = fdopen(terminal, "r");
    assert_non_null(fgets(line, (int)size, in));
    close(saved);
    close(screen);
    fclose(in);
    return strcspn(line + 1, "\r\n");
}

static void never_wraps_on_a_terminal(void **state) {
    (void)state;
    char line[200];
    assert_in_range(width_on_terminal(80, line, sizeof line), 60, 79);
    assert_non_null(strstr(line, " left"));
    assert_in_range(width_on_terminal(40, line, sizeof line), 30, 39);
    assert_in_range(width_on_terminal(160, line, sizeof line), 100, 159);
    assert_non_null(strstr(line, "[#######......................."));
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(shows_virtual_time_and_time_left),
                                       cmocka_unit_test(never_wraps_on_a_terminal)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
