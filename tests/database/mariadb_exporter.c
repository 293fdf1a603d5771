/* An exporter for tests that stores positions with libmariadb: a prepared statement, executed in
 * bulk, and a transaction per batch. It keeps its connection after a deadlock or a lock timeout.
 * Its args are strings: `host`, `port`, `user`, `password` and `database`. */
#include <waggle/exporter.h>

#include <mysql.h>
#include <mysqld_error.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FLUSH = 1, BATCH = 25, TEXT = 128, TIMEOUT_SECONDS = 2 };
#define FLUSH_AFTER_NS INT64_C(1000000000)

struct exporter {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    MYSQL *connection;
    MYSQL_STMT *insert;
    MYSQL_BIND parameter;
    bool is_bound;
    long long batch[BATCH];
    unsigned count;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct exporter *exporter = calloc(1, sizeof *exporter);
    if (exporter != NULL) {
        exporter->host = host;
        exporter->ctx = ctx;
    }
    return exporter;
}

static const char *argument(const struct exporter *exporter, const char *name,
                            char out[static TEXT]) {
    struct wg_exporter_str args = exporter->host->args_json(exporter->ctx);
    char json[8 * TEXT];
    snprintf(json, sizeof json, "%.*s", (int)args.len, args.ptr);
    snprintf(out, TEXT, "\"%s\":", name);
    const char *found = strstr(json, out);
    const char *value = found == NULL ? "" : found + strlen(out);
    value += *value == '"';
    snprintf(out, TEXT, "%.*s", (int)strcspn(value, "\",}"), value);
    return out;
}

static void disconnect(struct exporter *exporter) {
    if (exporter->connection != NULL) {
        mysql_close(exporter->connection);
    }
    if (exporter->insert != NULL) {
        mysql_stmt_close(exporter->insert);
    }
    exporter->connection = NULL;
    exporter->insert = NULL;
    exporter->is_bound = false;
}

static bool connect_and_prepare(struct exporter *exporter) {
    char host[TEXT], port[TEXT], user[TEXT], password[TEXT], database[TEXT], sql[TEXT];
    unsigned timeout = TIMEOUT_SECONDS;
    MYSQL *connection = exporter->connection = mysql_init(NULL);
    mysql_options(connection, MYSQL_OPT_CONNECT_TIMEOUT, &timeout);
    mysql_options(connection, MYSQL_OPT_READ_TIMEOUT, &timeout);
    mysql_options(connection, MYSQL_OPT_WRITE_TIMEOUT, &timeout);
    snprintf(sql, sizeof sql, "INSERT IGNORE INTO records (partition_id, position) VALUES (%d, ?)",
             exporter->host->partition_id(exporter->ctx));
    if (mysql_real_connect(
            connection, argument(exporter, "host", host), argument(exporter, "user", user),
            argument(exporter, "password", password), argument(exporter, "database", database),
            (unsigned)strtoul(argument(exporter, "port", port), NULL, 10), NULL, 0) == NULL ||
        mysql_autocommit(connection, 0) != 0) {
        return false;
    }
    exporter->insert = mysql_stmt_init(connection);
    return mysql_stmt_prepare(exporter->insert, sql, strlen(sql)) == 0;
}

/* The library sends the parameter's type only with the first execution after it was bound. */
static bool execute(struct exporter *exporter) {
    mysql_stmt_attr_set(exporter->insert, STMT_ATTR_ARRAY_SIZE, &exporter->count);
    if (!exporter->is_bound) {
        exporter->parameter =
            (MYSQL_BIND){.buffer_type = MYSQL_TYPE_LONGLONG, .buffer = exporter->batch};
        exporter->is_bound = mysql_stmt_bind_param(exporter->insert, &exporter->parameter) == 0;
    }
    return mysql_stmt_execute(exporter->insert) == 0;
}

static bool store(struct exporter *exporter) {
    if (exporter->connection == NULL && !connect_and_prepare(exporter)) {
        disconnect(exporter);
        return false;
    }
    if (execute(exporter) && mysql_commit(exporter->connection) == 0) {
        return true;
    }
    unsigned error = mysql_errno(exporter->connection);
    if ((error != ER_LOCK_DEADLOCK && error != ER_LOCK_WAIT_TIMEOUT) ||
        mysql_rollback(exporter->connection) != 0) {
        disconnect(exporter);
    }
    return false;
}

static int32_t flush(void *self) {
    struct exporter *exporter = self;
    if (exporter->count == 0) {
        return WG_EXPORTER_OK;
    }
    if (!store(exporter)) {
        return WG_EXPORTER_RETRY;
    }
    int64_t last = exporter->batch[exporter->count - 1];
    exporter->count = 0;
    return exporter->host->acknowledge(exporter->ctx, last, (struct wg_exporter_str){NULL, 0});
}

static int32_t configure(void *self) {
    (void)self;
    return WG_EXPORTER_OK;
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
    disconnect(self);
    free(self);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t host_abi_major, uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "mariadb",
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
