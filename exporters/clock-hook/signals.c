/* Keeps WG_CLOCK_SIGNAL and the exporter's own signals from disturbing each other.
 *
 * A wait that the former interrupts is repeated, and one that another signal interrupts is not.
 * Both may come at once, or between two attempts. So a wait blocks all signals, and lets the kernel
 * accept them only while it sleeps. */
#include "exporters/clock-hook/hook.h"

#include <errno.h>
#include <pthread.h>
#include <sys/signalfd.h>
#include <ucontext.h>
#include <unistd.h>

static thread_local volatile sig_atomic_t was_only_woken __attribute__((tls_model("initial-exec")));

/* --- masks ------------------------------------------------------------------------------------ */

/* The mask, or a copy of it, that does not have WG_CLOCK_SIGNAL. */
static const sigset_t *without_signal(const sigset_t *mask, sigset_t *copy) {
    if (mask == nullptr || !hook_is_followed()) {
        return mask;
    }
    *copy = *mask;
    sigdelset(copy, WG_CLOCK_SIGNAL);
    return copy;
}

static int set_mask(int how, const sigset_t *mask, sigset_t *ret_old) {
    FIND_REAL(pthread_sigmask);
    return real(how, mask, ret_old);
}

/* A worker often blocks all signals. */
WRAPPER int pthread_sigmask(int how, const sigset_t *restrict mask, sigset_t *restrict ret_old) {
    sigset_t copy;
    return set_mask(how, how == SIG_UNBLOCK ? mask : without_signal(mask, &copy), ret_old);
}

WRAPPER int sigprocmask(int how, const sigset_t *restrict mask, sigset_t *restrict ret_old) {
    FIND_REAL(sigprocmask);
    sigset_t copy;
    return real(how, how == SIG_UNBLOCK ? mask : without_signal(mask, &copy), ret_old);
}

WRAPPER int signalfd(int fd, const sigset_t *set, int flags) {
    FIND_REAL(signalfd);
    sigset_t copy;
    return real(fd, without_signal(set, &copy), flags);
}

/* --- one wait --------------------------------------------------------------------------------- */

void hook_fill_mask(sigset_t *mask) {
    static constexpr int FAULTS[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGSYS};
    sigfillset(mask);
    for (size_t i = 0; i < sizeof FAULTS / sizeof FAULTS[0]; i++) {
        sigdelset(mask, FAULTS[i]);
    }
}

void hook_hold_signals(const sigset_t *wanted, struct hook_masks *ret_masks) {
    sigset_t all;
    if (hook_is_followed()) {
        hook_list_thread(); /* which changes the mask */
    }
    hook_fill_mask(&all);
    sigemptyset(&ret_masks->before); /* the kernel fills only its start */
    set_mask(SIG_BLOCK, &all, &ret_masks->before);
    ret_masks->asleep = wanted != nullptr ? *wanted : ret_masks->before;
    sigdelset(&ret_masks->asleep, WG_CLOCK_SIGNAL);
    was_only_woken = false;
}

void hook_release_signals(const struct hook_masks *masks) {
    int error = errno;
    set_mask(SIG_SETMASK, &masks->before, nullptr);
    errno = error;
}

/* The first handler after a sleep returns to the mask that blocks everything. If it is ours, other
 * signals stay pending until the next attempt. If not, ours interrupts that handler. */
void hook_note_signal(const void *context) {
    const ucontext_t *interrupted = context;
    was_only_woken = sigismember(&interrupted->uc_sigmask, WG_CLOCK_SIGNAL) == 1;
}

bool hook_was_only_woken(int result) {
    bool was = result < 0 && errno == EINTR && was_only_woken;
    was_only_woken = false;
    return was;
}

/* --- waits for signals ------------------------------------------------------------------------ */

/* The main thread gets the signal for the timers of all threads, even in a wait without an end. */
static int suspend(const sigset_t *mask) {
    FIND_REAL(sigsuspend);
    struct hook_masks masks;
    if (mask != nullptr && !hook_is_followed()) {
        return real(mask);
    }
    hook_hold_signals(mask, &masks);
    while (hook_was_only_woken(real(&masks.asleep))) {
    }
    hook_release_signals(&masks);
    return -1;
}

WRAPPER int sigsuspend(const sigset_t *mask) {
    return suspend(mask);
}

WRAPPER int pause() {
    return suspend(nullptr);
}

static int await_signal(const char *call, const sigset_t *set, siginfo_t *ret_info,
                        const struct timespec *span) {
    FIND_REAL(sigtimedwait);
    sigset_t copy;
    if (hook_passes_on(span) || !hook_shared->is_native) {
        return real(without_signal(set, &copy), ret_info, span);
    }
    int64_t due = hook_due_of(span);
    struct timespec left;
    int result;
    do {
        hook_begin(call, due, WG_CLOCK_NO_DESCRIPTOR);
        result = real(without_signal(set, &copy), ret_info, hook_time_until(due, &left));
    } while (hook_end(result < 0 && errno == EINTR));
    return result;
}

WRAPPER int sigtimedwait(const sigset_t *restrict set, siginfo_t *restrict ret_info,
                         const struct timespec *restrict span) {
    return await_signal(__func__, set, ret_info, span);
}

WRAPPER int sigwaitinfo(const sigset_t *restrict set, siginfo_t *restrict ret_info) {
    return await_signal(__func__, set, ret_info, nullptr);
}

/* It is never interrupted. */
WRAPPER int sigwait(const sigset_t *restrict set, int *restrict ret_number) {
    FIND_REAL(sigwait);
    sigset_t copy;
    return real(without_signal(set, &copy), ret_number);
}
