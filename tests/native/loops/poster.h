/* What the plugins with an event loop share. The loop has its own thread. Each second it posts a
 * batch to the arg `url`, or repeats one that has failed. A timer acknowledges what is stored.
 *
 * The includer defines `struct loop` and the four functions that are declared here.
 * -DBUG=ignores_error and -DBUG=no_timeout insert a bug. */
#include <waggle/exporter.h>

#include <arpa/inet.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#ifndef BUG
#define BUG none
#endif

enum bug { none, ignores_error, no_timeout };
enum { TICK_MS = 1000, TIMEOUT_MS = 10000, ACKNOWLEDGE_NS = 250000000 };
#ifndef BATCH_BYTES
#define BATCH_BYTES (1 << 18)
#endif

struct batch {
    char *lines;
    size_t len;
    int64_t last;
};

struct poster {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char url[200], path[200];
    struct sockaddr_in server;
    pthread_t thread;
    bool is_open;
    pthread_mutex_t lock; /* guards `filling` */
    struct batch filling, sending;
    _Atomic int64_t stored;
    int64_t acknowledged;
    struct loop loop;
};

static bool loop_open(struct poster *p);
static void *loop_run(void *poster);
static void loop_stop(struct poster *p); /* in another thread */
static void loop_close(struct poster *p);

/* --- for the loop ----------------------------------------------------------------------------- */

static inline int64_t now_ms(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Returns whether `sending` has anything to post. */
static bool take_batch(struct poster *p) {
    pthread_mutex_lock(&p->lock);
    if (p->sending.len == 0) {
        p->sending = p->filling;
        p->filling = (struct batch){0};
    }
    pthread_mutex_unlock(&p->lock);
    return p->sending.len > 0;
}

/* `status` is 0 without a response. */
static void end_attempt(struct poster *p, long status) {
    if (status / 100 == 2 || BUG == ignores_error) {
        p->stored = p->sending.last;
        free(p->sending.lines);
        p->sending = (struct batch){0};
    }
}

/* To be freed. */
static inline char *request_of(const struct poster *p) {
    char *request = NULL;
    int len = asprintf(&request,
                       "POST %s HTTP/1.1\r\nHost: sink\r\nConnection: close\r\n"
                       "Content-Length: %zu\r\n\r\n%.*s",
                       p->path, p->sending.len, (int)p->sending.len, p->sending.lines);
    return len < 0 ? NULL : request;
}

static inline long status_of(const char *response) {
    size_t before = strlen("HTTP/1.1 ");
    return strncmp(response, "HTTP/1.", before - 2) == 0 ? strtol(response + before, NULL, 10) : 0;
}

/* --- the broker's thread ---------------------------------------------------------------------- */

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct poster *p = calloc(1, sizeof *p);
    if (p != NULL) {
        *p = (struct poster){.host = host, .ctx = ctx, .lock = PTHREAD_MUTEX_INITIALIZER};
    }
    return p;
}

static int32_t configure(void *instance) {
    struct poster *p = instance;
    struct wg_exporter_str args = p->host->args_json(p->ctx);
    char text[300], port[6] = "";
    snprintf(text, sizeof text, "%.*s", (int)args.len, args.ptr);
    sscanf(text, "{\"url\":\"%199[^\"]", p->url);
    sscanf(p->url, "http://127.0.0.1:%5[0-9]%199s", port, p->path);
    p->server = (struct sockaddr_in){.sin_family = AF_INET,
                                     .sin_port = htons((uint16_t)strtol(port, NULL, 10)),
                                     .sin_addr = {htonl(INADDR_LOOPBACK)}};
    return p->path[0] != '\0' ? WG_EXPORTER_OK : WG_EXPORTER_FATAL;
}

static int32_t open_it(void *instance) {
    struct poster *p = instance;
    if (!p->is_open && loop_open(p)) {
        p->is_open = pthread_create(&p->thread, NULL, loop_run, p) == 0;
        if (!p->is_open) {
            loop_close(p);
        }
    }
    return p->is_open ? p->host->schedule(p->ctx, 0, ACKNOWLEDGE_NS) : WG_EXPORTER_RETRY;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct poster *p = instance;
    struct wg_exporter_str json = p->host->record_json(p->ctx, record);
    pthread_mutex_lock(&p->lock);
    struct batch *batch = &p->filling;
    char *lines =
        batch->len < BATCH_BYTES ? realloc(batch->lines, batch->len + json.len + 1) : NULL;
    if (lines != NULL) {
        memcpy(lines + batch->len, json.ptr, json.len);
        lines[batch->len + json.len] = '\n';
        *batch = (struct batch){lines, batch->len + json.len + 1, record->position};
    }
    pthread_mutex_unlock(&p->lock);
    return lines != NULL ? WG_EXPORTER_OK : WG_EXPORTER_RETRY;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct poster *p = instance;
    int64_t stored = p->stored;
    if (stored > p->acknowledged) {
        p->acknowledged = stored;
        p->host->acknowledge(p->ctx, stored, (struct wg_exporter_str){0});
    }
    return p->host->schedule(p->ctx, timer, ACKNOWLEDGE_NS);
}

static int32_t close_it(void *instance) {
    struct poster *p = instance;
    if (p->is_open) {
        loop_stop(p);
        pthread_join(p->thread, NULL);
        loop_close(p);
        p->is_open = false;
    }
    return WG_EXPORTER_OK;
}

static void destroy(void *instance) {
    struct poster *p = instance;
    close_it(p);
    free(p->filling.lines);
    free(p->sending.lines);
    free(p);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "poster",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_it,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = close_it};
    return major == WG_EXPORTER_ABI_MAJOR && minor >= WG_EXPORTER_ABI_MINOR ? &plugin : NULL;
}
