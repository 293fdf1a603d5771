/* Keeps a run directory from replacing files that are not its own, and other commands from
 * replacing the files of a run directory that they read. */
#ifndef SIM_CLI_RUN_DIR_GUARD_H
#define SIM_CLI_RUN_DIR_GUARD_H

#include "sim/sweep/selection.h"

/* Whether results of these scenarios can be written to `folder` without overwriting an input or
 * one of the user's files. False after a message. */
bool cli_run_dir_may_use(const char *folder, const struct cli_selection *selection);
/* False, after a message, if the report at `path` would replace data that `--resume`, `merge` and
 * others read from the run directory `folder`. A JSON report may be its results.json. */
bool cli_run_dir_allows_report(const char *folder, const char *path, bool is_json);

/* In a folder that also holds the user's files, Waggle keeps a list of its own. This starts the
 * list unless the folder is empty or `is_ours`, and claims the files `names`, which ends with NULL.
 * False after a message. */
bool cli_out_folder_open(const char *folder, bool is_ours, const char *const *names);
/* Call before writing `path`, a file directly in `folder`. False, after a message, if it is one of
 * the user's files. */
bool cli_out_folder_claim(const char *folder, const char *path);

/* Registers a result file, or the stored data of a run directory, as input (input_files.h). */
void cli_run_dir_add_as_input(const char *path);

#endif
