/* The locks that SQLite takes in order to write, and how it waits for them. Their ranges are a part
 * of its file format: https://sqlite.org/fileformat2.html and https://sqlite.org/walformat.html. */
#ifndef SIM_FILE_FAULTS_SQLITE_LOCKS_H
#define SIM_FILE_FAULTS_SQLITE_LOCKS_H

#include "sim/sinks/file_faults/tracee.h"

#include <fcntl.h>

enum sim_sqlite_lock {
    SIM_SQLITE_OTHER,
    SIM_SQLITE_TRANSACTION, /* another writer prevents it */
    SIM_SQLITE_LOG,         /* the same with a write-ahead log */
    SIM_SQLITE_COMMIT       /* a reader prevents it */
};

enum sim_sqlite_lock sim_sqlite_lock_of(const struct flock *range);
/* Whether the file is the complete index of a write-ahead log. If it is not, SQLite takes the lock
 * to rebuild it, which shows that no other client is connected. */
bool sim_sqlite_has_log_index(const char *path);

/* A thread that was denied a lock. SQLite sleeps and tries again until the sum of its sleeps
 * reaches the busy timeout. It reads no clock, so the sleeps can be skipped. All-zero: no wait. */
struct sim_busy_wait {
    uint32_t calls_left; /* system calls within which a sleep belongs to the wait */
    uint32_t attempts;
    int64_t slept_ns;
    bool has_slept, is_for_commit;
};

static inline bool sim_busy_wait_is_on(const struct sim_busy_wait *wait) {
    return wait->calls_left > 0;
}
void sim_busy_wait_begin(struct sim_busy_wait *wait, bool is_for_commit);
/* Before each system call during a wait. Returns whether it is a sleep that should be skipped. */
bool sim_busy_wait_skips(struct sim_busy_wait *wait, pid_t tid, const struct sim_syscall *call);
/* Before a lock. Returns whether it is another attempt of the same wait, and is denied too. */
bool sim_busy_wait_continues(struct sim_busy_wait *wait, bool is_for_commit);

#endif
