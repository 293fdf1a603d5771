/* The clock hook as a part of Waggle's own program. It applies to a thread only while that runs
 * the code of a shared object, and to the threads which such code starts. */
#ifndef WG_CLOCK_HOOK_LINKED_H
#define WG_CLOCK_HOOK_LINKED_H

#include "exporters/clock-hook/shared.h"

#include <stddef.h>

/* For an observer in the same process. They run on followed threads, which they leave meanwhile. */
struct wg_clock_listener {
    void (*before_thread)(void); /* or a timer in the kernel */
    void (*before_wait)(int64_t due, int fd); /* only one with a timeout */
};

/* On the thread that will call the shared objects. `shared` is all zero, apart from its offsets.
 * `listener` may be NULL. After a fork, the child has to call it again. */
void wg_clock_start(struct wg_clock_shared *shared, const struct wg_clock_listener *listener);

/* The thread enters a shared object's code, or leaves it. Returns the earlier state. */
bool wg_clock_follow(bool is_followed);
void wg_clock_begin_call(void);
/* Whether the thread has read a clock in a shared object's code since it last asked. */
bool wg_clock_was_read(void);

/* Before a thread is created. If it returns true, the new thread has to call wg_clock_add_thread
 * first, or else its creator calls wg_clock_cancel_thread. */
bool wg_clock_expect_thread(void);
void wg_clock_add_thread(void);
void wg_clock_cancel_thread(void);

/* If set, each `connect` of any thread asks it first, and fails with a result other than 0. */
extern int (*wg_connect_check)(int fd, const void *address, size_t len);

#endif
