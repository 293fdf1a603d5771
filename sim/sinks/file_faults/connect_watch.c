/* See connect_watch.h. Children can outlive a run, so the list belongs to the process. */
#include "sim/sinks/file_faults/connect_watch.h"

#include "sim/base/memory.h"
#include "sim/os/descriptors.h"
#include "sim/sinks/file_faults/syscall_table.h"

#include <linux/seccomp.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <unistd.h>

struct watched {
    struct watched *next;
    pid_t child;
    int listener;
};

static struct {
    pid_t owner; /* a forked copy has its own children */
    int epoll;
    struct watched *first;
} watch;

static void drop(struct watched **link) {
    struct watched *gone = *link;
    *link = gone->next;
    close(gone->listener);
    free(gone);
}

int sim_connect_watch_descriptor(void) {
    if (watch.owner != getpid()) {
        while (watch.first != NULL) {
            drop(&watch.first);
        }
        watch.owner = getpid();
        watch.epoll = epoll_create1(EPOLL_CLOEXEC);
    }
    return watch.epoll;
}

static void install_in_child(int socket) {
    int listener = sim_connect_listener_install();
    if (listener >= 0) {
        sim_descriptor_send(socket, listener);
        close(listener);
    }
}

int sim_connect_watch_prepare(struct sim_child_options *options) {
    int ends[2];
    if (!sim_syscall_listeners_work() || sim_connect_watch_descriptor() < 0 ||
        socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends) != 0) {
        return -1;
    }
    options->become_watched = install_in_child;
    options->watch_socket = ends[1];
    return ends[0];
}

bool sim_connect_watch_started(const struct sim_child_options *options, int socket, pid_t child) {
    if (socket < 0) {
        return false;
    }
    close(options->watch_socket);
    int listener = child > 0 ? sim_descriptor_receive(socket) : -1;
    close(socket);
    if (listener < 0) {
        return false;
    }
    struct watched *added = sim_must_alloc(sizeof *added);
    *added = (struct watched){watch.first, child, listener};
    watch.first = added;
    epoll_ctl(watch.epoll, EPOLL_CTL_ADD, listener, &(struct epoll_event){EPOLLIN, {.ptr = added}});
    return true;
}

void sim_connect_watch_forget(pid_t child) {
    struct watched **link = &watch.first;
    while (*link != NULL && (*link)->child != child) {
        link = &(*link)->next;
    }
    if (*link != NULL && watch.owner == getpid()) {
        epoll_ctl(watch.epoll, EPOLL_CTL_DEL, (*link)->listener, NULL);
        drop(link);
    }
}

static void respond(const struct watched *watched, sim_connect_decision *decide, void *ctx) {
    struct seccomp_notif request = {0};
    struct sim_connection connection;
    if (ioctl(watched->listener, SECCOMP_IOCTL_NOTIF_RECV, &request) != 0) {
        return; /* its thread has been interrupted */
    }
    const struct sim_syscall call = {
        .args = {request.data.args[0], request.data.args[1], request.data.args[2]}};
    int error = sim_tracee_connection((pid_t)request.pid, &call, &connection)
                    ? decide(ctx, watched->child, &connection)
                    : 0;
    struct seccomp_notif_resp response = {
        .id = request.id,
        .error = -error,
        .flags = error != 0 ? 0 : (uint32_t)SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    ioctl(watched->listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
}

void sim_connect_watch_serve(sim_connect_decision *decide, void *ctx) {
    enum { EVENTS_MAX = 16 };
    struct epoll_event events[EVENTS_MAX];
    int count = epoll_wait(watch.epoll, events, EVENTS_MAX, 0);
    for (int i = 0; i < count; i++) {
        const struct watched *watched = events[i].data.ptr;
        if ((events[i].events & EPOLLIN) != 0) {
            respond(watched, decide, ctx);
        } else if ((events[i].events & EPOLLHUP) != 0) { /* all its processes have ended */
            sim_connect_watch_forget(watched->child);
        }
    }
}
