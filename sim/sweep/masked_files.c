/* See masked_files.h. A file is replaced, because it may be a hard link to one of the user's. */
#include "sim/sweep/masked_files.h"

#include "sim/base/memory.h"
#include "sim/os/files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#define WINDOW_BYTES ((size_t)16 << 20)

/* Returns whether there was a secret. Windows overlap, and are searched in the original. */
static bool mask_bytes(const struct sim_secrets *secrets, int fd, char *bytes, size_t len) {
    size_t room = MIN(len, WINDOW_BYTES + sim_secrets_longest(secrets));
    char *window = sim_must_alloc(room);
    bool has_any = false;
    for (size_t at = 0; at < len; at += WINDOW_BYTES) {
        struct sim_secret_match *matches;
        ssize_t got = pread(fd, window, MIN(room, len - at), (off_t)at);
        size_t count = sim_secrets_extract(secrets, window, got > 0 ? (size_t)got : 0, &matches);
        for (size_t i = 0; i < count; i++) {
            memset(bytes + at + matches[i].offset, '*', matches[i].len);
        }
        has_any |= count > 0;
        free(matches);
    }
    free(window);
    return has_any;
}

static bool mask_file(const struct sim_secrets *secrets, const char *path,
                      const struct stat *status) {
    size_t len = (size_t)status->st_size;
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    if (fd < 0) {
        return false;
    }
    char *bytes = mmap(NULL, len, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_NORESERVE, fd, 0);
    bool good = bytes != MAP_FAILED;
    if (good && mask_bytes(secrets, fd, bytes, len)) {
        good = cli_replace_file(path, bytes, len) && chmod(path, status->st_mode & 0777) == 0;
    }
    int error = errno;
    if (bytes != MAP_FAILED) {
        munmap(bytes, len);
    }
    close(fd);
    errno = error;
    return good;
}

void sim_secrets_mask_files(const struct sim_secrets *secrets, const char *path, time_t since) {
    struct stat status;
    if (lstat(path, &status) != 0) {
        return;
    }
    if (S_ISDIR(status.st_mode)) {
        if ((status.st_mode & S_IRWXU) != S_IRWXU && status.st_ctime >= since) {
            chmod(path, (status.st_mode & 07777) | S_IRWXU); /* or its files cannot be replaced */
        }
        struct sim_listing listing = sim_list_folder(path, SIM_BY_BYTES);
        for (size_t i = 0; i < listing.count; i++) {
            char *entry = cli_text("%s/%s", path, listing.names[i]);
            sim_secrets_mask_files(secrets, entry, since);
            free(entry);
        }
        free((void *)listing.names);
    } else if (S_ISREG(status.st_mode) && status.st_size > 0 && status.st_ctime >= since &&
               !mask_file(secrets, path, &status)) {
        fprintf(stderr, "waggle: %s is not kept, because its secrets cannot be masked: %s\n", path,
                strerror(errno));
        unlink(path);
    }
}
