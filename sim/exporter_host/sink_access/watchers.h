/* Descriptors that are served, in the simulator's own thread, whenever it waits for the process of
 * an exporter: the sockets of a proxy, the stops of a traced process. */
#ifndef SIM_EXPORTER_HOST_WATCHERS_H
#define SIM_EXPORTER_HOST_WATCHERS_H

#include "waggle/exporter.h"

/* Owned by whoever adds it, who removes it before freeing it. */
struct sim_watcher {
    int fd; /* served when it is readable; an epoll descriptor can stand for many */
    /* Real milliseconds after which it is served anyway, -1 = never. May be NULL. */
    int (*timeout_ms)(void *self);
    /* Must not block. `caller` is the instance whose call is awaited: it may belong to another
     * broker or exporter, and is NULL while a library is loaded. Once sim_sink_operation has
     * returned false, return at once. Other calls may run, and serve this watcher, while
     * sim_sink_operation holds the caller. */
    void (*serve)(void *self, struct wg_exporter_ctx *caller);
    void *self;
    struct sim_watcher *next;
};

/* All zero is empty. The port's list is `watchers` of its options. */
struct sim_watchers {
    struct sim_watcher *first;
    uint32_t count;
    uint64_t changes;
};

void sim_watchers_add(struct sim_watchers *watchers, struct sim_watcher *watcher);
void sim_watchers_remove(struct sim_watchers *watchers, struct sim_watcher *watcher);
/* Waits once, at most `limit_ms`, for `events` on `fd` (-1 = none) or for work of the watchers,
 * which is then done. Returns whether `fd` is ready. */
bool sim_watchers_wait(struct sim_watchers *watchers, struct wg_exporter_ctx *caller, int fd,
                       short events, int limit_ms);
/* Whether none of that happens for so many nanoseconds, which is less than a second. */
bool sim_watchers_stay_idle(const struct sim_watchers *watchers, int fd, short events, int64_t ns);
/* Both at once: it waits for so many nanoseconds, and serves nothing if they stayed idle. */
bool sim_watchers_wait_briefly(struct sim_watchers *watchers, struct wg_exporter_ctx *caller,
                               int fd, short events, int64_t ns, bool *ret_is_idle);

#endif
