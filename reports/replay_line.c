/* See replay_line.h. */
#define _GNU_SOURCE /* asprintf */
#include "reports/replay_line.h"

#include "reports/text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

char *wg_replay_line_in(const struct wg_run_result *run, const char *run_dir) {
    const char *option = run->replay == NULL ? NULL : strstr(run->replay, WG_ANSWERS_OPTION);
    char *path, *line;
    if (option == NULL || run->scenario == NULL) {
        return run->replay == NULL ? NULL : strdup(run->replay);
    }
    if (asprintf(&path, "%s/runs/%s/%" PRIu64 "/" WG_ANSWERS_FILE, run_dir, run->scenario,
                 run->seed) < 0) {
        abort();
    }
    char *word = wg_shell_word(path);
    int kept = (int)(option - run->replay);
    if (asprintf(&line, "%.*s" WG_ANSWERS_OPTION "%s", kept, run->replay, word) < 0) {
        abort();
    }
    free(word);
    free(path);
    return line;
}
