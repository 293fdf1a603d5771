/* Further ways to wait for with_worker.c, which calls `wait_in_way`; -DWAY=NAME chooses one, and
 * -DONCE limits it to the first wait. With -DCHECK=NAME, this has the `on_record` of with_snippet.c
 * instead. A failed assertion means that a clock has broken a guarantee of POSIX. */
#define _GNU_SOURCE
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <mqueue.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#ifdef __x86_64__
#define STAT_VERSION 1
#else
#define STAT_VERSION 0
#endif

#ifndef TICK_US
#define TICK_US 10000
#endif

static struct timespec span_of(int64_t ms) {
    return (struct timespec){ms / 1000, ms % 1000 * 1000000};
}

static int64_t ms_on(clockid_t clock) {
    struct timespec now;
    clock_gettime(clock, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* --- ways to wait ----------------------------------------------------------------------------- */

static void sleeping(int ms) {
    usleep(ms * 1000);
}

static void event_loop(int ms) {
    int loop = epoll_create1(0);
    assert(epoll_wait(loop, &(struct epoll_event){0}, 1, ms) == 0);
    close(loop);
}

static void relative_timerfd(int ms) {
    int timer = timerfd_create(CLOCK_MONOTONIC, 0), loop = epoll_create1(0);
    epoll_ctl(loop, EPOLL_CTL_ADD, timer, &(struct epoll_event){EPOLLIN});
    timerfd_settime(timer, 0, &(struct itimerspec){.it_value = span_of(ms)}, NULL);
    assert(epoll_wait(loop, &(struct epoll_event){0}, 1, -1) == 1);
    close(loop);
    close(timer);
}

static void periodic_timerfd(int ms) {
    int timer = timerfd_create(CLOCK_REALTIME, 0);
    struct itimerspec value = {span_of(ms / 4), span_of(ms_on(CLOCK_REALTIME) + 1 + ms / 4)};
    timerfd_settime(timer, TFD_TIMER_ABSTIME, &value, NULL);
    for (uint64_t sum = 0, count; sum < 4; sum += count) {
        assert(read(timer, &count, sizeof count) == sizeof count);
    }
    close(timer);
}

struct alarm {
    sem_t has_rung;
    int64_t at;
};

static void ring(union sigval value) {
    struct alarm *alarm = value.sival_ptr;
    alarm->at = ms_on(CLOCK_MONOTONIC);
    sem_post(&alarm->has_rung);
}

static void timer_thread(int ms) {
    struct alarm alarm;
    struct sigevent event = {.sigev_notify = SIGEV_THREAD,
                             .sigev_notify_function = ring,
                             .sigev_value.sival_ptr = &alarm};
    timer_t timer;
    int64_t began = ms_on(CLOCK_MONOTONIC);
    sem_init(&alarm.has_rung, 0, 0);
    assert(timer_create(CLOCK_MONOTONIC, &event, &timer) == 0);
    timer_settime(timer, 0, &(struct itimerspec){.it_value = span_of(ms)}, NULL);
    while (sem_wait(&alarm.has_rung) != 0) {
    }
    timer_delete(timer);
    assert(alarm.at - began >= ms - 1);
}

static void socket_timeout(int ms) {
    int ends[2];
    struct timeval limit = {ms / 1000, ms % 1000 * 1000};
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    assert(recv(ends[0], &(char){0}, 1, 0) < 0 && errno == EAGAIN);
    close(ends[0]);
    close(ends[1]);
}

static void signal_timeout(int ms) {
    struct timespec span = span_of(ms);
    sigset_t all;
    sigfillset(&all);
    assert(sigtimedwait(&all, NULL, &span) < 0 && errno == EAGAIN);
}

static void counted_ticks(int ms) {
    for (int64_t i = 0; i < ms * INT64_C(1000) / TICK_US; i++) {
        usleep(TICK_US);
    }
}

/* A back-off without a limit, from `ms`. */
static void doubling(int ms) {
    static _Thread_local int doublings;
    event_loop(ms << doublings++);
}

/* The hook cannot see this one. */
static void raw_sleep(int ms) {
    struct timespec span = span_of(ms);
    while (syscall(SYS_nanosleep, &span, &span) != 0) {
    }
    pthread_testcancel();
}

#ifdef WAY
void wait_in_way(int kind, int ms) {
#ifdef ONCE
    kind == 0 ? WAY(ms) : sleeping(ms);
#else
    WAY(ms);
#endif
}
#endif

/* --- checks in a call ------------------------------------------------------------------------- */

static void *take_steps(void *is_done) {
    for (int i = 0; i < 500; i++) {
        usleep(1000);
    }
    sem_post(is_done);
    return NULL;
}

static void short_sleeps_end_first(void) {
    struct timespec until = span_of(ms_on(CLOCK_REALTIME) + 30000);
    pthread_t thread;
    sem_t is_done;
    sem_init(&is_done, 0, 0);
    pthread_create(&thread, NULL, take_steps, &is_done);
    assert(sem_timedwait(&is_done, &until) == 0);
    pthread_join(thread, NULL);
}

static void timers_fire(void) {
    sleep(90);
    timer_thread(60000);
    relative_timerfd(60000);
    periodic_timerfd(60000);
    socket_timeout(60000);
}

static void note_alarm(int number) {
}

static void an_alarm_ends_a_sleep(void) {
    int64_t began = ms_on(CLOCK_MONOTONIC);
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = note_alarm}, NULL);
    alarm(100);
    sleep(40);
    assert(alarm(60) <= 60);
    while (ms_on(CLOCK_MONOTONIC) - began < 100000) {
        struct itimerval left;
        getitimer(ITIMER_REAL, &left);
        assert(left.it_value.tv_sec <= 60);
        sleep(20);
    }
    usleep(100000);
    assert(alarm(0) == 0);
}

static void unread_ticks_add_up(void) {
    int timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK);
    uint64_t count;
    timerfd_settime(timer, 0, &(struct itimerspec){{20}, {20}}, NULL);
    sleep(110);
    assert(read(timer, &count, sizeof count) == sizeof count && count == 5);
    sleep(20);
    assert(read(timer, &count, sizeof count) == sizeof count && count == 1);
    close(timer);
}

static void a_past_deadline_ends_a_wait(void) {
    char name[40];
    snprintf(name, sizeof name, "/waggle-test-%d", getpid());
    mqd_t queue = mq_open(name, O_CREAT | O_RDWR, 0600, &(struct mq_attr){0, 1, 1});
    if (queue >= 0) { /* some containers have none */
        mq_unlink(name);
        sleep(500);
        struct timespec now = span_of(ms_on(CLOCK_REALTIME));
        assert(mq_timedreceive(queue, &(char){0}, 1, NULL, &now) < 0 && errno == ETIMEDOUT);
        mq_close(queue);
    }
}

static void files_age_with_the_clock(void) {
    struct stat first, later;
    sleep(200);
    FILE *file = tmpfile();
    fstat(fileno(file), &first);
    assert(time(NULL) - first.st_mtime < 100);
    sleep(200);
    fstat(fileno(file), &later);
    assert(later.st_mtime == first.st_mtime);
    fclose(file);
}

static int64_t ms_of(struct timespec time) {
    return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

int old_fstat(int version, int fd, struct stat *status) __asm__("__fxstat");

/* libuv calls the kernel itself, and older code calls __fxstat. */
static void each_function_gives_a_new_file_the_present(void) {
    struct statx extended;
    struct stat status;
    sleep(200);
    FILE *file = tmpfile();
    assert(syscall(SYS_statx, fileno(file), "", AT_EMPTY_PATH, STATX_MTIME, &extended) == 0);
    assert(time(NULL) - extended.stx_mtime.tv_sec < 100);
    assert(old_fstat(STAT_VERSION, fileno(file), &status) == 0);
    assert(status.st_mtime == extended.stx_mtime.tv_sec);
    fclose(file);
}

static void a_time_that_was_set_stays(void) {
    FILE *file = tmpfile();
    struct stat status;
    sleep(200);
    struct timespec times[2] = {{time(NULL) - 100000, 1}, {time(NULL) - 200000, 2}};
    assert(futimens(fileno(file), times) == 0 && fstat(fileno(file), &status) == 0);
    assert(status.st_atime == times[0].tv_sec && status.st_mtime == times[1].tv_sec);
    fclose(file);
}

/* Before Linux 6.13, files that are written within one tick of the kernel have the same time. */
static void await_tick(void) {
    for (int64_t began = ms_on(CLOCK_MONOTONIC); ms_on(CLOCK_MONOTONIC) - began < 25;) {
    }
}

static void files_keep_their_order(void) {
    struct stat older, newer;
    FILE *first = tmpfile();
    await_tick();
    sleep(100);
    FILE *second = tmpfile();
    fstat(fileno(second), &newer);
    sleep(100);
    fstat(fileno(first), &older);
    int64_t between = ms_of(newer.st_mtim) - ms_of(older.st_mtim);
    assert(between >= 99000 && between < 130000);
    fclose(first);
    fclose(second);
}

static void *interrupt(void *thread) {
    sleep(1);
    pthread_kill(*(pthread_t *)thread, SIGUSR1);
    return NULL;
}

/* Each signal comes together with that of a jump. */
static void a_signal_ends_each_wait(void) {
    sigaction(SIGUSR1, &(struct sigaction){.sa_handler = note_alarm}, NULL);
    for (int i = 0; i < 120; i++) {
        pthread_t self = pthread_self(), thread;
        struct timespec left = {100};
        struct timeval limit = {100};
        int loop = epoll_create1(0);
        pthread_create(&thread, NULL, interrupt, &self);
        int result = i % 4 == 0   ? nanosleep(&left, &left)
                     : i % 4 == 1 ? poll(NULL, 0, 100000)
                     : i % 4 == 2 ? select(0, NULL, NULL, NULL, &limit)
                                  : epoll_wait(loop, &(struct epoll_event){0}, 1, 100000);
        assert(result < 0 && errno == EINTR && left.tv_sec > 50 && limit.tv_sec > 50);
        pthread_join(thread, NULL);
        close(loop);
    }
}

/* The signal for a timer in the kernel goes to this thread. */
static void a_jump_ends_no_wait_for_a_signal(void) {
    int timer = timerfd_create(CLOCK_MONOTONIC, 0);
    sigset_t none, wanted;
    sigemptyset(&none);
    sigemptyset(&wanted);
    sigaddset(&wanted, SIGUSR1);
    sigaction(SIGUSR1, &(struct sigaction){.sa_handler = note_alarm}, NULL);
    timerfd_settime(timer, 0, &(struct itimerspec){span_of(300), span_of(300)}, NULL);
    for (int i = 0; i < 3; i++) {
        pthread_t self = pthread_self(), thread;
        int64_t began = ms_on(CLOCK_MONOTONIC);
        pthread_sigmask(i == 0 ? SIG_BLOCK : SIG_UNBLOCK, &wanted, NULL);
        pthread_create(&thread, NULL, interrupt, &self);
        assert(i == 0 ? sigwaitinfo(&wanted, NULL) == SIGUSR1
                      : (i == 1 ? pause() : sigsuspend(&none)) < 0);
        assert(ms_on(CLOCK_MONOTONIC) - began >= 1000);
        pthread_join(thread, NULL);
    }
    close(timer);
}

/* It cannot take its wake-ups, as if it got no processor. */
static void *count_wake_ups(void *is_done) {
    uint64_t wake_up = UINT64_C(1) << (SIGRTMAX - 5 - 1);
    struct timespec until = span_of(ms_on(CLOCK_REALTIME) + 3600000);
    intptr_t count = 0;
    syscall(SYS_rt_sigprocmask, SIG_BLOCK, &wake_up, NULL, sizeof wake_up);
    assert(sem_timedwait(is_done, &until) == 0);
    struct timespec none = {0};
    while (syscall(SYS_rt_sigtimedwait, &wake_up, NULL, &none, sizeof wake_up) > 0) {
        count++;
    }
    return (void *)count;
}

static void one_wake_up_is_outstanding(void) {
    pthread_t thread;
    sem_t is_done;
    void *count;
    sem_init(&is_done, 0, 0);
    pthread_create(&thread, NULL, count_wake_ups, &is_done);
    counted_ticks(1000);
    sem_post(&is_done);
    pthread_join(thread, &count);
    assert((intptr_t)count == 1);
}

static void one_sleep(void) {
    sleep(120);
}

#ifdef CHECK
/* Also prints the wall clock, which must never go backwards. */
void on_record(void) {
    static int records;
    if (records++ == 0) {
        CHECK();
    }
    struct timespec raw;
    int64_t before = ms_on(CLOCK_MONOTONIC);
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &raw);
    assert(raw.tv_sec >= before / 1000);
#ifdef NOTES
    FILE *notes = fopen(NOTES, "a");
    fprintf(notes, "%ld\n", (long)ms_on(CLOCK_REALTIME));
    fclose(notes);
#endif
}
#endif
