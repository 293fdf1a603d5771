/* An example of an exporter with storage of its own: one SQLite database per partition, in
 * `folder`.
 *
 * Records wait in memory. A bulk of them is stored in one transaction, and acknowledged when that
 * is committed. No transaction is open between two calls: the next leader may want to write.
 *
 * Arguments: folder (where the databases are), bulk (records; 100), acks: early makes the mistake
 * that this example warns of. */
#include <waggle/exporter.h>

#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FLUSH = 1, PATH_ROOM = 4096 };
#define FLUSH_AFTER_NS INT64_C(1000000000)

struct row {
    int64_t position;
    char *json;
    int len;
};

struct exporter {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char path[PATH_ROOM];
    uint32_t bulk;
    int acks_early;
    sqlite3 *database;
    sqlite3_stmt *insert;
    struct row *rows; /* [bulk], not stored yet */
    uint32_t count;
};

static int32_t complain(const struct exporter *exporter, const char *what) {
    struct wg_exporter_str text = {what, strlen(what)};
    exporter->host->log(exporter->ctx, 0, text);
    return WG_EXPORTER_RETRY;
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct exporter *exporter = calloc(1, sizeof *exporter);
    if (exporter != NULL) {
        exporter->host = host;
        exporter->ctx = ctx;
    }
    return exporter;
}

/* The arguments are JSON, and SQLite reads that. */
static int read_args(struct exporter *exporter, struct wg_exporter_str args) {
    static const char query[] = "SELECT json_extract(?1, '$.folder'), "
                                "ifnull(json_extract(?1, '$.bulk'), 100), "
                                "ifnull(json_extract(?1, '$.acks'), '') = 'early'";
    sqlite3 *scratch = NULL;
    sqlite3_stmt *get = NULL;
    int good = sqlite3_open(":memory:", &scratch) == SQLITE_OK &&
               sqlite3_prepare_v2(scratch, query, -1, &get, NULL) == SQLITE_OK &&
               sqlite3_bind_text(get, 1, args.ptr, (int)args.len, SQLITE_STATIC) == SQLITE_OK &&
               sqlite3_step(get) == SQLITE_ROW && sqlite3_column_text(get, 0) != NULL &&
               sqlite3_column_int(get, 1) > 0;
    if (good) {
        int len = snprintf(exporter->path, sizeof exporter->path, "%s/partition-%d.db",
                           (const char *)sqlite3_column_text(get, 0),
                           exporter->host->partition_id(exporter->ctx));
        good = len > 0 && (size_t)len < sizeof exporter->path;
        exporter->bulk = (uint32_t)sqlite3_column_int(get, 1);
        exporter->acks_early = sqlite3_column_int(get, 2);
    }
    sqlite3_finalize(get);
    sqlite3_close(scratch);
    return good;
}

static int32_t configure(void *self) {
    struct exporter *exporter = self;
    if (!read_args(exporter, exporter->host->args_json(exporter->ctx))) {
        return complain(exporter, "args need a `folder`, and `bulk` must be a positive number");
    }
    exporter->rows = calloc(exporter->bulk, sizeof *exporter->rows);
    return exporter->rows == NULL ? WG_EXPORTER_RETRY : WG_EXPORTER_OK;
}

static int32_t open_database(void *self) {
    struct exporter *exporter = self;
    /* FULL syncs the write-ahead log at each commit. With NORMAL, a power loss would take back
     * transactions that have been acknowledged. */
    static const char prepare[] =
        "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; "
        "CREATE TABLE IF NOT EXISTS records (position INTEGER PRIMARY KEY, "
        "partition INTEGER NOT NULL, json TEXT NOT NULL)";
    if (exporter->database != NULL) {
        return WG_EXPORTER_OK; /* opened again after another exporter failed */
    }
    if (sqlite3_open(exporter->path, &exporter->database) != SQLITE_OK ||
        sqlite3_exec(exporter->database, prepare, NULL, NULL, NULL) != SQLITE_OK ||
        sqlite3_prepare_v2(exporter->database, "INSERT OR REPLACE INTO records VALUES (?1, ?2, ?3)",
                           -1, &exporter->insert, NULL) != SQLITE_OK) {
        complain(exporter, sqlite3_errmsg(exporter->database));
        sqlite3_close(exporter->database);
        exporter->database = NULL;
        return WG_EXPORTER_RETRY;
    }
    return WG_EXPORTER_OK;
}

static int insert(struct exporter *exporter, const struct row *row) {
    sqlite3_bind_int64(exporter->insert, 1, row->position);
    sqlite3_bind_int(exporter->insert, 2, exporter->host->partition_id(exporter->ctx));
    sqlite3_bind_text(exporter->insert, 3, row->json, row->len, SQLITE_STATIC);
    int result = sqlite3_step(exporter->insert);
    sqlite3_reset(exporter->insert);
    return result == SQLITE_DONE;
}

static int32_t store(struct exporter *exporter) {
    struct wg_exporter_str keep = {NULL, 0};
    if (exporter->count == 0) {
        return WG_EXPORTER_OK;
    }
    int good = sqlite3_exec(exporter->database, "BEGIN IMMEDIATE", NULL, NULL, NULL) == SQLITE_OK;
    for (uint32_t i = 0; i < exporter->count && good; i++) {
        good = insert(exporter, &exporter->rows[i]);
    }
    if (!good || sqlite3_exec(exporter->database, "COMMIT", NULL, NULL, NULL) != SQLITE_OK) {
        complain(exporter, sqlite3_errmsg(exporter->database));
        sqlite3_exec(exporter->database, "ROLLBACK", NULL, NULL, NULL);
        return WG_EXPORTER_RETRY;
    }
    int64_t last = exporter->rows[exporter->count - 1].position;
    for (uint32_t i = 0; i < exporter->count; i++) {
        free(exporter->rows[i].json);
    }
    exporter->count = 0;
    return exporter->host->acknowledge(exporter->ctx, last, keep);
}

static int32_t export_record(void *self, const struct wg_exporter_record *record) {
    struct exporter *exporter = self;
    struct wg_exporter_str keep = {NULL, 0};
    /* It comes again when the bulk that it filled could not be stored. */
    if (exporter->count == 0 || exporter->rows[exporter->count - 1].position < record->position) {
        struct wg_exporter_str json = exporter->host->record_json(exporter->ctx, record);
        struct row *row = &exporter->rows[exporter->count];
        *row = (struct row){record->position, malloc(json.len + 1), (int)json.len};
        if (row->json == NULL) {
            return WG_EXPORTER_RETRY;
        }
        memcpy(row->json, json.ptr, json.len);
        if (exporter->count++ == 0) {
            exporter->host->schedule(exporter->ctx, FLUSH, FLUSH_AFTER_NS);
        }
    }
    if (exporter->acks_early) {
        exporter->host->acknowledge(exporter->ctx, record->position, keep);
    }
    return exporter->count == exporter->bulk ? store(exporter) : WG_EXPORTER_OK;
}

static int32_t on_timer(void *self, uint32_t timer) {
    struct exporter *exporter = self;
    return store(exporter) == WG_EXPORTER_OK
               ? WG_EXPORTER_OK : exporter->host->schedule(exporter->ctx, timer, FLUSH_AFTER_NS);
}

static int32_t close_database(void *self) { return store(self); }

static void destroy(void *self) {
    struct exporter *exporter = self;
    for (uint32_t i = 0; i < exporter->count; i++) {
        free(exporter->rows[i].json);
    }
    sqlite3_finalize(exporter->insert);
    sqlite3_close(exporter->database);
    free(exporter->rows);
    free(exporter);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t host_abi_major, uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "sqlite",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_database,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = close_database};
    (void)host_abi_minor;
    return host_abi_major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
