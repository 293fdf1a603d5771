/* See proxy.h. One epoll descriptor watches the listeners, both sockets of every connection (by
 * edge, so that a connection that is held wakes nobody) and a timer for the next deadline. */
#include "sim/sinks/tcp_proxy/proxy.h"

#include "sim/base/memory.h"
#include "sim/os/loopback.h"
#include "sim/sinks/tcp_proxy/connection.h"
#include "sim/sinks/tcp_proxy/sockets.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <sys/timerfd.h>

#define WAIT_FOR_OWNER (20 * SIM_TCP_MS)
#define BLOCKED_AFTER (100 * SIM_TCP_MS) /* without a response while a request is delayed */
#define MAYBE_BLOCKED_AFTER (3000 * SIM_TCP_MS) /* without an operation that an owner took */
#define NEVER INT64_MAX

enum { EVENTS_AT_ONCE = 64 };

struct listener {
    struct listener *next;
    int fd;
    uint32_t owner;
    bool is_readable, is_refusing;
};

struct sim_tcp_proxy {
    struct sim_tcp_endpoint server;
    int epoll, timer;
    int64_t timer_at, silence_limit, decided_at;
    bool timer_has_fired, expects_no_heartbeats, has_prompt_user;
    struct sim_warm_pool pool;
    struct sim_tcp_outage outage;
    struct listener *listeners;
    struct sim_tcp_connection *connections; /* the oldest first */
    struct sim_tcp_habits habits;
    uint64_t operations;
    uint32_t accepted;
    int error;
    bool has_expiry;
    struct sim_tcp_expiry expiry;
};

#define EACH_CONNECTION(each, proxy)                                                               \
    for (struct sim_tcp_connection *each = (proxy)->connections; (each) != NULL;                   \
         (each) = (each)->next)

static int64_t earlier(int64_t a, int64_t b) { return a < b ? a : b; }

static bool belongs_to(const struct sim_tcp_connection *connection, uint32_t owner) {
    return connection->owner == owner ||
           (connection->owner == SIM_TCP_SHARED && owner != SIM_TCP_NOBODY);
}

static bool is_silent(const struct sim_tcp_connection *connection) {
    return connection->mode == SIM_TCP_MODE_STALLED || connection->mode == SIM_TCP_MODE_HALF_OPEN;
}

static bool is_delayed(const struct sim_tcp_connection *connection) {
    return connection->mode == SIM_TCP_MODE_COLLECTING || connection->mode == SIM_TCP_MODE_DELAYED;
}

static void note_error(struct sim_tcp_proxy *proxy) {
    proxy->error = proxy->error != 0 ? proxy->error : errno;
}

/* --- descriptors ------------------------------------------------------------------------------ */

static void watch(struct sim_tcp_proxy *proxy, int fd) {
    struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLET, .data.fd = fd};
    if (epoll_ctl(proxy->epoll, EPOLL_CTL_ADD, fd, &event) != 0) {
        note_error(proxy);
    }
}

/* By number and not by pointer: a closed socket has events while a forked child still holds it. */
static void mark_ready(struct sim_tcp_proxy *proxy, int fd) {
    proxy->timer_has_fired |= fd == proxy->timer;
    for (struct listener *each = proxy->listeners; each != NULL; each = each->next) {
        each->is_readable |= fd == each->fd && !each->is_refusing;
    }
    EACH_CONNECTION(each, proxy) {
        each->client.is_readable |= fd == each->client.fd;
        each->server.is_readable |= fd == each->server.fd;
    }
}

static void take_events(struct sim_tcp_proxy *proxy) {
    struct epoll_event events[EVENTS_AT_ONCE];
    int count;
    do {
        count = epoll_wait(proxy->epoll, events, EVENTS_AT_ONCE, 0);
        for (int i = 0; i < count; i++) {
            mark_ready(proxy, events[i].data.fd);
        }
    } while (count == EVENTS_AT_ONCE);
}

static void set_timer(struct sim_tcp_proxy *proxy, int64_t at) {
    const int64_t second = 1000 * SIM_TCP_MS;
    at = at < 1 ? 1 : at; /* a jump can put it before the start of the clock */
    struct itimerspec setting = {.it_value = {at / second, at % second}};
    if (at != proxy->timer_at || proxy->timer_has_fired) {
        setting = at == NEVER ? (struct itimerspec){.it_value.tv_sec = 0} : setting;
        timerfd_settime(proxy->timer, TFD_TIMER_ABSTIME, &setting, NULL);
        proxy->timer_at = at;
        proxy->timer_has_fired = false;
    }
}

static int open_to_server(void *ctx) {
    struct sim_tcp_proxy *proxy = ctx;
    int fd = sim_tcp_connect(&proxy->server);
    if (fd < 0) {
        note_error(proxy);
    } else {
        watch(proxy, fd);
    }
    return fd;
}

static bool connect_to_server(struct sim_tcp_proxy *proxy, struct sim_tcp_connection *connection) {
    if (connection->server.fd >= 0 || proxy->habits.pool != NULL) {
        return true;
    }
    return (connection->server.fd = open_to_server(proxy)) >= 0;
}

/* A library that sends heartbeats also opens connections for them, whenever it likes. Then only a
 * connection's first request shows that the exporter has opened it. */
static void admit(struct sim_tcp_proxy *proxy, struct sim_tcp_connection *connection) {
    if (proxy->accepted == 0 && !proxy->habits.has_background && !proxy->expects_no_heartbeats) {
        sim_tcp_connection_peek(connection);
    }
    if (proxy->habits.has_background) {
        bool is_open = connect_to_server(proxy, connection);
        sim_tcp_connection_decide(connection, is_open ? SIM_TCP_PASS : SIM_TCP_RESET);
    } else {
        connection->operation.connection = ++proxy->accepted;
    }
}

static void accept_all(struct sim_tcp_proxy *proxy, struct listener *listener) {
    struct sim_tcp_connection **end = &proxy->connections;
    int fd;
    while ((fd = sim_tcp_accept(listener->fd)) >= 0) {
        while (*end != NULL) {
            end = &(*end)->next;
        }
        *end = sim_tcp_connection_new(fd, listener->owner, &proxy->habits);
        watch(proxy, fd);
        admit(proxy, *end);
    }
    if (errno != EAGAIN && errno != ECONNABORTED) {
        note_error(proxy);
    }
    listener->is_readable = errno == ECONNABORTED;
}

static void remove_closed(struct sim_tcp_proxy *proxy) {
    for (struct sim_tcp_connection **link = &proxy->connections; *link != NULL;) {
        struct sim_tcp_connection *connection = *link;
        if (connection->mode == SIM_TCP_MODE_CLOSED) {
            *link = connection->next;
            sim_tcp_connection_free(connection);
        } else {
            link = &connection->next;
        }
    }
}

/* --- operations ------------------------------------------------------------------------------- */

static void decide(struct sim_tcp_proxy *proxy, struct sim_tcp_connection *connection,
                   enum sim_tcp_action action) {
    if (connection->operation.kind == SIM_TCP_CONNECT && action == SIM_TCP_PASS &&
        !connect_to_server(proxy, connection)) {
        action = SIM_TCP_RESET;
    }
    EACH_CONNECTION(each, proxy) {
        each->was_replaced |= is_silent(each) && each->owner == connection->owner &&
                              connection->since - each->since >= SIM_TCP_GIVES_UP_AFTER;
    }
    connection->was_replaced = false;
    connection->expiries = 0;
    sim_tcp_connection_decide(connection, action);
    if (!connection->is_unattended) {
        proxy->decided_at = connection->since;
    }
}

/* A delayed request may hold a lock for which this connection waits, also after a part of its
 * response has arrived. Only a protocol that is followed shows that a response is incomplete. */
static int64_t blocked_at(const struct sim_tcp_proxy *proxy,
                          const struct sim_tcp_connection *connection) {
    if (connection->mode != SIM_TCP_MODE_FORWARDING || connection->request_bytes == 0 ||
        connection->is_in_background || connection->server.has_ended) {
        return NEVER;
    }
    bool is_followed = connection->wire.view == SIM_WIRE_FOLLOWED;
    if (connection->awaits_response || (is_followed && sim_wire_owes_response(&connection->wire))) {
        return MAX(connection->heard_at, connection->responded_at) + BLOCKED_AFTER;
    }
    return is_followed ? NEVER : MAX(proxy->decided_at, connection->since) + MAYBE_BLOCKED_AFTER;
}

/* When the proxy acts on its own for that connection. */
static int64_t deadline_of(const struct sim_tcp_proxy *proxy,
                           const struct sim_tcp_connection *connection, bool has_delayed) {
    if (connection->is_pending) {
        bool has_waited =
            connection->is_unattended && connection->operation.kind == SIM_TCP_DATABASE;
        return connection->since + (has_waited ? 0 : WAIT_FOR_OWNER);
    }
    if (is_silent(connection)) {
        return connection->since + (connection->expiries + 1) * proxy->silence_limit;
    }
    return has_delayed ? blocked_at(proxy, connection) : NEVER;
}

static bool is_refusing(const struct sim_tcp_proxy *proxy) {
    return proxy->outage.refuses != NULL && proxy->outage.refuses(proxy->outage.self);
}

static enum sim_wire_fault rejection_of(const struct sim_tcp_proxy *proxy,
                                        const struct sim_tcp_operation *operation) {
    return operation->kind == SIM_TCP_DATABASE && proxy->outage.rejects != NULL
               ? proxy->outage.rejects(proxy->outage.self, operation)
               : SIM_WIRE_NO_FAULT;
}

static void decide_without_owner(struct sim_tcp_proxy *proxy,
                                 struct sim_tcp_connection *connection) {
    enum sim_wire_fault fault = rejection_of(proxy, &connection->operation);
    if (fault != SIM_WIRE_NO_FAULT) {
        sim_tcp_connection_decide_database(connection, fault);
    } else if (connection->operation.kind != SIM_TCP_RESPONSE && is_refusing(proxy)) {
        decide(proxy, connection, SIM_TCP_RESET);
    } else {
        decide(proxy, connection, SIM_TCP_PASS);
    }
}

/* Nobody decides the operations of a closing connection, so any outage drops them. */
static bool can_deliver(const struct sim_tcp_proxy *proxy,
                        const struct sim_tcp_connection *connection) {
    struct sim_tcp_operation write = {
        .kind = SIM_TCP_DATABASE,
        .connection = connection->operation.connection,
        .database = {.request = SIM_WIRE_WRITE, .faults = ~SIM_WIRE_BIT(SIM_WIRE_OVERLOADED)}};
    return !sim_tcp_connection_has_request(connection) ||
           (!is_refusing(proxy) && rejection_of(proxy, &write) == SIM_WIRE_NO_FAULT);
}

static void act_on_deadline(struct sim_tcp_proxy *proxy, struct sim_tcp_connection *connection) {
    if (connection->is_pending) {
        connection->is_unattended = true;
        decide_without_owner(proxy, connection);
    } else if (!is_silent(connection)) {
        sim_tcp_proxy_deliver_delayed(proxy);
    } else if (!proxy->has_expiry) {
        proxy->has_expiry = true;
        proxy->expiry =
            (struct sim_tcp_expiry){.owner = connection->owner,
                                    .connection = connection->operation.connection,
                                    .count = ++connection->expiries,
                                    .was_replaced = connection->was_replaced,
                                    .is_half_open = connection->mode == SIM_TCP_MODE_HALF_OPEN,
                                    .client_port = sim_tcp_peer_port(connection->client.fd)};
    }
}

bool sim_tcp_proxy_next(struct sim_tcp_proxy *proxy, uint32_t caller,
                        struct sim_tcp_operation *ret_operation) {
    struct sim_tcp_connection *found = NULL;
    bool has_delayed = false;
    take_events(proxy);
    for (struct listener *each = proxy->listeners; each != NULL; each = each->next) {
        while (each->is_readable) {
            accept_all(proxy, each);
        }
    }
    EACH_CONNECTION(each, proxy) {
        has_delayed = has_delayed || is_delayed(each);
    }
    int64_t now = cli_monotonic_ns(), due = NEVER;
    EACH_CONNECTION(each, proxy) {
        due = earlier(due, sim_tcp_connection_step(each, now));
        if (each->is_pending && each->operation.connection == 0) {
            each->operation.connection = ++proxy->accepted;
        }
        int64_t deadline = deadline_of(proxy, each, has_delayed);
        if (each->is_pending && each->operation.id == 0 && belongs_to(each, caller)) {
            found = found != NULL ? found : each;
        } else if (deadline <= now) {
            act_on_deadline(proxy, each);
        }
        due = earlier(due, deadline);
    }
    if (found != NULL) {
        found->operation.id = ++proxy->operations;
        found->is_unattended = false;
        *ret_operation = found->operation;
    }
    remove_closed(proxy);
    if (found == NULL || !proxy->has_prompt_user) {
        set_timer(proxy, due);
    }
    return found != NULL;
}

static struct sim_tcp_connection *find(const struct sim_tcp_proxy *proxy, uint64_t operation) {
    EACH_CONNECTION(each, proxy) {
        if (each->is_pending && each->operation.id == operation) {
            return each;
        }
    }
    return NULL;
}

bool sim_tcp_proxy_is_pending(const struct sim_tcp_proxy *proxy, uint64_t operation) {
    return find(proxy, operation) != NULL;
}

static void continue_soon(struct sim_tcp_proxy *proxy,
                          const struct sim_tcp_connection *connection) {
    if (!proxy->has_prompt_user) {
        set_timer(proxy, connection->since);
    }
}

void sim_tcp_proxy_decide(struct sim_tcp_proxy *proxy, uint64_t operation,
                          enum sim_tcp_action action) {
    struct sim_tcp_connection *connection = find(proxy, operation);
    if (connection != NULL) {
        decide(proxy, connection, action);
        continue_soon(proxy, connection);
    }
}

void sim_tcp_proxy_decide_database(struct sim_tcp_proxy *proxy, uint64_t operation,
                                   enum sim_wire_fault fault) {
    struct sim_tcp_connection *connection = find(proxy, operation);
    if (connection != NULL) {
        sim_tcp_connection_decide_database(connection, fault);
        continue_soon(proxy, connection);
    }
}

void sim_tcp_proxy_leave_to_outage(struct sim_tcp_proxy *proxy, uint64_t operation) {
    struct sim_tcp_connection *connection = find(proxy, operation);
    if (connection != NULL) {
        decide_without_owner(proxy, connection);
        continue_soon(proxy, connection);
    }
}

void sim_tcp_proxy_set_outage(struct sim_tcp_proxy *proxy, struct sim_tcp_outage outage) {
    proxy->outage = outage;
}

void sim_tcp_proxy_expect_no_heartbeats(struct sim_tcp_proxy *proxy) {
    proxy->expects_no_heartbeats = true;
}

void sim_tcp_proxy_keep_sessions(struct sim_tcp_proxy *proxy) {
    proxy->pool = (struct sim_warm_pool){.connect = open_to_server, .ctx = proxy};
    proxy->habits.pool = &proxy->pool;
}

void sim_tcp_proxy_expect_prompt_decisions(struct sim_tcp_proxy *proxy) {
    proxy->has_prompt_user = true;
}

void sim_tcp_proxy_ignore_turns(struct sim_tcp_proxy *proxy) { proxy->habits.ignores_turns = true; }

void sim_tcp_proxy_decline_tls(struct sim_tcp_proxy *proxy, bool declines) {
    proxy->habits.declines_tls = declines;
}

void sim_tcp_proxy_repeat_errors(struct sim_tcp_proxy *proxy, int64_t limit_ns) {
    proxy->habits.repeat_limit = limit_ns;
}

void sim_tcp_proxy_set_listener(struct sim_tcp_proxy *proxy, struct sim_wire_listener *listener) {
    proxy->habits.listener = listener;
}

void sim_tcp_proxy_set_route(struct sim_tcp_proxy *proxy, struct sim_wire_route *route) {
    proxy->habits.route = route;
}

void sim_tcp_proxy_deliver_delayed(struct sim_tcp_proxy *proxy) {
    EACH_CONNECTION(each, proxy) {
        if (is_delayed(each)) {
            sim_tcp_connection_finish(each, can_deliver(proxy, each));
        }
    }
}

/* --- owners ----------------------------------------------------------------------------------- */

uint16_t sim_tcp_proxy_listen(struct sim_tcp_proxy *proxy, uint32_t owner, uint16_t port) {
    int fd = sim_loopback_listen(&port);
    if (fd < 0) {
        return 0;
    }
    struct listener *listener = sim_must_alloc(sizeof *listener);
    *listener = (struct listener){.next = proxy->listeners, .fd = fd, .owner = owner};
    proxy->listeners = listener;
    watch(proxy, fd);
    return port;
}

void sim_tcp_proxy_set_refusing(struct sim_tcp_proxy *proxy, uint32_t owner, bool refuses) {
    for (struct listener *each = proxy->listeners; each != NULL; each = each->next) {
        if ((each->owner == owner || each->owner == SIM_TCP_SHARED) &&
            each->is_refusing != refuses) {
            sim_loopback_set_refusing(each->fd, refuses);
            each->is_refusing = refuses;
            each->is_readable = false;
        }
    }
}

static void close_listener(struct listener **link) {
    struct listener *listener = *link;
    *link = listener->next;
    sim_tcp_close(&listener->fd, false);
    free(listener);
}

void sim_tcp_proxy_end_owner(struct sim_tcp_proxy *proxy, uint32_t owner) {
    for (struct listener **link = &proxy->listeners; *link != NULL; link = &(*link)->next) {
        if ((*link)->owner == owner) {
            close_listener(link);
            break;
        }
    }
    EACH_CONNECTION(each, proxy) {
        bool is_orphan = each->owner == owner || (each->owner == SIM_TCP_SHARED &&
                                                  sim_tcp_wait(each->client.fd, POLLRDHUP, 0));
        if (is_orphan && !is_delayed(each)) {
            bool is_held = each->is_pending && each->operation.id != 0;
            sim_tcp_connection_finish(each, !is_held && can_deliver(proxy, each));
        }
    }
    remove_closed(proxy);
}

void sim_tcp_proxy_end_requests(struct sim_tcp_proxy *proxy, uint32_t owner) {
    EACH_CONNECTION(each, proxy) {
        each->in_request = each->in_request && !belongs_to(each, owner);
    }
}

/* --- the proxy -------------------------------------------------------------------------------- */

struct sim_tcp_proxy *sim_tcp_proxy_new(const struct sim_tcp_address *server,
                                        int64_t silence_limit_ns, char *message, size_t size) {
    struct sim_tcp_proxy *proxy = sim_must_zeros(sizeof *proxy);
    proxy->silence_limit = silence_limit_ns;
    proxy->epoll = epoll_create1(EPOLL_CLOEXEC);
    proxy->timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
    watch(proxy, proxy->timer);
    snprintf(message, size, "%s", strerror(proxy->error));
    if (proxy->error != 0 || !sim_tcp_resolve(server, &proxy->server, message, size)) {
        sim_tcp_proxy_free(proxy);
        return NULL;
    }
    return proxy;
}

void sim_tcp_proxy_free(struct sim_tcp_proxy *proxy) {
    if (proxy == NULL) {
        return;
    }
    while (proxy->listeners != NULL) {
        close_listener(&proxy->listeners);
    }
    EACH_CONNECTION(each, proxy) {
        sim_tcp_connection_reset(each);
    }
    remove_closed(proxy);
    sim_warm_pool_done(&proxy->pool);
    text_free(&proxy->habits.advertised);
    sim_tcp_close(&proxy->timer, false);
    sim_tcp_close(&proxy->epoll, false);
    free(proxy);
}

int sim_tcp_proxy_fd(const struct sim_tcp_proxy *proxy) { return proxy->epoll; }

bool sim_tcp_proxy_is_silent(const struct sim_tcp_proxy *proxy) {
    EACH_CONNECTION(each, proxy) {
        if (is_silent(each)) {
            return true;
        }
    }
    return false;
}

uint16_t sim_tcp_proxy_silent_port(const struct sim_tcp_proxy *proxy) {
    EACH_CONNECTION(each, proxy) {
        if (is_silent(each)) {
            return sim_tcp_peer_port(each->client.fd);
        }
    }
    return 0;
}

bool sim_tcp_proxy_is_idle(const struct sim_tcp_proxy *proxy) {
    int64_t now = cli_monotonic_ns();
    EACH_CONNECTION(each, proxy) {
        if (!sim_tcp_connection_is_idle(each, now)) {
            return false;
        }
    }
    return true;
}

enum sim_tcp_traffic sim_tcp_proxy_traffic(const struct sim_tcp_proxy *proxy, uint32_t owner) {
    enum sim_tcp_traffic traffic = SIM_TCP_NO_TRAFFIC;
    int64_t now = cli_monotonic_ns();
    EACH_CONNECTION(each, proxy) {
        if (!belongs_to(each, owner) || (each->is_in_background && !each->is_pending) ||
            sim_tcp_connection_is_idle(each, now)) {
            continue;
        }
        if (each->awaits_response && each->request_bytes > 0) {
            return SIM_TCP_RESPONSE_DUE;
        }
        traffic = SIM_TCP_POSSIBLE_TRAFFIC;
    }
    return traffic;
}

bool sim_tcp_proxy_repeats_error(struct sim_tcp_proxy *proxy) {
    bool repeats = false;
    EACH_CONNECTION(each, proxy) {
        repeats = repeats || each->wire.has_repeated;
        each->wire.has_repeated = false;
    }
    return repeats;
}

void sim_tcp_proxy_skip(struct sim_tcp_proxy *proxy, int64_t ns) {
    EACH_CONNECTION(each, proxy) {
        if (is_silent(each)) {
            each->since -= ns;
            set_timer(proxy, earlier(proxy->timer_at, deadline_of(proxy, each, false)));
        }
    }
}

bool sim_tcp_proxy_take_expiry(struct sim_tcp_proxy *proxy, struct sim_tcp_expiry *ret_expiry) {
    bool has_expiry = proxy->has_expiry;
    *ret_expiry = proxy->expiry;
    proxy->has_expiry = false;
    return has_expiry;
}

void sim_tcp_proxy_reset(struct sim_tcp_proxy *proxy, uint32_t connection) {
    EACH_CONNECTION(each, proxy) {
        if (each->operation.connection == connection) {
            sim_tcp_connection_reset(each);
        }
    }
    remove_closed(proxy);
}

void sim_tcp_proxy_reset_all(struct sim_tcp_proxy *proxy) {
    EACH_CONNECTION(each, proxy) {
        sim_tcp_connection_finish(each, false);
    }
    remove_closed(proxy);
}

uint32_t sim_tcp_proxy_accepted(const struct sim_tcp_proxy *proxy) { return proxy->accepted; }

uint32_t sim_tcp_proxy_open(const struct sim_tcp_proxy *proxy) {
    uint32_t count = 0;
    EACH_CONNECTION(each, proxy) {
        count += each->client.fd >= 0;
    }
    return count;
}

void sim_tcp_proxy_observe(struct sim_tcp_proxy *proxy, struct sim_tcp_observer observer) {
    proxy->habits.observer = observer;
}

uint64_t sim_tcp_proxy_forwarded(const struct sim_tcp_proxy *proxy) {
    return proxy->habits.forwarded;
}

struct sim_tcp_sightings sim_tcp_proxy_sightings(const struct sim_tcp_proxy *proxy) {
    struct sim_tcp_sightings seen = proxy->habits.sightings;
    seen.has_failed_login = proxy->habits.requires_tls;
    return seen;
}

const char *sim_tcp_proxy_advertised(struct sim_tcp_proxy *proxy) {
    return text_terminate(&proxy->habits.advertised);
}

int sim_tcp_proxy_error(const struct sim_tcp_proxy *proxy) { return proxy->error; }
