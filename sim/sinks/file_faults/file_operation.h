/* What a system call is about to do to the files below one folder, or to one elsewhere. */
#ifndef SIM_FILE_FAULTS_FILE_OPERATION_H
#define SIM_FILE_FAULTS_FILE_OPERATION_H

#include "sim/sinks/file_faults/tracee.h"

#include <sys/stat.h>

enum sim_file_kind {
    SIM_FILE_CREATE,
    SIM_FILE_WRITE,
    SIM_FILE_TRUNCATE,
    SIM_FILE_ALLOCATE,
    SIM_FILE_SYNC,
    SIM_FILE_RENAME,
    SIM_FILE_UNLINK,
    SIM_FILE_MKDIR,
    SIM_FILE_LINK,
    SIM_FILE_LOCK, /* of SQLite (sqlite_locks.h); it changes nothing */
    /* The following are no operations that faults can hit, but the tracer takes note of them. */
    SIM_FILE_MAP,
    SIM_FILE_REDIRECT,
    SIM_FILE_SUBMIT,
    SIM_FILE_NONE
};

struct sim_file_operation {
    enum sim_file_kind kind;
    char path[PATH_MAX];   /* of a rename: the new name; empty for a sync of everything */
    char from[PATH_MAX];   /* the old name of a rename or a link; empty if it is outside */
    char handle[PATH_MAX]; /* a path that leads to the file even if it has been renamed */
    struct stat inode;     /* of a write or an allocation: its file */
    int64_t offset;        /* of a write or a sync; -1 appends */
    int64_t bytes;         /* of a write or a sync; the new length of a truncation */
    bool is_outside;       /* no fault hits it, but its file may yet enter the folder */
    bool is_hard_link;
    bool moves_out;        /* an unlink that is a rename to a place outside */
    bool is_synchronous;   /* a write that syncs what it writes */
    bool exchanges;        /* a rename that swaps two names */
    bool can_fail;         /* the call has a way to report an error */
    bool needs_space;      /* it can fail with ENOSPC */
    bool can_be_short;
    bool excludes_readers; /* a lock for a commit; any other excludes only writers */
    struct sim_syscall shortened; /* if it can be short: a call that writes the first part only */
};

/* `folder` is absolute and has no symbolic links. A call that is going to change nothing, such as
 * the unlink of a missing file, is SIM_FILE_NONE. */
void sim_file_decode(pid_t tid, const struct sim_syscall *call, const char *folder,
                     struct sim_fdinfo *fdinfo, struct sim_file_operation *ret_operation);
/* "write of 4096 bytes to sink.db-journal", in ASCII. */
void sim_file_describe(const struct sim_file_operation *operation, const char *folder, char *text,
                       size_t size);

#endif
