/* Decodes the arguments of a stopped system call, with the help of its row in syscall_table.c. */
#include "sim/sinks/file_faults/file_operation.h"

#include "sim/sinks/file_faults/sqlite_locks.h"
#include "sim/sinks/file_faults/syscall_table.h"
#include "sim/sinks/file_faults/unsynced_data.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

struct decoding {
    pid_t tid;
    const struct sim_syscall *call;
    const struct sim_syscall_row *row;
    const char *folder;
    struct sim_fdinfo *fdinfo;
    struct sim_file_operation *operation;
};

static uint64_t argument(const struct decoding *d, uint8_t place) {
    return place == 0 ? 0 : d->call->args[place - 1];
}

static bool is_inside(const char *folder, const char *path) {
    size_t len = strlen(folder);
    return strncmp(path, folder, len) == 0 && (path[len] == '/' || path[len] == '\0');
}

static bool exists(const char *path) {
    struct stat inode;
    return lstat(path, &inode) == 0;
}

/* These two return whether the file is in the folder. */
static bool read_name(const struct decoding *d, uint8_t dir, uint8_t name, bool follows,
                      char ret_path[static PATH_MAX]) {
    int fd = dir == 0 ? AT_FDCWD : (int)argument(d, dir);
    return sim_tracee_path(d->tid, fd, argument(d, name), follows, ret_path) &&
           is_inside(d->folder, ret_path);
}

static bool find_by_name(const struct decoding *d, bool follows) {
    struct sim_file_operation *operation = d->operation;
    if (!read_name(d, d->row->fd, d->row->path, follows, operation->path)) {
        return false;
    }
    memcpy(operation->handle, operation->path, strlen(operation->path) + 1);
    return true;
}

/* Whether it is a file or a folder, anywhere. One without a name is not in the folder. */
static bool find_by_descriptor(const struct decoding *d) {
    struct sim_file_operation *operation = d->operation;
    struct stat *inode = &operation->inode;
    snprintf(operation->handle, PATH_MAX, "/proc/%d/fd/%d", d->tid, (int)argument(d, d->row->fd));
    ssize_t len = readlink(operation->handle, operation->path, PATH_MAX - 1);
    operation->path[len > 0 ? len : 0] = '\0';
    if (operation->path[0] != '/' || stat(operation->handle, inode) != 0) {
        return false;
    }
    operation->is_outside = !is_inside(d->folder, operation->path) || inode->st_nlink == 0;
    return S_ISREG(inode->st_mode) || S_ISDIR(inode->st_mode);
}

/* Whether the name exists, anywhere. */
static bool find_existing(const struct decoding *d, bool follows) {
    d->operation->is_outside = !find_by_name(d, follows);
    memcpy(d->operation->handle, d->operation->path, strlen(d->operation->path) + 1);
    return exists(d->operation->path);
}

static enum sim_file_kind decode_open(const struct decoding *d) {
    uint64_t flags = d->row->flags == 0 ? O_CREAT | O_TRUNC : argument(d, d->row->flags);
    struct stat inode;
    if (d->row->form == SIM_SYS_OPEN_HOW && !sim_tracee_read(d->tid, flags, &flags, sizeof flags)) {
        return SIM_FILE_NONE;
    }
    if ((flags & (O_CREAT | O_TRUNC)) == 0 || !find_by_name(d, true)) {
        return SIM_FILE_NONE;
    }
    if (lstat(d->operation->path, &inode) != 0) {
        return (flags & O_CREAT) != 0 ? SIM_FILE_CREATE : SIM_FILE_NONE;
    }
    bool truncates = (flags & (O_TRUNC | O_EXCL)) == O_TRUNC && S_ISREG(inode.st_mode);
    return truncates && inode.st_size > 0 ? SIM_FILE_TRUNCATE : SIM_FILE_NONE;
}

/* Adds up the size of a write, and returns the first of its buffers that is not empty. */
static struct iovec measure(const struct decoding *d) {
    struct iovec parts[IOV_MAX], first = {NULL, 0};
    uint64_t count = d->call->args[2];
    if (d->row->form == SIM_SYS_WRITE) {
        /* NOLINTNEXTLINE(performance-no-int-to-ptr): an address in another process */
        parts[0] = (struct iovec){(void *)(uintptr_t)d->call->args[1], count};
        count = 1;
    } else if (count > IOV_MAX ||
               !sim_tracee_read(d->tid, d->call->args[1], parts, count * sizeof *parts)) {
        count = 0;
    }
    for (uint64_t i = 0; i < count; i++) {
        first = first.iov_len == 0 ? parts[i] : first;
        d->operation->bytes += (int64_t)(parts[i].iov_len < INT_MAX ? parts[i].iov_len : INT_MAX);
    }
    return first;
}

static void shorten(const struct decoding *d, struct iovec first, bool has_offset) {
    struct sim_file_operation *operation = d->operation;
    uint64_t half = (uint64_t)operation->bytes / 2;
    operation->can_be_short = half > 0 && argument(d, d->row->flags) == 0;
    operation->shortened = *d->call;
    operation->shortened.number = has_offset ? SYS_pwrite64 : SYS_write;
    operation->shortened.args[1] = (uintptr_t)first.iov_base;
    operation->shortened.args[2] = first.iov_len < half ? first.iov_len : half;
}

static enum sim_file_kind decode_write(const struct decoding *d) {
    struct sim_file_operation *operation = d->operation;
    uint64_t offset = argument(d, d->row->offset), options = argument(d, d->row->flags);
    int fd = (int)argument(d, d->row->fd), flags;
    if (!find_by_descriptor(d) ||
        !sim_tracee_position(d->fdinfo, d->tid, fd, &operation->offset, &flags) ||
        (flags & O_ACCMODE) == O_RDONLY) {
        return SIM_FILE_NONE;
    }
    bool has_offset = d->row->offset != 0 && (int64_t)offset >= 0;
    if (d->row->form == SIM_SYS_COPY) {
        uint64_t size = argument(d, d->row->size);
        has_offset = offset != 0 && sim_tracee_read(d->tid, offset, &offset, sizeof offset);
        operation->bytes = (int64_t)(size < INT_MAX ? size : INT_MAX);
    } else {
        shorten(d, measure(d), has_offset);
        operation->can_be_short &= (flags & O_DIRECT) == 0; /* which demands whole blocks */
    }
    operation->offset = has_offset ? (int64_t)offset : operation->offset;
    if ((flags & O_APPEND) != 0 || (options & RWF_APPEND) != 0) {
        operation->offset = -1;
    }
    operation->is_synchronous = (flags & O_DSYNC) != 0 || (options & (RWF_DSYNC | RWF_SYNC)) != 0;
    return operation->bytes > 0 ? SIM_FILE_WRITE : SIM_FILE_NONE;
}

static enum sim_file_kind decode_resize(const struct decoding *d) {
    struct sim_file_operation *operation = d->operation;
    if (d->row->path != 0 ? !find_existing(d, true) : !find_by_descriptor(d)) {
        return SIM_FILE_NONE;
    }
    operation->bytes = (int64_t)argument(d, d->row->size);
    if (d->row->form == SIM_SYS_TRUNCATE) {
        return SIM_FILE_TRUNCATE;
    }
    bool erases = (argument(d, d->row->flags) & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0;
    operation->offset = erases ? (int64_t)argument(d, d->row->offset) : -1;
    return SIM_FILE_ALLOCATE;
}

static enum sim_file_kind decode_sync(const struct decoding *d) {
    struct sim_file_operation *operation = d->operation;
    operation->bytes = SIM_WHOLE_FILE;
    if (d->row->form == SIM_SYS_SYNC) {
        return find_by_descriptor(d) ? SIM_FILE_SYNC : SIM_FILE_NONE;
    }
    if (d->row->form == SIM_SYS_SYNC_ALL) {
        operation->can_fail = d->row->fd != 0;
        return SIM_FILE_SYNC;
    }
    if ((argument(d, d->row->flags) & MS_SYNC) == 0 ||
        !sim_tracee_mapping(d->tid, d->call->args[0], operation->path, &operation->offset)) {
        return SIM_FILE_NONE;
    }
    uint64_t page = (uint64_t)sysconf(_SC_PAGESIZE), bytes = d->call->args[1];
    if (bytes < INT64_MAX / 2) {
        operation->bytes = (int64_t)((bytes + page - 1) / page * page);
    }
    sim_tracee_handle(d->tid, operation->path, operation->handle);
    operation->is_outside = !is_inside(d->folder, operation->path);
    return SIM_FILE_SYNC;
}

static enum sim_file_kind decode_link(const struct decoding *d) {
    struct sim_file_operation *operation = d->operation;
    bool follows = (argument(d, d->row->flags) & AT_SYMLINK_FOLLOW) != 0;
    operation->is_hard_link = d->row->from_path != 0;
    if (!operation->is_hard_link ||
        !read_name(d, d->row->from_fd, d->row->from_path, follows, operation->from)) {
        operation->from[0] = '\0';
    }
    operation->is_outside = !find_by_name(d, false);
    bool is_relevant = !operation->is_outside || operation->from[0] != '\0';
    return is_relevant && !exists(operation->path) ? SIM_FILE_LINK : SIM_FILE_NONE;
}

/* Writes to the standard streams are not seen unless every call of the process is stopped. For a
 * file outside the folder, that is worth it only if they sync it. */
static enum sim_file_kind decode_redirect(const struct decoding *d) {
    struct sim_file_operation *operation = d->operation;
    int fd = (int)argument(d, d->row->fd), flags;
    if (!find_by_descriptor(d)) {
        return SIM_FILE_NONE;
    }
    operation->is_synchronous =
        sim_tracee_position(d->fdinfo, d->tid, fd, &operation->offset, &flags) &&
        (flags & O_DSYNC) != 0;
    return SIM_FILE_REDIRECT;
}

static enum sim_file_kind decode_rename(const struct decoding *d) {
    struct sim_file_operation *operation = d->operation;
    bool is_from_inside = read_name(d, d->row->from_fd, d->row->from_path, false, operation->from);
    bool is_to_inside = find_by_name(d, false);
    if ((!is_from_inside && !is_to_inside) || !exists(operation->from) ||
        strcmp(operation->from, operation->path) == 0) {
        return SIM_FILE_NONE;
    }
    operation->exchanges = (argument(d, d->row->flags) & RENAME_EXCHANGE) != 0;
    operation->moves_out = !is_to_inside && !operation->exchanges;
    if (!is_to_inside) {
        memcpy(operation->path, operation->from, strlen(operation->from) + 1);
    }
    if (!is_from_inside || !is_to_inside) {
        operation->from[0] = '\0';
    }
    return operation->moves_out ? SIM_FILE_UNLINK : SIM_FILE_RENAME;
}

/* SQLite's index of its write-ahead log is mapped, but rebuilt after every crash. */
static enum sim_file_kind decode_map(const struct decoding *d) {
    if ((d->call->args[2] & PROT_WRITE) == 0 || (argument(d, d->row->flags) & MAP_ANONYMOUS) != 0 ||
        !find_by_descriptor(d)) {
        return SIM_FILE_NONE;
    }
    const char *suffix = strrchr(d->operation->path, '-');
    return suffix != NULL && strcmp(suffix, "-shm") == 0 ? SIM_FILE_NONE : SIM_FILE_MAP;
}

static enum sim_file_kind decode_lock(const struct decoding *d) {
    struct sim_file_operation *operation = d->operation;
    struct flock range;
    if (!sim_tracee_read(d->tid, argument(d, d->row->offset), &range, sizeof range)) {
        return SIM_FILE_NONE;
    }
    enum sim_sqlite_lock lock = sim_sqlite_lock_of(&range);
    operation->excludes_readers = lock == SIM_SQLITE_COMMIT;
    return lock != SIM_SQLITE_OTHER && find_by_descriptor(d) && !operation->is_outside &&
                   (lock != SIM_SQLITE_LOG || sim_sqlite_has_log_index(operation->handle))
               ? SIM_FILE_LOCK
               : SIM_FILE_NONE;
}

static enum sim_file_kind decode(const struct decoding *d) {
    const char *path = d->operation->path;
    switch (d->row->form) {
    case SIM_SYS_OPEN:
    case SIM_SYS_OPEN_HOW:
        return decode_open(d);
    case SIM_SYS_WRITE:
    case SIM_SYS_WRITE_VECTOR:
    case SIM_SYS_COPY:
        return decode_write(d);
    case SIM_SYS_TRUNCATE:
    case SIM_SYS_ALLOCATE:
        return decode_resize(d);
    case SIM_SYS_SYNC:
    case SIM_SYS_SYNC_ALL:
    case SIM_SYS_SYNC_MAPPING:
        return decode_sync(d);
    case SIM_SYS_RENAME:
        return decode_rename(d);
    case SIM_SYS_UNLINK:
        return find_existing(d, false) ? SIM_FILE_UNLINK : SIM_FILE_NONE;
    case SIM_SYS_MKDIR:
        return find_by_name(d, false) && !exists(path) ? SIM_FILE_MKDIR : SIM_FILE_NONE;
    case SIM_SYS_LINK:
        return decode_link(d);
    case SIM_SYS_MAP:
        return decode_map(d);
    case SIM_SYS_LOCK:
        return decode_lock(d);
    case SIM_SYS_REDIRECT:
        return decode_redirect(d);
    case SIM_SYS_SUBMIT:
        return SIM_FILE_SUBMIT;
    }
    return SIM_FILE_NONE;
}

void sim_file_decode(pid_t tid, const struct sim_syscall *call, const char *folder,
                     struct sim_fdinfo *fdinfo, struct sim_file_operation *ret_operation) {
    struct sim_file_operation *operation = ret_operation;
    const struct decoding d = {tid, call, sim_syscall_row(call->number), folder, fdinfo, operation};
    /* Member by member: the paths are too large to be cleared at every write to a socket. */
    operation->path[0] = operation->from[0] = operation->handle[0] = '\0';
    operation->offset = operation->bytes = 0;
    operation->is_synchronous = operation->exchanges = operation->can_be_short = false;
    operation->is_outside = operation->is_hard_link = operation->moves_out = false;
    operation->can_fail = true;
    operation->kind = d.row == NULL ? SIM_FILE_NONE : decode(&d);
    operation->needs_space =
        operation->kind != SIM_FILE_UNLINK && operation->kind != SIM_FILE_TRUNCATE;
}

static const char *name_of(const char *path, const char *folder) {
    const char *rest = path + strlen(folder);
    return *rest == '\0' ? "the run's folder" : rest + 1;
}

void sim_file_describe(const struct sim_file_operation *operation, const char *folder, char *text,
                       size_t size) {
    static const char *const nouns[SIM_FILE_NONE + 1] = {
        [SIM_FILE_CREATE] = "creation of",   [SIM_FILE_ALLOCATE] = "allocation of space for",
        [SIM_FILE_SYNC] = "sync of",         [SIM_FILE_RENAME] = "rename of a file to",
        [SIM_FILE_UNLINK] = "removal of",    [SIM_FILE_MKDIR] = "creation of the folder",
        [SIM_FILE_LINK] = "creation of the link", [SIM_FILE_LOCK] = "lock on"};
    const char *name = operation->path[0] == '\0' ? "all files" : name_of(operation->path, folder);
    const char *unit = operation->bytes == 1 ? "byte" : "bytes";
    if (operation->kind == SIM_FILE_WRITE) {
        snprintf(text, size, "write of %" PRId64 " %s to %s", operation->bytes, unit, name);
    } else if (operation->kind == SIM_FILE_TRUNCATE) {
        snprintf(text, size, "truncation of %s to %" PRId64 " %s", name, operation->bytes, unit);
    } else if (operation->kind == SIM_FILE_RENAME && operation->from[0] != '\0') {
        snprintf(text, size, "rename of %s to %s", name_of(operation->from, folder), name);
    } else {
        snprintf(text, size, "%s %s", nouns[operation->kind], name);
    }
    for (char *at = text; *at != '\0'; at++) {
        *at = (char)(*at >= ' ' && *at <= '~' ? *at : '?'); /* names are any bytes */
    }
}
