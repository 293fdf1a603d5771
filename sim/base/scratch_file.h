/* The file behind scratch.h. Every failure ends the process through sim_limit_reached. */
#ifndef SIM_BASE_SCRATCH_FILE_H
#define SIM_BASE_SCRATCH_FILE_H

#include <stddef.h>
#include <stdint.h>

/* WAGGLE_SCRATCH; else TMPDIR or /tmp; but /var/tmp if that folder is kept in memory. */
const char *sim_scratch_directory(void);
/* Another such file, which belongs to the caller. Only this function returns failure, as -1. */
int sim_scratch_file_open(void);
/* Creates the file if necessary. */
void sim_scratch_file_write(uint64_t offset, const void *bytes, size_t size);
void sim_scratch_file_read(uint64_t offset, void *ret_bytes, size_t size);
void sim_scratch_file_close(void);

#endif
