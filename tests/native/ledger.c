/* Stores each event in SQLite, in batches. -DBUG=NAME injects one bug; -DHOST_SINK uses the default
 * sink instead, and -DONLY_JOBS accepts fewer records. Tests find the line of a bug by the comment
 * with its name. */
#define _POSIX_C_SOURCE 200809L
#include <waggle/exporter.h>

#include <jansson.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { none, borrowed, overflow, magic, leak, closed, truncated, early, extreme };
#ifndef BUG
#define BUG none
#endif
enum { BATCH = 50, FLUSH_TIMER = 1, SECOND = 1000000000 };

struct row {
    int64_t position, key;
    char *json;
    const char *wire; /* the MessagePack value */
    size_t wire_length;
};

struct ledger {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char *path;
    sqlite3 *db;
    struct row *rows;
    int count;
    int64_t last;
};

static struct wg_exporter_str text(const char *s) {
    return (struct wg_exporter_str){s, strlen(s)};
}

static void drop_rows(struct ledger *l) {
    for (int i = 0; i < l->count; i++) {
        free(l->rows[i].json); /* closed */
        if (BUG != borrowed) {
            free((void *)l->rows[i].wire);
        }
    }
    l->count = 0;
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct ledger *l = calloc(1, sizeof *l);
    if (l) {
        *l = (struct ledger){.host = host, .ctx = ctx, .last = -1};
    }
    return l;
}

static void destroy(void *instance) {
    struct ledger *l = instance;
    drop_rows(l);
    if (l->last != -2) {
        free(l->rows);
    }
    sqlite3_close(l->db);
    free(l->path);
    free(l);
}

static int32_t configure(void *instance) {
    struct ledger *l = instance;
    struct wg_exporter_str given = l->host->args_json(l->ctx);
    json_t *args = json_loadb(given.ptr, given.len, 0, NULL);
    const char *path = json_string_value(json_object_get(args, "path"));
    l->path = strdup(path ? path : ":memory:");
    json_decref(args);
    if (!l->path) {
        return WG_EXPORTER_RETRY;
    }
    struct wg_exporter_filter events = {sizeof events, 0, 1, {~0ull, ~0ull, ~0ull, ~0ull}};
#ifdef ONLY_JOBS
    events.value_types[0] = 1; /* the bit of JOB */
#endif
    return l->host->set_filter(l->ctx, &events);
}

static int32_t fail(struct ledger *l) {
    char *message = malloc(512); /* leak */
    if (message) {
        snprintf(message, 512, "write failed: %s",
                 l->db ? sqlite3_errmsg(l->db) : "the sink is down");
        l->host->log(l->ctx, 0, text(message));
    }
    if (BUG != leak) {
        free(message);
    }
    sqlite3_close(l->db); /* rolls back; the next write connects again */
    l->db = NULL;
    return WG_EXPORTER_RETRY;
}

#ifdef HOST_SINK
static int connect_db(struct ledger *l) {
    return l != NULL;
}
static int write_rows(struct ledger *l) {
    for (struct row *r = l->rows; r < l->rows + l->count; r++) {
        volatile char first = r->wire_length ? r->wire[0] : 0; /* borrowed */
        (void)first;
        if (l->host->sink_put(l->ctx, r->position, text(r->json)))
            return 0;
    }
    return l->host->sink_flush(l->ctx) == WG_EXPORTER_OK;
}
#else
static int sql(struct ledger *l, const char *s) {
    return sqlite3_exec(l->db, s, NULL, NULL, NULL) == SQLITE_OK;
}

static int connect_db(struct ledger *l) {
    return l->db ||
           (sqlite3_open(l->path, &l->db) == SQLITE_OK &&
            sql(l, "PRAGMA synchronous = EXTRA; CREATE TABLE IF NOT EXISTS events (partition_id "
                   "INT, position INT,"
                   " record_key INT, body TEXT, wire BLOB, PRIMARY KEY (partition_id, position))"));
}

static int write_rows(struct ledger *l) {
    sqlite3_stmt *insert = NULL;
    int ok = connect_db(l) && sql(l, "BEGIN IMMEDIATE") &&
             !sqlite3_prepare_v2(l->db, "INSERT OR REPLACE INTO events VALUES (?, ?, ?, ?, ?)", -1,
                                 &insert, NULL);
    for (struct row *r = l->rows; ok && r < l->rows + l->count; r++) {
        sqlite3_bind_int(insert, 1, l->host->partition_id(l->ctx));
        sqlite3_bind_int64(insert, 2, r->position);
        if (BUG == truncated) {
            sqlite3_bind_int(insert, 3, (int)r->key);
        } else {
            sqlite3_bind_int64(insert, 3, r->key);
        }
        sqlite3_bind_text(insert, 4, r->json, -1, SQLITE_STATIC);
        sqlite3_bind_blob(insert, 5, r->wire, (int)r->wire_length, SQLITE_TRANSIENT); /* borrowed */
        ok = sqlite3_step(insert) == SQLITE_DONE && !sqlite3_reset(insert);
    }
    sqlite3_finalize(insert);
    return ok && sql(l, "COMMIT");
}
#endif

static int32_t flush(struct ledger *l) {
    if (l->count == 0) {
        return WG_EXPORTER_OK;
    }
    if (BUG == early) {
        l->host->acknowledge(l->ctx, l->last, (struct wg_exporter_str){0});
    }
    if (!write_rows(l)) {
        return fail(l);
    }
    drop_rows(l);
    return l->host->acknowledge(l->ctx, l->last, (struct wg_exporter_str){0});
}

static int32_t open_it(void *instance) {
    struct ledger *l = instance;
    if (!l->rows) {
        l->rows = calloc(BATCH, sizeof *l->rows);
    }
    if (!l->rows || !connect_db(l)) {
        return fail(l);
    }
    return l->host->schedule(l->ctx, FLUSH_TIMER, SECOND);
}

/* Logs records that an auditor wants to know about. */
static void audit(struct ledger *l, const char *json) {
    json_t *record = json_loads(json, JSON_ALLOW_NUL, NULL),
           *value = json_object_get(record, "value");
    const char *name = json_string_value(json_object_get(value, "name"));
    const char *content = json_string_value(json_object_get(value, "value"));
    char line[37];
    if (name && content && strcmp(name, "customerIban") == 0) {
        if (BUG == overflow) {
            strcpy(line, content); /* overflow */
        } else {
            snprintf(line, sizeof line, "%s", content);
        }
        l->host->log(l->ctx, 3, text(line));
    }
    if (json_integer_value(json_object_get(value, "retries")) == 86400) {
        snprintf(line, BUG == magic ? 100 : sizeof line, "endless job: %s", json); /* magic */
        l->host->log(l->ctx, 3, text(line));
    }
    if (BUG == extreme) {
        json_int_t deadline = json_integer_value(json_object_get(value, "deadline"));
        snprintf(line, sizeof line, "due %lld", deadline * 1000); /* extreme */
    }
    json_decref(record);
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct ledger *l = instance;
    if (l->count == BATCH && flush(l) != WG_EXPORTER_OK) {
        return WG_EXPORTER_RETRY;
    }
    if (record->position <= l->last) {
        return WG_EXPORTER_OK;
    }
    struct wg_exporter_str json = l->host->record_json(l->ctx, record);
    char *copy = strndup(json.ptr, json.len);
    char *wire = BUG != borrowed ? malloc(record->value.len + 1) : NULL;
    if (!copy || (!wire && BUG != borrowed)) {
        free(copy);
        free(wire);
        return WG_EXPORTER_RETRY;
    }
    struct row *r = &l->rows[l->count++];
    *r = (struct row){record->position, record->key, copy, record->value.ptr, record->value.len};
    if (BUG != borrowed) {
        r->wire = memcpy(wire, r->wire, r->wire_length);
    }
    l->last = record->position;
    audit(l, r->json);
    l->host->metric(l->ctx, text("accepted"), 1);
    return WG_EXPORTER_OK;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct ledger *l = instance;
    flush(l);
    return l->host->schedule(l->ctx, timer, SECOND);
}

static int32_t close_it(void *instance) {
    struct ledger *l = instance;
    int32_t result = flush(l);
    if (BUG == closed) {
        free(l->rows), l->last = -2; /* destroy still reads the rows if that flush failed */
    }
    return result;
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {sizeof plugin,
                                                     WG_EXPORTER_ABI_MAJOR,
                                                     WG_EXPORTER_ABI_MINOR,
                                                     0,
                                                     "ledger",
                                                     "1.0.0",
                                                     create,
                                                     destroy,
                                                     configure,
                                                     open_it,
                                                     export_record,
                                                     on_timer,
                                                     close_it,
                                                     NULL,
                                                     NULL};
    return major == WG_EXPORTER_ABI_MAJOR && minor >= 4 ? &plugin : NULL;
}
