/* Sleeps, and waits for descriptors. The C library's functions do not call each other through these
 * wrappers, so each needs its own. They all use the variants that take a mask (signals.c). */
#include "exporters/clock-hook/hook.h"

#include <errno.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <threads.h>
#include <unistd.h>

#define MILLISECOND (SECOND / 1000)

/* The end of a function. `attempt` is evaluated for each one, and passes ASLEEP as its mask. */
#define ASLEEP (&masks.asleep)
#define REPEAT(call, due, fd, mask, attempt)                                                       \
    struct hook_masks masks;                                                                       \
    int result;                                                                                    \
    hook_hold_signals(mask, &masks);                                                               \
    do {                                                                                           \
        hook_begin(call, due, fd);                                                                 \
        result = attempt;                                                                          \
    } while (hook_end(hook_was_only_woken(result)));                                               \
    hook_release_signals(&masks);                                                                  \
    return result

struct timespec *hook_time_until(int64_t due, struct timespec *left) {
    *left = hook_timespec(due - hook_now(CLOCK_MONOTONIC));
    return due != WG_CLOCK_NEVER ? left : NULL;
}

static int milliseconds_until(int64_t due) {
    struct timespec left;
    return hook_time_until(due, &left) == NULL
               ? -1
               : (int)((hook_nanoseconds(&left) + MILLISECOND - 1) / MILLISECOND);
}

bool hook_passes_on(const struct timespec *span) {
    return !hook_is_followed() ||
           (span != NULL && (!hook_is_valid(span) || hook_nanoseconds(span) == 0));
}

int64_t hook_due_of(const struct timespec *span) {
    return hook_due_after(span != NULL ? hook_nanoseconds(span) : -1);
}

/* --- poll ------------------------------------------------------------------------------------- */

static int descriptor_of(struct pollfd *fds, nfds_t count) {
    struct pollfd *volatile polled = fds; /* some C libraries declare it as write-only */
    return count == 0 ? WG_CLOCK_NO_DESCRIPTOR : count == 1 ? polled->fd : WG_CLOCK_DESCRIPTORS;
}

static int poll_once(struct pollfd *fds, nfds_t count, const struct timespec *span,
                     const sigset_t *mask) {
    FIND_REAL(ppoll);
    return real(fds, count, span, mask);
}

static int poll_until(const char *call, struct pollfd *fds, nfds_t count, int64_t due,
                      const sigset_t *mask) {
    struct timespec left;
    REPEAT(call, due, descriptor_of(fds, count), mask,
           poll_once(fds, count, hook_time_until(due, &left), ASLEEP));
}

WRAPPER int poll(struct pollfd *fds, nfds_t count, int milliseconds) {
    FIND_REAL(poll);
    return !hook_is_followed() || milliseconds == 0
               ? real(fds, count, milliseconds)
               : poll_until(__func__, fds, count, hook_due_after(milliseconds * MILLISECOND), NULL);
}

WRAPPER int ppoll(struct pollfd *fds, nfds_t count, const struct timespec *span,
                  const sigset_t *mask) {
    return hook_passes_on(span) ? poll_once(fds, count, span, mask)
                                : poll_until(__func__, fds, count, hook_due_of(span), mask);
}

int hook_await(const char *call, int fd, short events, int64_t nanoseconds) {
    return poll_until(call, &(struct pollfd){fd, events, 0}, 1, hook_due_after(nanoseconds), NULL);
}

#ifdef __GLIBC__
FORTIFIED(int, poll, struct pollfd *fds, nfds_t count, int milliseconds, size_t size) {
    return count <= size / sizeof *fds ? poll(fds, count, milliseconds) : hook_report_overflow();
}

FORTIFIED(int, ppoll, struct pollfd *fds, nfds_t count, const struct timespec *span,
          const sigset_t *mask, size_t size) {
    return count <= size / sizeof *fds ? ppoll(fds, count, span, mask) : hook_report_overflow();
}
#endif

/* --- sleeps ----------------------------------------------------------------------------------- */

/* Returns an error number. */
static int sleep_as(const char *call, clockid_t clock, int flags, const struct timespec *time,
                    struct timespec *ret_left) {
    FIND_REAL(clock_nanosleep);
    if (!hook_is_moved(clock) || time == NULL || hook_passes_on(time)) {
        return real(clock, flags, time, ret_left);
    }
    bool is_absolute = (flags & TIMER_ABSTIME) != 0;
    int64_t span = hook_nanoseconds(time) - (is_absolute ? hook_now(clock) : 0);
    int64_t due = hook_due_after(span < 0 ? 0 : span);
    int earlier = errno, error = poll_until(call, NULL, 0, due, NULL) < 0 ? errno : 0;
    if (error != 0 && !is_absolute && ret_left != NULL) {
        hook_time_until(due, ret_left);
    }
    errno = earlier;
    return error;
}

static int sleep_for(const char *call, const struct timespec *span, struct timespec *ret_left) {
    int error = sleep_as(call, CLOCK_MONOTONIC, 0, span, ret_left);
    errno = error != 0 ? error : errno;
    return error != 0 ? -1 : 0;
}

WRAPPER int clock_nanosleep(clockid_t clock, int flags, const struct timespec *time,
                            struct timespec *ret_left) {
    return sleep_as(__func__, clock, flags, time, ret_left);
}

WRAPPER int nanosleep(const struct timespec *span, struct timespec *ret_left) {
    return sleep_for(__func__, span, ret_left);
}

WRAPPER int usleep(useconds_t microseconds) {
    struct timespec span = hook_timespec(microseconds * INT64_C(1000));
    return sleep_for(__func__, &span, NULL);
}

WRAPPER unsigned sleep(unsigned seconds) {
    struct timespec left = {seconds, 0};
    return sleep_for(__func__, &left, &left) == 0 ? 0 : (unsigned)left.tv_sec;
}

WRAPPER int thrd_sleep(const struct timespec *span, struct timespec *ret_left) {
    int error = sleep_as(__func__, CLOCK_MONOTONIC, 0, span, ret_left);
    return error == 0 ? 0 : error == EINTR ? -1 : -2;
}

/* --- epoll ------------------------------------------------------------------------------------ */

static int epoll_as(const char *call, int fd, struct epoll_event *events, int capacity,
                    int milliseconds, const sigset_t *mask) {
    FIND_REAL(epoll_pwait);
    if (!hook_is_followed() || milliseconds == 0) {
        return real(fd, events, capacity, milliseconds, mask);
    }
    int64_t due = hook_due_after(milliseconds * MILLISECOND);
    REPEAT(call, due, WG_CLOCK_DESCRIPTORS, mask,
           real(fd, events, capacity, milliseconds_until(due), ASLEEP));
}

WRAPPER int epoll_wait(int fd, struct epoll_event *events, int capacity, int milliseconds) {
    return epoll_as(__func__, fd, events, capacity, milliseconds, NULL);
}

WRAPPER int epoll_pwait(int fd, struct epoll_event *events, int capacity, int milliseconds,
                        const sigset_t *mask) {
    return epoll_as(__func__, fd, events, capacity, milliseconds, mask);
}

#if defined __GLIBC__ && __GLIBC_MINOR__ >= 35
WRAPPER int epoll_pwait2(int fd, struct epoll_event *events, int capacity,
                         const struct timespec *span, const sigset_t *mask) {
    FIND_REAL(epoll_pwait2);
    if (hook_passes_on(span)) {
        return real(fd, events, capacity, span, mask);
    }
    int64_t due = hook_due_of(span);
    struct timespec left;
    REPEAT(__func__, due, WG_CLOCK_DESCRIPTORS, mask,
           real(fd, events, capacity, hook_time_until(due, &left), ASLEEP));
}
#endif

/* --- select ----------------------------------------------------------------------------------- */

static int select_as(const char *call, int count, fd_set *reads, fd_set *writes, fd_set *errors,
                     const struct timespec *span, const sigset_t *mask) {
    FIND_REAL(pselect);
    if (hook_passes_on(span)) {
        return real(count, reads, writes, errors, span, mask);
    }
    int64_t due = hook_due_of(span);
    struct timespec left;
    REPEAT(call, due, count > 0 ? WG_CLOCK_DESCRIPTORS : WG_CLOCK_NO_DESCRIPTOR, mask,
           real(count, reads, writes, errors, hook_time_until(due, &left), ASLEEP));
}

WRAPPER int select(int count, fd_set *restrict reads, fd_set *restrict writes,
                   fd_set *restrict errors, struct timeval *restrict timeout) {
    FIND_REAL(select);
    if (!hook_is_followed() || (timeout != NULL && (timeout->tv_sec < 0 || timeout->tv_usec < 0))) {
        return real(count, reads, writes, errors, timeout);
    }
    if (timeout == NULL) {
        return select_as(__func__, count, reads, writes, errors, NULL, NULL);
    }
    struct timespec span = hook_timespec(
        hook_nanoseconds(&(struct timespec){timeout->tv_sec, timeout->tv_usec * 1000}));
    int64_t due = hook_due_of(&span);
    int result = select_as(__func__, count, reads, writes, errors, &span, NULL);
    hook_time_until(due, &span);
    *timeout = (struct timeval){span.tv_sec, span.tv_nsec / 1000};
    return result;
}

WRAPPER int pselect(int count, fd_set *restrict reads, fd_set *restrict writes,
                    fd_set *restrict errors, const struct timespec *restrict span,
                    const sigset_t *restrict mask) {
    return select_as(__func__, count, reads, writes, errors, span, mask);
}
