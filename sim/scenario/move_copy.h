/* Adapts a kept or shrunk scenario (origin.h) to the folder into which it has been copied. */
#ifndef SIM_SCENARIO_MOVE_COPY_H
#define SIM_SCENARIO_MOVE_COPY_H

/* The text of that file as Waggle would have written it there from this working directory: only
 * the beginning of its relative paths changes. NULL if it has no `origin.workingDirectory` or
 * cannot be read. The caller frees it. */
char *sim_moved_copy_text(const char *path);

#endif
