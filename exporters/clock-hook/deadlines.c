/* Waits that end at a given time. Each needs a wrapper, because the kernel's clocks do not jump. */
#include "exporters/clock-hook/hook.h"

#include <errno.h>
#include <linux/futex.h>
#include <mqueue.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdarg.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <threads.h>
#include <unistd.h>

/* The body of a wrapper. The arguments use UNTIL in place of the parameter `deadline`. */
#define UNTIL(clock) hook_begin_until(__func__, clock, deadline)
#define WAIT(name, ...)                                                                            \
    FIND_REAL(name);                                                                               \
    ssize_t result;                                                                                \
    do {                                                                                           \
        result = real(__VA_ARGS__);                                                                \
    } while (hook_end(result < 0 && errno == EINTR));                                              \
    return (int)result

WRAPPER int pthread_cond_timedwait(pthread_cond_t *restrict condition,
                                   pthread_mutex_t *restrict mutex,
                                   const struct timespec *restrict deadline) {
    WAIT(pthread_cond_timedwait, condition, mutex, UNTIL(hook_clock_of(deadline)));
}

WRAPPER int cnd_timedwait(cnd_t *restrict condition, mtx_t *restrict mutex,
                          const struct timespec *restrict deadline) {
    WAIT(cnd_timedwait, condition, mutex, UNTIL(CLOCK_REALTIME));
}

WRAPPER int sem_timedwait(sem_t *restrict semaphore, const struct timespec *restrict deadline) {
    WAIT(sem_timedwait, semaphore, UNTIL(CLOCK_REALTIME));
}

WRAPPER int mtx_timedlock(mtx_t *restrict mutex, const struct timespec *restrict deadline) {
    WAIT(mtx_timedlock, mutex, UNTIL(CLOCK_REALTIME));
}

WRAPPER int pthread_mutex_timedlock(pthread_mutex_t *restrict mutex,
                                    const struct timespec *restrict deadline) {
    WAIT(pthread_mutex_timedlock, mutex, UNTIL(CLOCK_REALTIME));
}

WRAPPER int pthread_rwlock_timedrdlock(pthread_rwlock_t *restrict lock,
                                       const struct timespec *restrict deadline) {
    WAIT(pthread_rwlock_timedrdlock, lock, UNTIL(CLOCK_REALTIME));
}

WRAPPER int pthread_rwlock_timedwrlock(pthread_rwlock_t *restrict lock,
                                       const struct timespec *restrict deadline) {
    WAIT(pthread_rwlock_timedwrlock, lock, UNTIL(CLOCK_REALTIME));
}

WRAPPER int pthread_timedjoin_np(pthread_t thread, void **ret_value,
                                 const struct timespec *deadline) {
    WAIT(pthread_timedjoin_np, thread, ret_value, UNTIL(CLOCK_REALTIME));
}

WRAPPER int mq_timedsend(mqd_t queue, const char *message, size_t len, unsigned priority,
                         const struct timespec *deadline) {
    WAIT(mq_timedsend, queue, message, len, priority, UNTIL(CLOCK_REALTIME));
}

WRAPPER ssize_t mq_timedreceive(mqd_t queue, char *restrict message, size_t room,
                                unsigned *restrict ret_priority,
                                const struct timespec *restrict deadline) {
    WAIT(mq_timedreceive, queue, message, room, ret_priority, UNTIL(CLOCK_REALTIME));
}

#ifdef __GLIBC__
WRAPPER int pthread_cond_clockwait(pthread_cond_t *restrict condition,
                                   pthread_mutex_t *restrict mutex, clockid_t clock,
                                   const struct timespec *restrict deadline) {
    WAIT(pthread_cond_clockwait, condition, mutex, clock, UNTIL(clock));
}

WRAPPER int sem_clockwait(sem_t *restrict semaphore, clockid_t clock,
                          const struct timespec *restrict deadline) {
    WAIT(sem_clockwait, semaphore, clock, UNTIL(clock));
}

WRAPPER int pthread_mutex_clocklock(pthread_mutex_t *restrict mutex, clockid_t clock,
                                    const struct timespec *restrict deadline) {
    WAIT(pthread_mutex_clocklock, mutex, clock, UNTIL(clock));
}

WRAPPER int pthread_rwlock_clockrdlock(pthread_rwlock_t *restrict lock, clockid_t clock,
                                       const struct timespec *restrict deadline) {
    WAIT(pthread_rwlock_clockrdlock, lock, clock, UNTIL(clock));
}

WRAPPER int pthread_rwlock_clockwrlock(pthread_rwlock_t *restrict lock, clockid_t clock,
                                       const struct timespec *restrict deadline) {
    WAIT(pthread_rwlock_clockwrlock, lock, clock, UNTIL(clock));
}

WRAPPER int pthread_clockjoin_np(pthread_t thread, void **ret_value, clockid_t clock,
                                 const struct timespec *deadline) {
    WAIT(pthread_clockjoin_np, thread, ret_value, clock, UNTIL(clock));
}
#endif

/* Rust, GLib and the futures of C++ wait on futexes through this function. */
WRAPPER long syscall(long number, ...) {
    FIND_REAL(syscall);
    long a[6], result;
    va_list arguments;
    va_start(arguments, number);
    for (int i = 0; i < 6; i++) {
        a[i] = va_arg(arguments, long);
    }
    va_end(arguments);
    if (number == SYS_clock_gettime && hook_offset_of((clockid_t)a[0]) != 0) {
        return clock_gettime((clockid_t)a[0], (struct timespec *)a[1]);
    }
#ifdef __GLIBC__
    if (number == SYS_statx && hook_is_followed()) { /* as in libuv */
        return statx((int)a[0], (const char *)a[1], (int)a[2], (unsigned)a[3], (void *)a[4]);
    }
#endif
    int operation = number == SYS_futex ? (int)a[1] & FUTEX_CMD_MASK : -1;
    const struct timespec *time = (const struct timespec *)a[3];
    if ((operation != FUTEX_WAIT && operation != FUTEX_WAIT_BITSET) || !hook_is_followed() ||
        !hook_is_valid(time)) {
        return real(number, a[0], a[1], a[2], a[3], a[4], a[5]);
    }
    clockid_t clock = (a[1] & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    struct timespec deadline = *time;
    if (operation == FUTEX_WAIT) { /* its time is a span */
        deadline = hook_timespec(hook_now(clock) + hook_nanoseconds(time));
        a[1] |= FUTEX_WAIT_BITSET;
        a[5] = FUTEX_BITSET_MATCH_ANY;
    }
    do {
        time = hook_begin_until("futex", clock, &deadline);
        result = real(number, a[0], a[1], a[2], time, a[4], a[5]);
    } while (hook_end(result < 0 && errno == EINTR));
    return result;
}
