/* Makes calls on the files of the sink fail, and skips their syncs, since no power is lost. Notes
 * where descriptors are opened. */
#include "exporters/fuzz-hook/interpose.h"

#include <errno.h>
#include <execinfo.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

/* With 64-bit offsets, both names stand for one function. */
#define ALIAS(name, of)                                                                            \
    __asm__(".globl " #name "\n.type " #name ", @function\n.set " #name ", " #of);

enum operation { OPEN, WRITE, SYNC, LOCK, RENAME };

/* 0 = this failure spares that operation. A write that is `busy` is only short. */
static const int errors[WG_OUTAGE_KINDS][RENAME + 1] = {
    [WG_OUTAGE_DOWN] = {EIO, EIO, EIO, 0, EIO},   [WG_OUTAGE_ERROR] = {EMFILE, EIO, EIO, 0, EIO},
    [WG_OUTAGE_BUSY] = {0, EAGAIN, 0, EAGAIN, 0}, [WG_OUTAGE_FULL] = {0, ENOSPC, ENOSPC, 0, ENOSPC},
    [WG_OUTAGE_LOST] = {0, 0, EIO, 0, 0},         [WG_OUTAGE_DENIED] = {EACCES, 0, 0, 0, EACCES},
    [WG_OUTAGE_GARBLED] = {0, EIO, 0, 0, 0},      [WG_OUTAGE_REFUSED] = {EIO, 0, 0, 0, 0},
    [WG_OUTAGE_SILENT] = {0, 0, EIO, 0, 0},       [WG_OUTAGE_STALLED] = {0, 0, EIO, 0, 0}};

/* The identity of the sink's file that each descriptor was opened for, or 0. A descriptor can end
 * without `close`, as in closedir or dup2, and its number then belongs to something else. */
static _Atomic uint64_t sink_files[WG_HOOK_DESCRIPTORS];

static uint64_t identity_of(int fd) {
    struct stat info;
    return fstat(fd, &info) == 0 ? ((uint64_t)info.st_dev << 40) ^ info.st_ino : 0;
}

static bool was_sink(int fd) {
    return fd >= 0 && fd < WG_HOOK_DESCRIPTORS && sink_files[fd] != 0;
}

static bool is_sink(int fd) {
    return was_sink(fd) && sink_files[fd] == identity_of(fd);
}

static bool names_sink(int folder, const char *path) {
    if (!wg_hook.is_active || wg_hook.folder == NULL || path == NULL) {
        return false;
    }
    const char *start = wg_hook.folder, *at = path;
    while (*start != '\0' && *start == *at) {
        start++;
        at++;
    }
    return path[0] == '/' ? *start == '\0' : is_sink(folder);
}

/* Sets errno if it does. */
static bool fails(enum operation operation) {
    int error = errors[wg_hook.outage->kind][operation];
    if (error == 0 || !wg_outage_strikes(wg_hook.outage)) {
        return false;
    }
    errno = error;
    return true;
}

/* Spares the system call of is_sink while nothing can fail. */
static bool fails_on(int fd, enum operation operation) {
    return was_sink(fd) && wg_hook.outage->left > 0 && is_sink(fd) && fails(operation);
}

static int note_opened(int fd, bool is_in_folder) {
    if (fd >= 0 && fd < WG_HOOK_DESCRIPTORS) {
        struct wg_opening *opening = &wg_hook.openings[fd];
        sink_files[fd] = is_in_folder ? identity_of(fd) : 0;
        opening->frame_count =
            wg_hook.traces_descriptors ? backtrace(opening->frames, WG_HOOK_FRAMES) : 0;
    }
    return fd;
}

/* --- descriptors ------------------------------------------------------------------------------ */

/* SQLite opens a file for reading if it cannot do so for writing, and never writes again. A real
 * failure does not end between these two calls, whose path is the same string. */
static bool fails_to_open(const char *path, int flags) {
    static _Thread_local struct {
        const char *path;
        int error;
        unsigned play;
    } last __attribute__((tls_model("initial-exec")));
    bool only_reads = (flags & O_ACCMODE) == O_RDONLY,
         is_fallback = only_reads && path == last.path && last.play == wg_hook.plays;
    bool has_failed = is_fallback || fails(OPEN);
    errno = is_fallback ? last.error : errno;
    last.path = has_failed && (flags & O_ACCMODE) == O_RDWR ? path : NULL;
    last.error = errno;
    last.play = wg_hook.plays;
    return has_failed;
}

static int open_in(int folder, const char *path, int flags, va_list more) {
    FIND_REAL(openat)
    bool has_mode = (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
    mode_t mode = has_mode ? va_arg(more, mode_t) : 0;
    bool is_in_folder = names_sink(folder, path);
    if (is_in_folder && fails_to_open(path, flags)) {
        return -1;
    }
    return note_opened(real(folder, path, flags, mode), is_in_folder);
}

EXPORTED int openat(int folder, const char *path, int flags, ...) {
    va_list more;
    va_start(more, flags);
    int fd = open_in(folder, path, flags, more);
    va_end(more);
    return fd;
}
ALIAS(openat64, openat)

EXPORTED int open(const char *path, int flags, ...) {
    va_list more;
    va_start(more, flags);
    int fd = open_in(AT_FDCWD, path, flags, more);
    va_end(more);
    return fd;
}
ALIAS(open64, open)

EXPORTED int close(int fd) {
    FIND_REAL(close)
    if (was_sink(fd)) {
        sink_files[fd] = 0;
    }
    return real(fd);
}

/* How much of a write takes effect; -1 if it fails. A disk fills up in the middle of one. */
static ssize_t writable(int fd, size_t len) {
    if (!fails_on(fd, WRITE)) {
        return (ssize_t)len;
    }
    bool is_short = errno == EAGAIN || (errno == ENOSPC && wg_hook.outage->left % 2 == 1);
    return is_short ? (ssize_t)(len - len / 2) : -1;
}

EXPORTED ssize_t write(int fd, const void *bytes, size_t len) {
    FIND_REAL(write)
    ssize_t part = writable(fd, len);
    return part == -1 ? -1 : real(fd, bytes, (size_t)part);
}

EXPORTED ssize_t pwrite(int fd, const void *bytes, size_t len, off_t at) {
    FIND_REAL(pwrite)
    ssize_t part = writable(fd, len);
    return part == -1 ? -1 : real(fd, bytes, (size_t)part, at);
}
ALIAS(pwrite64, pwrite)

EXPORTED ssize_t writev(int fd, const struct iovec *parts, int count) {
    FIND_REAL(writev)
    return writable(fd, 1) == -1 ? -1 : real(fd, parts, count);
}

EXPORTED int fsync(int fd) {
    FIND_REAL(fsync)
    return is_sink(fd) ? -(int)fails(SYNC) : real(fd);
}

EXPORTED int fdatasync(int fd) {
    FIND_REAL(fdatasync)
    return is_sink(fd) ? -(int)fails(SYNC) : real(fd);
}

EXPORTED int rename(const char *from, const char *to) {
    FIND_REAL(rename)
    return names_sink(AT_FDCWD, to) && fails(RENAME) ? -1 : real(from, to);
}

EXPORTED int fcntl(int fd, int command, ...) {
    FIND_REAL(fcntl)
    va_list more;
    va_start(more, command);
    struct flock *argument = va_arg(more, void *);
    va_end(more);
    bool locks = (command == F_SETLK || command == F_OFD_SETLK) && argument->l_type == F_WRLCK;
    return locks && fails_on(fd, LOCK) ? -1 : real(fd, command, argument);
}
ALIAS(fcntl64, fcntl)

/* --- streams ---------------------------------------------------------------------------------- */

EXPORTED FILE *fopen(const char *path, const char *mode) {
    FIND_REAL(fopen)
    bool is_in_folder = names_sink(AT_FDCWD, path);
    FILE *stream = is_in_folder && fails(OPEN) ? NULL : real(path, mode);
    if (stream != NULL) {
        note_opened(fileno(stream), is_in_folder);
    }
    return stream;
}
ALIAS(fopen64, fopen)

/* The C library writes without calling `write` by its name, so a limit on the size of files makes
 * the kernel fail it. Returns the error to report, or 0. */
static int begin_failing(FILE *stream, struct rlimit *ret_usual) {
    if (stream == NULL || !wg_hook.is_active || wg_hook.outage->kind == WG_OUTAGE_BUSY ||
        !fails_on(fileno(stream), WRITE)) {
        return 0;
    }
    int error = errno;
    getrlimit(RLIMIT_FSIZE, ret_usual);
    ret_usual->rlim_cur = ret_usual->rlim_max; /* another thread may have lowered it */
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){0, ret_usual->rlim_max});
    return error;
}

static void end_failing(int error, const struct rlimit *usual) {
    if (error != 0) {
        setrlimit(RLIMIT_FSIZE, usual);
        errno = error;
    }
}

EXPORTED size_t fwrite(const void *bytes, size_t size, size_t count, FILE *stream) {
    FIND_REAL(fwrite)
    struct rlimit usual;
    int error = begin_failing(stream, &usual);
    size_t written = real(bytes, size, count, stream);
    end_failing(error, &usual);
    return written;
}

EXPORTED int fflush(FILE *stream) {
    FIND_REAL(fflush)
    struct rlimit usual;
    int error = begin_failing(stream, &usual), result = real(stream);
    end_failing(error, &usual);
    return result;
}

EXPORTED int fclose(FILE *stream) {
    FIND_REAL(fclose)
    struct rlimit usual;
    int error = begin_failing(stream, &usual), fd = fileno(stream);
    if (was_sink(fd)) {
        sink_files[fd] = 0;
    }
    int result = real(stream);
    end_failing(error, &usual);
    return result;
}

/* --- sockets ---------------------------------------------------------------------------------- */

EXPORTED int socket(int family, int type, int protocol) {
    FIND_REAL(socket)
    return note_opened(real(family, type, protocol), false);
}
