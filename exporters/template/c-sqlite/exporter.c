/* An exporter that stores each event in SQLite. Change `insert` and schema.sql.
 *
 * It writes a batch in one transaction, and acknowledges the batch once that is durable. No
 * transaction is open between two calls, because other partitions write to the same file. */
#include <waggle/exporter.h>

#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>

enum { FLUSH_TIMER = 1, LARGEST_BATCH = 1000 };
static const int64_t flush_after_ns = 1000000000;

struct event {
    int64_t position;
    char *json;
};

/* One instance per partition, on each broker that has a replica of that partition. */
struct mine {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char *path;
    sqlite3 *database; /* NULL until it is needed, and after an error */
    int batch, count;
    struct event pending[LARGEST_BATCH];
};

static void log_error(const struct mine *mine, const char *message) {
    struct wg_exporter_str text = {message, strlen(message)};
    mine->host->log(mine->ctx, 0, text);
}

static void clear_pending(struct mine *mine) {
    for (int i = 0; i < mine->count; i++) {
        free(mine->pending[i].json);
    }
    mine->count = 0;
}

/* --- lifecycle -------------------------------------------------------------------------------- */

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct mine *mine = calloc(1, sizeof *mine);
    if (mine != NULL) {
        mine->host = host;
        mine->ctx = ctx;
    }
    return mine;
}

/* Only frees memory: host functions must not be called here. */
static void destroy(void *instance) {
    struct mine *mine = instance;
    clear_pending(mine);
    sqlite3_close(mine->database);
    sqlite3_free(mine->path);
    free(mine);
}

/* The args are JSON, which SQLite can read. */
static void read_args(struct mine *mine, struct wg_exporter_str args) {
    static const char query[] =
        "SELECT json_extract(?1, '$.database'), ifnull(json_extract(?1, '$.batch'), 100)";
    sqlite3 *scratch = NULL;
    sqlite3_stmt *select = NULL;
    if (sqlite3_open(":memory:", &scratch) == SQLITE_OK &&
        sqlite3_prepare_v2(scratch, query, -1, &select, NULL) == SQLITE_OK &&
        sqlite3_bind_text(select, 1, args.ptr, (int)args.len, SQLITE_STATIC) == SQLITE_OK &&
        sqlite3_step(select) == SQLITE_ROW && sqlite3_column_bytes(select, 0) > 0) {
        sqlite3_free(mine->path);
        mine->path = sqlite3_mprintf("%s", sqlite3_column_text(select, 0));
        mine->batch = sqlite3_column_int(select, 1);
    }
    sqlite3_finalize(select);
    sqlite3_close(scratch);
}

static int32_t configure(void *instance) {
    struct mine *mine = instance;
    read_args(mine, mine->host->args_json(mine->ctx));
    if (mine->path == NULL || mine->batch < 1 || mine->batch > LARGEST_BATCH) {
        log_error(mine, "expected `database`, the path of a file, and a `batch` from 1 to 1000");
        return WG_EXPORTER_FATAL;
    }
    struct wg_exporter_filter filter;
    memset(&filter, 0xFF, sizeof filter); /* all value types */
    filter.struct_size = sizeof filter;
    filter.reserved = 0;
    filter.record_types = 1u << 0; /* 0 = EVENT, 1 = COMMAND, 2 = COMMAND_REJECTION */
    return mine->host->set_filter(mine->ctx, &filter);
}

static int32_t open_it(void *instance) {
    (void)instance;
    return WG_EXPORTER_OK;
}

/* --- exporting -------------------------------------------------------------------------------- */

static int execute(struct mine *mine, const char *sql) {
    return sqlite3_exec(mine->database, sql, NULL, NULL, NULL) == SQLITE_OK;
}

static int insert(struct mine *mine) {
    sqlite3_stmt *statement = NULL;
    int good = sqlite3_prepare_v2(mine->database, "INSERT OR REPLACE INTO events VALUES (?, ?, ?)",
                                  -1, &statement, NULL) == SQLITE_OK;
    for (int i = 0; good && i < mine->count; i++) {
        sqlite3_bind_int(statement, 1, mine->host->partition_id(mine->ctx));
        sqlite3_bind_int64(statement, 2, mine->pending[i].position);
        sqlite3_bind_text(statement, 3, mine->pending[i].json, -1, SQLITE_TRANSIENT);
        good = sqlite3_step(statement) == SQLITE_DONE && sqlite3_reset(statement) == SQLITE_OK;
    }
    sqlite3_finalize(statement);
    return good;
}

static int delete_all(struct mine *mine) { return execute(mine, "DELETE FROM events"); }

static int connect_once(struct mine *mine) {
    return mine->database != NULL ||
           (sqlite3_open(mine->path, &mine->database) == SQLITE_OK &&
            execute(mine, "PRAGMA synchronous = EXTRA")); /* a commit must survive a power loss */
}

static int in_transaction(struct mine *mine, int (*write)(struct mine *)) {
    int good = connect_once(mine) && execute(mine, "BEGIN IMMEDIATE") && write(mine) &&
               execute(mine, "COMMIT");
    if (!good) {
        log_error(mine, sqlite3_errmsg(mine->database));
        sqlite3_close(mine->database); /* this rolls back */
        mine->database = NULL;
    }
    return good;
}

static int32_t flush(struct mine *mine) {
    if (mine->count == 0) {
        return WG_EXPORTER_OK;
    }
    if (!in_transaction(mine, insert)) {
        return WG_EXPORTER_RETRY; /* still pending: nothing is lost, nothing is acknowledged */
    }
    int64_t last = mine->pending[mine->count - 1].position;
    struct wg_exporter_str keep = {NULL, 0}; /* keep the metadata */
    clear_pending(mine);
    return mine->host->acknowledge(mine->ctx, last, keep);
}

/* `record` and its JSON are valid only during this call, so the batch needs a copy. */
static int32_t add(struct mine *mine, const struct wg_exporter_record *record) {
    struct wg_exporter_str json = mine->host->record_json(mine->ctx, record);
    char *copy = malloc(json.len + 1);
    if (copy == NULL) {
        return WG_EXPORTER_RETRY;
    }
    memcpy(copy, json.ptr, json.len);
    copy[json.len] = '\0';
    mine->pending[mine->count++] = (struct event){record->position, copy};
    /* Flush on a timer too, so that an incomplete batch does not wait for more records. */
    return mine->count == 1 ? mine->host->schedule(mine->ctx, FLUSH_TIMER, flush_after_ns)
                            : WG_EXPORTER_OK;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct mine *mine = instance;
    /* After RETRY, the same record is delivered again. */
    if (mine->count == 0 || record->position > mine->pending[mine->count - 1].position) {
        int32_t result = add(mine, record);
        if (result != WG_EXPORTER_OK) {
            return result;
        }
    }
    return mine->count >= mine->batch ? flush(mine) : WG_EXPORTER_OK;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct mine *mine = instance;
    /* Returning an error would restart all exporters of the partition, so retry later. */
    return flush(mine) == WG_EXPORTER_OK ? WG_EXPORTER_OK
                                         : mine->host->schedule(mine->ctx, timer, flush_after_ns);
}

/* The last chance to flush and acknowledge. A killed broker does not call it. */
static int32_t close_it(void *instance) { return flush(instance); }

/* Since Zeebe 8.8: deletes the records of all partitions. open is not called first. */
static int32_t purge(void *instance) {
    return in_transaction(instance, delete_all) ? WG_EXPORTER_OK : WG_EXPORTER_RETRY;
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t host_abi_major, uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "events",
                                                     .version = "1.0.0",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_it,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = close_it,
                                                     .purge = purge};
    (void)host_abi_minor;
    return host_abi_major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
