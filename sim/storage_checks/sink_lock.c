/* One lock file for each shared sink, in the temporary folder (sink_lock.h). Files are locked in
 * the order of their names, so that scenarios with several sinks cannot deadlock. */
#include "sim/storage_checks/sink_lock.h"

#include "sim/base/text.h"
#include "sim/os/scratch.h"
#include "waggle/base/hash.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

struct sim_sink_lock {
    struct text path;
    int fd;
    struct sim_sink_lock *next;
};

/* 0 = its sink is not shared. */
static uint64_t key_of(const struct sim_exporter_options *exporter) {
    const char *command = exporter->rows != NULL && exporter->sink.has_proxy ? exporter->proxy
                          : exporter->database != NULL ? exporter->database
                          : exporter->clear != NULL    ? exporter->clear
                          : exporter->contents != NULL ? exporter->contents
                                                       : exporter->state;
    if (command == NULL || exporter->sink.storage == SIM_STORAGE_PER_RUN) {
        return 0;
    }
    return wg_hash_bytes(command, strlen(command), 0) | 1;
}

/* The lowest key above `last`; 0 = none. */
static uint64_t next_key(const struct sim_scenario *scenario, uint64_t last) {
    uint64_t next = 0;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        uint64_t key = key_of(&scenario->exporters[i]);
        next = key > last && (next == 0 || key < next) ? key : next;
    }
    return next;
}

/* The holder removes the file, so a lock counts only if its file still has the name. */
static int lock_file(const char *path) {
    for (;;) {
        struct stat held = {0};
        int fd = open(path, O_RDONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
        if (fd < 0) {
            return -1;
        }
        int error = flock(fd, LOCK_EX) == 0 && fstat(fd, &held) == 0 ? 0 : errno;
        if (error == 0 && held.st_nlink > 0) {
            return fd;
        }
        close(fd);
        if (error != 0 && error != EINTR) {
            errno = error;
            return -1;
        }
    }
}

bool sim_sink_lock(const struct sim_scenario *scenario, struct sim_sink_lock **ret_lock,
                   char *message, size_t size) {
    *ret_lock = NULL;
    for (uint64_t key = next_key(scenario, 0); key != 0; key = next_key(scenario, key)) {
        struct sim_sink_lock *lock = sim_must_zeros(sizeof *lock);
        lock->next = *ret_lock;
        *ret_lock = lock;
        text_format(&lock->path, "%s/waggle-sink-%u-%016" PRIx64 ".lock", sim_scratch_root(),
                    (unsigned)getuid(), key);
        lock->fd = lock_file(text_terminate(&lock->path));
        if (lock->fd < 0) {
            snprintf(message, size, "cannot lock the shared sink with %s (TMPDIR): %s",
                     lock->path.ptr, strerror(errno));
            return false;
        }
    }
    return true;
}

void sim_sink_unlock(struct sim_sink_lock *lock) {
    while (lock != NULL) {
        struct sim_sink_lock *next = lock->next;
        if (lock->fd >= 0) {
            unlink(lock->path.ptr);
            close(lock->fd);
        }
        text_free(&lock->path);
        free(lock);
        lock = next;
    }
}
