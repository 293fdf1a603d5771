/* Temporary folders. What fails leaves errno set and prints nothing. */
#ifndef SIM_OS_SCRATCH_H
#define SIM_OS_SCRATCH_H

/* TMPDIR, or the system's default. */
const char *sim_scratch_root(void);
/* The absolute path of a new folder below it, to be freed; or NULL. */
char *cli_scratch_folder(void);
/* A process that is killed cannot remove its folders. So its parent makes a tag, the process puts
 * that into their names, and the parent removes what is left. */
#define SIM_SCRATCH_TAG_BYTES 13
void sim_scratch_make_tag(char tag[static SIM_SCRATCH_TAG_BYTES]);
void sim_scratch_use_tag(const char *tag);
void sim_scratch_remove_tagged(const char *tag);
/* With all its contents. Links are not followed. */
void cli_remove_folder(const char *path);

#endif
