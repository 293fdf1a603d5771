/* Asks the kernel for each thread's system call (sleepers.h). A thread that waits for a processor
 * counts as running there, so a busy machine only delays a jump. */
#include "sim/exporter_host/clock/sleepers.h"

#include "sim/os/files.h"
#include "sim/os/real_time.h"

#include <ctype.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <unistd.h>

#define BRIEF_NS INT64_C(10000000000) /* some libraries wait for ever, in short steps */

enum { LINE_BYTES = 200, FUTEX_TIMEOUT = 3, ARGUMENTS };

struct sleep {
    int64_t due; /* 0 = it is not known to sleep */
    int fd;
    bool is_running;
};

static bool read_line(pid_t pid, pid_t thread, const char *file, char line[static LINE_BYTES]) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%ld/task/%ld/%s", (long)pid, (long)thread, file);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }
    ssize_t len = read(fd, line, LINE_BYTES - 1);
    close(fd);
    line[MAX(len, 0)] = '\0';
    return len >= 0;
}

/* It waits neither for a disk nor for its tracer. */
static bool is_interruptible(pid_t pid, pid_t thread) {
    char line[LINE_BYTES];
    const char *name_end = read_line(pid, thread, "stat", line) ? strrchr(line, ')') : NULL;
    return name_end != NULL && strncmp(name_end, ") S", 3) == 0;
}

static bool waits_for_peer(long call, uint64_t fd) {
    bool sends = call == SYS_write || call == SYS_writev || call == SYS_sendto;
    return call == SYS_read || call == SYS_readv || call == SYS_recvfrom || call == SYS_recvmsg ||
           call == SYS_accept || call == SYS_accept4 || (sends && fd > STDERR_FILENO);
}

static const struct wg_clock_wait *listed_wait(const struct wg_clock_shared *shared, pid_t thread) {
    for (int i = 0; i < WG_CLOCK_THREADS; i++) {
        if (shared->waits[i].thread == thread) {
            return shared->waits[i].due != 0 ? &shared->waits[i] : NULL;
        }
    }
    return NULL;
}

static struct sleep sleep_of(const struct sim_program_clock *clock, pid_t thread) {
    const struct sleep unknown = {.fd = -1};
    char line[LINE_BYTES], *at;
    uint64_t arguments[ARGUMENTS];
    if (!read_line(clock->pid, thread, "syscall", line)) {
        return unknown;
    }
    if (!isdigit((unsigned char)line[0])) { /* "running", or -1 in a page fault */
        return (struct sleep){.fd = -1, .is_running = true};
    }
    long call = strtol(line, &at, 10);
    for (int i = 0; i < ARGUMENTS; i++) {
        arguments[i] = strtoull(at, &at, 16);
    }
    if (call == SYS_futex && arguments[FUTEX_TIMEOUT] == 0) {
        return (struct sleep){WG_CLOCK_NEVER, -1, false};
    }
    const struct wg_clock_wait *wait = listed_wait(clock->shared, thread);
    if (wait != NULL) {
        bool is_current = wait->due == WG_CLOCK_NEVER || wait->offset == clock->shared->offset;
        return is_current ? (struct sleep){wait->due, wait->fd, false} : unknown;
    }
    return waits_for_peer(call, arguments[0]) && is_interruptible(clock->pid, thread)
               ? (struct sleep){WG_CLOCK_NEVER, (int)arguments[0], false}
               : unknown;
}

static struct sim_listing threads_of(pid_t pid) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%ld/task", (long)pid);
    return sim_list_folder(path, SIM_BY_VERSION);
}

static int64_t processor_time(pid_t pid) {
    clockid_t clock;
    struct timespec used;
    bool is_known = clock_getcpuclockid(pid, &clock) == 0 && clock_gettime(clock, &used) == 0;
    return is_known ? used.tv_sec * INT64_C(1000000000) + used.tv_nsec : -1;
}

static bool may_have_child(pid_t pid, pid_t thread) {
    char line[LINE_BYTES];
    return !read_line(pid, thread, "children", line) || line[0] != '\0';
}

/* A thread may wake one that was already seen asleep, but not without using processor time. */
int64_t sim_sleepers_observe(const struct sim_program_clock *clock, bool *ret_is_running) {
    int64_t used = processor_time(clock->pid);
    struct sim_listing threads = threads_of(clock->pid);
    int64_t due = threads.count > 0 ? WG_CLOCK_NEVER : 0;
    struct sleep last = {0};
    for (size_t i = threads.count; i > 0 && due != 0; i--) { /* the runtime's own are the oldest */
        last = sleep_of(clock, (pid_t)strtol(threads.names[i - 1], NULL, 10));
        due = MIN(due, last.due);
    }
    for (size_t i = 0; i < threads.count && due != 0; i++) {
        due = may_have_child(clock->pid, (pid_t)strtol(threads.names[i], NULL, 10)) ? 0 : due;
    }
    free(threads.names);
    *ret_is_running = last.is_running || used != processor_time(clock->pid);
    if (due == 0 || used < 0 || *ret_is_running) {
        return 0;
    }
    return due == WG_CLOCK_NEVER ? due : due - cli_monotonic_ns() - clock->shared->offset;
}

int64_t sim_sleepers_time_left(const struct sim_program_clock *clock) {
    bool is_running;
    return sim_sleepers_observe(clock, &is_running);
}

pid_t sim_sleepers_blocked_on(const struct sim_program_clock *clock, int fd, bool *ret_is_timed) {
    struct sim_listing threads = threads_of(clock->pid);
    int64_t soon = cli_monotonic_ns() + clock->shared->offset + BRIEF_NS;
    pid_t found = 0;
    for (size_t i = 0; i < threads.count && found == 0; i++) {
        pid_t thread = (pid_t)strtol(threads.names[i], NULL, 10);
        /* The last jump may have woken it for a moment. */
        const struct wg_clock_wait *wait = listed_wait(clock->shared, thread);
        struct sleep sleep =
            wait != NULL ? (struct sleep){wait->due, wait->fd, false} : sleep_of(clock, thread);
        found = sleep.due > soon && sleep.fd == fd ? thread : 0;
        *ret_is_timed = found != 0 && sleep.due != WG_CLOCK_NEVER;
    }
    free(threads.names);
    return found;
}
