/* Posts from a plain epoll loop with a timerfd (poster.h). */
#define _GNU_SOURCE
#include <errno.h>
#include <stdint.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

struct loop {
    int epoll, timer, stop, socket;
    char *request;
    size_t sent, len;
    int64_t began_ms;
};

#include "poster.h"

static bool watch(const struct loop *loop, int how, int fd, uint32_t events) {
    return epoll_ctl(loop->epoll, how, fd, &(struct epoll_event){events, {.fd = fd}}) == 0;
}

static void hang_up(struct loop *loop) {
    if (loop->socket >= 0) {
        close(loop->socket);
    }
    loop->socket = -1;
    free(loop->request);
    loop->request = NULL;
}

static void finish(struct poster *p, long status) {
    hang_up(&p->loop);
    end_attempt(p, status);
}

static void post(struct poster *p) {
    struct loop *loop = &p->loop;
    loop->request = request_of(p);
    loop->socket = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (loop->request == NULL || !watch(loop, EPOLL_CTL_ADD, loop->socket, EPOLLOUT) ||
        (connect(loop->socket, (struct sockaddr *)&p->server, sizeof p->server) != 0 &&
         errno != EINPROGRESS)) {
        finish(p, 0);
        return;
    }
    loop->sent = 0;
    loop->len = strlen(loop->request);
    loop->began_ms = now_ms();
}

static void tick(struct poster *p) {
    uint64_t expiries;
    if (read(p->loop.timer, &expiries, sizeof expiries) < 0) {
        return;
    }
    if (p->loop.socket >= 0 && BUG != no_timeout && now_ms() - p->loop.began_ms >= TIMEOUT_MS) {
        finish(p, 0);
    }
    if (p->loop.socket < 0 && take_batch(p)) {
        post(p);
    }
}

static void transfer(struct poster *p) {
    struct loop *loop = &p->loop;
    char response[4096] = "";
    bool is_sending = loop->sent < loop->len;
    ssize_t count = is_sending ? send(loop->socket, loop->request + loop->sent,
                                      loop->len - loop->sent, MSG_NOSIGNAL)
                               : recv(loop->socket, response, sizeof response - 1, 0);
    if (count > 0 && is_sending) {
        loop->sent += (size_t)count;
        watch(loop, EPOLL_CTL_MOD, loop->socket, loop->sent < loop->len ? EPOLLOUT : EPOLLIN);
    } else if (count >= 0 || errno != EAGAIN) {
        finish(p, status_of(response));
    }
}

static void *loop_run(void *poster) {
    struct poster *p = poster;
    for (struct epoll_event event;;) {
        if (epoll_wait(p->loop.epoll, &event, 1, -1) != 1) {
            continue;
        }
        if (event.data.fd == p->loop.stop) {
            return NULL;
        }
        (event.data.fd == p->loop.timer ? tick : transfer)(p);
    }
}

static bool loop_open(struct poster *p) {
    struct loop *loop = &p->loop;
    struct itimerspec ticks = {{TICK_MS / 1000, 0}, {TICK_MS / 1000, 0}};
    *loop = (struct loop){.epoll = epoll_create1(EPOLL_CLOEXEC),
                          .timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC),
                          .stop = eventfd(0, EFD_CLOEXEC),
                          .socket = -1};
    bool is_open = watch(loop, EPOLL_CTL_ADD, loop->timer, EPOLLIN) &&
                   watch(loop, EPOLL_CTL_ADD, loop->stop, EPOLLIN) &&
                   timerfd_settime(loop->timer, 0, &ticks, NULL) == 0;
    if (!is_open) {
        loop_close(p);
    }
    return is_open;
}

static void loop_stop(struct poster *p) { eventfd_write(p->loop.stop, 1); }

static void loop_close(struct poster *p) {
    hang_up(&p->loop);
    close(p->loop.epoll);
    close(p->loop.timer);
    close(p->loop.stop);
}
