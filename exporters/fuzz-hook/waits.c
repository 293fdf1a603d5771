/* Shortens the sleeps of a plugin and its libraries, as before a retry. A failure of the sink lasts
 * for a number of operations, so no time has to pass. Clocks stay real. */
#include "exporters/fuzz-hook/interpose.h"

#include <poll.h>
#include <sys/select.h>
#include <time.h>
#include <unistd.h>

/* Long enough for another thread to run, for which the sleeper may be waiting. */
static const struct timespec moment = {.tv_nsec = 20000};

EXPORTED int nanosleep(const struct timespec *span, struct timespec *rest) {
    FIND_REAL(nanosleep)
    return real(wg_hook.is_active ? &moment : span, rest);
}

EXPORTED int clock_nanosleep(clockid_t clock, int flags, const struct timespec *span,
                             struct timespec *rest) {
    FIND_REAL(clock_nanosleep)
    return wg_hook.is_active ? real(clock, 0, &moment, rest) : real(clock, flags, span, rest);
}

EXPORTED int usleep(useconds_t span) {
    FIND_REAL(usleep)
    return wg_hook.is_active ? nanosleep(&moment, NULL) : real(span);
}

EXPORTED unsigned sleep(unsigned seconds) {
    FIND_REAL(sleep)
    return wg_hook.is_active ? (unsigned)(nanosleep(&moment, NULL) != 0) : real(seconds);
}

EXPORTED int poll(struct pollfd *watched, nfds_t count, int ms) {
    FIND_REAL(poll)
    bool is_sleep = wg_hook.is_active && count == 0 && ms > 0;
    return is_sleep ? nanosleep(&moment, NULL) : real(watched, count, ms);
}

EXPORTED int select(int count, fd_set *in, fd_set *out, fd_set *errors, struct timeval *span) {
    FIND_REAL(select)
    bool is_sleep = wg_hook.is_active && count == 0 && span != NULL;
    return is_sleep ? nanosleep(&moment, NULL) : real(count, in, out, errors, span);
}
