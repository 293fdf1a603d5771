/* See write_all.h. */
#include "sim/base/write_all.h"

#include <errno.h>
#include <unistd.h>

bool sim_write_all(int fd, text_view bytes) {
    for (size_t at = 0; at < bytes.len;) {
        ssize_t sent = write(fd, bytes.ptr + at, bytes.len - at);
        if (sent < 0 && errno != EINTR) {
            return false;
        }
        at += sent > 0 ? (size_t)sent : 0;
    }
    return true;
}
