/* Removes a file whose writing has failed (whole_file.h). */
#include "sim/os/whole_file.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

bool sim_close_or_remove(FILE *out, const char *path) {
    if (out == NULL) {
        return false;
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
