/* Stores each event of a job at once: in SQLite if its args have a `path`, or else in the default
 * sink. A job of the type `abort` or `segfault` crashes it. The variable MISHAP adds a defect. */
#define _GNU_SOURCE
#include <waggle/exporter.h>

#include <fcntl.h>
#include <sqlite3.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

struct store {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char path[1024];
};

static bool has(const char *mishap) {
    const char *chosen = getenv("MISHAP");
    return chosen != NULL && strcmp(chosen, mishap) == 0;
}

static bool has_type(struct wg_exporter_str json, const char *type) {
    char member[64];
    snprintf(member, sizeof member, "\"type\":\"%s\"", type);
    return memmem(json.ptr, json.len, member, strlen(member)) != NULL;
}

static bool execute(const char *path, const char *sql) {
    sqlite3 *db = NULL;
    bool good = sqlite3_open(path, &db) == SQLITE_OK &&
                sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK;
    sqlite3_close(db);
    return good;
}

/* Each way to reach the database that the variable OWN names. Returns whether it has worked. */
static bool touch_own_database(void) {
    const char *own = getenv("OWN");
    if (has("stream")) {
        FILE *out = fopen(own, "w");
        return out != NULL && fclose(out) == 0;
    }
    if (has("system-call")) {
        return syscall(SYS_unlinkat, AT_FDCWD, own, 0) == 0;
    }
    if (has("child")) {
        /* NOLINTNEXTLINE(cert-env33-c): the guard must reach a shell and its children */
        return system("rm \"$OWN\"") == 0;
    }
    return has("rename")       ? rename(own, "moved.db") == 0
           : has("no-journal") ? execute(own, "PRAGMA journal_mode = OFF; DELETE FROM orders")
                               : execute(own, "SELECT * FROM orders");
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct store *store = calloc(1, sizeof *store);
    if (store == NULL) {
        return NULL;
    }
    struct wg_exporter_str args = host->args_json(ctx);
    char text[1100];
    snprintf(text, sizeof text, "%.*s", (int)args.len, args.ptr);
    sscanf(text, "{\"path\":\"%1023[^\"]", store->path);
    store->host = host;
    store->ctx = ctx;
    return store;
}

static int32_t configure(void *instance) {
    struct store *store = instance;
    struct wg_exporter_filter job_events = {
        .struct_size = sizeof job_events, .record_types = 1, .value_types = {1}};
    return store->host->set_filter(store->ctx, &job_events);
}

static int32_t nothing(void *instance) {
    (void)instance;
    return WG_EXPORTER_OK;
}

static bool put(struct store *store, const struct wg_exporter_record *record,
                struct wg_exporter_str json) {
    if (store->path[0] == '\0') {
        return store->host->sink_put(store->ctx, record->position, json) == WG_EXPORTER_OK &&
               store->host->sink_flush(store->ctx) == WG_EXPORTER_OK;
    }
    char sql[400];
    snprintf(sql, sizeof sql,
             "CREATE TABLE IF NOT EXISTS jobs (partition_id, position, PRIMARY KEY (partition_id, "
             "position)); PRAGMA user_version = 3; %s BEGIN; "
             "REPLACE INTO jobs VALUES (%d, %lld); %s",
             getenv("SET_UP") != NULL ? getenv("SET_UP") : "",
             store->host->partition_id(store->ctx), (long long)record->position,
             has("rollback") ? "ROLLBACK" : "COMMIT");
    return execute(store->path, sql);
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    static void *volatile lost;
    struct store *store = instance;
    struct wg_exporter_str json = store->host->record_json(store->ctx, record);
    if (has_type(json, "abort")) {
        abort();
    }
    if (has_type(json, "segfault")) {
        *(volatile int *)lost = 1;
    }
    if (has_type(json, "own") && !touch_own_database()) {
        abort();
    }
    if (has("leak")) {
        lost = malloc(100);
        lost = NULL;
    }
    for (FILE *mark; has("wait") && access("continue", F_OK) != 0; usleep(10000)) {
        if ((mark = fopen("waiting", "w")) != NULL) {
            fclose(mark);
        }
    }
    return put(store, record, json)
               ? store->host->acknowledge(store->ctx, record->position, (struct wg_exporter_str){0})
               : WG_EXPORTER_RETRY;
}

__attribute__((constructor)) static void load(void) {
    if (has("load")) {
        abort();
    }
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {
        .struct_size = sizeof plugin, .abi_major = WG_EXPORTER_ABI_MAJOR,
        .abi_minor = WG_EXPORTER_ABI_MINOR, .name = "mishaps", .version = "1", .create = create,
        .destroy = free, .configure = configure, .open = nothing, .export_record = export_record,
        .close = nothing};
    (void)major, (void)minor;
    return &plugin;
}
