/* A file in memory, for parsers that take a path. */
#ifndef FUZZ_MEMORY_FILE_H
#define FUZZ_MEMORY_FILE_H

#include "fuzz/fuzz.h"

#include <sys/mman.h>
#include <unistd.h>

struct memory_file {
    int fd; /* to be closed */
    char path[32];
};

static inline struct memory_file memory_file_of(const void *data, size_t size) {
    struct memory_file file = {.fd = memfd_create("input", MFD_CLOEXEC)};
    FUZZ_CHECK(file.fd >= 0 && pwrite(file.fd, data, size, 0) == (ssize_t)size);
    snprintf(file.path, sizeof file.path, "/proc/self/fd/%d", file.fd);
    return file;
}

#endif
