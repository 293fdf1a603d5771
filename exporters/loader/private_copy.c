/* Copies a library into anonymous memory and loads it from there, so that each copy has its own
 * globals: the dynamic linker tells libraries apart by inode and by name.
 *
 * Invariant: a descriptor number names at most one loaded library, because it is closed only
 * once the library is really gone (some C++ libraries refuse to be unloaded; their descriptor
 * stays open on purpose, or a later copy under the same name would be taken for them). */
#define _GNU_SOURCE /* memfd_create */
#include "exporters/loader/private_copy.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { NAME_BYTES = 32, BLOCK_BYTES = 65536, MOST_ORIGINS = 1024 };

/* With the number of the process and not as /proc/self: a debugger opens the same name to find the
 * exporter's lines and breakpoints. */
static void copy_name(int fd, char name[NAME_BYTES]) {
    char self[NAME_BYTES / 2];
    ssize_t len = readlink("/proc/self", self, sizeof self);
    snprintf(name, NAME_BYTES, "/proc/%.*s/fd/%d", len > 0 ? (int)len : 4, len > 0 ? self : "self",
             fd);
}

/* By descriptor: the absolute path of the file that was last copied there. */
static char *origins[MOST_ORIGINS];

static void note_origin(int fd, const char *path) {
    if (fd < MOST_ORIGINS) {
        free(origins[fd]);
        origins[fd] = realpath(path, NULL);
    }
}

const char *wg_private_copy_origin(const char *name) {
    const char *number = strncmp(name, "/proc/", strlen("/proc/")) == 0 ? strrchr(name, '/') : NULL;
    long fd = number != NULL ? strtol(number + 1, NULL, 10) : 0;
    return fd > 0 && fd < MOST_ORIGINS && origins[fd] != NULL ? origins[fd] : name;
}

static bool write_all(int fd, const char *bytes, size_t len) {
    while (len > 0) {
        ssize_t written = write(fd, bytes, len);
        if (written < 0 && errno == EINTR) {
            continue;
        }
        if (written <= 0) {
            return false;
        }
        bytes += written;
        len -= (size_t)written;
    }
    return true;
}

static bool copy_bytes(int from, int to) {
    char block[BLOCK_BYTES];
    for (;;) {
        ssize_t got = read(from, block, sizeof block);
        if (got < 0 && errno == EINTR) {
            continue;
        }
        if (got <= 0) {
            return got == 0;
        }
        if (!write_all(to, block, (size_t)got)) {
            return false;
        }
    }
}

/* An anonymous file with the bytes of `path`, or -1 and errno. */
static int copy_file(const char *path) {
    int from = open(path, O_RDONLY | O_CLOEXEC);
    if (from < 0) {
        return -1;
    }
    struct stat stat;
    if (fstat(from, &stat) == 0 && S_ISDIR(stat.st_mode)) {
        close(from);
        errno = EISDIR;
        return -1;
    }
    int to = memfd_create("exporter", MFD_CLOEXEC);
    if (to >= 0 && !copy_bytes(from, to)) {
        int error = errno;
        close(to);
        errno = error;
        to = -1;
    }
    int error = errno;
    close(from);
    errno = error;
    return to;
}

static bool is_elf(int fd) {
    char magic[SELFMAG];
    return pread(fd, magic, sizeof magic, 0) == (ssize_t)sizeof magic &&
           memcmp(magic, ELFMAG, sizeof magic) == 0;
}

/* Whether every loaded part lies inside the file. The dynamic linker does not look: it would touch
 * memory behind the end and take the whole process down. */
static bool is_complete(int fd) {
    struct stat stat;
    ElfW(Ehdr) head;
    if (fstat(fd, &stat) != 0 || pread(fd, &head, sizeof head, 0) != (ssize_t)sizeof head) {
        return false;
    }
    if (head.e_ident[EI_CLASS] != (sizeof(void *) == 8 ? ELFCLASS64 : ELFCLASS32) ||
        head.e_phentsize != sizeof(ElfW(Phdr))) {
        return true; /* of another machine: the linker says so itself */
    }
    uint64_t size = (uint64_t)stat.st_size;
    for (uint32_t i = 0; i < head.e_phnum; i++) {
        ElfW(Phdr) part;
        uint64_t at = head.e_phoff + i * sizeof part;
        if (at > size || pread(fd, &part, sizeof part, (off_t)at) != (ssize_t)sizeof part) {
            return false;
        }
        if (part.p_type == PT_LOAD &&
            (part.p_offset > size || part.p_filesz > size - part.p_offset)) {
            return false;
        }
    }
    return true;
}

/* dlerror names the copy, which says nothing to the user. */
static void loader_error(const char *name, char *reason, size_t size) {
    const char *text = dlerror();
    text = text == NULL ? "unknown error" : text;
    size_t len = strlen(name);
    if (strncmp(text, name, len) == 0 && strncmp(text + len, ": ", 2) == 0) {
        text += len + 2;
    }
    bool lacks_symbol = strncmp(text, "undefined symbol", strlen("undefined symbol")) == 0;
    snprintf(reason, size, "%s%s", text,
             lacks_symbol ? "; link the plugin with the library that defines it" : "");
}

static bool copies_are(const char *how) {
    const char *value = getenv(WG_COPIES_VARIABLE);
    return value != NULL && strcmp(value, how) == 0;
}

static bool mentions_own_folder(int fd) {
    size_t size = (size_t)lseek(fd, 0, SEEK_END);
    void *image = mmap(nullptr, size, PROT_READ, MAP_PRIVATE, fd, 0);
    if (image == MAP_FAILED) {
        return false;
    }
    bool is_found = memmem(image, size, "$ORIGIN", strlen("$ORIGIN")) != nullptr ||
                    memmem(image, size, "${ORIGIN}", strlen("${ORIGIN}")) != nullptr;
    munmap(image, size);
    return is_found;
}

/* A copy is in no folder, so it cannot find libraries relative to $ORIGIN. The original can, and
 * stays loaded so that the copies share them. */
static bool load_original(const char *path, char *reason, size_t size) {
    char *absolute = realpath(path, nullptr);
    bool is_loaded = absolute == nullptr || dlopen(absolute, RTLD_NOW | RTLD_LOCAL) != nullptr;
    if (!is_loaded) {
        loader_error(absolute, reason, size);
    }
    free(absolute);
    return is_loaded;
}

enum wg_loader_code wg_private_copy_load(const char *path, struct wg_private_copy *ret_copy,
                                         char *reason, size_t size) {
    void *shared = copies_are(WG_COPIES_NONE) ? dlopen(path, RTLD_NOW | RTLD_NOLOAD) : NULL;
    if (shared != NULL) {
        *ret_copy = (struct wg_private_copy){-1, shared};
        return WG_LOADER_OK;
    }
    int fd = copy_file(path);
    if (fd < 0) {
        snprintf(reason, size, "%s", strerror(errno));
        return WG_LOADER_MISSING;
    }
    bool elf = is_elf(fd);
    if (!elf || !is_complete(fd)) {
        close(fd);
        snprintf(reason, size, "%s", elf ? "the file is truncated" : "not a shared object");
        return WG_LOADER_NOT_SHARED_OBJECT;
    }
    char name[NAME_BYTES];
    copy_name(fd, name);
    note_origin(fd, path);
    if (mentions_own_folder(fd) && !load_original(path, reason, size)) {
        close(fd);
        return WG_LOADER_NOT_SHARED_OBJECT;
    }
    void *handle = dlopen(name, RTLD_NOW | RTLD_LOCAL);
    if (handle == NULL) {
        loader_error(name, reason, size);
        close(fd);
        return WG_LOADER_NOT_SHARED_OBJECT;
    }
    *ret_copy = (struct wg_private_copy){fd, handle};
    return WG_LOADER_OK;
}

void *wg_private_copy_symbol(const struct wg_private_copy *copy, const char *name) {
    return dlsym(copy->handle, name);
}

void wg_private_copy_unload(struct wg_private_copy *copy) {
    if (copy->fd < 0 || copies_are(WG_COPIES_STAY)) {
        return;
    }
    char name[NAME_BYTES];
    copy_name(copy->fd, name);
    dlclose(copy->handle);
    void *still_there = dlopen(name, RTLD_NOW | RTLD_LOCAL | RTLD_NOLOAD);
    if (still_there != NULL) {
        dlclose(still_there);
    } else {
        close(copy->fd);
    }
    *copy = (struct wg_private_copy){-1, NULL};
}
