/* Timers in the kernel: timerfds, POSIX timers, `setitimer` and `alarm`.
 *
 * The kernel still fires them. The hook remembers each one's expiry on the process's clock, lists
 * the earliest as a wait (`timers` in shared.h), and sets them all again after a jump. */
#undef _GNU_SOURCE /* it would give `setitimer` an enum as its parameter */
#define _DEFAULT_SOURCE
#include "exporters/clock-hook/hook.h"
#include "exporters/clock-hook/linked.h"

#include <poll.h>
#include <sched.h>
#include <stdatomic.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

enum { MOST_TIMERS = 256 };
enum timer_kind { FREE, DESCRIPTOR, POSIX, ALARM };

struct timer {
    enum timer_kind kind;
    intptr_t id;
    clockid_t clock;
    int64_t due, interval; /* the first expiry that is not delivered yet; 0 = it is disarmed */
    void (*notify)(union sigval); /* of SIGEV_THREAD */
    union sigval value;
    bool is_starting; /* that thread */
};

static struct timer timers[MOST_TIMERS];
static atomic_flag is_locked;
static unsigned last_taken;

/* --- the kernel's timers ---------------------------------------------------------------------- */

static int set_descriptor(int fd, int flags, const struct itimerspec *value,
                          struct itimerspec *ret_old) {
    FIND_REAL(timerfd_settime);
    return real(fd, flags, value, ret_old);
}

static int set_posix(timer_t timer, int flags, const struct itimerspec *value,
                     struct itimerspec *ret_old) {
    FIND_REAL(timer_settime);
    return real(timer, flags, value, ret_old);
}

static int set_alarm(int which, const struct itimerval *value, struct itimerval *ret_old) {
    FIND_REAL(setitimer);
    return real(which, value, ret_old);
}

static struct timeval in_microseconds(int64_t nanoseconds) {
    struct timespec time = hook_timespec(nanoseconds + 999);
    return (struct timeval){time.tv_sec, time.tv_nsec / 1000};
}

/* With an expiry in the past, the kernel counts the periods that have ended since. */
static void set_again(const struct timer *timer, int64_t left) {
    int64_t at = hook_real_now(timer->clock) + left;
    struct itimerspec value = {hook_timespec(timer->interval), hook_timespec(at > 0 ? at : 1)};
    if (timer->kind == DESCRIPTOR) {
        set_descriptor((int)timer->id, TFD_TIMER_ABSTIME, &value, NULL);
    } else if (timer->kind == POSIX) {
        set_posix((timer_t)timer->id, TIMER_ABSTIME, &value, NULL);
    } else {
        struct itimerval span = {in_microseconds(timer->interval),
                                 in_microseconds(left > 0 ? left : 1)};
        syscall(SYS_setitimer, ITIMER_REAL, &span, NULL);
    }
}

static bool is_unread(const struct timer *timer) {
    struct pollfd polled = {(int)timer->id, POLLIN, 0};
    return timer->kind == DESCRIPTOR &&
           syscall(SYS_ppoll, &polled, 1, &(struct timespec){0}, NULL, 0) > 0;
}

/* --- the table -------------------------------------------------------------------------------- */

/* Signal handlers use the table too. Returns the earlier mask. */
static uint64_t lock_timers(void) {
    uint64_t all = UINT64_MAX, mask = 0;
    syscall(SYS_rt_sigprocmask, SIG_SETMASK, &all, &mask, sizeof mask);
    while (atomic_flag_test_and_set(&is_locked)) {
        sched_yield();
    }
    return mask;
}

static void unlock_timers(uint64_t mask) {
    atomic_flag_clear(&is_locked);
    syscall(SYS_rt_sigprocmask, SIG_SETMASK, &mask, NULL, sizeof mask);
}

static struct timer *find_timer(enum timer_kind kind, intptr_t id) {
    for (struct timer *each = timers; each < timers + MOST_TIMERS; each++) {
        if (each->kind == kind && each->id == id) {
            return each;
        }
    }
    return NULL;
}

/* In turn, because a notification may still be on its way to an entry that has just been freed. */
static struct timer *take_timer(struct timer timer) {
    for (int i = 0; i < MOST_TIMERS; i++) {
        struct timer *each = &timers[++last_taken % MOST_TIMERS];
        if (each->kind == FREE) {
            *each = timer;
            return each;
        }
    }
    hook_shared->is_unsafe = true;
    return NULL;
}

/* The first expiry after `now`, or 0. */
static int64_t expiry_after(const struct timer *timer, int64_t now) {
    if (timer->due > now) {
        return timer->due;
    }
    return timer->interval == 0 ? 0 : now + timer->interval - (now - timer->due) % timer->interval;
}

/* Returns whether the jump has made it expire. */
static bool move_timer(struct timer *timer, int64_t now, int64_t jumped) {
    struct itimerspec setting;
    if (timer->kind == DESCRIPTOR && timerfd_gettime((int)timer->id, &setting) != 0) {
        *timer = (struct timer){.kind = FREE}; /* it has been closed */
        return false;
    }
    if (timer->due <= now - jumped && (timer->interval == 0 || !is_unread(timer))) {
        timer->due = expiry_after(timer, now - jumped);
    }
    if (timer->due == 0 || jumped == 0) {
        return false;
    }
    timer->is_starting |= timer->notify != NULL && timer->due <= now;
    set_again(timer, timer->due - now);
    return timer->due <= now;
}

/* The kernel's timers are set for the offset in the list's entry. */
static void update_timers(void) {
    static const char *const names[] = {
        [DESCRIPTOR] = "timerfd_settime", [POSIX] = "timer_settime", [ALARM] = "setitimer"};
    struct wg_clock_wait *listed = &hook_shared->timers;
    int64_t offset = hook_shared->offset, now = hook_real_now(CLOCK_MONOTONIC) + offset, first = 0;
    bool has_expired = false, is_starting = false;
    for (struct timer *each = timers; each < timers + MOST_TIMERS; each++) {
        has_expired |= each->due != 0 && move_timer(each, now, offset - listed->offset);
        is_starting |= each->is_starting;
        int64_t next = each->due != 0 ? expiry_after(each, now) : 0;
        if (next != 0 && (first == 0 || next < first)) {
            first = next;
            hook_name_wait(listed, names[each->kind]);
        }
        if (each->kind != DESCRIPTOR && each->due != 0) {
            each->due = next; /* its signal has been sent */
        }
    }
    if (has_expired) { /* a processor's timers fire in order, so theirs come before this one */
        syscall(SYS_nanosleep, &(struct timespec){0, 1}, NULL);
    }
    hook_shared->is_notifying = is_starting;
    listed->offset = offset;
    listed->due = first;
}

void hook_move_timers(void) {
    const struct wg_clock_wait *listed = &hook_shared->timers;
    if (listed->due != 0 && (listed->offset != hook_shared->offset ||
                             listed->due <= hook_real_now(CLOCK_MONOTONIC) + listed->offset)) {
        uint64_t mask = lock_timers();
        update_timers();
        unlock_timers(mask);
    }
}

void hook_forget_timers(void) {
    for (struct timer *each = timers; each < timers + MOST_TIMERS; each++) {
        *each = (struct timer){.kind = FREE};
    }
    atomic_flag_clear(&is_locked);
}

/* --- creating --------------------------------------------------------------------------------- */

/* A JVM or Python keeps its timers in real time, and then gets no jumps. */
static bool follows_timer(clockid_t clock) {
    if (!hook_is_followed() || !hook_is_moved(clock)) {
        return false;
    }
    hook_shared->is_unsafe |= !hook_shared->is_native;
    hook_expect_company();
    return hook_shared->is_native;
}

/* An earlier timer with that ID has gone. */
static void note_timer(struct timer timer, bool is_followed) {
    uint64_t mask = lock_timers();
    struct timer *earlier = find_timer(timer.kind, timer.id);
    if (earlier != NULL) {
        earlier->kind = FREE;
        earlier->due = earlier->is_starting = 0;
    }
    update_timers();
    if (is_followed) {
        take_timer(timer);
    }
    unlock_timers(mask);
}

WRAPPER int timerfd_create(clockid_t clock, int flags) {
    FIND_REAL(timerfd_create);
    int fd = real(clock, flags);
    if (fd >= 0) {
        note_timer((struct timer){.kind = DESCRIPTOR, .id = fd, .clock = clock},
                   follows_timer(clock));
    }
    return fd;
}

/* The C library starts this thread without `pthread_create`. */
static void notify_in_thread(union sigval entry) {
    struct timer *timer = entry.sival_ptr;
    hook_adopt_thread();
    uint64_t mask = lock_timers();
    struct timer copy = *timer;
    timer->is_starting = false;
    update_timers();
    unlock_timers(mask);
    copy.notify(copy.value);
}

WRAPPER int timer_create(clockid_t clock, struct sigevent *restrict event,
                         timer_t *restrict ret_timer) {
    FIND_REAL(timer_create);
    if (!follows_timer(clock)) {
        return real(clock, event, ret_timer);
    }
    uint64_t mask = lock_timers();
    struct timer *timer =
        take_timer((struct timer){.kind = POSIX, .id = INTPTR_MIN, .clock = clock});
    unlock_timers(mask);
    struct sigevent ours;
    if (timer != NULL && event != NULL && event->sigev_notify == SIGEV_THREAD) {
        timer->notify = event->sigev_notify_function;
        timer->value = event->sigev_value;
        ours = *event;
        ours.sigev_notify_function = notify_in_thread;
        ours.sigev_value.sival_ptr = timer;
        event = &ours;
    }
    int result = real(clock, event, ret_timer);
    if (timer != NULL) {
        timer->id = result == 0 ? (intptr_t)*ret_timer : 0;
        timer->kind = result == 0 ? POSIX : FREE;
    }
    return result;
}

WRAPPER int timer_delete(timer_t timer) {
    FIND_REAL(timer_delete);
    note_timer((struct timer){.kind = POSIX, .id = (intptr_t)timer}, false);
    return real(timer);
}

/* --- setting ---------------------------------------------------------------------------------- */

static void note_setting(struct timer *timer, const struct itimerspec *value, bool is_absolute) {
    int64_t first = hook_nanoseconds(&value->it_value);
    int64_t left = first - (is_absolute ? hook_now(timer->clock) : 0);
    int64_t due = hook_real_now(CLOCK_MONOTONIC) + hook_shared->timers.offset + left;
    timer->due = first == 0 ? 0 : due > 0 ? due : 1;
    timer->is_starting = false; /* the kernel may have dropped its signal */
    timer->interval = hook_nanoseconds(&value->it_interval);
    update_timers();
}

static int set_timer(enum timer_kind kind, intptr_t id, int flags, const struct itimerspec *value,
                     struct itimerspec *ret_old) {
    bool is_absolute = (flags & (kind == POSIX ? TIMER_ABSTIME : TFD_TIMER_ABSTIME)) != 0;
    struct itimerspec wanted = *value, moved = *value;
    uint64_t mask = lock_timers();
    update_timers();
    struct timer *timer = find_timer(kind, id);
    if (is_absolute && hook_is_valid(&wanted.it_value) && hook_nanoseconds(&wanted.it_value) > 0) {
        clockid_t clock = timer != NULL ? timer->clock : hook_clock_of(&wanted.it_value);
        int64_t at = hook_nanoseconds(&wanted.it_value) - hook_offset_of(clock);
        moved.it_value = hook_timespec(at > 0 ? at : 1); /* 0 would disarm it */
    }
    int result = kind == POSIX ? set_posix((timer_t)id, flags, &moved, ret_old)
                               : set_descriptor((int)id, flags, &moved, ret_old);
    if (result == 0 && timer != NULL) {
        note_setting(timer, &wanted, is_absolute);
    }
    unlock_timers(mask);
    return result;
}

WRAPPER int timerfd_settime(int fd, int flags, const struct itimerspec *value,
                            struct itimerspec *ret_old) {
    return hook_is_followed() ? set_timer(DESCRIPTOR, fd, flags, value, ret_old)
                              : set_descriptor(fd, flags, value, ret_old);
}

WRAPPER int timer_settime(timer_t timer, int flags, const struct itimerspec *restrict value,
                          struct itimerspec *restrict ret_old) {
    return hook_is_followed() ? set_timer(POSIX, (intptr_t)timer, flags, value, ret_old)
                              : set_posix(timer, flags, value, ret_old);
}

WRAPPER int setitimer(int which, const struct itimerval *restrict value,
                      struct itimerval *restrict ret_old) {
    if (which != ITIMER_REAL || value == NULL || !follows_timer(CLOCK_MONOTONIC)) {
        return set_alarm(which, value, ret_old);
    }
    struct itimerspec wanted = {{value->it_interval.tv_sec, value->it_interval.tv_usec * 1000},
                                {value->it_value.tv_sec, value->it_value.tv_usec * 1000}};
    uint64_t mask = lock_timers();
    update_timers();
    struct timer *timer = find_timer(ALARM, 0);
    if (timer == NULL) {
        timer = take_timer((struct timer){.kind = ALARM, .clock = CLOCK_MONOTONIC});
    }
    int result = (int)syscall(SYS_setitimer, which, value, ret_old);
    if (result == 0 && timer != NULL) {
        note_setting(timer, &wanted, false);
    }
    unlock_timers(mask);
    return result;
}

WRAPPER unsigned alarm(unsigned seconds) {
    struct itimerval old = {0};
    setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {seconds, 0}}, &old);
    bool rounds_up = old.it_value.tv_usec >= (old.it_value.tv_sec == 0 ? 1 : 500000);
    return (unsigned)old.it_value.tv_sec + rounds_up;
}
