/* See loopback.h. */
#include "sim/os/loopback.h"

#include "sim/base/fatal.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static void close_keeping_errno(int fd) {
    int error = errno;
    close(fd);
    errno = error;
}

static int bind_to(uint16_t *port) {
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(*port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0) {
        return -1;
    }
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(fd, (const struct sockaddr *)&address, sizeof address) != 0 ||
        getsockname(fd, (struct sockaddr *)&address, &(socklen_t){sizeof address}) != 0) {
        close_keeping_errno(fd);
        return -1;
    }
    *port = ntohs(address.sin_port);
    return fd;
}

/* A socket that stops listening keeps its port only if it has asked for that number. */
static int bind_by_number(uint16_t *port) {
    int finder = bind_to(port);
    if (finder < 0) {
        return -1;
    }
    int fd = bind_to(port);
    close_keeping_errno(finder);
    return fd;
}

int sim_loopback_listen(uint16_t *port) {
    int fd = bind_by_number(port);
    if (fd >= 0 && listen(fd, SOMAXCONN) != 0) {
        close_keeping_errno(fd);
        return -1;
    }
    return fd;
}

void sim_loopback_set_refusing(int listener, bool refuses) {
    if (refuses) {
        shutdown(listener, SHUT_RD);
    } else if (listen(listener, SOMAXCONN) != 0) {
        sim_fatal("cannot listen on a loopback port again: %s", strerror(errno));
    }
}
