/* See warm_sessions.h. */
#include "sim/sinks/tcp_proxy/warm_sessions.h"

#include <poll.h>

#define LITERAL(bytes) ((text_view){bytes, sizeof(bytes) - 1})
#define READY_WHEN_IDLE "Z\0\0\0\5I"
#define ROLL_BACK "Q\0\0\0\15ROLLBACK\0"
#define SYNC "S\0\0\0\4"
#define DISCARD "Q\0\0\0\20DISCARD ALL\0"
#define DISCARDED "C\0\0\0\20DISCARD ALL\0" READY_WHEN_IDLE
#define RESET_LIMIT (200 * SIM_TCP_MS)

void sim_warm_login_done(struct sim_warm_login *login) {
    for (int i = 0; i < SIM_LOGIN_TURNS; i++) {
        text_free(&login->requests[i]);
        text_free(&login->responses[i]);
    }
    *login = (struct sim_warm_login){.phase = SIM_LOGIN_OTHER};
}

static void drop(struct sim_warm_pool *pool, uint32_t index) {
    sim_tcp_close(&pool->idle[index].fd, false);
    sim_warm_login_done(&pool->idle[index].login);
    pool->idle[index] = pool->idle[--pool->count];
}

void sim_warm_pool_done(struct sim_warm_pool *pool) {
    while (pool->count > 0) {
        drop(pool, 0);
    }
}

/* An idle session has input when the server has ended it. */
static bool take(struct sim_warm_pool *pool, struct sim_warm_login *login, text_view startup,
                 int *fd) {
    for (uint32_t i = pool->count; i-- > 0;) {
        struct sim_warm_session *each = &pool->idle[i];
        if (sim_tcp_wait(each->fd, POLLIN, 0)) {
            drop(pool, i);
        } else if (text_equal(text_all(&each->login.requests[0]), startup)) {
            *fd = each->fd;
            *login = each->login;
            *each = pool->idle[--pool->count];
            return true;
        }
    }
    return false;
}

/* After another password than that of the session, the client loses its connection. */
static text_view repeat_turn(struct sim_warm_login *login, text_view request, int *fd) {
    uint32_t turn = login->repeated++;
    if (!text_equal(text_all(&login->requests[turn]), request)) {
        login->phase = SIM_LOGIN_OTHER;
        sim_tcp_close(fd, false);
        return TEXT_NONE;
    }
    login->phase = login->repeated == login->turns ? SIM_LOGIN_DONE : SIM_LOGIN_REPEATED;
    return text_all(&login->responses[turn]);
}

text_view sim_warm_request(struct sim_warm_pool *pool, struct sim_warm_login *login,
                           text_view request, int *fd) {
    if (login->phase == SIM_LOGIN_NEW && take(pool, login, request, fd)) {
        login->phase = SIM_LOGIN_REPEATED;
        login->repeated = 0;
    } else if (login->phase == SIM_LOGIN_NEW) {
        login->phase = SIM_LOGIN_REAL;
        *fd = pool->connect(pool->ctx);
    }
    if (login->phase == SIM_LOGIN_REAL && login->turns == SIM_LOGIN_TURNS) {
        login->phase = SIM_LOGIN_OTHER;
    } else if (login->phase == SIM_LOGIN_REAL) {
        text_put(&login->requests[login->turns++], request);
    }
    return login->phase == SIM_LOGIN_REPEATED ? repeat_turn(login, request, fd) : TEXT_NONE;
}

static void keep_last(char *last, size_t size, text_view bytes) {
    size_t count = bytes.len < size ? bytes.len : size;
    memmove(last, last + count, size - count);
    memcpy(last + size - count, bytes.ptr + bytes.len - count, count);
}

static bool is_idle(const struct sim_warm_login *login) {
    return memcmp(login->last, READY_WHEN_IDLE, sizeof login->last) == 0;
}

void sim_warm_note_response(struct sim_warm_login *login, text_view bytes) {
    keep_last(login->last, sizeof login->last, bytes);
    if (login->phase == SIM_LOGIN_REAL) {
        text_put(&login->responses[login->turns - 1], bytes);
        login->phase = is_idle(login) ? SIM_LOGIN_DONE : SIM_LOGIN_REAL;
    }
}

bool sim_warm_is_farewell(text_view request) { return text_equal(request, LITERAL("X\0\0\0\4")); }

/* Sync alone would commit an unfinished batch. After an error, the server skips all before it. */
static bool reset(int fd, bool is_busy) {
    text_view request = is_busy ? LITERAL(ROLL_BACK SYNC ROLL_BACK DISCARD) : LITERAL(DISCARD);
    char last[sizeof DISCARDED - 1] = "", bytes[4096];
    int64_t deadline = cli_monotonic_ns() + RESET_LIMIT;
    bool is_open = send(fd, request.ptr, request.len, MSG_NOSIGNAL) == (ssize_t)request.len;
    while (is_open && memcmp(last, DISCARDED, sizeof last) != 0) {
        ssize_t got = sim_tcp_wait(fd, POLLIN, deadline) ? recv(fd, bytes, sizeof bytes, 0) : 0;
        is_open = got > 0;
        keep_last(last, sizeof last, (text_view){bytes, is_open ? (size_t)got : 0});
    }
    return is_open;
}

bool sim_warm_keep(struct sim_warm_pool *pool, struct sim_warm_login *login, bool owes_response,
                   int *fd) {
    bool is_unused = login->phase == SIM_LOGIN_REPEATED;
    if (*fd < 0 || pool->count == SIM_WARM_SESSIONS ||
        (!is_unused && login->phase != SIM_LOGIN_DONE)) {
        return false;
    }
    if (is_unused || reset(*fd, owes_response || !is_idle(login))) {
        memcpy(login->last, READY_WHEN_IDLE, sizeof login->last);
        pool->idle[pool->count++] = (struct sim_warm_session){*fd, *login};
        *login = (struct sim_warm_login){.phase = SIM_LOGIN_OTHER};
        *fd = -1;
    }
    sim_tcp_close(fd, false);
    return true;
}
