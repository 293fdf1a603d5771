/* See shared_values.h. They are the lines of a file in memory, which workers find through a
 * variable. A key's lock is that of one byte. */
#include "sim/os/shared_values.h"

#include "sim/base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#define VARIABLE "WAGGLE_SHARED_VALUES"

void sim_shared_values_init(void) {
    static int fd = -1;
    char path[64];
    if (fd < 0 && (fd = memfd_create("waggle-shared-values", MFD_CLOEXEC)) >= 0) {
        snprintf(path, sizeof path, "/proc/%ld/fd/%d", (long)getpid(), fd);
        setenv(VARIABLE, path, 1);
    }
}

static int open_file(void) {
    const char *path = getenv(VARIABLE);
    return path == NULL ? -1 : open(path, O_RDWR | O_APPEND | O_CLOEXEC);
}

int sim_shared_lock(uint64_t key) {
    struct flock byte = {.l_type = F_WRLCK, .l_start = (off_t)(key >> 2), .l_len = 1};
    int fd = open_file();
    while (fd >= 0 && fcntl(fd, F_OFD_SETLKW, &byte) != 0 && errno == EINTR) {
    }
    return fd;
}

/* A forked process may still have the descriptor, so closing it is not enough. */
void sim_shared_unlock(int lock) {
    if (lock >= 0) {
        fcntl(lock, F_OFD_SETLK, &(struct flock){.l_type = F_UNLCK});
        close(lock);
    }
}

char *sim_shared_get(uint64_t key) {
    int fd = open_file();
    if (fd < 0) {
        return NULL;
    }
    FILE *file = sim_must(fdopen(fd, "r"));
    char *line = NULL, *value = NULL, *rest;
    size_t capacity = 0;
    for (ssize_t len; (len = getline(&line, &capacity, file)) > 0 && line[len - 1] == '\n';) {
        line[len - 1] = '\0';
        if (strtoull(line, &rest, 16) == key && *rest == ' ') {
            free(value);
            value = sim_must_copy(rest + 1);
        }
    }
    fclose(file);
    free(line);
    return value;
}

void sim_shared_put(uint64_t key, const char *value) {
    int fd = open_file();
    if (fd < 0) {
        return;
    }
    struct text line = {0};
    text_format(&line, "%" PRIx64 " %s\n", key, value);
    if (write(fd, line.ptr, line.len) != (ssize_t)line.len) {
        sim_out_of_memory();
    }
    text_free(&line);
    close(fd);
}
