/* Starts child processes under ptrace and stops them, their threads and their children before each
 * operation on the files below one folder. What they do there is kept in a crash model.
 *
 * All functions are called from one thread, and only one tracer has processes at a time. Traced
 * processes make progress only while sim_tracer_next is being called. */
#ifndef SIM_FILE_FAULTS_TRACER_H
#define SIM_FILE_FAULTS_TRACER_H

#include "sim/os/child_process.h"
#include "sim/sinks/file_faults/crash_model.h"
#include "sim/sinks/file_faults/file_access.h"

#include <sys/socket.h>

/* A thread that waits before an operation. */
struct sim_file_stop {
    uint64_t id;
    const void *owner; /* as given to sim_tracer_start */
    struct sim_file_operation operation;
};

struct sim_tracer {
    char *folder; /* without symbolic links */
    int fd;       /* readable when sim_tracer_next has work */
    struct sim_crash_model model;
    struct sim_fdinfo fdinfo;
    uint64_t stops;      /* operations so far, without locks */
    uint64_t last_id;    /* of a stop */
    uint32_t processes;  /* started and not yet ended */
    bool is_refused;     /* the system does not allow tracing */
    bool has_mapping;    /* a file was mapped for writing */
    bool has_async_io;   /* io_submit was called */
    bool swaps_outside;  /* a name was exchanged with one outside the folder */
    bool has_more;       /* there may be work although `fd` is not readable */
    bool blocked_signal; /* SIGCHLD, which is unblocked at the end */
    /* Set by the user, or NULL: the error with which a connection fails, or 0. It may
     * instead change the address within its family; the process's memory then keeps the new one. */
    int (*forbids)(void *ctx, const void *owner, struct sim_connection *connection);
    /* Likewise: whether an access to a file, in the folder or elsewhere, fails with EACCES. */
    bool (*protects)(void *ctx, const void *owner, const struct sim_file_access *access);
    void *ctx;
};

void sim_tracer_init(struct sim_tracer *tracer, const char *folder);
/* All processes must have been ended, or be without an owner. */
void sim_tracer_done(struct sim_tracer *tracer);

/* As sim_child_start. If tracing is refused, the process is started without it. */
pid_t sim_tracer_start(struct sim_tracer *tracer, struct sim_child_options options,
                       const void *owner);
/* As sim_child_end, for any child. Also kills traced processes that have left its group.
 * `tracer` may be NULL for a process that has no owner. */
int sim_tracer_end(struct sim_tracer *tracer, pid_t pid);
/* Frees the process's threads for another tracer. Repeat it, and sim_tracer_next, until it returns
 * true. Afterwards, system calls that would have been stopped fail with ENOSYS. */
bool sim_tracer_detach(pid_t pid);
/* A process without an owner (NULL) outlives this tracer, and a later one can give it a new one. */
void sim_tracer_set_owner(struct sim_tracer *tracer, pid_t pid, const void *owner);
/* Whether the process is traced and, since it got its owner, has changed no file in the folder and
 * connected to no other port. */
bool sim_tracer_uses_only(pid_t pid, uint16_t port);
/* Until this process has an owner again, it can neither connect nor change a file. */
void sim_tracer_fence(pid_t pid);
/* Whether a living process with an owner has changed a file in the folder, or has one open. */
bool sim_tracer_is_in_use(const struct sim_tracer *tracer);

/* Lets threads go on until one is about to make an operation, which then waits for
 * sim_tracer_release. false: none is. Does not block. */
bool sim_tracer_next(struct sim_tracer *tracer, struct sim_file_stop *ret_stop);
/* false once the stop has been released, or its thread has died. */
bool sim_tracer_is_waiting(const struct sim_tracer *tracer, const struct sim_file_stop *stop);
/* The operation fails with `error` if that is not 0, else it is executed, in part if `is_short`.
 * A sync is only noted in the model. */
void sim_tracer_release(struct sim_tracer *tracer, const struct sim_file_stop *stop, int error,
                        bool is_short);

#endif
