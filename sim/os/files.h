/* Whole files and folders. What fails leaves errno set and says nothing. */
#ifndef SIM_CLI_FILES_H
#define SIM_CLI_FILES_H

#include "sim/os/scratch.h"

#include <stdbool.h>
#include <stddef.h>

/* By printf, of any length; to be freed. */
char *cli_text(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Of a regular file; to be freed. NULL and length 0 if it cannot be read. */
void *cli_file_bytes(const char *path, size_t *ret_len);
/* The file is the old one or the new one, never a part. */
bool cli_replace_file(const char *path, const void *bytes, size_t len);
/* The same, but an input of the command stays: a message and false, unless it has these bytes. */
bool cli_replace_unless_input(const char *path, const void *bytes, size_t len);
/* mkdir -p */
bool cli_make_folders(const char *path);
/* Creates the folders in which that file is to be written. */
bool cli_make_parent_folders(const char *path);
/* Regular files and folders; a folder that does not exist has none. */
bool cli_copy_folder(const char *from, const char *to);
/* Those in the folder whose names match as in a shell. */
void cli_remove_files(const char *folder, const char *pattern);

#endif
