/* The files that this process was given to read, so that no command overwrites its own input.
 * Readers register a file; writers ask before they replace one. Files are recognised by device and
 * inode, so links and other spellings of a path make no difference. */
#ifndef SIM_OS_INPUT_FILES_H
#define SIM_OS_INPUT_FILES_H

#include <stdbool.h>

/* Registers a regular file; anything else is ignored. Preserves errno. */
void sim_input_add(const char *path);
/* The same for an open file, such as a redirected standard input. */
void sim_input_add_descriptor(int descriptor);
/* Whether `path` is a registered file. */
bool sim_input_is(const char *path);
/* The path of a registered file below `folder`, or NULL. */
const char *sim_input_below(const char *folder);
/* False, after a message on stderr, if `path` is a registered file. */
bool sim_input_allows_writing(const char *path);

#endif
