/* Adds the wall clock's offset to the times of files, so that a new file does not look old.
 *
 * The offset at which a file was written is unknown. The one at which its time is first read is
 * used instead, and remembered: the file then has its real age, and grows older with the clock. */
#include "exporters/clock-hook/hook.h"

#include <fcntl.h>
#include <sys/stat.h>

/* Before, these functions were not symbols of the C library. */
#if defined __GLIBC__ && __GLIBC_MINOR__ >= 33 && defined __LP64__

enum { REMEMBERED_BITS = 12 };

static struct {
    _Atomic uint64_t key;
    _Atomic int64_t offset;
} remembered[1 << REMEMBERED_BITS];

/* A time in the real future was set by the exporter itself. */
static void move_time(struct timespec *time, uint64_t inode) {
    int64_t at = hook_nanoseconds(time);
    if (!hook_is_valid(time) || at == 0 || at > hook_real_now(CLOCK_REALTIME)) {
        return;
    }
    uint64_t key = ((uint64_t)at ^ inode << 32) * UINT64_C(0x9E3779B97F4A7C15);
    size_t i = key >> (64 - REMEMBERED_BITS);
    int64_t offset = hook_offset_of(CLOCK_REALTIME);
    if (remembered[i].key != key || remembered[i].offset > offset) {
        remembered[i].offset = offset;
        remembered[i].key = key;
    }
    *time = hook_timespec(at + remembered[i].offset);
}

static bool applies(int result) {
    return result == 0 && hook_is_followed() && hook_shared->is_native;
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

#endif
