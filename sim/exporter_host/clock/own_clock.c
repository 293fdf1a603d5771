/* See own_clock.h. The timekeeper does not allocate until a call hangs, so that it cannot disturb
 * the checks of memory. */
#include "sim/exporter_host/clock/own_clock.h"

#include "exporters/clock-hook/linked.h"
#include "exporters/loader/debugger.h"
#include "sim/exporter_host/black_box.h"
#include "sim/exporter_host/clock/move.h"
#include "sim/exporter_host/clock/waiter.h"
#include "sim/exporter_host/plugin_internal.h"

#include <limits.h>
#include <linux/futex.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <unistd.h>

#define FIRST_PAUSE (50 * WG_US)
#define LONGEST_PAUSE (4 * WG_MS)
#define IDLE_PAUSE (200 * WG_MS) /* while no thread is in a timed wait */
/* The hook tells the two clocks of a condition variable apart by their values. */
#define LARGEST_OFFSET (100000000 * WG_SECOND)

enum { KEEPER_STACK_BYTES = 512 << 10 };

static struct wg_clock_shared shared;

static struct {
    struct sim_program_clock clock, in_call; /* the second is how it looks during a call */
    bool is_off, expects_stall;
    atomic_bool has_keeper;
    atomic_int is_idle; /* the timekeeper, which then waits on this futex */
    _Atomic uint32_t call;
    _Atomic wg_time skipped; /* in that call */
    struct sim_stack_request *_Atomic request;
    _Atomic int printed;
    char path[PATH_MAX];
} own;

/* --- in a call -------------------------------------------------------------------------------- */

/* A call that sleeps for longer is left to the watchdog. */
static bool skip(struct sim_sleepers seen) {
    if (atomic_exchange(&own.call, shared.calls) != shared.calls) {
        own.skipped = 0;
    }
    if (seen.left == WG_CLOCK_NEVER || own.is_off) {
        return false;
    }
    wg_time most = SIM_SKIPPED_IN_CALL - own.skipped;
    struct sim_move move = {.most = most, .clock = &own.clock, .seen = &seen};
    wg_time length = sim_move_clocks(nullptr, move);
    own.skipped += length;
    return length > 0;
}

static bool has_timed_wait(void) {
    return sim_program_clock_next_wait(&own.clock) != NULL;
}

void sim_own_clock_show_threads(struct sim_stack_request *request) {
    struct sim_program_clock *clock = shared.is_in_plugin ? &own.in_call : &own.clock;
    char *stacks;
    struct sim_stack_summary stack = sim_waiter_native_stacks(clock, own.path, &stacks);
    snprintf(request->response, sizeof request->response, "%s", stack.text);
    if (stacks != NULL) {
        dprintf(own.printed < 0 ? STDERR_FILENO : own.printed,
                "waggle: the exporter is still waiting. %s", stacks);
    }
    free(stacks);
}

static void serve_stack_request(bool *is_served) {
    struct sim_stack_request *request = own.request;
    bool is_open = request != NULL && __atomic_load_n(&request->is_open, __ATOMIC_RELAXED) != 0 &&
                   shared.is_in_plugin;
    if (is_open && !*is_served) {
        sim_own_clock_show_threads(request);
    }
    *is_served = is_open;
}

/* Returns whether a new wait has ended it. */
static bool pause_keeper(wg_time span) {
    own.is_idle = span >= LONGEST_PAUSE;
    syscall(SYS_futex, &own.is_idle, FUTEX_WAIT_PRIVATE, span >= LONGEST_PAUSE,
            &(struct timespec){0, span}, NULL, 0);
    return span >= LONGEST_PAUSE && !atomic_exchange(&own.is_idle, false);
}

static void *keep_time(void *unused) {
    bool is_served = false;
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, NULL);
    for (wg_time pause = FIRST_PAUSE;;) {
        uint32_t call = shared.calls;
        bool is_idle = pause >= LONGEST_PAUSE && !has_timed_wait();
        bool is_woken = pause_keeper(is_idle ? IDLE_PAUSE : pause), has_skipped = false;
        if (!is_woken && call == shared.calls && shared.is_in_plugin && has_timed_wait()) {
            has_skipped = skip(sim_sleepers_observe(&own.in_call));
        }
        pause = is_woken || has_skipped ? FIRST_PAUSE : MIN(2 * pause, LONGEST_PAUSE);
        serve_stack_request(&is_served);
    }
    return unused;
}

static void start_keeper(void) {
    pthread_attr_t attributes;
    pthread_t keeper;
    if (!atomic_exchange(&own.has_keeper, true) && pthread_attr_init(&attributes) == 0) {
        pthread_attr_setstacksize(&attributes, KEEPER_STACK_BYTES);
        pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
        own.has_keeper = pthread_create(&keeper, &attributes, keep_time, NULL) == 0;
        pthread_attr_destroy(&attributes);
    }
}

static void before_wait(int64_t due, int fd) {
    if (shared.threads > 0 || shared.timers.due != 0 ||
        (own.expects_stall && fd != WG_CLOCK_NO_DESCRIPTOR)) {
        if (atomic_exchange(&own.is_idle, false)) {
            syscall(SYS_futex, &own.is_idle, FUTEX_WAKE_PRIVATE, 1, NULL, NULL, 0);
        }
    } else if (fd == WG_CLOCK_NO_DESCRIPTOR && shared.is_in_plugin &&
               !sim_sleepers_may_have_child(own.clock.pid, shared.waits[0].thread)) {
        skip((struct sim_sleepers){.left = due - sim_program_clock_now(&own.clock)});
    }
}

/* --- between calls ---------------------------------------------------------------------------- */

/* Also after a fork, which has left all other threads behind. */
static void start(void) {
    static const struct wg_clock_listener listener = {start_keeper, before_wait};
    int64_t offset = shared.offset;
    sim_program_clock_unlink(&own.clock);
    memset(&shared, 0, sizeof shared);
    memset(&own, 0, sizeof own);
    shared.offset = offset;
    own.clock = own.in_call = (struct sim_program_clock){
        .kind = SIM_CLOCK_OF_WAGGLE, .shared = &shared, .was_seen_attached = true, .pid = getpid()};
    own.in_call.is_called = true;
    own.is_off = sim_program_clocks_are_off() || wg_debugger_is_enabled();
    wg_clock_start(&shared, &listener);
}

void sim_own_clock_prepare(struct sim_plugin_port *port, const char *path) {
    if (own.clock.pid != getpid()) {
        start();
    }
    if (!port->jumps.has_own_clock && shared.threads == 0 && shared.timers.due == 0) {
        /* Nothing is left of earlier runs. */
        shared.offset = shared.offset < LARGEST_OFFSET ? shared.offset : 0;
        shared.is_unsafe = false;
    }
    sim_jumps_join(&port->jumps, &own.clock);
    own.printed = port->options.printed;
    own.request = port->options.stack_request;
    if (strcmp(own.path, path) != 0) {
        snprintf(own.path, sizeof own.path, "%s", path);
    }
}

void sim_own_clock_expect_stall(bool is_expected) {
    own.expects_stall = is_expected;
    if (is_expected) {
        bool was_followed = wg_clock_follow(false);
        start_keeper();
        wg_clock_follow(was_followed);
    }
}

struct sim_program_clock *sim_own_clock(void) {
    return &own.clock;
}
