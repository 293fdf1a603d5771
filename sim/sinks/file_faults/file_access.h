/* The files that a system call is about to open, create or change, wherever they are. */
#ifndef SIM_FILE_FAULTS_FILE_ACCESS_H
#define SIM_FILE_FAULTS_FILE_ACCESS_H

#include "sim/sinks/file_faults/file_operation.h"

enum sim_access_kind {
    SIM_ACCESS_OPEN, /* of an existing file; it is seen only with O_CREAT or O_TRUNC */
    SIM_ACCESS_CREATE,
    SIM_ACCESS_WRITE,
    SIM_ACCESS_DISCARD /* it is truncated, removed, renamed or replaced */
};

struct sim_file_access {
    enum sim_access_kind kind;
    char path[PATH_MAX]; /* absolute, and without symbolic links */
};

enum { SIM_ACCESSES_MAX = 2 }; /* a rename has two names */

/* `operation`: the decoded `call`. Returns the number of accesses. */
size_t sim_file_accesses(pid_t tid, const struct sim_syscall *call,
                         const struct sim_file_operation *operation,
                         struct sim_file_access ret_accesses[static SIM_ACCESSES_MAX]);
/* false: that function does not read `operation` for this call. */
bool sim_file_accesses_need_operation(const struct sim_syscall *call);

#endif
