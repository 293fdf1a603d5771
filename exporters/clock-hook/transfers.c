/* Notes whether a socket has last sent or last received something (shared.h), and turns the
 * timeouts of SO_RCVTIMEO and SO_SNDTIMEO into listed waits. */
#undef _GNU_SOURCE /* it would give addresses a union as their type */
#include "exporters/clock-hook/hook.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <unistd.h>

/* The bodies of wrappers whose first parameter is `fd`. */
#define SEND(name, flags, ...)                                                                     \
    FIND_REAL(name);                                                                               \
    note(fd, true);                                                                                \
    return becomes_ready(#name, fd, flags, POLLOUT) ? real(fd, __VA_ARGS__) : -1
#define RECEIVE(name, flags, ...)                                                                  \
    FIND_REAL(name);                                                                               \
    ssize_t result = becomes_ready(#name, fd, flags, POLLIN) ? real(fd, __VA_ARGS__) : -1;         \
    if (result >= 0) {                                                                             \
        note(fd, false);                                                                           \
    }                                                                                              \
    return result

static bool is_listed(int fd) {
    return hook_is_followed() && fd >= 0 && fd < WG_CLOCK_SOCKETS;
}

static void note(int fd, bool sends) {
    if (is_listed(fd) && hook_shared->sockets[fd].inode != 0) {
        hook_shared->sockets[fd].awaits_response =
            sends && !hook_shared->sockets[fd].sends_datagrams;
    }
}

/* If not, `errno` is what the call itself would have set. */
static bool becomes_ready(const char *call, int fd, int flags, short event) {
    if (!is_listed(fd) || !hook_shared->sockets[fd].has_kernel_timeout ||
        (flags & (MSG_DONTWAIT | MSG_OOB | MSG_ERRQUEUE)) != 0) {
        return true;
    }
    struct timeval limit = {0};
    int option = event == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO, error = errno;
    getsockopt(fd, SOL_SOCKET, option, &limit, &(socklen_t){sizeof limit});
    int64_t span = hook_nanoseconds(&(struct timespec){limit.tv_sec, limit.tv_usec * 1000});
    errno = error;
    if (span == 0 || (fcntl(fd, F_GETFL) & O_NONBLOCK) != 0) {
        return true;
    }
    int ready = hook_await(call, fd, event, span);
    errno = ready == 0 ? EAGAIN : errno;
    return ready > 0;
}

WRAPPER ssize_t write(int fd, const void *bytes, size_t len) {
    SEND(write, 0, bytes, len);
}

WRAPPER ssize_t writev(int fd, const struct iovec *parts, int count) {
    SEND(writev, 0, parts, count);
}

WRAPPER ssize_t send(int fd, const void *bytes, size_t len, int flags) {
    SEND(send, flags, bytes, len, flags);
}

WRAPPER ssize_t sendto(int fd, const void *bytes, size_t len, int flags,
                       const struct sockaddr *peer, socklen_t peer_len) {
    SEND(sendto, flags, bytes, len, flags, peer, peer_len);
}

WRAPPER ssize_t sendmsg(int fd, const struct msghdr *message, int flags) {
    SEND(sendmsg, flags, message, flags);
}

WRAPPER ssize_t read(int fd, void *bytes, size_t room) {
    RECEIVE(read, 0, bytes, room);
}

WRAPPER ssize_t readv(int fd, const struct iovec *parts, int count) {
    RECEIVE(readv, 0, parts, count);
}

WRAPPER ssize_t recv(int fd, void *bytes, size_t room, int flags) {
    RECEIVE(recv, flags, bytes, room, flags);
}

WRAPPER ssize_t recvfrom(int fd, void *restrict bytes, size_t room, int flags,
                         struct sockaddr *restrict ret_peer, socklen_t *restrict peer_len) {
    RECEIVE(recvfrom, flags, bytes, room, flags, ret_peer, peer_len);
}

WRAPPER ssize_t recvmsg(int fd, struct msghdr *message, int flags) {
    RECEIVE(recvmsg, flags, message, flags);
}

#ifdef __GLIBC__
FORTIFIED(ssize_t, read, int fd, void *bytes, size_t room, size_t size) {
    return room <= size ? read(fd, bytes, room) : hook_report_overflow();
}

FORTIFIED(ssize_t, recv, int fd, void *bytes, size_t room, size_t size, int flags) {
    return room <= size ? recv(fd, bytes, room, flags) : hook_report_overflow();
}

FORTIFIED(ssize_t, recvfrom, int fd, void *restrict bytes, size_t room, size_t size, int flags,
          struct sockaddr *restrict ret_peer, socklen_t *restrict peer_len) {
    return room <= size ? recvfrom(fd, bytes, room, flags, ret_peer, peer_len)
                        : hook_report_overflow();
}
#endif
