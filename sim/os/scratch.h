/* Temporary folders. What fails leaves errno set and prints nothing. */
#ifndef SIM_OS_SCRATCH_H
#define SIM_OS_SCRATCH_H

/* TMPDIR, or the system's default. */
const char *sim_scratch_root(void);
/* The absolute path of a new folder below it, to be freed; or NULL. */
char *cli_scratch_folder(void);
/* With all its contents. Links are not followed. */
void cli_remove_folder(const char *path);

#endif
