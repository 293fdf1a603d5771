/* The ways in which a thread of C can wait for MS milliseconds. `wait_a_while` takes them in turn,
 * and aborts if one ends early by its own clock. Another file may replace `wait_in_way`. */
#include <assert.h>
#include <errno.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>

#ifndef MS
#define MS 5000
#endif
#define SPAN (&(struct timespec){MS / 1000, MS % 1000 * 1000000})

enum { KINDS_OF_WAIT = 19 };

static struct timespec after(clockid_t clock, int64_t ms) {
    struct timespec now;
    clock_gettime(clock, &now);
    int64_t ns = now.tv_nsec + ms * 1000000;
    return (struct timespec){now.tv_sec + ns / 1000000000, ns % 1000000000};
}

static int64_t now_ms(void) {
    struct timespec now = after(CLOCK_MONOTONIC, 0);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void wait_on_condition(clockid_t clock, int names_clock) {
    pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    pthread_condattr_t attributes;
    pthread_cond_t never;
    struct timespec until = after(clock, MS);
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, clock);
    pthread_cond_init(&never, &attributes);
    pthread_mutex_lock(&lock);
    assert(ETIMEDOUT == (names_clock ? pthread_cond_clockwait(&never, &lock, clock, &until)
                                     : pthread_cond_timedwait(&never, &lock, &until)));
    pthread_mutex_unlock(&lock);
    pthread_cond_destroy(&never);
}

static void wait_on_c11_condition(void) {
    struct timespec until = after(CLOCK_REALTIME, MS);
    mtx_t lock;
    cnd_t never;
    mtx_init(&lock, mtx_plain);
    cnd_init(&never);
    mtx_lock(&lock);
    while (cnd_timedwait(&never, &lock, &until) == thrd_success) {
    }
    mtx_unlock(&lock);
}

static void wait_on_descriptor(int kind) {
    int fd = epoll_create1(0);
    struct epoll_event event;
    struct pollfd polled = {fd, POLLIN, 0};
    fd_set set;
    FD_ZERO(&set);
    FD_SET(fd, &set);
    assert(0 == (kind == 0   ? poll(&polled, 1, MS)
                 : kind == 1 ? ppoll(&polled, 1, SPAN, NULL)
                 : kind == 2 ? select(fd + 1, &set, 0, 0, &(struct timeval){0, MS * 1000L})
                 : kind == 3 ? pselect(fd + 1, &set, NULL, NULL, SPAN, NULL)
                 : kind == 4 ? epoll_wait(fd, &event, 1, MS)
                             : epoll_pwait(fd, &event, 1, MS, NULL)));
    close(fd);
}

static void sleep_or_wait(int kind) {
    struct timespec wall = after(CLOCK_REALTIME, MS), steady = after(CLOCK_MONOTONIC, MS);
    int word = 0;
    sem_t never;
    sem_init(&never, 0, 0);
    assert(kind == 0   ? nanosleep(SPAN, NULL) == 0
           : kind == 1 ? usleep(MS * 1000) == 0
           : kind == 2 ? sleep((MS + 999) / 1000) == 0
           : kind == 3 ? clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &steady, NULL) == 0
           : kind == 4 ? thrd_sleep(SPAN, NULL) == 0
           : kind == 5 ? sem_timedwait(&never, &wall) < 0 && errno == ETIMEDOUT
           : kind == 6 ? sem_clockwait(&never, CLOCK_MONOTONIC, &steady) < 0 && errno == ETIMEDOUT
                       : syscall(SYS_futex, &word, FUTEX_WAIT, 0, SPAN) < 0 && errno == ETIMEDOUT);
}

__attribute__((weak)) void wait_in_way(int kind, int ms) {
    kind %= KINDS_OF_WAIT;
    if (kind < 8) {
        sleep_or_wait(kind);
    } else if (kind < 14) {
        wait_on_descriptor(kind - 8);
    } else if (kind < 18) {
        wait_on_condition(kind % 2 ? CLOCK_REALTIME : CLOCK_MONOTONIC, kind < 16);
    } else {
        wait_on_c11_condition();
    }
}

static void wait_a_while(int *turn) {
    int64_t began = now_ms();
    wait_in_way((*turn)++, MS);
    assert(now_ms() - began >= MS - 1);
}

static void wait_in_each_way(int *turn) {
    for (int i = 0; i < KINDS_OF_WAIT; i++) {
        wait_a_while(turn);
    }
}
