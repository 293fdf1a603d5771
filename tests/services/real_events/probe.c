/* A client that prints what it sees, one line for each line of its input:
 *   post PORT HEAD_MS BODY_MS   with those timeouts for the headers and for the body
 *   keep PORT HEAD_MS BODY_MS   the same, but the connection is used again after a success
 *   write PATH, dsync PATH      appends 8 KiB in one call, in the second case with O_DSYNC
 *   sync PATH                   appends them, and syncs the file twice
 *   count PATH, remove PATH     counts the intact bytes, or removes the file */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *last_error() { return strerrorname_np(errno); }

/* An event loop learns of a refusal only from SO_ERROR. */
static bool connect_to(int fd, int port) {
    struct sockaddr_in address = {AF_INET, htons((uint16_t)port), {htonl(INADDR_LOOPBACK)}, {}};
    int error = connect(fd, (struct sockaddr *)&address, sizeof address) == 0 ? 0 : errno;
    if (error == EINPROGRESS) {
        poll(&(struct pollfd){fd, POLLOUT, 0}, 1, -1);
        getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
    } else {
        printf("at once ");
    }
    errno = error;
    return error == 0;
}

static bool receive(int fd, int head_ms, int body_ms) {
    char response[4096] = "";
    for (size_t len = 0;;) {
        const char *body = strstr(response, "\r\n\r\n"), *part = body != nullptr ? "body" : "head";
        const char *length = strcasestr(response, "content-length:");
        if (body != nullptr && length != nullptr &&
            strlen(body + 4) == strtoul(strchr(length, ':') + 1, nullptr, 10)) {
            printf("complete");
            return true;
        }
        if (poll(&(struct pollfd){fd, POLLIN, 0}, 1, body != nullptr ? body_ms : head_ms) == 0) {
            printf("%s: timeout", part);
            return false;
        }
        ssize_t got = read(fd, response + len, sizeof response - 1 - len);
        if (got <= 0) {
            printf("%s: %s", part, got == 0 ? "end of stream" : last_error());
            return false;
        }
        len += (size_t)got;
    }
}

static void post(char *words, bool keeps) {
    static int kept = -1;
    static const char request[] = "POST / HTTP/1.1\r\nHost: sink\r\nContent-Length: 0\r\n\r\n";
    int port = (int)strtol(words, &words, 10), head_ms = (int)strtol(words, &words, 10);
    int fd = kept >= 0 ? kept : socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    bool is_complete = false;
    if (kept < 0 && !connect_to(fd, port)) {
        printf("connect: %s", last_error());
    } else if (send(fd, request, sizeof request - 1, MSG_NOSIGNAL) < 0) {
        printf("send: %s", last_error());
    } else {
        is_complete = receive(fd, head_ms, (int)strtol(words, nullptr, 10));
    }
    kept = keeps && is_complete ? fd : -1;
    if (kept < 0) {
        close(fd);
    }
}

static void append(const char *path, int flags, int syncs) {
    char bytes[8192];
    memset(bytes, 'x', sizeof bytes);
    int fd = open(path, O_WRONLY | O_APPEND | flags);
    ssize_t done = fd < 0 ? -1 : write(fd, bytes, sizeof bytes);
    printf("%s: %s", fd < 0 ? "open" : "write",
           done < 0               ? last_error()
           : done == sizeof bytes ? "complete"
                                  : "short");
    for (int i = 0; i < syncs; i++) {
        printf(", sync: %s", fdatasync(fd) == 0 ? "complete" : last_error());
    }
    close(fd);
}

static void count(const char *path) {
    FILE *file = fopen(path, "r");
    int intact = 0;
    for (int byte; file != nullptr && (byte = getc(file)) != EOF;) {
        intact += byte == 'x';
    }
    if (file == nullptr) {
        printf("open: %s", last_error());
    } else {
        printf("count: %d", intact);
        fclose(file);
    }
}

int main() {
    for (char line[4096]; fgets(line, sizeof line, stdin) != nullptr; fflush(stdout)) {
        line[strcspn(line, "\n")] = '\0';
        char *rest = strchr(line, ' ') + 1;
        if (line[0] == 'p' || line[0] == 'k') {
            post(rest, line[0] == 'k');
        } else if (line[0] == 'w' || line[0] == 'd' || line[0] == 's') {
            append(rest, line[0] == 'd' ? O_DSYNC : 0, line[0] == 's' ? 2 : 0);
        } else if (line[0] == 'c') {
            count(rest);
        } else {
            printf("remove: %s", unlink(rest) == 0 ? "complete" : last_error());
        }
        putchar('\n');
    }
    return 0;
}
