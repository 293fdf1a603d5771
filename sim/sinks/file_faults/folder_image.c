/* Unlike cli_copy_folder, this keeps symbolic links and permissions, which exporters rely on. */
#include "sim/sinks/file_faults/folder_image.h"

#include "sim/os/files.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <unistd.h>

void sim_image_walk(const char *folder, sim_image_visitor *visit, void *ctx) {
    struct sim_listing listing = sim_list_folder(folder, SIM_BY_BYTES);
    for (size_t i = 0; i < listing.count; i++) {
        struct stat inode;
        char *path = cli_text("%s/%s", folder, listing.names[i]);
        if (lstat(path, &inode) == 0) {
            visit(ctx, path, &inode);
            if (S_ISDIR(inode.st_mode)) {
                sim_image_walk(path, visit, ctx);
            }
        }
        free(path);
    }
    free(listing.names);
}

/* Holes stay holes: a database may have mapped far more than it has written. */
static bool copy_data(int in, int out, off_t length) {
    for (off_t at = 0; at < length;) {
        off_t data = lseek(in, at, SEEK_DATA);
        if (data < 0 && errno == ENXIO) {
            break;
        }
        at = data < 0 ? at : data;
        off_t end = lseek(in, at, SEEK_HOLE);
        end = end <= at || end > length ? length : end;
        if (at < end) {
            ssize_t sent =
                lseek(out, at, SEEK_SET) < 0 ? -1 : sendfile(out, in, &at, (size_t)(end - at));
            if (sent <= 0) {
                return sent == 0; /* it has been truncated meanwhile */
            }
        }
    }
    return ftruncate(out, length) == 0;
}

static bool copy_file(int from, const char *to, int64_t length, mode_t mode) {
    char path[40];
    snprintf(path, sizeof path, "/proc/self/fd/%d", from);
    int in = open(path, O_RDONLY | O_CLOEXEC);
    if (in < 0) {
        return false;
    }
    int out = open(to, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
    bool is_copied = out >= 0 && copy_data(in, out, length);
    close(in);
    return out >= 0 && close(out) == 0 && is_copied;
}

bool sim_image_copy_entry(int from, const char *to, int64_t length) {
    struct stat inode;
    if (fstat(from, &inode) != 0) {
        return false;
    }
    if (S_ISDIR(inode.st_mode)) {
        return mkdir(to, (inode.st_mode & ALLPERMS) | S_IRWXU) == 0;
    }
    if (S_ISLNK(inode.st_mode)) {
        char target[PATH_MAX] = "";
        return readlinkat(from, "", target, sizeof target - 1) > 0 && symlink(target, to) == 0;
    }
    return S_ISREG(inode.st_mode) &&
           copy_file(from, to, length < 0 ? inode.st_size : length, inode.st_mode & ALLPERMS);
}

struct copying {
    size_t folder_len;
    const char *to;
    const struct sim_unsynced_data *data;
    int error; /* of the last entry that could not be copied */
};

static void copy_one(void *ctx, const char *path, const struct stat *inode) {
    struct copying *copying = ctx;
    int64_t length = copying->data == NULL ? -1 : sim_unsynced_finished_length(copying->data, path);
    int from = length == 0 ? -1 : open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
    if (from < 0) {
        return;
    }
    char *to = cli_text("%s%s", copying->to, path + copying->folder_len);
    bool is_channel = S_ISSOCK(inode->st_mode) || S_ISFIFO(inode->st_mode);
    errno = EINVAL;
    /* A link still leads to the server. */
    if (is_channel ? link(path, to) != 0 : !sim_image_copy_entry(from, to, length)) {
        copying->error = errno;
    }
    free(to);
    close(from);
}

char *sim_image_copy_into(const char *folder, const struct sim_unsynced_data *data, char *to) {
    struct copying copying = {.folder_len = strlen(folder), .to = to, .data = data};
    if (to == NULL) {
        return NULL;
    }
    sim_image_walk(folder, copy_one, &copying);
    if (copying.error == 0) {
        return to;
    }
    cli_remove_folder(to);
    free(to);
    errno = copying.error;
    return NULL;
}

char *sim_image_copy(const char *folder, const struct sim_unsynced_data *data) {
    char *to = cli_text("%s-copy-XXXXXX", folder);
    if (mkdtemp(to) == NULL) {
        free(to);
        return NULL;
    }
    return sim_image_copy_into(folder, data, to);
}

struct summarizing {
    const struct sim_unsynced_data *data;
    struct sim_image_summary summary;
};

static bool ends_in_text(const char *path, int64_t length) {
    char tail[SIM_SECTOR_BYTES];
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }
    int64_t from = length > SIM_SECTOR_BYTES ? length - SIM_SECTOR_BYTES : 0;
    ssize_t got = pread(fd, tail, sizeof tail, from);
    close(fd);
    return got > 0 && memchr(tail, '\0', (size_t)got) == NULL;
}

static void summarize_one(void *ctx, const char *path, const struct stat *inode) {
    struct summarizing *state = ctx;
    if (S_ISREG(inode->st_mode)) {
        bool is_unfinished = sim_unsynced_finished_length(state->data, path) >= 0;
        state->summary.has_bytes |= inode->st_size > 0;
        state->summary.has_unfinished |= is_unfinished;
        state->summary.has_unfinished_text |= is_unfinished && ends_in_text(path, inode->st_size);
    }
}

struct sim_image_summary sim_image_summarize(const char *folder,
                                             const struct sim_unsynced_data *data) {
    struct summarizing state = {.data = data};
    sim_image_walk(folder, summarize_one, &state);
    return state.summary;
}
