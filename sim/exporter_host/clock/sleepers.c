/* Asks the kernel for each thread's system call (sleepers.h). A thread that waits for a processor
 * counts as running there, so a busy machine only delays a jump. */
#include "sim/exporter_host/clock/sleepers.h"

#include "sim/exporter_host/sink_access/own_children.h"
#include "sim/os/files.h"

#include <ctype.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define BRIEF_NS INT64_C(10000000000) /* some libraries wait for ever, in short steps */

enum { LINE_BYTES = 200, FUTEX_OPERATION = 1, FUTEX_TIMEOUT = 3, ARGUMENTS };

struct sleep {
    int64_t due; /* 0 = it is not known to sleep */
    int fd;
    bool is_running, is_busy, is_unknown;
    bool awaits_lock; /* a mutex, as opposed to a condition */
    long call;
};

/* Not through `open`, which sanitizers and the fuzzer watch. */
static bool read_line(pid_t pid, pid_t thread, const char *file, char line[static LINE_BYTES]) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%ld/task/%ld/%s", (long)pid, (long)thread, file);
    long fd = syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }
    ssize_t len = syscall(SYS_read, fd, line, LINE_BYTES - 1);
    syscall(SYS_close, fd);
    line[MAX(len, 0)] = '\0';
    return len >= 0;
}

/* The letter that `ps` shows, or 0 if the thread has gone. */
static char state_of(pid_t pid, pid_t thread) {
    char line[LINE_BYTES];
    const char *name_end = read_line(pid, thread, "stat", line) ? strrchr(line, ')') : NULL;
    return name_end != NULL && name_end[1] == ' ' ? name_end[2] : '\0';
}

/* It waits neither for a disk nor for its tracer. */
static bool is_interruptible(pid_t pid, pid_t thread) {
    return state_of(pid, thread) == 'S';
}

static bool waits_for_peer(long call, uint64_t fd) {
    bool sends = call == SYS_write || call == SYS_writev || call == SYS_sendto;
    return call == SYS_read || call == SYS_readv || call == SYS_recvfrom || call == SYS_recvmsg ||
           call == SYS_accept || call == SYS_accept4 || (sends && fd > STDERR_FILENO);
}

static bool waits_for_signal(long call, const uint64_t arguments[static ARGUMENTS]) {
#ifdef SYS_pause
    if (call == SYS_pause) {
        return true;
    }
#endif
    return call == SYS_rt_sigsuspend || (call == SYS_rt_sigtimedwait && arguments[2] == 0);
}

/* The hook lists such a wait, unless the C library has called the kernel itself. */
static bool has_kernel_timeout(const struct sim_program_clock *clock, uint64_t fd) {
    return clock->shared != NULL && fd < WG_CLOCK_SOCKETS &&
           clock->shared->sockets[fd].has_kernel_timeout &&
           sim_program_clock_socket(clock, (int)fd) != NULL;
}

static const struct wg_clock_wait *listed_wait(const struct wg_clock_shared *shared, pid_t thread) {
    for (int i = 0; shared != NULL && i < WG_CLOCK_THREADS; i++) {
        if (shared->waits[i].thread == thread) {
            return shared->waits[i].due != 0 ? &shared->waits[i] : NULL;
        }
    }
    return NULL;
}

static struct sleep sleep_of(const struct sim_program_clock *clock, pid_t thread) {
    const struct sleep busy = {.fd = -1, .is_busy = true};
    char line[LINE_BYTES], *at;
    uint64_t arguments[ARGUMENTS];
    if (!read_line(clock->pid, thread, "syscall", line)) {
        return (struct sleep){.fd = -1};
    }
    if (!isdigit((unsigned char)line[0])) { /* "running", or -1 in a page fault */
        return (struct sleep){.fd = -1, .is_running = true};
    }
    long call = strtol(line, &at, 10);
    for (int i = 0; i < ARGUMENTS; i++) {
        arguments[i] = strtoull(at, &at, 16);
    }
    /* That file still shows the wait of a woken thread until its processor has taken it over. */
    if (clock->shared != NULL && !is_interruptible(clock->pid, thread)) {
        return busy;
    }
    if (call == SYS_futex && arguments[FUTEX_TIMEOUT] == 0) {
        uint64_t operation = arguments[FUTEX_OPERATION] & (unsigned)FUTEX_CMD_MASK;
        struct sleep endless = {
            .due = WG_CLOCK_NEVER, .fd = -1, .awaits_lock = operation == FUTEX_WAIT};
        return operation == FUTEX_WAKE ? busy : endless;
    }
    const struct wg_clock_wait *wait = listed_wait(clock->shared, thread);
    if (wait != NULL) {
        int64_t due = wait->due;
        return due != 0 ? (struct sleep){.due = due, .fd = wait->fd} : busy;
    }
    if (!is_interruptible(clock->pid, thread)) {
        return busy;
    }
    if (waits_for_signal(call, arguments)) {
        return (struct sleep){.due = WG_CLOCK_NEVER, .fd = -1};
    }
    return waits_for_peer(call, arguments[0]) && !has_kernel_timeout(clock, arguments[0])
               ? (struct sleep){.due = WG_CLOCK_NEVER, .fd = (int)arguments[0]}
               : (struct sleep){.fd = -1, .is_unknown = true, .call = call};
}

/* --- all threads ------------------------------------------------------------------------------ */

static bool is_service(const struct sim_program_clock *clock, pid_t thread) {
    bool is_listed = false;
    for (uint32_t i = 0; i < clock->service_count; i++) {
        is_listed |= clock->services[i] == thread;
    }
    return is_listed;
}

/* On a busy machine, the compiler's thread can wait for a processor while it holds a lock. */
static bool may_service_hold_lock(const struct sim_program_clock *clock) {
    bool may = false;
    for (uint32_t i = 0; i < clock->service_count && !may; i++) {
        char state = state_of(clock->pid, clock->services[i]);
        may = state != 'S' && state != '\0';
    }
    return may;
}

static void list_all(const struct sim_program_clock *clock, struct sim_threads *threads) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%ld/task", (long)clock->pid);
    struct sim_listing all = sim_list_folder(path, SIM_BY_VERSION);
    for (size_t i = 0; i < MIN(all.count, WG_CLOCK_THREADS); i++) {
        threads->ids[threads->count] = (pid_t)strtol(all.names[i], NULL, 10);
        threads->count += !is_service(clock, threads->ids[threads->count]);
    }
    threads->is_complete = all.count > 0 && all.count <= WG_CLOCK_THREADS;
    free(all.names);
}

/* The first thread only waits for the one that it has started. "VM Thread" is not among these,
 * because all others wait while it collects garbage. */
void sim_sleepers_find_services(struct sim_program_clock *clock) {
    static const char names[] = "Reference Handl\nFinalizer\nSignal Dispatch\nService Thread\n"
                                "Monitor Deflati\nC1 CompilerThre\nNotification Th\n"
                                "VM Periodic Tas\nCommon-Cleaner\nwaggle-stacks\n";
    struct sim_threads threads = {};
    list_all(clock, &threads);
    for (uint32_t i = 0; i < threads.count && clock->service_count < SIM_MOST_SERVICES; i++) {
        char name[LINE_BYTES];
        const char *found =
            read_line(clock->pid, threads.ids[i], "comm", name) ? strstr(names, name) : nullptr;
        if (threads.ids[i] == clock->pid ||
            (found != nullptr && (found == names || found[-1] == '\n'))) {
            clock->services[clock->service_count++] = threads.ids[i];
        }
    }
}

/* The others belong to Waggle or a sanitizer. Between calls, so does the first one. */
static void list_followed(const struct sim_program_clock *clock, struct sim_threads *threads) {
    struct wg_clock_shared *shared = clock->shared;
    int32_t ending = shared->last_ending;
    char line[LINE_BYTES];
    for (int i = clock->is_called ? 0 : 1; i < MIN(shared->wait_count, WG_CLOCK_THREADS); i++) {
        threads->ids[threads->count] = shared->waits[i].thread;
        threads->count += threads->ids[threads->count] != 0;
    }
    if (ending != 0 && !read_line(clock->pid, ending, "stat", line)) {
        atomic_compare_exchange_strong(&shared->last_ending, &ending, 0);
    }
    threads->is_complete = threads->count == shared->threads + clock->is_called &&
                           shared->last_ending == 0 && (shared->is_in_plugin || !clock->is_called);
}

void sim_sleepers_list(const struct sim_program_clock *clock, struct sim_threads *ret_threads) {
    ret_threads->count = 0;
    if (clock->kind == SIM_CLOCK_OF_PROGRAM) {
        list_all(clock, ret_threads);
    } else {
        list_followed(clock, ret_threads);
    }
}

static int64_t time_on(clockid_t clock) {
    struct timespec used;
    return clock_gettime(clock, &used) == 0 ? used.tv_sec * INT64_C(1000000000) + used.tv_nsec : -1;
}

/* In our own process, the observer's time must not count. Linux derives a thread's clock from its
 * number. */
static int64_t processor_time(const struct sim_program_clock *clock,
                              const struct sim_threads *threads) {
    enum { OF_THREAD = 6 };
    clockid_t of_process;
    int64_t sum = 0;
    if (clock->kind != SIM_CLOCK_OF_WAGGLE) {
        return clock_getcpuclockid(clock->pid, &of_process) == 0 ? time_on(of_process) : -1;
    }
    for (uint32_t i = 0; i < threads->count; i++) {
        sum += time_on((clockid_t)(~(unsigned)threads->ids[i] << 3 | OF_THREAD));
    }
    return sum;
}

bool sim_sleepers_may_have_child(pid_t pid, pid_t thread) {
    char line[LINE_BYTES];
    return !read_line(pid, thread, "children", line) || line[0] != '\0' ||
           (pid == getpid() && sim_own_children_exist());
}

static bool may_be_socket(const struct wg_clock_shared *shared, int fd) {
    return fd == WG_CLOCK_DESCRIPTORS ||
           (shared != NULL && fd >= 0 && fd < WG_CLOCK_SOCKETS && shared->sockets[fd].inode != 0);
}

/* When the first timer in the kernel expires; long ago, if the hook has yet to deal with one. */
static int64_t due_of_timers(const struct wg_clock_shared *shared) {
    int64_t due = shared != NULL ? shared->timers.due : 0;
    if (shared != NULL &&
        (shared->is_notifying || (due != 0 && shared->timers.offset != shared->offset))) {
        return 1;
    }
    return due != 0 ? due : WG_CLOCK_NEVER;
}

/* A thread that sleeps on has blocked the signal, and will not take it. */
bool sim_sleepers_are_waking(const struct sim_program_clock *clock) {
    const struct wg_clock_shared *shared = clock->shared;
    for (int i = 0; shared != NULL && i < MIN(shared->wait_count, WG_CLOCK_THREADS); i++) {
        pid_t thread = shared->waits[i].woken;
        char state = thread != 0 && thread == shared->waits[i].thread
                         ? state_of(clock->pid, thread)
                         : '\0';
        if (state == 'R' || state == 't') {
            return true;
        }
    }
    return false;
}

/* A thread may wake one that was already seen asleep, but not without using processor time. */
__attribute__((noinline))
struct sim_sleepers sim_sleepers_observe(const struct sim_program_clock *clock) {
    struct sim_threads threads, afterwards;
    struct sim_sleepers seen = {0};
    struct sleep last = {0};
    if (clock->shared != NULL) { /* real time may have ended a wait that a move has shortened */
        sim_program_clock_wake(clock, SIM_WAKE_DUE);
    }
    int64_t timers = due_of_timers(clock->shared), due = timers;
    sim_sleepers_list(clock, &threads);
    if (!threads.is_complete) {
        seen.is_busy = seen.is_running = clock->kind != SIM_CLOCK_OF_PROGRAM;
        return seen;
    }
    int64_t used = processor_time(clock, &threads);
    if (sim_sleepers_are_waking(clock)) {
        return (struct sim_sleepers){.used = used, .is_running = true, .is_busy = true};
    }
    for (size_t i = threads.count; i > 0 && due != 0; i--) { /* the runtime's own are the oldest */
        last = sleep_of(clock, threads.ids[i - 1]);
        if (last.awaits_lock && may_service_hold_lock(clock)) {
            last = (struct sleep){.fd = -1, .is_running = true};
        }
        due = MIN(due, last.due);
        seen.polls |= may_be_socket(clock->shared, last.fd);
    }
    for (size_t i = 0; i < threads.count && due != 0; i++) {
        seen.has_child = sim_sleepers_may_have_child(clock->pid, threads.ids[i]);
        due = seen.has_child ? 0 : due;
    }
    if (due != 0) { /* one may have started another before it fell asleep */
        sim_sleepers_list(clock, &afterwards);
        last.is_running = !afterwards.is_complete || afterwards.count != threads.count ||
                          timers != due_of_timers(clock->shared);
    }
    seen.is_running =
        last.is_running || (threads.count > 0 && used != processor_time(clock, &threads));
    seen.used = used;
    seen.is_unknown = last.is_unknown;
    seen.call = last.call;
    bool is_asleep = due != 0 && used >= 0 && !seen.is_running;
    if (is_asleep) {
        seen.left = due == WG_CLOCK_NEVER ? due : due - sim_program_clock_now(clock);
    }
    seen.is_busy = seen.is_running || last.is_busy || (is_asleep && seen.left <= 0);
    return seen;
}

pid_t sim_sleepers_blocked_on(const struct sim_program_clock *clock, int fd, bool *ret_is_timed) {
    struct sim_threads threads;
    int64_t soon = sim_program_clock_now(clock) + BRIEF_NS;
    pid_t found = 0;
    sim_sleepers_list(clock, &threads);
    for (size_t i = 0; i < threads.count && found == 0; i++) {
        /* The last jump may have woken it for a moment. */
        const struct wg_clock_wait *wait = listed_wait(clock->shared, threads.ids[i]);
        struct sleep sleep = wait != NULL ? (struct sleep){.due = wait->due, .fd = wait->fd}
                                          : sleep_of(clock, threads.ids[i]);
        found = sleep.due > soon && sleep.fd == fd ? threads.ids[i] : 0;
        *ret_is_timed = found != 0 && sleep.due != WG_CLOCK_NEVER;
    }
    return found;
}
