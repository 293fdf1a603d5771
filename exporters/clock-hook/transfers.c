/* Notes whether a socket has last sent or last received something (shared.h). */
#undef _GNU_SOURCE /* it would give addresses a union as their type */
#include "exporters/clock-hook/hook.h"

#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

/* The bodies of wrappers whose first parameter is `fd`. */
#define SEND(name, ...)                                                                            \
    FIND_REAL(name);                                                                               \
    note(fd, true);                                                                                \
    return real(fd, __VA_ARGS__)
#define RECEIVE(name, ...)                                                                         \
    FIND_REAL(name);                                                                               \
    ssize_t result = real(fd, __VA_ARGS__);                                                        \
    if (result >= 0) {                                                                             \
        note(fd, false);                                                                           \
    }                                                                                              \
    return result

static void note(int fd, bool sends) {
    if (hook_is_followed() && fd >= 0 && fd < WG_CLOCK_SOCKETS &&
        hook_shared->sockets[fd].inode != 0) {
        hook_shared->sockets[fd].awaits_response =
            sends && !hook_shared->sockets[fd].sends_datagrams;
    }
}

WRAPPER ssize_t write(int fd, const void *bytes, size_t len) {
    SEND(write, bytes, len);
}

WRAPPER ssize_t writev(int fd, const struct iovec *parts, int count) {
    SEND(writev, parts, count);
}

WRAPPER ssize_t send(int fd, const void *bytes, size_t len, int flags) {
    SEND(send, bytes, len, flags);
}

WRAPPER ssize_t sendto(int fd, const void *bytes, size_t len, int flags,
                       const struct sockaddr *peer, socklen_t peer_len) {
    SEND(sendto, bytes, len, flags, peer, peer_len);
}

WRAPPER ssize_t sendmsg(int fd, const struct msghdr *message, int flags) {
    SEND(sendmsg, message, flags);
}

WRAPPER ssize_t read(int fd, void *bytes, size_t room) {
    RECEIVE(read, bytes, room);
}

WRAPPER ssize_t readv(int fd, const struct iovec *parts, int count) {
    RECEIVE(readv, parts, count);
}

WRAPPER ssize_t recv(int fd, void *bytes, size_t room, int flags) {
    RECEIVE(recv, bytes, room, flags);
}

WRAPPER ssize_t recvfrom(int fd, void *restrict bytes, size_t room, int flags,
                         struct sockaddr *restrict ret_peer, socklen_t *restrict peer_len) {
    RECEIVE(recvfrom, bytes, room, flags, ret_peer, peer_len);
}

WRAPPER ssize_t recvmsg(int fd, struct msghdr *message, int flags) {
    RECEIVE(recvmsg, message, flags);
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
