/* The command that reproduces a run. Its paths are relative to the working directory, so that it
 * can be pasted from any report. */
#ifndef WG_REPORTS_REPLAY_LINE_H
#define WG_REPORTS_REPLAY_LINE_H

#include "reports/result.h"

/* The last option of the command, if the run needs a recording. */
#define WG_ANSWERS_OPTION " --answers "
#define WG_ANSWERS_FILE "answers.bin"

/* Makes `run->replay` name the recording in `run_dir`, which may have been moved or merged since
 * the run. A command without a recording is left unchanged. */
void wg_replay_line_relocate(struct wg_run_result *run, const char *run_dir);

#endif
