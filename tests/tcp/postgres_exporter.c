/* An exporter for tests that stores positions in PostgreSQL with libpq, a transaction per batch.
 * Its args are `connect` (a libpq connection string), `run` (keeps the rows of runs apart),
 * `timeout` (seconds, as a string) and `bug`: none, drops-failed-batch, never-reconnects or
 * no-timeout. */
#include <waggle/exporter.h>

#include <libpq-fe.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FLUSH = 1, BATCH = 25, TEXT = 512 };
#define FLUSH_AFTER_NS INT64_C(1000000000)

struct exporter {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char connect[TEXT], run[TEXT], bug[TEXT];
    PGconn *connection;
    long long batch[BATCH];
    int count, timeout_ms;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct exporter *exporter = calloc(1, sizeof *exporter);
    if (exporter != NULL) {
        exporter->host = host;
        exporter->ctx = ctx;
    }
    return exporter;
}

static void read_text(const char *json, const char *prefix, char out[static TEXT]) {
    const char *found = strstr(json, prefix);
    const char *value = found == NULL ? "" : found + strlen(prefix);
    snprintf(out, TEXT, "%.*s", (int)strcspn(value, "\""), value);
}

static int32_t configure(void *self) {
    struct exporter *exporter = self;
    struct wg_exporter_str args = exporter->host->args_json(exporter->ctx);
    char json[4 * TEXT], timeout[TEXT];
    snprintf(json, sizeof json, "%.*s", (int)args.len, args.ptr);
    read_text(json, "\"connect\":\"", exporter->connect);
    read_text(json, "\"run\":\"", exporter->run);
    read_text(json, "\"bug\":\"", exporter->bug);
    read_text(json, "\"timeout\":\"", timeout);
    exporter->timeout_ms = (int)(strtod(timeout, NULL) * 1000);
    return WG_EXPORTER_OK;
}

static bool has_bug(const struct exporter *exporter, const char *name) {
    return strcmp(exporter->bug, name) == 0;
}

static bool is_readable(const struct exporter *exporter) {
    struct pollfd wanted = {.fd = PQsocket(exporter->connection), .events = POLLIN};
    return poll(&wanted, 1, has_bug(exporter, "no-timeout") ? -1 : exporter->timeout_ms) > 0;
}

static bool connect_in_time(struct exporter *exporter) {
    PostgresPollingStatusType status = PGRES_POLLING_WRITING;
    exporter->connection = PQconnectStart(exporter->connect);
    while (status == PGRES_POLLING_WRITING ||
           (status == PGRES_POLLING_READING && is_readable(exporter))) {
        status = PQconnectPoll(exporter->connection);
    }
    return status == PGRES_POLLING_OK;
}

static bool execute(const struct exporter *exporter, const char *statement) {
    PGconn *connection = exporter->connection;
    bool is_good = PQsendQuery(connection, statement) != 0;
    while (is_good) {
        while (PQisBusy(connection)) {
            if (!is_readable(exporter) || !PQconsumeInput(connection)) {
                return false;
            }
        }
        PGresult *result = PQgetResult(connection);
        if (result == NULL) {
            break;
        }
        is_good = PQresultStatus(result) == PGRES_COMMAND_OK;
        PQclear(result);
    }
    return is_good;
}

static bool store(struct exporter *exporter) {
    char insert[4 * TEXT];
    int len = snprintf(insert, sizeof insert,
                       "BEGIN; INSERT INTO records SELECT '%s', %d, unnest(ARRAY[", exporter->run,
                       exporter->host->partition_id(exporter->ctx));
    for (int i = 0; i < exporter->count; i++) {
        len += snprintf(insert + len, sizeof insert - (size_t)len, "%lld%s", exporter->batch[i],
                        i + 1 < exporter->count ? "," : "]) ON CONFLICT DO NOTHING");
    }
    return (exporter->connection != NULL || connect_in_time(exporter)) &&
           execute(exporter, insert) && execute(exporter, "COMMIT");
}

static int32_t flush(void *self) {
    struct exporter *exporter = self;
    if (exporter->count == 0) {
        return WG_EXPORTER_OK;
    }
    if (store(exporter)) {
        int64_t last = exporter->batch[exporter->count - 1];
        exporter->count = 0;
        return exporter->host->acknowledge(exporter->ctx, last, (struct wg_exporter_str){NULL, 0});
    }
    if (has_bug(exporter, "drops-failed-batch")) {
        exporter->count = 0;
    }
    if (!has_bug(exporter, "never-reconnects")) {
        PQfinish(exporter->connection);
        exporter->connection = NULL;
    }
    return WG_EXPORTER_RETRY;
}

static int32_t open_it(void *self) {
    const struct exporter *exporter = self;
    return exporter->host->schedule(exporter->ctx, FLUSH, FLUSH_AFTER_NS);
}

static int32_t export_record(void *self, const struct wg_exporter_record *record) {
    struct exporter *exporter = self;
    if (exporter->count == 0 || exporter->batch[exporter->count - 1] < record->position) {
        exporter->batch[exporter->count++] = record->position;
    }
    return exporter->count == BATCH ? flush(self) : WG_EXPORTER_OK;
}

static int32_t on_timer(void *self, uint32_t timer) {
    (void)timer;
    flush(self);
    return open_it(self);
}

static void destroy(void *self) {
    struct exporter *exporter = self;
    PQfinish(exporter->connection);
    free(exporter);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t host_abi_major, uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "postgres",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_it,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = flush};
    (void)host_abi_minor;
    return host_abi_major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
