/* An exporter for tests that stores job failures in Redis. It completes a record five seconds after
 * it has stored it. It requests a replay in every open, and returns REOPEN if Redis has lost its
 * last record. Its arg `port` is that of Redis on this machine. */
#include <waggle/exporter.h>

#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { EVENT = 0, JOB = 0, FAILED = 6, COMPLETION = 1, ATTEMPTS = 2, NUMBER = 32, TEXT = 4096 };
#define COMPLETION_AFTER_NS INT64_C(5000000000)

struct exporter {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    uint16_t port;
    long long stored;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct exporter *exporter = malloc(sizeof *exporter);
    if (exporter != NULL) {
        *exporter = (struct exporter){.host = host, .ctx = ctx};
    }
    return exporter;
}

static int32_t configure(void *self) {
    struct exporter *exporter = self;
    const struct wg_exporter_host *host = exporter->host;
    struct wg_exporter_str args = host->args_json(exporter->ctx);
    char json[TEXT];
    snprintf(json, sizeof json, "%.*s", (int)args.len, args.ptr);
    exporter->port = (uint16_t)strtol(json + strcspn(json, "0123456789"), NULL, 10);
    struct wg_exporter_filter job_events = {
        .struct_size = sizeof job_events, .record_types = 1U << EVENT, .value_types = {1U << JOB}};
    host->set_filter(exporter->ctx, &job_events);
    return host->accept_intents(exporter->ctx, JOB, 1U << FAILED);
}

static bool send_command(int fd, const char *command, const char *field,
                         const struct wg_exporter_str *value) {
    if (value != NULL && value->len > TEXT) {
        abort();
    }
    char request[2 * TEXT];
    int length = sprintf(request, "*%d\r\n$%zu\r\n%s\r\n$7\r\nrecords\r\n$%zu\r\n%s\r\n",
                         value != NULL ? 4 : 3, strlen(command), command, strlen(field), field);
    if (value != NULL) {
        int size = (int)value->len;
        length += sprintf(request + length, "$%d\r\n%.*s\r\n", size, size, value->ptr);
    }
    return send(fd, request, (size_t)length, MSG_NOSIGNAL) == length;
}

/* Returns the integer with which Redis answers a command on a record's field, or -1. */
static long long ask(const struct exporter *exporter, const char *command, long long position,
                     const struct wg_exporter_str *value) {
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_port = htons(exporter->port),
                                  .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    char field[NUMBER], response[NUMBER] = "";
    snprintf(field, sizeof field, "%lld", position);
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    bool is_answered = connect(fd, (struct sockaddr *)&address, sizeof address) == 0 &&
                       send_command(fd, command, field, value) &&
                       recv(fd, response, sizeof response - 1, 0) > 0;
    close(fd);
    return is_answered && response[0] == ':' ? strtoll(response + 1, NULL, 10) : -1;
}

static int32_t open_it(void *self) {
    struct exporter *exporter = self;
    exporter->stored = 0;
    return exporter->host->request_replay(exporter->ctx, -1);
}

static int32_t close_it(void *self) {
    (void)self;
    return WG_EXPORTER_OK;
}

static int32_t export_record(void *self, const struct wg_exporter_record *record) {
    struct exporter *exporter = self;
    if (exporter->stored > 0 && ask(exporter, "HEXISTS", exporter->stored, NULL) != 1) {
        return WG_EXPORTER_REOPEN;
    }
    struct wg_exporter_str json = exporter->host->record_json(exporter->ctx, record);
    for (int attempt = 1; ask(exporter, "HSET", record->position, &json) < 0; attempt++) {
        if (attempt == ATTEMPTS) {
            return WG_EXPORTER_RETRY;
        }
    }
    exporter->stored = record->position;
    exporter->host->schedule(exporter->ctx, COMPLETION, COMPLETION_AFTER_NS);
    return WG_EXPORTER_PENDING;
}

static int32_t on_timer(void *self, uint32_t timer) {
    const struct exporter *exporter = self;
    (void)timer;
    exporter->host->complete(exporter->ctx, exporter->stored, WG_EXPORTER_OK);
    return exporter->host->acknowledge(exporter->ctx, exporter->stored,
                                       (struct wg_exporter_str){NULL, 0});
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t host_abi_major, uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "pending",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = configure,
                                                     .open = open_it,
                                                     .close = close_it,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer};
    (void)host_abi_minor;
    return host_abi_major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
