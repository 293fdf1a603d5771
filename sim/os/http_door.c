/* The server of http_door.h, on libmicrohttpd, which is loaded when it is first needed: it brings
 * TLS libraries that would slow down every start of the command.
 *
 * The library calls back from within serve(). A request that is there in whole is suspended and put
 * into the line; its answer resumes it, and the next serve() sends it.
 *
 * Always: what is in the line is suspended. A connection that breaks frees its request only when
 * the library says so, and of suspended ones it says nothing. */
#include "sim/os/http_door.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <microhttpd.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "sim/base/fatal.h"
#include "sim/base/memory.h"
#include "sim/os/loopback.h"

#define CONNECTIONS_MAX 512u
#define CONNECTION_BYTES ((size_t)256 << 10) /* half of it is read at a time */
#define TRANSFER_ROUNDS 1000
#define JSON_TYPE "Content-Type: application/json"
#define CLOSING "{\"message\":\"the run is ending\"}"
#define BLOCK_BYTES 4096u
#define IDLE_SECONDS 300u
/* How long a client who is slow to take his answer can hold up the others. */
#define SENDING_ROUNDS 100
#define SENDING_MS 10

#define LATE(X)                                                                                    \
    X(MHD_start_daemon)                                                                            \
    X(MHD_stop_daemon)                                                                             \
    X(MHD_add_connection)                                                                          \
    X(MHD_set_panic_func)                                                                          \
    X(MHD_get_daemon_info)                                                                         \
    X(MHD_get_connection_info)                                                                     \
    X(MHD_get_timeout)                                                                             \
    X(MHD_run_wait)                                                                                \
    X(MHD_suspend_connection)                                                                      \
    X(MHD_resume_connection)                                                                       \
    X(MHD_lookup_connection_value)                                                                 \
    X(MHD_get_connection_values)                                                                   \
    X(MHD_create_response_from_buffer)                                                             \
    X(MHD_create_response_from_callback)                                                           \
    X(MHD_add_response_header)                                                                     \
    X(MHD_queue_response)                                                                          \
    X(MHD_destroy_response)

static struct {
#define LATE_MEMBER(name) __typeof__(name) *name;
    LATE(LATE_MEMBER)
#undef LATE_MEMBER
} http;

enum state { NEW, READING, WAITING, ANSWERED };

struct visit {
    struct http_request request; /* first: what is handed out */
    struct http_door *door;
    struct MHD_Connection *connection;
    enum state state;
    uint32_t status;
    char *answer, *answer_headers;
    size_t answer_bytes, missing_bytes; /* together, the Content-Length */
    struct visit *next; /* in the line, or among the withheld */
};

struct http_door {
    struct MHD_Daemon *daemon;
    int socket; /* the library would spin on it while it refuses, so only we watch it */
    int epoll;  /* for the socket, and the library's own descriptor */
    bool has_callers, is_refusing;
    size_t body_max;
    struct visit *first, *last; /* the line; the first one may have been handed out */
    struct visit *withheld;     /* suspended too */
    uint32_t unsent;            /* answers */
    bool is_closing;            /* the library must not be stopped with suspended connections */
};

static void panic(void *ctx, const char *file, unsigned int line, const char *reason) {
    (void)ctx;
    (void)file;
    (void)line;
    reason = reason == NULL ? "fatal error" : reason;
    sim_fatal("libmicrohttpd: %.*s", (int)strcspn(reason, "\n"), reason);
}

bool http_door_is_there(const char **ret_why) {
    void *library = dlopen("libmicrohttpd.so.12", RTLD_NOW | RTLD_LOCAL);
    bool good = library != NULL;
    void *symbol;
    *ret_why = "libmicrohttpd.so.12 is missing (Debian: libmicrohttpd12)";
    /* POSIX lets a pointer to an object be one to a function; C does not say so. */
#define LATE_FIND(name)                                                                            \
    symbol = good ? dlsym(library, #name) : NULL;                                                  \
    memcpy(&http.name, &symbol, sizeof symbol);                                                    \
    good = symbol != NULL;
    LATE(LATE_FIND)
#undef LATE_FIND
    if (good) {
        http.MHD_set_panic_func(panic, NULL);
    }
    return good;
}

/* --- what the library calls ------------------------------------------------------------------- */

/* Such headers hold for one connection only; and nobody here would unpack an answer. */
static bool is_about_connection(const char *name) {
    static const char *const names[] = {"host",    "connection",     "keep-alive",
                                        "expect",  "content-length", "transfer-encoding",
                                        "upgrade", "http2-settings", "accept-encoding"};
    bool found = false;
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        found = found || strcasecmp(name, names[i]) == 0;
    }
    return found;
}

static enum MHD_Result print_header(void *out, enum MHD_ValueKind kind, const char *name,
                                    const char *value) {
    (void)kind;
    if (!is_about_connection(name)) {
        fprintf(out, "%s: %s\n", name, value == NULL ? "" : value);
    }
    return MHD_YES;
}

static void add_headers(struct MHD_Response *response, const char *headers) {
    char *copy = sim_must(strdup(headers)), *rest = copy;
    for (char *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *name = strsep(&line, ":");
        if (line != NULL && !is_about_connection(name)) {
            http.MHD_add_response_header(response, name, line + strspn(line, " "));
        }
    }
    free(copy);
}

static enum MHD_Result queue(struct MHD_Connection *connection, uint32_t status,
                             const char *headers, struct MHD_Response *response) {
    add_headers(sim_must(response), headers);
    enum MHD_Result result = http.MHD_queue_response(connection, status, response);
    http.MHD_destroy_response(response);
    return result;
}

static enum MHD_Result respond(struct MHD_Connection *connection, uint32_t status,
                               const char *headers, const char *body, size_t body_bytes) {
    return queue(connection, status, headers,
                 http.MHD_create_response_from_buffer(body_bytes, (void *)(uintptr_t)body,
                                                      MHD_RESPMEM_MUST_COPY));
}

/* The error at the end makes the library close the connection. */
static ssize_t read_truncated(void *ctx, uint64_t offset, char *out, size_t room) {
    const struct visit *visit = ctx;
    if (offset >= visit->answer_bytes) {
        return MHD_CONTENT_READER_END_WITH_ERROR;
    }
    size_t left = visit->answer_bytes - (size_t)offset, bytes = left < room ? left : room;
    memcpy(out, visit->answer + offset, bytes);
    return (ssize_t)bytes;
}

static int socket_of(struct MHD_Connection *connection) {
    return http.MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
}

/* The library sends only valid HTTP. If the client has left, there is nothing more to do. */
static void send_raw(const struct visit *visit, const char *bytes, size_t len) {
    (void)send(socket_of(visit->connection), bytes, len, MSG_NOSIGNAL);
}

static enum MHD_Result send_response(struct visit *visit) {
    if (visit->status == 0) {
        send_raw(visit, visit->answer, visit->answer_bytes);
        return MHD_NO;
    }
    if (visit->missing_bytes == 0) {
        return respond(visit->connection, visit->status, visit->answer_headers, visit->answer,
                       visit->answer_bytes);
    }
    return queue(visit->connection, visit->status, visit->answer_headers,
                 http.MHD_create_response_from_callback(visit->answer_bytes + visit->missing_bytes,
                                                        BLOCK_BYTES, read_truncated, visit, NULL));
}

/* Until this acknowledgement, the client's kernel may hold back the rest of a request. */
static void acknowledge_at_once(struct MHD_Connection *connection) {
    setsockopt(socket_of(connection), IPPROTO_TCP, TCP_QUICKACK, &(int){1}, sizeof(int));
}

static void *begin(void *ctx, const char *uri, struct MHD_Connection *connection) {
    struct visit *visit = sim_must(calloc(1, sizeof *visit));
    acknowledge_at_once(connection);
    visit->door = ctx;
    visit->connection = connection;
    visit->request.uri = sim_must(strdup(uri));
    visit->request.body = sim_must(strdup(""));
    return visit;
}

static void end(void *ctx, struct MHD_Connection *connection, void **visit_ptr,
                enum MHD_RequestTerminationCode why) {
    struct visit *visit = *visit_ptr;
    (void)ctx;
    (void)connection;
    (void)why;
    if (visit == NULL) {
        return;
    }
    visit->door->unsent -= visit->state == ANSWERED ? 1 : 0;
    free(visit->request.method);
    free(visit->request.uri);
    free(visit->request.body);
    free(visit->request.headers);
    free(visit->answer_headers);
    free(visit->answer);
    free(visit);
    *visit_ptr = NULL;
}

/* The head is there, the body is not: the time to refuse a large one. */
static enum MHD_Result receive_head(struct visit *visit, const char *method) {
    const char *length = http.MHD_lookup_connection_value(visit->connection, MHD_HEADER_KIND,
                                                          "Content-Length");
    visit->request.method = sim_must(strdup(method));
    size_t header_bytes;
    FILE *out = sim_must(open_memstream(&visit->request.headers, &header_bytes));
    http.MHD_get_connection_values(visit->connection, MHD_HEADER_KIND, print_header, out);
    fclose(out);
    visit->state = READING;
    if (length != NULL && strtoull(length, NULL, 10) > visit->door->body_max) {
        static const char body[] = "{\"message\":\"the body is too large\"}";
        return respond(visit->connection, 413, JSON_TYPE, body, sizeof body - 1);
    }
    return MHD_YES;
}

static enum MHD_Result receive(void *ctx, struct MHD_Connection *connection, const char *url,
                               const char *method, const char *version, const char *data,
                               size_t *size, void **visit_ptr) {
    struct visit *visit = *visit_ptr;
    struct http_door *door = ctx;
    (void)url;
    (void)version;
    if (visit->state == NEW) {
        return receive_head(visit, method);
    }
    if (*size > 0) {
        struct http_request *request = &visit->request;
        if (*size > door->body_max - request->body_bytes) {
            return MHD_NO; /* in chunks, without saying how many */
        }
        request->body = sim_must(realloc(request->body, request->body_bytes + *size + 1));
        memcpy(request->body + request->body_bytes, data, *size);
        request->body_bytes += *size;
        request->body[request->body_bytes] = '\0';
        *size = 0;
        acknowledge_at_once(connection);
        return MHD_YES;
    }
    if (visit->state == ANSWERED) {
        return send_response(visit);
    }
    if (door->is_closing) {
        return respond(connection, 503, JSON_TYPE, CLOSING, strlen(CLOSING));
    }
    http.MHD_suspend_connection(connection);
    visit->state = WAITING;
    *(door->first == NULL ? &door->first : &door->last->next) = visit;
    door->last = visit;
    return MHD_YES;
}

/* --- the door --------------------------------------------------------------------------------- */

struct http_door *http_door_open(int socket) {
    struct http_door *door = sim_must(calloc(1, sizeof *door));
    door->socket = socket;
    door->body_max = HTTP_BODY_MAX;
    door->daemon = http.MHD_start_daemon(
        MHD_ALLOW_SUSPEND_RESUME | MHD_USE_EPOLL | MHD_USE_NO_LISTEN_SOCKET, 0, NULL, NULL, receive,
        door, MHD_OPTION_CONNECTION_MEMORY_LIMIT, CONNECTION_BYTES,
        MHD_OPTION_CONNECTION_LIMIT, CONNECTIONS_MAX, MHD_OPTION_CONNECTION_TIMEOUT, IDLE_SECONDS,
        MHD_OPTION_URI_LOG_CALLBACK, begin, door, MHD_OPTION_NOTIFY_COMPLETED, end, door,
        MHD_OPTION_END);
    if (door->daemon == NULL) {
        free(door);
        return NULL;
    }
    if ((door->epoll = epoll_create1(EPOLL_CLOEXEC)) < 0) {
        http.MHD_stop_daemon(door->daemon);
        free(door);
        return NULL;
    }
    int inner = http.MHD_get_daemon_info(door->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
    fcntl(socket, F_SETFL, fcntl(socket, F_GETFL) | O_NONBLOCK);
    epoll_ctl(door->epoll, EPOLL_CTL_ADD, inner, &(struct epoll_event){EPOLLIN, {.fd = inner}});
    epoll_ctl(door->epoll, EPOLL_CTL_ADD, socket,
              &(struct epoll_event){EPOLLIN | EPOLLET, {.fd = socket}});
    return door;
}

struct http_door *http_door_open_loopback(size_t body_max, uint16_t *ret_port) {
    uint16_t port = 0;
    int fd = sim_loopback_listen(&port);
    if (fd < 0) {
        return NULL;
    }
    struct http_door *door = http_door_open(fd);
    if (door != NULL) {
        door->body_max = body_max;
        *ret_port = port;
    }
    return door;
}

int http_door_descriptor(const struct http_door *door) { return door->epoll; }

static bool has_room(struct http_door *door) {
    return http.MHD_get_daemon_info(door->daemon, MHD_DAEMON_INFO_CURRENT_CONNECTIONS)
               ->num_connections < CONNECTIONS_MAX;
}

static void accept_callers(struct http_door *door) {
    while (door->has_callers && has_room(door)) {
        struct sockaddr_storage peer;
        socklen_t len = sizeof peer;
        int fd =
            accept4(door->socket, (struct sockaddr *)&peer, &len, SOCK_NONBLOCK | SOCK_CLOEXEC);
        if (fd < 0) {
            door->has_callers = errno != EAGAIN && errno != EINVAL;
            return;
        }
        http.MHD_add_connection(door->daemon, fd, (struct sockaddr *)&peer, len);
    }
}

/* The library may have work left that the descriptor does not show. */
static bool await_work(struct http_door *door, int32_t wait_ms) {
    MHD_UNSIGNED_LONG_LONG timeout;
    struct epoll_event events[2];
    bool is_due = http.MHD_get_timeout(door->daemon, &timeout) == MHD_YES && timeout == 0;
    int count = epoll_wait(door->epoll, events, 2, is_due ? 0 : wait_ms);
    for (int i = 0; i < count; i++) {
        door->has_callers |= events[i].data.fd == door->socket;
    }
    accept_callers(door);
    return is_due || count > 0;
}

void http_door_transfer(struct http_door *door) {
    for (int i = 0; i < TRANSFER_ROUNDS && await_work(door, 0); i++) {
        http.MHD_run_wait(door->daemon, 0);
    }
}

void http_door_set_refusing(struct http_door *door, bool refuses) {
    if (refuses != door->is_refusing) {
        await_work(door, 0);
        sim_loopback_set_refusing(door->socket, refuses);
        door->is_refusing = refuses;
    }
}

const struct http_request *http_door_next(struct http_door *door, int32_t wait_ms) {
    for (int i = 0; i < SENDING_ROUNDS && door->unsent > 0; i++) {
        http.MHD_run_wait(door->daemon, SENDING_MS);
    }
    if (door->first == NULL && wait_ms != 0) {
        await_work(door, wait_ms);
    }
    if (door->first == NULL) {
        http_door_transfer(door);
    }
    return door->first == NULL ? NULL : &door->first->request;
}

void http_door_answer(struct http_door *door, uint32_t status, const char *body) {
    http_door_answer_with(door, status, body[0] == '\0' ? "" : JSON_TYPE, body, strlen(body), 0);
}

static void resume(struct visit *visit, uint32_t status, const char *headers, const char *body,
                   size_t body_bytes) {
    visit->state = ANSWERED;
    visit->status = status;
    visit->answer = memcpy(sim_must(malloc(body_bytes + 1)), body, body_bytes);
    visit->answer_bytes = body_bytes;
    visit->answer_headers = sim_must(strdup(headers));
    visit->door->unsent++;
    http.MHD_resume_connection(visit->connection);
}

void http_door_answer_with(struct http_door *door, uint32_t status, const char *headers,
                           const char *body, size_t body_bytes, size_t missing_bytes) {
    struct visit *visit = door->first;
    door->first = visit->next;
    visit->missing_bytes = missing_bytes;
    resume(visit, status, headers, body, body_bytes);
}

/* The library would end the stream in order before it closes the socket. */
void http_door_reset(struct http_door *door) {
    struct sockaddr nowhere = {.sa_family = AF_UNSPEC};
    /* NOLINTNEXTLINE(bugprone-unused-return-value): a client that has left needs no reset */
    connect(socket_of(door->first->connection), &nowhere, sizeof nowhere);
    http_door_answer(door, 0, "");
}

void http_door_withhold(struct http_door *door, const char *start, size_t start_bytes) {
    struct visit *visit = door->first;
    if (start_bytes > 0) {
        send_raw(visit, start, start_bytes);
    }
    door->first = visit->next;
    visit->next = door->withheld;
    door->withheld = visit;
}

bool http_door_client_has_left(const struct http_request *request) {
    const struct visit *visit = (const struct visit *)request;
    return poll(&(struct pollfd){socket_of(visit->connection), POLLRDHUP, 0}, 1, 0) > 0;
}

bool http_door_has_hangup(struct http_door *door) {
    for (const struct visit *visit = door->withheld; visit != NULL; visit = visit->next) {
        if (http_door_client_has_left(&visit->request)) {
            return true;
        }
    }
    return false;
}

uint16_t http_door_withheld_port(const struct http_door *door) {
    struct sockaddr_in peer = {};
    if (door->withheld != NULL) {
        getpeername(socket_of(door->withheld->connection), (struct sockaddr *)&peer,
                    &(socklen_t){sizeof peer});
    }
    return ntohs(peer.sin_port);
}

void http_door_drop_withheld(struct http_door *door) {
    while (door->withheld != NULL) {
        struct visit *visit = door->withheld;
        door->withheld = visit->next;
        resume(visit, 0, "", "", 0);
    }
}

void http_door_close(struct http_door *door) {
    /* The socket may be open in other processes too: nobody is to wait there in vain. */
    shutdown(door->socket, SHUT_RDWR);
    door->is_closing = true;
    http_door_drop_withheld(door);
    while (door->first != NULL) {
        http_door_answer(door, 503, CLOSING);
    }
    for (int i = 0; i < SENDING_ROUNDS && door->unsent > 0; i++) {
        http.MHD_run_wait(door->daemon, SENDING_MS);
    }
    http.MHD_stop_daemon(door->daemon);
    close(door->socket);
    close(door->epoll);
    free(door);
}
