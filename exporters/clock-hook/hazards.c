/* Notes what a jump could overtake: the peers of sockets, and timers in the kernel (shared.h). */
#undef _GNU_SOURCE /* it would give `connect` a union as its parameter */
#include "exporters/clock-hook/hook.h"
#include "exporters/clock-hook/linked.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/timerfd.h>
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

static void note_timer(void) {
    if (hook_is_followed()) {
        hook_shared->is_unsafe = true;
    }
}

/* The clocks may have jumped before the timer was created. */
static struct itimerspec on_real_clock(struct itimerspec value, bool is_absolute) {
    int64_t offset = hook_offset_of(hook_clock_of(&value.it_value));
    if (is_absolute && hook_is_valid(&value.it_value) && hook_nanoseconds(&value.it_value) > 0) {
        int64_t at = hook_nanoseconds(&value.it_value) - offset;
        value.it_value = hook_timespec(at > 0 ? at : 1); /* 0 would disarm it */
    }
    return value;
}

WRAPPER int timerfd_settime(int fd, int flags, const struct itimerspec *value,
                            struct itimerspec *ret_old) {
    FIND_REAL(timerfd_settime);
    struct itimerspec moved = on_real_clock(*value, (flags & TFD_TIMER_ABSTIME) != 0);
    return real(fd, flags, &moved, ret_old);
}

WRAPPER int timer_settime(timer_t timer, int flags, const struct itimerspec *restrict value,
                          struct itimerspec *restrict ret_old) {
    FIND_REAL(timer_settime);
    struct itimerspec moved = on_real_clock(*value, (flags & TIMER_ABSTIME) != 0);
    return real(timer, flags, &moved, ret_old);
}

WRAPPER int timerfd_create(clockid_t clock, int flags) {
    FIND_REAL(timerfd_create);
    note_timer();
    return real(clock, flags);
}

WRAPPER int timer_create(clockid_t clock, struct sigevent *restrict event,
                         timer_t *restrict ret_timer) {
    FIND_REAL(timer_create);
    note_timer();
    return real(clock, event, ret_timer);
}

WRAPPER int setitimer(int which, const struct itimerval *restrict value,
                      struct itimerval *restrict ret_old) {
    FIND_REAL(setitimer);
    note_timer();
    return real(which, value, ret_old);
}

WRAPPER unsigned alarm(unsigned seconds) {
    FIND_REAL(alarm);
    note_timer();
    return real(seconds);
}
