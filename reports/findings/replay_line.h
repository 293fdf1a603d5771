/* The command that reproduces a run.
 *
 * Stored results name a recording or a drawn scenario relative to their run directory, so that they
 * do not depend on where that is. Reports name them relative to the working directory, so that the
 * command can be pasted. */
#ifndef WG_REPORTS_REPLAY_LINE_H
#define WG_REPORTS_REPLAY_LINE_H

#include "reports/result.h"

/* Precedes each key in which the run differs from its file. */
#define WG_SET_OPTION " --set "
/* The last option of the command, if the run needs a recording. */
#define WG_ANSWERS_OPTION " --answers "
#define WG_ANSWERS_FILE "answers.bin"
/* How the path of a recording begins in stored results. */
#define WG_STORED_ANSWERS "runs/"

/* `run->replay` with its files in `run_dir`; NULL if that is NULL. The caller frees it. */
char *wg_replay_line_in(const struct wg_run_result *run, const char *run_dir);

#endif
