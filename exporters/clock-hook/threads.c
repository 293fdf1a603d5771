/* Lists each timed wait in the shared memory, and makes it end on time after a jump.
 *
 * Waggle then sends WG_CLOCK_SIGNAL to the thread. Most waits fail with EINTR, and are repeated for
 * the time that is left. A wait for a condition variable is repeated inside the C library, which
 * reads its deadline again; the handler has corrected that by then. */
#include "exporters/clock-hook/hook.h"
#include "exporters/clock-hook/linked.h"

#include <dlfcn.h>
#include <errno.h>
#include <execinfo.h>
#include <link.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

enum { MOST_FRAMES = 40 };

/* ThreadSanitizer intercepts `sigaction`, and would delay the handler until the wait has ended. */
int hook_sigaction(int number, const struct sigaction *action,
                   struct sigaction *ret_old) __asm__("__sigaction");

static _Thread_local struct {
    struct wg_clock_wait *entry, unlisted;
    bool is_followed, is_caller, is_counted, is_housekeeper;
    volatile sig_atomic_t was_signalled;
    int64_t deadline;      /* on the real clock of the wait, plus the offset */
    struct timespec until; /* the same without the offset */
} self __attribute__((tls_model("initial-exec")));

static struct wg_clock_shared detached;
struct wg_clock_shared *hook_shared = &detached;

static bool is_listing, is_preloaded;
static const struct wg_clock_listener *observer;
static pthread_key_t entry_key;

/* --- the signal ------------------------------------------------------------------------------- */

static void apply_offset(void) {
    int64_t offset = hook_shared->offset;
    self.until = hook_timespec(self.deadline - offset);
    self.entry->offset = offset;
}

static void write_stack(void) {
    void *frames[MOST_FRAMES];
    char *text = hook_shared->stack;
    size_t used = 0;
    for (int i = 0, count = backtrace(frames, MOST_FRAMES); i < count; i++) {
        const char *call = (const char *)frames[i] - 1;
        struct link_map *module = NULL;
        Dl_info info;
        if (used < WG_CLOCK_STACK_BYTES &&
            dladdr1(call, &info, (void **)&module, RTLD_DL_LINKMAP) != 0 && module != NULL) {
            used += (size_t)snprintf(text + used, WG_CLOCK_STACK_BYTES - used,
                                     "    #%d 0x0 in %.100s (%s+0x%zx)\n", i,
                                     info.dli_sname != NULL ? info.dli_sname : "<null>",
                                     info.dli_fname, (size_t)call - module->l_addr);
        }
    }
    hook_shared->stack_of = 0;
}

/* A relative timeout may already have been computed, so only an absolute one is corrected here. */
static void on_signal(int, siginfo_t *, void *context) {
    int error = errno;
    hook_note_signal(context);
    self.was_signalled = true;
    if (self.entry != NULL) {
        self.entry->woken = 0; /* before the offset is read, so that no later move is missed */
    }
    if (self.deadline != 0) {
        apply_offset();
    }
    hook_move_timers();
    if (hook_shared->stack_of != 0 && hook_shared->stack_of == gettid()) {
        write_stack();
    }
    errno = error;
}

static void unblock_signal(void) {
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, WG_CLOCK_SIGNAL);
    pthread_sigmask(SIG_UNBLOCK, &signals, NULL);
}

/* --- the thread's entry ----------------------------------------------------------------------- */

static void release_entry(void *unused) {
    (void)unused;
    hook_shared->last_ending = self.entry->thread;
    self.entry->due = 0;
    self.entry->thread = 0;
    self.entry = &self.unlisted;
    hook_shared->threads -= self.is_counted;
}

/* The JVM's own periodic tasks would make each jump very short. */
static bool is_housekeeper(void) {
    static const char *const names[] = {"VM Thread", "VM Periodic Tas", "Monitor Deflati",
                                        "C1 CompilerThre", "Common-Cleaner", "waggle-stacks"};
    char name[16] = "";
    bool is_named = false;
    prctl(PR_GET_NAME, name);
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        is_named = is_named || strcmp(name, names[i]) == 0;
    }
    return is_named;
}

void hook_raise(_Atomic int32_t *count, int32_t least) {
    int32_t seen = *count;
    while (seen < least && !atomic_compare_exchange_weak(count, &seen, least)) {
    }
}

/* Waggle does not jump over a wait that has found no entry. */
static void claim_entry(void) {
    int32_t thread = gettid();
    self.entry = &self.unlisted;
    for (int i = 0; is_listing && self.entry == &self.unlisted && i < WG_CLOCK_THREADS; i++) {
        int32_t nobody = 0;
        if (atomic_compare_exchange_strong(&hook_shared->waits[i].thread, &nobody, thread)) {
            self.entry = &hook_shared->waits[i];
            hook_raise(&hook_shared->wait_count, i + 1);
            self.is_housekeeper = is_housekeeper();
            unblock_signal();
        }
    }
    if (is_listing) {
        pthread_setspecific(entry_key, self.entry);
    }
}

void hook_list_thread(void) {
    if (self.entry == NULL) {
        claim_entry();
    }
}

static void detach(void) {
    detached.offset = hook_shared->offset;
    detached.wall_offset = hook_shared->wall_offset;
    hook_shared = &detached;
    is_listing = false;
    observer = NULL;
    hook_forget_timers();
    self.entry = &self.unlisted;
}

void hook_attach(struct wg_clock_shared *shared, bool follows_all) {
    static bool is_set_up;
    struct sigaction action = {.sa_sigaction = on_signal,
                               .sa_flags = SA_SIGINFO | SA_RESTART | SA_ONSTACK};
    hook_fill_mask(&action.sa_mask);
    hook_find_all();
    is_set_up = is_set_up || (pthread_atfork(NULL, NULL, detach) == 0 &&
                              pthread_key_create(&entry_key, release_entry) == 0 &&
                              hook_sigaction(WG_CLOCK_SIGNAL, &action, NULL) == 0);
    hook_shared = shared;
    is_preloaded = follows_all;
    is_listing = is_set_up;
    shared->is_unsafe = !is_set_up;
    claim_entry();
}

bool hook_is_followed(void) {
    return is_preloaded || self.is_followed;
}

/* --- inside Waggle ---------------------------------------------------------------------------- */

void wg_clock_start(struct wg_clock_shared *shared, const struct wg_clock_listener *listener) {
    hook_attach(shared, false);
    shared->is_native = true;
    observer = listener;
    self.is_caller = true;
}

bool wg_clock_follow(bool is_followed) {
    bool was_followed = self.is_followed;
    self.is_followed = is_followed;
    if (self.is_caller) {
        atomic_store_explicit(&hook_shared->is_in_plugin, is_followed, memory_order_release);
    }
    return was_followed;
}

void wg_clock_begin_call(void) {
    atomic_store_explicit(&hook_shared->calls, hook_shared->calls + 1, memory_order_relaxed);
    wg_clock_follow(true);
}

void hook_expect_company(void) {
    if (observer != NULL) {
        self.is_followed = false;
        observer->before_thread();
        self.is_followed = true;
    }
}

bool wg_clock_expect_thread(void) {
    if (!self.is_followed || !is_listing) {
        return false;
    }
    hook_shared->threads++;
    hook_expect_company();
    return true;
}

void hook_adopt_thread(void) {
    if (!is_preloaded && !self.is_followed) {
        hook_shared->threads++;
        wg_clock_add_thread();
    }
}

void wg_clock_add_thread(void) {
    self.is_followed = self.is_counted = true;
    claim_entry();
}

void wg_clock_cancel_thread(void) {
    hook_shared->threads--;
}

/* --- one wait --------------------------------------------------------------------------------- */

void hook_name_wait(struct wg_clock_wait *wait, const char *call) {
    for (int i = 0; i < WG_CLOCK_CALL_BYTES - 1 && (wait->call[i] = call[i]) != '\0'; i++) {
    }
}

void hook_begin(const char *call, int64_t due, int fd) {
    hook_list_thread();
    bool is_first = self.entry->due == 0; /* before a later attempt, a signal may be pending */
    if (is_first && observer != NULL && due != WG_CLOCK_NEVER && due > hook_now(CLOCK_MONOTONIC)) {
        int error = errno;
        self.is_followed = false;
        observer->before_wait(due, fd);
        self.is_followed = true;
        errno = error;
    }
    self.was_signalled = false;
    if (is_first) {
        self.entry->since = hook_real_now(CLOCK_MONOTONIC);
        hook_name_wait(self.entry, call);
    }
    self.entry->fd = fd;
    self.entry->offset = hook_shared->offset;
    self.entry->due = due;
}

bool hook_end(bool was_interrupted) {
    bool repeats = was_interrupted && self.was_signalled;
    self.deadline = 0;
    if (!repeats && self.entry != NULL) {
        self.entry->due = 0;
    }
    return repeats;
}

int64_t hook_due_after(int64_t nanoseconds) {
    return nanoseconds < 0 ? WG_CLOCK_NEVER : hook_now(CLOCK_MONOTONIC) + nanoseconds;
}

const struct timespec *hook_begin_until(const char *call, clockid_t clock,
                                        const struct timespec *deadline) {
    if (!hook_is_followed() || !hook_is_valid(deadline)) {
        self.was_signalled = false;
        return deadline;
    }
    int64_t at = hook_nanoseconds(deadline), left = at - hook_now(clock);
    hook_begin(call, hook_due_after(left < 0 ? 0 : left), WG_CLOCK_NO_DESCRIPTOR);
    self.deadline = at - hook_offset_of(clock) + hook_shared->offset;
    apply_offset();
    if (self.is_housekeeper) {
        self.entry->due = WG_CLOCK_NEVER;
    }
    return &self.until;
}
