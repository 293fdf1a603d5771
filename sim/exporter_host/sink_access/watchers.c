/* One poll() for an exporter's response and for all watchers. */
#include "sim/exporter_host/sink_access/watchers.h"

#include "sim/base/memory.h"
#include "sim/exporter_host/plugin_internal.h"

#include <poll.h>
#include <stdlib.h>

void sim_watchers_add(struct sim_watchers *watchers, struct sim_watcher *watcher) {
    watcher->next = watchers->first;
    watchers->first = watcher;
    watchers->count++;
    watchers->changes++;
}

void sim_watchers_remove(struct sim_watchers *watchers, struct sim_watcher *watcher) {
    for (struct sim_watcher **link = &watchers->first; *link != NULL; link = &(*link)->next) {
        if (*link == watcher) {
            *link = watcher->next;
            watchers->count--;
            watchers->changes++;
            return;
        }
    }
}

static int timeout_of(const struct sim_watcher *watcher) {
    return watcher->timeout_ms == NULL ? -1 : watcher->timeout_ms(watcher->self);
}

/* Stops when the list has changed; the next wait finds the remaining work. */
static void serve_ready(struct sim_watchers *watchers, struct wg_exporter_ctx *caller,
                        const struct pollfd *polled, uint32_t count) {
    uint64_t changes = watchers->changes;
    struct sim_watcher *watcher = watchers->first;
    for (uint32_t i = 0; i < count; i++, watcher = watcher->next) {
        if (polled[i].revents != 0 || timeout_of(watcher) == 0) {
            watcher->serve(watcher->self, caller);
        }
        if (watchers->changes != changes || (caller != NULL && caller->wait.is_cut_off)) {
            return;
        }
    }
}

/* To be freed; `fd` comes last. Lowers *limit_ms to the first timeout of a watcher. */
static struct pollfd *list_descriptors(const struct sim_watchers *watchers, int fd, short events,
                                       int *limit_ms) {
    struct pollfd *polled = sim_must_zeros((watchers->count + 1) * sizeof *polled);
    uint32_t count = 0;
    for (const struct sim_watcher *each = watchers->first; each != NULL; each = each->next) {
        int timeout = timeout_of(each);
        *limit_ms = timeout >= 0 && timeout < *limit_ms ? timeout : *limit_ms;
        polled[count++] = (struct pollfd){.fd = each->fd, .events = POLLIN};
    }
    polled[count] = (struct pollfd){.fd = fd, .events = events};
    return polled;
}

/* Returns the descriptors, as list_descriptors does. */
static struct pollfd *poll_briefly(const struct sim_watchers *watchers, int fd, short events,
                                   int64_t ns, bool *ret_is_idle) {
    int due_ms = 1;
    struct pollfd *polled = list_descriptors(watchers, fd, events, &due_ms);
    struct timespec limit = {0, due_ms > 0 ? ns : 0};
    *ret_is_idle = ppoll(polled, watchers->count + 1, &limit, NULL) == 0 && due_ms > 0;
    return polled;
}

bool sim_watchers_stay_idle(const struct sim_watchers *watchers, int fd, short events, int64_t ns) {
    bool is_idle;
    free(poll_briefly(watchers, fd, events, ns, &is_idle));
    return is_idle;
}

/* A response goes first: what the exporter does after sending it is not part of the call. */
static bool respond_or_serve(struct sim_watchers *watchers, struct wg_exporter_ctx *caller,
                             const struct pollfd *polled) {
    bool is_ready = polled[watchers->count].revents != 0;
    if (!is_ready) {
        serve_ready(watchers, caller, polled, watchers->count);
    }
    return is_ready;
}

bool sim_watchers_wait_briefly(struct sim_watchers *watchers, struct wg_exporter_ctx *caller,
                               int fd, short events, int64_t ns, bool *ret_is_idle) {
    struct pollfd *polled = poll_briefly(watchers, fd, events, ns, ret_is_idle);
    bool is_ready = !*ret_is_idle && respond_or_serve(watchers, caller, polled);
    free(polled);
    return is_ready;
}

bool sim_watchers_wait(struct sim_watchers *watchers, struct wg_exporter_ctx *caller, int fd,
                       short events, int limit_ms) {
    struct pollfd *polled = list_descriptors(watchers, fd, events, &limit_ms);
    poll(polled, watchers->count + 1, limit_ms);
    bool is_ready = respond_or_serve(watchers, caller, polled);
    free(polled);
    return is_ready;
}
