/* Adds the wall clock's offset to the times of files, so that a new file does not look old.
 *
 * Waggle lists which offset the clock had in each period of real time (shared.h). The result is
 * remembered, because the list is short, and older kernels give many periods the same time. */
#include "exporters/clock-hook/hook.h"

#include <fcntl.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <utime.h>

/* Before, these functions were not symbols of the C library. */
#if defined __GLIBC__ && __GLIBC_MINOR__ >= 33 && defined __LP64__

enum { REMEMBERED_BITS = 12 };

static struct {
    _Atomic uint64_t key;
    _Atomic int64_t offset;
} remembered[1 << REMEMBERED_BITS];

/* Times that the exporter has given to files. They are on its clock already. */
static _Atomic int64_t given[1 << REMEMBERED_BITS];

static size_t slot_of(uint64_t key) {
    return key * UINT64_C(0x9E3779B97F4A7C15) >> (64 - REMEMBERED_BITS);
}

/* --- reading ---------------------------------------------------------------------------------- */

static int64_t offset_at(int64_t real_time) {
    uint32_t count = hook_shared->period_count, high = count;
    for (uint32_t low = count - MIN(count, WG_CLOCK_PERIODS); low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (real_time < hook_shared->periods[middle % WG_CLOCK_PERIODS].end) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    int64_t current = hook_offset_of(CLOCK_REALTIME);
    if (high == count) {
        hook_shared->is_period_read = true;
        return current;
    }
    return MIN(hook_shared->periods[high % WG_CLOCK_PERIODS].wall_offset, current);
}

/* A time in the real future was also set by the exporter, perhaps in an earlier process. */
static void move_time(struct timespec *time, uint64_t inode) {
    int64_t at = hook_nanoseconds(time);
    if (!hook_is_valid(time) || at <= hook_shared->run_began ||
        at > hook_real_now(CLOCK_REALTIME) || given[slot_of((uint64_t)at)] == at) {
        return;
    }
    uint64_t key = (uint64_t)at ^ inode << 32;
    size_t i = slot_of(key);
    if (remembered[i].key != key || remembered[i].offset > hook_offset_of(CLOCK_REALTIME)) {
        remembered[i].offset = offset_at(at);
        remembered[i].key = key;
    }
    *time = hook_timespec(at + remembered[i].offset);
}

static bool applies(int result) {
    return result == 0 && hook_is_followed();
}

/* The body of a wrapper whose result is in `status`. */
#define STATUS(name, ...)                                                                          \
    FIND_REAL(name);                                                                               \
    int result = real(__VA_ARGS__);                                                                \
    if (applies(result)) {                                                                         \
        move_time(&status->st_atim, status->st_ino);                                               \
        move_time(&status->st_mtim, status->st_ino);                                               \
        move_time(&status->st_ctim, status->st_ino);                                               \
    }                                                                                              \
    return result

WRAPPER int stat(const char *restrict path, struct stat *restrict status) {
    STATUS(stat, path, status);
}

WRAPPER int stat64(const char *restrict path, struct stat64 *restrict status) {
    STATUS(stat64, path, status);
}

WRAPPER int lstat(const char *restrict path, struct stat *restrict status) {
    STATUS(lstat, path, status);
}

WRAPPER int lstat64(const char *restrict path, struct stat64 *restrict status) {
    STATUS(lstat64, path, status);
}

WRAPPER int fstat(int fd, struct stat *status) {
    STATUS(fstat, fd, status);
}

WRAPPER int fstat64(int fd, struct stat64 *status) {
    STATUS(fstat64, fd, status);
}

WRAPPER int fstatat(int folder, const char *restrict path, struct stat *restrict status,
                    int flags) {
    STATUS(fstatat, folder, path, status, flags);
}

WRAPPER int fstatat64(int folder, const char *restrict path, struct stat64 *restrict status,
                      int flags) {
    STATUS(fstatat64, folder, path, status, flags);
}

/* Code that was built for an older C library calls these. Their structures are the same. */
#define VERSIONED(name, parameters, ...)                                                           \
    WRAPPER int hook_versioned_##name parameters __asm__("__" #name);                              \
    int hook_versioned_##name parameters {                                                         \
        return __VA_ARGS__;                                                                        \
    }

VERSIONED(xstat, (int, const char *path, struct stat *status), stat(path, status))
VERSIONED(xstat64, (int, const char *path, struct stat64 *status), stat64(path, status))
VERSIONED(lxstat, (int, const char *path, struct stat *status), lstat(path, status))
VERSIONED(lxstat64, (int, const char *path, struct stat64 *status), lstat64(path, status))
VERSIONED(fxstat, (int, int fd, struct stat *status), fstat(fd, status))
VERSIONED(fxstat64, (int, int fd, struct stat64 *status), fstat64(fd, status))
VERSIONED(fxstatat, (int, int folder, const char *path, struct stat *status, int flags),
          fstatat(folder, path, status, flags))
VERSIONED(fxstatat64, (int, int folder, const char *path, struct stat64 *status, int flags),
          fstatat64(folder, path, status, flags))

static void move_stamp(struct statx_timestamp *stamp, uint64_t inode) {
    struct timespec time = {stamp->tv_sec, stamp->tv_nsec};
    move_time(&time, inode);
    stamp->tv_sec = time.tv_sec;
    stamp->tv_nsec = (uint32_t)time.tv_nsec;
}

WRAPPER int statx(int folder, const char *restrict path, int flags, unsigned mask,
                  struct statx *restrict status) {
    FIND_REAL(statx);
    int result = real(folder, path, flags, mask, status);
    if (applies(result)) {
        move_stamp(&status->stx_atime, status->stx_ino);
        move_stamp(&status->stx_btime, status->stx_ino);
        move_stamp(&status->stx_ctime, status->stx_ino);
        move_stamp(&status->stx_mtime, status->stx_ino);
    }
    return result;
}

/* --- setting ---------------------------------------------------------------------------------- */

static void note_time(struct timespec time) {
    if (hook_is_valid(&time)) { /* not UTIME_NOW or UTIME_OMIT */
        given[slot_of((uint64_t)hook_nanoseconds(&time))] = hook_nanoseconds(&time);
    }
}

/* These pass on the result of the call that has set the times. */
static int note_times(int result, const struct timespec *times) {
    for (int i = 0; applies(result) && times != nullptr && i < 2; i++) {
        note_time(times[i]);
    }
    return result;
}

static int note_coarse_times(int result, const struct timeval *times) {
    for (int i = 0; applies(result) && times != nullptr && i < 2; i++) {
        note_time((struct timespec){times[i].tv_sec, times[i].tv_usec * 1000});
    }
    return result;
}

WRAPPER int futimens(int fd, const struct timespec times[2]) {
    FIND_REAL(futimens);
    return note_times(real(fd, times), times);
}

WRAPPER int utimensat(int folder, const char *path, const struct timespec times[2], int flags) {
    FIND_REAL(utimensat);
    return note_times(real(folder, path, times, flags), times);
}

WRAPPER int utimes(const char *path, const struct timeval times[2]) {
    FIND_REAL(utimes);
    return note_coarse_times(real(path, times), times);
}

WRAPPER int futimes(int fd, const struct timeval times[2]) {
    FIND_REAL(futimes);
    return note_coarse_times(real(fd, times), times);
}

WRAPPER int lutimes(const char *path, const struct timeval times[2]) {
    FIND_REAL(lutimes);
    return note_coarse_times(real(path, times), times);
}

WRAPPER int utime(const char *path, const struct utimbuf *times) {
    FIND_REAL(utime);
    int result = real(path, times);
    if (applies(result) && times != nullptr) {
        note_time((struct timespec){times->actime, 0});
        note_time((struct timespec){times->modtime, 0});
    }
    return result;
}

#endif
