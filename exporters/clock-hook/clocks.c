/* Adds the offsets to the clocks (shared.h). */
#include "exporters/clock-hook/hook.h"
#include "exporters/clock-hook/linked.h"

#include <dlfcn.h>
#include <string.h>
#include <sys/time.h>

#define SECONDS_MAX INT64_C(4000000000)
#define EARLIEST_DATE 1000000000 /* in seconds; no monotonic clock gets that far */

/* Without a version, older C libraries return their obsolete condition variables. With one,
 * a sanitizer would be passed over. A failed search allocates, and allocators read clocks. */
static void *look_up(const char *name) {
#ifdef __GLIBC__
    if (strcmp(name, "pthread_cond_timedwait") == 0 &&
        dlsym(RTLD_NEXT, "__interceptor_pthread_cond_timedwait") == NULL) {
        void *function = dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2");
        if (function != NULL) {
            return function;
        }
    }
#endif
    return dlsym(RTLD_NEXT, name);
}

void *hook_find(struct hook_real *real) {
    void *function = real->function;
    if (function == NULL) {
        function = look_up(real->name);
        real->function = function;
    }
    return function;
}

extern struct hook_real hook_first_real[] __asm__("__start_hook_reals");
extern struct hook_real hook_end_of_reals[] __asm__("__stop_hook_reals");

void hook_find_all(void) {
    for (struct hook_real *each = hook_first_real; each < hook_end_of_reals; each++) {
        hook_find(each);
    }
}

int64_t hook_nanoseconds(const struct timespec *time) {
    return (time->tv_sec < SECONDS_MAX ? time->tv_sec : SECONDS_MAX) * SECOND + time->tv_nsec;
}

struct timespec hook_timespec(int64_t nanoseconds) {
    nanoseconds = nanoseconds < 0 ? 0 : nanoseconds;
    return (struct timespec){nanoseconds / SECOND, nanoseconds % SECOND};
}

bool hook_is_valid(const struct timespec *time) {
    return time != NULL && time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec < SECOND;
}

clockid_t hook_clock_of(const struct timespec *deadline) {
    return deadline->tv_sec > EARLIEST_DATE ? CLOCK_REALTIME : CLOCK_MONOTONIC;
}

/* NULL for the clocks of processor time. */
static _Atomic int64_t *offset_for(clockid_t clock) {
    switch (clock) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
    case CLOCK_REALTIME_ALARM:
    case CLOCK_TAI:
        return &hook_shared->wall_offset;
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_BOOTTIME:
    case CLOCK_BOOTTIME_ALARM:
        return &hook_shared->offset;
    default:
        return NULL;
    }
}

bool hook_is_moved(clockid_t clock) {
    return offset_for(clock) != NULL;
}

static thread_local bool was_read __attribute__((tls_model("initial-exec")));

int64_t hook_offset_of(clockid_t clock) {
    bool applies = hook_is_followed() && hook_is_moved(clock);
    was_read |= applies;
    return applies ? *offset_for(clock) : 0;
}

bool wg_clock_was_read(void) {
    bool was = was_read;
    was_read = false;
    return was;
}

static int read_real_clock(clockid_t clock, struct timespec *time) {
    FIND_REAL(clock_gettime);
    return real(clock, time);
}

int64_t hook_real_now(clockid_t clock) {
    struct timespec now = {0};
    read_real_clock(clock, &now);
    return hook_nanoseconds(&now);
}

WRAPPER int clock_gettime(clockid_t clock, struct timespec *time) {
    int result = read_real_clock(clock, time);
    int64_t offset = hook_offset_of(clock);
    if (result == 0 && offset != 0) {
        *time = hook_timespec(hook_nanoseconds(time) + offset);
    }
    return result;
}

int64_t hook_now(clockid_t clock) {
    struct timespec now = {0};
    clock_gettime(clock, &now);
    return hook_nanoseconds(&now);
}

WRAPPER int gettimeofday(struct timeval *restrict time, void *restrict zone) {
    FIND_REAL(gettimeofday);
    int result = real(time, zone);
    struct timeval *volatile given = time; /* it may be NULL, whatever the header says */
    if (given != NULL && hook_offset_of(CLOCK_REALTIME) != 0) {
        int64_t now = hook_now(CLOCK_REALTIME);
        *time = (struct timeval){now / SECOND, now % SECOND / 1000};
    }
    return result;
}

WRAPPER int timespec_get(struct timespec *time, int base) {
    return base == TIME_UTC && clock_gettime(CLOCK_REALTIME, time) == 0 ? base : 0;
}

WRAPPER time_t time(time_t *ret_now) {
    time_t now = hook_now(CLOCK_REALTIME) / SECOND;
    if (ret_now != NULL) {
        *ret_now = now;
    }
    return now;
}
