/* See file_history.h. */
#include "sim/exporter_host/clock/file_history.h"

#include "waggle/ids.h"

#include <sys/mman.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

/* A file whose time is not read at once may look newer by this much. */
constexpr wg_time LONGEST_PERIOD = WG_SECOND;

/* The time that a file would get now, or 0. The kernel stamps files with a clock that ticks only
 * every few milliseconds. Since Linux 6.13, it advances that clock if a file whose time has been
 * read changes again; files that were written before then have earlier times than later ones. */
static int64_t next_file_time() {
    struct stat status = {};
    int fd = memfd_create("waggle-file-time", MFD_CLOEXEC);
    if (fd < 0) {
        return 0;
    }
    bool is_read = fstat(fd, &status) == 0 && futimens(fd, nullptr) == 0 && fstat(fd, &status) == 0;
    close(fd);
    return is_read ? status.st_ctim.tv_sec * WG_SECOND + status.st_ctim.tv_nsec : 0;
}

int64_t sim_file_history_latest_past() {
    return MAX(next_file_time() - 1, 0);
}

void sim_file_history_note_move(struct wg_clock_shared *shared, int64_t length, int64_t lead) {
    uint32_t count = shared->period_count;
    if (count > 0 && !shared->is_period_read &&
        shared->wall_offset + length - shared->period_began < LONGEST_PERIOD) {
        return;
    }
    int64_t end = next_file_time();
    if (end != 0) {
        struct wg_clock_period *period = &shared->periods[count % WG_CLOCK_PERIODS];
        period->end = end;
        period->wall_offset = shared->wall_offset + lead;
        shared->period_began = shared->wall_offset + length;
        shared->is_period_read = false;
        shared->period_count = count + 1;
    }
}
