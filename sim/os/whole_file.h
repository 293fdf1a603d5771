/* Keeps a file that was written in place from being left incomplete, as on a full disk. */
#ifndef SIM_OS_WHOLE_FILE_H
#define SIM_OS_WHOLE_FILE_H

#include <stdbool.h>
#include <stdio.h>

/* Ends the writing of `path` through `out`, which is NULL if fopen failed. A regular file that was
 * not written completely is removed. After a failure, errno is set. */
bool sim_close_or_remove(FILE *out, const char *path);

#endif
