/* The memory that Waggle shares with the clock hook, which it preloads into programs and
 * contains itself for shared objects (linked.h). The hook adds an offset to the clocks, and lists
 * the process's timed waits, timers and sockets.
 * Waggle alone decides when the offset grows (docs/contributing/clocks.md). */
#ifndef WG_CLOCK_HOOK_SHARED_H
#define WG_CLOCK_HOOK_SHARED_H

#include <signal.h>
#include <stdint.h>

#define WG_CLOCK_FILE "WAGGLE_CLOCK_FILE" /* the variable with the path of this memory */
#define WG_CLOCK_SIGNAL (SIGRTMAX - 5)    /* makes a waiting thread read the clock again */
#define WG_CLOCK_NEVER INT64_MAX

enum { WG_CLOCK_THREADS = 512, WG_CLOCK_SOCKETS = 1024, WG_CLOCK_STACK_BYTES = 8 << 10 };
enum { WG_CLOCK_NO_DESCRIPTOR = -1, WG_CLOCK_DESCRIPTORS = -2 };
enum { WG_CLOCK_CALL_BYTES = 32, WG_CLOCK_PERIODS = 4096 };

struct wg_clock_wait {
    _Atomic int32_t thread; /* 0 = the entry is free */
    _Atomic int32_t fd;     /* the only descriptor that it polls, or one of the values above */
    _Atomic int64_t due;    /* on the process's monotonic clock; 0 = it is not waiting */
    _Atomic int64_t offset; /* from which the kernel's timeout was computed */
    _Atomic int64_t since;  /* the real time at which it began */
    _Atomic int32_t woken;  /* the thread, from when Waggle sends it the signal until it takes it */
    char call[WG_CLOCK_CALL_BYTES]; /* the function's name */
};

/* Closing is not tracked: an entry is valid while its descriptor has that inode. */
struct wg_clock_socket {
    uint64_t inode; /* 0 = none */
    uint16_t own_port;
    uint16_t peer_port; /* 0 unless the peer is on the loopback interface */
    bool has_keep_alive, has_kernel_timeout;
    bool sends_datagrams;         /* such as metrics, to which nobody responds */
    _Atomic bool awaits_response; /* it has received nothing since it last sent something */
};

/* Files whose real times are in this period were written at that offset, or slightly below. */
struct wg_clock_period {
    _Atomic int64_t end, wall_offset;
};

struct wg_clock_shared {
    int32_t parent;                      /* only a child of this process uses the memory */
    _Atomic int64_t offset, wall_offset; /* nanoseconds; the first never shrinks */
    _Atomic bool is_unsafe;              /* it has a timer or socket that the hook cannot follow */
    bool awaits_runtime;                 /* whatever precedes a JVM or Python only starts it */
    _Atomic bool is_native;              /* the hook is attached, and not to a JVM */
    _Atomic bool is_python;

    /* For shared objects. `waits` has all their threads. */
    _Atomic bool is_in_plugin;   /* the thread that calls them */
    _Atomic uint32_t calls;      /* that have begun */
    _Atomic uint32_t threads;    /* of their own, also those without an entry yet */
    _Atomic int32_t last_ending; /* a thread that has left its entry */

    /* At the signal, this thread writes its frames as a sanitizer would, and then resets it. */
    _Atomic int32_t stack_of;
    char stack[WG_CLOCK_STACK_BYTES];

    /* The earliest expiry of its timers in the kernel. Any thread updates it at the signal. */
    struct wg_clock_wait timers;
    _Atomic bool is_notifying; /* one has expired, and its thread has not started yet */

    /* A ring of the periods that have ended. The next move ends the current one if it was read. */
    struct wg_clock_period periods[WG_CLOCK_PERIODS];
    _Atomic uint32_t period_count;
    _Atomic int64_t period_began; /* at that wall offset */
    _Atomic bool is_period_read;
    _Atomic int64_t run_began; /* by the clock of files; older ones keep their times */

    _Atomic int32_t wait_count, socket_count; /* later entries have never been used */
    /* The first is that of the main thread, or of the one that calls the shared objects. */
    struct wg_clock_wait waits[WG_CLOCK_THREADS];
    struct wg_clock_socket sockets[WG_CLOCK_SOCKETS]; /* by descriptor */
};

#endif
