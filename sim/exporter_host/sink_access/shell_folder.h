/* Expands ${run.folder} in a command for the shell. */
#ifndef SIM_EXPORTER_HOST_SHELL_FOLDER_H
#define SIM_EXPORTER_HOST_SHELL_FOLDER_H

#include "sim/base/text.h"

/* Appends the command to `script`, which must be run with `folder` in SIM_CHILD_FOLDER. `folder`
 * may be NULL. */
void sim_shell_expand_folder(struct text *script, const char *command, const char *folder);

#endif
