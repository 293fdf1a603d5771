/* A worker thread stores the records, and a timer acknowledges what it has finished. With the arg
 * `folder` or `url`, the worker writes them there, and waits after an error. Otherwise it waits
 * before each batch, which the timer then gives to the default sink.
 *
 * -DFIRST=NAME names a function that the worker calls once, and -DLATER=NAME one for a special
 * record. -DPROGRAM makes it a program that stores nothing. With -DCANCELS, `close` ends a wait.
 * With -DREPORT_MS=N, the timer learns only that often what is finished, and with -DAGE_MS=N it
 * asks only that often. With -DIDLE_MS=N, an idle worker wakes that often, as libev's does. */
#define _GNU_SOURCE
#include "waits.h"

#include <waggle/exporter.h>

#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#define SPECIAL "only-in-this-input"

#ifndef TICK_NS
#define TICK_NS 250000000
#endif
#ifndef ROOM
#define ROOM 512
#endif

enum { TICK = 1 };

struct worker {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char folder[400];
    uint16_t port;
    pthread_t thread;
    int is_started, turn;
    pthread_mutex_t lock, other; /* the first guards the rest */
    pthread_cond_t changed;
    char *lines[ROOM]; /* a ring */
    int64_t positions[ROOM];
    long accepted, finished, reported, acknowledged;
    int64_t reported_at;
    int is_closing;
    _Atomic int is_exposed; /* with -DRACE, a timer must not come now */
    _Atomic int is_lost; /* the worker is in a deadlock, and is not waited for */
};

/* --- what the worker may do first ------------------------------------------------------------- */

static void each_wait(struct worker *w) {
    wait_in_each_way(&w->turn);
}

static void *time_out(void *is_done) {
    struct timespec until = after(CLOCK_REALTIME, 20000);
    assert(sem_timedwait(is_done, &until) == 0);
    return NULL;
}

static void compute(void) {
    for (struct timespec used = {0}; used.tv_sec == 0 && used.tv_nsec < 300000000;) {
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    }
}

static void racy_work(struct worker *w) {
    compute();
    w->is_exposed = 0;
}

/* Another thread gives up after 20 s. */
static void long_work(struct worker *w) {
    pthread_t watcher;
    sem_t is_done;
    sem_init(&is_done, 0, 0);
    pthread_create(&watcher, NULL, time_out, &is_done);
    compute();
    for (int i = 0; i < 100; i++) {
        usleep(10000);
    }
    sem_post(&is_done);
    pthread_join(watcher, NULL);
}

/* The test's server responds to each byte, slowly. */
static int connect_to_server(void) {
    uint16_t port = strtol(getenv("PORT"), NULL, 10);
    struct sockaddr_in server = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    assert(connect(fd, (struct sockaddr *)&server, sizeof server) == 0);
    return fd;
}

static void ask_server(struct worker *w) {
    int fd = connect_to_server();
    char byte = 0;
    assert(send(fd, &byte, 1, 0) == 1 && poll(&(struct pollfd){fd, POLLIN, 0}, 1, 20000) == 1);
    assert(recv(fd, &byte, 1, 0) == 1 && send(fd, &byte, 1, 0) == 1);
    for (int64_t began = now_ms(); recv(fd, &byte, 1, MSG_DONTWAIT) != 1; usleep(100000)) {
        assert(now_ms() - began < 20000);
    }
    close(fd);
}

/* With _FORTIFY_SOURCE, a size that is not constant selects other functions of the C library. */
static void use_variable_sizes(struct worker *w) {
    volatile size_t one = 1;
    struct pollfd never = {epoll_create1(0), POLLIN, 0};
    assert(poll(&never, one, MS) == 0 && ppoll(&never, one, SPAN, NULL) == 0);
    close(never.fd);
    int fd = connect_to_server();
    char byte = 0;
    for (int i = 0; i < 3; i++) {
        assert(send(fd, &byte, 1, 0) == 1);
        assert(1 == (i == 0   ? read(fd, &byte, one)
                     : i == 1 ? recv(fd, &byte, one, 0)
                              : recvfrom(fd, &byte, one, 0, NULL, NULL)));
        nanosleep(SPAN, NULL);
    }
    close(fd);
}

/* As to StatsD, which never responds. The socket sends to itself. */
static void send_metric(struct worker *w) {
    struct sockaddr_in own = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_DGRAM, 0);
    assert(bind(fd, (struct sockaddr *)&own, sizeof own) == 0);
    getsockname(fd, (struct sockaddr *)&own, &(socklen_t){sizeof own});
    assert(connect(fd, (struct sockaddr *)&own, sizeof own) == 0 && send(fd, "", 1, 0) == 1);
    nanosleep(SPAN, NULL);
    close(fd);
}

/* As a client library keeps one in its pool. */
static void open_idle_connection(struct worker *w) {
    struct sockaddr_in server = {AF_INET, htons(w->port), {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){10}, sizeof(struct timeval));
    assert(connect(fd, (struct sockaddr *)&server, sizeof server) == 0);
}

static void lower_priority(struct worker *w) {
    setpriority(PRIO_PROCESS, gettid(), 19);
}

static void brief_work(struct worker *w) {
    w->is_exposed = 0;
}

static void *take_other_lock(void *instance) {
    pthread_mutex_lock(&((struct worker *)instance)->other); /* helper */
    return NULL;
}

static void deadlock(struct worker *w) {
    pthread_t helper;
    w->is_lost = 1;
    pthread_mutex_lock(&w->other);
    pthread_create(&helper, NULL, take_other_lock, w);
    pthread_join(helper, NULL); /* worker */
}

static void deadlock_of_call(struct worker *w) {
    pthread_mutex_lock(&w->lock);
    deadlock(w);
}

static void wrong_condition(struct worker *w) {
    pthread_mutex_lock(&w->lock);
    while (!w->is_closing) {
        pthread_cond_wait(&w->changed, &w->lock); /* sleeper */
    }
    pthread_mutex_unlock(&w->lock);
    pthread_exit(NULL);
}

#ifdef HOUSEKEEPER /* a thread that lives as long as the library, like that of a static object */
static pthread_t housekeeper;
static sem_t has_started, must_end;

static void *keep_house(void *unused) {
    struct timespec past = {0};
    sem_timedwait(&must_end, &past);
    sem_post(&has_started);
    sem_wait(&must_end);
    nanosleep(SPAN, NULL);
    return unused;
}

__attribute__((constructor)) static void start_housekeeper(void) {
    sem_init(&has_started, 0, 0);
    sem_init(&must_end, 0, 0);
    pthread_create(&housekeeper, NULL, keep_house, NULL);
    sem_wait(&has_started);
}

__attribute__((destructor)) static void end_housekeeper(void) {
    sem_post(&must_end);
    pthread_join(housekeeper, NULL);
}
#endif

/* --- the worker ------------------------------------------------------------------------------- */

/* A new file for each attempt, so that none is torn. */
static int append(struct worker *w, long from, long to) {
    char draft[500], path[500];
    int64_t first = w->positions[from % ROOM], last = w->positions[(to - 1) % ROOM];
    snprintf(draft, sizeof draft, "%s/%d.draft", w->folder, gettid());
    snprintf(path, sizeof path, "%s/%ld-%ld-%d.ndjson", w->folder, first, last, gettid());
    FILE *out = fopen(draft, "w");
    int is_good = out != NULL, folder = open(w->folder, O_RDONLY);
    for (long i = from; is_good && i < to; i++) {
        is_good = fprintf(out, "%s\n", w->lines[i % ROOM]) > 0;
    }
    is_good = is_good && fflush(out) == 0 && fsync(fileno(out)) == 0;
    is_good = out != NULL && fclose(out) == 0 && is_good && rename(draft, path) == 0;
    is_good = is_good && fsync(folder) == 0;
    close(folder);
    return is_good;
}

static int post(struct worker *w, const char *line) {
    struct sockaddr_in server = {AF_INET, htons(w->port), {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    char response[1024] = "";
    if (connect(fd, (struct sockaddr *)&server, sizeof server) == 0 &&
        dprintf(fd, "POST / HTTP/1.1\r\nHost: sink\r\nContent-Length: %zu\r\n\r\n%s", strlen(line),
                line) > 0) {
        assert(poll(&(struct pollfd){fd, POLLIN, 0}, 1, 30000) == 1);
        recv(fd, response, sizeof response, 0);
    }
    close(fd);
    return strncmp(response, "HTTP/1.1 2", strlen("HTTP/1.1 2")) == 0;
}

static int stores_itself(const struct worker *w) {
    return w->port != 0 || w->folder[0] != '\0';
}

/* With -DPINGS, an idle worker posts its latest record again each second. */
static void await_records(struct worker *w) {
#ifdef REPORT_MS
    struct timespec until = after(CLOCK_REALTIME, 1000);
    int is_idle = pthread_cond_timedwait(&w->changed, &w->lock, &until) != 0;
    if (now_ms() - w->reported_at >= REPORT_MS) {
        w->reported = w->finished;
        w->reported_at = now_ms();
    }
#ifdef PINGS
    pthread_mutex_unlock(&w->lock);
    if (is_idle && w->finished > 0) {
        post(w, w->lines[(w->finished - 1) % ROOM]);
    }
    pthread_mutex_lock(&w->lock);
#endif
#elif defined IDLE_MS
    struct timespec until = after(CLOCK_REALTIME, IDLE_MS);
    pthread_cond_timedwait(&w->changed, &w->lock, &until);
#else
    pthread_cond_wait(&w->changed, &w->lock);
#endif
}

static void *work(void *instance) {
    struct worker *w = instance;
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, NULL);
#ifdef FIRST
    FIRST(w);
#endif
    pthread_mutex_lock(&w->lock);
    while (!w->is_closing) {
        long from = w->finished, to = w->accepted;
        if (from == to) {
            await_records(w);
            continue;
        }
        pthread_mutex_unlock(&w->lock);
#ifdef LATER
        if (strstr(w->lines[from % ROOM], SPECIAL) != NULL) {
            LATER(w);
        }
#endif
        to = w->port != 0 ? from + 1 : to;
        int has_failed = w->port != 0 ? !post(w, w->lines[from % ROOM])
                                      : stores_itself(w) && !append(w, from, to);
        if (has_failed || !stores_itself(w)) {
            wait_a_while(&w->turn);
        }
        pthread_mutex_lock(&w->lock);
        w->finished = has_failed ? from : to;
    }
    pthread_mutex_unlock(&w->lock);
    return NULL;
}

/* --- the broker's thread ---------------------------------------------------------------------- */

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct worker *w = calloc(1, sizeof *w);
    if (w == NULL) {
        return NULL;
    }
    w->host = host;
    w->ctx = ctx;
    return w;
}

static int32_t configure(void *instance) {
    struct worker *w = instance;
    struct wg_exporter_str given = w->host->args_json(w->ctx);
    char *args = strndup(given.ptr, given.len);
    if (args == NULL) {
        return WG_EXPORTER_RETRY;
    }
    const char *host = strstr(args, "127.0.0.1:");
    if (host != NULL) {
        w->port = strtol(strchr(host, ':') + 1, NULL, 10);
    } else {
        sscanf(args, "%*[^/]%399[^\"]", w->folder);
    }
    free(args);
    return WG_EXPORTER_OK;
}

static int32_t open_it(void *instance) {
    struct worker *w = instance;
    w->is_closing = 0;
    w->is_started = pthread_create(&w->thread, NULL, work, w) == 0;
    return w->host->schedule(w->ctx, TICK, TICK_NS);
}

static int enqueue(struct worker *w, int64_t position, struct wg_exporter_str json) {
    pthread_mutex_lock(&w->lock); /* caller */
    int has_room = w->accepted - w->acknowledged < ROOM;
    if (has_room) {
        free(w->lines[w->accepted % ROOM]);
        if ((w->lines[w->accepted % ROOM] = strndup(json.ptr, json.len)) == NULL) {
            abort();
        }
        w->positions[w->accepted++ % ROOM] = position;
    }
#ifdef RACE
    w->is_exposed = memmem(json.ptr, json.len, SPECIAL, strlen(SPECIAL)) != NULL;
#endif
    pthread_cond_signal(&w->changed);
    pthread_mutex_unlock(&w->lock);
    return has_room;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct worker *w = instance;
    struct wg_exporter_str json = w->host->record_json(w->ctx, record);
    return enqueue(w, record->position, json) ? WG_EXPORTER_OK : WG_EXPORTER_RETRY;
}

static long finished(struct worker *w) {
    pthread_mutex_lock(&w->lock); /* caller */
#ifdef REPORT_MS
    long count = w->reported;
#elif defined AGE_MS
    w->reported_at = w->reported_at != 0 ? w->reported_at : now_ms();
    long count = now_ms() - w->reported_at >= AGE_MS ? w->finished : w->acknowledged;
    w->reported_at = count > w->acknowledged ? 0 : w->reported_at;
#else
    long count = w->finished;
#endif
    pthread_mutex_unlock(&w->lock);
    return count;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct worker *w = instance;
    assert(!w->is_exposed); /* race */
    long to = finished(w);
    int is_stored = to > w->acknowledged, is_ours = !stores_itself(w);
    for (long i = w->acknowledged; is_stored && is_ours && i < to; i++) {
        struct wg_exporter_str line = {w->lines[i % ROOM], strlen(w->lines[i % ROOM])};
        is_stored = w->host->sink_put(w->ctx, w->positions[i % ROOM], line) == WG_EXPORTER_OK;
    }
    if (is_stored && (!is_ours || w->host->sink_flush(w->ctx) == WG_EXPORTER_OK)) {
        w->host->acknowledge(w->ctx, w->positions[(to - 1) % ROOM], (struct wg_exporter_str){0});
        w->acknowledged = to;
    }
    return w->host->schedule(w->ctx, timer, TICK_NS);
}

/* It has to wait until the worker's sleep is over. */
static int32_t close_it(void *instance) {
    struct worker *w = instance;
    if (w->is_started) {
        pthread_mutex_lock(&w->lock);
        w->is_closing = 1;
        pthread_cond_signal(&w->changed);
        pthread_mutex_unlock(&w->lock);
#ifdef CANCELS
        pthread_cancel(w->thread);
#endif
        w->is_lost ? pthread_detach(w->thread) : pthread_join(w->thread, NULL);
        w->is_started = 0;
    }
    return WG_EXPORTER_OK;
}

static void destroy(void *instance) {
    struct worker *w = instance;
    close_it(w);
    for (int i = 0; i < ROOM; i++) {
        free(w->lines[i]);
    }
    free(w->is_lost ? NULL : w);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {sizeof plugin,
                                                     WG_EXPORTER_ABI_MAJOR,
                                                     WG_EXPORTER_ABI_MINOR,
                                                     0,
                                                     "worker",
                                                     "1",
                                                     create,
                                                     destroy,
                                                     configure,
                                                     open_it,
                                                     export_record,
                                                     on_timer,
                                                     close_it};
    return major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}

#ifdef PROGRAM
int main(void) {
    struct worker *w = create(NULL, NULL);
    char *line = NULL, kind[20];
    size_t room;
    for (long call; getline(&line, &room, stdin) > 0; fflush(stdout)) {
        int is_ok = 1;
        sscanf(line, "{\"call\":%ld,\"do\":\"%19[a-z]", &call, kind);
        printf("{\"call\":%ld,\"features\":[\"idle\"],\"actions\":[", call);
        if (strcmp(kind, "open") == 0) {
            pthread_create(&w->thread, NULL, work, w);
        } else if (strcmp(kind, "export") == 0) {
            int64_t position = atoll(strstr(line, "\"position\":") + strlen("\"position\":"));
            is_ok = enqueue(w, position, (struct wg_exporter_str){"", 0});
        } else if (strcmp(kind, "idle") == 0 && finished(w) > w->acknowledged) {
            w->acknowledged = finished(w);
            printf("{\"do\":\"ack\",\"position\":%ld}", w->positions[(w->acknowledged - 1) % ROOM]);
        }
        printf("],\"result\":\"%s\"}\n", is_ok ? "ok" : "retry");
    }
}
#endif
