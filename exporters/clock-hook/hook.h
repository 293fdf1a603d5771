/* What the files of the clock hook share. */
#ifndef WG_CLOCK_HOOK_HOOK_H
#define WG_CLOCK_HOOK_HOOK_H

#include "exporters/clock-hook/shared.h"

#include <time.h>

#define SECOND INT64_C(1000000000)
#define WRAPPER __attribute__((visibility("default")))
/* Declares `real`, the function of the C library that a wrapper hides; or that of a sanitizer
 * which is linked into Waggle, where a search would miss it. */
#define FIND_REAL(name)                                                                            \
    extern __typeof__(name) hook_sanitized_##name __asm__("__interceptor_" #name)                  \
        __attribute__((weak));                                                                     \
    __asm__(".weak __interceptor_" #name "\n.hidden __interceptor_" #name);                        \
    static struct hook_real found __attribute__((section("hook_reals"), used)) = {#name, NULL};    \
    __typeof__(name) *real = hook_sanitized_##name;                                                \
    real = real != NULL ? real : (__typeof__(name) *)hook_find(&found)

/* The linker collects those of all wrappers in one array. */
struct hook_real {
    const char *name;
    void *_Atomic function;
};

#ifdef __GLIBC__
/* With _FORTIFY_SOURCE, code calls variants such as __read_chk, which also get the buffer's size.
 * Those of the C library would bypass the wrappers. This begins the definition of one. */
#define FORTIFIED(type, name, ...)                                                                 \
    WRAPPER type hook_fortified_##name(__VA_ARGS__) __asm__("__" #name "_chk");                    \
    type hook_fortified_##name(__VA_ARGS__)
_Noreturn int hook_report_overflow(void) __asm__("__chk_fail");
#endif

/* Never NULL. It is private memory in a process whose clocks Waggle does not move. */
extern struct wg_clock_shared *hook_shared;

void *hook_find(struct hook_real *real);
/* A search takes the dynamic linker's lock. A library's constructor or destructor holds that, and
 * may be waiting for the thread that searches. */
void hook_find_all(void);
int64_t hook_offset_of(clockid_t clock);
/* Whether an offset applies to it. */
bool hook_is_moved(clockid_t clock);
/* With the offset, and without it. */
int64_t hook_now(clockid_t clock);
int64_t hook_real_now(clockid_t clock);
/* Times of more than a century are shortened, so that sums cannot overflow. */
int64_t hook_nanoseconds(const struct timespec *time);
/* A negative time becomes 0. */
struct timespec hook_timespec(int64_t nanoseconds);

bool hook_is_valid(const struct timespec *time);
/* For functions that do not reveal their clock. */
clockid_t hook_clock_of(const struct timespec *deadline);

/* From now on, the hook uses that memory. With `follows_all`, it applies to every thread. */
void hook_attach(struct wg_clock_shared *shared, bool follows_all);
/* Whether the hook applies to this thread now. If not, a wrapper only passes its call on. */
bool hook_is_followed(void);

/* Lists the thread, unless it is listed, and lets it receive WG_CLOCK_SIGNAL. */
void hook_list_thread(void);
/* For a thread that the C library has started on behalf of a followed one. */
void hook_adopt_thread(void);
/* From now on, something other than the caller's own sleeps may have a deadline. */
void hook_expect_company(void);
void hook_raise(_Atomic int32_t *count, int32_t least);

/* In the signal's handler, and after a fork. */
void hook_move_timers(void);
void hook_forget_timers(void);

/* A thread's signal masks around a wait, and in it. */
struct hook_masks {
    sigset_t before, asleep;
};
/* With every signal that can wait; a fault of the processor cannot. */
void hook_fill_mask(sigset_t *mask);
/* Blocks those. `wanted` is the caller's mask for the wait, or NULL. */
void hook_hold_signals(const sigset_t *wanted, struct hook_masks *ret_masks);
void hook_release_signals(const struct hook_masks *masks);
/* In the handler of WG_CLOCK_SIGNAL, with its third argument. */
void hook_note_signal(const void *context);
/* Whether that signal alone has ended a wait with the mask `asleep`, which returned `result`. */
bool hook_was_only_woken(int result);

/* Lists a wait. The parameters are as in wg_clock_wait. */
void hook_begin(const char *call, int64_t due, int fd);
void hook_name_wait(struct wg_clock_wait *wait, const char *call);
/* The same for a deadline. Returns it on the real clock, where a jump corrects it in place. */
const struct timespec *hook_begin_until(const char *call, clockid_t clock,
                                        const struct timespec *deadline);
/* Returns whether the wait must be repeated; it then stays listed. */
bool hook_end(bool was_interrupted);
/* A negative span never ends. */
int64_t hook_due_after(int64_t nanoseconds);
/* The same, where NULL never ends. */
int64_t hook_due_of(const struct timespec *span);
/* Returns `left`, or NULL if there is no end. */
struct timespec *hook_time_until(int64_t due, struct timespec *left);
/* Whether a wait for that span, which may be NULL, is none of the hook's business. */
bool hook_passes_on(const struct timespec *span);
/* Like `ppoll` for one descriptor, in the name of `call`. */
int hook_await(const char *call, int fd, short events, int64_t nanoseconds);

#endif
