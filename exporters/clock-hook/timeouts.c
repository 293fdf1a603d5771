/* Sleeps, and waits for descriptors. The C library's functions do not call each other through these
 * wrappers, so each needs its own. */
#include "exporters/clock-hook/hook.h"

#include <errno.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <threads.h>
#include <unistd.h>

#define MILLISECOND (SECOND / 1000)

/* The end of a wrapper. `call` is evaluated for each attempt. */
#define REPEAT(due, fd, call)                                                                      \
    int result;                                                                                    \
    do {                                                                                           \
        hook_begin(__func__, due, fd);                                                             \
        result = call;                                                                             \
    } while (hook_end(result < 0 && errno == EINTR));                                              \
    return result

/* Returns `left`, or NULL if there is no end. */
static struct timespec *time_until(int64_t due, struct timespec *left) {
    *left = hook_timespec(due - hook_now(CLOCK_MONOTONIC));
    return due != WG_CLOCK_NEVER ? left : NULL;
}

static int milliseconds_until(int64_t due) {
    struct timespec left;
    return time_until(due, &left) == NULL
               ? -1
               : (int)((hook_nanoseconds(&left) + MILLISECOND - 1) / MILLISECOND);
}

static bool passes_on(const struct timespec *span) {
    return !hook_is_followed() || (span != NULL && !hook_is_valid(span));
}

static int64_t due_of(const struct timespec *span) {
    return hook_due_after(span != NULL ? hook_nanoseconds(span) : -1);
}

/* --- sleeps ----------------------------------------------------------------------------------- */

/* Returns an error number. */
static int sleep_as(const char *call, clockid_t clock, int flags, const struct timespec *time,
                    struct timespec *ret_left) {
    FIND_REAL(clock_nanosleep);
    if (!hook_is_moved(clock) || time == NULL || passes_on(time)) {
        return real(clock, flags, time, ret_left);
    }
    bool is_absolute = (flags & TIMER_ABSTIME) != 0;
    int64_t span = hook_nanoseconds(time) - (is_absolute ? hook_now(clock) : 0);
    int64_t due = hook_due_after(span < 0 ? 0 : span);
    struct timespec left;
    int result = 0;
    do {
        hook_begin(call, due, WG_CLOCK_NO_DESCRIPTOR);
        bool is_over = hook_nanoseconds(time_until(due, &left)) == 0 && result == EINTR;
        result = is_over ? 0 : real(CLOCK_MONOTONIC, 0, &left, is_absolute ? NULL : ret_left);
    } while (hook_end(result == EINTR));
    return result;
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

/* --- waits for descriptors -------------------------------------------------------------------- */

static int descriptor_of(struct pollfd *fds, nfds_t count) {
    struct pollfd *volatile polled = fds; /* some C libraries declare it as write-only */
    return count == 0 ? WG_CLOCK_NO_DESCRIPTOR : count == 1 ? polled->fd : WG_CLOCK_DESCRIPTORS;
}

WRAPPER int poll(struct pollfd *fds, nfds_t count, int milliseconds) {
    FIND_REAL(poll);
    if (!hook_is_followed()) {
        return real(fds, count, milliseconds);
    }
    int64_t due = hook_due_after(milliseconds * MILLISECOND);
    REPEAT(due, descriptor_of(fds, count), real(fds, count, milliseconds_until(due)));
}

static int poll_as(const char *call, struct pollfd *fds, nfds_t count, const struct timespec *span,
                   const sigset_t *mask) {
    FIND_REAL(ppoll);
    if (passes_on(span)) {
        return real(fds, count, span, mask);
    }
    int64_t due = due_of(span);
    struct timespec left;
    sigset_t copy;
    int result;
    do {
        hook_begin(call, due, descriptor_of(fds, count));
        result = real(fds, count, time_until(due, &left), hook_without_signal(mask, &copy));
    } while (hook_end(result < 0 && errno == EINTR));
    return result;
}

WRAPPER int ppoll(struct pollfd *fds, nfds_t count, const struct timespec *span,
                  const sigset_t *mask) {
    return poll_as(__func__, fds, count, span, mask);
}

int hook_await(const char *call, int fd, short events, int64_t nanoseconds) {
    struct timespec span = hook_timespec(nanoseconds);
    return poll_as(call, &(struct pollfd){fd, events, 0}, 1, &span, NULL);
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

WRAPPER int epoll_wait(int fd, struct epoll_event *events, int capacity, int milliseconds) {
    FIND_REAL(epoll_wait);
    if (!hook_is_followed()) {
        return real(fd, events, capacity, milliseconds);
    }
    int64_t due = hook_due_after(milliseconds * MILLISECOND);
    REPEAT(due, WG_CLOCK_DESCRIPTORS, real(fd, events, capacity, milliseconds_until(due)));
}

WRAPPER int epoll_pwait(int fd, struct epoll_event *events, int capacity, int milliseconds,
                        const sigset_t *mask) {
    FIND_REAL(epoll_pwait);
    if (!hook_is_followed()) {
        return real(fd, events, capacity, milliseconds, mask);
    }
    int64_t due = hook_due_after(milliseconds * MILLISECOND);
    sigset_t copy;
    REPEAT(due, WG_CLOCK_DESCRIPTORS,
           real(fd, events, capacity, milliseconds_until(due), hook_without_signal(mask, &copy)));
}

#if defined __GLIBC__ && __GLIBC_MINOR__ >= 35
WRAPPER int epoll_pwait2(int fd, struct epoll_event *events, int capacity,
                         const struct timespec *span, const sigset_t *mask) {
    FIND_REAL(epoll_pwait2);
    if (passes_on(span)) {
        return real(fd, events, capacity, span, mask);
    }
    int64_t due = due_of(span);
    struct timespec left;
    sigset_t copy;
    REPEAT(due, WG_CLOCK_DESCRIPTORS,
           real(fd, events, capacity, time_until(due, &left), hook_without_signal(mask, &copy)));
}
#endif

static struct timeval *update(struct timeval *timeout, int64_t due) {
    struct timespec left;
    if (timeout != NULL && due != WG_CLOCK_NEVER) {
        time_until(due + 999, &left);
        *timeout = (struct timeval){left.tv_sec, left.tv_nsec / 1000};
    }
    return timeout;
}

WRAPPER int select(int count, fd_set *restrict reads, fd_set *restrict writes,
                   fd_set *restrict errors, struct timeval *restrict timeout) {
    FIND_REAL(select);
    if (!hook_is_followed()) {
        return real(count, reads, writes, errors, timeout);
    }
    int64_t due = due_of(
        timeout != NULL ? &(struct timespec){timeout->tv_sec, timeout->tv_usec * 1000} : NULL);
    REPEAT(due, count > 0 ? WG_CLOCK_DESCRIPTORS : WG_CLOCK_NO_DESCRIPTOR,
           real(count, reads, writes, errors, update(timeout, due)));
}

WRAPPER int pselect(int count, fd_set *restrict reads, fd_set *restrict writes,
                    fd_set *restrict errors, const struct timespec *restrict span,
                    const sigset_t *restrict mask) {
    FIND_REAL(pselect);
    if (passes_on(span)) {
        return real(count, reads, writes, errors, span, mask);
    }
    int64_t due = due_of(span);
    struct timespec left;
    sigset_t copy;
    REPEAT(due, count > 0 ? WG_CLOCK_DESCRIPTORS : WG_CLOCK_NO_DESCRIPTOR,
           real(count, reads, writes, errors, time_until(due, &left),
                hook_without_signal(mask, &copy)));
}

/* --- waits for signals ------------------------------------------------------------------------ */

WRAPPER int sigtimedwait(const sigset_t *restrict set, siginfo_t *restrict ret_info,
                         const struct timespec *restrict span) {
    FIND_REAL(sigtimedwait);
    if (passes_on(span) || !hook_shared->is_native) {
        return real(set, ret_info, span);
    }
    int64_t due = due_of(span);
    struct timespec left;
    sigset_t copy;
    REPEAT(due, WG_CLOCK_NO_DESCRIPTOR,
           real(hook_without_signal(set, &copy), ret_info, time_until(due, &left)));
}
