/* The command `waggle`. */
#include "reports/verdict/doubts.h"
#include "reports/verdict/verdict.h"
#include "sim/cli/cli.h"
#include "sim/os/user_setup.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* Otherwise a file would get the number of a closed stream, and output would overwrite it. Each
 * placeholder is open in the wrong direction, so using the stream still fails. */
static void occupy_closed_streams(void) {
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) {
        if (fcntl(fd, F_GETFD) < 0) {
            open("/dev/null", fd == STDIN_FILENO ? O_WRONLY : O_RDONLY);
        }
    }
}

/* Lets Waggle's own tests see which doubts they raise (docs/contributing/testing.md). */
static void log_doubts(const struct wg_notices *notices, enum wg_overview_verdict verdict) {
    const char *path = getenv("WAGGLE_DOUBT_LOG");
    FILE *log = path != nullptr ? fopen(path, "ae") : nullptr;
    if (log != nullptr) {
        fputs(verdict == WG_OVERVIEW_PASSED ? "passed" : "other", log);
        for (uint32_t i = 0; i < notices->count; i++) {
            fprintf(log, " %s", wg_doubt_row(notices->all[i].doubt)->name);
        }
        fputc('\n', log);
        fclose(log);
    }
}

int main(int argc, char **argv) {
    occupy_closed_streams();
    sim_user_setup_save();
    wg_observe_verdicts(log_doubts);
    return cli_main(argc, argv);
}
