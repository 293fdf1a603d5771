/* Notes the peers and options of sockets (shared.h). */
#undef _GNU_SOURCE /* it would give `connect` a union as its parameter */
#include "exporters/clock-hook/hook.h"
#include "exporters/clock-hook/linked.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <unistd.h>

static bool is_set(int fd, int level, int option) {
    struct timeval value = {0}; /* large enough for a flag too */
    getsockopt(fd, level, option, &value, &(socklen_t){sizeof value});
    return value.tv_sec != 0 || value.tv_usec != 0;
}

static void note_options(int fd) {
    struct wg_clock_socket *entry = &hook_shared->sockets[fd];
    entry->has_keep_alive =
        is_set(fd, SOL_SOCKET, SO_KEEPALIVE) || is_set(fd, IPPROTO_TCP, TCP_USER_TIMEOUT);
    entry->has_kernel_timeout =
        is_set(fd, SOL_SOCKET, SO_RCVTIMEO) || is_set(fd, SOL_SOCKET, SO_SNDTIMEO);
}

/* 0 for any other address. */
static uint16_t loopback_port(const void *address) {
    const struct sockaddr_in *four = address;
    const struct sockaddr_in6 *six = address;
    if (four->sin_family == AF_INET) {
        return four->sin_addr.s_addr == htonl(INADDR_LOOPBACK) ? ntohs(four->sin_port) : 0;
    }
    bool is_mapped = four->sin_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(&six->sin6_addr);
    return is_mapped && six->sin6_addr.s6_addr[12] == IN_LOOPBACKNET ? ntohs(six->sin6_port) : 0;
}

static void note_socket(int fd, const struct sockaddr *peer, bool is_connected) {
    struct sockaddr_storage own = {0};
    struct stat status;
    int type = 0;
    if (fd >= WG_CLOCK_SOCKETS || fstat(fd, &status) != 0) {
        hook_shared->is_unsafe = true;
        return;
    }
    getsockname(fd, (struct sockaddr *)&own, &(socklen_t){sizeof own});
    hook_shared->sockets[fd] = (struct wg_clock_socket){
        .inode = status.st_ino, .own_port = loopback_port(&own), .peer_port = loopback_port(peer)};
    getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
    hook_shared->sockets[fd].sends_datagrams = type == SOCK_DGRAM;
    hook_shared->sockets[fd].awaits_response = !is_connected;
    note_options(fd);
    hook_raise(&hook_shared->socket_count, fd + 1);
}

int (*wg_connect_check)(int fd, const void *address, size_t len);

WRAPPER int connect(int fd, const struct sockaddr *peer, socklen_t len) {
    FIND_REAL(connect);
    int refusal = wg_connect_check != NULL ? wg_connect_check(fd, peer, len) : 0;
    if (refusal != 0) {
        errno = refusal;
        return -1;
    }
    int result = real(fd, peer, len), error = errno;
    if (hook_is_followed() && (result == 0 || error == EINPROGRESS || error == EINTR)) {
        note_socket(fd, peer, result == 0);
    }
    errno = error;
    return result;
}

WRAPPER int setsockopt(int fd, int level, int option, const void *value, socklen_t len) {
    FIND_REAL(setsockopt);
    int result = real(fd, level, option, value, len);
    if (hook_is_followed() && result == 0 && fd < WG_CLOCK_SOCKETS) {
        note_options(fd);
    }
    return result;
}
