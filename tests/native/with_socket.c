/* Posts each batch over a new socket. -DBUG=NAME plants the bug on the line with that comment. */
#include "batching.h"

#include <arpa/inet.h>
#include <errno.h>

enum {
    none,
    dropped_when_refused,
    leaked_when_refused,
    leaked_when_reset,
    dropped_at_timeout,
    leaked_in_stalled_body
};
#ifndef BUG
#define BUG none
#endif

static void disconnect(struct batch *batch) { (void)batch; }

static int send_batch(int fd, const struct batch *batch) {
    size_t len = 0;
    for (int i = 0; i < batch->count; i++) {
        len += strlen(batch->documents[i]) + 1;
    }
    char head[128];
    snprintf(head, sizeof head,
             "POST / HTTP/1.1\r\nHost: sink\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n",
             len);
    int good = send(fd, head, strlen(head), MSG_NOSIGNAL | MSG_MORE) > 0;
    for (int i = 0; good && i < batch->count; i++) {
        const char *document = batch->documents[i];
        good = send(fd, document, strlen(document), MSG_NOSIGNAL | MSG_MORE) > 0 &&
               send(fd, "\n", 1, MSG_NOSIGNAL | (i + 1 < batch->count ? MSG_MORE : 0)) == 1;
    }
    return good;
}

/* Closes the socket. */
static int is_confirmed(int fd) {
    char status[13] = "", rest[512];
    ssize_t got = recv(fd, status, sizeof status - 1, MSG_WAITALL);
    if (got < 0 && errno == ECONNRESET && BUG == leaked_when_reset) {
        return 0; /* leaked_when_reset */
    }
    if (got < 0 && errno == EAGAIN && BUG == dropped_at_timeout) {
        close(fd);
        return 1; /* dropped_at_timeout */
    }
    while (got > 0) {
        got = recv(fd, rest, sizeof rest, 0);
    }
    if (got < 0 && errno == EAGAIN && status[0] != '\0' && BUG == leaked_in_stalled_body) {
        return 0; /* leaked_in_stalled_body */
    }
    close(fd);
    return status[strlen("HTTP/1.1 ")] == '2';
}

static int store(struct batch *batch) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const char *port = strrchr(batch->url, ':');
    address.sin_port = htons((uint16_t)(port != NULL ? strtol(port + 1, NULL, 10) : 0));
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = 5}, sizeof(struct timeval));
    if (connect(fd, (struct sockaddr *)&address, sizeof address) != 0) {
        warn(batch, "cannot connect");
        if (BUG != leaked_when_refused) { /* leaked_when_refused */
            close(fd);
        }
        return BUG == dropped_when_refused; /* dropped_when_refused */
    }
    if (!send_batch(fd, batch)) {
        close(fd);
        return 0;
    }
    return is_confirmed(fd);
}
