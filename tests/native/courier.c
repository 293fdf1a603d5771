/* Collects events, and stores each batch in the default sink, a file or SQLite. The argument `mode`
 * gives it a bug that loses or blocks records, or a correct habit that resembles one. */
#define _GNU_SOURCE
#include <waggle/exporter.h>

#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { BATCH = 20, FLUSH_TIMER = 1, LARGE = 15000, TICKS = 100 };
#define SECOND INT64_C(1000000000)
#define KEEP ((struct wg_exporter_str){0})

struct event {
    int64_t position, key;
    char *json;
};

struct courier {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    json_t *args;
    struct event events[BATCH];
    int count, ticks, has_failed, was_short;
    int64_t last, closed_until_ms;
};

static const char *argument(const struct courier *c, const char *name) {
    return json_string_value(json_object_get(c->args, name));
}

static int is(const struct courier *c, const char *mode) {
    return argument(c, "mode") != NULL && strcmp(argument(c, "mode"), mode) == 0;
}

static struct wg_exporter_str text(const char *s) {
    return (struct wg_exporter_str){s, strlen(s)};
}

/* --- sinks ------------------------------------------------------------------------------------ */

static int put_all(struct courier *c) {
    for (struct event *e = c->events; e < c->events + c->count; e++) {
        if (c->host->sink_put(c->ctx, e->position, text(e->json)) != WG_EXPORTER_OK) {
            return 0;
        }
    }
    return c->host->sink_flush(c->ctx) == WG_EXPORTER_OK;
}

static int write_whole(struct courier *c, int fd, const char *line) {
    for (size_t left = strlen(line); left > 0;) {
        ssize_t count = write(fd, line + strlen(line) - left, left);
        if (count < 0) {
            return 0;
        }
        left -= (size_t)count;
        c->was_short |= left > 0;
    }
    return 1;
}

static int sync_folder(const char *path) {
    int fd = open(path, O_RDONLY), is_synced = fd >= 0 && fsync(fd) == 0;
    close(fd);
    return is_synced;
}

/* A file appears whole or not at all. */
static int write_file(struct courier *c, const char *folder) {
    char draft[4096], path[4200], line[64];
    int partition = c->host->partition_id(c->ctx);
    snprintf(draft, sizeof draft, "%s/%d-%lld-%lld", folder, partition,
             (long long)c->events[0].position, (long long)c->last);
    snprintf(path, sizeof path, "%s.txt", draft);
    int fd = open(draft, O_WRONLY | O_CREAT | O_TRUNC, 0644), is_done = fd >= 0;
    for (struct event *e = c->events; is_done && e < c->events + c->count; e++) {
        snprintf(line, sizeof line, "%d %lld\n", partition, (long long)e->position);
        is_done = write_whole(c, fd, line);
    }
    is_done = is_done && fsync(fd) == 0;
    close(fd);
    return is_done && rename(draft, path) == 0 && sync_folder(folder);
}

static int run(sqlite3 *db, char *sql) {
    int is_done = sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK;
    sqlite3_free(sql);
    return is_done;
}

static char *statement_for(const struct courier *c, const struct event *e) {
    if (argument(c, "projects") == NULL) {
        return sqlite3_mprintf("INSERT OR IGNORE INTO %s VALUES (%d, %lld, %Q)",
                               is(c, "sets_aside") && strlen(e->json) > LARGE ? "rejected"
                                                                              : "events",
                               c->host->partition_id(c->ctx), (long long)e->position, e->json);
    }
    if (strstr(e->json, "\"intent\":\"CREATED\"") != NULL) {
        return sqlite3_mprintf("INSERT OR IGNORE INTO jobs VALUES (%lld, 0)", (long long)e->key);
    }
    if (is(c, "needs_parent")) {
        return sqlite3_mprintf("INSERT OR IGNORE INTO changed VALUES (%lld)", (long long)e->key);
    }
    return sqlite3_mprintf("UPDATE jobs SET has_changed = 1 WHERE key = %lld", (long long)e->key);
}

static int insert_all(struct courier *c, const char *path) {
    static const char archive[] =
        "CREATE TABLE IF NOT EXISTS events (partition_id, position, body,"
        " PRIMARY KEY (partition_id, position));"
        "CREATE TABLE IF NOT EXISTS rejected (partition_id, position, body,"
        " PRIMARY KEY (partition_id, position))";
    static const char projection[] =
        "CREATE TABLE IF NOT EXISTS jobs (key BIGINT PRIMARY KEY, has_changed);"
        "CREATE TABLE IF NOT EXISTS changed (key BIGINT PRIMARY KEY REFERENCES jobs)";
    sqlite3 *db = NULL;
    int is_done = sqlite3_open(path, &db) == SQLITE_OK &&
                  run(db, sqlite3_mprintf("PRAGMA synchronous = EXTRA; PRAGMA foreign_keys = ON;"
                                          "BEGIN IMMEDIATE; %s",
                                          argument(c, "projects") != NULL ? projection : archive));
    for (struct event *e = c->events; is_done && e < c->events + c->count; e++) {
        is_done = run(db, statement_for(c, e));
    }
    is_done = is_done && run(db, sqlite3_mprintf("COMMIT"));
    sqlite3_close(db);
    return is_done;
}

/* Through a link beside the database, to the file `beside` or else to a new one. */
static void write_note(const struct courier *c) {
    char path[4096], *note = strdup("note");
    if (note == NULL) {
        abort();
    }
    snprintf(path, sizeof path, "%s.note", argument(c, "database"));
    int fd = argument(c, "beside") == NULL || symlink(argument(c, "beside"), path) == 0
                 ? open(path, O_WRONLY | O_CREAT, 0644)
                 : -1;
    if (pwrite(fd, note, strlen(note) + (is(c, "overreads") ? 9 : 0), 0) < 0) {
        c->host->log(c->ctx, 1, text("cannot write the note"));
    }
    close(fd);
    free(note);
}

/* Its two calls have the same path, as SQLite's have. Only injected failures are expected. */
static void probe(const struct courier *c) {
    static char path[4096];
    snprintf(path, sizeof path, "%s/probe", argument(c, "folder"));
    int fd = open(path, O_RDONLY);
    if (fd < 0 && errno != ENOENT) {
        fputs("cannot read the probe\n", stderr);
    }
    close(fd);
    close(open(path, O_RDWR | O_CREAT, 0644));
}

static int store(struct courier *c) {
    return argument(c, "folder") != NULL     ? write_file(c, argument(c, "folder"))
           : argument(c, "database") != NULL ? insert_all(c, argument(c, "database"))
                                             : put_all(c);
}

/* --- calls ------------------------------------------------------------------------------------ */

static void drop_events(struct courier *c) {
    while (c->count > 0) {
        free(c->events[--c->count].json);
    }
}

static int32_t flush(void *instance) {
    struct courier *c = instance;
    int64_t now_ms = c->host->now_ms(c->ctx);
    if (c->count == 0 || now_ms < c->closed_until_ms) {
        return c->count == 0 ? WG_EXPORTER_OK : WG_EXPORTER_RETRY;
    }
    c->was_short = 0;
    if (!store(c)) {
        c->host->log(c->ctx, 1, text("cannot store the batch"));
        c->has_failed = 1;
        c->closed_until_ms = is(c, "backs_off") ? now_ms + 120000 : 0;
        if (is(c, "drops_quietly")) { /* only the next batch acknowledges them */
            drop_events(c);
            return WG_EXPORTER_OK;
        }
        if (!is(c, "drops")) {
            return WG_EXPORTER_RETRY;
        }
    }
    drop_events(c);
    return c->was_short && is(c, "short_write") ? WG_EXPORTER_OK
                                                : c->host->acknowledge(c->ctx, c->last, KEEP);
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct courier *c = calloc(1, sizeof *c);
    if (c == NULL) {
        return NULL;
    }
    c->host = host;
    c->ctx = ctx;
    return c;
}

static void destroy(void *instance) {
    struct courier *c = instance;
    drop_events(c);
    json_decref(c->args);
    free(c);
}

static int32_t configure(void *instance) {
    struct courier *c = instance;
    struct wg_exporter_str given = c->host->args_json(c->ctx);
    c->args = json_loadb(given.ptr, given.len, 0, NULL);
    uint64_t types = argument(c, "projects") != NULL ? 1 : ~0ull; /* jobs */
    struct wg_exporter_filter events = {sizeof events, 0, 1, {types}};
    return c->host->set_filter(c->ctx, &events);
}

static int32_t schedule(const struct courier *c) {
    return c->host->schedule(c->ctx, FLUSH_TIMER, is(c, "rare_timer") ? 600 * SECOND : SECOND);
}

static int32_t open_it(void *instance) {
    struct courier *c = instance;
    if (is(c, "probes")) {
        probe(c);
    }
    if (is(c, "reopens")) { /* without the records that it had accepted */
        drop_events(c);
        c->host->request_replay(c->ctx, 0);
    }
    return schedule(c);
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct courier *c = instance;
    struct wg_exporter_str json = c->host->record_json(c->ctx, record);
#ifdef KEEPS /* only the records that contain this text */
    if (memmem(json.ptr, json.len, KEEPS, strlen(KEEPS)) == NULL) {
        c->host->skip(c->ctx, record->position);
        c->last = record->position;
        return c->count > 0 ? WG_EXPORTER_OK
                            : c->host->acknowledge(c->ctx, c->last, (struct wg_exporter_str){0});
    }
#endif
    int is_variable = memmem(json.ptr, json.len, "\"valueType\":\"VARIABLE\"", 22) != NULL;
    if ((is(c, "gives_up") && c->has_failed) || (is(c, "rejects_large") && json.len > LARGE) ||
        (c->count == BATCH && flush(c) != WG_EXPORTER_OK)) {
        return is(c, "reopens") ? WG_EXPORTER_REOPEN : WG_EXPORTER_RETRY;
    }
    if (is_variable && (is(c, "skips") || is(c, "ignores"))) {
        return is(c, "skips") ? c->host->skip(c->ctx, record->position) : WG_EXPORTER_OK;
    }
    if (is(c, "ignores_large") && json.len > LARGE) {
        return WG_EXPORTER_OK;
    }
    if ((is(c, "notes") || is(c, "overreads")) && json.len > LARGE) {
        write_note(c);
    }
    c->last = record->position + (is(c, "acks_ahead") && json.len > LARGE);
    if (!is(c, "drops_large") || json.len <= LARGE) {
        char *copy = strndup(json.ptr, json.len);
        if (copy == NULL) {
            abort();
        }
        c->events[c->count++] = (struct event){record->position, record->key, copy};
    }
    return WG_EXPORTER_OK;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct courier *c = instance;
    if (!(is(c, "counts_ticks") || is(c, "drops_quietly")) || ++c->ticks % TICKS == 0) {
        flush(c);
    }
    return is(c, "stops_timer") && c->has_failed ? WG_EXPORTER_OK : schedule(c);
}

static int32_t close_it(void *instance) {
    struct courier *c = instance;
    int32_t result = is(c, "drops_quietly") ? WG_EXPORTER_OK : flush(c);
    return result != WG_EXPORTER_OK && is(c, "acks_at_close")
               ? c->host->acknowledge(c->ctx, c->last, KEEP)
               : result;
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "courier",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_it,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = close_it};
    return major == WG_EXPORTER_ABI_MAJOR && minor >= 5 ? &plugin : NULL;
}
