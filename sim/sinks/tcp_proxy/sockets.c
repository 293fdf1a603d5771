/* See sockets.h. */
#include "sim/sinks/tcp_proxy/sockets.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

#define CONNECT_TIMEOUT (5000 * SIM_TCP_MS)
#define FLAGS (SOCK_NONBLOCK | SOCK_CLOEXEC)

bool sim_tcp_wait(int fd, short events, int64_t deadline) {
    struct pollfd wanted = {.fd = fd, .events = events};
    int ready;
    do {
        int64_t left = deadline - cli_monotonic_ns();
        ready = poll(&wanted, 1, left <= 0 ? 0 : (int)(left / SIM_TCP_MS) + 1);
    } while (ready < 0 && errno == EINTR);
    return ready > 0;
}

static int without_delay(int fd) {
    if (fd >= 0) {
        setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    }
    return fd;
}

static int fail_with(int fd, int error) {
    close(fd);
    errno = error;
    return -1;
}

int sim_tcp_connect(const struct sim_tcp_endpoint *endpoint) {
    int fd = socket(endpoint->address.ss_family, SOCK_STREAM | FLAGS, 0);
    if (fd < 0) {
        return -1;
    }
    int error = connect(fd, (const struct sockaddr *)&endpoint->address, endpoint->len) == 0
                    ? 0
                    : errno;
    if (error == EINPROGRESS) {
        error = ETIMEDOUT;
        if (sim_tcp_wait(fd, POLLOUT, cli_monotonic_ns() + CONNECT_TIMEOUT)) {
            getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
        }
    }
    return error == 0 ? without_delay(fd) : fail_with(fd, error);
}

bool sim_tcp_resolve(const struct sim_tcp_address *address, struct sim_tcp_endpoint *ret_endpoint,
                     char *message, size_t size) {
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
    struct addrinfo *list;
    char port[8];
    snprintf(port, sizeof port, "%u", address->port);
    int code = getaddrinfo(address->host, port, &hints, &list);
    if (code != 0) {
        snprintf(message, size, "%s", gai_strerror(code));
        return false;
    }
    bool found = false;
    for (const struct addrinfo *each = list; each != NULL && !found; each = each->ai_next) {
        memcpy(&ret_endpoint->address, each->ai_addr, each->ai_addrlen);
        ret_endpoint->len = each->ai_addrlen;
        int fd = sim_tcp_connect(ret_endpoint);
        found = fd >= 0;
        snprintf(message, size, "%s", found ? "" : strerror(errno));
        sim_tcp_close(&fd, false);
    }
    freeaddrinfo(list);
    return found;
}

int sim_tcp_accept(int listener) { return without_delay(accept4(listener, NULL, NULL, FLAGS)); }

bool sim_tcp_is_local(struct sockaddr_storage address) {
    int fd = socket(address.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    ((struct sockaddr_in *)&address)->sin_port = 0;
    bool is_local = fd >= 0 && bind(fd, (const struct sockaddr *)&address, sizeof address) == 0;
    if (fd >= 0) {
        close(fd);
    }
    return is_local;
}

uint16_t sim_tcp_own_port(int fd) {
    struct sockaddr_in address = {0};
    getsockname(fd, (struct sockaddr *)&address, &(socklen_t){sizeof address});
    return ntohs(address.sin_port);
}

uint16_t sim_tcp_peer_port(int fd) {
    struct sockaddr_in address = {0};
    getpeername(fd, (struct sockaddr *)&address, &(socklen_t){sizeof address});
    return ntohs(address.sin_port);
}

int sim_tcp_lock_port(uint16_t port) {
    struct sockaddr_un name = {.sun_family = AF_UNIX}; /* abstract: it ends with the process */
    snprintf(name.sun_path + 1, sizeof name.sun_path - 1, "waggle-proxy-port-%u", port);
    int fd = socket(AF_UNIX, SOCK_STREAM | FLAGS, 0);
    if (fd >= 0 && bind(fd, (const struct sockaddr *)&name, sizeof name) != 0) {
        return fail_with(fd, errno);
    }
    return fd;
}

void sim_tcp_close(int *fd, bool resets) {
    if (*fd < 0) {
        return;
    }
    if (resets) {
        setsockopt(*fd, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
    }
    close(*fd);
    *fd = -1;
}
