/* The life of traced threads. A seccomp filter stops them at the calls of syscall_table.c, and
 * SIGCHLD, read from a descriptor, says that one has stopped.
 *
 * The filter ignores writes to descriptors 1 and 2. A process that redirects one of them to a file
 * in the folder, as a shell does, is therefore stopped at every system call from then on. */
#include "sim/sinks/file_faults/tracer.h"

#include "sim/base/memory.h"
#include "sim/os/full_disk.h"
#include "sim/sinks/file_faults/model_updates.h"
#include "sim/sinks/file_faults/sqlite_locks.h"
#include "sim/sinks/file_faults/syscall_table.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define OPTIONS                                                                                    \
    (PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK |    \
     PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC | PTRACE_O_EXITKILL)
#define SYSCALL_STOP (SIGTRAP | 0x80)
#define STOPS_PER_TURN 64 /* so that a busy thread cannot keep the caller from other work */

/* An operation whose result the model needs. */
struct running {
    struct sim_file_operation operation;
    int replaced; /* by a rename, or -1 */
    bool is_short;
};

struct sim_task {
    struct sim_task *next;
    pid_t tid;
    pid_t root; /* the process that was started; 0 until its parent has reported it */
    const void *owner;
    bool has_started;     /* its first stop has been seen */
    bool has_written;     /* of a root: it or a descendant has changed or mapped a file */
    int32_t peer;         /* of a root: the port that it has connected to; 0 = none, -1 = several */
    bool is_fenced;       /* of a root */
    bool is_leaving;      /* it is detached at its next SIGSTOP */
    bool has_left;        /* of a root: its main thread has been detached */
    bool stops_always;    /* at every system call */
    uint64_t waits_at;    /* id of a stop, or 0 */
    struct sim_syscall call;
    struct running *running;
    struct sim_busy_wait busy_wait;
};

/* ptrace ties threads to this process, not to one of its tracers. */
static struct sim_task *tasks;

static struct sim_task *find(pid_t tid) {
    struct sim_task *task = tasks;
    while (task != NULL && task->tid != tid) {
        task = task->next;
    }
    return task;
}

static struct sim_task *find_or_add(pid_t tid) {
    struct sim_task *task = find(tid);
    if (task == NULL) {
        task = sim_must_alloc(sizeof *task);
        *task = (struct sim_task){.next = tasks, .tid = tid};
        tasks = task;
    }
    return task;
}

static void end_running(struct sim_task *task) {
    if (task->running != NULL && task->running->replaced >= 0) {
        close(task->running->replaced);
    }
    free(task->running);
    task->running = NULL;
}

static void remove_task(struct sim_tracer *tracer, struct sim_task *task) {
    struct sim_task **link = &tasks;
    while (*link != task) {
        link = &(*link)->next;
    }
    *link = task->next;
    /* The outcome of a running operation is unknown, so nothing before it can be undone. */
    if (tracer != NULL && task->running != NULL) {
        sim_crash_model_commit_names(&tracer->model);
    }
    end_running(task);
    free(task);
}

static void resume(const struct sim_task *task, int signal) {
    bool wants_result =
        task->stops_always || task->running != NULL || sim_busy_wait_is_on(&task->busy_wait);
    sim_ptrace(wants_result ? PTRACE_SYSCALL : PTRACE_CONT, task->tid, 0, (uintptr_t)signal);
}

/* --- start and end ---------------------------------------------------------------------------- */

void sim_tracer_init(struct sim_tracer *tracer, const char *folder) {
    sigset_t child, before;
    sigemptyset(&child);
    sigaddset(&child, SIGCHLD);
    sigprocmask(SIG_BLOCK, &child, &before);
    *tracer = (struct sim_tracer){.folder = realpath(folder, NULL),
                                  .fd = signalfd(-1, &child, SFD_NONBLOCK | SFD_CLOEXEC),
                                  .blocked_signal = sigismember(&before, SIGCHLD) == 0};
    tracer->is_refused = tracer->folder == NULL || tracer->fd < 0;
    sim_unsynced_settle_outside(&tracer->model.data);
}

void sim_tracer_done(struct sim_tracer *tracer) {
    sigset_t child;
    for (struct sim_task *task = tasks, *next; task != NULL; task = next) {
        next = task->next;
        /* One without a root stays: its parent, in an idle process, may still report it. */
        if (task->owner != NULL) {
            remove_task(tracer, task);
        } else {
            end_running(task);
        }
    }
    sim_crash_model_free(&tracer->model);
    sim_fdinfo_close(&tracer->fdinfo);
    free(tracer->folder);
    close(tracer->fd);
    sigemptyset(&child);
    sigaddset(&child, SIGCHLD);
    if (tracer->blocked_signal) {
        sigprocmask(SIG_UNBLOCK, &child, NULL);
    }
}

static bool become_traced(void) {
    return sim_ptrace(PTRACE_TRACEME, 0, 0, 0) == 0 && sim_syscall_filter_install();
}

/* The child stops after its exec, before it has made any call that the filter stops. */
static bool attach(pid_t pid) {
    struct __ptrace_syscall_info info;
    uint64_t no_signals = 0;
    siginfo_t stop;
    while (waitid(P_PID, (id_t)pid, &stop, WEXITED | WSTOPPED | WNOWAIT) < 0 && errno == EINTR) {
    }
    return sim_ptrace(PTRACE_SETOPTIONS, pid, 0, OPTIONS) == 0 &&
           sim_ptrace(PTRACE_GET_SYSCALL_INFO, pid, sizeof info, (uintptr_t)&info) > 0 &&
           sim_ptrace(PTRACE_SETSIGMASK, pid, sizeof no_signals, (uintptr_t)&no_signals) == 0;
}

pid_t sim_tracer_start(struct sim_tracer *tracer, struct sim_child_options options,
                       const void *owner) {
    options.become_traced = become_traced;
    pid_t pid = tracer->is_refused ? -1 : sim_child_start(&options);
    if (pid > 0 && attach(pid)) {
        struct sim_task *task = find_or_add(pid);
        task->root = pid;
        task->owner = owner;
        task->has_started = true;
        tracer->processes++;
        resume(task, 0);
        return pid;
    }
    if (pid > 0) {
        sim_child_end(pid);
    }
    options.become_traced = NULL;
    pid = sim_child_start(&options);
    tracer->is_refused |= pid > 0; /* otherwise the program is at fault */
    return pid;
}

bool sim_tracer_detach(pid_t pid) {
    bool has_left = true;
    for (struct sim_task *task = tasks; task != NULL; task = task->next) {
        bool is_thread = task->root == pid && syscall(SYS_tgkill, pid, task->tid, 0) == 0;
        if (is_thread && task->has_started && !task->is_leaving) {
            task->is_leaving = syscall(SYS_tgkill, pid, task->tid, SIGSTOP) == 0;
        }
        has_left = has_left && (!is_thread || task->has_left);
    }
    return has_left;
}

static bool has_ended(const siginfo_t *info) {
    return info->si_code != CLD_TRAPPED && info->si_code != CLD_STOPPED;
}

/* Removes those that have ended, except for the processes that were started: sim_child_end reaps
 * them. A thread whose number another thread has taken over in an exec is gone without a report. */
static void reap(struct sim_tracer *tracer) {
    for (struct sim_task *task = tasks, *next; task != NULL; task = next) {
        siginfo_t info = {.si_pid = 0};
        int options = WEXITED | WNOHANG | __WALL;
        next = task->next;
        if (task->tid == task->root) {
            continue;
        }
        if (waitid(P_PID, (id_t)task->tid, &info, options | WNOWAIT) != 0 ||
            (info.si_pid != 0 && has_ended(&info) &&
             waitid(P_PID, (id_t)task->tid, &info, options) == 0)) {
            remove_task(tracer, task);
        }
    }
}

static bool kill_descendants(pid_t root) {
    bool has_any = false;
    for (const struct sim_task *task = tasks; task != NULL; task = task->next) {
        if (task->root == root && task->tid != root) {
            kill(task->tid, SIGKILL); /* not reaped yet, so nobody else has the number */
            has_any = true;
        }
    }
    return has_any;
}

int sim_tracer_end(struct sim_tracer *tracer, pid_t pid) {
    int status = sim_child_end(pid);
    struct sim_task *root = find(pid);
    if (root == NULL) {
        return status;
    }
    if (tracer != NULL && root->owner != NULL) {
        tracer->processes--;
    }
    remove_task(tracer, root);
    for (reap(tracer); kill_descendants(pid); reap(tracer)) {
        poll(NULL, 0, 1);
    }
    return status;
}

void sim_tracer_set_owner(struct sim_tracer *tracer, pid_t pid, const void *owner) {
    for (struct sim_task *task = tasks; task != NULL; task = task->next) {
        if (task->root == pid) {
            task->owner = owner;
            task->has_written = task->is_fenced = false;
            task->peer = 0;
        }
    }
    if (find(pid) == NULL) {
        tracer->is_refused = true;
    } else {
        tracer->processes = owner == NULL ? tracer->processes - 1 : tracer->processes + 1;
    }
    tracer->has_more = true; /* it may have stopped while nobody was listening */
}

bool sim_tracer_uses_only(pid_t pid, uint16_t port) {
    const struct sim_task *root = find(pid);
    return root != NULL && !root->has_written && (root->peer == 0 || root->peer == port);
}

void sim_tracer_fence(pid_t pid) {
    struct sim_task *root = find(pid);
    if (root != NULL) {
        root->is_fenced = true;
    }
}

static bool is_fenced(const struct sim_task *task) {
    const struct sim_task *root = task->owner == NULL ? find(task->root) : NULL;
    return root != NULL && root->is_fenced;
}

bool sim_tracer_is_in_use(const struct sim_tracer *tracer) {
    for (const struct sim_task *task = tasks; task != NULL; task = task->next) {
        if (task->owner != NULL &&
            (task->has_written || sim_tracee_has_open(task->tid, tracer->folder))) {
            return true;
        }
    }
    return false;
}

/* --- operations ------------------------------------------------------------------------------- */

static void note_result(struct sim_tracer *tracer, struct sim_task *task, int64_t result) {
    struct running *running = task->running;
    const struct sim_file_operation *operation = &running->operation;
    if (running->is_short) {
        sim_tracee_restore(task->tid, &task->call);
    }
    if (result >= 0) {
        sim_model_after(&tracer->model, operation, result, running->replaced);
        running->replaced = -1;
    } else if (!operation->is_outside) {
        sim_stop_if_no_space((int)-result, tracer->folder);
    }
    end_running(task);
}

/* A real lack of space must not look like a failure of the exporter. */
static bool may_fill_disk(const struct sim_tracer *tracer,
                          const struct sim_file_operation *operation) {
    return !operation->is_outside &&
           (operation->kind == SIM_FILE_WRITE || operation->kind == SIM_FILE_ALLOCATE) &&
           sim_disk_lacks_space(tracer->folder, (uint64_t)operation->bytes);
}

static void begin(struct sim_tracer *tracer, struct sim_task *task,
                  const struct sim_file_operation *operation, bool is_short) {
    if (sim_model_before(&tracer->model, tracer->folder, operation) || is_short ||
        may_fill_disk(tracer, operation)) {
        bool takes_name = operation->kind == SIM_FILE_RENAME || operation->kind == SIM_FILE_UNLINK;
        task->running = sim_must_alloc(sizeof *task->running);
        *task->running = (struct running){
            *operation, takes_name ? sim_crash_model_keep(operation->path) : -1, is_short};
    }
}

static struct sim_task *waiting_at(uint64_t id) {
    struct sim_task *task = tasks;
    while (task != NULL && task->waits_at != id) {
        task = task->next;
    }
    return task;
}

bool sim_tracer_is_waiting(const struct sim_tracer *tracer, const struct sim_file_stop *stop) {
    (void)tracer;
    return waiting_at(stop->id) != NULL;
}

void sim_tracer_release(struct sim_tracer *tracer, const struct sim_file_stop *stop, int error,
                        bool is_short) {
    const struct sim_file_operation *operation = &stop->operation;
    struct sim_task *task = waiting_at(stop->id);
    if (task == NULL) {
        return;
    }
    task->waits_at = 0;
    if (operation->kind == SIM_FILE_LOCK) {
        if (error != 0) {
            sim_busy_wait_begin(&task->busy_wait, operation->excludes_readers);
        }
    } else if (error == 0) {
        begin(tracer, task, operation, is_short);
    } else {
        sim_model_failed(&tracer->model, tracer->folder, operation);
    }
    if (error != 0 || operation->kind == SIM_FILE_SYNC) {
        sim_tracee_skip(task->tid, -error);
    } else if (is_short) {
        sim_tracee_replace(task->tid, &operation->shortened);
    }
    resume(task, 0);
}

static void note_writer(const struct sim_task *task) {
    struct sim_task *root = find(task->root);
    if (root != NULL) {
        root->has_written = true;
    }
}

static bool is_protected(const struct sim_tracer *tracer, const struct sim_task *task,
                         const struct sim_file_operation *operation) {
    struct sim_file_access accesses[SIM_ACCESSES_MAX];
    size_t count = tracer->protects == NULL
                       ? 0
                       : sim_file_accesses(task->tid, &task->call, operation, accesses);
    for (size_t i = 0; i < count; i++) {
        if (tracer->protects(tracer->ctx, task->owner, &accesses[i])) {
            return true;
        }
    }
    return false;
}

static bool hold(struct sim_tracer *tracer, struct sim_task *task, struct sim_file_stop *stop) {
    stop->id = task->waits_at = ++tracer->last_id;
    stop->owner = task->owner;
    return true;
}

/* Returns whether the thread waits at an operation. */
static bool on_entry(struct sim_tracer *tracer, struct sim_task *task, struct sim_file_stop *stop) {
    const struct sim_file_operation *operation = &stop->operation;
    sim_file_decode(task->tid, &task->call, tracer->folder, &tracer->fdinfo, &stop->operation);
    if (operation->kind < SIM_FILE_MAP && is_fenced(task)) {
        sim_tracee_skip(task->tid, -EIO);
        return false;
    }
    if (is_protected(tracer, task, operation)) {
        sim_tracee_skip(task->tid, -EACCES);
        return false;
    }
    if (operation->is_outside && operation->kind != SIM_FILE_NONE) {
        task->stops_always |= operation->kind == SIM_FILE_REDIRECT && operation->is_synchronous;
        begin(tracer, task, operation, false);
        return false;
    }
    switch (operation->kind) {
    case SIM_FILE_MAP:
        note_writer(task);
        tracer->has_mapping = true;
        begin(tracer, task, operation, false);
        return false;
    case SIM_FILE_LOCK:
        if (sim_busy_wait_continues(&task->busy_wait, operation->excludes_readers)) {
            sim_tracee_skip(task->tid, -EAGAIN);
            return false;
        }
        return hold(tracer, task, stop);
    case SIM_FILE_REDIRECT:
        task->stops_always = true;
        return false;
    case SIM_FILE_SUBMIT:
        tracer->has_async_io = true;
        return false;
    case SIM_FILE_NONE:
        return false;
    default:
        note_writer(task);
        tracer->swaps_outside |= operation->kind == SIM_FILE_RENAME && operation->exchanges &&
                                 operation->from[0] == '\0';
        tracer->stops++;
        return hold(tracer, task, stop);
    }
}

/* IPv6 has the port in the same place. The C library asks nscd for the names of users and hosts. */
static void note_peer(const struct sim_task *task, const struct sockaddr_storage *address) {
    struct sim_task *root = find(task->root);
    if (root != NULL && (address->ss_family == AF_INET || address->ss_family == AF_INET6)) {
        int32_t port = ntohs(((const struct sockaddr_in *)address)->sin_port);
        root->peer = root->peer == 0 || root->peer == port ? port : -1;
    } else if (root != NULL && address->ss_family == AF_UNIX &&
               memmem(address, sizeof *address, "/nscd/", strlen("/nscd/")) == NULL) {
        root->peer = -1;
    }
}

static int error_of_connection(const struct sim_tracer *tracer, const struct sim_task *task,
                               const struct sim_connection *asked) {
    struct sim_connection chosen = *asked;
    int error = tracer->forbids == NULL ? 0 : tracer->forbids(tracer->ctx, task->owner, &chosen);
    return error != 0 || sim_tracee_redirect(&task->call, asked, &chosen) ? error : EACCES;
}

static void on_connect(const struct sim_tracer *tracer, const struct sim_task *task) {
    struct sim_connection connection;
    int error = is_fenced(task) ? ECONNREFUSED : 0;
    if (error == 0 && sim_tracee_connection(task->tid, &task->call, &connection)) {
        note_peer(task, &connection.address);
        error = error_of_connection(tracer, task, &connection);
    }
    if (error != 0) {
        sim_tracee_skip(task->tid, -error);
    }
}

static bool is_unfiltered_write(const struct sim_syscall *call) {
    return (call->number == SYS_write || call->number == SYS_writev) &&
           ((int)call->args[0] == STDOUT_FILENO || (int)call->args[0] == STDERR_FILENO);
}

static bool on_syscall(struct sim_tracer *tracer, struct sim_task *task,
                       struct sim_file_stop *stop) {
    struct __ptrace_syscall_info info = {.op = PTRACE_SYSCALL_INFO_NONE};
    sim_ptrace(PTRACE_GET_SYSCALL_INFO, task->tid, sizeof info, (uintptr_t)&info);
    if (info.op == PTRACE_SYSCALL_INFO_EXIT && task->running != NULL) {
        note_result(tracer, task, info.exit.rval);
    }
    if (info.op != PTRACE_SYSCALL_INFO_ENTRY && info.op != PTRACE_SYSCALL_INFO_SECCOMP) {
        return false;
    }
    task->call.number = (long)info.entry.nr; /* `seccomp` has the same layout */
    for (int i = 0; i < 6; i++) {
        task->call.args[i] = info.entry.args[i];
    }
    if (info.op == PTRACE_SYSCALL_INFO_ENTRY && sim_busy_wait_is_on(&task->busy_wait) &&
        sim_busy_wait_skips(&task->busy_wait, task->tid, &task->call)) {
        sim_tracee_skip(task->tid, 0);
        return false;
    }
    if (info.op == PTRACE_SYSCALL_INFO_SECCOMP && task->call.number == SYS_connect) {
        on_connect(tracer, task);
        return false;
    }
    return (info.op == PTRACE_SYSCALL_INFO_SECCOMP ||
            (task->stops_always && is_unfiltered_write(&task->call))) &&
           on_entry(tracer, task, stop);
}

/* --- stops ------------------------------------------------------------------------------------ */

/* The child's first stop and its parent's report come in either order. It runs after both. */
static void on_child(const struct sim_task *parent) {
    unsigned long tid = 0;
    if (sim_ptrace(PTRACE_GETEVENTMSG, parent->tid, 0, (uintptr_t)&tid) != 0) {
        return;
    }
    struct sim_task *child = find_or_add((pid_t)tid);
    child->root = parent->root;
    child->owner = parent->owner;
    child->stops_always = parent->stops_always;
    if (child->has_started) {
        resume(child, 0);
    }
}

static bool on_stop(struct sim_tracer *tracer, pid_t tid, int status, struct sim_file_stop *stop) {
    struct sim_task *task = find_or_add(tid);
    int event = status >> 8, signal = 0;
    if (!task->has_started && status == SIGSTOP) {
        task->has_started = true;
        if (task->root == 0) {
            return false;
        }
    } else if (task->is_leaving && status == SIGSTOP) {
        sim_ptrace(PTRACE_DETACH, tid, 0, 0);
        task->has_left = true;
        if (tid != task->root) {
            remove_task(tracer, task);
        }
        return false;
    } else if (status == SYSCALL_STOP || event == PTRACE_EVENT_SECCOMP) {
        if (on_syscall(tracer, task, stop)) {
            return true;
        }
    } else if (event == PTRACE_EVENT_EXEC) {
        task->waits_at = 0; /* this may have been the number of another thread */
        end_running(task);
    } else if (event != 0) {
        on_child(task);
    } else {
        signal = status;
    }
    resume(task, signal);
    return false;
}

/* Whether a child has stopped or ended. Any that does so later makes the descriptor readable. */
static bool has_reports(void) {
    siginfo_t info = {.si_pid = 0};
    return waitid(P_ALL, 0, &info, WSTOPPED | WEXITED | WNOHANG | WNOWAIT | __WALL) != 0 ||
           info.si_pid != 0;
}

bool sim_tracer_next(struct sim_tracer *tracer, struct sim_file_stop *ret_stop) {
    struct signalfd_siginfo signals[4];
    siginfo_t info;
    while (read(tracer->fd, signals, sizeof signals) == (ssize_t)sizeof signals) {
    }
    tracer->has_more = true;
    for (int turn = 0; turn < STOPS_PER_TURN; turn++) {
        info.si_pid = 0;
        if (waitid(P_ALL, 0, &info, WSTOPPED | WNOHANG | __WALL) != 0 || info.si_pid == 0) {
            tracer->has_more = false;
            break;
        }
        if (info.si_code == CLD_TRAPPED && on_stop(tracer, info.si_pid, info.si_status, ret_stop)) {
            tracer->has_more = has_reports();
            return true;
        }
    }
    info.si_pid = 0;
    if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT | __WALL) == 0 && info.si_pid != 0 &&
        has_ended(&info)) {
        if (find(getpgid(info.si_pid)) != NULL) {
            find_or_add(info.si_pid); /* it may have died before its first stop */
        }
        reap(tracer);
    }
    return false;
}
