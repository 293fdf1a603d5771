/* See replay_line.h. */
#define _GNU_SOURCE /* asprintf */
#include "reports/findings/replay_line.h"

#include "reports/text.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Replaces the word for that file of the run's folder, if the line has it, and frees the line. */
static char *locate(char *line, const struct wg_run_result *run, const char *run_dir,
                    const char *file) {
    char *stored, *path, *located;
    if (asprintf(&stored, WG_STORED_ANSWERS "%s/%" PRIu64 "/%s", run->scenario, run->seed, file) <
            0 ||
        asprintf(&path, "%s/%s", run_dir, stored) < 0) {
        sim_out_of_memory();
    }
    const char *option =
        strcmp(file, WG_ANSWERS_FILE) == 0 ? strstr(line, WG_ANSWERS_OPTION) : NULL;
    const char *from = option != NULL ? option + strlen(WG_ANSWERS_OPTION) : strstr(line, stored);
    if (from != NULL) {
        char *word = wg_shell_word(path);
        if (asprintf(&located, "%.*s%s%s", (int)(from - line), line, word,
                     option != NULL ? "" : from + strlen(stored)) < 0) {
            sim_out_of_memory();
        }
        free(word);
        free(line);
        line = located;
    }
    free(path);
    free(stored);
    return line;
}

char *wg_replay_line_in(const struct wg_run_result *run, const char *run_dir) {
    char *line = run->replay == NULL ? NULL : strdup(run->replay);
    if (line == NULL || run->scenario == NULL) {
        return line;
    }
    line = run->drawn ? locate(line, run, run_dir, WG_DRAWN_FILE) : line;
    return locate(line, run, run_dir, WG_ANSWERS_FILE);
}
