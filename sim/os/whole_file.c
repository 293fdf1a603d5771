/* Removes a file whose writing has failed (whole_file.h). */
#include "sim/os/whole_file.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool names_descriptor(const char *path, const char *name, int fd) {
    char in_dev[32], in_proc[32];
    snprintf(in_dev, sizeof in_dev, "/dev/fd/%d", fd);
    snprintf(in_proc, sizeof in_proc, "/proc/self/fd/%d", fd);
    return strcmp(path, name) == 0 || strcmp(path, in_dev) == 0 || strcmp(path, in_proc) == 0;
}

FILE *sim_open_report(const char *path) {
    if (names_descriptor(path, "/dev/stdout", STDOUT_FILENO)) {
        return stdout;
    }
    return names_descriptor(path, "/dev/stderr", STDERR_FILENO) ? stderr : fopen(path, "w");
}

bool sim_close_or_remove(FILE *out, const char *path) {
    if (out == NULL) {
        return false;
    }
    if (out == stdout || out == stderr) {
        return fflush(out) == 0 && !ferror(out);
    }
    bool has_failed = ferror(out);
    if (fclose(out) == 0 && !has_failed) {
        return true;
    }
    int error = errno;
    struct stat info;
    if (lstat(path, &info) == 0 && S_ISREG(info.st_mode)) {
        unlink(path);
    }
    errno = error;
    return false;
}
