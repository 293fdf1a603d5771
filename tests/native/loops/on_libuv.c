/* Posts from a loop of libuv (poster.h). */
#define _GNU_SOURCE
#include <signal.h>
#include <uv.h>

struct loop {
    uv_loop_t uv;
    uv_timer_t tick, timeout;
    uv_async_t stop;
    uv_tcp_t socket;
    uv_connect_t connect;
    uv_write_t write;
    char *request; /* NULL while the socket is closed */
    char response[4096];
};

#include "poster.h"

static void on_closed(uv_handle_t *socket) {
    struct poster *p = socket->loop->data;
    free(p->loop.request);
    p->loop.request = NULL;
}

static void finish(struct poster *p, long status) {
    if (!uv_is_closing((uv_handle_t *)&p->loop.socket)) {
        uv_timer_stop(&p->loop.timeout);
        uv_close((uv_handle_t *)&p->loop.socket, on_closed);
        end_attempt(p, status);
    }
}

static void on_timeout(uv_timer_t *timer) { finish(timer->loop->data, 0); }

static void lend_buffer(uv_handle_t *socket, size_t wanted, uv_buf_t *buffer) {
    struct poster *p = socket->loop->data;
    (void)wanted;
    *buffer = uv_buf_init(p->loop.response, sizeof p->loop.response - 1);
}

static void on_read(uv_stream_t *socket, ssize_t count, const uv_buf_t *buffer) {
    if (count > 0) {
        buffer->base[count] = '\0';
    }
    if (count != 0) {
        finish(socket->loop->data, count > 0 ? status_of(buffer->base) : 0);
    }
}

static void on_connected(uv_connect_t *connect, int status) {
    struct poster *p = connect->handle->loop->data;
    uv_buf_t request = uv_buf_init(p->loop.request, (unsigned)strlen(p->loop.request));
    if (status != 0 || uv_write(&p->loop.write, connect->handle, &request, 1, NULL) != 0 ||
        uv_read_start(connect->handle, lend_buffer, on_read) != 0) {
        finish(p, 0);
    }
}

static void on_tick(uv_timer_t *timer) {
    struct poster *p = timer->loop->data;
    struct loop *loop = &p->loop;
    if (loop->request != NULL || !take_batch(p) || (loop->request = request_of(p)) == NULL) {
        return;
    }
    uv_tcp_init(&loop->uv, &loop->socket);
    if (BUG != no_timeout) {
        uv_timer_start(&loop->timeout, on_timeout, TIMEOUT_MS, 0);
    }
    if (uv_tcp_connect(&loop->connect, &loop->socket, (struct sockaddr *)&p->server,
                       on_connected) != 0) {
        finish(p, 0);
    }
}

static void close_handle(uv_handle_t *handle, void *unused) {
    (void)unused;
    if (!uv_is_closing(handle)) {
        uv_close(handle, NULL);
    }
}

static void on_stop(uv_async_t *stop) { uv_walk(stop->loop, close_handle, NULL); }

static void *loop_run(void *poster) {
    sigset_t broken_pipe;
    sigemptyset(&broken_pipe);
    sigaddset(&broken_pipe, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &broken_pipe, NULL);
    uv_run(&((struct poster *)poster)->loop.uv, UV_RUN_DEFAULT);
    return NULL;
}

static bool loop_open(struct poster *p) {
    struct loop *loop = &p->loop;
    if (uv_loop_init(&loop->uv) != 0) {
        return false;
    }
    loop->uv.data = p;
    uv_timer_init(&loop->uv, &loop->tick);
    uv_timer_init(&loop->uv, &loop->timeout);
    uv_timer_start(&loop->tick, on_tick, TICK_MS, TICK_MS);
    bool is_open = uv_async_init(&loop->uv, &loop->stop, on_stop) == 0;
    if (!is_open) {
        loop_close(p);
    }
    return is_open;
}

static void loop_stop(struct poster *p) { uv_async_send(&p->loop.stop); }

static void loop_close(struct poster *p) {
    uv_walk(&p->loop.uv, close_handle, NULL);
    uv_run(&p->loop.uv, UV_RUN_DEFAULT);
    uv_loop_close(&p->loop.uv);
    free(p->loop.request);
    p->loop.request = NULL;
}
