/* See sqlite_locks.h. */
#include "sim/sinks/file_faults/sqlite_locks.h"

#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { RESERVED_BYTE = 0x40000001, SHARED_FIRST = 0x40000002, SHARED_BYTES = 510 };
enum { LOG_WRITER_BYTE = 120, LOG_INDEX_HEADER = 48, LOG_INDEX_IS_COMPLETE = 12 };
enum { SECOND_NS = 1000000000 };
/* A handler may never give up, so the lock is released after so much sleep or so many attempts. */
enum { LONGEST_WAIT_S = 70, MOST_ATTEMPTS = 20000 };
enum { CALLS_BETWEEN_ATTEMPTS = 24 };

enum sim_sqlite_lock sim_sqlite_lock_of(const struct flock *range) {
    if (range->l_type != F_WRLCK || range->l_whence != SEEK_SET) {
        return SIM_SQLITE_OTHER;
    }
    if (range->l_start == SHARED_FIRST && range->l_len == SHARED_BYTES) {
        return SIM_SQLITE_COMMIT;
    }
    return range->l_len != 1                   ? SIM_SQLITE_OTHER
           : range->l_start == RESERVED_BYTE   ? SIM_SQLITE_TRANSACTION
           : range->l_start == LOG_WRITER_BYTE ? SIM_SQLITE_LOG
                                               : SIM_SQLITE_OTHER;
}

bool sim_sqlite_has_log_index(const char *path) {
    enum { VERSION = 3007000 };
    union {
        uint32_t version;
        uint8_t bytes[LOG_INDEX_HEADER];
    } header;
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }
    bool is_read = pread(fd, &header, sizeof header, 0) == (ssize_t)sizeof header;
    close(fd);
    return is_read && header.version == VERSION && header.bytes[LOG_INDEX_IS_COMPLETE] == 1;
}

void sim_busy_wait_begin(struct sim_busy_wait *wait, bool is_for_commit) {
    *wait = (struct sim_busy_wait){CALLS_BETWEEN_ATTEMPTS, .is_for_commit = is_for_commit};
}

/* In nanoseconds; negative if the call is no sleep between two attempts. */
static int64_t sleep_of(pid_t tid, const struct sim_syscall *call) {
    bool has_clock = call->number == SYS_clock_nanosleep;
    bool is_of_hook = call->number == SYS_ppoll && call->args[1] == 0; /* the clock hook's sleep */
    bool is_plain = call->number == SYS_nanosleep;
    struct timespec span;
    bool is_sleep = (has_clock ? call->args[1] != TIMER_ABSTIME : is_plain || is_of_hook) &&
                    sim_tracee_read(tid, call->args[is_plain ? 0 : 2], &span, sizeof span) &&
                    (span.tv_sec == 0 ? span.tv_nsec < SECOND_NS
                                      : span.tv_sec == 1 && span.tv_nsec == 0);
    return is_sleep ? (int64_t)span.tv_sec * SECOND_NS + span.tv_nsec : -1;
}

bool sim_busy_wait_skips(struct sim_busy_wait *wait, pid_t tid, const struct sim_syscall *call) {
    int64_t sleep_ns = wait->has_slept ? -1 : sleep_of(tid, call);
    bool skips = sleep_ns >= 0;
    wait->has_slept |= skips;
    wait->slept_ns += skips ? sleep_ns : 0;
    wait->calls_left = skips ? CALLS_BETWEEN_ATTEMPTS : wait->calls_left - 1;
    return skips;
}

bool sim_busy_wait_continues(struct sim_busy_wait *wait, bool is_for_commit) {
    bool continues = sim_busy_wait_is_on(wait) && wait->has_slept &&
                     wait->is_for_commit == is_for_commit && ++wait->attempts < MOST_ATTEMPTS &&
                     wait->slept_ns < (int64_t)LONGEST_WAIT_S * SECOND_NS;
    wait->has_slept = false;
    wait->calls_left = continues ? CALLS_BETWEEN_ATTEMPTS : 0;
    return continues;
}
