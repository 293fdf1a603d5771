/* The engine's disk port over a real data directory with its folders, for `waggle restore`. */
#ifndef SIM_CLI_TREE_DISK_H
#define SIM_CLI_TREE_DISK_H

#include "waggle/env.h"

/* Makes the directory if there is none, and sets env->disk. False after a complaint. One at a time.
 * Folders are made for files, and go with the last one. Empty ones that were there are listed with
 * '/' at the end and can be removed. `lost+found`, which file systems make, is never listed. */
bool cli_tree_disk_open(struct wg_env *env, const char *dir);
void cli_tree_disk_close(struct wg_env *env);

#endif
