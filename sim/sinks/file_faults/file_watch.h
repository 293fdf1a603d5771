/* Shows a parent each access to a file that the tracer would show it (file_access.h), for a child
 * that cannot be traced because LeakSanitizer or a debugger must attach to it. The kernel holds
 * such a system call of the child, its threads and its children until the parent has responded. */
#ifndef SIM_FILE_FAULTS_FILE_WATCH_H
#define SIM_FILE_FAULTS_FILE_WATCH_H

#include "sim/sinks/file_faults/file_access.h"

struct sim_file_watch {
    int fd; /* readable when a call waits; -1 if the system does not allow watching */
    struct sim_fdinfo fdinfo;
    /* Set by the user. */
    const char *folder; /* without symbolic links; accesses below it need not be shown */
    bool (*protects)(void *ctx, const struct sim_file_access *access); /* it fails with EACCES */
    void *ctx;
};

/* As fork. The child is watched from then on. */
pid_t sim_file_watch_fork(struct sim_file_watch *watch);
/* Responds to one call. Use it only when `fd` is readable. */
void sim_file_watch_serve(struct sim_file_watch *watch);

#endif
