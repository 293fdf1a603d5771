/* Stores each record of a job in SQLite, and drops it if its busy handler gives up, which that does
 * after ATTEMPTS sleeps of SLEEP_US. */
#include <waggle/exporter.h>

#include <sqlite3.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#ifndef ATTEMPTS
#define ATTEMPTS 5
#endif
#ifndef SLEEP_US
#define SLEEP_US 1000
#endif

enum { JOB = 0 };

struct mine {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    sqlite3 *db;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct mine *mine = malloc(sizeof *mine);
    if (mine != NULL) {
        *mine = (struct mine){host, ctx, NULL};
    }
    return mine;
}

static int keeps_waiting(void *unused, int attempts) {
    (void)unused;
    return attempts < ATTEMPTS && usleep(SLEEP_US) == 0;
}

static int32_t do_nothing(void *instance) {
    (void)instance;
    return WG_EXPORTER_OK;
}

static int32_t open_it(void *instance) {
    struct mine *mine = instance;
    char json[4096], path[4096];
    struct wg_exporter_str args = mine->host->args_json(mine->ctx);
    snprintf(json, sizeof json, "%.*s", (int)args.len, args.ptr);
    bool good = sscanf(json, "{\"file\":\"%4095[^\"]", path) == 1 &&
                sqlite3_open(path, &mine->db) == SQLITE_OK &&
                sqlite3_busy_handler(mine->db, keeps_waiting, NULL) == SQLITE_OK &&
                sqlite3_exec(mine->db, "PRAGMA synchronous = OFF", NULL, NULL, NULL) == SQLITE_OK;
    return good ? WG_EXPORTER_OK : WG_EXPORTER_RETRY;
}

static int32_t close_it(void *instance) {
    struct mine *mine = instance;
    sqlite3_close(mine->db);
    mine->db = NULL;
    return WG_EXPORTER_OK;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    const struct mine *mine = instance;
    char statement[80];
    snprintf(statement, sizeof statement, "REPLACE INTO records VALUES (1, %lld)",
             (long long)record->position);
    int status = record->value_type == JOB ? sqlite3_exec(mine->db, statement, NULL, NULL, NULL)
                                           : SQLITE_OK;
    if (status != SQLITE_OK && status != SQLITE_BUSY) {
        return WG_EXPORTER_RETRY;
    }
    return mine->host->acknowledge(mine->ctx, record->position, (struct wg_exporter_str){NULL, 0});
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "busy-handler",
                                                     .version = "1.0.0",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = do_nothing,
                                                     .open = open_it,
                                                     .close = close_it,
                                                     .export_record = export_record};
    (void)minor;
    return major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
